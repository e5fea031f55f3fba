"""The whole time of a bundle: a lane for each service and node, and how long each service was down."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce, group_rows
from pcmklog.incidents.claims.grades import ACTS
from pcmklog.incidents.impact.stops import Stops
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.report.data.downtime import (
    Occasion,
    ServiceOutage,
    group_for_totals,
    list_incident_outages,
    list_other_outages,
)
from pcmklog.report.data.postmortem.overview import sum_downtime
from pcmklog.report.data.postmortem.types import Downtime, Period, PeriodKind, ServiceDowntime, Span, SpanLane
from pcmklog.report.narrative.lengths import measure_total
from pcmklog.state.config.changes import read_changes
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.nodes.node_losses import date_absence
from pcmklog.state.resources.tables import NO_SERVICES, Outage, Service, index_services
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.words import NOBODY, format_iso, natural

LATE_LOG_START_S = 300.0  # by which the log of a node may begin later than the others without lacking anything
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
    window, coverage = window or Window(-inf, inf), find_coverage(store)
    logged = [at for spans in coverage.spans.values() for span in spans for at in span]
    since, until = max(min(logged, default=inf), window.since), min(coalesce(coverage.find_end(), -inf), window.until)
    if since >= until:
        return None
    outages = (*list_other_outages(stops), *list_incident_outages(reports))
    items = [*map(_place_outage, outages), *_list_of_nodes(stops, reports), *_list_changes(stops, reports)]
    by_lane = group_rows((one for one in items if one.since <= until and one.until >= since), "lane")
    services = (row for row in index_services(store).values() if row.form not in NO_SERVICES)
    names = {("service", _name_service(row)) for row in services if window.is_about([row.resource])}
    names |= {("node", row.name) for row in store.table("node")}
    names |= {lane for lane in by_lane if not (window.service and lane[0] == "service")}
    order = sorted(names, key=lambda lane: (KINDS.index(lane[0]), natural(lane[1])))
    lanes: list[SpanLane] = [
        {"name": name, "kind": kind, "periods": [_clip(one, since, until) for one in by_lane[kind, name]]}
        for kind, name in order
    ]
    downtime = [_sum_up(name, by_lane[kind, name]) for kind, name in order if kind == "service"]
    return {"since": format_iso(since) or "", "until": format_iso(until) or "", "lanes": lanes, "downtime": downtime}


def _place_outage(row: ServiceOutage) -> _Item:
    outage = row.outage
    until = coalesce(outage.ended, outage.began if outage.is_removed else inf)
    return _Item(("service", outage.service), PERIOD_KINDS[row.occasion], outage.began, until, row.incident, row)


def _name_service(service: Service) -> str:
    """Return the name that the outages of a resource are counted under; a clone has the name of its primitive."""
    return service.resource if service.form in ("clone", "promotable") else service.parent or service.resource


def _list_of_nodes(stops: Stops, reports: Sequence[IncidentReport]) -> Iterator[_Item]:
    """Yield the gaps in the logs, the absences, and the begin of each incident."""
    store, coverage = stops.store, find_coverage(stops.store)
    for node in (row.name for row in store.table("node")):
        first, _ = coverage.find_extent(node) or (inf, inf)
        yield _Item(("node", node), "gap", -inf, first - LATE_LOG_START_S)
        yield from (_Item(("node", node), "gap", gap.began, gap.until) for gap in coverage.list_gaps(node))
    owners = {away: report.incident.id for report in reversed(reports) for away in report.incident.absences}
    asked = {away for stop in stops.planned for away in stop.absences}
    for away in read_absences(store):
        kind: PeriodKind = "planned" if (away.is_planned or away in asked) and away not in owners else "outage"
        yield _Item(
            ("node", away.node), kind, date_absence(store, away), coalesce(away.rejoined, inf), owners.get(away)
        )
    for report in reports:
        if (at := report.incident.began) is not None:
            yield _Item(_choose_lane(report.root.node), "fault", at, at, report.incident.id)


def _list_changes(stops: Stops, reports: Sequence[IncidentReport]) -> Iterator[_Item]:
    """Yield the changes of the CIB that somebody made, and those of hosts that led to an incident."""
    by_hand = [one for one in read_changes(stops.store) if one.by_hand]
    yield from (_Item(_choose_lane(None), "change", one.ts, one.ts) for one in by_hand[-MAX_CHANGES:])
    for report in reports:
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
