"""All nodes that belong to a cluster when its logs end, also those that never left or never came."""

from math import inf
from typing import TYPE_CHECKING

from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.state.membership.isolation import find_isolation
from pcmklog.state.membership.majority import find_sides, list_majority_facts
from pcmklog.state.membership.retired import find_retired_nodes
from pcmklog.state.nodes.presence import find_node_states
from pcmklog.state.nodes.run_index import find_last_run, find_running_pacemaker
from pcmklog.state.placement.history import Input, find_input, list_inputs, load_placement
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement

HALTING = "system.shutting_down"
WITH_COROSYNC = ("member", "no pacemaker", "broken pacemaker", "separated")
WITHOUT_COROSYNC = ("stopped", "no corosync", "booted", "down", "offline")
"""The states of `presence.py`, and `offline` for a node of which only a status tells."""


@once
def load_last_placement(store: Store) -> Placement | None:
    """Return the placement in the newest CIB; a node that is cut off does not know what the others run."""
    newest = _find_last_input(store)
    return load_placement(store, newest.source) if newest else None


def date_last_placement(store: Store) -> float:
    """Return when the newest CIB was current.  One without a time was collected after the last event."""
    newest = _find_last_input(store)
    return inf if newest is None or newest.ts is None else newest.ts


def is_last_cib_of_minority(store: Store) -> bool:
    """Return whether the only CIBs with a status come from nodes outside the partition that has quorum."""
    newest = _find_last_input(store)
    return newest is not None and newest.node in find_sides(store).minority


@once
def _find_last_input(store: Store) -> Input | None:
    newest, minority = find_input(store), find_sides(store).minority
    if newest and newest.node and (newest.node in minority or find_isolation(store, newest.node, inf)):
        states, excluded = find_node_states(store), {None, newest.node, *minority}
        joined = (own for own in reversed(list_inputs(store)) if own.has_status and own.node not in excluded)
        newest = next((own for own in joined if own.node not in states or states[own.node].state == "member"), newest)
    return newest


def map_cib_states(placement: Placement) -> dict[str, str]:
    """Return the states of the cluster nodes by a CIB alone."""
    nodes = (node for node in placement.nodes.values() if node.kind == "cluster")
    return {node.name: "member" if node.is_online or not placement.cib.has_status else "offline" for node in nodes}


def name_node(store: Store, name: str) -> str:
    """Return the name under which the logs have a node of the configuration."""
    return _map_short_names(store).get(get_host_keys(store).shorten(name), name)


@once
def _map_short_names(store: Store) -> dict[str, str]:
    return {get_host_keys(store).shorten(row.name): row.name for row in store.table("node")}


@once
def map_last_states(store: Store) -> dict[str, str]:
    """Return the state of each cluster node that is not retired; the logs know better than a status."""
    shown = _map_shown_states(store)
    states = _add_logged_states(store, shown)
    sides = find_sides(store)
    states |= {node: "member" for node in sides.majority if states.get(node) in ("offline", "separated")}
    states |= {node: "separated" for node in sides.minority if states.get(node) in ("offline", "member")}
    last = {event.node: event.kind for event in store.events(HALTING, "system.booted", "kernel.booted")}
    states |= {node: "down" for node, state in states.items() if state == "stopped" and last.get(node) == HALTING}
    return {node: state for node, state in sorted(states.items()) if node not in find_retired_nodes(store)}


def _map_shown_states(store: Store) -> dict[str, str]:
    """Return the states of the nodes according to the last CIB and the collected status output."""
    placement = load_last_placement(store)
    shown = {name_node(store, name): state for name, state in map_cib_states(placement).items()} if placement else {}
    known = {*shown} or {row.name for row in store.table("node")}  # Corosync's tools may name a node by its address
    for fact in list_majority_facts(store):
        if fact.subject == "node" and not fact.action and (name := name_node(store, fact.name)) in known:
            shown[name] = "offline" if fact.state in ("offline", "unclean") and not fact.says_online else "member"
    return shown


def _add_logged_states(store: Store, shown: dict[str, str]) -> dict[str, str]:
    """Return the `shown` states, corrected by the last run of each node's Corosync and by the node's departure."""
    states = {**shown}
    for row in store.table("node"):
        run = find_last_run(store, row.name, MESSAGING, inf)
        if run and run.how == "running":
            states[row.name] = "separated" if find_isolation(store, row.name, inf) else "member"
        elif run:
            states[row.name] = "stopped" if run.how == "stopped" else "no corosync"
        elif not shown:
            states[row.name] = "member"
    left = find_node_states(store)
    return states | {node: state.state for node, state in left.items() if node in states or not shown}


def list_standby_nodes(store: Store) -> list[str]:
    """Return the members that are in standby mode according to the newest CIB."""
    placement = load_last_placement(store)
    nodes = placement.cib.nodes if placement else {}
    members = [node for node, state in map_last_states(store).items() if state == "member" and node in nodes]
    return [node for node in members if nodes[node].attributes.flag("standby")]


def is_cluster_stopped(store: Store, node: str) -> bool:
    """Return whether a node's own log shows that neither Corosync nor Pacemaker runs there in the end."""
    corosync = find_last_run(store, node, MESSAGING, inf)
    if corosync is None or map_last_states(store).get(node) not in ("stopped", "no corosync"):
        return False
    return not (find_running_pacemaker(store, node) or find_running_pacemaker(store, node, MCP))


def find_cluster_stop(store: Store) -> float | None:
    """Return when the last node was stopped, if each node's own log ends with an orderly stop of the cluster."""
    ends = []
    for node, state in map_last_states(store).items():
        run = find_last_run(store, node, MESSAGING, inf)
        if state not in WITHOUT_COROSYNC or run is None or run.how != "stopped" or run.ended is None:
            return None
        ends.append(run.ended)
    return max(ends, default=None)


def list_unconfirmed(store: Store) -> set[str]:
    """Return the nodes that have no logs, and that no status shows."""
    placement = load_last_placement(store)
    shown = [fact.name for fact in list_status_facts(store) if fact.subject == "node"]
    shown += placement.nodes if placement and placement.cib.has_status else ()
    logged = {row.name for row in store.table("node") if row.has_logs}
    return map_last_states(store).keys() - logged - {name_node(store, name) for name in shown}


def list_ahead(store: Store) -> set[str]:
    """Return the nodes whose CIB is newer than that of the running cluster."""
    nodes = map_last_states(store)
    versions = [(own.node, own.version[:2]) for own in list_inputs(store) if own.node in nodes]
    running = max((version for node, version in versions if nodes[node or ""] == "member"), default=None)
    return {node for node, version in versions if node and running and version > running}
