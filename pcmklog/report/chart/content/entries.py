"""Look up the entries of the timeline, from which a chart takes its events and the ends of its other bars."""

from collections.abc import Collection, Iterable
from operator import itemgetter

from pcmklog.report.chart.content.history import SpanIndex
from pcmklog.report.chart.content.tracks import Frame
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, Proof

QUORUM_CHANGES = ("quorum-lost", "quorum-gained")
SAME_EVENT_S = 2.0  # within which several nodes or daemons log one event


def list_entries(store: Store, kinds: Iterable[str], node: str, frame: Frame) -> list[Entry]:
    """Return the entries of some kinds that happened on a node in a time range, in the order of the timeline."""
    index = _index_by_node(store)
    found = (item for kind in kinds for item in index.select((kind, node), frame))
    return [entry for _, entry, _ in sorted(found, key=itemgetter(0))]


def find_near_entry(store: Store, kinds: Iterable[str], node: str, at: float) -> Entry | None:
    """Return the entry for an event that another line dates slightly differently."""
    near = list_entries(store, kinds, node, Frame(at - SAME_EVENT_S, at + SAME_EVENT_S))
    return min(near, key=lambda entry: abs(entry.ts - at), default=None)


def find_next_entry(store: Store, kind: str, node: str, at: float) -> Entry | None:
    """Return the first entry of a kind on a node after a time."""
    item = _index_by_node(store).find_next((kind, node), at)
    return item[1] if item else None


def list_citing_entries(store: Store, kinds: Collection[str], proof: Proof | None) -> list[Entry]:
    """Return the entries of some kinds whose event a line shows."""
    if proof is None:
        return []
    return [entry for entry in _map_by_proof(store).get(proof, ()) if entry.kind in kinds]


def find_citing_entry(store: Store, kinds: Collection[str], proof: Proof | None) -> Entry | None:
    """Return the first of these entries."""
    return next(iter(list_citing_entries(store, kinds, proof)), None)


@once
def _index_by_node(store: Store) -> SpanIndex[tuple[int, Entry, str | None]]:
    """Return each entry with its place in the timeline.  Several nodes can share a change of quorum."""
    placed = []
    for place, entry in enumerate(read_timeline(store)):
        nodes = {entry.node, *entry.details.nodes} if entry.kind in QUORUM_CHANGES else {entry.node}
        placed += [(place, entry, node) for node in nodes]
    return SpanIndex(placed, lambda item: ((item[1].kind, item[2]), item[1].ts, item[1].ts))


@once
def _map_by_proof(store: Store) -> dict[Proof, list[Entry]]:
    entries: dict[Proof, list[Entry]] = {}
    for entry in read_timeline(store):
        entries.setdefault(entry.proofs[0], []).append(entry)
    return entries
