"""Collect the charts of the page that belong to no incident.  A chart that fails is left out, with a warning."""

from collections.abc import Iterable, Iterator, Sequence
from typing import cast

from pcmklog.database.internal_errors import contain_errors
from pcmklog.database.rows import group_rows
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Section
from pcmklog.query.examined import Examined
from pcmklog.report import facts
from pcmklog.report.chart.bundle.build import ALL_TIME, build_bundle_chart
from pcmklog.report.chart.bundle.summary import summarize_chart
from pcmklog.report.chart.content.orders import MAX_UNITS, list_units
from pcmklog.report.chart.sequences.build import Failure, UnitNames, build_sequence_chart
from pcmklog.report.chart.types import Chart
from pcmklog.report.data.step_table.selection import find_table
from pcmklog.report.data.step_table.tables import StepTables
from pcmklog.report.data.step_table.types import StepTable
from pcmklog.report.data.types import Report
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.sequences.listing import select_sequences
from pcmklog.state.sequences.record import list_sequences
from pcmklog.timeline.phases.model import Frame


def collect_charts(
    done: Examined, report: Section, reports: Sequence[IncidentReport], *, application_lines: bool
) -> Section:
    """Return the keys `sequence_charts`, `step_tables`, `bundle_chart` and `cluster_chart`; unmasked."""
    whole = (
        report["bundle_chart"] if "bundle_chart" in report else draw_bundle(done, application_lines=application_lines)
    )
    is_mere_excerpt = is_excerpt(done.store) and not report["sequences"]
    has_summary = not (reports or done.parts or is_mere_excerpt)
    within = Frame(done.window.since, done.window.until) if done.window else ALL_TIME
    tables = StepTables(done.store, done.findings, done.parts)
    return {
        "sequence_charts": [*_list_sequence_charts(done, report, reports, tables)],
        "step_tables": [*_list_tables_of_all(tables, report)],
        "bundle_chart": whole,
        "cluster_chart": summarize_chart(whole, within) if whole and has_summary else None,
    }


def draw_bundle(done: Examined, *, application_lines: bool) -> Chart | None:
    """Return the chart of the whole bundle; unmasked."""
    with contain_errors(done.store, "the chart of the whole bundle"):
        return build_bundle_chart([part.store for part in done.parts] or [done.store], quotes_lines=application_lines)
    return None


def _map_failures(done: Examined, report: Section, reports: Sequence[IncidentReport]) -> dict[str, Failure]:
    """Return the most urgent incident that happened in each sequence, by the id of the sequence."""
    by_id = {one.incident.id: one for one in reports}
    failures: dict[str, Failure] = {}
    for incident in (*report["postmortem"]["incidents"], *report["postmortem"]["other_incidents"]):
        if waterfall := incident.get("waterfall"):
            own = by_id[incident["id"]]
            case = IncidentContext(done.find_cluster(own.incident.root)[0], own)
            failures.setdefault(waterfall["failing"]["id"], Failure(case, waterfall))
    return failures


def _list_units(failures: Iterable[Failure]) -> list[UnitNames]:
    units: dict[str, UnitNames] = {}
    for case, waterfall in failures:
        for names in list_units(case, waterfall["failing"]["node"]):
            units.setdefault(names[0], names)
    return [*units.values()][:MAX_UNITS]


def _list_tables_of_all(tables: StepTables, report: Section) -> Iterator[StepTable]:
    """Yield one table with all startups on the page, and one with all shutdowns.  The reader chooses the columns."""
    names = {row["id"] for row in select_sequences(report["sequences"])}
    for own in group_rows((one for one in list_sequences(tables.store) if one.name in names), "kind").values():
        with contain_errors(tables.store, "the table of the startups or shutdowns"):
            yield tables.list_side_by_side(own, merges=False)


def _list_sequence_charts(
    done: Examined, report: Section, reports: Sequence[IncidentReport], tables: StepTables
) -> Iterator[Section]:
    """Yield the chart of each sequence on the page.  A faulty one has its `table`, and the id of a `good` one."""
    failures = _map_failures(done, report, reports)
    units = _list_units(failures.values())
    rows = {row["id"]: row for row in select_sequences(report["sequences"])}
    stores = {node: part.store for part in done.parts for node in part.nodes}
    for sequence in (sequence for sequence in list_sequences(done.store) if sequence.name in rows):
        store, failure = stores.get(sequence.node, done.store), failures.get(sequence.name)
        with contain_errors(store, "the chart of a startup or shutdown"):
            row: Section = {"id": sequence.name, "chart": None, "good": None, "table": None}
            column = None
            if failure or facts.is_faulty_sequence(rows[sequence.name]):
                column = tables.fill_column(sequence)
                row["good"] = next((good.name for good in tables.choose_comparisons(sequence).good), None)
                row["table"] = find_table(tables, cast("Report", report), sequence)
            yield row | {"chart": build_sequence_chart(store, rows[sequence.name], column, failure, units)}
