"""Find the stops that belong to no incident: planned work, other planned interruptions, and the rest.

*Work* is one run of a known procedure, such as a rolling upgrade, and a *misstep* is a deviation from that procedure.
The *order* of a stop is the command or change that requested it.

Together with the incidents, these stops account for each outage once.  Every total is a sum of `ServiceOutage` rows.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import has_time_between
from pcmklog.incidents.claims.concluded import is_misstep
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window
from pcmklog.model import Line, WorkOutcome
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.planned import MAX_EXAMINED, Interruption, Order, find_planned, list_interrupted
from pcmklog.state.procedures.model import STEP_REACTION_S, Work
from pcmklog.state.procedures.work import PROCEDURE_STEP_GAP_S, list_work
from pcmklog.state.resources.service_outages import merge_outages
from pcmklog.state.resources.tables import Outage, group_by_service, index_services
from pcmklog.state.unexplained import Stop, find_other_stops
from pcmklog.store import Store

Occasion = Literal["unplanned", "planned", "other"]
"""Whether an outage belongs to an incident, to planned work, or to neither."""

NO_WORK = -1
PROBING_S = 10.0  # after a node has rejoined, in which the cluster probes it


class ToldWork(NamedTuple):
    """Planned work, with the outages that no incident has, and the incidents that began during it.

    Work `is_minor` if it is routine, if all its missteps are already reported as causes, or if it has no misstep and is
    not the last work before an incident.
    """

    work: Work
    outages: tuple[Outage, ...]
    incidents: tuple[Incident, ...]
    is_minor: bool

    @property
    def outcome(self) -> WorkOutcome:
        if self.incidents:
            return "incident"
        if any(misstep.is_open for misstep in self.work.missteps) or self.work.marks[-1].until == inf:
            return "unfinished"
        return "deviated" if self.work.missteps else "finished"

    def list_summed(self) -> list[Outage]:
        """Return the outages whose length its entry gives: those of the services that came back in the end."""
        left = {name for row in merge_outages(self.outages) if row.ended is None for name in row.resources}
        return [row for row in self.outages if row.resource not in left]


def select_work(
    store: Store, reports: Sequence[IncidentReport], window: Window, ordered: Mapping[Outage, float]
) -> list[ToldWork]:
    """Return the work of a time range.  What began in the course of an incident is its repair, and was not planned.

    `ordered` has the time of the command or change that asked for an outage.
    """
    incidents = [*(report.incident for report in reports), *window.others]
    planned = [work for work in list_work(store) if not any(_is_repair(work, incident) for incident in incidents)]
    in_incidents = {row for incident in incidents for row in incident.outages}
    outages_by_work = _assign_outages(store, planned, in_incidents, ordered) if planned else {}
    blamed = _map_blamed_missteps(reports)
    found = []
    for number, work in enumerate(planned):
        if work.began <= window.until and window.since <= work.ended:
            caused = [blamed.get(misstep.proof) for misstep in work.missteps]
            hit = tuple(incident for incident in incidents if incident in caused or _is_hit(work, incident))
            precedes_incident = any(_find_work_before(planned, incident) is work for incident in incidents)
            is_minor = work.procedure.is_routine or (all(caused) if work.missteps else not precedes_incident)
            found.append(ToldWork(work, (*outages_by_work.get(number, ()),), hit, is_minor))
    return [entry for entry in found if _is_in_scope(entry.outages, window)]


def _map_blamed_missteps(reports: Sequence[IncidentReport]) -> dict[int | Line, Incident]:
    """Return the incidents that a misstep caused, by the line that proves the misstep."""
    return {claim.evidence[0]: report.incident for report in reports for claim in report.cause if is_misstep(claim)}


def _assign_outages(
    store: Store, planned: Sequence[Work], in_incidents: set[Outage], ordered: Mapping[Outage, float]
) -> dict[int, list[Outage]]:
    """Return the outages outside the incidents by the index of their work in `planned`, or under `NO_WORK`."""
    by_work: dict[int, list[Outage]] = {}
    for stop in group_by_service(row for row in list_interrupted(store) if row not in in_incidents):
        numbers = [_find_owner(planned, row, ordered.get(row, -inf)) for row in stop]
        # If a whole group came back, a member without work of its own belongs to the work that stopped the others.
        of_group = max(numbers) if all(row.ended for row in stop) else NO_WORK
        for row, number in zip(stop, numbers, strict=True):
            by_work.setdefault(of_group if number == NO_WORK else number, []).append(row)
    return by_work


def _find_owner(planned: Sequence[Work], outage: Outage, ordered: float) -> int:
    """Return the index of the work with the latest step that can have caused an outage, or `NO_WORK`."""
    dates = (work.date_step_for(outage, ordered) for work in planned)
    return max(((at, number) for number, at in enumerate(dates) if at is not None), default=(0.0, NO_WORK))[1]


def _is_repair(work: Work, incident: Incident) -> bool:
    """Return whether work began while an incident lasted.  Any routine work counts if the incident is still open."""
    if incident.began is None or work.began <= incident.began + SAME_MOMENT_S:
        return False
    is_down = incident.is_open and work.procedure.is_routine
    return is_down or work.began <= max(incident.ended or -inf, incident.recovered or -inf)


def _find_work_before(planned: Sequence[Work], incident: Incident) -> Work | None:
    """Return the last work shortly before an incident that is more than routine."""
    near = (
        work for work in reversed(planned) if incident.began is None or _is_hit(work, incident, PROCEDURE_STEP_GAP_S)
    )
    return next((work for work in near if not work.procedure.is_routine), None)


def _is_hit(work: Work, incident: Incident, after_s: float = STEP_REACTION_S) -> bool:
    """Return whether an incident began during some work, or at most `after_s` seconds after it."""
    return incident.began is not None and work.began - SAME_MOMENT_S <= incident.began <= work.ended + after_s


class Stops(NamedTuple):
    """The stops that belong to no incident.  The orders of the `older` ones, beyond `MAX_EXAMINED`, are unknown."""

    store: Store
    planned: Sequence[Stop]
    others: Sequence[Stop]
    older: Sequence[Sequence[Outage]]
    work: Sequence[ToldWork] = ()


def find_stops(store: Store, reports: Sequence[IncidentReport] = (), window: Window | None = None) -> Stops:
    """Return the planned interruptions and the other stops: together they have each outage that no incident has.

    An interruption during which an incident began does not count as planned.  A node that left without interrupting a
    service is listed only if there is no incident.
    """
    window = window or Window(-inf, inf)
    since, until = window.since, window.until
    incidents = [*(report.incident for report in reports), *window.others]
    accounted = {row for incident in incidents for row in incident.outages}
    requested = [stop for stop in find_planned(store, since, until) if accounted.isdisjoint(stop.outages)]
    begins = sorted(incident.began for incident in incidents if incident.began is not None)
    planned = [*filter(None, (_select_untouched(stop, begins) for stop in requested))]
    accounted.update(row for stop in planned for row in stop.outages)
    left = group_by_service(
        row for row in list_interrupted(store) if row not in accounted and since <= row.began <= until
    )
    absences = _list_other_absences(store, planned, window)
    others = find_other_stops(store, left[-MAX_EXAMINED:], [] if reports else absences[-MAX_EXAMINED:])
    work = select_work(store, reports, window, _map_order_times(requested, others))
    stops = _classify_stops(store, planned, others, work)
    in_window = stops._replace(
        planned=[stop for stop in stops.planned if _is_in_scope(stop.outages, window)],
        others=[stop for stop in stops.others if _is_in_scope(stop.outages, window)],
        older=[rows for rows in left[:-MAX_EXAMINED] if _is_in_scope(rows, window)],
    )
    return _open_unwatched_begins(in_window)


def _list_other_absences(store: Store, planned: Sequence[Interruption], window: Window) -> list[Absence]:
    """Return the orderly departures of nodes in a time range that are part of no planned interruption."""
    known = {absence for stop in planned for absence in stop.absences}
    orderly = (absence for absence in read_absences(store) if absence.is_planned and absence not in known)
    return [absence for absence in orderly if window.since <= absence.left <= window.until]


def _map_order_times(requested: Sequence[Interruption], others: Sequence[Stop]) -> dict[Outage, float]:
    times = {row: stop.order.ts for stop in requested for row in stop.outages}
    return times | {row: stop.order.ts for stop in others if stop.order for row in stop.outages}


def _classify_stops(
    store: Store, planned: Sequence[Interruption], others: Sequence[Stop], work: Sequence[ToldWork]
) -> Stops:
    """Return the stops, of which the `others` count as planned too if they are over and belong to finished work."""
    others = [stop._replace(order=stop.order or _find_order_in_work(stop, work)) for stop in others]
    in_finished_work = [
        stop for stop in others if (entry := _find_work(stop, work)) and entry.outcome == "finished" and _is_over(stop)
    ]
    stops = sorted([*(Stop(stop.order.ts, *stop) for stop in planned), *in_finished_work], key=lambda stop: stop.ts)
    return Stops(store, stops, [stop for stop in others if stop not in in_finished_work], (), work)


def _is_in_scope(outages: Iterable[Outage], window: Window) -> bool:
    return window.is_about(row.resource for row in outages)


def _open_unwatched_begins(stops: Stops) -> Stops:
    """Return the stops with an unknown earliest beginning for each service that was not monitored before its stop."""
    services = index_services(stops.store)
    opened = {
        row: row._replace(earliest=None, basis="assumed")
        for entry in stops.work
        for row in entry.outages
        if row.ended and entry.work.is_unwatched_before(row, services[row.resource].parent)
    }

    def reopen(rows: Sequence[Outage]) -> tuple[Outage, ...]:
        return tuple(opened.get(row, row) for row in rows)

    return stops._replace(
        planned=[stop._replace(outages=reopen(stop.outages)) for stop in stops.planned],
        others=[stop._replace(outages=reopen(stop.outages)) for stop in stops.others],
        older=[*map(reopen, stops.older)],
        work=[entry._replace(outages=reopen(entry.outages)) for entry in stops.work],
    )


def _is_over(stop: Stop) -> bool:
    return all((*(row.ended for row in stop.outages), *(away.rejoined for away in stop.absences)))


def _find_work(stop: Stop, work: Sequence[ToldWork]) -> ToldWork | None:
    """Return the work that accounts for all outages and absent nodes of a stop."""
    for entry in work:
        holds = entry.work.select("stop", "fence")
        is_out = (any(hold.node == away.node and hold.covers(away.noticed) for hold in holds) for away in stop.absences)
        if {*stop.outages} <= {*entry.outages} and all(is_out):
            return entry
    return None


def _find_order_in_work(stop: Stop, work: Sequence[ToldWork]) -> Order | None:
    """Return the command for a whole procedure that was running at a stop."""
    entry = _find_work(stop, work)
    commands = (mark.command for mark in (entry.work.marks if entry else ()))
    return next((command for command in commands if command and command.ts <= stop.ts <= (command.until or -inf)), None)


def _select_untouched(interruption: Interruption, begins: Sequence[float]) -> Interruption | None:
    """Return the whole interruption, or else only its outages, provided that no incident began during that part.

    The services may be back long before the node is, so a later incident leaves their interruption a planned one.
    """
    parts = [interruption, interruption._replace(absences=())] if interruption.outages else [interruption]
    return next((part for part in parts if not has_time_between(begins, part.order.ts, part.until + PROBING_S)), None)


class ServiceOutage(NamedTuple):
    """An outage of a service.  `order` is the command or change that led to an outage outside the incidents."""

    outage: Outage
    occasion: Occasion
    incident: str | None = None
    order: Order | None = None


def list_incident_outages(reports: Iterable[IncidentReport]) -> Iterator[ServiceOutage]:
    """Yield the outages that belong to incidents."""
    for report in reports:
        for claim in report.outages:
            yield ServiceOutage(claim.outage, "unplanned", report.incident.id)


def list_other_outages(stops: Stops) -> Iterator[ServiceOutage]:
    """Yield the outages of a cluster that belong to no incident."""
    orders = {row: stop.order for stop in (*stops.others, *stops.planned) for row in stop.outages}

    def merge(rows: Iterable[Outage], occasion: Occasion) -> Iterator[ServiceOutage]:
        for outage in merge_outages(rows):
            yield ServiceOutage(outage, occasion, order=orders.get(outage.members[0]))

    of_work = [row for work in stops.work for row in work.list_summed()]
    requested = [row for stop in stops.planned for row in stop.outages]
    planned = dict.fromkeys((*of_work, *requested))
    for is_over in (True, False):  # an outage that lasts would swallow the later ones of its group
        yield from merge((row for row in planned if bool(row.ended) == is_over), "planned")
    for rows in (*stops.older, *(stop.outages for stop in stops.others)):
        yield from merge((row for row in rows if row not in planned), "other")


def group_for_totals(rows: Iterable[ServiceOutage], occasion: Occasion) -> dict[str, Sequence[Outage]]:
    """Return the outages that the total of each service counts.  The loss of only some instances is not counted."""
    by_service: dict[str, list[Outage]] = {}
    for row in sorted(rows, key=lambda row: row.outage.began):
        if row.occasion == occasion and not row.outage.is_partial:
            by_service.setdefault(row.outage.service, []).append(row.outage)
    return {**by_service}
