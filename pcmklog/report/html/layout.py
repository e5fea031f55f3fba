"""Place the picture of an incident for the page.

Places across are percentages, so that the picture takes any width while its text keeps its size.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.report import wording
from pcmklog.report.postmortem.types import Picture, Span
from pcmklog.report.text.cells import measure_width

MARK_ROW, LANE, BAR, AXIS = 19, 23, 18, 20  # pixels
WIDE, NARROW = 580, 230  # pixels of the bars on paper and on a telephone, at least
LETTER, NAME_LETTER, PADDING = 6.4, 8, 8  # pixels
MARK_GAP = 5.5  # percent; closer numbers stand above each other
MIN_BAR = 0.4  # percent
MAX_NAME = 24  # letters beside the bars; a longer name stands above them
MAX_TICKS = 6
STEPS_S = (1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21600, 43200)
DAY_S = 86400


class Shape(NamedTuple):
    """A bar, number, lane name or tick; `fits` says on which screens its text is shown: all, wide, narrow or none."""

    x: float
    y: int
    text: str
    width: float = 0.0
    state: str = ""
    fits: str = "all"


class Layout(NamedTuple):
    """The shapes of a picture; `left` is the room for the names in pixels, `floor` the line of the time axis."""

    left: int
    floor: int
    height: int
    names: list[Shape]
    bars: list[Shape]
    marks: list[Shape]
    ticks: list[Shape]
    legend: list[Shape]


def lay_out_picture(picture: Picture) -> Layout:
    """Compute the positions of the bars, marks and labels in an incident's picture."""
    since, until = wording.parse_epoch_ms(picture["since"]) or 0, wording.parse_epoch_ms(picture["until"]) or 0

    def place(iso: str) -> float:
        return round(100 * ((wording.parse_epoch_ms(iso) or 0) - since) / (until - since), 2)

    marks: list[Shape] = []
    for mark in picture["marks"]:
        used = {other.y for other in marks if place(mark["at"]) - other.x < MARK_GAP}
        y = next(y for y in range(MARK_ROW // 2, MARK_ROW * (len(marks) + 1), MARK_ROW) if y not in used)
        marks.append(Shape(place(mark["at"]), y, str(mark["number"])))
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
            bars.append(Shape(x, y, bar["text"], width, bar["state"], fits))
        y += LANE
    letters = max((measure_width(name.text) for name in names if "above" not in name.state), default=0)
    return Layout(
        round(letters * NAME_LETTER) + 2 * PADDING,
        y,
        y + AXIS,
        names,
        bars,
        marks,
        [*place_ticks(picture, y)],
        [*_explain(bars)],
    )


def _explain(bars: list[Shape]) -> Iterator[Shape]:
    """Yield a legend for the colours of bars that are too short for their words."""
    for state in ("down", "degraded", "unknown"):
        short = [bar for bar in bars if bar.state == state and bar.fits != "all"]
        if short:
            text = " or ".join(dict.fromkeys(bar.text for bar in bars if bar.state == state))
            yield Shape(0, 0, text, state=state, fits="all" if any(bar.fits == "none" for bar in short) else "narrow")


def place_ticks(picture: Picture | Span, y: int = 0) -> Iterator[Shape]:
    """Yield round times of the display zone; a telephone shows every other one."""
    start, length = (
        wording.parse_display_time(picture["since"]),
        wording.measure_seconds(picture["since"], picture["until"]),
    )
    if start is None or not length:
        return
    step = next((step for step in STEPS_S if length / step <= MAX_TICKS), DAY_S * (length // DAY_S // MAX_TICKS + 1))
    into_day = start.hour * 3600 + start.minute * 60 + start.second + start.microsecond / 1e6
    first = -into_day % min(step, DAY_S)
    for number in range(MAX_TICKS + 1):
        offset = first + number * step
        if 5 <= (x := 100 * offset / length) <= 95:  # its text stays inside
            stamp = wording.format_timestamp(wording.add_seconds(picture["since"], round(offset, 3)))
            text = stamp[5:10] if step >= DAY_S else stamp[5:16] if length > DAY_S else stamp[11:19]
            yield Shape(round(x, 2), y, text, fits="wide" if number % 2 else "all")
