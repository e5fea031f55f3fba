"""Collect from the owners in `state/` what the gate needs to know of the end of a bundle."""

from __future__ import annotations

from math import inf
from typing import TYPE_CHECKING

from pcmklog.model import Finding
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.precautions import FinalState
from pcmklog.state.config.properties import find_maintenance
from pcmklog.state.nodes.presence import find_lasting_start, find_node_states
from pcmklog.state.placement.history import find_input
from pcmklog.state.replication.copies import list_differing_copies, list_differing_in_cib
from pcmklog.state.resources.places import read_service_history
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement

WITH_PACEMAKER = ("member", "separated", "unknown")


@once
def read_final_state(store: Store) -> FinalState:
    """Return the state of one cluster."""
    nodes = {node: state.state for node, state in find_node_states(store).items()}
    history, differing = read_service_history(store), list_differing_copies(store)
    started = {(name, row.node): row.ts for name in history.results for row in history.list_successes(name, "start")}
    names = {row.name for row in store.table("node")}
    started |= {("", node): since for node in names if (since := find_lasting_start(store, node))}
    return FinalState(
        detect_environment(store),
        differing,
        nodes,
        started,
        is_running=len(names) < 2 or any(nodes.get(name, "member") in WITH_PACEMAKER for name in names),
        is_in_maintenance=bool(differing and find_maintenance(store, inf)),
        find_environment=lambda node: detect_environment(store, Finding(node, "")),
        single={row.resource for row in store.table("service") if row.form == "primitive"} if find_input(store) else (),
    )


def read_cib_state(placement: Placement) -> FinalState:
    """Return the state that a CIB without logs shows."""
    nodes = {name: "member" if node.is_online else "down" for name, node in placement.nodes.items()}
    return FinalState(differing=list_differing_in_cib(placement), nodes=nodes)
