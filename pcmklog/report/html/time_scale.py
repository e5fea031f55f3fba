"""A time axis on which long idle stretches are collapsed, so that incidents days apart each keep a width."""

from bisect import bisect_right
from collections.abc import Iterable, Iterator
from itertools import accumulate, pairwise
from math import sqrt
from typing import NamedTuple

from pcmklog.common.windows import DAY_S
from pcmklog.report import wording

IDLE_MS = 3_600_000  # without a moment
MARGIN_MS = 30_000  # beside a moment, which is never collapsed
GAP, ALL_GAPS = 8.0, 30.0  # percent of the axis: of one collapsed stretch, and of all
MAX_GAPS = 40  # the longest
MAX_TICKS, TICK_ROOM = 6, 18.0  # percent
STEPS_S = (1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21600, 43200)


class Tick(NamedTuple):
    """A time at its place in percent; a telephone shows only those that `fits` all screens."""

    x: float
    text: str
    fits: str
    at: str


class Gap(NamedTuple):
    """A collapsed stretch at its place in percent, with its length in words."""

    x: float
    width: float
    text: str


class TimeScale:
    """Maps milliseconds since 1970 to percent, linearly between its `knots`."""

    def __init__(self, since: int, until: int, moments: Iterable[int]) -> None:
        until = max(until, since + 1)
        times = sorted({since, until, *(at for at in moments if since < at < until)})
        idle = [(one + MARGIN_MS, other - MARGIN_MS) for one, other in pairwise(times) if other - one > IDLE_MS]
        idle = sorted(sorted(idle, key=lambda gap: gap[0] - gap[1])[:MAX_GAPS]) if len(times) > 2 else []
        edges = [since, *(edge for gap in idle for edge in gap), until]
        gap = min(GAP, ALL_GAPS / max(len(idle), 1))
        weights = [sqrt(end - begin) for begin, end in zip(edges[::2], edges[1::2], strict=True)]
        unit = (100 - gap * len(idle)) / sum(weights)
        widths = [width for weight in weights for width in (weight * unit, gap)][:-1]
        self.knots = [(at, round(x, 3)) for at, x in zip(edges, accumulate(widths, initial=0.0), strict=True)]
        self.gaps = [
            Gap(self.place(begin), round(gap, 3), f"{wording.format_exact_duration((end - begin) // 1000)}, collapsed")
            for begin, end in idle
        ]

    def place(self, at: int) -> float:
        """Return the place of a time; one outside of the axis is at its end."""
        after = min(max(bisect_right(self.knots, at, key=lambda knot: knot[0]), 1), len(self.knots) - 1)
        (begin, left), (end, right) = self.knots[after - 1 : after + 1]
        return round(min(max(left + (right - left) * (at - begin) / (end - begin), 0), 100), 3)

    def list_ticks(self) -> list[Tick]:
        """Return round times of the display zone; with gaps, times in the stretches between them."""
        length = (self.knots[-1][0] - self.knots[0][0]) / 1000
        ticks: list[Tick] = []
        for at, step in self._list_busy_times() if self.gaps else self._list_round_times(length):
            x, stamp = self.place(at), wording.format_timestamp(wording.format_epoch_ms(at))
            is_crowded = self.gaps and ticks and x - ticks[-1].x < TICK_ROOM
            if 5 <= x <= 95 and not is_crowded:  # its text stays inside
                text = stamp[5:10] if step >= DAY_S else stamp[5:16] if length > DAY_S else stamp[11:19]
                ticks.append(Tick(round(x, 2), text, "wide" if len(ticks) % 2 else "all", wording.format_epoch_ms(at)))
        return ticks

    def _list_busy_times(self) -> Iterator[tuple[int, float]]:
        for (begin, left), (end, right) in zip(self.knots[::2], self.knots[1::2], strict=True):
            count = max(int((right - left) / TICK_ROOM), 1)
            yield from ((begin + round((end - begin) * (number + 0.5) / count), 1) for number in range(count))

    def _list_round_times(self, length: float) -> Iterator[tuple[int, float]]:
        since = self.knots[0][0]
        if (start := wording.parse_display_time(wording.format_epoch_ms(since))) is None:
            return
        days = DAY_S * (length // DAY_S // MAX_TICKS + 1)
        step = next((step for step in STEPS_S if length / step <= MAX_TICKS), days)
        into_day = start.hour * 3600 + start.minute * 60 + start.second + start.microsecond / 1e6
        first = -into_day % min(step, DAY_S)
        yield from ((since + round((first + number * step) * 1000), step) for number in range(MAX_TICKS + 1))


def make_scale(since: str | None, until: str | None, moments: Iterable[str | None]) -> TimeScale:
    """Return the scale for times in ISO 8601.  Without a range, it is an empty axis that has no ticks."""
    if since is None or until is None:
        return TimeScale(0, 0, ())
    times = filter(None, map(wording.parse_epoch_ms, moments))
    return TimeScale(wording.require_epoch_ms(since), wording.require_epoch_ms(until), times)
