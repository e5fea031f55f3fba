"""Find the wording of a message anywhere in a line, whatever its case and its white space."""

import re
from functools import cache, lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.catalog import HOLE

MAX_CHARS = 4000  # of a line, that are searched
MIN_ANCHOR = 10
CAPITALS = compile_lazily(r"\b[A-Z]{2,}(?:\\ [A-Z]{2,})+\b")  # several words, as `re.escape` writes them
TYPES = {None: ".*?", "word": r"\S+?", "int": r"-?\d+"}
AT_THE_START = {None: r"\S*?", "word": r"\S*?", "int": r"-?\d+"}
AT_THE_END = {None: r"\S*", "word": r"\S+", "int": r"-?\d+"}


@lru_cache(1 << 14)  # each candidate looks through the same nearby lines
def fold_text(text: str) -> str:
    """Return the form of a line in which anchors are searched."""
    return " ".join(text[:MAX_CHARS].split()).lower()


def find_anchor(wording: str) -> str:
    """Return the longest text that every line with this wording has.

    >>> find_anchor("Couldn't find device [<device>]. Expected")
    "couldn't find device ["
    """
    return max(map(fold_text, HOLE.split(wording)[::3]), key=len)


def search_wording(wording: str, line: str) -> dict[str, str] | None:
    """Return the values of the placeholders if a line has the wording, else None.

    >>> search_wording("cannot open <path> for <user:word>", "cib: Cannot  open /a b for root (13)")
    {'path': '/a b', 'user': 'root'}
    """
    found = _compile(wording).search(" ".join(line[:MAX_CHARS].split()))
    return {name: value for name, value in found.groupdict().items() if value} if found else None


def locate_wording(wording: str, line: str) -> tuple[int, int] | None:
    """Return where a wording begins and ends in a line whose white space is single blanks."""
    found = _compile(wording).search(line[:MAX_CHARS])
    return found.span() if found else None


@cache
def _compile(wording: str) -> re.Pattern[str]:
    """Build the expression; a placeholder ends where the text behind it first fits, so no line makes it slow."""
    first, *rest = HOLE.split(" ".join(wording.split()))
    parts, names = [_escape(first)], set()
    for name, kind, after in zip(rest[::3], rest[1::3], rest[2::3], strict=True):
        group = "?:" if name in names else f"?P<{name}>"
        if parts == [""]:  # it takes one word at most
            parts.append(rf"(?<!\S)({group}{AT_THE_START[kind]}){_escape(after)}")
        else:
            parts.append(f"(?>({group}{(TYPES if after else AT_THE_END)[kind]}){_escape(after)})")
        names.add(name)
    return re.compile("".join(parts), re.IGNORECASE)


def _escape(text: str) -> str:
    """Return the expression for literal text; words in capitals stay so, unlike the same words in another message."""
    return CAPITALS.sub(r"(?-i:\g<0>)", re.escape(text))
