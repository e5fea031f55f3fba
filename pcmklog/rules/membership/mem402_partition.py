"""A network partition separated the nodes, and both sides carried on.

## What it finds
Nodes that formed separate memberships although none of them had been shut down, according to the logs of both sides.
If no log shows the partition itself, members that came back with their old state do (`rejoined the cluster with
existing state`, `appears to be online even though we think it is dead`), or status output of two nodes that each show
the other one as offline. A member that died is MEM407. A node that was paused and rejoined as it woke is MEM405; if
it first formed a membership of its own, the split is reported here, without blaming the network.

## Why it matters
Both sides may run the same resources and damage their data unless fencing works: each assumes that the other is dead.
In a two-node cluster both keep quorum, so only fencing decides.

## What to do
1. [asks] Find out what separated the nodes at that time. Check the switches, VLANs and bonds, and the firewall rules
   for UDP 5405 and the other link ports:
   @show-links on=each
   @show-interface-counters on=each
2. [asks] Check that no resource runs on both sides:
   @show-status
3. [reads] If a node came back with its old state, see `pcmklog explain work-on-node`. CMAN stops such a node itself.
4. [interrupts: quorum-device] Add a second knet link on separate hardware. Replace `two_node` with a quorum device or a
   third node. In a two-node cluster, give the fence devices a random delay (`pcmk_delay_max`), so that the nodes do not
   fence each other.[if-unfencing] With unfencing, a change of a fence device restarts the services.[end]
"""

from collections import defaultdict
from collections.abc import Collection, Iterator

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.model import Event, Finding
from pcmklog.rule import rule
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.membership.member_losses import MemberLoss, find_partitions, list_unexpected_losses
from pcmklog.state.nodes.ends.pauses import find_pauses
from pcmklog.state.status.status_facts import Stated, are_simultaneous, list_status_facts
from pcmklog.store import Store
from pcmklog.words import clock, listing

EPISODE = 60.0


@rule(
    "MEM402",
    "partition",
    "critical",
    reads=("totem.membership_formed", "plugin.membership_stable", "membership.dirty_rejoin"),
)
def partition(store: Store) -> Iterator[Finding]:
    """Report network partitions: members that each saw the other one leave."""
    found = find_partitions(store)
    if not found:
        yield from _unnoticed(store)
        yield from _shown(store)
    yield from _expelled(store)
    for group in found:
        first, last = group[0].ts, group[-1].ts
        nodes = tuple(sorted({loss.observer for loss in group} | {loss.peer for loss in group}))
        sides = _sides(group, nodes)
        alone = [side[0] for side in sides if len(side) == 1]
        paused = _find_paused(store, alone, first, last)
        what = (
            f"After a pause of Corosync on {paused}, the membership split" if paused else "The network was partitioned"
        )
        yield Finding(
            None,
            f"{what} at {clock(first)}, and {_name_sides(sides)} kept running separately.",
            at=first,
            until=last if last - first > 1 else None,
            evidence=tuple(dict.fromkeys(event for loss in group for event in loss.events)),
            nodes=nodes,
            variant="after-pause" if paused else "",
            extra={
                "parts": "two" if len(sides) == 2 else "separate",
                "sides": "; ".join(listing(sorted(side)) for side in sides),
            },
        )


def _find_paused(store: Store, nodes: Collection[str], lost: float, back: float) -> str | None:
    """Return the one of these nodes whose pause kept them apart for that time."""
    return next((one.node for one in find_pauses(store) if one.node in nodes and one.explains(lost, back)), None)


def _unnoticed(store: Store) -> Iterator[Finding]:
    """A partition that shows only in what the members say of each other when it is over."""
    # A node that was restarted joins without being a DC.
    returns = TimeIndex(
        make_row(id=0, node=f"{loss.observer} {loss.peer}", ts=loss.back) for loss in list_unexpected_losses(store)
    )
    said = (
        event
        for event in store.events("membership.dirty_rejoin", "node.undead", "heartbeat.returned", "dc.another")
        if event.kind != "dc.another" or _just_back(returns, event)
    )
    for node, group in split_episodes(store, said, EPISODE):
        told = [event for event in group if event.kind != "node.undead" or "appears to be online" in event.text]
        if not told:
            continue
        first, names = told[0], [event.fields["node"] for event in told if event.fields.get("node")]
        before = _find_last_loss(store, node, names, first.ts or 0.0)
        if before and _find_paused(store, (node, before.peer), before.ts, first.ts or 0.0):
            continue
        if before and before.back <= before.ts:  # it noticed the loss only as they met again
            before = None
        yield _report_reunion(node, names, told, before)


def _find_last_loss(store: Store, node: str, peers: Collection[str], until: float) -> MemberLoss | None:
    """Return the last time before `until` that a node unexpectedly lost one of these peers."""
    lost = [loss for loss in list_unexpected_losses(store) if loss.observer == node and loss.peer in peers]
    return max((loss for loss in lost if loss.ts < until), key=lambda loss: loss.ts, default=None)


def _report_reunion(node: str, names: list[str], events: list[Event], loss: MemberLoss | None) -> Finding:
    """Return the finding for peers that came back to a node, which starts at their loss if the logs show the loss."""
    first, last = events[0], events[-1]
    peers = listing(names) or "A member"
    rejoined = any(event.kind != "node.undead" for event in events)
    if loss is None:
        split = " (split brain)" if rejoined else ""
        title = f"{peers} came back to {node} at {clock(first.ts)} after a network partition{split}."
    else:
        title = (
            f"Network partition from {clock(loss.ts)} to {clock(first.ts)}: {node} and {peers} carried on separately."
        )
    return Finding(
        None,
        title,
        at=first.ts if loss is None else loss.ts,
        until=last.ts if loss is not None or last.ts != first.ts else None,
        evidence=(*(event.id for event in events[:20]), *(() if loss is None else loss.events)),
        nodes=tuple(dict.fromkeys((node, *names))),
        severity=None if rejoined else "error",
        extra={} if loss is None else {"parts": "separate"},
    )


def _just_back(returns: TimeIndex, event: Event) -> bool:
    return event.ts is not None and returns.has(f"{event.node} {event.fields.get('node')}", event.ts - 5, event.ts + 1)


def _shown(store: Store) -> Iterator[Finding]:
    """Two nodes whose status shows the other one as gone, where no log tells more."""
    nodes = [fact for fact in list_status_facts(store) if fact.subject == "node"]
    gone = [fact for fact in nodes if fact.state in ("offline", "unclean")]
    if not gone or store.one("select 1 from event where role = 'messaging' limit 1"):
        return
    # one after the other was stopped, and they met in between
    met = {(fact.host, fact.name) for fact in nodes if fact.state not in ("offline", "unclean")}
    told: set[frozenset[str | None]] = set()
    shown: dict[tuple[str | None, str], list[Stated]] = defaultdict(list)
    for other in gone:
        shown[other.host, other.name].append(other)
        pair = frozenset((other.host, other.name))
        one = next(
            (fact for fact in shown.get((other.name, other.host or ""), ()) if are_simultaneous(fact, other)), None
        )
        if one is None or pair in told:
            continue
        if (one.host, one.name) in met or (other.host, other.name) in met:
            continue
        told.add(pair)
        when = _describe_times(one.taken, other.taken)
        yield Finding(
            None,
            f"{one.host} and {other.host} each showed the other one as offline{when}, according to {one.tool}.",
            at=one.taken,
            until=other.taken,
            evidence=(one.proof, other.proof),
            nodes=tuple(sorted((one.host or "", other.host or ""))),
            severity="error",
            confidence=0.8,
            variant="shown",
        )


def _expelled(store: Store) -> Iterator[Finding]:
    """Nodes whose CMAN was ended by a peer because they came back from a partition without a restart."""
    for event in store.events("cman.killed_by_node"):
        if event.node is not None and "rejoined" in event.text:
            yield Finding(
                event.node,
                f"CMAN on {event.node} was stopped by node {event.fields['nodeid']} at {clock(event.ts)}: {event.node} "
                "came back from a network partition without a restart.",
                at=event.ts,
                evidence=(event.id,),
            )


def _name_sides(sides: list[list[str]]) -> str:
    if all(len(side) == 1 for side in sides):
        return listing(side[0] for side in sides)
    return " and ".join(f"partition {{{', '.join(side)}}}" for side in sides)


def _sides(group: list[MemberLoss], nodes: tuple[str, ...]) -> list[list[str]]:
    """Nodes that missed the same others stood on the same side."""
    missed: dict[str, set[str]] = {node: set() for node in nodes}
    for loss in group:
        missed[loss.observer].add(loss.peer)
    for node in nodes:  # a member without logs lost whoever lost it
        missed[node] = missed[node] or {loss.observer for loss in group if loss.peer == node}
    sides: dict[frozenset[str], list[str]] = defaultdict(list)
    for node in nodes:
        sides[frozenset(missed[node])].append(node)
    return sorted(sides.values(), key=lambda side: (-len(side), side))


def _describe_times(first: float | None, second: float | None) -> str:
    """Return when two status outputs were taken; empty if the first has no time."""
    if first is None:
        return ""
    if second is None or clock(second) == clock(first):
        return f" at {clock(first)}"
    return f" at {clock(first)} and {clock(second)}"
