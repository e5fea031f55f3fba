"""An old fencing record was used for a node that was back.

## What it finds
`Marking X, target of a previous stonith action, as clean` minutes after that fencing or when X was up again; a
request that was answered with `Target X was fenced less than n s ago`, or a result that arrived too late, when X had
come back since.

## Why it matters
Resources that run on the node may be started a second time, because marking it clean erases its status. If an old
result answers a new request, a node keeps running that should be off.

## What to do
1. [asks] Check where the resources are really running:
   @show-status
2. [goal] the status shows each resource where it really runs.
3. Delete the old record:
   @clear-fencing-history
4. [interrupts: cluster-packages] Upgrade Pacemaker 1.1.8 to 1.1.12: these releases keep an old list of fenced nodes
   when another node becomes DC.
"""

from collections.abc import Iterator

from pcmklog.common.windows import ROUNDING_S, SAME_MOMENT_S
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.limit import MAX_REPEATS
from pcmklog.state.fencing.episodes import list_fencing_episodes
from pcmklog.state.nodes.history import read_node_histories
from pcmklog.store import Query, Store
from pcmklog.words import clock, duration

FENCING_CLEANUP_S = 60.0  # in which the clean-up belongs to the fencing itself
USES = Query(
    requires="fencing.cleaned | fencing.recent | fencing.late",
    sql="""
select fields->>'target' as target, min(ts) as first, max(ts) as last, list(id order by ts, id) as events, kind
from event
where kind in ('fencing.cleaned', 'fencing.recent', 'fencing.late') and fields->>'target' is not null and ts is not null
group by 1, kind
order by 2, 1
""",
)


@rule(
    "FEN607", "stale-fencing-state", "warning",
    reads=("fencing.cleaned", "fencing.recent", "fencing.late", "fencing.succeeded"),
)  # fmt: skip
def stale_fencing_state(store: Store) -> Iterator[Finding]:
    """Report fencing records that were used after the node came back, or cleaned up long after the fencing."""
    fenced = [
        (episode.target, row.ts)
        for episode in list_fencing_episodes(store)
        for row in episode.successes[:1]
        if row.ts is not None
    ]
    for row in store.rows(USES):
        last = max(
            (ts for target, ts in fenced if target == row.target and ts <= row.first + SAME_MOMENT_S), default=None
        )
        proof = (
            ()
            if last is None
            else read_node_histories(store)[row.target].is_back(last + ROUNDING_S, row.first).evidence
        )
        late = row.kind == "fencing.cleaned" and last is not None and row.first - last >= FENCING_CLEANUP_S
        if not proof and not late:
            continue
        after = f", {duration(row.first - last)} after its fencing" if last is not None else ""
        yield Finding(
            row.target,
            f"{row.target} was still treated as fenced at {clock(row.first)}{after}.",
            at=row.first,
            until=row.last if row.last > row.first else None,
            evidence=(*row.events[:MAX_REPEATS], *proof),
        )
