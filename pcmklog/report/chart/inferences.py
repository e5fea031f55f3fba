"""Separate what a chart infers about the cause from the facts that it shows."""

from pcmklog.report.chart.types import Chart, Lane, Row


def drop_inferences(chart: Chart) -> Chart:
    """Return a chart for an author's cause: without arrows, the good run and the suspected units."""
    lanes: list[Lane] = [
        {**lane, "rows": _drop_units(lane["rows"])} for lane in chart["lanes"] if lane["kind"] != "comparison"
    ]
    return {**chart, "lanes": lanes, "arrows": []}


def _drop_units(rows: list[Row]) -> list[Row]:
    return [row for row in rows if row["kind"] != "unit"]
