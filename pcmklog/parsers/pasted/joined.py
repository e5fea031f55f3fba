"""Divide the lines of a short paste that hold two or more records, whatever their headers."""

from collections.abc import Iterator
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import HEAD, PAGE, has_cluster_hint
from pcmklog.parsers.transform import Context

MAX_LINES = 50
SHORT = 100  # bytes of a line in so few that holds two records
BETWEEN = compile_lazily(rb"(?:[ \t]|<br ?/?>|[|;,])+$")  # two records
STRING = compile_lazily(rb"[ \t]*b?(?P<quote>[\"'])(?P<text>.*)(?P=quote)[ \t,;]*\r?")


def detect(head: bytes) -> bool:
    """Return whether the text is short and one of its lines can be divided."""
    if (
        head.count(b"\n") >= MAX_LINES
        or len(head) >= HEAD
        or PAGE.match(head)
        or head.lstrip().startswith((b"[", b"{"))
    ):
        return False
    return (
        any(len(text) >= SHORT for text in head.split(b"\n"))
        and has_cluster_hint(head)
        and _divide_lines(head) is not None
    )


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Split lines that hold several log records into one line for each record."""
    text = b"".join(blocks)
    yield _divide_lines(text) or text


def _divide_lines(text: bytes) -> bytes | None:
    """Give each record a line; return None if each has one."""
    finder = Finder()
    lines: list[bytes] = []
    for line in text.split(b"\n"):
        parts = _split_string(line) if b"\\n" in line else [line]
        parts = parts if sum(bool(finder.starts(part)) for part in parts) > 1 else [line]
        for part in parts:
            starts = finder.starts(part)[1:] if len(part) >= SHORT else []
            lines += [BETWEEN.sub(b"", part[at:end]) for at, end in pairwise([0, *starts])]
            lines.append(part[starts[-1] if starts else 0 :])
    return b"\n".join(lines) if len(lines) > text.count(b"\n") + 1 else None


def _split_string(text: bytes) -> list[bytes]:
    """Split a string literal at its escaped line feeds, without its quotation marks."""
    found = STRING.fullmatch(text)
    return (found["text"] if found else text).replace(b"\\t", b"\t").split(b"\\n")
