"""Select the entries of the timeline for each table of the tabs."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.report.data.tabs.types import EventSelection
from pcmklog.report.narrative.entries import write_entry_lines
from pcmklog.report.narrative.types import EventLine
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, load_kinds
from pcmklog.timeline.selection import FoldedEntry, fold_repeats, select_period

MAX_EVENTS = 1000  # after folding; each takes about a kilobyte of the page
PRESENCE_KINDS = frozenset({
    "fenced", "fencing-confirmed", "booted", "host-shutdown", "host-down", "host-silent", "software-stopping",
    "standby-began", "standby-ended", "maintenance-began", "maintenance-ended",
})  # fmt: skip
"""The entries of other subjects that explain a change of the membership, or why a member runs no services."""


class ClusterEvent(NamedTuple):
    """An entry of one cluster's timeline.  `number` is its row, or None if the page has no room for it."""

    store: Store
    folded: FoldedEntry
    number: int | None = None

    @property
    def entry(self) -> Entry:
        """The entry, or the first of its repeats."""
        return self.folded.entry


def list_events(stores: Sequence[Store], since: float, until: float) -> list[ClusterEvent]:
    """Return the entries of some clusters in a time range, folded as `pcmklog timeline` folds them."""
    events = [
        ClusterEvent(store, folded)
        for store in stores
        for folded in fold_repeats(select_period(read_timeline(store), since, until))
    ]
    if len(stores) > 1:
        events.sort(key=lambda event: event.entry.ts)
    by_importance = sorted(range(len(events)), key=lambda place: (_rank(events[place].entry), -place))
    for number, place in enumerate(sorted(by_importance[:MAX_EVENTS])):
        events[place] = events[place]._replace(number=number)
    return events


def _rank(entry: Entry) -> int:
    """Return 0 for an outage or a fencing operation, and higher numbers for the entries that give way to them."""
    if entry.is_fencing or load_kinds()[entry.kind].milestone:
        return 0
    if entry.is_routine:
        return 3
    return 1 if is_of_membership(entry) or is_of_fencing(entry) else 2


def write_rows(stores: Sequence[Store], events: Sequence[ClusterEvent]) -> list[EventLine]:
    """Return the rows of the events that have a number, in that order."""
    rows: dict[int | None, EventLine] = {}
    for store in stores:
        shown = [event for event in events if event.store is store and event.number is not None]
        for event, row in zip(shown, write_entry_lines(store, [event.folded for event in shown]), strict=True):
            rows[event.number] = row | {"details": {}}  # the page shows only the sentence
    return [rows[number] for number in range(len(rows))]


def make_selection(events: Iterable[ClusterEvent]) -> EventSelection:
    """Return the table that shows some events."""
    selection: EventSelection = {"rows": [], "left_out": 0}
    for event in events:
        if event.number is None:
            selection["left_out"] += 1 + len(event.folded.repeats)
        else:
            selection["rows"].append(event.number)
    return selection


def is_of_fencing(entry: Entry) -> bool:
    """Return whether an entry is about a request to fence a node, or about its result."""
    return entry.is_fencing or load_kinds()[entry.kind].subject == "fencing"


def is_of_membership(entry: Entry) -> bool:
    """Return whether an entry shows which nodes took part in the cluster."""
    return entry.kind in PRESENCE_KINDS or load_kinds()[entry.kind].subject == "membership"


def list_concerned_nodes(entry: Entry) -> Collection[str]:
    """Return the nodes in whose tables an entry is listed.  An entry about a service is listed for that service."""
    if load_kinds()[entry.kind].subject == "service":
        return ()
    if entry.kind in ("fencing-decided", "fencing-requested", "fencing-delayed"):
        return (entry.details.peer,)
    if entry.kind in ("quorum-lost", "quorum-gained", "device-voted"):
        return entry.details.nodes
    return (entry.node,) if entry.node else ()


def unfold(events: Iterable[ClusterEvent]) -> Iterator[Entry]:
    """Yield the entries of some events with all their repeats."""
    for event in events:
        yield event.entry
        yield from event.folded.repeats
