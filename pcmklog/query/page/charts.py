"""Collect the charts of the page that belong to no incident.  A chart that fails is left out, with a warning."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Section
from pcmklog.query.examined import Examined
from pcmklog.report import facts
from pcmklog.report.chart.content.orders import MAX_UNITS, list_units
from pcmklog.report.chart.content.tracks import Frame
from pcmklog.report.chart.sequences.build import UnitNames, build_sequence_chart
from pcmklog.report.chart.sequences.cluster import build_cluster_chart
from pcmklog.report.chart.types import Chart
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.postmortem.types import Waterfall
from pcmklog.report.sequences.listing import select_sequences
from pcmklog.state.sequences.good_runs import find_last_good
from pcmklog.state.sequences.record import list_sequences


def collect_charts(done: Examined, report: Section, reports: Sequence[IncidentReport]) -> Section:
    """Return the keys `sequence_charts` and `cluster_chart`; unmasked."""
    return {
        "sequence_charts": [*_list_sequence_charts(done, report, reports)],
        "cluster_chart": None if reports or done.parts or is_excerpt(done.store) else _draw_cluster(done),
    }


def _draw_cluster(done: Examined) -> Chart | None:
    with contain_errors(done.store, "the chart of the cluster"):
        within = Frame(done.window.since, done.window.until) if done.window else Frame(-inf, inf)
        return build_cluster_chart(done.store, within)
    return None


def _map_waterfalls(report: Section) -> dict[str, Waterfall]:
    """Return the waterfall of each incident that has one, by the incident's id."""
    incidents = (*report["postmortem"]["incidents"], *report["postmortem"]["other_incidents"])
    return {incident["id"]: incident["waterfall"] for incident in incidents if incident.get("waterfall")}


def _list_units(done: Examined, reports: Sequence[IncidentReport], waterfalls: dict[str, Waterfall]) -> list[UnitNames]:
    units: dict[str, UnitNames] = {}
    for one in (one for one in reports if one.incident.id in waterfalls):
        case = IncidentContext(done.find_cluster(one.incident.root)[0], one)
        for names in list_units(case, waterfalls[one.incident.id]["failing"]["node"]):
            units.setdefault(names[0], names)
    return [*units.values()][:MAX_UNITS]


def _list_sequence_charts(done: Examined, report: Section, reports: Sequence[IncidentReport]) -> Iterator[Section]:
    """Yield the chart of each sequence on the page, and for a faulty one the id of a `good` one to compare it with."""
    waterfalls = _map_waterfalls(report)
    units = _list_units(done, reports, waterfalls)
    by_sequence = {waterfall["failing"]["id"]: waterfall for waterfall in reversed(waterfalls.values())}
    rows = {row["id"]: row for row in select_sequences(report["sequences"])}
    faulty = {int(row["id"][1:]) for row in report["sequences"] if facts.is_faulty_sequence(row)}
    for store in [part.store for part in done.parts] or [done.store]:
        for sequence in (one for one in list_sequences(store) if one.name in rows):
            waterfall, good = by_sequence.get(sequence.name), None
            with contain_errors(store, "the chart of a startup or shutdown"):
                if waterfall and waterfall["good"]:
                    good = waterfall["good"]["id"]
                elif sequence.id in faulty and (other := find_last_good(store, sequence, None, faulty)):
                    good = other.name
                chart = build_sequence_chart(store, sequence, rows[sequence.name], waterfall, units)
                yield {"id": sequence.name, "chart": chart, "good": good}
