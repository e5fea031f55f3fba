"""Run many regular expressions over much text, but skip those that cannot match.

Hyperscan's prefilter mode approximates each expression so that it may report a match that is none, but misses none.
Python's `re` still decides, so the results are the same as without the filter.
"""

import re
from collections.abc import Iterable, Iterator
from functools import cached_property

from pcmklog.common import automata

MIN_FILTERED_BYTES = 5_000_000  # less text is searched in less time than it takes to compile the filter


class PatternGroup[Label]:
    """Regular expressions with at most one capturing group, each with a label that says what it finds."""

    def __init__(self, labelled: Iterable[tuple[Label, re.Pattern[bytes]]]) -> None:
        self.labelled = [*labelled]
        self._searched_bytes = 0

    def find_distinct(self, text: bytes) -> Iterator[tuple[Label, bytes]]:
        """Yield each different result of a pattern's `findall`, after that pattern's label."""
        for label, pattern in self._select_candidates(text):
            for found in set(pattern.findall(text)):
                yield label, found

    def _select_candidates(self, text: bytes) -> list[tuple[Label, re.Pattern[bytes]]]:
        self._searched_bytes += len(text)
        if self._searched_bytes < MIN_FILTERED_BYTES:
            return self.labelled
        numbers, _ = self._filter.find_ends(text)
        return [self.labelled[number] for number in sorted(numbers)]

    @cached_property
    def _filter(self) -> automata.Searcher:
        return automata.Searcher(automata.compile_prefilter([pattern for _, pattern in self.labelled]))
