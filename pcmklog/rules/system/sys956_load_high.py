"""Pacemaker limited its work because of high load.

## What it finds
`High CPU load detected` of the controller (Pacemaker 1.1.11 and later), by node, with the highest value. During
startups this is normal and reported as information; it is a warning if Corosync was paused on that node within a
minute.

## Why it matters
Recovery takes longer: above the threshold the controller runs fewer operations at once.

## What to do
1. Find out what caused the load on <node> at that time, and compare it with the number of CPUs. Agents that wait for
   storage count as load too (SYS954):
   @show-past-load
2. Change `load-threshold` (default 80 %) only if the load is normal for this host:
   @set-property property=load-threshold value=90%
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.store import Query, Store
from pcmklog.words import clock, times

QUERY = Query(
    requires="system.load_high",
    sql="""
select l.node, min(l.ts) as first, max(l.ts) as last, count(*) as count, list(l.id order by l.ts, l.id) as events,
  max(try_cast(l.fields->>'load' as double)) as load,
  list(distinct x.id order by x.id) filter (where x.id is not null) as hurt
from event l
left join event x on x.node = l.node and abs(x.ts - l.ts) < 60
  and x.kind in ('totem.not_scheduled', 'totem.paused')
where l.kind = 'system.load_high' and l.node is not null and l.ts is not null and l.fields->>'load' is not null
group by l.node
order by first, l.node
""",
)


@rule("SYS956", "load-high", "info", reads=("system.load_high", "controller.state"))
def load_high(store: Store) -> Iterator[Finding]:
    """Report each node on which Pacemaker detected high load."""
    for row in store.rows(QUERY):
        count = f" ({times(len(set(row.events)))})" if len(set(row.events)) > 1 else ""
        highest = f" (up to {row.load:.1f})" if row.load is not None else ""
        beside = "; Corosync was paused" if row.hurt else ""
        yield Finding(
            row.node,
            f"High load{highest} on {row.node} at {clock(row.first)}{count}{beside}.",
            at=row.first,
            until=row.last if row.last > row.first else None,
            evidence=(*dict.fromkeys(row.events), *(row.hurt or [])[:3])[:MAX_REPEATS],
            severity="warning" if row.hurt else None,
        )
