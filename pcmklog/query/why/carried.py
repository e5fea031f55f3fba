"""Bring the status in a CIB up to the state that the logs after it show, so that `why` agrees with the summary."""

from collections.abc import Mapping
from dataclasses import replace
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.query.timeline import time_parser
from pcmklog.query.why.chains import Json
from pcmklog.state.cluster_state import ClusterState
from pcmklog.state.online import NodeStatus
from pcmklog.state.placement.explain import NodeState, Placement, ResourceState
from pcmklog.state.placement.history import Input
from pcmklog.state.resources.places import Place, find_requested_stops
from pcmklog.state.resources.tables import index_services
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.status.observations import read_cib_status
from pcmklog.store import Store
from pcmklog.words import listing

CARRIED = "Where resources run and which nodes are online includes what the bundle shows after this CIB."


def carry_forward(store: Store, cib: Input, placement: Placement, state: ClusterState) -> tuple[Placement, list[str]]:
    """Return the placement in a later state, and the resources whose place differs from that in the CIB."""
    seen = read_cib_status(store, cib)
    if seen is None:
        return placement, []
    nodes = {
        name: later
        for name, node in placement.nodes.items()
        if (later := _update_node(node, state.nodes.get(name, NodeStatus("unknown")), seen.ts)) != node
    }
    places = {name: state.resources[name] for name in placement.resources if name in state.resources}
    unclean = {name for name, node in (placement.nodes | nodes).items() if node.unclean_because}
    changed = [name for name, place in places.items() if _differs(placement.resources[name], place, unclean)]
    if not nodes and not changed:
        return placement, []
    status = placement.without([name for name, node in nodes.items() if not node.is_online]).status
    resources = {
        name: _move(own, places[name]) if name in places and _differs(own, places[name], unclean) else own
        for name, own in status.resources.items()
    }
    status = replace(status, nodes=status.nodes | nodes, resources=resources, lost=frozenset())
    return Placement(placement.cib, status), changed


def _update_node(node: NodeState, later: NodeStatus, since: float) -> NodeState:
    """Return the state of a node after a later change.  One that is unclean stays so until it is fenced or back."""
    is_gone = later.status == "offline" and later.since >= since - SAME_MOMENT_S
    is_back = later.status == "online" and later.since > since
    if is_back or (is_gone and (later.is_fenced or not node.unclean_because)):
        return replace(node, is_online=is_back, is_pending=False, is_shutting_down=False, unclean_because="")
    return node


def _differs(own: ResourceState, place: Place, unclean: set[str]) -> bool:
    """Return whether a place differs from the CIB's, which also lists where a resource failed or may still be."""
    doubtful = {*own.failed_on, *unclean}
    return ({*own.running_on} - doubtful, {*own.promoted_on} - doubtful) != ({*place.nodes}, {*place.promoted})


def _move(own: ResourceState, place: Place) -> ResourceState:
    held = tuple(node for node in own.held_on if node in place.nodes)
    return own._replace(running_on=place.nodes, promoted_on=place.promoted, failed_on=(), held_on=held)


def add_later_places(
    answer: Json, store: Store, placement: Placement, places: Mapping[str, Place], ts: float | None
) -> None:
    """Add the places that changed after the CIB to an answer, and drop the explanations that they disprove."""

    def is_outdated(explanation: Json) -> bool:
        units = placement.cib.units(explanation["name"]) if explanation["name"] in placement.cib.resources else ()
        changed = [places[unit] for unit in units if unit in places]
        if explanation["state"] == "not promoted":
            return any(place.promoted for place in changed)
        if explanation["state"] == "blocked":
            return bool(changed) and all(placement.resources[unit].running_on for unit in units)
        return explanation["state"] == "stopped" and any(not place.nodes for place in changed)

    kept = [each for each in answer["explanations"] if not is_outdated(each)]
    asked = {each["id"] for each in answer["resources"]}
    later = {name: place for name, place in places.items() if name in asked}
    answer["explanations"] = kept + describe_places(store, later, ts)
    answer["notes"].append(CARRIED)


def describe_places(store: Store, places: Mapping[str, Place], ts: float | None) -> list[Json]:
    """Return an explanation without a chain for each place; `ts` is its time, None the end of the bundle."""
    if not places:
        return []
    at = ts if ts is not None and ts <= (find_coverage(store).find_end() or inf) else None
    return [{"name": name, **_describe_place(store, name, place, at), "chain": []} for name, place in places.items()]


def _describe_place(store: Store, name: str, place: Place, ts: float | None) -> Json:
    service = index_services(store).get(name)
    began = service.since if service and ts is None and service.agrees_with(place.nodes) else None
    since = f" since {time_parser.format_time(began, store.zone)}" if began else ""
    when = "At the end of the logs" if ts is None else f"At {time_parser.format_time(ts, store.zone)}"
    if place.nodes:
        source = f", according to {place.tool}" if place.tool else since
        return {"state": "running", "summary": f"{when} {name} runs on {listing(place.nodes)}{source}."}
    if not place.may_run:
        stopped = f", and has been down{since}" if since else ""
        return {"state": "stopped", "summary": f"{when} {name} is not running on any node{stopped}."}
    if ts is None and name in find_requested_stops(store):
        stopped = f"{name} was stopped on request; these logs have no start of it{since}, and may lack one."
        return {"state": "unknown", "summary": stopped}
    if ts is None:
        return {"state": "unknown", "summary": f"These logs have no start of {name}{since}, and may lack one."}
    return {"state": "unknown", "summary": f"{when} the logs do not show whether {name} runs."}
