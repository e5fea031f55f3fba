"""Nodes with different CRM feature sets were in one cluster.

## What it finds
A node that joined a DC with another feature set (`Set DC to <node> (<feature set>)`), or different values of the
attribute `#feature-set`, which each node publishes since Pacemaker 2.1.5. Once all nodes have the same, it is
information.

## Why it matters
Services are not affected: this is the normal state of a rolling upgrade. When the last old node leaves, it cannot
rejoin with its old release (VER306).

## What to do
1. [interrupts: cluster-packages] Finish the upgrade soon: upgrade the nodes with the older feature set, one at a time.
   Do not stop the last old one for any other reason, because it could not rejoin.
2. [reads] Until then `crm_mon` shows a MIXED-VERSION partition. See the feature set of a node:
   @show-feature-set
"""

from collections.abc import Iterator
from dataclasses import replace
from math import inf

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.versions._mixtures import NodeValue, describe_period, read_mixtures
from pcmklog.state.releases.compatibility import find_feature_set
from pcmklog.state.releases.installed import find_release_change, find_unfinished_upgrades
from pcmklog.store import Query, Row, Store
from pcmklog.words import version_key

ATTRIBUTES = Query(
    requires="attrd.set",
    sql="""
select id, ts, fields->>'node' as subject, fields->>'new' as value from event
where kind = 'attrd.set' and fields->>'name' = '#feature-set' and ts is not null
order by ts, id
""",
)
STOPPED = Query(
    requires="pacemakerd.stopped | corosync.exited",
    sql="""
select id, ts, node from event
where kind in ('pacemakerd.stopped', 'corosync.exited') and node is not null and ts is not null
order by ts, id
""",
)
FOLLOWED = Query(
    requires="dc.set",
    sql="""
select id, ts, node, fields->>'node' as dc, fields->>'feature_set' as value from event
where kind = 'dc.set' and coalesce(fields->>'feature_set', '') <> '' and ts is not null and node is not null
  and node not in (   -- a node that was refused did not work with the others
    select node from event where kind in ('feature_set.incompatible', 'feature_set.unsupported') and node is not null
  )
order by ts, id
""",
)


@rule("VER312", "feature-set-mixed", "warning", reads=("attrd.set", "dc.set"))
def feature_set_mixed(store: Store) -> Iterator[Finding]:
    """Report mixed CRM feature sets, from the nodes' attribute, else from nodes that joined a DC with another set."""
    mixtures = read_mixtures(store, _published(store))
    for mixture in mixtures:
        finding = mixture.report("Nodes had different CRM feature sets")
        yield replace(finding, severity="info" if mixture.settled else None)
    if not mixtures:
        yield from _followed(store)


def _published(store: Store) -> Iterator[NodeValue]:
    for row in store.rows(ATTRIBUTES):
        yield NodeValue(row.ts, row.subject, row.value if version_key(row.value) else None, row.id)
    for row in store.rows(STOPPED):
        yield NodeValue(row.ts, row.node, None, row.id)


def _followed(store: Store) -> Iterator[Finding]:
    own = {row.name: _by_release(row.pacemaker) for row in store.table("node")}
    rows = store.rows(FOLLOWED)
    own |= {row.node: row.value for row in rows if row.dc == row.node}
    others = [row for row in rows if row.dc != row.node and own.get(row.node) and own[row.node] != row.value]
    led = {row.node: row.ts for row in rows if row.dc == row.node}
    others = [row for row in others if _has_same_release(store, row, led.get(row.node, row.ts))]
    if others:
        first, last = others[0], others[-1]
        stops = (row for row in store.rows(STOPPED) if row.node in (last.node, last.dc))
        ended = next((row.ts for row in stops if row.ts > last.ts), None)
        is_settled = ended is not None and _is_upgrade_finished(store, last)
        yield Finding(
            None,
            f"Nodes had different CRM feature sets {describe_period(first.ts, ended)}: "
            f"{own[first.node]} on {first.node}, {first.value} on {first.dc}.",
            at=first.ts,
            until=ended or (last.ts if last.ts > first.ts else None),
            severity="info" if is_settled else None,
            evidence=tuple(row.id for row in (*others[:8], *(r for r in rows if r.dc == r.node)))[:12],
            nodes=tuple(sorted({name for row in others for name in (row.node, row.dc)})),
        )


def _is_upgrade_finished(store: Store, join: Row) -> bool:
    """Return whether a node or its DC got another release after a join, and all have the same in the end."""
    changes = (find_release_change(store, node, inf) for node in (join.node, join.dc))
    has_changed = any(change and change.startup.ts > join.ts for change in changes)
    return has_changed and not find_unfinished_upgrades(store)


def _has_same_release(store: Store, join: Row, at: float) -> bool:
    """Return whether a node had the release of a join at another time, too."""
    return find_release_change(store, join.node, join.ts) == find_release_change(store, join.node, at)


def _by_release(version: str | None) -> str | None:
    """The feature set of a 1.1 release; distributions ship later releases with other sets than upstream's."""
    return find_feature_set(version) if version and (1, 1, 2) <= version_key(version) < (1, 2) else None
