"""Which nodes were online at a time: members of the cluster on which Pacemaker runs."""

from collections.abc import Sequence

from pcmklog.state.nodes.history import NodeStatus, read_node_histories
from pcmklog.state.status.observations import ONLINE, Observation
from pcmklog.store import Store

__all__ = ["NodeStatus", "find_node_statuses"]


def find_node_statuses(store: Store, at: float, observations: Sequence[Observation]) -> dict[str, NodeStatus]:
    """Return the status of each node, by its history and the last observation that lists it."""
    histories, names = read_node_histories(store), [node.name for node in store.table("node")]
    newest = {node: one for one in observations for node in one.nodes}
    shown = {
        node: NodeStatus("online" if one.nodes[node] in ONLINE else "offline", one.ts)
        for node, one in newest.items()
        if one.nodes[node] in (*ONLINE, "offline")
    }
    running = {node for node in names if (span := histories[node].find_controller(at)) and span.is_running}
    return {
        node: histories[node].find_status(at, shown.get(node), has_running_peer=bool(running - {node}))
        for node in dict.fromkeys((*names, *newest))
    }
