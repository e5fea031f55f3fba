"""The nodes ran different cluster stacks, which cannot form one cluster.

## What it finds
Nodes that were up at the same time with different stacks: Pacemaker's plugin, CMAN, or Corosync 2 and later. Lines
that show contact between them are `discarded unknown message 1 for service 9`, `Received message has invalid digest`,
and a member that stays `.pending.`. Plugins that differ only in `ver:` are VER302.

## Why it matters
Both sides may start the same resources: each elects its own DC and tries to fence the other. Pacemaker on the plugin
cannot exchange messages with Pacemaker on another stack.

## What to do
1. [reads] Decide which stack to keep. Normally that is the stack of the nodes that have quorum and run the services.
   [goal: unify-stacks] all nodes run that stack.
2. [asks] Check which stack each node runs:
   @show-corosync-release
   @show-stack
3. [changes] If they are to be two clusters during a migration, give the new one its own multicast address, port and
   cluster name.
4. With CMAN remove any `service { name: pacemaker }` block, and disable Corosync's own init script:
   @disable-corosync-for-cman
"""

from collections.abc import Iterator
from dataclasses import replace
from math import inf

from pcmklog.common.times import find_latest, is_after, is_before, unknown_first
from pcmklog.database.rows import group_rows
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.series import report_series
from pcmklog.rules.versions._mixtures import describe_period
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing

FAMILIES = {
    "plugin-v0": "the Pacemaker plugin",
    "plugin-v1": "the Pacemaker plugin",
    "cman": "CMAN",
    "corosync": "Corosync with CPG and votequorum",
}
# A Corosync 1.x with neither plugin nor CMAN is one that lacks its configuration (VER313).
LIVES = """
select node, stack, began, ended from life
where role = 'messaging' and stack in ('plugin-v0', 'plugin-v1', 'cman', 'corosync')
  and how not in ('refused', 'failed')
  and not (stack = 'corosync' and coalesce(version, '2') like '1.%')
order by began nulls first, node
"""
SYMPTOMS = Query(
    requires="corosync.message_unknown | totem.digest_invalid | totem.version_differs | totem.crypto_differs | "
    "plugin.* | node.renamed",
    sql="""
with told as (
  select *, fields->>'nodeid' as member from event
  where kind in (
    'corosync.message_unknown', 'totem.digest_invalid', 'totem.version_differs', 'totem.crypto_differs',
    'plugin.member', 'plugin.member_new', 'plugin.member_pending', 'plugin.member_lost', 'node.renamed'
  )
),
named as (   -- a member that told the plugin its name speaks its language
  select distinct node, member from told
  where text not like '%.pending.%' and role = 'messaging'
    and kind in ('plugin.member', 'plugin.member_new', 'plugin.member_lost', 'node.renamed')
)
select t.id, t.ts, t.node, t.kind not like 'totem.%' as strange, t.member
from told t left join named n on n.node = t.node and n.member = t.member
where (t.kind = 'corosync.message_unknown' and t.fields->>'service' = '9')
  or t.kind in ('totem.digest_invalid', 'totem.version_differs', 'totem.crypto_differs')
  or (
    t.kind in ('plugin.member', 'plugin.member_new', 'plugin.member_pending') and t.text like '%.pending.%'
    and n.node is null
  )
order by t.ts nulls first, t.id
""",
)
PROOF = """
select id from event
where node = ? and (
    kind in ('cman.started', 'plugin.started', 'plugin.mcp_mode', 'quorum.provider', 'stack.detected')
    or (kind = 'corosync.engine_loaded' and regexp_matches(text, 'Pacemaker|CMAN|vote'))
    or (kind = 'corosync.config_read')
    or (kind = 'plugin.option' and fields->>'option' = 'ver')
  )
order by ts nulls first, id
limit 6
"""
# A member has no name in the second of its start; one that has none so often and for so many seconds is none of us.
ALONE = 4
MIN_MISMATCH_S = 10.0  # for which the messages must repeat, as a few are normal while a node joins


@rule(
    "VER304",
    "stack-differs",
    "critical",
    reads=("corosync.started", "plugin.started", "cman.started", "corosync.message_unknown"),
)
def stack_differs(store: Store) -> Iterator[Finding]:
    """Report, once for the cluster, that nodes ran different stacks, as their runs or each other's messages show."""
    lives = store.rows(LIVES)
    several = len({FAMILIES[life.stack] for life in lives}) > 1
    pairs = [(a, b) for a in lives for b in lives if _are_together(a, b)] if several else []
    symptoms = store.rows(SYMPTOMS)
    if pairs:
        yield _finding(store, pairs, symptoms)
        return
    strange = (row for row in symptoms if row.strange and row.ts is not None)
    for (node, _), rows in group_rows(strange, "node", "member").items():
        if len(rows) >= ALONE and rows[-1].ts - rows[0].ts >= MIN_MISMATCH_S:
            title = f"A member of {node}'s cluster runs another cluster stack (since {clock(rows[0].ts)})."
            yield replace(report_series(node, title, rows), confidence=0.7)
            return


def _are_together(a: Row, b: Row) -> bool:
    """Return whether two nodes ran stacks of different families at the same time."""
    if a.node == b.node or FAMILIES[a.stack] == FAMILIES[b.stack]:
        return False
    return not (is_after(a.began, b.ended) or is_after(b.began, a.ended))


def _finding(store: Store, pairs: list[tuple[Row, Row]], symptoms: list[Row]) -> Finding:
    began, ended = _find_period(pairs)
    nodes = _group_nodes_by_family(pairs)
    told = ", ".join(f"{listing(held)} ran {family}" for family, held in nodes.items())
    all_nodes = tuple(dict.fromkeys(node for held in nodes.values() for node in held))
    proof = [row.id for node in all_nodes for row in store.rows(PROOF, node)]
    seen = [row for row in symptoms if began is None or not is_before(row.ts, began - 1)]
    last = max((row.ts for row in seen if row.ts is not None), default=None)
    return Finding(
        None,
        f"Nodes ran incompatible cluster stacks {describe_period(began, ended)}: {told}.",
        extra={"stacks": " ".join(f"{listing(held)} ran {family}." for family, held in nodes.items())},
        at=began,
        until=ended or last,
        evidence=(*(row.id for row in seen[:4]), *proof, *(row.id for row in seen[4:12])),
        nodes=all_nodes,
    )


def _find_period(pairs: list[tuple[Row, Row]]) -> tuple[float | None, float | None]:
    """Return when different stacks first and last ran together; a time outside the logs is None."""
    began = min((find_latest(a.began, b.began) for a, b in pairs), key=unknown_first)
    ends = [min(a.ended or inf, b.ended or inf) for a, b in pairs]
    ended = None if inf in ends else max(ends)
    return began, ended


def _group_nodes_by_family(pairs: list[tuple[Row, Row]]) -> dict[str, list[str]]:
    """Return the nodes that ran each family of cluster stacks."""
    nodes: dict[str, list[str]] = {}
    for life, _ in pairs:
        held = nodes.setdefault(FAMILIES[life.stack], [])
        if life.node not in held:
            held.append(life.node)
    return nodes
