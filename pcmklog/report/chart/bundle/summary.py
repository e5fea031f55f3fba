"""Shorten the chart of a bundle for the top of a report without an incident, where it cannot be zoomed."""

from collections.abc import Sequence
from math import isfinite

from pcmklog.report.chart.types import Chart, Lane, Row, has_caption, list_rows
from pcmklog.timeline.phases.model import Frame
from pcmklog.words import format_iso

MAX_NODES, MAX_SERVICES = 16, 6
MAX_WITH_ALL_ROWS = 5  # nodes; with more, each has only its first row
MAX_BARS = 80  # in a row


def summarize_chart(chart: Chart, within: Frame) -> Chart | None:
    """Return the chart of a time range, or of its last part if too much happened; None if it would be empty.

    The times of a chart all have the same format, so they are compared as text.
    """
    began = max(chart["began"], format_iso(within.since) or "") if isfinite(within.since) else chart["began"]
    ended = min(chart["ended"], format_iso(within.until) or "") if isfinite(within.until) else chart["ended"]
    nodes = [lane for lane in chart["lanes"] if lane["kind"] == "node"]
    services = [lane for lane in chart["lanes"] if lane["kind"] == "service"]
    others = [lane for lane in chart["lanes"] if lane["kind"] == "others"]
    most_rows = None if len(nodes) <= MAX_WITH_ALL_ROWS else 1
    lanes = _cut_lanes([*services[:MAX_SERVICES], *others, *nodes[:MAX_NODES]], began, ended, most_rows)
    title = "Cluster activity"
    if since := _find_last_part(lanes):
        title += " in the last part of the logs"
        began = max(began, since)
        lanes = _cut_lanes(lanes, began, ended, most_rows)
    if not any(row["bars"] for lane in lanes for row in lane["rows"]):
        return None
    if len(nodes) > MAX_NODES:
        title += f" (the first {MAX_NODES} of {len(nodes)} nodes)"
    if len(services) > MAX_SERVICES:
        title += f" (the first {MAX_SERVICES} of {len(services)} services)"
    return chart | {"title": [title], "began": began, "ended": ended, "lanes": lanes}


def _find_last_part(lanes: Sequence[Lane]) -> str | None:
    """Return the time from which no row is crowded; None if no row is."""
    rows = (row for lane in lanes for row in list_rows(lane["rows"]) if len(row["bars"]) > MAX_BARS)
    return max((sorted(bar["began"] for bar in row["bars"])[-MAX_BARS] for row in rows), default=None)


def _cut_lanes(lanes: Sequence[Lane], began: str, ended: str, most_rows: int | None) -> list[Lane]:
    return [lane | {"rows": [_cut_row(row, began, ended) for row in lane["rows"][:most_rows]]} for lane in lanes]


def _cut_row(row: Row, began: str, ended: str) -> Row:
    """Return a row with the bars of a time range, and without the ticks that have no label of their own."""
    bars = [bar for bar in row["bars"] if bar["began"] <= ended and bar["ended"] >= began]
    cut: Row = row | {"bars": [bar for bar in bars if "entry" not in bar or has_caption(bar)]}
    if row["kind"] not in ("service", "membership"):
        cut["has_side_labels"] = True
    if "details" in row:
        cut["details"] = [_cut_row(detail, began, ended) for detail in row["details"]]
    return cut
