"""Put the entries of the timeline in order, although some timestamps have only whole seconds.

Within one second, two entries that are logged in the same file keep the order of that file.  Entries from
different files follow the entries that they need, so that a node does not join before its Corosync has started.
"""

import heapq
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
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
    lines: dict[Proof, list[Line]] = defaultdict(list)
    coarse_events = set()
    events = [entry.proofs[0] for entry in entries if isinstance(entry.proofs[0], int)]
    for witness in store.rows(WITNESSES, events) if events else ():
        lines[witness.event].append(Line(witness.source, witness.line))
        if witness.digits <= 0:
            coarse_events.add(witness.event)
    marked = []
    for entry in entries:
        proof = entry.proofs[0]
        if isinstance(proof, Line):
            lines[proof] = [proof]
        is_coarse = entry.is_coarse or proof in coarse_events or entry.ts % 1 == 0
        marked.append(entry._replace(is_coarse=is_coarse))
    marked.sort(key=_get_order)
    for _, same_second in groupby(marked, key=lambda entry: floor(entry.ts)):
        earliest = 0.0
        for entry in _order_by_files([*same_second], lines):
            earliest = max(earliest, entry.ts)
            yield entry._replace(ts=earliest) if entry.is_coarse else entry


def _get_order(entry: Entry) -> tuple[float, bool, int]:
    """Return the time of an entry.  At the same time, a boot comes first, and then the events in their order."""
    proof = entry.proofs[0]
    return entry.ts, entry.kind != "booted", proof if isinstance(proof, int) else -1


def _order_by_files(entries: Sequence[Entry], lines: Mapping[Proof, Sequence[Line]]) -> Iterator[Entry]:
    """Yield the entries of one second.  Their times decide where no file does, or where the files disagree."""
    followers, waiting = defaultdict(list), [0] * len(entries)
    for earlier, later in (*_list_neighbours(entries, lines), *_list_prerequisites(entries)):
        first, second = entries[earlier], entries[later]
        if first.ts > second.ts and not (first.is_coarse or second.is_coarse):  # their times say otherwise
            continue
        followers[earlier].append(later)
        waiting[later] += 1
    ready = [place for place, count in enumerate(waiting) if not count]
    remaining = dict(enumerate(entries))
    while remaining:
        place = heapq.heappop(ready) if ready else next(iter(remaining))
        yield remaining.pop(place)
        for later in followers[place]:
            waiting[later] -= 1
            if not waiting[later] and later in remaining:
                heapq.heappush(ready, later)


def _list_neighbours(entries: Sequence[Entry], lines: Mapping[Proof, Sequence[Line]]) -> Iterator[tuple[int, int]]:
    """Yield the places of each two entries that follow each other in a file."""
    dated_by_line = (place for place, entry in enumerate(entries) if entry.bounds is None and entry.kind != "booted")
    logged = sorted((line, place) for place in dated_by_line for line in lines.get(entries[place].proofs[0], ()))
    for (line, earlier), (next_line, later) in pairwise(logged):
        if line.source == next_line.source and earlier != later:
            yield earlier, later


def _list_prerequisites(entries: Sequence[Entry]) -> Iterator[tuple[int, int]]:
    """Yield the places of each two entries of which the first must have happened before the second."""
    places = {(entry.node, entry.kind, entry.details.program): place for place, entry in enumerate(entries)}
    for later, entry in enumerate(entries):
        if entry.kind in PREREQUISITES and (key := (entry.node, *PREREQUISITES[entry.kind])) in places:
            yield places[key], later
