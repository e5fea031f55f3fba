"""Find the changed lines between two texts.

`difflib` takes quadratic time or more, so it gets only the short gaps between lines that each text has exactly once.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher
from itertools import pairwise
from typing import NamedTuple

MAX_GAP_LINES = 300  # a longer gap counts as replaced, but for its equal beginning and end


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
