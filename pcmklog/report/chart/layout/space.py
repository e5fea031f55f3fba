"""Keep track of the room that is left in one row."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pcmklog.report.chart.layout.model import MIN_BAR_WIDTH, PlacedBar

MIN_WIDTH = 510
"""Pixels of the narrowest axis.  A narrower window scrolls the chart."""


class Extent(NamedTuple):
    """A range in pixels.  When the axis grows, its edges move like the positions `left_x` and `right_x` in percent."""

    left: float
    right: float
    left_x: float
    right_x: float

    @property
    def width(self) -> float:
        """The length of the range."""
        return self.right - self.left


def span(left_x: float, right_x: float, width: float) -> Extent:
    """Return the range between two positions on an axis of the given width."""
    return Extent(left_x * width / 100, right_x * width / 100, left_x, right_x)


def surround(x: float, radius: float, width: float) -> Extent:
    """Return the range around a position."""
    return Extent(x * width / 100 - radius, x * width / 100 + radius, x, x)


def locate_bar(bar: PlacedBar, width: float) -> Extent:
    """Return the range of a bar, which has a minimum width."""
    extent = span(bar.left, bar.right, width)
    return extent._replace(right=max(extent.right, extent.left + MIN_BAR_WIDTH))


def list_gaps(within: Extent, obstacles: Iterable[Extent]) -> Iterator[Extent]:
    """Yield the parts of a range that no obstacle covers, from left to right."""
    left, left_x = within.left, within.left_x
    for obstacle in sorted(one for one in obstacles if one.right > within.left and one.left < within.right):
        if obstacle.left > left:
            yield Extent(left, obstacle.left, left_x, min(obstacle.left_x, within.right_x))
        left, left_x = max(left, obstacle.right), max(left_x, obstacle.right_x)
    if left < within.right:
        yield Extent(left, within.right, left_x, within.right_x)
