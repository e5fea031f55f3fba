"""Group the lines of a block that differ only in the digits of their numbers, decimal or hexadecimal.

Such twins have the same words in the same columns.  Three megabytes of a system log have some hundred groups, so the
search for literals and the sorting by shape need only the first line of each.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from io import BytesIO
from itertools import compress, count

import numpy as np

from pcmklog.ingest.files.blocks import cut_texts, find_line_bounds
from pcmklog.ingest.scanner.matcher import Hits, Matcher
from pcmklog.ingest.shapes.variables import blank_numbers

Words = tuple[bytes, ...]
"""Literals that differ only in their numbers."""
MAX_COLUMNS = 64  # by which the groups of a block are divided


@dataclass(frozen=True)
class Twins:
    """A block with the bounds of its lines, and for each line the number of the first one of its group."""

    block: bytes
    starts: np.ndarray
    ends: np.ndarray
    firsts: np.ndarray

    @cached_property
    def samples(self) -> np.ndarray:
        """The first line of each group."""
        return np.flatnonzero(self.firsts == np.arange(len(self.firsts)))

    @cached_property
    def groups(self) -> np.ndarray:
        """For each line, the place of its group in `samples`."""
        places = np.zeros(len(self.firsts), int)
        places[self.samples] = np.arange(len(self.samples))
        return np.asarray(places[self.firsts])

    @cached_property
    def text(self) -> bytes:
        """The samples as a block."""
        bounds = zip(self.starts[self.samples].tolist(), (self.ends[self.samples] + 1).tolist(), strict=True)
        return b"".join([self.block[start:stop] for start, stop in bounds])

    @cached_property
    def bounds(self) -> tuple[np.ndarray, np.ndarray]:
        """Those of the lines of `text`."""
        return find_line_bounds(self.text)

    def separate(self, choices: Sequence[Words], offsets: np.ndarray) -> Twins:
        """Return groups whose lines agree in which of some words they have at the place of each offset in `text`."""
        owners = self.bounds[1].searchsorted(offsets)
        is_shared = np.bincount(self.groups)[owners] > 1
        places: dict[tuple[Words, int], list[int]] = defaultdict(list)
        columns = (offsets - self.bounds[0][owners]).tolist()
        for words, column, owner in compress(zip(choices, columns, owners.tolist(), strict=True), is_shared):
            places[words, column].append(owner)
        if len(places) > MAX_COLUMNS:
            return self._dissolve(owners)
        firsts, data = self.firsts.copy(), np.frombuffer(self.block, np.uint8)
        for (words, column), groups in places.items():
            lines = np.flatnonzero(self._find_members(groups))
            own, first = (
                cut_texts(data, self.starts[one] + column, len(words[0])) for one in (lines, self.firsts[lines])
            )
            for word in {*words}.intersection(own.tolist()):
                odd = lines[(own == word) != (first == word)]
                firsts[odd] = odd
        return self if np.array_equal(firsts, self.firsts) else replace(self, firsts=firsts)

    def divide(self, offsets: np.ndarray) -> Twins:
        """Return smaller groups, whose lines also agree in the bytes that stand at these offsets of `text`."""
        owners = self.bounds[1].searchsorted(offsets)
        columns, firsts, data = offsets - self.bounds[0][owners], self.firsts, np.frombuffer(self.block, np.uint8)
        if len(distinct := {*columns.tolist()}) > MAX_COLUMNS:
            return self._dissolve(owners)
        for column in distinct:
            values = data.take(self.starts + column, mode="clip") * self._find_members(owners[columns == column])
            if (values != values[firsts]).any():
                _, lines, groups = np.unique(firsts * 256 + values, return_index=True, return_inverse=True)
                firsts = lines[groups]
        return self if firsts is self.firsts else replace(self, firsts=firsts)

    def copy_hits(self, literals: np.ndarray, offsets: np.ndarray) -> Hits:
        """Return the hits in the block, given those in `text`."""
        order = offsets.argsort(kind="stable")
        owners = self.bounds[1].searchsorted(offsets[order] - 1)
        columns, sizes = offsets[order] - self.bounds[0][owners], np.bincount(owners, minlength=len(self.samples))
        counts = sizes[self.groups]
        lines = np.arange(len(counts)).repeat(counts)
        places = np.arange(len(lines)) + (sizes.cumsum()[self.groups] - counts.cumsum())[lines]
        return literals[order][places], self.starts[lines] + columns[places]

    def find_originals(self, offsets: np.ndarray) -> np.ndarray:
        """Return for the ends of some hits the same places in the first lines of their groups."""
        lines = self.ends.searchsorted(offsets - 1)
        return np.asarray(offsets - self.starts[lines] + self.starts[self.firsts[lines]])

    def _dissolve(self, groups: np.ndarray) -> Twins:
        return replace(self, firsts=np.where(self._find_members(groups), np.arange(len(self.firsts)), self.firsts))

    def _find_members(self, groups: np.ndarray | list[int]) -> np.ndarray:
        is_wanted = np.zeros(len(self.samples), bool)
        is_wanted[groups] = True
        return np.asarray(is_wanted[self.groups])


def group_twins(block: bytes) -> Twins:
    r"""Return the groups of a block of whole lines.

    >>> group_twins(b"sda: job 1f\nsdb: job 1f\nsda: job 27\nsda: job 3\n").firsts.tolist()
    [0, 1, 0, 3]
    """
    first_lines: dict[bytes, int] = {}
    firsts = np.fromiter(map(first_lines.setdefault, BytesIO(blank_numbers(block)), count()), int)
    sizes = np.zeros(len(firsts), int)
    sizes[[*first_lines.values()]] = [*map(len, first_lines)]
    stops = (sizes := sizes[firsts]).cumsum()
    return Twins(block, stops - sizes, stops - 1, firsts)


class TwinSearch:
    """Gives the hits of a matcher from one line of each group."""

    def __init__(self, matcher: Matcher, numbered: Iterable[bytes]) -> None:
        """`numbered` are the matcher's literals with a digit; one that is only a number may be missed."""
        choices: dict[bytes, Words] = defaultdict(tuple)
        for word in numbered:
            if (blanked := blank_numbers(word)).strip(b"\0 "):
                choices[blanked] += (word,)
        self._matcher, self._choices = matcher, [*choices.values()]
        self._numbered = Matcher([*choices])

    def search(self, block: bytes) -> tuple[Hits, Twins]:
        """Return the hits in a block, and its groups."""
        twins = group_twins(block)
        numbers, ends = self._numbered.find_hits(blank_numbers(twins.text))
        choices = [self._choices[number] for number in numbers.tolist()]
        searched = twins.separate(choices, ends - np.array([len(words[0]) for words in choices], int))
        literals, offsets = self._matcher.find_hits(b"\n" + searched.text)  # a literal may begin with a line break
        return searched.copy_hits(literals, offsets - 1), searched
