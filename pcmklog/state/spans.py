"""An operation of a resource or a systemd unit, with its start and end."""

from typing import Literal, NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.model import Line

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
