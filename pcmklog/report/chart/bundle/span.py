"""The JSON key `span`: a lane for each service and node with all incidents, and how long each service was down."""

from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce, group_rows
from pcmklog.incidents.claims.grades import ACTS
from pcmklog.incidents.impact.stops import (
    Occasion,
    ServiceOutage,
    Stops,
    group_for_totals,
    list_incident_outages,
    list_other_outages,
)
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.report.data.postmortem.overview import sum_downtime
from pcmklog.report.data.postmortem.types import Downtime, Period, PeriodKind, ServiceDowntime, Span, SpanLane
from pcmklog.report.narrative.lengths import measure_total
from pcmklog.state.config.changes import read_changes
from pcmklog.state.resources.tables import Outage
from pcmklog.store import Store
from pcmklog.timeline.phases.absences import find_unresponsive, select_leaves
from pcmklog.timeline.phases.hosts import list_missing_logs
from pcmklog.timeline.phases.lookup import find_extent, list_nodes
from pcmklog.timeline.phases.model import Frame
from pcmklog.timeline.phases.outages import map_services
from pcmklog.words import NOBODY, format_iso, natural

MAX_CHANGES = 500  # the latest
PERIOD_KINDS: dict[Occasion, PeriodKind] = {"unplanned": "outage", "planned": "planned", "other": "stop"}
KINDS = ("service", "node", "cluster")


class _Item(NamedTuple):
    lane: tuple[str, str]  # its kind and name
    kind: PeriodKind
    since: float
    until: float
    incident: str | None = None
    outage: ServiceOutage | None = None


def build_span(clusters: Sequence[Stops], reports: Sequence[IncidentReport], window: Window | None) -> Span | None:
    """Return the key `span`; None unless the logs of one cluster have several incidents or stops."""
    stops, store = clusters[0], clusters[0].store
    if len(clusters) > 1 or len(reports) + len(stops.planned) + len(stops.others) < 2 or is_excerpt(store):
        return None
    window, extent = window or Window(-inf, inf), find_extent(store)
    frame = Frame(max(extent.since, window.since), min(extent.until, window.until))
    if extent.since == -inf or frame.since >= frame.until:
        return None
    outages = (*list_other_outages(stops), *list_incident_outages(reports))
    items = [*map(_place_outage, outages), *_list_absences(stops, reports, frame), *_list_moments(store, reports)]
    by_lane = group_rows((item for item in items if frame.overlaps(item.since, item.until)), "lane")
    order = _choose_lanes(store, by_lane, window)
    lanes: list[SpanLane] = [
        {"name": name, "kind": kind, "periods": [_clip(item, *frame) for item in by_lane[kind, name]]}
        for kind, name in order
    ]
    downtime = [_sum_up(name, by_lane[kind, name]) for kind, name in order if kind == "service"]
    since, until = (format_iso(at) or "" for at in frame)
    return {"since": since, "until": until, "lanes": lanes, "downtime": downtime}


def _choose_lanes(store: Store, used: Iterable[tuple[str, str]], window: Window) -> list[tuple[str, str]]:
    """Return the kind and the name of each lane.  If the user has selected a service, only that service has one."""
    services = (service for resource, service in map_services(store).items() if window.is_about([resource]))
    lanes = {
        *(("service", service.counted_as) for service in services),
        *(("node", node) for node in list_nodes(store)),
    }
    lanes |= {lane for lane in used if not (window.service and lane[0] == "service")}
    return sorted(lanes, key=lambda lane: (KINDS.index(lane[0]), natural(lane[1])))


def _list_absences(stops: Stops, reports: Sequence[IncidentReport], frame: Frame) -> Iterator[_Item]:
    """Yield the gaps in the logs of the nodes, and their absences from the time at which they stopped answering."""
    owners = {absence: report.incident.id for report in reversed(reports) for absence in report.incident.absences}
    requested = {absence for stop in stops.planned for absence in stop.absences}
    for node in list_nodes(stops.store):
        yield from (_Item(("node", node), "gap", *gap) for gap in list_missing_logs(stops.store, node))
        for leave in select_leaves(stops.store, node, frame):
            absence, silence = leave.absence, find_unresponsive(stops.store, leave)
            is_planned = (absence.is_planned or absence in requested) and absence not in owners
            since = silence.began if silence else leave.began
            yield _Item(("node", node), "planned" if is_planned else "outage", since, leave.ended, owners.get(absence))


def _place_outage(row: ServiceOutage) -> _Item:
    outage = row.outage
    until = coalesce(outage.ended, outage.began if outage.is_removed else inf)
    return _Item(("service", outage.service), PERIOD_KINDS[row.occasion], outage.began, until, row.incident, row)


def _list_moments(store: Store, reports: Sequence[IncidentReport]) -> Iterator[_Item]:
    """Yield the beginning of each incident, the changes that led to it, and the manual changes of the CIB."""
    changes = [change for change in read_changes(store) if change.by_hand]
    yield from (_Item(_choose_lane(None), "change", change.ts, change.ts) for change in changes[-MAX_CHANGES:])
    for report in reports:
        if (began := report.incident.began) is not None:
            yield _Item(_choose_lane(report.root.node), "fault", began, began, report.incident.id)
        for claim in report.select_graded("cause"):
            if isinstance(claim, ACTS) and claim.at is not None:
                yield _Item(_choose_lane(claim.node), "change", claim.at, claim.at, report.incident.id)


def _choose_lane(node: str | None) -> tuple[str, str]:
    return ("node", node) if node and node != NOBODY else ("cluster", "cluster")


def _clip(item: _Item, since: float, until: float) -> Period:
    return {
        "kind": item.kind,
        "since": format_iso(max(item.since, since)) or "",
        "until": format_iso(min(item.until, until)) or "",
        "incident": item.incident,
    }


def _sum_up(service: str, items: Sequence[_Item]) -> ServiceDowntime:
    rows = [item.outage for item in items if item.outage]
    unplanned, planned, other = (_sum_rows(group_for_totals(rows, kind).get(service, ())) for kind in PERIOD_KINDS)
    return {"service": service, "unplanned": unplanned, "planned": planned, "other": other}


def _sum_rows(outages: Sequence[Outage]) -> Downtime:
    """Return a total whose bounds are the sums of the printed durations."""
    total = sum_downtime(outages)
    if total["downtime_s"] is None:
        return total
    least, most = measure_total([outage for outage in outages if outage.ended is not None])
    most = None if total["downtime_max_s"] is None else most
    return total | {"downtime_min_s": least, "downtime_max_s": most}
