"""What the last run of the cluster software on each node rules out at the end of the logs."""

from math import inf

from pcmklog.state.fencing.startup import has_met
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.nodes.roster import load_last_placement, map_last_states
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.places import read_service_history
from pcmklog.state.sequences.daemon_run import MESSAGING
from pcmklog.store import Store, once


@once
def list_connected_nodes(store: Store) -> set[str]:
    """Return the nodes whose last Corosync reached all peers, unless the node has gone down or something changed."""
    states, connected = map_last_states(store), set()
    for node, state in states.items():
        run = find_last_run(store, node, MESSAGING, inf)
        if state not in ("member", "stopped", "no corosync") or run is None or run.began is None:
            continue
        has_met_all = all(has_met(store, node, peer, run.began, inf) for peer in states if peer != node)
        if has_met_all and not read_change_history(store).list_between(run.began, inf):
            connected.add(node)
    return connected


def list_unused_nodes(store: Store) -> set[str]:
    """Return the nodes whose Pacemaker started within the logs, and that no log or CIB shows with a resource."""
    history, placement = read_service_history(store), load_last_placement(store)
    used = {run.node for runs in history.runs.values() for run in runs}
    used.update(row.node for rows in history.results.values() for row in rows if row.task == "start")
    used.update(failure.node or "" for failure in find_failures(store))
    if placement:
        used.update(node for resource in placement.resources.values() for node in resource.running_on)
    controllers = {node: find_last_run(store, node, "controller", inf) for node in map_last_states(store)}
    return {node for node, run in controllers.items() if run and run.began is not None} - used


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
