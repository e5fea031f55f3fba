"""Look up the entries, logs and sequences of a time range, so that a view costs no more than what it shows."""

from collections.abc import Iterable
from math import inf
from operator import itemgetter
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.rows import coalesce
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.record import SequenceRecord, list_sequences
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.phases.model import Frame, SpanIndex

QUORUM_CHANGES = ("quorum-lost", "quorum-gained")


def list_entries(store: Store, kinds: Iterable[str], node: str, frame: Frame) -> list[Entry]:
    """Return the entries of some kinds that happened on a node in a time range, in the order of the timeline."""
    index = _index_by_node(store)
    found = (item for kind in kinds for item in index.select((kind, node), frame))
    return [entry for _, entry, _ in sorted(found, key=itemgetter(0))]


def find_near_entry(store: Store, kinds: Iterable[str], node: str, at: float, program: str = "") -> Entry | None:
    """Return the entry for an event that another line dates slightly differently.  It can be about one `program`."""
    near = list_entries(store, kinds, node, Frame(at, at).widen(SAME_MOMENT_S))
    matching = (entry for entry in near if program in ("", entry.details.program))
    return min(matching, key=lambda entry: abs(entry.ts - at), default=None)


def find_next_entry(store: Store, kind: str, node: str, at: float) -> Entry | None:
    """Return the first entry of a kind on a node after a time."""
    item = _index_by_node(store).find_next((kind, node), at)
    return item[1] if item else None


@once
def _index_by_node(store: Store) -> SpanIndex[tuple[int, Entry, str | None]]:
    """Return each entry with its place in the timeline.  Several nodes can share a change of quorum."""
    placed = []
    for place, entry in enumerate(read_timeline(store)):
        nodes = {entry.node, *entry.details.nodes} if entry.kind in QUORUM_CHANGES else {entry.node}
        placed += [(place, entry, node) for node in nodes]
    return SpanIndex(placed, _locate_entry)


def _locate_entry(item: tuple[int, Entry, str | None]) -> tuple[tuple[str, str | None], float, float]:
    _, entry, node = item
    return (entry.kind, node), entry.ts, entry.ts


def list_nodes(store: Store) -> list[str]:
    """Return the names of the cluster's nodes."""
    return [row.name for row in store.table("node")]


@once
def index_sequences(store: Store) -> SpanIndex[SequenceRecord]:
    """Return the startups and shutdowns by node."""
    return SpanIndex(list_sequences(store), lambda sequence: (sequence.node, sequence.began, sequence.ended))


def list_logged(store: Store, node: str) -> list[Frame]:
    """Return the time ranges that the logs of a node cover."""
    return [Frame(*span) for span in find_coverage(store).spans.get(node, ())]


def find_logged(store: Store, node: str, at: float) -> Frame:
    """Return the time range around a moment that the logs of a node cover; without any, only that moment."""
    return next((span for span in list_logged(store, node) if span.overlaps(at, at)), Frame(at, at))


@once
def find_extent(store: Store) -> Frame:
    """Return the time from the first line of all logs to the last."""
    coverage = find_coverage(store)
    beginnings = (since for spans in coverage.spans.values() for since, _ in spans)
    return Frame(min(beginnings, default=-inf), coalesce(coverage.find_end(), inf))


class MovedSteps(NamedTuple):
    """The steps with a whole-second timestamp that the order of their sequence has moved within that second."""

    events: set[int]
    moments: set[tuple[str | None, str, float]]  # the node, the daemon and the time


@once
def find_moved_steps(store: Store) -> MovedSteps:
    """Return the steps whose time has a fraction that no log has."""
    steps = ((sequence.node, step) for sequence in list_sequences(store) for step in sequence.steps)
    moved = [(node, step) for node, step in steps if not step.digits and step.ts % 1]
    return MovedSteps({step.event for _, step in moved}, {(node, step.daemon, step.ts) for node, step in moved})
