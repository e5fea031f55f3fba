"""Resources can no longer run on a node: migration-threshold reached.

## What it finds
The scheduler's `Forcing ... away from ... after n failures` (until Pacemaker 2.1.1) and `... cannot run on ... due to
reaching migration threshold`. Repeats at every calculation are one finding.

## Why it matters
The node is up but must not run these resources until somebody cleans up the failures. If they fail on the remaining
nodes too, the service is down.

## What to do
1. Fix the failure itself; see the findings on this resource.
2. Clean up the failures, so that the node may run it again:
   @clean-up-on-node
3. Set the resource's `failure-timeout` if failures are to expire by themselves.
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.resources.failures import find_failures
from pcmklog.store import Query, Store
from pcmklog.words import clock, listing

REACTION_S = 120.0  # from a failure to the calculation that it causes
QUERY = Query(
    requires="resource.banned",
    sql="""
select fields->>'node' as node, min(ts) as first, max(ts) as last,
  list(distinct fields->>'rsc' order by fields->>'rsc') as resources, list(id order by ts, id) as events
from event
where kind = 'resource.banned' and fields->>'node' is not null
group by 1
order by 2, 1
""",
)


@rule("RSC805", "migration-threshold", "warning", reads=("resource.banned", "transition.calculated"))
def migration_threshold(store: Store) -> Iterator[Finding]:
    """Report, for each node, the resources that their fail count bans from it."""
    for row in store.rows(QUERY):
        own = (f.ts for f in find_failures(store) if f.node == row.node and f.is_time_read and f.ts is not None)
        is_new = row.first is None or any(abs(row.first - ts) <= REACTION_S for ts in own)
        when = "at" if is_new else "at or before"  # the scheduler repeats the line for as long as the failures count
        yield Finding(
            row.node,
            f"{listing(row.resources)} can no longer run on {row.node}: migration-threshold reached {when} "
            f"{clock(row.first)}.",
            at=row.first,
            until=row.last if row.last is not None and row.last > row.first else None,
            evidence=tuple(row.events[:MAX_REPEATS]),
            extra={"resource": row.resources[0]} if row.resources else {},
            resources=tuple(filter(None, row.resources or ())),
        )
