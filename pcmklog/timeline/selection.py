"""Select the entries that a view shows, and fold their repeats."""

from collections.abc import Collection, Hashable, Iterable, Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.timeline.entry import Entry, load_kinds

MAX_CYCLE = 12  # entries
MIN_CYCLES = 3  # of several entries; a single entry is folded from its first repeat on
MIN_MILESTONE_CYCLES = 5  # fewer outages or fencings each keep their own rows
SIDE_EFFECTS = ("software", "membership")  # the subjects of the entries that do not end a loop
RESPAWN_KINDS = ("daemon-exited", "daemon-killed", "daemon-failed", "daemon-respawned")
MAX_RESPAWN_PAUSE_S = 10.0  # between two entries of daemons that fail in turn


class FoldedEntry(NamedTuple):
    """An entry with the later entries that only repeat it."""

    entry: Entry
    repeats: Sequence[Entry] = ()


def select_period(entries: Iterable[Entry], since: float, until: float) -> list[Entry]:
    """Return the entries that happened in a time range, or may have."""
    selected = []
    for entry in entries:
        earliest = latest = entry.ts
        if entry.bounds:
            earliest, latest = entry.bounds.earliest or entry.ts, entry.bounds.latest
        elif entry.is_coarse:
            latest = entry.ts + 0.999
        if earliest <= until and latest >= since:
            selected.append(entry)
    return selected


def is_about(entry: Entry, names: Collection[str]) -> bool:
    """Return whether an entry concerns one of these nodes, services, resources, programs or packages."""
    details = entry.details
    own = (entry.node, details.peer, details.service, details.resource, details.program, details.package)
    return any(name in names for name in (*own, *details.nodes) if name)


def fold_repeats(entries: Sequence[Entry]) -> Iterator[FoldedEntry]:
    """Yield the entries in their order.  A run of entries that is repeated comes only once."""
    keys = [_identify(entry) for entry in entries]
    start = 0
    while start < len(entries):
        if groups := _group_interleaved_loops(entries, keys, start):
            yield from (FoldedEntry(first, repeats) for first, *repeats in groups)
            start += sum(map(len, groups))
            continue
        length, end = _find_cycle(entries, keys, start)
        members = [*range(start, end)]
        if length > 1 and not _has_milestone(entries[start : start + length]):
            members += _follow_loop(entries, keys, range(start, end), length)
        for first in range(length):
            yield FoldedEntry(entries[start + first], [entries[place] for place in members[first + length :: length]])
        folded = set(members)
        yield from fold_repeats([entries[place] for place in range(end, members[-1]) if place not in folded])
        start = members[-1] + 1


def _identify(entry: Entry) -> Hashable:
    return entry.kind, entry.node, entry.is_routine, entry.details._replace(pid=None)


def _group_interleaved_loops(entries: Sequence[Entry], keys: Sequence[Hashable], start: int) -> list[list[Entry]]:
    """Return the groups of equal entries from a place on, if several daemons fail there in no fixed order."""
    if entries[start].kind not in RESPAWN_KINDS:
        return []
    last = start
    for place in range(start + 1, len(entries)):
        entry = entries[place]
        if load_kinds()[entry.kind].subject not in SIDE_EFFECTS or entry.ts - entries[last].ts > MAX_RESPAWN_PAUSE_S:
            break
        if entry.kind in RESPAWN_KINDS:
            last = place
    groups: dict[Hashable, list[Entry]] = {}
    for place in range(start, last + 1):
        groups.setdefault(keys[place], []).append(entries[place])
    repeated = (group[0] for group in groups.values() if len(group) >= MIN_CYCLES)
    daemons = {(entry.node, entry.details.program) for entry in repeated if entry.kind in RESPAWN_KINDS}
    return [*groups.values()] if len(daemons) > 1 else []


def _follow_loop(entries: Sequence[Entry], keys: Sequence[Hashable], rounds: range, length: int) -> Iterator[int]:
    """Yield the places of the entries that continue a loop, after a side effect or in an incomplete last round."""
    pause_s = max(entries[place].ts - entries[place - 1].ts for place in rounds[1:])
    cycle, last, count = keys[rounds.start : rounds.start + length], rounds[-1], 0
    for place in range(rounds.stop, len(entries)):
        entry = entries[place]
        if entry.ts - entries[last].ts > 2 * pause_s + SAME_MOMENT_S or place - last > MAX_CYCLE:
            return
        if keys[place] == cycle[count % length]:
            last, count = place, count + 1
            yield place
        elif load_kinds()[entry.kind].subject not in SIDE_EFFECTS or keys[place] in cycle:
            return


def _has_milestone(cycle: Sequence[Entry]) -> bool:
    return any(load_kinds()[entry.kind].milestone for entry in cycle)


def _find_cycle(entries: Sequence[Entry], keys: Sequence[Hashable], start: int) -> tuple[int, int]:
    """Return the length of the shortest cycle that begins at a place, and the place after its last whole repeat."""
    for length in range(1, MAX_CYCLE + 1):
        cycle, end = keys[start : start + length], start + length
        while keys[end : end + length] == cycle:
            end += length
        cycles = (end - start) // length
        if cycles > 1 and cycles >= _count_needed_cycles(entries[start : start + length]):
            return length, end
    return 1, start + 1


def _count_needed_cycles(cycle: Sequence[Entry]) -> int:
    if _has_milestone(cycle):
        return MIN_MILESTONE_CYCLES
    return MIN_CYCLES if len(cycle) > 1 else 2
