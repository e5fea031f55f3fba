"""Choose the events of a timeline that get a numbered mark.  The chart and the timeline show the same numbers."""

from collections.abc import Sequence

from pcmklog.report.narrative.types import EventLine

MAX_MARKS = 8


def is_fault_event(event: EventLine) -> bool:
    """Return whether the mark of an event is red."""
    return event["is_cause"] or event.get("is_fault", False)


def rank_events(events: Sequence[EventLine]) -> list[int]:
    """Return the rank of each event.  Those with the lowest ranks get a mark, and among equals the earliest."""
    first_fault = next((event for event in events if event.get("is_fault")), None)
    last_milestone = next((event for event in reversed(events) if event["is_milestone"]), None)

    def rank(event: EventLine) -> int:
        if event.get("is_noted") or event["is_cause"] or event is first_fault or event is last_milestone:
            return 0
        if event["is_milestone"]:
            return 1
        return 2 if event.get("is_fault") else 3

    return [*map(rank, events)]


def number_events(events: Sequence[EventLine]) -> list[int | None]:
    """Return the number of each event's mark, counting from 1 in the given order, or None if it has no mark."""
    ranks = rank_events(events)
    chosen = sorted(sorted(range(len(events)), key=ranks.__getitem__)[:MAX_MARKS])
    numbers = {place: number for number, place in enumerate(chosen, 1)}
    return [numbers.get(place) for place in range(len(events))]
