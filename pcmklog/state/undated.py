"""Lines without a time keep their order on a clock of their own, for what follows or groups events by time."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from pcmklog.model import Event

UNDATED = -1e9  # where this clock begins: far from any time of a log


def moment(ts: float | None) -> float | None:
    """The time that a line has; none if it was given one by `dated`."""
    return ts if ts is not None and ts > UNDATED / 2 else None


def dated(events: Iterable[Event]) -> Iterator[tuple[Event, float]]:
    """Each event with its time; those without one keep their order, on a clock of their own."""
    for number, event in enumerate(events):
        yield event, UNDATED + number * 0.01 if event.ts is None else event.ts


def timed(events: Iterable[Event]) -> Iterator[Event]:
    """The events with the times of `dated`, for what groups them by time; `moment` takes these times away again."""
    return (event._replace(ts=ts) for event, ts in dated(events))
