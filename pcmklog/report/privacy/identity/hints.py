"""Run a slow regular expression only from the lines on which a fast search has found a hint of it.

The hint must be implied by the expression, or a name would be left in the text.  More exactly, a match must either
contain the hint on its first line, or lie within one line and be replaced by itself.
`tests/report/privacy/test_hints.py` checks this with texts that it generates from the expressions.
"""

import re
from collections.abc import Callable, Iterable
from functools import cached_property

from pcmklog.common import automata

MIN_HINTED_BYTES = 20_000  # a shorter text is searched in less time than it takes to compile a hint
Replace = Callable[[re.Match[bytes]], bytes]


class HintedPattern:
    """A regular expression with its hint, which is an expression for hyperscan that ignores case."""

    def __init__(self, pattern: re.Pattern[bytes], hint: bytes) -> None:
        self.pattern, self.hint = pattern, hint

    def sub(self, replace: Replace, text: bytes) -> bytes:
        """Return the same text as `pattern.sub`."""
        if len(text) < MIN_HINTED_BYTES:
            return self.pattern.sub(replace, text)
        return replace_near_hints(self.pattern, replace, text, self.find_hint_ends(text))

    def find_hint_ends(self, text: bytes) -> list[int]:
        """Return each offset at which a hint ends, also of hints that overlap."""
        _, ends = self._searcher.find_ends(text)
        return ends

    @cached_property
    def _searcher(self) -> automata.Searcher:
        return automata.Searcher(automata.compile_expression(self.hint))


def replace_near_hints(pattern: re.Pattern[bytes], replace: Replace, text: bytes, hint_ends: Iterable[int]) -> bytes:
    """Return the same text as `pattern.sub`, but skip the lines before each hint.

    The pattern always sees the whole text, so its lookbehinds and lookaheads work as usual.  It must not match an empty
    text.
    """
    pieces: list[bytes] = []
    copied = 0
    for hint_end in sorted(hint_ends):
        position = max(copied, text.rfind(b"\n", copied, hint_end) + 1)
        while position < hint_end:
            found = pattern.search(text, position)
            if found is None:
                return b"".join([*pieces, text[copied:]])
            pieces += text[copied : found.start()], replace(found)
            position = copied = found.end()
    return b"".join([*pieces, text[copied:]])
