"""Events of one node that follow each other closely are one episode."""

from collections.abc import Iterable, Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.spans import split_runs
from pcmklog.common.times import keep_dated_events
from pcmklog.database.rows import group_rows
from pcmklog.model import DatedEvent, Event

REPEAT_COUNT = compile_lazily(r" \| repeated (\d{1,9}) times$")


def count_repeats(event: Event) -> int:
    """Return how often the message was logged: syslog daemons count what repeats."""
    counted = REPEAT_COUNT.search(event.text)
    return int(counted[1]) if counted else 1


def fill_in_node[AnyEvent: Event](events: Iterable[AnyEvent], name: str) -> Iterator[AnyEvent]:
    """Yield the events, with this name for the node where a log has none."""
    return (event if event.node is not None else event._replace(node=name) for event in events)


def group_episodes(events: Iterable[Event], gap: float) -> Iterator[tuple[str, list[DatedEvent]]]:
    """Yield the node and events of each episode; `gap` is the most seconds from one event to the next.

    Events must come in the order of time; those without a node or a time belong to no episode.
    """
    placed = keep_dated_events(event for event in events if event.node is not None)
    for node, own in group_rows(placed, "node").items():
        for episode in split_runs(own, lambda last, event: event.ts - last.ts <= gap):
            yield node, episode
