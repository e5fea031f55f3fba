"""Lay out the bars of what took time in an incident, in percent of the chart's width."""

from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.facts import Row
from pcmklog.report.html.time_scale import TimeScale
from pcmklog.words import duration

HEADINGS = {
    "outage": "Outage",
    "fencing": "Fencing",
    "transition": "Transitions",
    "operation": "Operations",
    "unit": "Units",
}
LETTER = 1.35  # percent of the chart


class Box(NamedTuple):
    """A bar at its place; `good` is the place and width of the same in a good run."""

    x: float
    width: float
    look: str
    label: str
    title: str
    at: str
    source: str
    good: tuple[float, float] | None


def scale_chart(chart: Row) -> TimeScale:
    """Return an axis that holds all bars, and those of the good run."""
    times = [at for row in chart["rows"] for bar in row["bars"] for at in (*bar["span"], *bar["good"])]
    margin = min((max(times) - min(times)) // 40, 5000)
    return TimeScale(min(times) - margin, max(times) + margin, times)


def place_bar(scale: TimeScale, row: Row, bar: Row) -> Box:
    """Return the box of a bar, with as many of its words as fit."""
    x, width = _place(scale, bar["span"])
    length = _format_length(bar["span"]) if bar["span"][1] > bar["span"][0] else "length not known"
    words = f"{bar['label']}{' failed' if bar['is_failed'] else ''}"
    label = next((text for text in (f"{words}, {length}", words, length) if len(text) * LETTER <= width), "")
    title = f"{row['name']}{' on ' if row['node'] else ''}{row['node']}: {words}, {length}"
    if bar["good"]:
        title += f"; in a good run {_format_length(bar['good'])}"
    look = "failed" if bar["is_failed"] else "awaited" if bar["is_awaited"] else "plain"
    source = facts.format_location(bar["evidence"]) if bar["evidence"] else ""
    good = _place(scale, bar["good"]) if bar["good"] else None
    return Box(x, width, look, label, title, wording.format_epoch_ms(bar["span"][0]), source, good)


def _place(scale: TimeScale, span: list[int]) -> tuple[float, float]:
    left, right = map(scale.place, span)
    return left, round(right - left, 3)


def _format_length(span: list[int]) -> str:
    return duration((span[1] - span[0]) / 1000)
