"""Put the entries of the timeline in order, although some timestamps have only whole seconds.

Within one second, two entries that are logged in the same file keep the order of that file.  Entries from
different files follow the entries that they need, so that a node does not join before its Corosync has started.
"""

import heapq
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby, pairwise
from math import floor

from pcmklog.model import Line
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry, Proof

WITNESSES = """
select w.event, w.source, w.line, e.digits from witness w join event e on e.id = w.event
where w.event in (select unnest(?::bigint[]))
"""
PREREQUISITES = {
    "node-joined": ("software-started", "Corosync"),
    "node-rejoined": ("software-started", "Corosync"),
    "node-left": ("software-stopped", "Pacemaker"),
    "quorum-lost": ("node-lost", ""),
}
"""The kind and the program of the entry that precedes an entry about the same node in the same second."""


def order_entries(store: Store, entries: Sequence[Entry]) -> Iterator[Entry]:
    """Yield the entries in order, and mark those of which only the second is known.

    Such an entry gets the earliest time that agrees with its place.
    """
    lines, coarse_events = _locate_proofs(store, entries)
    marked = []
    for entry in entries:
        is_coarse = entry.is_coarse or entry.proofs[0] in coarse_events or entry.ts % 1 == 0
        marked.append(entry._replace(is_coarse=is_coarse))
    marked.sort(key=_get_order)
    for _, group in groupby(marked, key=lambda entry: floor(entry.ts)):
        earliest, same_second = 0.0, [*group]
        for place in _order_by_files(same_second, lines, _list_prerequisites(same_second)):
            entry = same_second[place]
            earliest = max(earliest, entry.ts)
            yield entry._replace(ts=earliest) if entry.is_coarse else entry


def merge_entries(store: Store, first: Sequence[Entry], ordered: Sequence[Entry], last: Sequence[Entry]) -> list[int]:
    """Return the order of some further events among `ordered` entries, as places in `[*first, *ordered, *last]`.

    Among events with the same time, the files decide.  Otherwise those of `first` come first, and those of `last` last.
    """
    entries = [*first, *ordered, *last]
    kept = range(len(first), len(first) + len(ordered))
    times = [round(entry.ts, 3) for entry in entries]  # as a report has them
    before, after = (
        sorted(part, key=times.__getitem__) for part in (range(kept.start), range(kept.stop, len(entries)))
    )
    order = []
    for _, group in groupby(heapq.merge(before, kept, after, key=times.__getitem__), key=times.__getitem__):
        places = [*group]
        known = [index for index, place in enumerate(places) if place in kept]
        if len(places) > max(len(known), 1):  # a further event shares its time with another event
            same_time = [entries[place]._replace(ts=times[place]) for place in places]
            lines, _ = _locate_proofs(store, same_time)
            places = [places[index] for index in _order_by_files(same_time, lines, pairwise(known))]
        order += places
    return order


def _locate_proofs(store: Store, entries: Iterable[Entry]) -> tuple[dict[Proof, list[Line]], set[int]]:
    """Return all copies of the first line of each entry, and the events whose timestamps have only whole seconds."""
    proofs = [proof for entry in entries for proof in entry.proofs[:1]]
    lines: dict[Proof, list[Line]] = {proof: [proof] for proof in proofs if isinstance(proof, Line)}
    coarse_events = set()
    events = [proof for proof in proofs if isinstance(proof, int)]
    for witness in store.rows(WITNESSES, events) if events else ():
        lines.setdefault(witness.event, []).append(Line(witness.source, witness.line))
        if witness.digits <= 0:
            coarse_events.add(witness.event)
    return lines, coarse_events


def _get_order(entry: Entry) -> tuple[float, bool, int]:
    """Return the time of an entry.  At the same time, a boot comes first, and then the events in their order."""
    proof = entry.proofs[0]
    return entry.ts, entry.kind != "booted", proof if isinstance(proof, int) else -1


def _order_by_files(
    entries: Sequence[Entry], lines: Mapping[Proof, Sequence[Line]], needed: Iterable[tuple[int, int]]
) -> Iterator[int]:
    """Yield the places of the entries of one second.  `needed` are pairs of places whose order is known.

    The times decide where no file does, or where the files disagree.
    """
    followers, waiting = defaultdict(list), [0] * len(entries)
    for earlier, later in (*_list_neighbours(entries, lines), *needed):
        first, second = entries[earlier], entries[later]
        if first.ts > second.ts and not (first.is_coarse or second.is_coarse):  # their times say otherwise
            continue
        followers[earlier].append(later)
        waiting[later] += 1
    ready = [place for place, count in enumerate(waiting) if not count]
    remaining = dict(enumerate(entries))
    while remaining:
        place = heapq.heappop(ready) if ready else next(iter(remaining))
        del remaining[place]
        yield place
        for later in followers[place]:
            waiting[later] -= 1
            if not waiting[later] and later in remaining:
                heapq.heappush(ready, later)


def _list_neighbours(entries: Sequence[Entry], lines: Mapping[Proof, Sequence[Line]]) -> Iterator[tuple[int, int]]:
    """Yield the places of each two entries that follow each other in a file."""
    dated_by_line = (place for place, entry in enumerate(entries) if entry.bounds is None and entry.kind != "booted")
    logged = sorted(
        (line, place) for place in dated_by_line for proof in entries[place].proofs[:1] for line in lines.get(proof, ())
    )
    for (line, earlier), (next_line, later) in pairwise(logged):
        if line.source == next_line.source and earlier != later:
            yield earlier, later


def _list_prerequisites(entries: Sequence[Entry]) -> Iterator[tuple[int, int]]:
    """Yield the places of each two entries of which the first must have happened before the second."""
    places = {(entry.node, entry.kind, entry.details.program): place for place, entry in enumerate(entries)}
    for later, entry in enumerate(entries):
        if entry.kind in PREREQUISITES and (key := (entry.node, *PREREQUISITES[entry.kind])) in places:
            yield places[key], later
