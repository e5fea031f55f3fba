"""Date the lines that waited for rsyslog at boot.

rsyslog takes the time of a line from its socket (imuxsock, SysSock.UseSysTimeStamp).  The kernel has none for what was
sent before rsyslog asked for timestamps, and gives the time of reading (net/socket.c, `__sock_recv_timestamp`).  So the
backlog of a boot has the time of rsyslog's start, and the lines behind it step back.  The order in the file is right.
"""

from collections import defaultdict

from pcmklog.store import Query, Store

BACKLOG_S = 5  # around its start, in which rsyslog works off the backlog on a busy host
MAX_LINES = 5000  # between its start and a line of the backlog; the messages of the kernel come then too
# Where the line of rsyslog was filtered out, a backlog shows in lines of Corosync that are older than its banner.
FIND_STARTS = """
create temp table backlog_start as
select f.id, f.source, f.line, f.node, f.logged, f.pid, r.kind = 'syslog.started' as is_of_syslog
from raw_event r join fact f using (source, line) join source s on s.id = f.source
where r.kind in ('syslog.started', 'corosync.started') and s.format like 'syslog%' and f.digits >= 0
  and not regexp_matches(parse_filename(s.path), 'journal|systemctl')  -- these have the time at which a line was sent
  and f.source not in (from upwards)
"""
RESTORE_ORDER = Query(
    requires="backlog_start",
    sql=f"""
update fact set logged = bound.logged from (
  select id, min(logged) as logged from (
    select f.id, min(f.logged) filter (if(s.is_of_syslog, f.role <> 'kernel', f.pid = s.pid and f.logged < s.logged))
      over (partition by s.id order by f.line desc) as logged
    from (select *, floor(logged) + unnest(range(-{BACKLOG_S}, {BACKLOG_S} + 1)) as near from backlog_start) s
    join fact f on f.source = s.source and f.node = s.node and floor(f.logged) = s.near
    where f.digits >= 0 and abs(f.line - s.line) <= {MAX_LINES}
  ) group by id
) bound
where bound.id = fact.id and bound.logged < fact.logged
""",  # noqa: S608 - of constants
)
# A more precise timestamp usually dates an event, but not one of a backlog that is later than the journal's second.
MARK_LATE_COPIES = Query(
    requires="backlog_start",
    sql=f"""
update same_fact set is_late = true where fact in (
  select f.id from fact f
  asof join (from backlog_start where is_of_syslog) b on b.source = f.source and b.node = f.node and b.line > f.line
  join same_fact own on own.fact = f.id join same_fact other on other.leader = own.leader
  join fact journal on journal.id = other.fact join source s on s.id = journal.source
  where b.logged - f.logged <= {BACKLOG_S} and journal.digits = 0 and journal.logged + 1 <= f.logged
    and (s.format like 'syslog%' or s.format like 'journal%')
)
""",  # noqa: S608 - of constants
)
BANNER_DELAYS = Query(
    requires="corosync.started",
    sql="""
select e.node, e.ts, max(f.logged - e.logged) as delay
from event e join witness w on w.event = e.id join fact f on f.source = w.source and f.line = w.line
where e.kind = 'corosync.started' and e.ts is not null and f.digits >= 0 group by e.id, e.node, e.ts
""",
)


def order_backlogs(store: Store) -> None:
    """Date no fact of a backlog after one that follows it.  Leaves the table `backlog_start`."""
    store.execute(FIND_STARTS)
    store.execute(RESTORE_ORDER)


def map_banner_waits(store: Store) -> dict[str, list[tuple[float, float]]]:
    """Return by node when each Corosync started, and when the last log got that line: no boot lies between the two."""
    waits = defaultdict(list)
    for row in store.rows(BANNER_DELAYS):
        waits[row.node].append((row.ts, row.ts + row.delay))
    return waits
