"""Find any number of known secret values in texts, in any case."""

from collections.abc import Collection, Iterator
from typing import Self

from pcmklog.common import automata
from pcmklog.common.lazy_regex import compile_lazily

STRONG = 8  # characters from which a value counts in the middle of a word too
MANY = 20_000  # values from which on the long ones are looked up by a word, because an automaton takes 1 kB for each
LONG = 16
WORD = compile_lazily(r"[a-z0-9]{8,}")
WINDOWS_1252 = bytes(range(0x80, 0x100)).decode("cp1252", "ignore")
UNCASED = compile_lazily(f"[\ud800-\udfff\u0130{WINDOWS_1252}]")
"""Characters that are compared as one.  A redacted copy keeps a byte of Windows-1252 as a surrogate, whereas other
output has its character.  The small form of U+0130 is longer than the capital."""


def fold_case(text: str) -> str:
    """Return the text in lower case, with each character at the position that it had."""
    return (text if text.isascii() else UNCASED.sub("\ufffd", text)).lower()


class ValueInContext(str):
    """A secret together with the text before it.  Both have to be found, but only the secret is hidden."""

    __slots__ = ("context_length",)
    context_length: int

    def __new__(cls, context: str, secret: str) -> Self:
        joined = super().__new__(cls, context + secret)
        joined.context_length = len(context)
        return joined

    def __getnewargs__(self) -> tuple[str, str]:  # type: ignore[override]
        return self[: self.context_length], self[self.context_length :]


class ValueMatcher:
    """Finds any of a set of secret values in a text, ignoring case."""

    def __init__(self, values: Collection[str]) -> None:
        self._by_word: dict[str, str] = {}
        in_context = {fold_case(value): value.context_length for value in values if isinstance(value, ValueInContext)}
        searched = [*in_context]
        self._context_lengths = [*in_context.values()]
        for value in {fold_case(value) for value in values if not isinstance(value, ValueInContext)} - {""}:
            word = max(WORD.findall(value), key=len, default="") if len(values) > MANY and len(value) >= LONG else ""
            if word and word not in self._by_word:
                self._by_word[word] = value
            else:
                searched.append(value)
        self._automaton = automata.TextFinder(searched) if searched else None

    def find(self, low: str) -> Iterator[tuple[int, int]]:
        """Yield begin and end of each value in a text that `fold_case` returned."""
        hits = self._automaton.find_all(low) if self._automaton else ()
        for number, begin, end in hits:
            if number < len(self._context_lengths):
                if _is_word(low, begin, end):
                    yield begin + self._context_lengths[number], end
            elif end - begin >= STRONG or _is_word(low, begin, end):
                yield begin, end
        for word in WORD.finditer(low) if self._by_word else ():
            if value := self._by_word.get(word[0]):
                begin = word.start() - value.index(word[0])
                if begin >= 0 and low.startswith(value, begin):
                    yield begin, begin + len(value)


def _is_word(text: str, begin: int, end: int) -> bool:
    """Return whether neither letters nor digits go on before or behind a part of a text."""
    return not any(0 < edge < len(text) and text[edge - 1 : edge + 1].isalnum() for edge in (begin, end))
