"""Automata that find many literals at once: those of ahocorasick_rs, or the same interface on hyperscan.

ahocorasick_rs has no wheels for the newest Python, and is not installed there (see `pyproject.toml`).  Hyperscan finds
the same matches in the same order, but takes longer to compile the literals.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from enum import Enum
from importlib.util import find_spec
from itertools import pairwise
from threading import Lock
from typing import TYPE_CHECKING, Any

__all__ = ["AhoCorasick", "BytesAhoCorasick", "Implementation", "MatchKind"]

Match = tuple[int, int, int]
"""The number of a literal, and the offsets of its start and end."""
MAX_LITERALS = 2000  # in one database: the time to compile it grows with their square
MAX_PREFIX_BYTES = 200  # hyperscan refuses very long literals, so their rest is compared afterwards


class Preference(Enum):
    """Which of several overlapping matches counts, under the names of ahocorasick_rs."""

    Standard = "the one that ends first"
    LeftmostFirst = "the one that starts first, then the first literal"


class HyperscanBytes:
    """What pcmklog uses of `ahocorasick_rs.BytesAhoCorasick`."""

    def __init__(
        self,
        literals: Iterable[bytes],
        matchkind: Preference = Preference.Standard,
        implementation: object = None,  # noqa: ARG002 - it changes only the speed of ahocorasick_rs
    ) -> None:
        self._literals = [*literals]
        if not all(self._literals):
            raise ValueError("A literal is empty.")
        self._preference = matchkind
        self._lock = Lock()  # a database has scratch space for one scan
        self._databases = [
            _compile_prefixes(self._literals[first : first + MAX_LITERALS], first)
            for first in range(0, len(self._literals), MAX_LITERALS)
        ]

    def find_matches_as_indexes(self, text: bytes, *, overlapping: bool = False) -> list[Match]:
        """Return the matches in the order of their ends, the longer one first."""
        matches: list[Match] = []
        text = bytes(text)

        def add_match(number: int, _start: int, end: int, _flags: int, _context: object) -> None:
            literal = self._literals[number]
            start = end - min(len(literal), MAX_PREFIX_BYTES)
            if text.startswith(literal, start):
                matches.append((number, start, start + len(literal)))

        with self._lock:
            for database in self._databases:
                database.scan(text, match_event_handler=add_match)
        if self._preference is Preference.LeftmostFirst:
            matches.sort(key=lambda match: (match[1], match[0]))
        else:
            matches.sort(key=lambda match: match[::-1])
        return matches if overlapping else [*_drop_overlaps(matches)]


class HyperscanText:
    """What pcmklog uses of `ahocorasick_rs.AhoCorasick`: offsets count characters."""

    def __init__(
        self, literals: Iterable[str], matchkind: Preference = Preference.Standard, implementation: object = None
    ) -> None:
        self._automaton = HyperscanBytes(map(str.encode, literals), matchkind, implementation)

    def find_matches_as_indexes(self, text: str, *, overlapping: bool = False) -> list[Match]:
        """Return the matches in the order of their ends, the longer one first."""
        data = text.encode()
        matches = self._automaton.find_matches_as_indexes(data, overlapping=overlapping)
        if text.isascii():
            return matches
        characters = {0: 0}  # before an offset in bytes
        for before, offset in pairwise(sorted({0, *(offset for match in matches for offset in match[1:])})):
            characters[offset] = characters[before] + len(data[before:offset].decode())
        return [(number, characters[start], characters[end]) for number, start, end in matches]


def _compile_prefixes(literals: Sequence[bytes], first_number: int) -> Any:
    import hyperscan  # noqa: PLC0415 - not every platform has it

    prefixes = [literal[:MAX_PREFIX_BYTES] for literal in literals]
    has_nul = any(b"\0" in prefix for prefix in prefixes)
    if has_nul:  # it would end a C string
        prefixes = [b"".join(b"\\x%02x" % byte for byte in prefix) for prefix in prefixes]
    database = hyperscan.Database(mode=hyperscan.HS_MODE_BLOCK)
    numbers = [*range(first_number, first_number + len(prefixes))]
    database.compile(expressions=prefixes, ids=numbers, literal=not has_nul)
    return database


def _drop_overlaps(matches: Iterable[Match]) -> Iterator[Match]:
    position = 0
    for number, start, end in matches:
        if start >= position:
            yield number, start, end
            position = end


if not TYPE_CHECKING and find_spec("ahocorasick_rs"):
    from ahocorasick_rs import AhoCorasick, BytesAhoCorasick, Implementation, MatchKind  # noqa: TID251
else:  # the type checker sees these, and so refuses what only ahocorasick_rs can do
    AhoCorasick = HyperscanText
    BytesAhoCorasick = HyperscanBytes
    Implementation = Enum("Implementation", ["DFA"])
    MatchKind = Preference
