"""Give lines without a timestamp a virtual time that keeps their order, for code that groups events by time."""

from collections.abc import Iterable, Iterator

from pcmklog.common.times import keep_dated_events
from pcmklog.model import DatedEvent, Event

VIRTUAL_EPOCH = -1e9  # where this clock begins: far from any time of a log


def get_real_time(ts: float | None) -> float | None:
    """Return the time of a line, or None if it is a virtual one."""
    return ts if ts is not None and ts > VIRTUAL_EPOCH / 2 else None


def pair_with_times(events: Iterable[Event]) -> Iterator[tuple[Event, float]]:
    """Yield each event with its time, which is virtual if it has no timestamp."""
    for number, event in enumerate(events):
        yield event, VIRTUAL_EPOCH + number * 0.01 if event.ts is None else event.ts


def fill_in_times(events: Iterable[Event]) -> list[DatedEvent]:
    """Yield the events with virtual times in place of missing ones; `get_real_time` removes them again."""
    return keep_dated_events(event._replace(ts=ts) for event, ts in pair_with_times(events))
