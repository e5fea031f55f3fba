"""Tell a standing condition from an event: a complaint that recurs from the first line of a log, or to its last."""

from collections.abc import Iterable
from itertools import pairwise
from typing import NamedTuple

from pcmklog.common.windows import SAME_ATTEMPT_S
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store
from pcmklog.words import clock

MIN_REPEATS = 3
MIN_STANDING_LOG_S = 30.0  # a shorter log shows one moment


class Extent(NamedTuple):
    """Whether a fault held when the log of its node begins, and when it ends."""

    at_begin: bool = False
    at_end: bool = False

    @property
    def is_standing(self) -> bool:
        """Whether the log shows neither its begin nor its end."""
        return self.at_begin and self.at_end

    def describe(self, first: float | None, last: float | None) -> str:
        """Return when it held, given its first and last complaint."""
        return f"throughout its log, {clock(first)} to {clock(last)}" if self.is_standing else f"at {clock(first)}"


def measure_extent(store: Store, node: str, times: Iterable[float | None]) -> Extent:
    """Return how far a fault reaches that a node complained of at these times."""
    spans = find_coverage(store).spans.get(node)
    return compare_with_log(sorted(filter(None, times)), spans[0][0], spans[-1][1]) if spans else Extent()


def compare_with_log(times: list[float], begin: float, end: float) -> Extent:
    """Return the extent of complaints: the log has no room for another one before the first, or after the last.

    >>> compare_with_log([2, 22, 42], 0, 50), compare_with_log([2, 22, 42], -60, 100).at_end
    (Extent(at_begin=True, at_end=True), False)
    """
    pauses = sorted(later - one for one, later in pairwise(times) if later - one > SAME_ATTEMPT_S)
    if len(pauses) + 1 < MIN_REPEATS or times[-1] - times[0] < MIN_STANDING_LOG_S:
        return Extent()
    period = pauses[len(pauses) // 2] + SAME_ATTEMPT_S
    return Extent(times[0] - begin <= period, end - times[-1] <= period)
