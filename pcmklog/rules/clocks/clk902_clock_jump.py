"""The clock of a node was set while the cluster ran.

## What it finds
A change of the clock that common memberships prove, that a log of the node shows (its timestamps go back, or differ
from its other log), or that a time service logs. Each change is a finding: a clock that is set forward and back again
gives two.

## Why it matters
Timestamps before and after the change cannot be compared; this report corrects them where the change is proved. In old
releases, timeouts may expire at once or far too late.

## What to do
1. [asks] Find out what set the clock of <node>: chrony or ntpd long after boot, the hypervisor after a resume or
   migration, or `date -s`:
   @search-log pattern='clock|chrony|ntp|time.*change'
2. [changes] Set the time before the cluster starts, and only slew it afterwards (`makestep 1.0 3` in chrony.conf).
"""

from collections import Counter
from collections.abc import Iterator

from pcmklog.common.times import is_before, measure_gap
from pcmklog.common.windows import DAY_S, MIN_JUMP_S
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Event, Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.engine.tables import get_advice
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration

TIME_SERVICES = ("chrony", "ntp", "systemd-timesync")
MIN_BACKWARD_JUMP_S = 2.0  # timestamps that go back by less may be lines that were written late
PROXMOX_LOOP_S = 30.0  # that a round of Proxmox VE's HA daemons may take by itself
JOURNAL_QUEUE_S = 60.0  # for which an entry may wait for a busy journald
ORDERLY = 3  # times that a log may go back; what does so more often is not in the order of time
STEPS = Query(
    requires="clock_step",
    sql="""
select s.*, e.ts, e.kind from clock_step s join event e on e.id = s.event order by e.ts, s.node
""",
)
AROUND = """
select e.id from (
  select w.source, arg_max(e.id, (e.ts, e.id)) filter (e.ts < ?) as before,
    arg_min(e.id, (e.ts, e.id)) filter (e.ts >= ?) as after
  from event e join witness w on w.event = e.id
  where e.node = ? and e.ts is not null
  group by w.source
) x join event e on e.id in (x.before, x.after)
order by abs(e.ts - ?), e.id
limit 12
"""
BACK = """
select node, source, line, logged, before, before_line from (
  select node, source, line, logged,
    max(logged) over (partition by source order by line rows between unbounded preceding and 1 preceding) as before,
    lag(line) over (partition by source order by line) as before_line,
    lag(logged) over (partition by source order by line) as previous
  from event where node is not null and logged is not null and digits >= 0
)
where before - logged >= ? and previous - logged >= ? and (before - logged) % 900 between 5 and 895
order by node, logged, source
"""
# The last silence before a line that is as long as a jump: there the clock was set forward.
FORWARD = """
select * from (
  select line, logged, lag(logged) over before as previous, lag(line) over before as previous_line
  from event where source = ? and line < ? and logged is not null and digits >= 0
  window before as (order by line)
)
where logged - previous between ? - 2 and ? + 60
order by line desc limit 1
"""
# The journal has the order in which it got its entries, with the times at which they were sent.  Only those of one
# process are in order of time.
SAME_PROCESS = """
select 1 from event where source = $1 and logged between $3 and $4 and pid is not null group by pid
having max(logged) filter (line < $2) - min(logged) filter (line >= $2) >= 1 limit 1
"""
ANCHORS = "select event from clock_anchor where node = ? order by event limit 6"
FILES = "select id from source where role = 'log' and same_as is null"
ALIVE = "select 1 from life where node = ? and role = 'messaging' and began <= ? and coalesce(ended, ?) >= ? limit 1"


@rule("CLK902", "clock-jump", "warning", reads=("totem.membership_formed", "plugin.membership_stable", "clock.stepped"))
def clock_jump(store: Store) -> Iterator[Finding]:
    """Report clock jumps that the logs of other nodes prove, or that the node's own files show."""
    told: set[str] = set()
    for step in store.rows(STEPS):
        told.add(step.node)
        jump = step.after_s - step.before_s
        proof = [row.id for row in store.rows(AROUND, step.ts, step.ts, step.node, step.ts)]
        anchors = [row.event for row in store.rows(ANCHORS, step.node)]
        when = " when it booted" if step.kind in ("kernel.booted", "system.booted") else ""
        yield Finding(
            step.node,
            f"The clock of {step.node} was set {_by(jump)}{when} at {clock(step.ts)}.",
            at=step.ts,
            evidence=tuple(dict.fromkeys((step.event, step.last_event, *proof, *anchors))),
        )
    yield from _own(store, told)
    yield from _said(store, told)


def _own(store: Store, told: set[str]) -> Iterator[Finding]:
    """Stamps of a node that go back by the same amount in two of its files."""
    falls: dict[str, list[Row]] = {}
    found = [
        row for row in store.rows(BACK, MIN_BACKWARD_JUMP_S, MIN_BACKWARD_JUMP_S) if not _is_late_entry(store, row)
    ]
    often = Counter(row.source for row in found)
    pasted = is_excerpt(store) and len(store.rows(FILES)) == 1  # pieces of a log in any order, with gaps between them
    for row in found:
        if row.node not in told and often[row.source] <= ORDERLY:
            falls.setdefault(row.node, []).append(row)
    for node, rows in falls.items():
        first = rows[0]
        alike = [
            row
            for row in rows
            if abs(row.logged - first.logged) < 60 and abs(row.before - row.logged - first.before + first.logged) < 5
        ]
        forward = [] if pasted else [(row, step) for row in alike if (step := _forward(store, row)) is not None]
        if len({row.source for row in alike}) < 2 and not forward:
            continue
        told.add(node)
        size = duration(first.before - first.logged)
        if forward:
            set_at = min(step.previous for _, step in forward)
            yield Finding(
                node,
                f"The clock of {node} was set forward by about {size} at {clock(set_at)}.",
                at=set_at,
                evidence=tuple(
                    Line(row.source, line) for row, step in forward for line in (step.line, step.previous_line)
                ),
            )
        at = first.logged if forward else first.before
        yield Finding(
            node,
            f"The clock of {node} was set back by about {size} at {clock(at)}.",
            at=at,
            evidence=tuple(Line(row.source, line) for row in alike for line in (row.line, row.before_line)),
        )


def _is_late_entry(store: Store, fall: Row) -> bool:
    """Return whether the time in a journal goes back only because an entry had waited in a queue."""
    if not store.is_binary_journal(fall.source) or fall.before - fall.logged > JOURNAL_QUEUE_S:
        return False
    return store.one(SAME_PROCESS, fall.source, fall.line, fall.logged, fall.before) is None


def _forward(store: Store, fall: Row) -> Row | None:
    """Where the clock had been set forward by what it then was set back."""
    size = fall.before - fall.logged
    return store.one(FORWARD, fall.source, fall.line, size, size)


def _felt(store: Store, step: Event, seconds: float) -> Iterator[int]:
    """Lines right behind the step in which a daemon says that its round took as long: it ran, and did not pause."""
    for late in store.events("ha.loop_slow", node=step.node):
        took = _seconds(late)
        if (
            took
            and not is_before(late.ts, step.ts)
            and measure_gap(step.ts, late.ts) <= PROXMOX_LOOP_S
            and abs(took - seconds) <= seconds / 10
        ):
            yield late.id


def _said(store: Store, told: set[str]) -> Iterator[Finding]:
    """What time services say while Corosync runs."""
    for event in store.events("clock.stepped"):
        seconds = _seconds(event)
        if event.node is None or event.node in told or event.ts is None or seconds is None:
            continue
        felt = [*_felt(store, event, seconds)] if is_excerpt(store) else []
        if store.one(ALIVE, event.node, event.ts, event.ts, event.ts) is None and not felt:
            continue
        yield Finding(
            event.node,
            f"The clock of {event.node} was set {_by(seconds)} at {clock(event.ts)} ({event.daemon}).",
            at=event.ts,
            evidence=(event.id, *felt),
            advice=get_advice("CLK902", "corrected") if event.daemon.startswith(TIME_SERVICES) else "",
        )


def _seconds(event: Event) -> float | None:
    try:
        seconds = float(event.fields.get("seconds", ""))
    except ValueError:
        return None
    return seconds if abs(seconds) >= MIN_JUMP_S else None


def _by(seconds: float) -> str:
    """Direction and size of a step: `back by 12 s`, `forward by 61 days`."""
    size = f"{abs(seconds) / DAY_S:.0f} days" if abs(seconds) >= 4 * DAY_S else duration(abs(seconds))
    return f"{'forward' if seconds > 0 else 'back'} by {size}"
