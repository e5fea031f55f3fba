"""Find literals in blocks of bytes with one automaton, so that Python sees only the lines that have one."""

from collections.abc import Iterable, Sequence
from importlib.util import cache_from_source
from pathlib import Path

import numpy as np

from pcmklog.common import automata
from pcmklog.common.packaged import read_cached, write_cached

Hits = tuple[np.ndarray, np.ndarray]
NO_HITS: Hits = np.empty(0, int), np.empty(0, int)
MIN_TUNING_BYTES = 1 << 14  # of all literals; fewer are compiled at once, and found fast as they are
CACHE = Path(cache_from_source(__file__)).with_suffix(".automaton")


class Matcher:
    """An automaton over a fixed list of literals, which returns its hits as arrays.

    `caseless` are literals in lower case that are found in any case; their numbers go on behind the others.
    `samples` are lines like those that will be searched; they change the speed only.
    """

    def __init__(
        self, literals: Sequence[bytes], caseless: Sequence[bytes] = (), *, samples: Iterable[str] = ()
    ) -> None:
        if sum(map(len, literals)) < MIN_TUNING_BYTES:
            automaton = automata.compile_automaton(literals, caseless)
        else:
            automaton = _load_tuned_automaton(literals, caseless, samples)
        self._searcher = automata.Searcher(automaton)

    def find_hits(self, block: bytes) -> Hits:
        """Return the numbers of the literals that occur in the block, and the offset behind each occurrence."""
        numbers, ends = self._searcher.find_ends(block)
        if not numbers:
            return NO_HITS
        behind = np.fromiter(ends, int, len(ends))
        order = behind.argsort(kind="stable")
        return np.fromiter(numbers, int, len(numbers))[order], behind[order]


def _load_tuned_automaton(
    literals: Sequence[bytes], caseless: Sequence[bytes], samples: Iterable[str]
) -> automata.Automaton:
    """Return an automaton that searches for rare beginnings of the literals (`rare_windows.py`), cached on disk."""
    key = automata.name_engine(), [*literals], [*caseless]
    if (cached := read_cached(CACHE, key)) and (automaton := automata.restore_automaton(*cached)):
        return automaton
    from pcmklog.ingest.scanner.rare_windows import cut_after_rarest_window  # noqa: PLC0415 - only without a cache

    beginnings = cut_after_rarest_window(literals, "\n".join(samples).encode())
    automaton = automata.compile_automaton(literals, caseless, beginnings)
    write_cached(CACHE, key, automata.serialize_automaton(automaton))
    return automaton


def cut_hits(hits: Hits, begin: int, end: int) -> Hits:
    """Return the hits that end in a part of the block, with offsets from its beginning."""
    numbers, ends = hits
    inside = (ends > begin) & (ends <= end)
    return numbers[inside], ends[inside] - begin
