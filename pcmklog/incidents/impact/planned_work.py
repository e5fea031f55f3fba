"""Find the planned work around an incident: the restart of a node, and the orderly moves that clients felt."""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from operator import attrgetter

from pcmklog.common.times import unknown_first
from pcmklog.common.windows import GROUP_STOP_S
from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.grades import ACTS
from pcmklog.incidents.claims.observed import NoPlace
from pcmklog.incidents.incident import Incident
from pcmklog.state.host.actions.activities import read_typed_commands
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.nodes.absences import Absence, list_absences, read_absences
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.resources.tables import MOVES, NO_SERVICES, Outage, list_outages
from pcmklog.state.sequences.daemon_run import MCP
from pcmklog.store import Store

REJOINED_BEFORE_S = 15.0  # a node that was back longer before an incident has no part in it
PLANNED_RESTART_S = 180.0  # before the start of an incident, in which a node may have left for a restart
LEAVING_AFTER_ONSET_S = 30.0  # after the start of an incident, in which a node that leaves still belongs to it
PLANNED_MOVE_S = 60.0  # a planned move that takes longer is not routine


def list_absences_at_begin(store: Store, incident: Incident) -> list[Absence]:
    """Return the absences of its nodes in or right after which an incident began."""
    if incident.began is None:
        return []
    began, nodes = incident.began, {*incident.nodes, *(row.source for row in incident.outages)}
    near = (
        one
        for one in read_absences(store)
        if one.node in nodes and -LEAVING_AFTER_ONSET_S <= began - one.left <= PLANNED_RESTART_S
    )
    own = (one for one in near if one.rejoined is None or one.rejoined >= began - REJOINED_BEFORE_S)
    return [_wait_for_pacemaker(store, one, incident) for one in own]


def _wait_for_pacemaker(store: Store, absence: Absence, incident: Incident) -> Absence:
    """Return a planned absence as lasting until a late start of Pacemaker ended the incident."""
    if not (absence.is_planned and absence.rejoined and incident.recovered) or absence in incident.absences:
        return absence
    run = find_last_run(store, absence.node, MCP, incident.recovered + 1)
    is_late = run and run.began and run.began > absence.rejoined >= unknown_first(incident.began)
    return absence._replace(rejoined=run.began) if run and is_late else absence


def was_started_by_hand(store: Store, absence: Absence, failed: float | None) -> bool:
    """Return whether somebody started the cluster on a node after its fault, and just before it rejoined."""
    if not (failed and absence.rejoined):
        return False
    typed = read_typed_commands(
        store, max(failed, absence.rejoined - LEAVING_AFTER_ONSET_S), absence.rejoined, {absence.node}
    )
    return any(is_command_of_kind(one.subject, "starts_cluster") for one in typed)


def list_orderly_moves(store: Store, incident: Incident, node: str | None, claims: Sequence[AnyClaim]) -> list[Outage]:
    """Return the moves that led into an incident on a `node`, by a shutdown or a barrier, or beside its own stops."""
    if incident.began is None:
        return []
    began, outages = incident.began, list_outages(store)
    first = bisect_left(outages, began - PLANNED_RESTART_S, key=attrgetter("began"))
    last = bisect_right(outages, began + GROUP_STOP_S, key=attrgetter("began"))
    if not (moves := [row for row in outages[first:last] if _is_orderly(row) and row not in incident.outages]):
        return []
    absences = list_absences_at_begin(store, incident)
    left = {one.node: one.left for one in absences if node in (None, one.node) or one.left <= began + GROUP_STOP_S}
    stops = [row for row in incident.outages if row.cause == "stopped" or row.sign == "operation"]

    barred = {one.reason.node for one in claims if isinstance(one, NoPlace) and one.role == "cause"}
    acts = [one.at for one in claims if isinstance(one, ACTS) and one.at]

    def is_own(row: Outage) -> bool:
        if row.source in barred and any(-1 <= row.began - at <= GROUP_STOP_S for at in acts):
            return True
        if any(one.source == row.source and abs(one.began - row.began) <= GROUP_STOP_S for one in stops):
            return True
        at = left.get(row.source, began if row.source == node and not incident.outages else None)
        run = find_shutdown(store, row.source, row.began + 1, 1) if at else None
        if not (at and run and row.began <= at <= (run.ended or at) + PLANNED_MOVE_S):
            return False
        between = list_absences(store, [row.source], row.began, at)
        return not any(one not in absences and (one.rejoined or at) < at for one in between)  # it was back meanwhile

    return [*filter(is_own, moves)]


def _is_orderly(row: Outage) -> bool:
    is_done = row.ended and row.is_end_seen and (row.seconds or 0.0) <= PLANNED_MOVE_S
    return bool(is_done and row.reason in MOVES and row.form not in NO_SERVICES and not row.is_partial)
