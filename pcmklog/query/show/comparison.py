"""Compare the copies of a file.  The true lines are compared, so that a secret that differs shows as a difference."""

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Hashable, Iterator, Sequence
from difflib import SequenceMatcher
from itertools import pairwise
from typing import NamedTuple

from pcmklog.model import PcmklogError
from pcmklog.query.show.files import StoredFile
from pcmklog.query.show.reader import FileReader, is_log
from pcmklog.query.show.types import DiffLine, FileComparison, FileVersion, Remark
from pcmklog.report.privacy.secrets.patterns import HIDDEN
from pcmklog.state.host.peers.own_values import generalize_line, identify_node
from pcmklog.state.host.peers.peer_files import UNDER_ETC
from pcmklog.store import Store
from pcmklog.words import NOBODY, natural

MAX_JUDGED_CHARS = 2000  # of a line in which a node's own values are sought

MAX_GAP_LINES = 300  # a longer gap counts as replaced, but for its equal beginning and end


class _Text(NamedTuple):
    """The lines of a copy as they are, as they are shown, and as they are shown where they differ."""

    file: StoredFile
    raw: list[str]
    shown: list[str]
    differing: list[str]


def compare_copies(reader: FileReader, copies: Sequence[StoredFile], context: int) -> FileComparison:
    """Group equal copies, and compare each group with the largest; a file that is not shown is only grouped."""
    if len(copies) > 1 and all(is_log(file) and file.shown.lines for file in copies):
        raise PcmklogError(f"{copies[0].shown.path} is a log; `pcmklog lines` shows those of all nodes on one clock.")
    refusal = next(filter(None, map(reader.explain_refusal, copies)), "")
    if refusal and len(copies) > 1 and not all(file.source.digest for file in copies):
        raise PcmklogError(refusal)
    groups = group_copies(reader.store, copies)
    texts = [] if refusal or len(groups) == 1 else [_read_text(reader, group[0]) for group in groups]
    versions = tuple(
        FileVersion(
            tuple(str(file.shown.node) for file in group),
            group[0].shown,
            tuple(_list_hunks(reader.store, texts[0], texts[number], context)) if texts and number else (),
        )
        for number, group in enumerate(groups)
    )
    notes = [refusal] if refusal else [note for text in texts for note in reader.list_notes(text.file, differs=True)]
    if texts and not all(version.hunks for version in versions[1:]):
        notes.append("Copies without a changed line differ in their line ends, or in what was not stored.")
    return FileComparison(versions, list_missing_nodes(reader, copies), tuple(dict.fromkeys(notes)))


def group_copies(store: Store, copies: Sequence[StoredFile]) -> list[list[StoredFile]]:
    """Return the copies by their content, the largest group first."""
    by_content: dict[Hashable, list[StoredFile]] = defaultdict(list)
    for file in copies:
        by_content[file.source.digest or tuple(_read_raw(store, file))].append(file)
    return sorted(by_content.values(), key=len, reverse=True)


def list_missing_nodes(reader: FileReader, copies: Sequence[StoredFile]) -> tuple[str, ...]:
    """Return the shown names of the nodes that have none of the copies."""
    store = reader.store
    nodes = {row.node for row in store.sources} | {row.name for row in store.table("node")}
    return tuple(reader.clean(sorted(nodes - {None, NOBODY, *(file.node for file in copies)}, key=natural)))


def _read_raw(store: Store, file: StoredFile) -> list[str]:
    return store.raw_lines(file.source.id, 1, file.shown.lines)


def _read_text(reader: FileReader, file: StoredFile) -> _Text:
    shown, differing = ([*reader.read_lines(file, 1, file.shown.lines, differs=differs)] for differs in (False, True))
    return _Text(file, _read_raw(reader.store, file), shown, differing)


def _list_hunks(store: Store, old: _Text, new: _Text, context: int) -> Iterator[tuple[DiffLine, ...]]:
    """Yield the changes with the equal lines around them; changes whose context touches are one hunk."""
    hunk: list[DiffLine] = []
    done, shift = 0, 0  # the old line behind the last change, and how far down the new text has it
    for change in list_changes(old.raw, new.raw):
        if hunk and change.old.start - done > 2 * context:
            yield (*hunk, *_list_equal(old, new, range(done, done + context), shift))
            hunk = []
        begin = done if hunk else max(change.old.start - context, done)
        hunk += _list_equal(old, new, range(begin, change.old.start), shift)
        hunk += _list_changed(store, old, new, change)
        done, shift = change.old.stop, change.new.stop - change.old.stop
    if hunk:
        yield (*hunk, *_list_equal(old, new, range(done, min(done + context, len(old.raw))), shift))


def _list_equal(old: _Text, new: _Text, indexes: range, shift: int) -> Iterator[DiffLine]:
    for at in indexes:
        yield DiffLine(" ", at + old.file.shown.first_line, at + shift + new.file.shown.first_line, old.shown[at])


def _list_changed(store: Store, old: _Text, new: _Text, change: Change) -> Iterator[DiffLine]:
    pairs = zip(change.old, change.new, strict=True) if len(change.old) == len(change.new) else ()
    remarks = dict(enumerate(_judge_pair(store, old, new, *pair) for pair in pairs))
    for place, at in enumerate(change.old):
        yield DiffLine("-", at + old.file.shown.first_line, None, old.differing[at], remarks.get(place, ""))
    for place, at in enumerate(change.new):
        yield DiffLine("+", None, at + new.file.shown.first_line, new.differing[at], remarks.get(place, ""))


def _judge_pair(store: Store, old: _Text, new: _Text, old_index: int, new_index: int) -> Remark:
    """Return whether two lines differ only in what belongs to their nodes, or only in what is hidden."""
    shown = old.differing[old_index]
    if shown == new.differing[new_index] and HIDDEN in shown:
        return "hidden"  # even if the secrets contain their nodes' names, which the other remark would reveal
    before, after = old.raw[old_index], new.raw[new_index]
    if max(len(before), len(after)) <= MAX_JUDGED_CHARS:
        first, second = (identify_node(store, str(text.file.node)) for text in (old, new))
        path = f"/{found[1]}" if (found := UNDER_ETC.search(old.file.path)) else ""
        parts = generalize_line(before, first, second, path)
        # A device or an id only looks as if it were a node's own: that it differs may be the fault.
        is_certain = not any(role.startswith("some") for role in parts[1::2])
        if is_certain and parts == generalize_line(after, second, first, path):
            return "own"
    return ""


# ----------------------------------------------------------------------
# Find the changed lines between two texts.
#
# `difflib` takes quadratic time or more, so it gets only the short gaps between lines that each text has exactly once.


class Change(NamedTuple):
    """The indexes of some lines of the first text, and of those that the other has in their place."""

    old: range
    new: range


def list_changes(old: Sequence[str], new: Sequence[str]) -> Iterator[Change]:
    """Yield the changes from top to bottom; all lines between them are equal.

    >>> [*list_changes("abc", "aXcd")]
    [Change(old=range(1, 2), new=range(1, 2)), Change(old=range(3, 3), new=range(3, 4))]
    """
    anchors = [(-1, -1), *_find_anchors(old, new), (len(old), len(new))]
    for (old_above, new_above), (old_below, new_below) in pairwise(anchors):
        gap = _trim(old, new, Change(range(old_above + 1, old_below), range(new_above + 1, new_below)))
        if gap.old and gap.new and max(len(gap.old), len(gap.new)) <= MAX_GAP_LINES:
            matcher = SequenceMatcher(None, [old[at] for at in gap.old], [new[at] for at in gap.new])
            for tag, old_begin, old_end, new_begin, new_end in matcher.get_opcodes():
                if tag != "equal":
                    yield Change(gap.old[old_begin:old_end], gap.new[new_begin:new_end])
        elif gap.old or gap.new:
            yield gap


def _trim(old: Sequence[str], new: Sequence[str], gap: Change) -> Change:
    left, right = gap
    while left and right and old[left[0]] == new[right[0]]:
        left, right = left[1:], right[1:]
    while left and right and old[left[-1]] == new[right[-1]]:
        left, right = left[:-1], right[:-1]
    return Change(left, right)


def _find_anchors(old: Sequence[str], new: Sequence[str]) -> list[tuple[int, int]]:
    """Return the indexes of the longest series of unique lines that both texts have in the same order."""
    in_old, in_new = Counter(old), Counter(new)
    places = {line: at for at, line in enumerate(new) if in_old[line] == in_new[line] == 1}
    origins = {places[line]: at for at, line in enumerate(old) if line in places}
    ends: list[int] = []  # the lowest last place of a series of each length
    before: dict[int, int | None] = {}
    for place in origins:
        length = bisect_left(ends, place)
        before[place] = ends[length - 1] if length else None
        ends[length : length + 1] = [place]
    anchors = []
    last = ends[-1] if ends else None
    while last is not None:
        anchors.append((origins[last], last))
        last = before[last]
    return anchors[::-1]
