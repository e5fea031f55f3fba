"""Make findings from the entries of the timeline.

A rule that reports an event does not detect it.  A Python rule calls `select_entries` and `report_entry`, and adds what
it knows about the event.  `match_patterns` does the same for the `[[event]]` entries of a rule's table.
"""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.spans import split_runs
from pcmklog.model import SAYS_WHY, EntryName, Finding
from pcmklog.rules.engine.event_patterns import Neighbour, TimelinePattern, spell_detail
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.state.virtual_time import get_real_time
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline, read_undated_entries
from pcmklog.timeline.entry import Details, Entry, load_kinds
from pcmklog.words import clock, full_stop, times

OPTIONAL_PART = compile_lazily(r"\[([^][|]*\{\w+\}[^][|]*)(?:\|([^][]*))?\]")
PLACEHOLDER = compile_lazily(r"\{(\w+)\}")
ANY_NODE = ""  # the key under which the times of all nodes are listed


def select_entries(store: Store, *kinds: str, with_routine: bool = False) -> list[Entry]:
    """Return the timeline's entries of some kinds in chronological order, by default without the routine ones.

    The events of lines without a timestamp come first.  Their `real_time` is None.
    """
    entries = (*read_undated_entries(store), *read_timeline(store))
    return [entry for entry in entries if entry.kind in kinds and (with_routine or not entry.is_routine)]


def fold_entries(entries: Iterable[Entry], gap_s: float, key: Callable[[Entry], Hashable]) -> list[list[Entry]]:
    """Group the entries that have the same key and follow each other within a gap."""
    by_key: dict[Hashable, list[Entry]] = {}
    for entry in entries:
        by_key.setdefault(key(entry), []).append(entry)
    runs = (split_runs(similar, lambda last, entry: entry.ts - last.ts <= gap_s) for similar in by_key.values())
    return sorted((run for of_key in runs for run in of_key), key=lambda run: run[0].ts)


def name_entry(entry: Entry) -> EntryName | None:
    """Return the value of `Finding.entry` for an entry, or None if the entry is undated and so not in the timeline."""
    return None if entry.real_time is None else EntryName(entry.kind, entry.node, entry.ts)


def report_entry(entry: Entry, title: str, repeats: Sequence[Entry] = ()) -> Finding:
    """Return the finding of an entry and its later repeats, with their node, times, lines and subject."""
    details, kind = entry.details, load_kinds()[entry.kind]
    proofs = dict.fromkeys(proof for shown in (entry, *repeats) for proof in (*shown.proofs, *shown.echoes))
    return Finding(
        entry.node if len(entry.affected_nodes) == 1 else None,
        title,
        at=entry.real_time,
        until=get_real_time((repeats[-1].until or repeats[-1].ts) if repeats else entry.until),
        evidence=tuple(proofs)[:MAX_EVIDENCE],
        nodes=entry.affected_nodes if kind.is_shared else (),
        resources=(details.resource,) if details.resource else (),
        # Entries of other subjects use these two details for a shutdown, a package or a tool.
        operation=details.operation if kind.subject == "service" else "",
        daemon=details.program.lower() if kind.subject == "software" else "",
        pid=details.pid,
        entry=name_entry(entry),
    )


def match_patterns(patterns: Sequence[TimelinePattern], timeline: Sequence[Entry]) -> Iterator[Finding]:
    """Yield the findings of a rule's patterns.  An entry belongs to the first pattern that matches it."""
    taken: set[Entry] = set()
    for pattern in patterns:
        entries = [entry for entry in _list_matches(pattern, timeline) if entry not in taken]
        taken.update(entries)
        if pattern.fold_s is None:
            yield from (_report_match(pattern, entry, ()) for entry in entries)
        else:
            runs = fold_entries(entries, pattern.fold_s, _identify_repeat)
            yield from (_report_match(pattern, first, repeats) for first, *repeats in runs)


def _list_matches(pattern: TimelinePattern, timeline: Sequence[Entry]) -> list[Entry]:
    entries = [entry for entry in timeline if pattern.selector.matches(entry)]
    if not pattern.with_routine:
        entries = [entry for entry in entries if not entry.is_routine]
    for neighbour in pattern.neighbours if entries else ():
        index = _NeighbourIndex(neighbour, timeline)
        entries = [entry for entry in entries if index.has_neighbour(entry) == neighbour.is_required]
    return entries


class _NeighbourIndex:
    """The entries that can be the neighbour in a pattern, by node."""

    def __init__(self, neighbour: Neighbour, timeline: Sequence[Entry]) -> None:
        self._neighbour = neighbour
        self._timeline = timeline
        self._places = {entry: place for place, entry in enumerate(timeline)}
        self._by_node: dict[str, list[int]] = {}
        for place, entry in enumerate(timeline):
            if neighbour.selector.matches(entry):
                for node in (ANY_NODE, *entry.affected_nodes):
                    self._by_node.setdefault(node, []).append(place)

    def has_neighbour(self, entry: Entry) -> bool:
        """Return whether an entry has such a neighbour.  The timeline's order decides between equal times."""
        place = self._places[entry]
        for node in self._list_nodes(entry):
            nearest = self._find_nearest(self._by_node.get(node, []), place)
            if nearest is not None and abs(self._timeline[nearest].ts - entry.ts) <= self._neighbour.within_s:
                return True
        return False

    def _list_nodes(self, entry: Entry) -> Sequence[str]:
        if self._neighbour.on == "any-node":
            return [ANY_NODE]
        if self._neighbour.on == "peer":
            return [entry.details.peer] if entry.details.peer else entry.details.nodes
        return entry.affected_nodes

    def _find_nearest(self, places: Sequence[int], place: int) -> int | None:
        nearest = bisect_left(places, place) - 1 if self._neighbour.is_earlier else bisect_right(places, place)
        return places[nearest] if 0 <= nearest < len(places) else None


def _identify_repeat(entry: Entry) -> Hashable:
    """Return what the repeats of an event have in common.  Their process IDs, durations and counts can differ."""
    return entry.kind, entry.node, entry.details._replace(pid=None, seconds=None, occurrences=None)


def _report_match(pattern: TimelinePattern, entry: Entry, repeats: Sequence[Entry]) -> Finding:
    values = {name: spell_detail(entry, name) for name in Details._fields}
    values |= {
        "node": entry.node or "the cluster",
        "time": clock(entry.real_time),
        "times": times(1 + len(repeats)) if repeats else "",
    }
    title = _fill_title(pattern.title, values)
    extra = {name: values[name] for name in pattern.extra if values[name]}
    quote = next((values[name] for name in ("reason", "command") if f"{{{name}}}" in pattern.title), "")
    return replace(
        report_entry(entry, title, repeats),
        severity=pattern.severity,
        variant=pattern.variant,
        extra={**extra, SAYS_WHY: ""} if pattern.says_why else extra,
        quote=quote,
    )


def _fill_title(template: str, values: dict[str, str]) -> str:
    """Return a title.  In `[A|B]`, the optional `B` replaces `A` if a placeholder in `A` has no value."""

    def choose_part(part: re.Match[str]) -> str:
        return part[1] if all(values.get(name) for name in PLACEHOLDER.findall(part[1])) else part[2] or ""

    filled = OPTIONAL_PART.sub(choose_part, template)
    return full_stop(filled.format_map({name: value or "(unknown)" for name, value in values.items()}))
