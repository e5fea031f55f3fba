"""Thin out a flood of log lines to those that say something new, in linear time and bounded memory."""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.shapes.records import SERVICE_LEVELS
from pcmklog.parsers.trouble_words import ERROR_WORDS

MAX_SHAPES = 2000  # of any lines, and as many again of errors
ERRORS = [name for name, level in SERVICE_LEVELS.items() if level in ("emerg", "alert", "crit", "error") and name[1:]]
ERROR_WORD = compile_lazily("|".join((ERROR_WORDS, *map(re.escape, ERRORS), "fail", "unable", '"s":"[ef]"')))
NO_DIGITS = str.maketrans("", "", "0123456789")


class Sieve:
    """Admits the first of all lines that differ only in numbers; once it is full, only errors."""

    def __init__(self) -> None:
        self._seen: set[int] = set()

    def admit(self, text: str) -> bool:
        """Return whether a line, as it stands in its file, is to be kept."""
        shape, count = hash(text.translate(NO_DIGITS)), len(self._seen)
        if (
            shape in self._seen
            or count >= 2 * MAX_SHAPES
            or (count >= MAX_SHAPES and not ERROR_WORD.search(text.lower()))
        ):
            return False
        self._seen.add(shape)
        return True
