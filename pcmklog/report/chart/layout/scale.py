"""Map the times of a chart to its axis, on which long periods without events are folded."""

from bisect import bisect_right
from collections.abc import Iterable, Sequence
from itertools import accumulate, pairwise
from typing import NamedTuple

Period = tuple[int, int]
"""A beginning and an end in milliseconds since 1970."""

MIN_IDLE_MS = 20_000
IDLE_RATIO = 0.25  # to the rest of the axis: an idle period is folded if it exceeds a fifth of the whole
ACTIVE_RATIO = 1.5  # the length of an operation or a wait is worth seeing, so it is folded only if it dwarfs the rest
OUTAGE_RATIO = 3.0  # that of an outage even more
BESIDE_OUTAGE_RATIO = 0.6  # for a wait before or after an outage
FOLD_COST_MS = 30_000  # for each fold (half for the first), so that a few evenly spread events remain on a plain axis
MAX_FOLDS = 8
FOLD_WIDTH = 2.4  # percent
MIN_MARGIN_MS, MAX_MARGIN_SHARE = 1000, 0.25  # of an idle period, which stay visible at each of its ends
IDLE_MARGIN, ACTIVE_MARGIN = 0.03, 0.12  # the same, as a share of the time that is not folded
MIN_LENGTH_MS = 1000


class Fold(NamedTuple):
    """A folded period, and its edges in percent.  It `is_idle` unless an outage, operation or wait continues in it."""

    began: int
    ended: int
    is_idle: bool
    left: float = 0.0
    right: float = 0.0


class ChartScale:
    """Maps milliseconds since 1970 to percent, linearly between its `knots`.

    All periods that are not folded have the same scale, so the lengths of bars can be compared.
    """

    def __init__(
        self, period: Period, moments: Iterable[int], active: Sequence[Period] = (), outages: Sequence[Period] = ()
    ) -> None:
        self.began, self.ended = period[0], max(period[1], period[0] + MIN_LENGTH_MS)
        times = sorted({self.began, self.ended, *(at for at in moments if self.began < at < self.ended)})
        self.has_fractions = any(at % 1000 for at in times[1:-1])  # of a second
        folds = _choose_folds(times, active, outages)
        edges = [self.began, *(edge for fold in folds for edge in (fold.began, fold.ended)), self.ended]
        self.stretches: list[Period] = [*zip(edges[::2], edges[1::2], strict=True)]
        self.percent_per_ms = (100 - FOLD_WIDTH * len(folds)) / sum(end - begin for begin, end in self.stretches)
        widths = [one for begin, end in self.stretches for one in ((end - begin) * self.percent_per_ms, FOLD_WIDTH)]
        self.knots = [(at, round(x, 3)) for at, x in zip(edges, accumulate(widths[:-1], initial=0.0), strict=True)]
        self.folds = [fold._replace(left=self.place(fold.began), right=self.place(fold.ended)) for fold in folds]

    def place(self, at: int) -> float:
        """Return the position of a time.  A time outside the chart is at its edge."""
        after = min(max(bisect_right(self.knots, at, key=lambda knot: knot[0]), 1), len(self.knots) - 1)
        (begin, left), (end, right) = self.knots[after - 1 : after + 1]
        return round(min(max(left + (right - left) * (at - begin) / (end - begin), 0), 100), 2)

    def includes(self, began: int, ended: int) -> bool:
        """Return whether a moment, or more than the edge of a period, lies in the chart."""
        if began == ended:
            return self.began <= began <= self.ended
        return began < self.ended and ended > self.began


def _choose_folds(times: Sequence[int], active: Sequence[Period], outages: Sequence[Period]) -> list[Fold]:
    """Return the longest periods between two times, as many as are long compared with what then remains."""
    gaps = sorted((gap for gap in pairwise(times) if gap[1] - gap[0] > MIN_IDLE_MS), key=lambda gap: gap[0] - gap[1])
    if len(times) <= 2:
        return []
    folds: list[Fold] = []
    rest = times[-1] - times[0]
    passed: list[Fold] = []
    for began, ended in gaps[:MAX_FOLDS]:
        passed.append(Fold(began, ended, is_idle=not _lies_within((began, ended), (*active, *outages))))
        remaining = times[-1] - times[0] - sum(fold.ended - fold.began for fold in passed)
        compared = remaining + FOLD_COST_MS * (len(passed) - 0.5)
        if all(fold.ended - fold.began > compared * _choose_ratio(fold, outages) for fold in passed):
            folds, rest = [*passed], remaining
    return sorted(_leave_margins(fold, rest) for fold in folds)


def _lies_within(inner: Period, periods: Iterable[Period]) -> bool:
    return any(begin <= inner[0] and inner[1] <= end for begin, end in periods)


def _choose_ratio(fold: Fold, outages: Sequence[Period]) -> float:
    """Return how long a period must be to be folded.  If there is an outage, any other wait makes room for it."""
    if _lies_within((fold.began, fold.ended), outages):
        return OUTAGE_RATIO
    if fold.is_idle:
        return IDLE_RATIO
    return BESIDE_OUTAGE_RATIO if outages else ACTIVE_RATIO


def _leave_margins(fold: Fold, rest: int) -> Fold:
    wanted = max(rest * (IDLE_MARGIN if fold.is_idle else ACTIVE_MARGIN), MIN_MARGIN_MS)
    margin = round(min(wanted, (fold.ended - fold.began) * MAX_MARGIN_SHARE))
    return fold._replace(began=fold.began + margin, ended=fold.ended - margin)
