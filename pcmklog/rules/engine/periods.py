"""Cut the time of a cluster into periods, so that findings of different ones are kept apart."""

from bisect import bisect_left
from collections.abc import Iterable
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.state.disruptions import RELAPSE_S, Disruptions


class Periods:
    """A period ends when a recovery has lasted, or when something is done to a calm cluster from outside (`acts`)."""

    def __init__(self, disruptions: Disruptions, acts: Iterable[float] = ()) -> None:
        self._disruptions = disruptions
        # The next harm comes `RELAPSE_S` after a recovery at the earliest, and its first signs a little before it.
        recoveries = (at + RELAPSE_S - SAME_MOMENT_S for at in disruptions.recoveries)
        self._ends = sorted(
            (*recoveries, *(at - SAME_MOMENT_S for at in acts if disruptions.is_calm(at - SAME_MOMENT_S)))
        )

    def locate(self, at: float) -> int:
        """Return the number of the period that a time lies in."""
        return bisect_left(self._ends, at)

    def find_end(self, at: float) -> float:
        """Return the end of the period that a time lies in; `inf` for the last one."""
        place = self.locate(at)
        return self._ends[place] if place < len(self._ends) else inf

    def are_apart(self, earlier: float | None, later: float | None) -> bool:
        """Return whether a period ended between two times."""
        return earlier is not None and later is not None and self.find_end(earlier) < later

    def was_mended(self, fault: float | None, later: float | None) -> bool:
        """Return whether a fault came with a harm, from which the cluster had recovered by a later time."""
        if fault is None or later is None or not self.are_apart(fault, later):
            return False
        return self._disruptions.was_mended(fault - SAME_MOMENT_S, fault + SAME_MOMENT_S, by=later)
