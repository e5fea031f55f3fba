"""The entries about partitions, in which nodes lost each other and both sides kept running."""

from collections.abc import Collection, Iterator, Sequence

from pcmklog.common.windows import BURST_GAP_S, ROUNDING_S, SAME_RESULT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.model import DatedEvent
from pcmklog.state.disruptions import split_episodes
from pcmklog.state.membership.member_losses import MemberLoss, find_partitions, list_unexpected_losses
from pcmklog.state.nodes.ends.pauses import find_pauses
from pcmklog.state.virtual_time import fill_in_times
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Details, Entry, Proof, cite_episode

REUNION_KINDS = ("membership.dirty_rejoin", "node.undead", "heartbeat.returned", "dc.another")


def list_partition_entries(store: Store) -> Iterator[Entry]:
    """Yield the partitions.  If the logs show the start of none, yield the returns of peers that had kept running."""
    for losses in find_partitions(store):
        first, last = losses[0], losses[-1]
        nodes = tuple(sorted({node for loss in losses for node in (loss.observer, loss.peer)}))
        proofs = tuple(dict.fromkeys(loss.events[0] for loss in losses))
        echoes = tuple(dict.fromkeys(event for loss in losses for event in loss.events if event not in proofs))
        until = last.ts if last.ts - first.ts > ROUNDING_S else None
        yield Entry(first.ts, "partitioned", first.observer, proofs, Details(nodes=nodes), echoes=echoes, until=until)
    if not find_partitions(store):
        yield from _list_reunions(store)
    for event in fill_in_times(store.events("cman.killed_by_node")):
        if "rejoined" in event.text:
            yield cite_episode("node-expelled", event.node, [event], Details(peer=f"node {event.fields['nodeid']}"))


@once
def map_sides(store: Store) -> dict[Proof, list[list[str]]]:
    """Return the sides of each partition, by the first proof of its entry."""
    return {losses[0].events[0]: _find_sides(losses) for losses in find_partitions(store)}


def _find_sides(losses: Sequence[MemberLoss]) -> list[list[str]]:
    """Return the sides, the largest first.  Nodes that lost the same peers were on the same side."""
    sides: dict[frozenset[str], list[str]] = {}
    for node in sorted({node for loss in losses for node in (loss.observer, loss.peer)}):
        lost = {loss.peer for loss in losses if loss.observer == node}
        # A node without logs has lost the nodes that lost it.
        lost = lost or {loss.observer for loss in losses if loss.peer == node}
        sides.setdefault(frozenset(lost), []).append(node)
    return sorted(sides.values(), key=lambda side: (-len(side), side))


def _list_reunions(store: Store) -> Iterator[Entry]:
    """Yield the reports of a node that peers have come back with their old state."""
    # The key of this index is a pair of nodes instead of a single node.
    returns = TimeIndex(
        make_row(id=0, node=f"{loss.observer} {loss.peer}", ts=loss.back) for loss in list_unexpected_losses(store)
    )
    reports = (event for event in store.dated_events(*REUNION_KINDS) if _shows_old_state(event, returns))
    for node, events in split_episodes(store, reports, BURST_GAP_S):
        peers = tuple(dict.fromkeys(event.fields["node"] for event in events if event.fields.get("node")))
        met = events[0].ts
        loss = find_last_loss(store, node, peers, met)
        if loss is None or not find_paused_node(store, (node, loss.peer), loss.ts, met):
            yield cite_episode("partition-ended", node, events, Details(nodes=peers))


def _shows_old_state(event: DatedEvent, returns: TimeIndex) -> bool:
    if event.kind == "node.undead":
        return "appears to be online" in event.text
    if event.kind == "dc.another":  # a peer that had been restarted would not return as a DC
        ts = event.ts
        return returns.has(f"{event.node} {event.fields.get('node')}", ts - SAME_RESULT_S, ts + ROUNDING_S)
    return True


def find_last_loss(store: Store, node: str | None, peers: Collection[str], until: float) -> MemberLoss | None:
    """Return the last time before `until` at which a node unexpectedly lost one of these peers."""
    losses = (loss for loss in reversed(list_unexpected_losses(store)) if loss.ts < until)
    return next((loss for loss in losses if loss.observer == node and loss.peer in peers), None)


def find_paused_node(store: Store, nodes: Collection[str], lost: float, back: float) -> str | None:
    """Return the one of these nodes whose pause explains why they were apart for that time."""
    pauses = (pause for pause in find_pauses(store) if pause.node in nodes)
    return next((pause.node for pause in pauses if pause.explains(lost, back)), None)
