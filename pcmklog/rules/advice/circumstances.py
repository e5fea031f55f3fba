"""Decide which circumstances of passages.py the input leaves possible."""

from dataclasses import replace

from pcmklog.parsers.software.facts import list_software
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.final_state import FinalState, read_cib_state, read_final_state
from pcmklog.state.nodes.stacks import CMAN
from pcmklog.state.unfencing import judge_unfencing, uses_unfencing
from pcmklog.store import Store


def read_state(environment: Environment) -> FinalState:
    """Return the final state of the cluster that an environment belongs to, as seen from that environment."""
    cluster = environment.cluster
    if cluster is None:
        return FinalState(environment)
    state = read_final_state(cluster) if isinstance(cluster, Store) else read_cib_state(cluster)
    return replace(state, environment=environment)


def is_possible(state: FinalState, circumstance: str) -> bool:
    """Return whether a circumstance may apply to a cluster."""
    if circumstance == "fencing":
        return state.can_fence
    if circumstance == "fence-device":
        return not state.lacks_fence_device
    if circumstance == "unfencing":
        return _may_unfence(state)
    if circumstance == "sbd":
        return state.environment.facts.get("stack") not in CMAN or bool(state.select("sbd"))
    return _may_have_services(state)


def _may_unfence(state: FinalState) -> bool:
    if isinstance(cluster := state.environment.cluster, Store):
        return not judge_unfencing(cluster).is_no
    return state.placement is None or uses_unfencing(state.placement.cib)


def _may_have_services(state: FinalState) -> bool:
    """Return whether a resource may hold an address, a process or data, which test agents such as Dummy do not."""
    if state.placement is None:
        return True
    harmless = {agent for software in list_software() for agent in software.without_effect}
    primitives = (own for own in state.placement.cib.resources.values() if own.kind == "primitive")
    return any(not own.is_fence_device and own.agent_type not in harmless for own in primitives)
