"""Many fixed texts replaced in one pass, whole words only."""

from collections.abc import Callable, Mapping

from pcmklog.common import automata
from pcmklog.common.lazy_regex import compile_lazily

WORD = frozenset(b"0123456789abcdefghijklmnopqrstuvwxyz") | frozenset(range(0x80, 0x100))
FIRST_NON_ASCII, WIDE_BYTES = 0x80, 3
WIDE = compile_lazily(rb"[\xe2-\xef][\x80-\xbf]{2}|\xe0[\xb8-\xbb][\x80-\xbf]")  # from U+2000 on; Thai and Lao
Spelled = Callable[[bytes, bytes], bytes]


class WordReplacer:
    """Replaces many fixed strings in one pass, wherever they occur as whole words.

    Case is ignored; `spelled` gets what was found and its replacement, and gives what is written.  Where several fit,
    the first and longest is taken.
    """

    def __init__(self, known: Mapping[str, str], spelled: Spelled | None = None) -> None:
        by_text = {text.encode("utf-8", "surrogateescape").lower(): new for text, new in known.items() if text}
        self._texts = [*by_text]
        self._new = [new.encode("utf-8", "surrogateescape") for new in by_text.values()]
        self._spelled = spelled or (lambda _found, new: new)
        self._automaton = automata.BytesFinder(self._texts) if by_text else None

    def text(self, text: str) -> str:
        """The text with the replacements."""
        if self._automaton is None:
            return text
        data = text.encode("utf-8", "surrogatepass")
        new = self.data(data)
        return text if new is data else new.decode("utf-8", "surrogatepass")

    def data(self, data: bytes) -> bytes:
        """The same for bytes; these themselves where nothing is replaced."""
        if self._automaton is None:
            return data
        low = data.lower()
        found = [
            (begin, -end, number) for number, begin, end in self._automaton.find_all(low) if _is_word(low, begin, end)
        ]
        if not found:
            return data
        parts, done = [], 0
        for begin, end, number in sorted(found):
            if begin >= done:
                parts += [data[done:begin], self._spelled(data[begin:-end], self._new[number])]
                done = -end
        return b"".join([*parts, data[done:]])


def _is_word(text: bytes, begin: int, end: int) -> bool:
    """Whether neither letters nor digits go on before or behind a place."""
    goes_on = begin and text[begin] in WORD and text[begin - 1] in WORD
    if goes_on and not (text[begin] < FIRST_NON_ASCII and _ends_wide(text, begin)):
        return False
    goes_on = end < len(text) and text[end - 1] in WORD and text[end] in WORD
    return not goes_on or (text[end - 1] < FIRST_NON_ASCII and _ends_wide(text, end + WIDE_BYTES))


def _ends_wide(text: bytes, end: int) -> bool:
    """Return whether a character of three bytes ends at a place.

    Those are the scripts that put no space beside a Latin name, such as Chinese and Japanese, and typographic marks.
    """
    return end >= WIDE_BYTES and WIDE.fullmatch(text, end - WIDE_BYTES, end) is not None
