"""Find literals in blocks of bytes with one automaton, so that Python sees only the lines that have one.

Two engines behind one interface: hyperscan (measured 2.3 CPU-seconds for a GB of logs with 400 literals) and
ahocorasick_rs (4.9), which has wheels wherever hyperscan lacks them.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from typing import Protocol

import ahocorasick_rs
import numpy as np

from pcmklog.ingest.scanner.rare_windows import cut_after_rarest_window

Hits = tuple[np.ndarray, np.ndarray]
NO_HITS: Hits = np.empty(0, int), np.empty(0, int)
MIN_TUNING_BYTES = 1 << 24  # of text, after which the automaton is made anew for such text
SAMPLE_STEP = 64  # of so many bytes one is taken as a sample of it


class Matcher(Protocol):
    """An automaton over a fixed list of literals."""

    def find_hits(self, block: bytes) -> Hits:
        """Return the numbers of the literals that occur in the block, and the offset behind each occurrence."""
        ...


class HyperscanMatcher:
    """The fast engine; hyperscan reports the end of each occurrence.

    In much text it looks for the beginnings of literals (`rare_windows.py`) and compares the rest: the same hits.
    """

    def __init__(self, literals: Sequence[bytes], caseless: Sequence[bytes] = (), *, tuned: bool = True) -> None:
        self._literals, self._caseless = literals, caseless
        self._sample = bytearray() if literals and tuned else None
        self._look_for(literals)

    def _look_for(self, begun: Sequence[bytes]) -> None:
        import hyperscan

        words = [*begun, *self._caseless]
        flags = [0] * len(begun) + [hyperscan.HS_FLAG_CASELESS] * len(self._caseless)
        self._database = hyperscan.Database(mode=hyperscan.HS_MODE_BLOCK)
        self._database.compile(
            expressions=words, ids=list(range(len(words))), elements=len(words), flags=flags, literal=True
        )
        wholes = (*self._literals, *self._caseless)
        self._rests = [whole[len(word) :] for whole, word in zip(wholes, words, strict=True)]
        self._lengths = np.array([*map(len, self._rests)], int)

    def _learn(self, block: bytes) -> None:
        if self._sample is not None:
            for begin in range(0, len(block), SAMPLE_STEP * 256):
                self._sample += block[begin : begin + 256]
            if len(self._sample) * SAMPLE_STEP >= MIN_TUNING_BYTES:
                self._look_for(cut_after_rarest_window(self._literals, bytes(self._sample)))
                self._sample = None

    def find_hits(self, block: bytes) -> Hits:
        self._learn(block)
        numbers: list[int] = []
        ends: list[int] = []
        rests = self._rests

        def note(number: int, _start: int, end: int, _flags: int, _context: object) -> None:
            if not rests[number] or block.startswith(rests[number], end):
                numbers.append(number)
                ends.append(end)

        self._database.scan(block, match_event_handler=note)
        if not numbers:
            return NO_HITS
        found = np.array(numbers, int)
        behind = np.array(ends, int) + self._lengths[found]
        order = behind.argsort(kind="stable")
        return found[order], behind[order]


class AhoCorasickMatcher:
    """The portable engine; what may stand there in any case is looked for in the block in lower case."""

    def __init__(self, literals: Sequence[bytes], caseless: Sequence[bytes] = ()) -> None:
        self._exact = _build_automaton(tuple(literals))
        self._caseless = _build_automaton(tuple(caseless))
        self._first = len(literals)  # number of those that are caseless

    def find_hits(self, block: bytes) -> Hits:
        found = self._exact.find_matches_as_indexes(block, overlapping=True) if self._exact else []
        if self._caseless:
            others = self._caseless.find_matches_as_indexes(block.lower(), overlapping=True)
            found += [(number + self._first, begin, end) for number, begin, end in others]
        return np.array([number for number, _, _ in found], int), np.array([end for _, _, end in found], int)


@lru_cache(4)  # it takes longer than to read a small bundle, and has no state
def _build_automaton(literals: tuple[bytes, ...]) -> ahocorasick_rs.BytesAhoCorasick | None:
    return ahocorasick_rs.BytesAhoCorasick(literals) if literals else None


def cut_hits(hits: Hits, begin: int, end: int) -> Hits:
    """Return the hits that end in a part of the block, with offsets from its beginning."""
    numbers, ends = hits
    inside = (ends > begin) & (ends <= end)
    return numbers[inside], ends[inside] - begin


def build_matcher(
    literals: Sequence[bytes], engine: str = "", caseless: Sequence[bytes] = (), *, tuned: bool = True
) -> Matcher:
    """Return the best engine that is installed; `engine` asks for one by name (`hyperscan`, `ahocorasick`).

    `caseless` are literals in lower case that are found in any case; their numbers go on behind the others.
    A `tuned` one is made anew for the text that it meets, which pays from about 170 MB.
    """
    if engine != "ahocorasick":
        try:
            return HyperscanMatcher(literals, caseless, tuned=tuned)
        except ImportError:
            if engine:
                raise
    return AhoCorasickMatcher(literals, caseless)
