"""The nodes ran the Pacemaker plugin with different `ver:` settings.

## What it finds
Nodes with `ver: 0` and nodes with `ver: 1` that were up at the same time. It is an error once it has an effect: a DC
with `ver: 0` logs `Peer process on <node> is not active (yet?)` repeatedly, and the node with `ver: 1` alternates
between S_PENDING and an election.

## Why it matters
The nodes with `ver: 1` run no resources and cannot shut down: a DC with `ver: 0` does not let them join. The
membership looks healthy meanwhile.

## What to do
1. [goal: migrate-to-ver-1] all nodes run the plugin with `ver: 1`, which needs Pacemaker 1.1.3 or later and an outage
   of all services.
2. [asks] Check that the blocks are equal; without `ver` it is 0:
   @show-service-block
3. [reads] A node with `ver: 1` can hang for as long as the DC has `ver: 0`.
"""

from collections.abc import Iterator
from math import inf

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.versions._mixtures import describe_period
from pcmklog.state.config import config_files
from pcmklog.store import Query, Row, Store
from pcmklog.words import listing

PAIRS = Query(
    requires=["life:plugin-v0", "life:plugin-v1"],
    sql="""
select a.node as old, b.node as new, max(greatest(a.began, b.began)) as began,
  max(least(coalesce(a.ended, 'infinity'::double), coalesce(b.ended, 'infinity'::double))) as ended
from life a
join life b on b.node <> a.node and b.role = 'messaging' and b.stack = 'plugin-v1'
where a.role = 'messaging' and a.stack = 'plugin-v0'
  and a.how not in ('refused', 'failed') and b.how not in ('refused', 'failed')
  and coalesce(a.began, '-infinity'::double) < coalesce(b.ended, 'infinity'::double)
  and coalesce(b.began, '-infinity'::double) < coalesce(a.ended, 'infinity'::double)
  and not exists (   -- a plugin that was asked for and could not be loaded is VER308
    select 1 from event f
    where f.node in (a.node, b.node) and f.kind = 'corosync.engine_failed' and f.fields->>'name' = 'pacemaker'
  )
group by a.node, b.node
order by began nulls first, old, new
""",
)
PROOF = """
select id from event
where node = ? and (
    (kind = 'plugin.option' and fields->>'option' = 'ver')
    or kind = 'plugin.mcp_mode'
    or (kind = 'child.forked' and role = 'messaging')
  )
order by kind = 'child.forked', ts nulls first, id
limit 5
"""
SKIPPED = """
select id, ts from event
where kind = 'join.offer_skipped' and node = ? and fields->>'node' = ? and ts >= coalesce(?, '-infinity'::double)
order by ts, id
"""
LOOPED = """
select id, ts from event
where kind in ('dc.timeout', 'election.lost') and node = ? and ts >= coalesce(?, '-infinity'::double)
  and text not like 'Election Trigger%'
order by ts, id
"""


@rule("VER302", "plugin-ver-differs", "warning", reads=("plugin.started", "plugin.mcp_mode", "child.forked"))
def plugin_ver_differs(store: Store) -> Iterator[Finding]:
    """Report, in one finding, all pairs of nodes that were up together with different `ver:` of the plugin."""
    pairs = store.rows(PAIRS)
    if not pairs:
        return
    old, new = [*dict.fromkeys(pair.old for pair in pairs)], [*dict.fromkeys(pair.new for pair in pairs)]
    skipped = [event for pair in pairs for event in store.rows(SKIPPED, pair.old, pair.new, pair.began)]
    looped = [event for pair in pairs for event in store.rows(LOOPED, pair.new, pair.began)]
    shows = _again(skipped) or _again(looped)
    seen = sorted(event.ts for event in (*skipped, *looped))
    nodes = (*old, *new)
    ids = [event.id for node in nodes for event in store.rows(PROOF, node)]
    symptoms = [event.id for event in (*skipped[:8], *looped[:8])] if shows else []
    ended = None if any(pair.ended == inf for pair in pairs) else max(pair.ended for pair in pairs)
    yield Finding(
        None,
        f"{listing(old)} ran the Pacemaker plugin with ver: 0 and {listing(new)} with ver: "
        f"1{_effect(new, skipped, looped, ended, shows=shows)}.",
        at=seen[0] if shows else pairs[0].began,
        until=seen[-1] if shows else ended,
        evidence=(*ids, *config_files.locate_plugin_blocks(store, nodes), *symptoms),
        nodes=nodes,
        severity="error" if shows else "warning",
        extra=_name_nodes(old, new, is_refused=shows and bool(skipped)),
    )


def _name_nodes(old: list[str], new: list[str], *, is_refused: bool) -> dict[str, str]:
    """Return the names for the post-mortem.  A placeholder holds one name, so several nodes are left to the title."""
    groups = {"ver 0 node": old, "ver 1 node": new, "refused node": new if is_refused else []}
    return {key: nodes[0] for key, nodes in groups.items() if len(nodes) == 1}


def _again(events: list[Row]) -> bool:
    """More than the moment in which a peer is just starting or stopping."""
    return len(events) > 1 and events[-1].ts - events[0].ts > 15


def _effect(new: list[str], skipped: list[Row], looped: list[Row], ended: float | None, *, shows: bool) -> str:
    if not shows:
        return ""
    if skipped:
        return f", so the DC did not let {listing(new)} join {describe_period(skipped[0].ts, ended and skipped[-1].ts)}"
    return f", so {listing(new)} found no DC {describe_period(looped[0].ts, ended and looped[-1].ts)}"
