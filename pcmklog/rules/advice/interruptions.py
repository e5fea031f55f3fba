"""Forecast which running services a runbook interrupts, on the state at the end of the logs."""

from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.model import Goal
from pcmklog.parsers.software.facts import list_software
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.runbook import MISSING_DAEMONS, STARTS
from pcmklog.state.hazards import Hazard
from pcmklog.state.placement import consequences
from pcmklog.state.placement.disturbances import Disturbances
from pcmklog.state.placement.unmodelled import list_unmodelled
from pcmklog.state.unfencing import PROBE_UNFENCES

if TYPE_CHECKING:
    from pcmklog.state.placement.explain import Placement


class Interruptions(NamedTuple):
    """The running services that a runbook may interrupt.

    `moves` has the nodes to which a service may move, or none if they are not known.  `resets` has the transient node
    attributes that a service loses.  `unmodelled` are the constructs that may also affect the remaining services.
    """

    moves: Mapping[str, Collection[str]] = {}
    restarts: Collection[str] = ()
    resets: Mapping[str, Collection[str]] = {}
    unmodelled: Sequence[str] = ()

    @property
    def services(self) -> set[str]:
        """All services that the forecast identifies."""
        return {*self.moves, *self.restarts, *self.resets}


def forecast_runbook(goal: Goal, state: FinalState) -> Interruptions:
    """Return what happens once the nodes of a goal, or all members, can run its resource or any resource."""
    placement = state.placement
    if placement is None or Hazard("maintenance") in state.hazards:  # the cluster moves nothing in maintenance mode
        return Interruptions()
    model = Disturbances(placement.cib, map_hosts(placement, state), goal.get("resource"))
    nodes = _list_available(goal, placement, state)
    resets = model.map_reset_attributes(goal.node) if goal.form == MISSING_DAEMONS else {}
    if not (nodes or resets):
        return Interruptions()
    moves = {service: set[str]() for service in model.list_replaced()} | model.map_moves(nodes)
    if moves:
        rebalanced = model.list_rebalanced(_list_members(placement, state))
        moves = {service: set[str]() for service in rebalanced} | moves
    found = Interruptions(moves, model.list_restarts({*moves, *resets}), resets)
    if found.services == model.running:
        return found
    unmodelled = list_unmodelled(placement.cib, model.running.difference(moves, resets))
    if goal.name in STARTS and state.unfencers and state.environment.satisfies(PROBE_UNFENCES):
        unmodelled.append("unfencing")
    return found._replace(unmodelled=unmodelled)


def map_hosts(placement: Placement, state: FinalState) -> dict[str, set[str]]:
    """Return the nodes on which each running resource works, by the logs or else by the CIB."""
    logged: dict[str, set[str]] = {}
    for name, place in state.find_places().items():
        if place.state == "running" and place.nodes:
            logged[name] = {*(place.promoted or place.nodes)}
        elif not place.may_run:
            logged[name] = set()
    return consequences.map_last_hosts(placement, logged)


def list_displaced(goal: Goal, state: FinalState) -> Collection[str]:
    """Return the running services that may have to make room for what a runbook starts."""
    if state.placement is None:
        return ()
    return consequences.list_displaced(state.placement, map_hosts(state.placement, state), goal.get("resource"))


def list_untried(goal: Goal, state: FinalState) -> Collection[str]:
    """Return the resource of a goal if its first start could take something from the running services."""
    name = goal.get("resource")
    resource = state.placement.cib.resources.get(name) if state.placement else None
    if name not in state.untried or (resource and _has_no_effect(resource.agent_type)):
        return ()
    return [name]


def _list_available(goal: Goal, placement: Placement, state: FinalState) -> list[str]:
    """Return the nodes that can take over resources after a runbook."""
    if goal.nodes and goal.name not in STARTS:
        return [*goal.nodes]
    if goal.nodes:
        return [node for node in goal.nodes if not _stays_in_standby(node, placement)]
    return _list_members(placement, state)


def _list_members(placement: Placement, state: FinalState) -> list[str]:
    """Return the nodes that can run resources now; a node whose state is not known counts."""
    members = (node for node in placement.nodes if state.nodes.get(node, "member") == "member")
    return [node for node in members if not _stays_in_standby(node, placement)]


def _stays_in_standby(node: str, placement: Placement) -> bool:
    """Return whether the configuration has a node in standby mode; a transient standby ends with a restart."""
    configured = placement.cib.nodes.get(node)
    if configured is None or not configured.attributes.flag("standby"):
        return False
    return configured.attributes["standby"].id in placement.cib.elements


def _has_no_effect(agent_type: str) -> bool:
    return any(agent_type in software.without_effect for software in list_software())
