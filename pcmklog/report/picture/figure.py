"""The chart of the whole bundle as a plotly figure for a notebook.  The page's Timeline tab shows the same data."""

from collections.abc import Iterator
from html import escape
from typing import Any

import plotly.graph_objects as go

from pcmklog.report import use_report_zone
from pcmklog.report.data.types import Report
from pcmklog.report.picture.palette import paint
from pcmklog.report.picture.plot_data import PlotBar, PlotData, build_plot_data, limit_findings
from pcmklog.report.picture.styles import BARS, SEVERITY, TICKS

SYMBOLS = {"critical": "x", "error": "square", "warning": "triangle-up", "info": "circle"}
TICK_SYMBOLS = {"fenced": "triangle-down", "unfenced": "x"}
THICKNESS, LINE_THICKNESS = 0.7, 0.15  # of a row
ROW, MARGIN = 20, 110  # pixels
UNDRAWN = frozenset({"name", "lines"})
Rows = dict[int, int]  # by the index of a lane


def plot_timeline(report: Report) -> go.Figure:
    """Return the timeline as a plotly figure, which is empty if nothing in the report has a time.

    Times are UTC on the cluster's common clock.  Hover texts are escaped, because plotly reads a kind of HTML.
    The `customdata` of a finding is its id.
    """
    with use_report_zone(report):
        data = build_plot_data(report)
    if data is None:
        return go.Figure()
    data = limit_findings(data)
    drawn = (place for place, lane in enumerate(data["lanes"]) if lane["kind"] not in UNDRAWN)
    rows = {place: row for row, place in enumerate(drawn)}
    traces = [*_draw_bars(data, rows), *_draw_ticks(data, rows), *_draw_findings(data, rows)]
    return go.Figure(data=traces, layout=_build_layout(data, rows))


def _draw_bars(data: PlotData, rows: Rows) -> Iterator[go.Bar]:
    for key, look in BARS.items():
        bars: list[PlotBar] = [bar for bar in data["bars"] if bar.look == key]
        if bars:
            yield go.Bar(
                name=look.words,
                orientation="h",
                base=[bar.since for bar in bars],
                x=[max(bar.until - bar.since, 1) for bar in bars],
                y=[rows[bar.lane] for bar in bars],
                width=LINE_THICKNESS if key == "running" else THICKNESS,
                marker={
                    "color": [paint(look.fill, bar.colour) for bar in bars],
                    "pattern": {"shape": look.hatch, "solidity": 0.25},
                    "line": {"color": [paint(look.outline or look.fill, bar.colour) for bar in bars], "width": 1},
                },
                hovertext=[_write_tooltip(*bar.labels[:1], bar.place) for bar in bars],
                hoverinfo="text",
            )


def _draw_ticks(data: PlotData, rows: Rows) -> Iterator[go.Scatter]:
    for key, look in TICKS.items():
        ticks: list[PlotBar] = [bar for bar in data["bars"] if bar.look == key]
        if ticks:
            yield go.Scatter(
                name=look.words,
                mode="markers",
                x=[tick.since for tick in ticks],
                y=[rows[tick.lane] for tick in ticks],
                marker={
                    "symbol": TICK_SYMBOLS.get(key, "line-ns-open"),
                    "size": 10,
                    "color": [paint(look.fill, tick.colour) for tick in ticks],
                },
                hovertext=[_write_tooltip(*tick.labels[:1], tick.place) for tick in ticks],
                hoverinfo="text",
            )


def _draw_findings(data: PlotData, rows: Rows) -> Iterator[go.Scatter]:
    for severity, look in reversed(SEVERITY.items()):
        found = [one for one in data["findings"] if one["severity"] == severity]
        if found:
            yield go.Scatter(
                name=look.words,
                mode="markers+text",
                x=[one["at"] for one in found],
                y=[rows[one["lane"]] for one in found],
                text=[f"f{one['number']}" for one in found],
                textposition="middle right",
                marker={"symbol": SYMBOLS[severity], "size": 12, "color": look.colour},
                hovertext=[
                    _write_tooltip(f"{one['code']} {one['where']}", one["title"], one["message"]) for one in found
                ],
                hoverinfo="text",
                customdata=[one["id"] for one in found],
            )


def _build_layout(data: PlotData, rows: Rows) -> dict[str, Any]:
    names = [*(node["name"] for node in data["nodes"]), "cluster"]  # the lanes of the cluster have the node -1
    lanes = (data["lanes"][place] for place in rows)
    return {
        "height": MARGIN + ROW * len(rows),
        "plot_bgcolor": paint("surface"),
        "barmode": "overlay",
        "hovermode": "closest",
        "xaxis": {"type": "date", "range": data["near"] or data["all"], "hoverformat": "%Y-%m-%d %H:%M:%S.%3f"},
        "yaxis": {
            "range": [len(rows) - 0.5, -0.5],
            "tickvals": [*rows.values()],
            "ticktext": [escape(f"{names[lane['node']]} {lane['label']}") for lane in lanes],
            "automargin": True,
        },
    }


def _write_tooltip(*lines: str) -> str:
    return "<br>".join(escape(line) for line in lines if line)
