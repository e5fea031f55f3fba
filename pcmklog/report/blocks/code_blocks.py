"""Blocks of code within a text of the report.  Each is fenced with three or more backticks.

The opening fence is followed by the language of the code, unless that is the shell.
"""

import re
from collections.abc import Iterator
from itertools import batched

from pcmklog.common.lazy_regex import compile_lazily

SHELL = "sh"
LANGUAGE = "[a-z][a-z0-9-]{0,15}"
OPENING_FENCE = compile_lazily(rf"```(?:{LANGUAGE})?\n")
BLOCK = compile_lazily(rf"(?ms)\n?^(`{{3,}})({LANGUAGE})?\n(.*?)(?:\n\1$\n?|\Z)")
LIST_MARKER = compile_lazily(r"^(?:-|(?P<number>\d{1,3})\.) ")  # of an item in an author's text
TABLE_ROW = compile_lazily(r"\|.*\|$", re.MULTILINE)  # in an author's text
STARTS_WITH_CODE, ENDS_WITH_CODE = (
    compile_lazily(rf"`*{OPENING_FENCE.pattern}"),
    compile_lazily(r"\n(?:`{3,}|`[^`\n]+`)\Z"),
)


def fence_code(code: str, language: str = SHELL) -> str:
    """Return code between fences that are longer than any run of backticks in it."""
    fence = "`" * max((3, *(len(run) + 1 for run in re.findall("`+", code))))
    return f"{fence}{'' if language == SHELL else language}\n{code}\n{fence}"


def split_code(text: str) -> Iterator[tuple[str, str]]:
    """Yield the pieces of a text, each with its language if it is code; the first is prose, and may be empty."""
    first, *pieces = BLOCK.split(text)
    yield first, ""
    for _fence, language, code, prose in batched(pieces, 4, strict=True):  # the groups of `BLOCK`, and the text after
        if code:
            yield code, language or SHELL
        if prose:
            yield prose, ""


def omit_code(text: str) -> str:
    """Return a text without its blocks, for a place that has only one line."""
    return " ".join(piece for piece, language in split_code(text) if piece and not language)


def extract_opening(text: str) -> str:
    """Return the first paragraph of a text on one line, without code blocks, tables and the markers of a list."""
    lines = omit_code(text).strip().partition("\n\n")[0].split("\n")
    return " ".join(LIST_MARKER.sub("", line) for line in lines if not TABLE_ROW.match(line))


def join_texts(*texts: str) -> str:
    """Join texts with blanks, but keep code, lists and tables on lines of their own."""
    parts: list[str] = []
    for text in filter(None, texts):
        if parts:
            starts_with_block = STARTS_WITH_CODE.match(text) or LIST_MARKER.match(text) or TABLE_ROW.match(text)
            is_apart = starts_with_block or ENDS_WITH_CODE.search(parts[-1])
            parts.append("\n" if is_apart else " ")
        parts.append(text)
    return "".join(parts)
