"""The nodes that are outside the cluster when the logs end, and that cannot be running its resources."""

from math import inf

from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.nodes.roster import map_last_states
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.store import Store


def list_fenced_nodes(store: Store) -> set[str]:
    """Return the nodes that were fenced successfully during their last absence."""
    states = find_node_states(store).values()
    return {state.node for state in states if state.absence and state.absence.fenced is not None}


def list_waiting_nodes(store: Store) -> set[str]:
    """Return the separated nodes that have not had quorum since a logged start of their Corosync."""
    waiting = set()
    for node, state in map_last_states(store).items():
        run = find_last_run(store, node, MESSAGING, inf) if state == "separated" else None
        if run is None or run.began is None:
            continue
        intervals = select_intervals(group_intervals(store, "quorum")[node], run.began, inf)
        if {interval.value for interval in intervals if interval.since >= run.began} == {"no"}:
            waiting.add(node)
    return waiting
