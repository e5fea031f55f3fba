"""Flatten the chart of a whole bundle for Plotly, which draws it in the page's Timeline tab and in a notebook.

This module chooses no events.  Its texts are plain, so whoever draws them has to escape them.  Times are milliseconds
since 1970.  Lanes and nodes are identified by their index, and the whole cluster is the node -1.
"""

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from pcmklog.common.text_fit import shorten
from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.colours import assign_node_colours
from pcmklog.report.chart.layout.plan import flatten_pieces
from pcmklog.report.chart.types import Bar, Chart, Row
from pcmklog.report.data.types import Report
from pcmklog.report.narrative.types import Prose
from pcmklog.report.picture.findings import MAX_TEXT, FindingMark, find_focus_range, list_finding_marks
from pcmklog.report.picture.styles import FAMILIES, LOOKS, choose_look

PlotData = dict[str, Any]
CLUSTER = -1
MAX_FINDINGS = 2000
MARGIN_MS = 1000
HEIGHTS = {"name": 24, "findings": 24, "service": 22, "membership": 22, "lines": 22}  # pixels
ROW_HEIGHT = 18


class PlotLane(NamedTuple):
    """A row of the chart, the heading of some rows (`name`), a lane of `findings`, or the density of `lines`."""

    node: int
    kind: str
    label: str
    faulty: bool
    height: int


class PlotBar(NamedTuple):
    """A bar, or the tick of an entry of the timeline if `entry` is its kind.  The longest label comes first."""

    lane: int
    since: int
    until: int
    look: str
    colour: int
    labels: list[str]
    place: str
    entry: str
    is_estimate: bool
    is_coarse: bool


def build_plot_data(report: Report) -> PlotData | None:
    """Return the lanes, bars, ticks and findings of a report; None if nothing has a time."""
    chart: Chart | None = report.get("bundle_chart")
    findings = list_finding_marks(report)
    times = [at for mark in findings for at in (mark.at - MARGIN_MS, mark.at + MARGIN_MS)]
    times += (wording.require_epoch_ms(chart[edge]) for edge in ("began", "ended")) if chart else ()
    if not times:
        return None
    plot = _Plot(report, chart, findings)
    near = find_focus_range(findings)
    return {
        "all": [min(times), max(times)],
        "near": (max(near[0], min(times)), min(near[1], max(times))) if near else None,  # no margin outside the logs
        "nodes": [
            {"name": wording.flatten_text(name), "note": _list_versions(report, name), "colour": plot.get_colour(name)}
            for name in plot.nodes
        ],
        "lanes": [lane._asdict() for lane in plot.lanes],
        "order": [*LOOKS],
        "looks": {key: look._asdict() for key, look in LOOKS.items()},
        "families": {code: FAMILIES.get(code, "") for code in sorted({mark.family for mark in findings})},
        "bars": plot.bars,
        "findings": [*map(plot.place_finding, findings)],
        "density": [*map(plot.place_density, facts.get_rows(report, "density"))],
    }


def limit_findings(data: PlotData, most: int = MAX_FINDINGS) -> PlotData:
    """Return the data with only the most severe findings.  `findings_left_out` counts the others."""
    return data | {"findings": data["findings"][:most], "findings_left_out": len(data["findings"][most:])}


def list_ticks(data: PlotData) -> list[PlotBar]:
    """Return the ticks of the timeline's entries in order of time."""
    return sorted((bar for bar in data["bars"] if bar.entry), key=lambda bar: bar.since)


def _list_versions(report: Report, name: str) -> str:
    row = next((row for row in facts.get_rows(report, "nodes") if str(row.get("name")) == name), {})
    versions = facts.get_section(row, "versions")
    known = [f"{key} {versions[key]}" for key in ("cman", "corosync", "pacemaker") if versions.get(key)]
    return wording.flatten_text(" · ".join(known))


def _list_shown_rows(rows: Sequence[Row]) -> Iterator[Row]:
    """Yield the rows of a node, then its single daemons, and then its resources.

    A daemon with an unusual end is both a row and a detail of another row, but it needs only one lane.
    """
    details = [detail for row in reversed(rows) for detail in row.get("details", ())]
    daemons = [row for row in details if row["kind"] == "daemon"]
    own = [row for row in rows if row["kind"] != "daemon" or not daemons]
    yield from (row for row in own if row["kind"] not in ("fencing", "administration"))
    yield from details
    yield from (row for row in own if row["kind"] in ("fencing", "administration"))


class _Plot:
    """Collects the lanes from top to bottom, with their bars."""

    def __init__(self, report: Report, chart: Chart | None, findings: Sequence[FindingMark]) -> None:
        self._writer, self._colours = Writer(report, "engineer"), assign_node_colours(report)
        self.lanes: list[PlotLane] = []
        self.bars: list[PlotBar] = []
        self._finding_lanes: dict[str | None, int] = {}
        lanes = chart["lanes"] if chart else []
        node_rows = {lane["node"]: lane["rows"] for lane in lanes if lane["node"]}
        owners = dict.fromkeys(mark.node for mark in findings)
        self.nodes = {name: place for place, name in enumerate(dict.fromkeys(filter(None, (*node_rows, *owners))))}
        cluster_rows = [row for lane in lanes if not lane["node"] for row in lane["rows"]]
        if cluster_rows or None in owners:
            self._add_section(None, cluster_rows, has_findings=None in owners)
        for name in self.nodes:
            self._add_section(name, node_rows.get(name, []), has_findings=name in owners)
        self._add_density_lanes(report)

    def get_colour(self, node: str | None) -> int:
        """Return the number of a node's colour, or 0 for grey."""
        return self._colours.get(node or "", 0)

    def place_finding(self, mark: FindingMark) -> dict[str, Any]:
        """Return a finding with the index of its lane and those of its nodes."""
        nodes = [self.nodes[name] for name in mark.nodes if name in self.nodes]
        return mark._asdict() | {"lane": self._finding_lanes[mark.node], "nodes": nodes}

    def place_density(self, strip: facts.Row) -> dict[str, Any]:
        """Return a strip of the key `density` with the indexes of its nodes."""
        rows = (row for row in facts.get_rows(strip, "nodes") if row["node"] in self.nodes)
        nodes = [[self.nodes[row["node"]], row["lines"]] for row in rows]
        return {"began": wording.require_epoch_ms(strip["began"]), "step": strip["step"] * 1000, "nodes": nodes}

    def _add_lane(self, node: int, kind: str, label: str, *, is_faulty: bool = False) -> int:
        height = HEIGHTS.get(kind, ROW_HEIGHT)
        self.lanes.append(PlotLane(node, kind, wording.flatten_text(label), is_faulty, height))
        return len(self.lanes) - 1

    def _add_section(self, name: str | None, rows: Sequence[Row], *, has_findings: bool) -> None:
        node = CLUSTER if name is None else self.nodes[name]
        self._add_lane(node, "name", name or "Cluster and services")
        for row in _list_shown_rows(rows):
            label = "Membership" if row["kind"] == "membership" else self._spell(row["title"])
            lane = self._add_lane(node, row["kind"], label, is_faulty=row["is_fault"])
            self.bars += (self._place_bar(lane, bar) for bar in row["bars"])
        if has_findings:
            self._finding_lanes[name] = self._add_lane(node, "findings", "Findings")

    def _add_density_lanes(self, report: Report) -> None:
        logged = {row["node"] for strip in facts.get_rows(report, "density") for row in strip["nodes"]}
        if names := [name for name in self.nodes if name in logged]:
            self._add_lane(CLUSTER, "name", "Recognised lines (errors in red)")
            for name in names:
                self._add_lane(self.nodes[name], "lines", name)

    def _spell(self, prose: Prose) -> str:
        return shorten(spell_plainly(flatten_pieces(self._writer.resolve(prose))), MAX_TEXT)

    def _place_bar(self, lane: int, bar: Bar) -> PlotBar:
        since = wording.require_epoch_ms(bar["began"])
        return PlotBar(
            lane=lane,
            since=since,
            until=max(since, wording.require_epoch_ms(bar["ended"])),
            look=choose_look(bar),
            colour=self.get_colour(bar["node"]),
            labels=[*map(self._spell, bar["labels"])],
            place=wording.escape_controls(facts.format_location(bar["line"])) if bar["line"] else "",
            entry=bar.get("entry", ""),
            is_estimate=bar.get("is_estimate", False),
            is_coarse=bar.get("is_coarse", False),
        )
