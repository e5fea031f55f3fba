"""Select the operations of resources and systemd units that an incident involves, with their start and end."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from operator import attrgetter

from pcmklog.common.windows import INCIDENT_MARGIN_S, JOB_SEARCH_S, SLOW_JOB_S
from pcmklog.incidents.claims.observed import ServicesMoved
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.unit_jobs import find_phase
from pcmklog.state.host.boots.units import pair_unit_changes, read_unit_changes
from pcmklog.state.resources.operation_spans import list_operation_spans
from pcmklog.state.resources.tables import Outage
from pcmklog.state.spans import OperationSpan
from pcmklog.store import Store

MAX_OPERATIONS = 200
MAX_UNITS_S = 3600.0  # the units are read for so long from the start of an incident
ROUTINE_TASKS = ("probe", "notify")


def list_involved_operations(store: Store, report: IncidentReport) -> list[OperationSpan]:
    """Return the operations in order of time.  If there are too many, the failed and the longest ones are kept.

    An incident without a diagnosis has none, which limits the cost for a bundle with very many incidents.
    """
    incident = report.incident
    if report.diagnosis is None or incident.began is None or incident.ended is None:
        return []
    moves = [outage for claim in report.impact if isinstance(claim, ServicesMoved) for outage in claim.outages]
    outages = [*(claim.outage for claim in report.outages), *moves]
    since = min([incident.began, *(outage.began for outage in outages)]) - INCIDENT_MARGIN_S
    until = max(incident.ended, incident.recovered or incident.ended) + INCIDENT_MARGIN_S
    spans = [*_list_of_resources(store, _collect_resources(report, outages), since, until)]
    nodes = {*incident.nodes, *(node for outage in outages for node in (outage.source, outage.destination) if node)}
    for node in sorted(nodes):
        phase = find_phase(store, node, incident.began)  # a unit may have been ordered wrongly long before the harm
        first = min(since, phase.since) if phase else since
        last = max(until, phase.until) if phase and phase.kind == "boot" and phase.is_exact else until
        spans += _list_of_units(store, node, first, min(last, first + MAX_UNITS_S))
    spans.sort(key=lambda span: (span.outcome == "ok", -span.seconds))
    return sorted(spans[:MAX_OPERATIONS], key=attrgetter("first", "last", "kind", "name", "node"))


def _collect_resources(report: IncidentReport, outages: Sequence[Outage]) -> set[str]:
    """Return the resources that were down, that a finding names, or for which a recovery waited."""
    names = {name for outage in outages for name in outage.resources}
    names.update(strip_instance(name) for finding in report.findings for name in finding.resources)
    names.update(wait.subject for waits in report.waits.values() for wait in waits if wait.task)
    return names


def _list_of_resources(store: Store, names: set[str], since: float, until: float) -> Iterator[OperationSpan]:
    spans = list_operation_spans(store)
    first = bisect_left(spans, since, key=attrgetter("last"))
    for span in spans[first : bisect_right(spans, until + JOB_SEARCH_S, key=attrgetter("last"))]:
        if span.name in names and span.first <= until and (span.task not in ROUTINE_TASKS or _stands_out(span)):
            yield span


def _list_of_units(store: Store, node: str, since: float, until: float) -> Iterator[OperationSpan]:
    changes = read_unit_changes(store, node, since - JOB_SEARCH_S, until + JOB_SEARCH_S, with_mounts=True)
    routine = {change.name for change in changes if change.is_base_system}
    for span in pair_unit_changes(changes):
        if since <= span.last and span.first <= until and (span.name not in routine or _stands_out(span)):
            yield span


def _stands_out(span: OperationSpan) -> bool:
    return span.outcome == "failed" or span.seconds >= SLOW_JOB_S
