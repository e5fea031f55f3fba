"""Compare and sort times that may be unknown.

A time is `None` for a line without a timestamp, for most status output and for a finding about the configuration.
It is also `None` for what the logs do not reach, such as the start of a daemon that already ran when they begin.
No date may stand in for such a time.  Choose one of these ways instead:

- Drop the undated values first, with `Store.dated_events`, `keep_dated_events` or `keep_dated_findings`.
- Compare with a function such as `is_after`, which is false unless both times are known.  So `not is_after(a, b)` means
  that `a` is not known to be later.
- Sort with the key `unknown_first` or `unknown_last`.
"""

from collections.abc import Iterable
from math import inf
from typing import TypeGuard, cast

from pcmklog.model import DatedEvent, DatedFinding, Event, Finding


def keep_dated_events(events: Iterable[Event]) -> list[DatedEvent]:
    """Return the events that have a time."""
    return cast("list[DatedEvent]", [event for event in events if event.ts is not None])


def keep_dated_findings(findings: Iterable[Finding]) -> list[DatedFinding]:
    """Return the findings that have a time."""
    return [finding for finding in findings if is_dated_finding(finding)]


def is_dated_finding(finding: Finding) -> TypeGuard[DatedFinding]:
    """Return whether a finding has a time."""
    return finding.at is not None


def require_time(ts: float | None) -> float:
    """Return a time that the caller has already checked, where the type checker cannot follow that check."""
    assert ts is not None
    return ts


def unknown_first(ts: float | None) -> float:
    """Return a sort key that puts an unknown time before all others."""
    return -inf if ts is None else ts


def unknown_last(ts: float | None) -> float:
    """Return a sort key that puts an unknown time after all others."""
    return inf if ts is None else ts


def find_latest(*times: float | None) -> float | None:
    """Return the latest of the known times, or None if none is known."""
    return max((ts for ts in times if ts is not None), default=None)


def is_before(ts: float | None, other: float | None) -> bool:
    """Return whether a time is known to be earlier than another."""
    return ts is not None and other is not None and ts < other


def is_after(ts: float | None, other: float | None) -> bool:
    """Return whether a time is known to be later than another."""
    return ts is not None and other is not None and ts > other


def is_at_or_before(ts: float | None, other: float | None) -> bool:
    """Return whether a time is known to be no later than another."""
    return ts is not None and other is not None and ts <= other


def is_at_or_after(ts: float | None, other: float | None) -> bool:
    """Return whether a time is known to be no earlier than another."""
    return ts is not None and other is not None and ts >= other


def is_between(ts: float | None, since: float | None, until: float | None) -> bool:
    """Return whether a time is known to lie in a range, which includes both ends."""
    return is_at_or_after(ts, since) and is_at_or_before(ts, until)


def are_near(ts: float | None, other: float | None, seconds: float) -> bool:
    """Return whether two times are known to be at most some seconds apart."""
    return ts is not None and other is not None and abs(ts - other) <= seconds


def measure_gap(ts: float | None, other: float | None) -> float:
    """Return the seconds between two lines, for deciding whether they belong to one episode.

    Nothing separates the lines of an excerpt without timestamps, so they form one episode.  They never belong to
    the episode of a dated line.  The result is therefore no duration that a report may print.

    >>> measure_gap(10, 13), measure_gap(None, None), measure_gap(None, 13)
    (3, 0.0, inf)
    """
    if ts is None or other is None:
        return 0.0 if ts is other else inf
    return abs(ts - other)
