"""Log lines are missing.

## What it finds
- Lines that rsyslog, journald, Corosync or libqb report as dropped.
- A log service that was not running while the cluster ran.
- A log without the lines that another log of the same node has for that time, for example because of a full disk.
- A rotated file that is not in the bundle.
- A time in which a node logged nothing while its peers logged its work: its logs end early, begin late or have a hole.

What a log lacks between a shutdown of the host and its next boot is only a note. So are logs that end early or begin
late, if no operation failed and no node or service went down in the missing time.

## Why it matters
Events of that time may be missing in the log, so the absence of a line proves nothing.

## What to do
1. [reads: other] Read another log of <node> for that time; corosync.log and pacemaker.log are written without syslog.
   [asks] Check which logs exist:
   @list-logs
2. [changes] If lines were dropped, find out which program logs so much, and raise the limit: `RateLimitBurst=` in
   journald.conf, `SysSock.RateLimit.Burst` for rsyslog's imuxsock.
3. [reads] If the log service was not running or the disk was full, find out why:
   @show-service unit=rsyslog
   @show-free-space-of files=/var/log
4. [reads] Add the missing rotated files to the bundle.
"""

from collections.abc import Iterator
from math import inf

from pcmklog.common.windows import EARLY_BOOT_LINES_S, EPISODE_GAP_S
from pcmklog.database.rows import group_rows
from pcmklog.ingest.identity.duplicates import MAX_SYSLOG_LAG_S
from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.episodes import group_episodes
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.planned import list_fault_times
from pcmklog.state.resources.tables import list_outages
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.gaps import Gap, describe_gap
from pcmklog.store import Query, Store
from pcmklog.words import clock, times

MAX_LINES_AFTER = 4  # lines behind the last whole one: the broken one is among them
HOLES = Query(
    requires="rotation",
    sql="""
select h.node, h.began, h.until, h.older, h.newer, h.missing, o.lines, o.path as older_path, n.path as newer_path
from log_hole h join source o on o.id = h.older join source n on n.id = h.newer
order by h.began, h.older
""",
)
LOUD = """
e.node is not null and e.ts is not null and e.pid is not null
and e.level in ('notice', 'warning', 'error', 'crit', 'alert', 'emerg')
and e.role in ('messaging', 'mcp', 'cib', 'fencer', 'executor', 'attrd', 'scheduler', 'controller')
"""
# How many events of a process each log lacks between its first and its last one: most lack too few for a closer look.
LACKING = f"""
select w.source, max(n) - min(n) + 1 - count(*) as n
from (select id, node, pid, row_number() over (order by node, pid, id) as n from event e where {LOUD}) e
join witness w on w.event = e.id group by w.source, node, pid having max(e.n) - min(e.n) >= count(*)
"""  # noqa: S608 - of constants
# What one log of a node has and another lacks, although that one has lines of the same process before and after: the
# longest row of such events, with the last and the first line beside it.  A daemon that starts may log to syslog only.
SILENT = f"""
with told as (
  select e.id, e.node, e.pid, e.ts, w.source, min(w.line) as line
  from event e join witness w on w.event = e.id where {LOUD} group by all
), orderly as (  -- the status of all units, and other collections of lines, are no log
  select source from (select source, lag(ts) over (partition by source order by line) - ts as back from told)
  where source not in (select id from source where regexp_matches(path, 'systemctl|status'))
  group by source having count(*) filter (back > 1) < 4
), heard as (
  select t.* from told t join orderly using (source)
), spoken as (
  select distinct id, node, pid, ts from heard
), ends as (
  select node, pid, source, min(id) as first, max(id) as last, count(*) as n from heard group by all having n > 2
), span as (  -- what systemd caught of a daemon's terminal is no log of it
  select p.* from ends p join spoken s on s.node = p.node and s.pid = p.pid and s.id between p.first and p.last
  group by all having p.n >= count(*) / 2
), expected as (
  select p.source, p.node, s.id, s.ts, h.line, count(h.line) over (partition by p.source order by s.id) as heard_before
  from span p join spoken s on s.node = p.node and s.pid = p.pid and s.id between p.first and p.last
  left join heard h on h.id = s.id and h.source = p.source
), share as (
  select source, avg((line is not null)::integer) as part, count(line) as n from expected group by all
), missing as (
  select source, node, heard_before, count(*) - 1 as n, min(ts) as began, max(line) as before_line,
    min(ts) filter (line is null) as first_missing,  -- until then the node may have been quiet
    max(ts) filter (line is null) as last_missing
  from expected group by all having n >= ?
)
select m.node, m.source, m.n, m.began, e.ts as until, m.before_line, e.line as after_line, f.path
from missing m join share s using (source) join source f on f.id = m.source
join expected e on e.source = m.source and e.heard_before = m.heard_before + 1 and e.line is not null
where s.n > ? and s.part >= 0.5 and e.ts - m.first_missing >= ?
  and (m.last_missing - m.first_missing >= 1 or not exists (  -- syslog lost the end of a burst, and went on at once
    select 1 from witness w join event o on o.id = w.event
    where w.source = m.source and w.line > m.before_line and o.node = m.node
      and o.ts between m.last_missing and m.last_missing + 1
  ))
qualify row_number() over (partition by m.node order by m.n desc, m.began, m.source) = 1
order by m.began, m.source
"""  # noqa: S608
FEW, KNOWN = 4, 10  # events that a log must lack, and events that it must have
MIN_LOG_GAP_S = 5.0  # for which a log must lack the events
LOST = ("syslog.rate_limited", "journal.suppressed", "log.dropped", "corosync.log_lost")
WORKS = {
    "operation": "an operation on {}",
    "fencing": "a fencing operation by {}",
    "join": "that {} joined",
    "shutdown": "a shutdown request from {}",
    "attribute": "an attribute update from {}",
    "request": "a request from the DC {}",
}


@rule("LOG002", "log-gap", "warning")
def log_gap(store: Store) -> Iterator[Finding]:
    """Report lines that loggers dropped, lines that one log has and another lacks, missing files and silent nodes."""
    dropped: list[tuple[str, float, float]] = []
    for node, group in group_episodes(store.events(*LOST), EPISODE_GAP_S):
        said = (event.fields.get("lost") or event.fields.get("count") or "" for event in group)
        lost = sum(int(number) for number in said if number.isdigit())
        what = f"{lost} log lines" if lost else "log lines"
        dropped.append((node, group[0].ts, group[-1].ts))
        again = f" ({times(len(group))})" if len(group) > 1 else ""
        yield Finding(
            node,
            f"{group[0].daemon} on {node} dropped {what} at {clock(group[0].ts)}{again}.",
            at=group[0].ts,
            until=group[-1].ts if len(group) > 1 else None,
            evidence=tuple(event.id for event in group[:20]),
        )
    lacks = any(sum(row.n for row in rows) >= FEW for rows in group_rows(store.rows(LACKING), "source").values())
    for row in store.rows(SILENT, FEW, KNOWN, MIN_LOG_GAP_S) if lacks else ():
        if any(node == row.node and row.began < last + 60 and row.until > first - 60 for node, first, last in dropped):
            continue
        beside = range(row.before_line, min(row.after_line, row.before_line + MAX_LINES_AFTER) + 1)
        lead = f"Messages from {row.node} are missing from {row.path} from {clock(row.began)} to {clock(row.until)}"
        yield Finding(
            row.node,
            f"{lead}. Another log from that node contains {row.n} of them.",
            lead=f"{lead}.",
            severity="info" if _is_reboot(store, row.node, row.began, row.until) else None,
            at=row.began,
            until=row.until,
            evidence=tuple(Line(row.source, line) for line in dict.fromkeys((*beside, row.after_line))),
        )
    for row in store.rows(HOLES):
        files = "A rotated file is" if row.missing == 1 else f"{row.missing} rotated files are"
        yield Finding(
            row.node,
            f"{files} missing between {row.older_path} and {row.newer_path}.",
            at=row.began,
            until=row.until,
            evidence=(Line(row.older, row.lines), Line(row.newer, 1)),
        )
    for node, gaps in find_coverage(store).gaps.items():
        yield from (_report_silence(store, node, gap) for gap in gaps if gap.witnesses)


def _report_silence(store: Store, node: str, gap: Gap) -> Finding:
    work, lead = gap.witnesses[0], f"The logs of {node} {describe_gap(gap.began, gap.until)}"
    if gap.until - gap.began < inf:
        link, matters = "although", not _is_reboot(store, node, gap.began, gap.until)
    else:
        link, matters = "before" if gap.until == inf else "after", _has_trouble(store, gap)
    first, last = find_coverage(store).find_extent() or (work.ts, work.ts)
    return Finding(
        node,
        f"{lead}, {link} {work.peer} logged {WORKS[work.kind].format(node)} at {clock(work.ts)}.",
        lead=f"{lead}.",
        severity=None if matters else "info",
        at=max(gap.began, first),
        until=min(gap.until, last),
        evidence=gap.evidence,
        variant="silent",
    )


def _has_trouble(store: Store, gap: Gap) -> bool:
    """Return whether an operation failed in a gap, or a node or service went down."""
    down = (*(one.left for one in read_absences(store)), *(one.began for one in list_outages(store)))
    return any(gap.began <= ts <= gap.until for ts in (*list_fault_times(store), *down))


def _is_reboot(store: Store, node: str, began: float, until: float) -> bool:
    """Return whether a gap lasts from a shutdown to the next boot: the syslog daemon stops early and starts late."""
    shutdown = find_host_shutdown(store, node, began)
    if shutdown is None:
        return False
    starts = (event.ts for event in store.events("syslog.started", node=node) if event.ts is not None)
    resumed = next((ts for ts in starts if 0 <= ts - shutdown.until <= MAX_SYSLOG_LAG_S), shutdown.until)
    return until <= resumed + EARLY_BOOT_LINES_S
