"""Draw the chart of an incident as shapes, for an SVG or PNG file.  The HTML report shows the same layout."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import groupby
from math import cos, pi, sin
from typing import NamedTuple

from pcmklog.report import wording
from pcmklog.report.blocks.model import Piece, Text, plain, spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.chart.colours import assign_node_colours
from pcmklog.report.chart.layout.axis import list_axis_labels
from pcmklog.report.chart.layout.labels import fit_name, fit_row, get_name_font, measure_indent, measure_names
from pcmklog.report.chart.layout.measure import SMALL, Font, is_code, measure_text, shorten_text, wrap_text
from pcmklog.report.chart.layout.model import (
    LANE_PADDING,
    MIN_BAR_WIDTH,
    ChartPlan,
    Elbow,
    Label,
    Mark,
    PlacedBar,
    PlacedLane,
    PlacedRow,
    Stem,
    Tip,
)
from pcmklog.report.chart.layout.plan import flatten_pieces, plan_chart
from pcmklog.report.chart.layout.tooltips import describe_bar, describe_mark
from pcmklog.report.data.types import Report
from pcmklog.report.facts import list_internal_errors
from pcmklog.report.parts.account import Account, list_accounts
from pcmklog.report.parts.customer_steps import adapt_report
from pcmklog.report.picture.palette import COLOURS, mix
from pcmklog.report.picture.shapes import WIDTH, Box, Circle, Polyline, Scene, Shape, TextLabel, TextRun

MARGIN, MAX_NAMES, AXIS_HEIGHT, LINE_HEIGHT = 18, 220, 24, 24  # pixels
HEADLINE, TITLE, BODY = Font(17, is_bold=True), Font(13, is_bold=True), Font(12)
MAX_HEADLINE_LINES, MAX_EVENT_LINES = 3, 2
CORNER_RADIUS, TIP_LENGTH, ARROW_WIDTH = 8, 5, 1.75
TIP_VECTORS = {"up": (0, -1), "down": (0, 1), "left": (-1, 0), "right": (1, 0)}

Decorator = Callable[[PlacedRow, float, Callable[[float], float]], Iterable[Shape]]
"""Returns further shapes for a row, given its vertical middle and a function from percent to pixels."""


def find_charted_incident(report: Report) -> Account | None:
    """Return the most urgent incident that has a chart, in the words for a customer."""
    if not any(incident.get("chart") for incident in report.get("postmortem", {}).get("incidents", ())):
        return None
    accounts = list_accounts(Writer(adapt_report(report), "customer"))
    return next(account for account in accounts if account.incident.get("chart"))


def build_incident_scene(account: Account) -> Scene:
    """Return the headline of an incident, its chart, and the list of its numbered events."""
    writer, chart = account.writer, account.incident.get("chart")
    assert chart
    plan = plan_chart(writer, chart, account.list_events(), assign_node_colours(writer.report))
    warning = plain("Analysis incomplete: " if list_internal_errors(writer.report) else "")
    return build_chart_scene(plan, flatten_pieces([*warning, *account.title]))


def build_chart_scene(plan: ChartPlan, headline: Text, decorate: Decorator | None = None) -> Scene:
    """Return a chart below a headline.  The rows that a click would show are omitted."""
    return _Painter(plan, decorate).paint(headline)


def _write(x: float, y: float, text: Text, font: Font, colour: str, anchor: str = "start") -> TextLabel:
    runs = tuple(TextRun("".join(one.text for one in pieces), is_name) for is_name, pieces in groupby(text, is_code))
    return TextLabel(x, y, spell_plainly(text), font.size, colour, anchor, font.is_bold, runs)


def _draw_line(start: tuple[float, float], end: tuple[float, float], colour: str, *, dash: bool = False) -> Polyline:
    return Polyline((start, end), colour, dash=dash)


def _draw_mark(mark: Mark, x: float, y: float) -> Iterator[Shape]:
    fill, outline, ink = ("fault", "fault", "on-solid") if mark.is_fault else ("surface", "ink-2", "ink")
    yield Circle(x, y, 12, COLOURS["surface"], COLOURS["surface"])
    yield Circle(x, y, 9.5, COLOURS[fill], COLOURS[outline], 1.5, describe_mark(mark))
    yield TextLabel(x, y, str(mark.number), SMALL.size, COLOURS[ink], "middle", bold=True)


class _Painter:
    """Collects the shapes of a chart from top to bottom."""

    def __init__(self, plan: ChartPlan, decorate: Decorator | None) -> None:
        self._plan, self._decorate = plan, decorate
        self._left = measure_names(plan, MAX_NAMES)
        self._width = WIDTH - self._left - MARGIN
        self._y = 12.0
        self._back: list[Shape] = []  # the bars that a fold makes pale
        self._front: list[Shape] = []

    def paint(self, headline: Text) -> Scene:
        for line in wrap_text(headline, HEADLINE, WIDTH - 2 * MARGIN, MAX_HEADLINE_LINES):
            self._front.append(_write(MARGIN, self._advance(LINE_HEIGHT), line, HEADLINE, COLOURS["ink"]))
        self._paint_caption(self._advance(32))
        self._y += AXIS_HEIGHT
        top = self._y
        for lane in self._plan.lanes:
            self._paint_lane(lane)
        ground, folds = [*self._draw_axis(top, self._y)], [*self._draw_folds(top, self._y)]
        self._front.append(_draw_line((0, self._y), (WIDTH, self._y), COLOURS["line"]))
        self._paint_events()
        height = round(self._y) + 10
        paper = Box(0, 0, WIDTH, height, COLOURS["surface"])
        shapes = [paper, *ground, *self._back, *folds, *self._front]
        return Scene(WIDTH, height, spell_plainly(headline), shapes)

    def _advance(self, height: float) -> float:
        """Reserve some height, and return its middle."""
        self._y += height
        return self._y - height / 2

    def _place(self, x: float) -> float:
        return self._left + x * self._width / 100

    def _paint_caption(self, y: float) -> None:
        x = float(WIDTH)
        for entry in reversed([entry for entry in self._plan.legend if entry.kind != "outside"]):
            x -= measure_text(plain(entry.text), SMALL) + 42
            sample = _choose_bar_style(entry.kind, 0, is_fault=entry.kind == "fault")
            width = MIN_BAR_WIDTH if entry.kind == "event" else 18
            self._front.append(sample.draw(x + 18 - width, y, width, 11))
            self._front.append(_write(x + 24, y, plain(entry.text), SMALL, COLOURS["ink-3"]))
        title = shorten_text(self._plan.title, TITLE, x - 2 * MARGIN)
        self._front.append(_write(MARGIN, y, title, TITLE, COLOURS["ink-2"]))

    def _draw_axis(self, top: float, bottom: float) -> Iterator[Shape]:
        y = top - AXIS_HEIGHT / 2
        zone = shorten_text(plain(f"Time ({wording.get_zone_name()})"), SMALL, self._left - MARGIN - 4)
        yield _write(MARGIN, y, zone, SMALL, COLOURS["ink-3"])
        for label in list_axis_labels(self._plan.scale, self._width):
            x = self._place(label.x)
            yield _write(x, y, plain(label.text), SMALL, COLOURS["ink-3"], "middle")
            if label.at is not None:
                yield _draw_line((x, top), (x, bottom), COLOURS["grid"])
        edge = mix("fault", 0.32, "surface")
        for band in self._plan.bands:
            left, right = self._place(band.left), self._place(band.right)
            yield Box(left, top, right - left, bottom - top, COLOURS["fault-soft"])
            yield _draw_line((left, top), (left, bottom), edge, dash=band.is_estimate)
            yield _draw_line((right, top), (right, bottom), edge)

    def _draw_folds(self, top: float, bottom: float) -> Iterator[Shape]:
        for fold in self._plan.scale.folds:
            left, right = self._place(fold.left), self._place(fold.right)
            yield Box(left, top, right - left, bottom - top, COLOURS["page"], opacity=0.8)
            yield from (_draw_line((x, top), (x, bottom), COLOURS["line"]) for x in (left, right))

    def _paint_lane(self, lane: PlacedLane) -> None:
        ground = COLOURS["page" if lane.kind == "comparison" else "surface"]
        if lane.kind == "comparison":
            self._back.append(Box(0, self._y, WIDTH, sum(row.height for row in lane.rows) + 2 * LANE_PADDING, ground))
        self._front.append(_draw_line((0, self._y), (WIDTH, self._y), COLOURS["line"]))
        self._y += LANE_PADDING
        for row in lane.rows:
            y = self._advance(row.height)
            fitted = fit_row(row, self._plan.scale, self._width)
            for bar in row.bars:
                layer = self._front if bar.kind in ("fault", "event") else self._back
                layer.append(self._draw_bar(bar, row, y))
            self._front += self._draw_name(lane, row, y)
            self._front += (self._draw_stroke(stroke, y) for stroke in row.strokes)
            self._front += (shape for label in fitted.labels for shape in self._draw_label(label, y, ground))
            self._front += (shape for mark in fitted.marks for shape in _draw_mark(mark, self._place(mark.x), y))
            if self._decorate:
                self._front += self._decorate(row, y, self._place)
        self._y += LANE_PADDING

    def _draw_name(self, lane: PlacedLane, row: PlacedRow, y: float) -> Iterator[Shape]:
        if row.is_head and lane.kind == "service":
            yield Circle(22, y, 5, COLOURS["surface"], COLOURS["ink"], 2.5)
        elif row.is_head:
            yield Box(17, y - 5, 10, 10, _get_node_colour(lane.colour), radius=3)
        title, remark = fit_name(row, self._left, self._plan.names)
        font, x = get_name_font(row), measure_indent(row)
        colour = "fault-ink" if row.is_fault else "ink" if font.is_bold else "ink-2"
        if title:
            yield _write(x, y, title, font, COLOURS[colour])
        if remark:
            yield _write(x + measure_text(title, font) + 7, y, plain(remark), SMALL, COLOURS["ink-3"])

    def _draw_bar(self, bar: PlacedBar, row: PlacedRow, y: float) -> Box:
        left = self._place(bar.left)
        height = 14 if bar.kind == "event" else 24 if row.kind == "service" else 20 if row.is_head else 18
        style = _choose_bar_style(bar.kind, bar.colour, is_fault=bar.is_fault)
        box = style.draw(left, y, max(self._place(bar.right) - left, MIN_BAR_WIDTH), height)
        return box._replace(told=describe_bar(bar, row, self._plan.scale))

    def _draw_stroke(self, stroke: Stem | Elbow | Tip, y: float) -> Polyline:
        x = self._place(stroke.x)
        points: Sequence[tuple[float, float]]
        if isinstance(stroke, Stem):
            points = [(x, y + stroke.top), (x, y + stroke.bottom)]
        elif isinstance(stroke, Tip):
            right, down = (TIP_LENGTH * part for part in TIP_VECTORS[stroke.direction])
            y += stroke.y
            points = [(x - right - down, y - down - right), (x, y), (x - right + down, y - down + right)]
        else:
            points = [*_round_corner(x, y, self._place(stroke.middle), stroke.rise)]
        return Polyline(tuple(points), COLOURS["fault" if stroke.is_fault else "edge"], ARROW_WIDTH)

    def _draw_label(self, label: Label, y: float, ground: str) -> Iterator[Shape]:
        left, right = (self._left + edge for edge in label.locate(self._width))
        if label.style == "callout":
            outline = COLOURS["fault"] if label.is_fault else ""
            yield Box(left, y - 10, right - left, 20, ground, radius=10, outline=outline)
        x = self._place(label.x) + label.offset
        text = _write(x, y, label.text, label.font, _choose_label_colour(label), label.alignment)
        yield text._replace(backdrop=ground) if label.has_backdrop else text

    def _paint_events(self) -> None:
        """List the marks, because an image has no timeline next to it."""
        marks = sorted(mark for row in self._plan.list_rows() for mark in row.marks)
        self._y += 8 * bool(marks)
        nodes = [self._plan.names.shorten_text([Piece(mark.node, "name")], BODY, MAX_NAMES) for mark in marks]
        nodes_width = max((measure_text(node, BODY) + 16 for node in nodes), default=0)
        for mark, node in zip(marks, nodes, strict=True):
            time = wording.format_timestamp(wording.format_epoch_ms(mark.at))[:19]
            self._front += _draw_mark(mark, MARGIN + 10, y := self._y + LINE_HEIGHT / 2)
            self._front.append(_write(MARGIN + 30, y, plain(time), BODY, COLOURS["ink-3"]))
            left = MARGIN + 46 + measure_text(plain(time), BODY)
            self._front.append(_write(left, y, node, BODY, COLOURS["ink-2"]))
            left += nodes_width
            for line in wrap_text(mark.text, BODY, WIDTH - left - MARGIN, MAX_EVENT_LINES) or [()]:
                self._front.append(_write(left, self._advance(LINE_HEIGHT), line, BODY, COLOURS["ink"]))


def _round_corner(x: float, y: float, start: float, rise: float) -> Iterator[tuple[float, float]]:
    """Yield the points of a line that runs from `start` to `x`, and then turns to continue for `rise` pixels."""
    radius = min(CORNER_RADIUS, abs(start - x), abs(rise))
    side, turn = (1 if start > x else -1), (1 if rise > 0 else -1)
    yield start, y
    for angle in (step * pi / 10 for step in range(6)):
        yield x + side * radius * (1 - sin(angle)), y + turn * radius * (1 - cos(angle))
    yield x, y + rise


class BarStyle(NamedTuple):
    """The look of one kind of bar."""

    fill: str
    outline: str = ""
    is_dashed: bool = False
    is_hatched: bool = False
    is_line: bool = False

    def draw(self, left: float, middle: float, width: float, height: float) -> Box:
        """Return a bar in this style."""
        if self.is_line:
            return Box(left, middle - 1, width, 2, self.fill)
        box = Box(left, middle - height / 2, width, height, self.fill, outline=self.outline, dash=self.is_dashed)
        return box._replace(is_hatched=True) if self.is_hatched else box._replace(radius=4)


def _name_colours(colour: int, *, is_fault: bool = False) -> tuple[str, str]:
    """Return the names of a node's strong and pale colours."""
    if is_fault:
        return "fault", "fault-soft"
    return (f"node-{colour}", f"fill-{colour}") if colour else ("ink-3", "line")


def _get_node_colour(colour: int) -> str:
    """Return the strong colour with a number, or grey for 0."""
    return COLOURS[_name_colours(colour)[0]]


def _choose_bar_style(kind: str, colour: int, *, is_fault: bool) -> BarStyle:
    """Return the style of a kind of bar in a node's colour."""
    strong, pale = _name_colours(colour, is_fault=is_fault)
    outline = mix(strong, 0.78, "surface")
    styles = {
        "running": BarStyle(outline, is_line=True),
        "state": BarStyle(mix(strong, 0.14, "surface") if is_fault else mix(pale, 0.45, "surface")),
        "operation": BarStyle(COLOURS[pale], outline),
        "waiting": BarStyle(COLOURS["surface"], COLOURS[strong], is_dashed=True),
        "planned": BarStyle(COLOURS["line"]),
        "silent": BarStyle(COLOURS["surface"], COLOURS["line"], is_hatched=True),
    }
    return styles.get(kind, BarStyle(COLOURS[strong]))


def _choose_label_colour(label: Label) -> str:
    """Return the colour of a text, which depends on what is behind it."""
    if label.is_fault:
        return COLOURS["on-solid" if label.style == "fault" else "fault-ink"]
    if label.style in ("state", "waiting", "operation"):
        return mix(_name_colours(label.colour)[0], 0.45 if label.style == "operation" else 0.88, "ink")
    return COLOURS["ink-3" if label.style in ("note", "callout") else "ink-2"]
