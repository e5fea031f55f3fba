"""The nodes ran different releases of Corosync.

## What it finds
Nodes that were up at the same time on the same stack with different releases of Corosync, package lists with releases
that cannot run together, and lines in which a node rejects packets of another release: `bad magic number (probably sent
by ...)`, `features not supported by this version`, libknet's `Received packet version ... Rejecting`, and CMAN's
`reject message from` and `incompatible daemon protocol`. Packets that may be knet's can also come from the same release
with another transport, and packets with a `different crypto type` from a node with other encryption settings. Releases
that can run together are only information.

## Why it matters
Nodes whose releases [cannot run together](stacks.md#releases-that-run-together) form separate clusters, and fence each
other. Other releases work together during an upgrade.

## What to do
1. [reads] Compare the releases; between major ones there is no rolling upgrade:
   @show-corosync-release
2. [interrupts: cluster-packages] Upgrade all nodes to one release. If the releases cannot run together, see
   `pcmklog explain restart-all-nodes`.
3. [changes] If both releases must share a network meanwhile, give them different multicast addresses and ports.
4. [interrupts: cluster-packages] With knet, upgrade libknet on all nodes too.
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.versions._mixtures import (
    Mixture,
    NodeValue,
    compare_listed_releases,
    describe_lines_period,
    read_mixtures,
)
from pcmklog.state.membership.unreadable_packets import list_unreadable_packets
from pcmklog.state.releases.compatibility import shorten_release
from pcmklog.state.releases.gates import Refusal, list_kinds, list_refusals, select_gates
from pcmklog.store import Query, Row, Store
from pcmklog.words import listing, times, version_key

SIGNS = Query(
    requires="corosync.started | corosync.exited",
    sql="""
select e.id, e.ts, e.node, e.kind, e.fields->>'version' as version,
  case when n.stack like 'plugin%' then 'plugin' else n.stack end as family
from event e left join node n on n.name = e.node
where e.ts is not null and e.node is not null and e.kind in ('corosync.started', 'corosync.exited')
order by e.ts, e.id
""",
)
GATES = select_gates("VER307")


@rule(
    "VER307",
    "corosync-version-differs",
    "warning",
    reads=("corosync.started", *list_kinds(GATES)),
)
def corosync_version_differs(store: Store) -> Iterator[Finding]:
    """Report periods in which nodes with different Corosync releases were up together, else rejected packets alone."""
    rejected = list_refusals(store, GATES)
    rows = store.rows(SIGNS)
    families = dict.fromkeys(row.family for row in rows)
    found = [
        _report_mixture(one, rejected) for family in families for one in read_mixtures(store, _signs(rows, family))
    ]
    listed = None if found else compare_listed_releases(store, "corosync")
    if listed and listed.fit == "incompatible":
        title = f"The nodes have incompatible versions of Corosync installed: {listed.format_releases()}."
        found.append(
            Finding(None, title, evidence=listed.evidence, nodes=listed.nodes, severity="error", variant="incompatible")
        )
    yield from found
    if any(one.variant == "incompatible" for one in found):
        return
    # If an invalid digest may be due to the key or the encryption, CFG705 lists the possible causes.
    has_invalid_digest = any(event.kind == "totem.digest_invalid" for event in list_unreadable_packets(store))
    is_left_to_digests = has_invalid_digest and all(one.gate.is_ambiguous for one in rejected)
    if rejected and not is_left_to_digests:
        yield _report_rejections(store, rejected)


def _report_rejections(store: Store, rejected: list[Refusal]) -> Finding:
    is_certain = any(not one.gate.is_ambiguous for one in rejected)
    nodes = tuple(dict.fromkeys(one.event.node for one in rejected if one.event.node))
    period = describe_lines_period(store, nodes, rejected[0].event.ts, rejected[-1].event.ts)
    what = "from a different version of Corosync" if is_certain else "in a different format"
    return Finding(
        None,
        f"{listing(nodes)} rejected packets {what} {period} ({times(len(rejected))}).",
        at=rejected[0].event.ts,
        until=rejected[-1].event.ts,
        evidence=tuple(one.event.id for one in rejected[:12]),
        nodes=nodes,
        severity="critical",
        variant="incompatible" if is_certain else "other-format",
    )


def _signs(rows: list[Row], family: str | None) -> Iterator[NodeValue]:
    for row in rows:
        if row.family != family:
            continue
        if row.kind == "corosync.exited":
            yield NodeValue(row.ts, row.node, None, row.id)
        elif version_key(row.version):
            yield NodeValue(row.ts, row.node, shorten_release(row.version), row.id)


def _report_mixture(mixture: Mixture, rejected: list[Refusal]) -> Finding:
    apart = mixture.is_incompatible("corosync") or any(not one.gate.is_ambiguous for one in rejected)
    return replace(
        mixture.report(f"Nodes ran {'incompatible' if apart else 'different'} versions of Corosync"),
        evidence=(*mixture.events, *(one.event.id for one in rejected[:8] if apart)),
        severity="critical" if apart else "info",
        variant="incompatible" if apart else "",
    )
