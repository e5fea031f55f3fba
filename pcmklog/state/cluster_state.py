"""The state of the cluster at one time: the newest CIB or status output, carried forward by the logs after it."""

from math import inf
from typing import NamedTuple

from pcmklog.state.online import NodeStatus, find_node_statuses
from pcmklog.state.resources.places import Place, find_places, find_places_at
from pcmklog.state.status.observations import list_observations
from pcmklog.store import Store


class ClusterState(NamedTuple):
    """Where each resource runs and which nodes are online.  Of a name that is missing nothing is known."""

    resources: dict[str, Place]
    nodes: dict[str, NodeStatus]


def find_state(store: Store, at: float | None = None) -> ClusterState:
    """Return the state at a time on the cluster clock; without one, at the end of the bundle."""
    ts = inf if at is None else at
    observations = list_observations(store, ts)
    nodes = find_node_statuses(store, ts, observations)
    return ClusterState(find_places(store) if at is None else find_places_at(store, at, observations), nodes)
