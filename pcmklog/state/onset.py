"""When something went down: the best estimate, its bounds, and the sign in the logs that it rests on."""

from typing import Literal, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Line

SPAN = compile_lazily(r"(\d{1,9}(?:\.\d+)?)(ms|s|m|h)")
UNITS = {"ms": 0.001, "s": 1.0, "m": 60.0, "h": 3600.0}
Sign = Literal[
    "operation",
    "slow stop",
    "last words",
    "monitor",
    "last line",
    "no response",
    "fencing",
    "noticed",
    "pause",
    "silence",
    "write error",
    "secondary lost",
]
"""What dates an onset; the column `outage.sign` in `services.sql` describes each."""


class Onset(NamedTuple):
    """The moment at which a service or node went down.

    It lies between `earliest` (None: the logs give no bound) and `latest`; `ts` is the best estimate.  `noticed` is
    when the cluster reacted, `event` the line that shows it, and `is_coarse` whether timestamps have whole seconds.
    If another line than `event` gives the time, `line` is its address.
    """

    ts: float
    earliest: float | None
    latest: float
    sign: Sign
    event: int | None
    noticed: float | None = None
    is_coarse: bool = False
    line: Line | None = None

    @classmethod
    def seen(cls, ts: float, sign: Sign, event: int | None, *, is_coarse: bool = False) -> Onset:
        """Return the onset that a line dates."""
        return cls(ts, ts, ts, sign, event, is_coarse=is_coarse)

    @classmethod
    def between(cls, earliest: float, latest: float, sign: Sign, event: int | None) -> Onset:
        """Return an onset of which only the bounds are known; the middle has the smallest possible error."""
        return cls((earliest + latest) / 2, earliest, latest, sign, event)

    @property
    def basis(self) -> Literal["seen", "assumed"]:
        """Whether a line dates it, or it is estimated."""
        return "seen" if self.earliest == self.latest else "assumed"

    def no_earlier_than(self, limit: float) -> Onset:
        """Return the onset of something that is known to have been up until `limit`."""
        if self.ts >= limit:
            return self if self.earliest is None else self._replace(earliest=max(self.earliest, limit))
        return self._replace(ts=limit, earliest=limit, latest=max(self.latest, limit))

    def no_later_than(self, limit: float) -> Onset:
        """Return the onset of something that is known to have been down by `limit`."""
        if self.latest <= limit:
            return self
        earliest = None if self.earliest is None else min(self.earliest, limit)
        ts = self.ts if self.ts <= limit else limit if earliest is None else (earliest + limit) / 2
        return self._replace(ts=ts, earliest=earliest, latest=limit)


def read_timeout(text: str | None) -> float | None:
    """Return the seconds after which an operation timed out, from its `timeout_text`.

    >>> read_timeout("20000ms"), read_timeout("1m30s"), read_timeout(None)
    (20.0, 90.0, None)
    """
    spans = SPAN.findall(text or "")
    return sum(float(number) * UNITS[unit] for number, unit in spans) or None
