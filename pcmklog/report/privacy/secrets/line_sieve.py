"""Tell at once which lines have no secret, although they have a word that stands beside some.

All lines of snmpd and haproxy name a program that takes one, and each login has a session.
"""

from collections.abc import Sequence
from functools import cache

import numpy as np

from pcmklog.common import automata
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import IN_NAMES, IN_WORDS
from pcmklog.report.privacy.secrets import encodings, misspellings, patterns, unnamed
from pcmklog.report.privacy.secrets.places import PLACES

REWRITTEN = ("%", "\\", "`", patterns.HIDDEN, *encodings.GAPS, *encodings.MARKS)
"""A line with one of these is searched in other forms too, which may have words that it lacks."""
NO_OPTION = compile_lazily(rb"(?<=[\w-])-")
"""A hyphen within a word, as in a UUID."""
BLANKS = bytes(byte for byte in range(128) if chr(byte).isspace()).replace(b"\n", b"")
FOLDED = bytes.maketrans(BLANKS, b" " * len(BLANKS)).lower()
"""A table that gives lower case, and a space for any blank within a line."""


def may_show_secret(line: bytes) -> bool:
    """Return False if no pattern can find a secret in a line, or one that goes on below it.

    Known values and `unnamed.SIGNS` are not looked for.

    >>> [*map(may_show_secret, (b"snmpd[7]: Received TERM", b"snmpwalk -c public", b"snmpd[7]: request 4e01-c9a3"))]
    [False, True, False]
    """
    return not line.isascii() or bool(_find_needed_words(line))


def sieve_texts(texts: Sequence[str]) -> list[int]:
    """Return the positions of the texts that may show a secret."""
    joined = "\0".join(texts)  # a line break would end a word, as a blank does
    if not (texts and joined.isascii()):
        return [*range(len(texts))]
    ends = np.cumsum([len(text) + 1 for text in texts])
    return [*{*ends.searchsorted(_find_needed_words(joined.encode()), "right").tolist()}]


def sieve_places(text: bytes, places: np.ndarray) -> np.ndarray:
    """Return those ascending offsets of a text whose lines may show a secret, or may continue the line above."""
    lines, stops, stop = [], [], 0
    for place in places.tolist():
        if place >= stop:
            start, stop = text.rfind(b"\n", 0, place) - 2, text.find(b"\n", place) + 1 or len(text)
            lines.append(text[max(start, 0) : stop])  # with the end of the line above: a backslash is a needed word
            stops.append(stop)
    joined = b"".join(lines)
    found = _find_needed_words(joined)
    found += () if joined.isascii() else np.flatnonzero(np.frombuffer(joined, np.uint8) > 127).tolist()
    if not found:
        return places[:0]
    kept = np.zeros(len(lines), bool)
    kept[np.cumsum([*map(len, lines)]).searchsorted(found, "right")] = True
    line_numbers = np.searchsorted(stops, places, "right")
    is_kept = kept[line_numbers]
    return np.asarray(places[is_kept])


def _find_needed_words(text: bytes) -> list[int]:
    """Return where the words begin of which each pattern needs one."""
    finder, first_option = _build_finder()
    hits = finder.find_all(text.translate(FOLDED))
    return [begin for number, begin, _ in hits if number < first_option or not NO_OPTION.match(text, begin)]


@cache
def _build_finder() -> tuple[automata.BytesFinder, int]:
    """Return the finder of needed words, and the number of the first that is the option of a program."""
    options = {option for _, way in PLACES for option in way.options}
    needed = {word for _, way in PLACES if not way.options for word in way.hints or way.needs}
    needed |= {hint.replace(" ", "\n") for _, way in PLACES for hint in way.hints}
    needed -= {patterns.ANY_NAME, patterns.ANY_WORD}
    names = (IN_NAMES - {"sess"}).union(patterns.SESSION_IDS, IN_WORDS)
    words = needed.union(names, ("identified",), misspellings.MARKS, unnamed.MARKS, REWRITTEN)
    literals = [word.encode().translate(FOLDED) for word in (*sorted(words), *sorted(options - words))]
    return automata.BytesFinder(literals), len(words)
