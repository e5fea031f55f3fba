"""Make one entry from the many lines that nodes log about one event."""

from collections.abc import Sequence

from pcmklog.model import DatedEvent
from pcmklog.timeline.entry import NO_DETAILS, Details, Entry


def list_loggers(events: Sequence[DatedEvent]) -> tuple[str, ...]:
    """Return the nodes that logged some events, in alphabetical order."""
    return tuple(sorted({event.node for event in events if event.node}))


def cite_episode(kind: str, node: str | None, events: Sequence[DatedEvent], details: Details = NO_DETAILS) -> Entry:
    """Return an entry that begins with the first event.  It cites one line of each node, and the others are echoes."""
    first_by_node: dict[str | None, int] = {}
    for event in events:
        first_by_node.setdefault(event.node, event.id)
    proofs = tuple(first_by_node.values())
    echoes = tuple(event.id for event in events if event.id not in proofs)
    began, ended = events[0].ts, max(event.ts for event in events)
    return Entry(began, kind, node, proofs, details, echoes=echoes, until=ended if ended > began else None)
