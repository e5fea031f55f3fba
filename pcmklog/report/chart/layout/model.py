"""The parts of a chart that has been laid out.  `x`, `left` and `right` are percentages of the time axis."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from pcmklog.report.blocks.model import Text
from pcmklog.report.chart.layout.measure import Font, measure_text
from pcmklog.report.chart.layout.names import NameShortener
from pcmklog.report.chart.layout.scale import ChartScale
from pcmklog.report.chart.types import BarKind

ROW_HEIGHT, HEAD_HEIGHT, CALLOUT_HEIGHT, LANE_PADDING = 24, 28, 30, 5  # pixels
MARK_RADIUS = 12  # with the ring that separates a mark from its background
MIN_BAR_WIDTH = 3
CALLOUT_PADDING = 10
SAME_MOMENT_MS = 1000  # a log can have whole seconds

Direction = Literal["up", "down", "left", "right"]
Alignment = Literal["start", "middle", "end"]


class PlacedBar(NamedTuple):
    """A bar, cut to the chart.  Its times are milliseconds since 1970, and `colour` is 0 for grey."""

    kind: BarKind
    left: float
    right: float
    began: int
    ended: int
    labels: list[Text]
    colour: int
    place: str  # the file and the number of its log line
    is_fault: bool
    is_estimate: bool
    is_coarse: bool = False
    is_labelled: bool = True  # otherwise its labels are only for the tooltip


class PlacedBand(NamedTuple):
    """An outage."""

    left: float
    right: float
    is_estimate: bool


class Mark(NamedTuple):
    """A numbered event.  One that `is_outside` the period of the chart is drawn at its edge."""

    number: int
    x: float
    at: int
    node: str
    text: Text
    place: str
    is_fault: bool
    is_outside: bool


class Stem(NamedTuple):
    """A vertical part of an arrow, in pixels from the middle of its row."""

    x: float
    top: float
    bottom: float
    is_fault: bool


class Elbow(NamedTuple):
    """Half of the horizontal part of an arrow.  At `x` it turns and continues for `rise` pixels, down if positive."""

    x: float
    middle: float
    rise: float
    is_fault: bool


class Tip(NamedTuple):
    """The head of an arrow."""

    x: float
    y: float
    direction: Direction
    is_fault: bool


class Callout(NamedTuple):
    """The label of an arrow, which belongs on its horizontal part or next to it."""

    left: float
    right: float
    labels: list[Text]
    is_fault: bool


class Label(NamedTuple):
    """A text whose start, middle or end is `offset` pixels to the right of `x`."""

    text: Text
    x: float
    offset: float
    alignment: Alignment
    font: Font
    style: str  # the kind of the bar that it is in, or "beside", "callout" or "note"
    is_fault: bool = False
    colour: int = 0
    has_backdrop: bool = False  # it lies on a line or on hatching
    is_of_mark: bool = False  # it repeats the event of a mark, which an author can hide or reword

    def locate(self, width: float) -> tuple[float, float]:
        """Return its edges in pixels, on an axis of the given width."""
        length = measure_text(self.text, self.font) + 2 * CALLOUT_PADDING * (self.style == "callout")
        left = self.x * width / 100 + self.offset - length * {"start": 0, "middle": 0.5, "end": 1}[self.alignment]
        return left, left + length


@dataclass
class PlacedRow:
    """A row with all that is drawn in it.  One without a `key` only makes room for an arrow or a note."""

    key: str = ""
    kind: str = ""
    title: Text = ()
    remark: str = ""
    is_fault: bool = False
    is_head: bool = False
    is_grey: bool = False  # it belongs to a comparison
    has_side_labels: bool = False
    depth: int = 0
    height: int = ROW_HEIGHT
    note: Text = ()
    bars: list[PlacedBar] = field(default_factory=list)  # from back to front
    details: list[PlacedRow] = field(default_factory=list)
    marks: list[Mark] = field(default_factory=list)
    strokes: list[Stem | Elbow | Tip] = field(default_factory=list)
    callouts: list[Callout] = field(default_factory=list)

    def walk(self) -> Iterator[PlacedRow]:
        """Yield this row and all rows that a click shows below it."""
        yield self
        for detail in self.details:
            yield from detail.walk()


class PlacedLane(NamedTuple):
    """The rows of a service, a node, several nodes or a comparison."""

    kind: str
    node: str | None
    colour: int
    rows: list[PlacedRow]


class LegendEntry(NamedTuple):
    """A kind of bar and its meaning."""

    kind: str
    text: str


class ChartPlan(NamedTuple):
    """All of a chart's layout that does not depend on its width."""

    title: Text
    scale: ChartScale
    lanes: list[PlacedLane]
    bands: list[PlacedBand]
    legend: list[LegendEntry]
    names: NameShortener

    def list_rows(self) -> list[PlacedRow]:
        """Return the rows that are visible at first, from top to bottom."""
        return [row for lane in self.lanes for row in lane.rows]
