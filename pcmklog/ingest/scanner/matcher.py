"""Find literals in blocks of bytes with one automaton, so that Python sees only the lines that have one.

Two engines behind one interface: hyperscan (measured 2.3 CPU-seconds for a GB of logs with 400 literals) and
ahocorasick_rs (4.9), which has wheels wherever hyperscan lacks them.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import lru_cache
from importlib.util import cache_from_source
from pathlib import Path
from typing import Any, Protocol

import numpy as np

from pcmklog.common.automata import BytesAhoCorasick
from pcmklog.common.packaged import read_cached, write_cached

Hits = tuple[np.ndarray, np.ndarray]
NO_HITS: Hits = np.empty(0, int), np.empty(0, int)
MIN_TUNING_BYTES = 1 << 14  # of all literals; fewer are compiled at once, and found fast as they are
CACHE = Path(cache_from_source(__file__)).with_suffix(".automaton")


class Matcher(Protocol):
    """An automaton over a fixed list of literals."""

    def find_hits(self, block: bytes) -> Hits:
        """Return the numbers of the literals that occur in the block, and the offset behind each occurrence."""
        ...


class HyperscanMatcher:
    """The fast engine; hyperscan reports the end of each occurrence.

    Of many literals it looks for the beginnings (`rare_windows.py`) and compares the rest: the same hits.
    """

    def __init__(self, literals: Sequence[bytes], caseless: Sequence[bytes] = (), samples: Iterable[str] = ()) -> None:
        if sum(map(len, literals)) < MIN_TUNING_BYTES:
            self._database, rests = _compile_database(literals, caseless), [b""] * len(literals)
        else:
            self._database, rests = _load_tuned_database(literals, caseless, samples)
        self._rests = rests + [b""] * len(caseless)
        self._lengths = np.array([*map(len, self._rests)], int)

    def find_hits(self, block: bytes) -> Hits:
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
        found = np.fromiter(numbers, int, len(numbers))
        behind = np.fromiter(ends, int, len(ends)) + self._lengths[found]
        order = behind.argsort(kind="stable")
        return found[order], behind[order]


def _compile_database(literals: Sequence[bytes], caseless: Sequence[bytes]) -> Any:
    import hyperscan

    words = [*literals, *caseless]
    flags = [0] * len(literals) + [hyperscan.HS_FLAG_CASELESS] * len(caseless)
    database = hyperscan.Database(mode=hyperscan.HS_MODE_BLOCK)
    database.compile(expressions=words, ids=list(range(len(words))), elements=len(words), flags=flags, literal=True)
    return database


def _load_tuned_database(
    literals: Sequence[bytes], caseless: Sequence[bytes], samples: Iterable[str]
) -> tuple[Any, list[bytes]]:
    """Return the database for the beginnings of literals, and the rest of each; both are cached on disk."""
    import hyperscan

    key = hyperscan.__version__, os.uname().machine, [*literals], [*caseless]  # type: ignore[attr-defined]
    if cached := read_cached(CACHE, key):
        serialized, rests = cached
        with suppress(hyperscan.error):  # it was compiled for another processor
            database = hyperscan.loadb(serialized, hyperscan.HS_MODE_BLOCK)
            database.scratch = hyperscan.Scratch(database)
            return database, rests
    from pcmklog.ingest.scanner.rare_windows import cut_after_rarest_window

    beginnings = cut_after_rarest_window(literals, "\n".join(samples).encode())
    database, rests = _compile_database(beginnings, caseless), [*map(bytes.removeprefix, literals, beginnings)]
    write_cached(CACHE, key, (hyperscan.dumpb(database), rests))
    return database, rests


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
def _build_automaton(literals: tuple[bytes, ...]) -> BytesAhoCorasick | None:
    return BytesAhoCorasick(literals) if literals else None


def cut_hits(hits: Hits, begin: int, end: int) -> Hits:
    """Return the hits that end in a part of the block, with offsets from its beginning."""
    numbers, ends = hits
    inside = (ends > begin) & (ends <= end)
    return numbers[inside], ends[inside] - begin


def build_matcher(
    literals: Sequence[bytes], engine: str = "", caseless: Sequence[bytes] = (), *, samples: Iterable[str] = ()
) -> Matcher:
    """Return the best engine that is installed; `engine` asks for one by name (`hyperscan`, `ahocorasick`).

    `caseless` are literals in lower case that are found in any case; their numbers go on behind the others.
    `samples` are lines like those that will be searched; they change the speed only.
    """
    if engine != "ahocorasick":
        try:
            return HyperscanMatcher(literals, caseless, samples)
        except ImportError:
            if engine:
                raise
    return AhoCorasickMatcher(literals, caseless)
