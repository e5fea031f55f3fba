"""Find the differences between two records, and group those that several inputs share."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from difflib import SequenceMatcher
from typing import NamedTuple

from pcmklog.report.wording import escape_controls
from pcmklog.words import count_common_start, join_first
from tools.compare_outputs.records import CAUSES, COMMANDS, JSON, STATUS, VIEWS, Record

MAX_NAMES, MAX_LINES, WIDTH, CONTEXT = 5, 8, 200, 60


class Difference(NamedTuple):
    """Lines of a view that went, and those that came in their place."""

    view: str
    removed: tuple[str, ...]
    added: tuple[str, ...]

    def identify(self) -> object:
        """Return what equal differences share: all but their numbers, and in JSON only the key."""
        if self.view == JSON:
            return self.view, _get_json_key((self.removed or self.added)[0])
        if self.view in (STATUS, CAUSES, COMMANDS):
            return self
        return re.sub(r"\d+", "0", repr(self))


class Group(NamedTuple):
    """A difference as the first input has it, and the names of all inputs with an equal one."""

    example: Difference
    names: list[str]


def _get_json_key(line: str) -> str:
    return line.partition(": ")[0]


def compare_records(before: Record, after: Record) -> Iterator[Difference]:
    """Yield the differences; causes and commands come with their origin, which alone is no difference."""
    for view in VIEWS:
        old, new = before.views.get(view, []), after.views.get(view, [])
        if old == new:
            continue
        for removed, added in _compare_by_key(old, new) if view == JSON else _compare_lines(old, new):
            yield Difference(view, _add_origins(removed, before), _add_origins(added, after))


def _compare_lines(old: list[str], new: list[str]) -> Iterator[tuple[list[str], list[str]]]:
    for tag, old_start, old_end, new_start, new_end in SequenceMatcher(None, old, new).get_opcodes():
        if tag != "equal":
            yield old[old_start:old_end], new[new_start:new_end]


def _compare_by_key(old: list[str], new: list[str]) -> Iterator[tuple[list[str], list[str]]]:
    by_key: dict[str, tuple[list[str], list[str]]] = defaultdict(lambda: ([], []))
    for side, lines in enumerate((old, new)):
        for line in lines:
            by_key[_get_json_key(line)][side].append(line)
    for old_values, new_values in by_key.values():
        if old_values != new_values:
            yield from _compare_lines(old_values, new_values)


def _add_origins(lines: Sequence[str], record: Record) -> tuple[str, ...]:
    return tuple(f"[{origin}] {line}" if (origin := record.origins.get(line)) else line for line in lines)


def group_differences(differences: Iterable[tuple[str, Difference]]) -> list[Group]:
    """Group the differences of named inputs: in the order of the views, and the most frequent first."""
    groups: dict[object, Group] = {}
    for name, difference in differences:
        group = groups.setdefault(difference.identify(), Group(difference, []))
        if name not in group.names:
            group.names.append(name)
    return sorted(groups.values(), key=lambda group: (VIEWS.index(group.example.view), -len(group.names)))


def write_group(group: Group, *, is_full: bool) -> Iterator[str]:
    """Yield the heading of a group, and its lines."""
    view, removed, added = group.example
    yield f"== {view}: {join_first(group.names, len(group.names) if is_full else MAX_NAMES)}"
    shared = count_common_start([*removed, *added]) if removed and added else 0
    for sign, lines in (("-", removed), ("+", added)):
        shown = lines if is_full else [_shorten_line(line, shared) for line in lines[:MAX_LINES]]
        yield from (f"{sign} {escape_controls(line)}" for line in shown)
        if len(shown) < len(lines):
            yield f"{sign} ... {len(lines) - len(shown)} more"


def _shorten_line(line: str, shared: int) -> str:
    """Return a line within the width, with the place at which it begins to differ."""
    if shared > 2 * CONTEXT:
        line = f"{line[:CONTEXT]} ... {line[shared - CONTEXT // 2 :]}"
    return line if len(line) <= WIDTH else f"{line[:WIDTH]} ..."
