"""The records that were acknowledged, and those of them that a server lacks."""

from collections.abc import Collection
from itertools import groupby
from typing import NamedTuple


class Loss(NamedTuple):
    """Records that were acknowledged one after the other, with the times of the first and the last."""

    first: int
    last: int
    records: int
    since: float
    until: float


class Ledger:
    """One thread adds to it while others read."""

    def __init__(self) -> None:
        self._entries: list[tuple[int, float]] = []
        self._written_off: set[int] = set()

    def add(self, number: int, at: float) -> None:
        self._entries.append((number, round(at, 1)))

    def find_newest(self, until: float) -> int:
        """Return the last number that was acknowledged up to a time, or 0."""
        return next((number for number, at in reversed(self._entries) if at <= until), 0)

    def list_losses(self, held: Collection[int], newest: int) -> list[Loss]:
        """Return what a server lacks of the records up to `newest`, except those that are written off."""
        due = [one for one in self._entries[:] if one[0] <= newest and one[0] not in self._written_off]
        runs = [[*run] for is_held, run in groupby(due, lambda one: one[0] in held) if not is_held]
        return [Loss(run[0][0], run[-1][0], len(run), run[0][1], run[-1][1]) for run in runs]

    def write_off(self, loss: Loss) -> None:
        """Count these records in no later loss."""
        self._written_off.update(range(loss.first, loss.last + 1))
