"""Nodes cannot form a cluster with each other.

## What it finds
`Totem is unable to form a cluster`, an address or port that Corosync cannot bind, a node that never completes a
membership, and Corosync on several nodes at the same time, each alone in its membership. A node that waits for
another one which was not started is QRM502.
Also a Corosync with udpu that took a loopback address, although its peers have other ones.

## Why it matters
Without quorum no resource starts; nodes that have quorum alone start the same resources twice.

## What to do
1. [changes] Allow UDP port 5405 between the nodes, and give them the same configuration.
   Compare addresses, transport, port, `cluster_name`, encryption, and the authkey:
   @hash-files files='/etc/corosync/corosync.conf /etc/corosync/authkey' on=each
2. [asks] Check that the address of `ring0_addr` or `bindnetaddr` belongs to the host and is not a loopback address:
   @show-addresses
3. [changes] Open UDP 5405 (before 3.0: 5404 and 5405) in the firewall of all nodes.
4. With firewalld:
   @open-firewall
5. [reads] With multicast, test it between the nodes:
   @test-multicast on='all nodes at the same time'
"""

from collections.abc import Iterator
from itertools import combinations
from math import inf

from pcmklog.common.windows import MIN_ISOLATION_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row, sort_rows
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.host.network.bound_addresses import is_loopback, list_bound_addresses
from pcmklog.state.membership.members import map_node_ids, resolve_node_ids
from pcmklog.state.nodes.run_index import list_started_runs
from pcmklog.state.virtual_time import get_real_time, pair_with_times
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, duration, listing

ROUNDS = 4  # times that a node gathers members without a membership
FORMED = ("totem.membership_formed", "clm.membership_changed", "quorum.members", "corosync.synced")
SHARED = """
select fields->>'ring' as ring from event
where kind = 'totem.membership_formed' and fields->>'ring' is not null
group by all having count(distinct node) > 1
limit 1
"""
# what Pacemaker knows of the peers, where Corosync's own file breaks off
SEEN = Query(
    requires="node.state | cpg.member",
    sql="""
select 1 from event
where kind = 'node.state' and fields->>'state' = 'member' and fields->>'node' <> node
  or kind = 'cpg.member' and fields->>'node' <> node
limit 1
""",
)
PROOF = """
select id, ts from event
where list_contains(?, node) and ts between ? and ?
  and kind in (
    'totem.cannot_form', 'knet.decrypt_failed', 'knet.packet_rejected', 'totem.digest_invalid',
    'totem.packet_rejected', 'totem.crypto_differs',
    'totem.version_differs', 'totem.membership_formed', 'quorum.members', 'quorum.waiting_for_all', 'totem.member_added'
  )
order by kind = 'totem.member_added',
  kind in ('totem.membership_formed', 'quorum.members', 'quorum.waiting_for_all'), ts, id
limit 30
"""


@rule("MEM408", "cannot-form", "error", reads=("totem.membership_formed", "totem.cannot_form"))
def cannot_form(store: Store) -> Iterator[Finding]:
    """Report nodes that ran at the same time without seeing each other, and Totem's errors on forming a cluster."""
    yield from _find_loopback_runs(store)
    runs = sort_rows(_logged(store), "began", "node")
    lonely = _lonely(store, runs)
    if lonely:
        nodes, begin, end = lonely
        proof = store.rows(PROOF, nodes, begin - 5, end)
        yield Finding(
            None,
            f"{listing(nodes)} ran without a common membership for {duration(end - begin)} from {clock(begin)}.",
            at=begin,
            until=end,
            evidence=tuple(row.id for row in proof),
            extra={"apart": listing(nodes)},
            nodes=tuple(nodes),
        )
        return
    yield from _gathering(store)
    faults = list(store.events("totem.cannot_form", "totem.bind_failed"))
    if faults:
        nodes = sorted({event.node for event in faults if event.node is not None})
        where = f" on {listing(nodes)}" if nodes else ""
        yield Finding(
            None,
            f"Corosync could not form a cluster{where} at {clock(faults[0].ts)}: {_reason(faults[0])}.",
            at=faults[0].ts,
            until=faults[-1].ts if len(faults) > 1 else None,
            evidence=tuple(event.id for event in faults[:20]),
            advice=get_advice("MEM408", "blocked") if faults[0].kind == "totem.cannot_form" else "",
            nodes=tuple(nodes),
            extra={"isolated": listing(nodes)},
        )


def _find_loopback_runs(store: Store) -> Iterator[Finding]:
    """Yield the runs with udpu that had only a loopback address, although their peers have other ones."""
    ups = (event for event in store.events("totem.interface_up") if is_loopback(event.fields.get("address", "")))
    for node in dict.fromkeys(event.node for event in ups if event.node):
        bound = list_bound_addresses(store, node)
        reachable = {one.run_began for one in bound if not one.is_loopback}
        for one in (one for one in bound if one.run_began not in reachable):
            if peer := next((line for address, line in one.peers if not is_loopback(address)), None):
                bound_to = f"it bound to {one.address} at {clock(one.ts)}"
                title = f"Corosync on {node} could not reach its peers because {bound_to}."
                yield Finding(node, title, at=one.ts, evidence=(one.proof, peer), variant="loopback")


def _reason(event: Event) -> str:
    if event.kind == "totem.bind_failed":
        return event.text.rstrip(". ")
    return event.fields.get("reason") or "network fault or firewall"


def _gathering(store: Store) -> Iterator[Finding]:
    """Nodes that look for members again and again, and form no membership."""
    open_: dict[str, list[tuple[Event, float]]] = {}
    found: dict[str, list[tuple[Event, float]]] = {}
    for event, ts in pair_with_times(store.events("totem.gathering", *FORMED)):
        if event.kind != "totem.gathering":
            open_.pop(event.node or "", None)
            continue
        rounds = open_.setdefault(event.node or "", [])
        rounds.append((event, ts))
        if len(rounds) >= ROUNDS:
            found[event.node or ""] = rounds
    for node, rounds in found.items():
        first, last = get_real_time(rounds[0][1]), get_real_time(rounds[-1][1])
        yield Finding(
            None,
            f"{node or 'A node'} looked for members {len(rounds)} times since {clock(first)} and formed no membership.",
            at=first,
            until=last,
            evidence=tuple(event.id for event, _ in rounds[:12]),
            nodes=(node,) if node else (),
            confidence=0.8,
        )


def _lonely(store: Store, runs: list[Row]) -> tuple[list[str], float, float] | None:
    """The nodes, begin and end of the time in which all that ran were alone, if no two nodes ever met."""
    if _met(store):
        return None
    spans = [
        (max(a.began, b.began), min(a.ended, b.ended), a.node, b.node)
        for a, b in combinations(runs, 2)
        if a.node != b.node and min(a.ended, b.ended) - max(a.began, b.began) >= MIN_ISOLATION_S
    ]
    if not spans:
        return None
    nodes = sorted({span[2] for span in spans} | {span[3] for span in spans})
    alone = {row.node for row in store.rows("select distinct node from event where kind = 'totem.membership_formed'")}
    if not set(nodes) <= alone:
        return None
    return nodes, min(span[0] for span in spans), max(span[1] for span in spans)


def _met(store: Store) -> bool:
    """Whether any membership held more than one node."""
    known = map_node_ids(store)
    for event in store.events("quorum.members", "totem.membership_formed", "plugin.membership_stable"):
        members = event.fields.get("members") or event.fields.get("joined")
        if event.kind == "plugin.membership_stable":
            if event.fields.get("count", "1") not in ("0", "1"):
                return True
        elif len(resolve_node_ids(members, known)) > 1 or resolve_node_ids(event.fields.get("joined"), known) - {
            event.node
        }:
            return True
    if store.one(SHARED) is not None or store.one(SEEN) is not None:
        return True
    formed = store.one("select 1 from event where kind in ('quorum.members', 'plugin.membership_stable') limit 1")
    return formed is None


def _logged(store: Store) -> Iterator[Row]:
    """The lives of Corosync; one whose beginning is not in the logs is known from its first membership on."""
    ends = {node.name: node.last_ts for node in store.table("node") if node.has_logs and node.last_ts is not None}
    formed = TimeIndex(store.events("totem.membership_formed", "quorum.members", "plugin.membership_stable"))
    for run in list_started_runs(store, "messaging"):
        if run.node in ends:
            ended = coalesce(run.ended, ends[run.node])
            first = formed.first(run.node, -inf, ended)
            if (began := coalesce(run.began, first and first.ts)) is not None:
                yield make_row(node=run.node, began=began, ended=min(coalesce(run.stopping, ended), ends[run.node]))
