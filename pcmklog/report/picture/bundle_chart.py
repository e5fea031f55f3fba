"""Draw the chart of a whole bundle as shapes, in the style of an incident's chart and with the marks of findings."""

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.model import GRAVE
from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.colours import assign_node_colours
from pcmklog.report.chart.layout.labels import SOLIDS, measure_names
from pcmklog.report.chart.layout.model import ChartPlan, PlacedBar, PlacedRow
from pcmklog.report.chart.layout.plan import flatten_pieces, plan_chart
from pcmklog.report.chart.types import Bar, Chart, Lane, Row
from pcmklog.report.data.types import Report
from pcmklog.report.picture.chart import MARGIN, MAX_NAMES, build_chart_scene
from pcmklog.report.picture.findings import FindingMark, list_finding_marks
from pcmklog.report.picture.palette import COLOURS
from pcmklog.report.picture.shapes import WIDTH, Box, Polyline, Scene, Shape, TextLabel
from pcmklog.report.picture.styles import SEVERITY

FINDINGS = "findings "  # the beginning of the key of a row with findings
LEVEL_HEIGHT, MAX_LEVELS = 22, 3  # of marks in one row; one more level counts the rest
MARK_WIDTH, MARK_DISTANCE = 26, 28  # pixels
KEY = {"error": "Critical or error", "warning": "Warning", "info": "Info"}
KEY_HEIGHT, KEY_WIDTH = 22, 130  # pixels
MAX_LISTED = 60  # findings in the tooltip of a shared mark
MAX_LABELLED = 80  # bars of a row


class _Stack(NamedTuple):
    """The findings of one row, each with its level."""

    marks: list[tuple[FindingMark, int]]

    @property
    def height(self) -> int:
        return LEVEL_HEIGHT * (1 + max((level for _, level in self.marks), default=0))


def build_bundle_scene(report: Report, chart: Chart | None, *, has_all_nodes: bool = True) -> Scene:
    """Return the drawing of a bundle's chart.  Unless it `has_all_nodes`, findings of other nodes are left out."""
    headline = flatten_pieces(plain(_format_title(report)))
    if chart is None:
        notice = TextLabel(MARGIN, 20, "The report has no events with a time, so there is no timeline.")
        return Scene(WIDTH, 40, _format_title(report), [notice])
    groups = _group_findings(list_finding_marks(report), chart, has_all_nodes=has_all_nodes)
    plan = plan_chart(Writer(report, "engineer"), _add_rows(chart, groups), [], assign_node_colours(report))
    width = WIDTH - measure_names(plan, MAX_NAMES) - MARGIN
    stacks = {}
    for row in plan.list_rows():
        if row.key in groups:
            stacks[row.key] = _stack_marks(groups[row.key], plan, width)
            row.bars, row.height = [], stacks[row.key].height
        else:
            # A short outage or a failure must not disappear behind the tick of another event.
            row.bars = sorted(
                _thin_bars(row.bars, width), key=lambda bar: (bar.kind in SOLIDS, bar.kind in SOLIDS and bar.is_fault)
            )

    def draw_findings(row: PlacedRow, y: float, place: Callable[[float], float]) -> Iterable[Shape]:
        if row.key not in stacks:
            return ()
        return _draw_stack(stacks[row.key], y - row.height / 2, lambda at: place(plan.scale.place(at)))

    dates = dict.fromkeys(wording.format_timestamp(chart[edge])[:10] for edge in ("began", "ended"))
    plan = plan._replace(title=plain(f"Timeline, {' to '.join(dates)}"))
    scene = build_chart_scene(plan, headline, draw_findings)
    if groups:
        scene.shapes += _draw_key(scene.height)
        scene.height += KEY_HEIGHT
    return scene


def _format_title(report: Report) -> str:
    """Return the bundle's name and the report's result."""
    name = str(facts.get_section(report, "bundle").get("name") or "cluster")
    return wording.flatten_text(f"{name}: {facts.get_section(report, 'postmortem').get('result', 'No result')}")


def _group_findings(marks: Iterable[FindingMark], chart: Chart, *, has_all_nodes: bool) -> dict[str, list[FindingMark]]:
    """Return the findings in the chart by the keys of their rows.  Those without a node's lane share a row."""
    nodes = {lane["node"] for lane in chart["lanes"] if lane["node"]}
    since, until = (wording.require_epoch_ms(chart[edge]) for edge in ("began", "ended"))
    groups: dict[str, list[FindingMark]] = {}
    for mark in marks:
        own = [mark.node] if mark.node else mark.nodes
        is_wanted = has_all_nodes or not own or not nodes.isdisjoint(own)
        if is_wanted and since <= mark.at <= until:
            groups.setdefault(f"{FINDINGS}{mark.node if mark.node in nodes else ''}", []).append(mark)
    return groups


def _add_rows(chart: Chart, groups: dict[str, list[FindingMark]]) -> Chart:
    """Return the chart with rows for the findings, and without the details that a picture cannot expand.

    The rows have ticks, which keep the time axis from being folded at the findings.
    """

    def list_finding_rows(key: str) -> list[Row]:
        times = [wording.format_epoch_ms(mark.at) for mark in groups.get(key, ())]
        bars: list[Bar] = [
            {"kind": "event", "began": at, "ended": at, "labels": [], "node": None, "line": None} for at in times
        ]
        row: Row = {
            "key": key,
            "kind": "administration",
            "title": ["Findings"],
            "remark": "",
            "is_fault": False,
            "bars": bars,
        }
        return [row] if bars else []

    lanes: list[Lane] = [{"kind": "others", "node": None, "note": [], "rows": list_finding_rows(FINDINGS)}]
    for lane in chart["lanes"]:
        findings = list_finding_rows(f"{FINDINGS}{lane['node']}") if lane["node"] else []
        lanes.append(lane | {"rows": [*(row | {"details": []} for row in lane["rows"]), *findings]})
    return {**chart, "lanes": lanes}


def _thin_bars(bars: Sequence[PlacedBar], width: float) -> list[PlacedBar]:
    """Return the bars of a row.  If it is crowded, only wide bars are labelled, and none hides an identical one."""
    if len(bars) <= MAX_LABELLED:
        return [*bars]
    visible: dict[Hashable, PlacedBar] = {}
    for bar in bars:
        left, right = round(bar.left * width / 100), round(bar.right * width / 100)
        is_labelled = bar.is_labelled and right - left >= width / MAX_LABELLED
        visible.setdefault((bar.kind, bar.is_fault, bar.colour, left, right), bar._replace(is_labelled=is_labelled))
    return [*visible.values()]


def _stack_marks(marks: Iterable[FindingMark], plan: ChartPlan, width: float) -> _Stack:
    """Put each finding on the first level where it covers no other.  The most severe ones come first."""
    taken: list[list[float]] = [[] for _ in range(MAX_LEVELS)]
    stack = _Stack([])
    for mark in marks:
        x = plan.scale.place(mark.at) * width / 100
        free = (level for level, own in enumerate(taken) if all(abs(x - other) >= MARK_DISTANCE for other in own))
        level = next(free, MAX_LEVELS)
        if level < MAX_LEVELS:
            taken[level].append(x)
        stack.marks.append((mark, level))
    return stack


def _draw_stack(stack: _Stack, top: float, locate: Callable[[int], float]) -> Iterator[Shape]:
    placed = [(mark, top + (level + 0.5) * LEVEL_HEIGHT) for mark, level in stack.marks if level < MAX_LEVELS]
    for mark, y in placed:
        if (end := locate(mark.until)) > locate(mark.at):
            yield Polyline(((locate(mark.at), y), (end, y)), SEVERITY[mark.severity].colour, 2)
    for mark, y in placed:
        yield from _draw_mark(mark, locate(mark.at), y)
    x, y = -MARK_DISTANCE * 1.0, top + (MAX_LEVELS + 0.5) * LEVEL_HEIGHT
    crowds: dict[float, list[FindingMark]] = {}
    for mark in sorted((mark for mark, level in stack.marks if level == MAX_LEVELS), key=lambda mark: mark.at):
        if locate(mark.at) - x >= MARK_DISTANCE:
            x = locate(mark.at)
        crowds.setdefault(x, []).append(mark)
    for x, crowd in crowds.items():
        yield from _draw_mark(crowd[0], x, y) if len(crowd) == 1 else _draw_crowd(crowd, x, y)


def _make_box(severity: str, x: float, y: float) -> Box:
    return Box(
        x - MARK_WIDTH / 2, y - 8, MARK_WIDTH, 16, SEVERITY[severity].colour, radius=2 if severity in GRAVE else 8
    )


def _draw_key(top: float) -> Iterator[Shape]:
    """Yield the key to the marks of the findings."""
    y = top + 6
    yield Box(0, top - 1, WIDTH, KEY_HEIGHT + 1, COLOURS["surface"])
    yield TextLabel(MARGIN, y, "Severity of findings", 11, COLOURS["ink-3"])
    for place, (severity, words) in enumerate(KEY.items(), 1):
        x = MARGIN + place * KEY_WIDTH
        yield _make_box(severity, x, y)
        yield TextLabel(x + MARK_WIDTH - 6, y, words, 11, COLOURS["ink-3"])


def _draw_mark(mark: FindingMark, x: float, y: float) -> Iterator[Shape]:
    """Yield the number of a finding.  A first fault has a dark outline."""
    time = wording.format_timestamp(wording.format_epoch_ms(mark.at))
    tooltip = f"f{mark.number} {mark.severity} {mark.code} {mark.where}\n{time}\n{mark.title}"
    yield _make_box(mark.severity, x, y)._replace(told=tooltip, outline=COLOURS["ink"] if mark.rank else "")
    yield TextLabel(x, y, f"f{mark.number}", 9, COLOURS["on-solid"], "middle", bold=True)


def _draw_crowd(marks: Sequence[FindingMark], x: float, y: float) -> Iterator[Shape]:
    numbers = ", ".join(f"f{mark.number}" for mark in marks[:MAX_LISTED])
    tooltip = f"{len(marks)} more findings: {numbers}"
    yield Box(x - MARK_WIDTH / 2, y - 8, MARK_WIDTH, 16, COLOURS["line"], told=tooltip, radius=2)
    yield TextLabel(x, y, f"+{len(marks)}", 9, COLOURS["ink"], "middle")
