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

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.events import report_entry, select_entries
from pcmklog.state.status.status_facts import Stated, are_simultaneous, list_status_facts
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.partitions import find_last_loss, find_paused_node, map_sides
from pcmklog.words import clock, listing

GONE = ("offline", "unclean")


@rule(
    "MEM402",
    "partition",
    "critical",
    reads=("totem.membership_formed", "plugin.membership_stable", "membership.dirty_rejoin"),
)
def partition(store: Store) -> Iterator[Finding]:
    """Report network partitions: members that each saw the other one leave."""
    yield from (_report_reunion(store, entry) for entry in select_entries(store, "partition-ended"))
    yield from (_report_partition(store, entry) for entry in select_entries(store, "partitioned"))
    yield from _report_opposite_views(store)


def _report_partition(store: Store, entry: Entry) -> Finding:
    sides = map_sides(store)[entry.proofs[0]]
    lone_nodes = [side[0] for side in sides if len(side) == 1]
    paused = find_paused_node(store, lone_nodes, entry.ts, entry.until or entry.ts)
    what = f"After a pause of Corosync on {paused}, the membership split" if paused else "The network was partitioned"
    if len(lone_nodes) == len(sides):
        names = listing(lone_nodes)
    else:
        names = " and ".join(f"partition {{{', '.join(side)}}}" for side in sides)
    return replace(
        report_entry(entry, f"{what} at {clock(entry.ts)}, and {names} kept running separately."),
        variant="after-pause" if paused else "",
        extra={"parts": "two" if len(sides) == 2 else "separate", "sides": "; ".join(map(listing, sides))},
    )


def _report_reunion(store: Store, entry: Entry) -> Finding:
    """Return the finding for peers that came back to a node.  It begins with their loss, if the logs show that."""
    node, peers = entry.node, listing(entry.details.nodes) or "A member"
    # That a node "appears to be online" does not show that it has run resources in the meantime.
    is_split_brain = any(event.kind != "node.undead" for event in store.known(entry.list_events()).values())
    remark = " (split brain)" if is_split_brain else ""
    finding = replace(
        report_entry(entry, f"{peers} came back to {node} at {clock(entry.ts)} after a network partition{remark}."),
        node=None,
        nodes=tuple(dict.fromkeys((*entry.affected_nodes, *entry.details.nodes))),
        severity=None if is_split_brain else "error",
    )
    loss = find_last_loss(store, node, entry.details.nodes, entry.ts)
    if loss is None or loss.back <= loss.ts:  # in the second case, the node noticed the loss only when they met again
        return finding
    period = f"from {clock(loss.ts)} to {clock(entry.ts)}"
    return replace(
        finding,
        title=f"Network partition {period}: {node} and {peers} carried on separately.",
        at=loss.ts,
        until=entry.until or entry.ts,
        evidence=(*finding.evidence, *loss.events),
        extra={"parts": "separate"},
    )


def _report_opposite_views(store: Store) -> Iterator[Finding]:
    """Yield the pairs of nodes whose status output shows each other as gone, if the bundle has no log of Corosync."""
    facts = [fact for fact in list_status_facts(store) if fact.subject == "node"]
    gone = [fact for fact in facts if fact.state in GONE]
    if not gone or store.one("select 1 from event where role = 'messaging' limit 1"):
        return
    # Two nodes that have also seen each other online were probably stopped one after the other.
    skipped_pairs = {frozenset((fact.host, fact.name)) for fact in facts if fact.state not in GONE}
    # The facts by the node that printed the status and the node that it shows as gone.
    views: dict[tuple[str | None, str | None], list[Stated]] = {}
    for fact in gone:
        views.setdefault((fact.host, fact.name), []).append(fact)
        pair = frozenset((fact.host, fact.name))
        opposite = _find_simultaneous(views.get((fact.name, fact.host), ()), fact)
        if opposite and pair not in skipped_pairs:
            skipped_pairs.add(pair)  # each pair is reported once
            yield _report_views(opposite, fact)


def _find_simultaneous(facts: Sequence[Stated], other: Stated) -> Stated | None:
    return next((fact for fact in facts if are_simultaneous(fact, other)), None)


def _report_views(first: Stated, second: Stated) -> Finding:
    taken = dict.fromkeys(clock(fact.taken) for fact in (first, second) if fact.taken is not None)
    when = f" at {' and '.join(taken)}" if first.taken is not None else ""
    return Finding(
        None,
        f"{first.host} and {second.host} each showed the other one as offline{when}, according to {first.tool}.",
        at=first.taken,
        until=second.taken,
        evidence=(first.proof, second.proof),
        nodes=tuple(sorted((first.host or "", second.host or ""))),
        severity="error",
        confidence=0.8,
        variant="shown",
    )
