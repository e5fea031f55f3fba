"""The nodes ran different releases of Corosync.

## What it finds
Nodes that were up at the same time on the same stack with different releases of Corosync, and lines in which a node
rejects packets of another release: `bad magic number (probably sent by ...)`, `features not supported by this
version`, libknet's `Received packet version ... Rejecting`, and CMAN's `reject message from` and `incompatible daemon
protocol`. If nothing was rejected and all nodes had the same release in the end, it is only information.

## Why it matters
Releases of 1.x, 2.0 and 2.1, 2.2, 2.3 and 2.4, and 3.x cannot form a cluster with each other: their nodes form
separate clusters and fence each other. Within one of these groups they work together during an upgrade.

## What to do
1. Compare the releases:
   @show-corosync-release
2. Upgrade all nodes to one release. To change from one of these groups to another, stop the whole cluster first:
   @stop-all-nodes
3. If two of the groups must share a network meanwhile, give them different multicast addresses and ports.
4. With knet, upgrade libknet on all nodes too.
"""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.versions._mixtures import Mixture, NodeValue, find_mixtures
from pcmklog.state.sequences.model import version_key
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, listing, times

SIGNS = """
select e.id, e.ts, e.node, e.kind, e.fields->>'version' as version,
  case when n.stack like 'plugin%' then 'plugin' else n.stack end as family
from event e left join node n on n.name = e.node
where e.ts is not null and e.node is not null and e.kind in ('corosync.started', 'corosync.exited')
order by e.ts, e.id
"""
REJECTED = Query(
    requires="totem.version_differs | knet.version_rejected | cman.version_refused",
    sql="""
select id, ts, node from event
where kind in ('totem.version_differs', 'knet.version_rejected')
  or (kind = 'cman.version_refused' and regexp_matches(text, '^(reject message|incompatible)'))
order by ts nulls first, id
""",
)


@rule(
    "VER307",
    "corosync-version-differs",
    "warning",
    reads=("corosync.started", "totem.version_differs", "cman.version_refused"),
)
def corosync_version_differs(store: Store) -> Iterator[Finding]:
    """Report periods in which nodes with different Corosync releases were up together, else rejected packets alone."""
    rejected = store.rows(REJECTED)
    rows = store.rows(SIGNS)
    found = False
    for family in dict.fromkeys(row.family for row in rows):
        for mixture in find_mixtures(_signs(rows, family)):
            found = True
            yield _finding(mixture, rejected)
    if rejected and not found:
        nodes = tuple(dict.fromkeys(row.node for row in rejected if row.node))
        yield Finding(
            None,
            f"{listing(nodes)} rejected packets of another release of Corosync since {clock(rejected[0].ts)} "
            f"({times(len(rejected))}).",
            at=rejected[0].ts,
            until=rejected[-1].ts,
            evidence=tuple(row.id for row in rejected[:12]),
            nodes=nodes,
            severity="critical",
        )


def _signs(rows: list[Row], family: str | None) -> Iterator[NodeValue]:
    for row in rows:
        if row.family != family:
            continue
        if row.kind == "corosync.exited":
            yield NodeValue(row.ts, row.node, None, row.id)
        elif version_key(row.version):
            yield NodeValue(row.ts, row.node, ".".join(str(n) for n in version_key(row.version)[:3]), row.id)


def _finding(mixture: Mixture, rejected: list[Row]) -> Finding:
    wires = {_wire(value) for value in mixture.values}
    apart = len(wires) > 1 or bool(rejected)
    kind = "incompatible" if apart else "different"
    severity = "critical" if apart else ("info" if mixture.settled else None)
    return Finding(
        None,
        f"Nodes ran {kind} releases of Corosync since {clock(mixture.at)}: {mixture.words()}.",
        at=mixture.at,
        until=mixture.until,
        evidence=(*mixture.events, *(row.id for row in rejected[:8])),
        nodes=mixture.nodes,
        severity=severity,
    )


def _wire(version: str) -> tuple[int, ...]:
    """The wire format: one for 1.x, one for 2.0 and 2.1, one for 2.2, one for 2.3 and 2.4, one for 3.x."""
    key = version_key(version)
    if key[:1] != (2,) or len(key) < 2:
        return key[:1]
    return (3,) if key[1] >= 99 else (2, max(1, min(key[1], 3)))  # 2.99 is what became 3.0
