"""Times in seconds since 1970, and ranges of them."""

from collections.abc import Iterable
from datetime import UTC, datetime
from math import inf, isinf
from typing import NamedTuple

from tools.score.cases import parse_time


class Span(NamedTuple):
    """A time range; an open end is infinite."""

    since: float
    until: float

    @property
    def seconds(self) -> float:
        return max(0.0, self.until - self.since)

    def has(self, at: float) -> bool:
        return self.since <= at < self.until

    def overlaps(self, other: Span) -> bool:
        return self.since < other.until and other.since < self.until

    def clip(self, other: Span) -> Span:
        return Span(max(self.since, other.since), min(self.until, other.until))

    def widen(self, seconds: float) -> Span:
        return Span(self.since - seconds, self.until + seconds)

    def __str__(self) -> str:
        return f"{format_clock(self.since)}-{format_clock(self.until)}"


def read_time(text: str | None, default: float = inf) -> float:
    """Return a time of the report, or the default if it is null."""
    return parse_time(text) if text else default


def format_clock(at: float) -> str:
    """Return the time of day in UTC."""
    return "open" if isinf(at) else f"{datetime.fromtimestamp(at, UTC):%H:%M:%S}"


def measure_union(spans: Iterable[Span]) -> float:
    """Return the seconds that lie in any of the ranges."""
    total, counted = 0.0, -inf
    for since, until in sorted(one for one in spans if one.seconds):
        total, counted = total + max(0.0, until - max(since, counted)), max(counted, until)
    return total


def measure_uncovered(span: Span, others: Iterable[Span]) -> float:
    """Return the seconds of a finite range that lie in none of the others."""
    return span.seconds - measure_union(one.clip(span) for one in others)
