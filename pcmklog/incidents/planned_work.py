"""Find the planned work around an incident: the restart of a node, and the orderly moves that clients felt."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from operator import attrgetter

from pcmklog.incidents.diagnosis.citations import read_typed_commands
from pcmklog.incidents.grouping import Incident
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.resources.tables import NO_SERVICES, Outage, list_outages
from pcmklog.store import Store

LEAVING_S, RESTART_S, REJOINED_S = 30.0, 180.0, 15.0  # how near the begin of an incident a node leaves and is back
MOVE_S = 60.0  # that a move takes at most
TOGETHER_S = 10.0  # within which the services of one node are stopped


def list_absences_at_begin(store: Store, incident: Incident) -> list[Absence]:
    """Return the absences of its nodes in or right after which an incident began."""
    began, nodes = incident.began or 0.0, {*incident.nodes, *(row.source for row in incident.outages)}
    near = (one for one in read_absences(store) if one.node in nodes and -LEAVING_S <= began - one.left <= RESTART_S)
    return [one for one in near if one.rejoined is None or one.rejoined >= began - REJOINED_S]


def was_started_by_hand(store: Store, absence: Absence, failed: float | None) -> bool:
    """Return whether somebody started the cluster on a node after its fault, and just before it rejoined."""
    if not (failed and absence.rejoined):
        return False
    typed = read_typed_commands(store, max(failed, absence.rejoined - LEAVING_S), absence.rejoined, {absence.node})
    return any(is_command_of_kind(one.subject, "starts_cluster") for one in typed)


def list_orderly_moves(store: Store, incident: Incident, node: str | None) -> list[Outage]:
    """Return the moves of the shutdown that led into an incident on a `node`, and those beside its own stops."""
    began, outages = incident.began or 0.0, list_outages(store)
    first = bisect_left(outages, began - RESTART_S, key=attrgetter("began"))
    last = bisect_right(outages, began + TOGETHER_S, key=attrgetter("began"))
    if not (moves := [row for row in outages[first:last] if _is_orderly(row) and row not in incident.outages]):
        return []
    left = {one.node: one.left for one in list_absences_at_begin(store, incident)}
    stops = [row for row in incident.outages if row.cause == "stopped" or row.sign == "operation"]

    def is_own(row: Outage) -> bool:
        if any(one.source == row.source and abs(one.began - row.began) <= TOGETHER_S for one in stops):
            return True
        at = left.get(row.source, began if row.source == node and not incident.outages else None)
        run = find_shutdown(store, row.source, row.began + 1, 1) if at else None
        return bool(at and run and row.began <= at <= (run.ended or at) + MOVE_S)

    return [*filter(is_own, moves)]


def _is_orderly(row: Outage) -> bool:
    is_done = row.ended and row.is_end_seen and row.target != row.source and (row.seconds or 0.0) <= MOVE_S
    return bool(is_done and row.cause == "stopped" and row.form not in NO_SERVICES and not row.is_partial)
