"""Pacemaker limited its work because of high load.

## What it finds
`High CPU load detected` of the controller (Pacemaker 1.1.11 and later), by node, with the highest value. During
startups this is normal and reported as information; it is a warning if the load was 10 or more in the minute before
a pause of Corosync, unless all logs of the node are silent during that. A load that is logged after a pause may be
its effect.

## Why it matters
Recovery takes longer: above the threshold the controller runs fewer operations at once.

## What to do
1. [asks] Find out what caused the load on <node> at that time, and compare it with the number of CPUs. Agents that
   wait for storage count as load too (SYS954):
   @show-past-load
2. Change `load-threshold` (default 80 %) only if the load is normal for this host:
   @set-property property=load-threshold value=90%
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import group_rows
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.nodes.ends.pauses import find_pauses
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, day, times

STARVING_LOAD = 10.0  # Pacemaker calls a load of 1 high on one CPU, which keeps no process waiting for seconds
LOAD_BEFORE_PAUSE_S = 60.0  # before a pause, in which a high load can explain the pause
LOAD_PEAK_S = 120.0  # a peak that comes later than this after the first message gets a time of its own
QUERY = Query(
    requires="system.load_high",
    sql="""
select id, node, ts, coalesce(try_cast(fields->>'load' as double), 0) as load from event
where kind = 'system.load_high' and node is not null and ts is not null and fields->>'load' is not null
order by ts, node, id
""",
)


@rule("SYS956", "load-high", "info", reads=("system.load_high", "controller.state"))
def load_high(store: Store) -> Iterator[Finding]:
    """Report each load that may have paused Corosync, and the other high loads of each node."""
    rows = store.rows(QUERY)
    starving = TimeIndex(row for row in rows if row.load >= STARVING_LOAD)
    told: set[int] = set()
    for pause in find_pauses(store) if rows else ():
        if pause.ended is None or pause.is_short or pause.extent in ("machine", "all-silent"):
            continue
        if before := starving.between(
            [pause.node], pause.ended - pause.seconds - LOAD_BEFORE_PAUSE_S, pause.ended - SAME_MOMENT_S
        ):
            told.update(row.id for row in before)
            found, first = _report_loads(before, ", and Corosync was paused"), pause.events[0]
            yield replace(found, severity="warning", until=pause.ended, evidence=(*found.evidence, first.id))
    yield from map(_report_loads, group_rows((row for row in rows if row.id not in told), "node").values())


def _report_loads(rows: Sequence[Row], effect: str = "") -> Finding:
    first, last, peak = rows[0], rows[-1], max(rows, key=lambda row: row.load)
    count = f" ({times(len(rows))})" if len(rows) > 1 else ""
    if peak.ts - first.ts > LOAD_PEAK_S:
        date = f" on {day(first.ts)}" if day(first.ts) != day(peak.ts) else ""
        what = f"on {first.node} at {clock(first.ts)}{date}{count}, and reached {peak.load:.1f} at {clock(peak.ts)}"
    else:
        highest = f"(up to {peak.load:.1f}) " if peak.load else ""
        what = f"{highest}on {first.node} at {clock(first.ts)}{count}"
    return Finding(
        first.node,
        f"The load was high {what}{effect}.",
        at=first.ts,
        until=last.ts if last.ts > first.ts else None,
        evidence=tuple(dict.fromkeys(row.id for row in (*rows[:MAX_REPEATS], peak))),
    )
