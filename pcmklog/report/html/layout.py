"""Place the picture of an incident for the page.

Places across are percentages, so that the picture takes any width while its text keeps its size.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.report import wording
from pcmklog.report.html.time_scale import TimeScale, make_scale
from pcmklog.report.picture.sources import BarSources
from pcmklog.report.postmortem.types import Picture
from pcmklog.report.text.cells import measure_width

MARK_ROW, LANE, BAR, AXIS = 19, 21, 18, 20  # pixels
WIDE, NARROW = 520, 230  # pixels of the bars beside the pane and on a telephone, at least
LETTER, NAME_LETTER, PADDING = 6.4, 8, 8  # pixels
MARK_GAP = 5.5  # percent; closer numbers stand above each other
MIN_BAR = 0.4  # percent
MAX_NAME = 24  # letters beside the bars; a longer name stands above them


class Shape(NamedTuple):
    """A bar, number or lane name; `fits` says on which screens its text is shown: all, wide, narrow or none."""

    x: float
    y: int
    text: str
    width: float = 0.0
    state: str = ""
    fits: str = "all"
    at: str = ""
    source: str = ""  # file:line


class Layout(NamedTuple):
    """The shapes of a picture; `left` is the room for the names in pixels, `floor` the line of the time axis."""

    left: int
    floor: int
    height: int
    names: list[Shape]
    bars: list[Shape]
    marks: list[Shape]
    scale: TimeScale
    legend: list[Shape]


def lay_out_picture(picture: Picture, sources: BarSources) -> Layout:
    """Compute the positions of the bars, marks and labels in an incident's picture."""
    edges = (bar[end] for lane in picture["lanes"] for bar in lane["bars"] for end in ("since", "until"))
    scale = make_scale(picture["since"], picture["until"], (*edges, *(mark["at"] for mark in picture["marks"])))

    def place(iso: str) -> float:
        return round(scale.place(wording.parse_epoch_ms(iso) or 0), 2)

    marks: list[Shape] = []
    for mark in picture["marks"]:
        used = {other.y for other in marks if place(mark["at"]) - other.x < MARK_GAP}
        y = next(y for y in range(MARK_ROW // 2, MARK_ROW * (len(marks) + 1), MARK_ROW) if y not in used)
        marks.append(Shape(place(mark["at"]), y, str(mark["number"]), at=mark["at"]))
    y = max((mark.y + MARK_ROW // 2 + 4 for mark in marks), default=0)
    names, bars = [], []
    for lane in picture["lanes"]:
        is_long = measure_width(lane["name"]) > MAX_NAME
        names.append(Shape(0, y, lane["name"], state=f"{lane['kind']}{' above' * is_long}"))
        y += BAR * is_long
        for bar in lane["bars"]:
            x = place(bar["since"])
            width = max(round(place(bar["until"]) - x, 2), MIN_BAR)
            needed = 100 * (measure_width(bar["text"]) * LETTER + PADDING) / width
            fits = "all" if needed <= NARROW else "wide" if needed <= WIDE else "none"
            source = sources.find(lane["name"], *map(wording.parse_epoch_ms, (bar["since"], bar["until"])))
            bars.append(Shape(x, y, bar["text"], width, bar["state"], fits, bar["since"], source))
        y += LANE
    letters = max((measure_width(name.text) for name in names if "above" not in name.state), default=0)
    return Layout(
        round(letters * NAME_LETTER) + 2 * PADDING,
        y,
        y + AXIS,
        names,
        bars,
        marks,
        scale,
        [*_explain(bars)],
    )


def _explain(bars: list[Shape]) -> Iterator[Shape]:
    """Yield a legend for the colours of bars that are too short for their words."""
    for state in ("down", "degraded", "unknown"):
        short = [bar for bar in bars if bar.state == state and bar.fits != "all"]
        if short:
            text = " or ".join(dict.fromkeys(bar.text for bar in bars if bar.state == state))
            yield Shape(0, 0, text, state=state, fits="all" if any(bar.fits == "none" for bar in short) else "narrow")
