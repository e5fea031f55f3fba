"""The content of a chart, as the JSON report stores it.  It has times and words, but no positions or colours."""

from collections.abc import Iterator, Sequence
from typing import Literal, NotRequired, TypedDict

from pcmklog.report.narrative.types import Place, Prose

BarKind = Literal["state", "running", "operation", "waiting", "silent", "planned", "fault", "event"]
"""A wide pale band, a line, a box, dashes, hatching, a grey band, a red box, and a tick for a single moment."""
RowKind = Literal[
    "service", "membership", "host", "corosync", "pacemaker", "daemon", "unit", "resource", "fencing", "administration"
]
LaneKind = Literal["service", "node", "others", "comparison"]


class Bar(TypedDict):
    """A period in one row.  Times are in ISO 8601, and may lie outside the chart, which then cuts the bar."""

    kind: BarKind
    began: str
    ended: str
    labels: list[Prose]  # the longest first; the first that fits is drawn, and the longest is the tooltip
    node: str | None  # whose colour the bar has
    line: Place | None  # the log line that a click opens
    is_fault: NotRequired[bool]  # for a kind other than "fault": drawn in red
    is_estimate: NotRequired[bool]  # its beginning is not known exactly
    is_coarse: NotRequired[bool]  # its log has whole seconds, so a fraction only keeps the order of the steps
    entry: NotRequired[str]  # in the chart of a whole bundle: the kind of the timeline's entry that a tick shows


def has_caption(tick: Bar) -> bool:
    """Return whether the tick of an entry has a short label besides its sentence.  Without one, it is not labelled."""
    return len(tick["labels"]) > 1


class Row(TypedDict):
    """One row of a lane."""

    key: str  # unique in the chart; arrows refer to it
    kind: RowKind
    title: Prose
    remark: str  # such as "7 daemons"
    is_fault: bool
    bars: list[Bar]
    has_side_labels: NotRequired[bool]  # the label of a short operation is drawn next to it
    depth: NotRequired[int]  # in the tree of who forked whom
    details: NotRequired[list[Row]]  # the rows that a click shows below this one


def list_rows(rows: Sequence[Row]) -> Iterator[Row]:
    """Yield some rows, each followed by its details."""
    for row in rows:
        yield row
        yield from list_rows(row.get("details", ()))


class Lane(TypedDict):
    """A service, a node, several nodes with the same history, or a good run for comparison."""

    kind: LaneKind
    node: str | None
    note: Prose  # for a comparison, which run it is
    rows: list[Row]  # the first row carries the title of the lane


class Band(TypedDict):
    """An outage, which is drawn across all lanes."""

    began: str
    ended: str
    is_estimate: bool


class Point(TypedDict):
    """A moment in a row."""

    row: str
    at: str


class Arrow(TypedDict):
    """A broken order, a cause and its effect, or the correct order in a good run."""

    source: Point
    target: Point
    labels: list[Prose]
    is_fault: bool


class Chart(TypedDict):
    """Everything that a chart shows, except the numbered marks, which follow the timeline."""

    title: Prose
    began: str
    ended: str
    lanes: list[Lane]
    bands: list[Band]
    arrows: list[Arrow]
