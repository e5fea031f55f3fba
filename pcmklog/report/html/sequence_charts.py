"""Render the charts of the startups and shutdowns.  Only a few are plain HTML; assets/sequences.js unpacks the rest."""

from collections.abc import Iterator, Sequence
from typing import cast

from markupsafe import Markup

from pcmklog.report import facts
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.types import Chart
from pcmklog.report.data.step_table.types import StepTable
from pcmklog.report.html.chart import render_chart
from pcmklog.report.html.document import format_blocks
from pcmklog.report.html.packed_accounts import AccountPacker
from pcmklog.report.parts.step_table import make_table, write_table
from pcmklog.report.sequences.timing import TimedSequence

MAX_PLAIN = 4  # charts that need no script


class SequenceCharts:
    """The charts and step tables of the sequences on a page.  A JSON report has none."""

    def __init__(self, writer: Writer, walks: Sequence[TimedSequence]) -> None:
        self._writer = writer
        self._rows = {row["id"]: row for row in facts.get_rows(writer.report, "sequence_charts")}
        self._ranked = [walk.sequence.get("id") for walk in _rank_walks(writer, walks)]

    @property
    def first(self) -> str | None:
        """The id of the sequence that is shown until the reader chooses another."""
        return next(iter(self._ranked), None)

    def find_good(self, name: str | None) -> str | None:
        """Return the id of a good sequence on the page with which a faulty one can be compared."""
        good: str | None = self._rows.get(name, {}).get("good")
        return good if good in self._ranked else None

    def render_table(self, name: str | None) -> Markup:
        """Return the step table of a faulty sequence, with its comparisons."""
        table = self._rows.get(name, {}).get("table")
        return format_blocks(write_table(self._writer, table)) if table else Markup("")

    def list_tables_of_all(self) -> Iterator[tuple[list[str], Markup]]:
        """Yield the table of all startups and that of all shutdowns, each with the ids of its columns."""
        for table in cast("Sequence[StepTable]", facts.get_rows(self._writer.report, "step_tables")):
            names = [column["sequences"][0] for column in table["columns"]]
            yield names, format_blocks([make_table(self._writer, table)])

    def render(self, name: str | None) -> Markup:
        """Return the chart of a sequence, or an element from which a script unpacks it."""
        chart = self._rows.get(name, {}).get("chart")
        if not chart:
            return Markup("")
        markup = render_chart(self._writer, chart, [], key=str(name))
        if name in self._ranked[:MAX_PLAIN]:
            return markup
        return Markup('<div data-packed="{}"></div>').format(AccountPacker().pack(markup))


def render_cluster_chart(writer: Writer) -> Markup:
    """Return the chart of a report without an incident; nothing if the report has none."""
    chart = cast("Chart | None", writer.report.get("cluster_chart"))
    return render_chart(writer, chart, [], key="cluster") if chart else Markup("")


def _rank_walks(writer: Writer, walks: Sequence[TimedSequence]) -> list[TimedSequence]:
    """Return the sequences of incidents first, then the other faulty ones, and then the latest startups."""
    waterfalls = (incident.get("waterfall") for incident in writer.postmortem["incidents"])
    failing = [waterfall["failing"]["id"] for waterfall in waterfalls if waterfall]

    def rank(walk: TimedSequence) -> tuple[int, bool, bool]:
        name = walk.sequence.get("id")
        urgency = failing.index(name) if name in failing else len(failing)
        return urgency, walk.well, walk.well and walk.sequence.get("kind") != "startup"

    latest_first = [walk for walk in reversed(walks) if walk.well]
    return sorted([*(walk for walk in walks if not walk.well), *latest_first], key=rank)
