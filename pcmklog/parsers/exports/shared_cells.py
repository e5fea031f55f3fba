r"""Split table cells that hold several messages: each gets a row, with the other cells repeated.

| 10:15:01 | alpha | [KNET  ] link: host: 2 link: 0 is down<br>[TOTEM ] A processor failed, forming new configuration. |

2026-11-02 10:15:01,alpha,"corosync[2112]: [KNET  ] link: host: 2 link: 0 is down
corosync[2112]: [TOTEM ] A processor failed, forming new configuration."
"""

import csv
import io
from collections.abc import Iterator, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import HINT, has_cluster_hint
from pcmklog.parsers.transform import Context

BREAK = compile_lazily(r"[ \t]*(?:<br ?/?>|;(?=[ \t])|\r?\n)[ \t]*")
ROW = compile_lazily(r"[ \t]*\|.*\|[ \t]*\r?$")
BAR = compile_lazily(r"(?<!\\)\|")
WIDEST_HEADER = 200  # bytes
DELIMITERS = ",;\t"


def detect(head: bytes) -> bool:
    """Return whether the beginning of a text has a cell with several messages."""
    return split_shared_cells(head) is not None


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the text with a row for each message."""
    text = b"".join(blocks)
    yield split_shared_cells(text) or text


def split_shared_cells(text: bytes) -> bytes | None:
    """Split table cells that hold several messages into one row each; None if no cell does."""
    exported = b'"' in text and any(line.count(b'"') % 2 for line in text.split(b"\n"))  # a cell goes on below
    framed = b"|" in text and (b"<br" in text or b"; " in text)
    if not (exported or framed) or not has_cluster_hint(text) or (exported and _is_log(text)):
        return None
    whole = text.decode("utf-8", "surrogateescape")
    found = _split_csv(whole) if exported else _split_markdown(whole)
    return found.encode("utf-8", "surrogateescape") if found is not None else None


def _is_log(text: bytes) -> bool:
    """Return whether lines have their own header, so that a quotation mark in a message opens no cell."""
    finder = Finder()
    return any(finder.starts(line[:WIDEST_HEADER])[:1] == [0] for line in text.split(b"\n"))


def _split_markdown(text: str) -> str | None:
    """Split the cells of a Markdown table, and keep the lines around it."""
    lines: list[str] = []
    finder = Finder()
    for line in text.split("\n"):
        rows = _split_row(BAR.split(line), finder) if ROW.match(line) else []
        lines += ["|".join(row) for row in rows] or [line]
    return "\n".join(lines) if len(lines) > text.count("\n") + 1 else None


def _split_csv(text: str) -> str | None:
    """Split the multi-line cells of a spreadsheet export."""
    delimiter = max(DELIMITERS, key=text.count)
    found, many = io.StringIO(), False
    write = csv.writer(found, delimiter=delimiter, lineterminator="\n").writerow
    finder = Finder()
    try:
        for cells in csv.reader(io.StringIO(text, newline=""), delimiter=delimiter):
            rows = _split_row(cells, finder)
            many = many or bool(rows)
            for row in rows or [cells]:
                write(row)
    except csv.Error:
        return None
    return found.getvalue() if many else None


def _split_row(cells: Sequence[str], finder: Finder) -> list[list[str]]:
    """Return a row for each message of the cell that has several; empty if none has."""
    for at, cell in enumerate(cells):
        parts = BREAK.split(cell)
        begins = [number for number, part in enumerate(parts) if len(parts) > 1 and _is_record(part, finder)]
        if len(begins) > 1:
            ends = [*begins[1:], len(parts)]
            said = [" ".join(parts[begin:end]) for begin, end in zip(begins, ends, strict=True)]
            return [[*cells[:at], one, *cells[at + 1 :]] for one in said]
    return []


def _is_record(part: str, finder: Finder) -> bool:
    """Return whether the text begins with a program or subsystem and its message."""
    text = part.strip(" `").encode("utf-8", "surrogateescape")
    return HINT.search(text) is not None and (found := finder.find(text)) is not None and not found.start
