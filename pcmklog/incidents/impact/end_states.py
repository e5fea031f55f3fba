"""Find the state in which the services and nodes that incidents hit are when the logs end."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from math import inf

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import PEER_DISCOVERY_S, REBOOT_S, SAME_LOSS_S
from pcmklog.database.rows import group_rows
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import EndState, NodeEndState, ServiceEndState
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.incidents.impact.stuck_nodes import find_lasting_faults
from pcmklog.incidents.incident import Incident
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Finding
from pcmklog.parsers import daemons
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.membership.retired import find_retired_nodes
from pcmklog.state.nodes.absences import Absence
from pcmklog.state.nodes.away import list_quorum_losses
from pcmklog.state.nodes.history import read_node_histories
from pcmklog.state.nodes.presence import NodeState, find_node_states, is_being_fenced, lacks_pacemaker
from pcmklog.state.resources.cluster_stops import find_cluster_stops
from pcmklog.state.resources.occupancy import find_second_copies
from pcmklog.state.resources.places import Place, find_places, find_requested_stops
from pcmklog.state.resources.tables import NO_SERVICES
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MCP, read_runs
from pcmklog.state.status.pasted import map_pasted_states
from pcmklog.store import Row, Store
from pcmklog.words import natural

SERVICE_TO_PACEMAKER_STOP_S = 60.0  # from the stop of a service to that of Pacemaker
FAILED_PACEMAKER = ("broken pacemaker", "no pacemaker", "stopped")
WORST_FIRST = ("down", "unpromoted", "unknown", "stopped", "removed", "running")


def find_end_states(store: Store, incidents: Sequence[Incident], by_id: Mapping[str, Finding]) -> list[EndState]:
    """Return the states for the incidents of one cluster."""
    return sort_end_states([*_list_services(store, incidents, by_id), *_list_nodes(store, incidents, by_id)])


def sort_end_states(states: Iterable[EndState]) -> list[EndState]:
    """Return the services and then the nodes, the worst of each first."""

    def rank(claim: EndState) -> int:
        if isinstance(claim, ServiceEndState):
            return WORST_FIRST.index(claim.place.state)
        return len(WORST_FIRST) + claim.is_well

    return sorted(states, key=lambda claim: (rank(claim), natural(claim.name)))


def _list_services(
    store: Store, incidents: Sequence[Incident], by_id: Mapping[str, Finding]
) -> Iterator[ServiceEndState]:
    """Yield the state of the resources that were down or failed; members of a group in one state share a claim."""
    services = {row.resource: row for row in store.table("service")}
    affected = _map_affected_services(services, incidents, by_id)
    places = find_final_places(store, incidents)
    alike: dict[tuple[str, Place], list[str]] = {}
    for name in (one for one in affected if places[one].tool or one not in map_pasted_states(store)):
        alike.setdefault((services[name].parent or name, places[name]), []).append(name)
    members, copies = group_rows(services.values(), "parent"), find_second_copies(store)
    for (parent, place), names in alike.items():
        is_whole = len(names) > 1 and all(
            row.resource in names or row.nodes == [*place.nodes] for row in members[parent]
        )
        for name, resources in [(parent, names)] if is_whole else [(name, [name]) for name in names]:
            last = services[resources[0]]
            yield ServiceEndState(
                name=name,
                resources=tuple(resources),
                place=place,
                second_copy_on=next((copies[member].node for member in resources if member in copies), ""),
                incidents=tuple(dict.fromkeys(one for resource in resources for one in affected[resource])),
                **cite("not in the logs" if place.state == "unknown" else "logged", last.event, last.since),
            )


def _map_affected_services(
    services: Mapping[str, Row], incidents: Sequence[Incident], by_id: Mapping[str, Finding]
) -> dict[str, dict[str, None]]:
    """Return the ids of the incidents in which each service was down or failed, as ordered dictionary keys."""
    affected: dict[str, dict[str, None]] = {}
    for incident in incidents:
        failed = (strip_instance(name) for one in incident.findings for name in by_id[one].resources)
        for name in (*(row.resource for row in incident.outages), *failed):
            if name in services and services[name].form not in NO_SERVICES:
                affected.setdefault(name, {})[incident.id] = None
    return affected


def find_final_places(store: Store, incidents: Sequence[Incident]) -> dict[str, Place]:
    """Return where each resource runs in the end, or that it was stopped on request outside these incidents."""
    faults = {(row.resource, row.began) for one in incidents for row in one.outages}
    requested = {name for name, row in find_requested_stops(store).items() if (name, row.began) not in faults}
    places = find_places(store) | {name: Place("stopped") for name in requested}
    # A CIB shows these as disabled, although nobody has disabled them individually.
    kept_down = (name for stop in find_cluster_stops(store) for name in stop.resources)
    return places | {name: Place("down") for name in kept_down if name in places and places[name].state == "stopped"}


def _list_nodes(store: Store, incidents: Sequence[Incident], by_id: Mapping[str, Finding]) -> Iterator[NodeEndState]:
    """Yield the state of the nodes that were absent during an incident, or that one has kept out of the cluster."""
    losses = list_quorum_losses(store) if incidents else []
    lasting = find_lasting_faults(store, by_id.values())
    for node, state in ({name: NodeState(name, "member") for name in lasting} | find_node_states(store)).items():
        own = tuple(
            incident.id
            for incident in incidents
            if not lasting.get(node, set()).isdisjoint(incident.findings)
            or _has_left_in(state, incident)
            or (_has_cost_quorum(state, losses, incident, by_id) and node not in find_retired_nodes(store))
        )
        if own and state.state != "unknown" and not (node not in lasting and is_being_fenced(store, state)):
            yield NodeEndState(
                name=node,
                state=_mark_failed(state, [by_id[name] for name in lasting.get(node, ())]),
                incidents=own,
                is_premature=_ends_too_soon(store, state),
                has_failed=node in lasting,
                may_be_joining=_has_just_booted(store, state),
                **cite("inferred", None, state.since, node),
            )


def _mark_failed(state: NodeState, faults: Sequence[Finding]) -> NodeState:
    """Return the state of a node that counts as a member only because it has not been seen to leave."""
    if state.state != "member" or not faults:
        return state
    abort = next((fault for fault in faults if daemons.get_role(fault.daemon) == "messaging"), None)
    if abort:
        return state._replace(state="no corosync", since=abort.at)
    is_one = len(faults) == 1 and faults[0].code in load_graph().respawns and daemons.get_role(faults[0].daemon) != MCP
    return state._replace(state="broken pacemaker", lacks=faults[0].daemon if is_one else "")


def list_also_out(store: Store, told: Collection[str]) -> Iterator[NodeEndState]:
    """Yield the nodes beside those `told` that have booted, and in the end run without the cluster."""
    for node, state in find_node_states(store).items():
        is_out = state.state == "booted" or (state.absence and lacks_pacemaker(store, state.absence))
        if is_out and node not in told and node not in find_retired_nodes(store):
            yield NodeEndState(name=node, state=state, incidents=(), **cite("inferred", None, state.since, node))


def is_without_pacemaker(store: Store, absence: Absence, states: Iterable[EndState]) -> bool:
    """Return whether only Corosync came back after an absence: Pacemaker did not start, or failed at once."""
    own = (one for one in states if isinstance(one, NodeEndState) and one.name == absence.node)
    if absence.rejoined and any(one.has_failed and one.state.state in FAILED_PACEMAKER for one in own):
        runs = [run for run in read_runs(store) if run.node == absence.node and (run.began or -inf) > absence.left]
        began = min((run.began for run in runs if run.role == MCP and run.began), default=None)
        if began and not read_node_histories(store)[absence.node].has_worked(began):
            return True
    return lacks_pacemaker(store, absence)


def _ends_too_soon(store: Store, state: NodeState) -> bool:
    """Return whether an excerpt ends before a node that went down could have rejoined."""
    if state.state not in ("down", "booted") or state.absence is None or not is_excerpt(store):
        return False
    extent = find_coverage(store).find_extent()
    return extent is not None and extent[1] - max(state.absence.left, unknown_first(state.absence.fenced)) < REBOOT_S


def _has_just_booted(store: Store, state: NodeState) -> bool:
    """Return whether the logs end before the new Corosync of a fenced node can have found its peers."""
    is_up = state.state in ("separated", "booted")
    booted = state.absence.booted if state.absence and state.absence.fenced and is_up else None
    return booted is not None and not find_coverage(store).covers(booted, PEER_DISCOVERY_S)


def _has_left_in(state: NodeState, incident: Incident) -> bool:
    """Return whether a node, or its last Pacemaker, left in an incident."""
    if state.state == "no pacemaker" and state.node in incident.nodes and incident.covers(state.since):
        return True
    return any(absence.node == state.node for absence in incident.absences) or has_left_service(state, incident)


def has_left_service(state: NodeState, incident: Incident) -> bool:
    """Return whether a node is out since it stopped a service that is still down."""
    left = state.since or (state.absence and state.absence.left)
    own = (row for row in incident.outages if (row.source, row.cause, row.role) == (state.node, "stopped", "started"))
    is_out = state.state in ("no pacemaker", "stopped", "down")
    return is_out and any(
        is_lasting(row) and 0 <= (left or inf) - row.began <= SERVICE_TO_PACEMAKER_STOP_S for row in own
    )


def _has_cost_quorum(
    state: NodeState, losses: Sequence[float], incident: Incident, by_id: Mapping[str, Finding]
) -> bool:
    """Return whether a node is still out, and its vote was missing when an open incident lost the quorum."""
    if state.absence is None or state.absence.rejoined is not None or not incident.is_open:
        return False
    faults = [one.at for name in incident.findings if (one := by_id[name]).at and one.severity in ("critical", "error")]
    later = (at for at in losses if incident.covers(at) and state.absence.left <= at + SAME_LOSS_S)
    return any(abs(at - fault) <= SAME_LOSS_S for at in later for fault in faults)
