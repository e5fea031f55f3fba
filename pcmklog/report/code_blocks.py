"""Blocks of code within a text of the report.  Each stands between two equal lines of three or more backticks."""

import re
from collections.abc import Iterator

BLOCK = re.compile(r"(?ms)\n?^(`{3,})\n(.*?)(?:\n\1$\n?|\Z)")
LIST_MARKER = re.compile(r"^(?:-|(?P<number>\d{1,3})\.) ")  # of an item in an author's text
STARTS_WITH_CODE, ENDS_WITH_CODE = re.compile(r"`{3,}\n"), re.compile(r"\n(?:`{3,}|`[^`\n]+`)\Z")


def fence_code(code: str) -> str:
    """Return code between fences that are longer than any run of backticks in it."""
    fence = "`" * max((3, *(len(run) + 1 for run in re.findall("`+", code))))
    return f"{fence}\n{code}\n{fence}"


def split_code(text: str) -> Iterator[tuple[str, bool]]:
    """Yield the pieces of a text, each with whether it is code; the first is prose, and may be empty."""
    for place, piece in enumerate(BLOCK.split(text)):
        if not place or (piece and place % 3 != 1):
            yield piece, place % 3 == 2


def omit_code(text: str) -> str:
    """Return a text without its blocks, for a place that has only one line."""
    return " ".join(piece for piece, is_code in split_code(text) if piece and not is_code)


def extract_opening(text: str) -> str:
    """Return the first paragraph of a text on one line, without blocks of code and the markers of a list."""
    lines = omit_code(text).strip().partition("\n\n")[0].split("\n")
    return " ".join(LIST_MARKER.sub("", line) for line in lines)


def join_texts(*texts: str) -> str:
    """Join texts with blanks, but keep code and lists on lines of their own."""
    parts: list[str] = []
    for text in filter(None, texts):
        if parts:
            is_apart = STARTS_WITH_CODE.match(text) or LIST_MARKER.match(text) or ENDS_WITH_CODE.search(parts[-1])
            parts.append("\n" if is_apart else " ")
        parts.append(text)
    return "".join(parts)
