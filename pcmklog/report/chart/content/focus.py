"""Choose the time range, the nodes and the services that the chart of an incident shows."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from itertools import pairwise
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.incidents.findings.tables import get_time_of_effect
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.chart.content.rows import list_running
from pcmklog.report.chart.content.services import list_incident_outages
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.types import EventLine
from pcmklog.report.sequences.types import Waterfall
from pcmklog.rules.engine.causes import is_mismatch
from pcmklog.state.sequences.record import list_sequences
from pcmklog.store import Store, once
from pcmklog.timeline.phases.fencing import is_fencing_result
from pcmklog.timeline.phases.lookup import find_extent, index_sequences, list_nodes
from pcmklog.timeline.phases.model import Frame
from pcmklog.timeline.phases.outages import Subject, is_outage_entry, map_services, select_downtimes
from pcmklog.timeline.phases.resources import list_notable_operations

ALWAYS_SHOWN_S = 120.0  # an event so near to the incident is always drawn
MAX_CHANGES_BETWEEN = 6  # of the cluster's state; with more, a distant event would squash the incident
MARGIN, MIN_INCIDENT_MARGIN_S = 0.08, 3.0
END_MARGINS = 1.5  # the label of a recovery needs room
MIN_CHART_S = 20.0
FOLDED_PAUSE_S = 60.0  # a longer pause is likely to be folded, so it counts no more for the margins
BEYOND_LOGS_S = 1.0
MAX_FAILED_NODES = 2  # that show their host and their daemons
MAX_RESOURCES = 8
MAX_BYSTANDERS = 6  # services that are drawn although the incident does not name them
MAX_SEARCHED = 200  # services among which those are sought


class Focus(NamedTuple):
    """What a chart is about.  The `nodes` are those involved, the most important first, and begin with the `failed`.

    The `services` were down according to the entries of the incident.  The `bystanders` are drawn for comparison.
    """

    frame: Frame
    failed: list[str]
    nodes: list[str]
    services: list[Subject]
    bystanders: list[Subject]
    resources: list[Subject]


def parse_time(iso: str) -> float:
    """Return a time of the report in seconds."""
    return datetime.fromisoformat(iso).timestamp()


def choose_focus(case: IncidentContext, events: Sequence[EventLine], waterfall: Waterfall | None) -> Focus | None:
    """Return what the chart shows; None if the incident has no time."""
    failed = _list_failed_nodes(case, waterfall)
    core = [*_list_core_times(case)]
    if (frame := _choose_frame(case, core, events, waterfall, failed)) is None:
        return None
    outages = [claim.outage for claim in case.report.outages]
    named = (
        *failed,
        *(node for outage in outages for node in (outage.source, outage.destination)),
        *(event["node"] for event in events),
        *case.report.incident.nodes,
    )
    services = _list_services(case)
    bystanders = [] if outages else [one for one in _list_bystanders(case, frame, failed) if one not in services]
    resources = _list_resources(case, services)
    nodes = _drop_repeats(named)
    return Focus(frame, failed[:MAX_FAILED_NODES], nodes, services, bystanders, resources)


def _drop_repeats(names: Iterable[str | None]) -> list[str]:
    return [*dict.fromkeys(name for name in names if name)]


def _list_failed_nodes(case: IncidentContext, waterfall: Waterfall | None) -> list[str]:
    report = case.report
    mismatched = (node for finding in report.findings if is_mismatch(finding) for node in finding.nodes)
    lost = (absence.node for absence in report.incident.absences if not absence.is_planned)
    failing = waterfall["failing"]["node"] if waterfall else None
    failed = _drop_repeats((failing, *mismatched, *(finding.node for finding in case.path), *case.fenced, *lost))
    started = (sequence.node for sequence in list_sequences(case.store)[-1:] if report.incident.began is None)
    return failed or _drop_repeats((*report.root.nodes, *report.incident.nodes, *started))[:1]


def _choose_frame(
    case: IncidentContext,
    core: Sequence[float],
    events: Sequence[EventLine],
    waterfall: Waterfall | None,
    failed: Sequence[str],
) -> Frame | None:
    further = [*(parse_time(event["at"]) for event in events), *_list_sequence_times(case, waterfall)]
    times = core or further or _list_fallback_times(case.store, failed)
    if not times:
        return None
    frame = Frame(min(times), max(times))
    for at in sorted(further, key=lambda at: max(frame.since - at, at - frame.until)):
        frame = _extend(case.store, frame, at)
    for node in failed[:MAX_FAILED_NODES]:  # a startup or shutdown is not cut in half
        for sequence in index_sequences(case.store).select(node, Frame(frame.since, frame.since)):
            if frame.since - sequence.began <= ALWAYS_SHOWN_S:
                frame = _extend(case.store, frame, sequence.began)
    return _add_margins(case.store, frame, [*times, *further])


def _add_margins(store: Store, frame: Frame, times: Iterable[float]) -> Frame:
    """Return a frame that also shows the state before and after some times, as far as the logs reach."""
    inside = sorted({*frame, *(at for at in times if frame.overlaps(at, at))})
    length = sum(min(later - at, FOLDED_PAUSE_S) for at, later in pairwise(inside))
    margin = max(length * MARGIN, MIN_INCIDENT_MARGIN_S, (MIN_CHART_S - length) / 2)
    extent = find_extent(store)
    since = max(frame.since - margin, min(extent.since, frame.since) - BEYOND_LOGS_S)
    return Frame(since, min(frame.until + margin * END_MARGINS, max(extent.until, frame.until) + BEYOND_LOGS_S))


def _list_core_times(case: IncidentContext) -> Iterator[float]:
    """Yield the times that the chart has to include."""
    report = case.report
    headline = report.headline.finding
    yield from filter(None, (headline.at, get_time_of_effect(headline)))
    for shown in list_incident_outages(case):
        yield from (shown.began, coalesce(shown.downtime.ended, shown.downtime.outage.latest))
    for entry in case.entries:
        if is_outage_entry(entry) or is_fencing_result(entry):
            yield from filter(None, (entry.ts, *(entry.bounds or ())))


def _list_sequence_times(case: IncidentContext, waterfall: Waterfall | None) -> Iterator[float]:
    """Yield further times that the chart includes if they are not far away."""
    report = case.report
    yield from filter(None, (report.incident.began, report.incident.ended, report.headline.finding.until))
    is_lasting = report.incident.is_open or any(case.is_still_down(claim.outage) for claim in report.outages)
    if is_lasting and case.logs_end:
        yield case.logs_end
    if waterfall:
        broken = {name for order in waterfall["broken"] for name in (order["first"], order["then"])}
        steps = (step for step in waterfall["failing"]["steps"] if step["step"] in broken or step["failed"])
        yield from map(parse_time, (waterfall["failing"]["began"], *(step["at"] for step in steps)))
    for finding in (one for one in report.findings if is_mismatch(one) and one.at is not None):
        for node in finding.nodes[:MAX_FAILED_NODES]:
            yield from _list_last_startup(case.store, [node], finding.at)


def _list_fallback_times(store: Store, failed: Sequence[str]) -> list[float]:
    """Return a startup, or else the end of the logs, for a fault without a time such as a wrong setting."""
    nodes, end = list_nodes(store), find_extent(store).until
    last_minute = [max(end - FOLDED_PAUSE_S, find_extent(store).since), end] if end < inf else []
    return _list_last_startup(store, failed) or _list_last_startup(store, nodes) or last_minute


def _list_last_startup(store: Store, nodes: Sequence[str], before: float | None = None) -> list[float]:
    """Return when the last startup of some nodes began and ended."""
    startups = (one for one in reversed(list_sequences(store)) if one.kind == "startup" and one.node in nodes)
    startup = next((one for one in startups if before is None or one.began <= before), None)
    return [startup.began, startup.ended] if startup else []


def _extend(store: Store, frame: Frame, at: float) -> Frame:
    """Return a frame that includes a time, unless much has happened in between."""
    since, until = (at, frame.since) if at < frame.since else (frame.until, at)
    changes = _list_changes(store)
    between = bisect_left(changes, until - ALWAYS_SHOWN_S / 2) - bisect_right(changes, since + ALWAYS_SHOWN_S / 2)
    if until - since > ALWAYS_SHOWN_S and between > MAX_CHANGES_BETWEEN:
        return frame
    return Frame(min(frame.since, at), max(frame.until, at))


@once
def _list_changes(store: Store) -> list[int]:
    """Return the seconds in which a resource started or stopped, or a node did."""
    times = [*(span.last for span in list_notable_operations(store)), *(row.began for row in list_sequences(store))]
    return sorted({int(at) for at in times})


def _list_failed_resources(case: IncidentContext) -> list[str]:
    findings = (*case.path, *(one for one in case.report.findings if one.operation and one.severity != "info"))
    return _drop_repeats(strip_instance(name) for finding in findings for name in finding.resources)


def _list_services(case: IncidentContext) -> list[Subject]:
    """Return the services that were down: first those of the incident, then the others of its period."""
    known = map_services(case.store)
    by_name = {service.name: service for service in known.values()} | known
    names = [name for claim in (*case.main_outages, *case.report.outages) for name in claim.outage.resources]
    names += [entry.details.resource for entry in case.entries if is_outage_entry(entry)]
    return [*dict.fromkeys(by_name[name] for name in names if name in by_name)]


def _list_bystanders(case: IncidentContext, frame: Frame, failed: Sequence[str]) -> list[Subject]:
    """Return the services that show whether an incident without an outage affected them."""
    known = map_services(case.store)
    if services := [*dict.fromkeys(known[name] for name in _list_failed_resources(case) if name in known)]:
        return services
    return _choose_bystanders(case.store, [*dict.fromkeys(known.values())][:MAX_SEARCHED], frame, failed)


def _choose_bystanders(store: Store, services: Sequence[Subject], frame: Frame, failed: Sequence[str]) -> list[Subject]:
    """Return services that ran in a frame: first those that were interrupted, then those on a failed node."""
    ranks: dict[Subject, tuple[bool, bool]] = {}
    for service in services:
        if hosts := {node for node in list_nodes(store) if list_running(store, node, service.resources[:1], frame)}:
            was_down = bool(select_downtimes(store, service.resources, frame))
            ranks[service] = not was_down, hosts.isdisjoint(failed)
    return sorted(ranks, key=ranks.__getitem__)[:MAX_BYSTANDERS]


def _list_resources(case: IncidentContext, services: Sequence[Subject]) -> list[Subject]:
    """Return the resources that failed, and the other services that were down."""
    operations = {strip_instance(name) for one in case.report.findings if one.operation for name in one.resources}
    failed = [name for name in _list_failed_resources(case) if name in operations or not case.report.outages]
    down = {name for claim in case.report.outages for name in claim.outage.resources}
    affected = (service for service in services if not down.isdisjoint(service.resources))
    others = [service for service in affected if set(failed).isdisjoint(service.resources)]
    return [*(Subject(name, (name,)) for name in failed), *others][:MAX_RESOURCES]
