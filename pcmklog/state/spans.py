"""Time ranges, such as that of an operation of a resource or a systemd unit."""

from collections.abc import Iterable
from typing import Literal, NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.model import Line

Span = tuple[float, float]
Outcome = Literal["ok", "failed", "cancelled"]


class OperationSpan(NamedTuple):
    """An operation from its request to its result.  One of `began` and `ended` is None if it is not logged."""

    kind: Literal["resource", "unit"]
    name: str
    task: str
    node: str
    began: float | None
    ended: float | None
    outcome: Outcome | None
    proof: int | Line | None  # the result, or else the request

    @property
    def first(self) -> float:
        """The first logged time."""
        return float(coalesce(self.began, self.ended))

    @property
    def last(self) -> float:
        """The last logged time."""
        return float(coalesce(self.ended, self.began))

    @property
    def seconds(self) -> float:
        """The duration, which is 0 unless both ends are logged."""
        return self.last - self.first


def merge_spans(spans: Iterable[Span]) -> list[Span]:
    """Return the time ranges in order, those that overlap as one."""
    merged: list[Span] = []
    for since, until in sorted(spans):
        if merged and since <= merged[-1][1]:
            merged[-1] = merged[-1][0], max(until, merged[-1][1])
        else:
            merged.append((since, until))
    return merged
