"""Tables of records that log stores and spreadsheets export, with commas, semicolons, tabs or bars between the columns.

"timestamp","source","message"
"2026-11-02T09:15:01.000Z","alpha","alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration."

@timestamp,host.name,process.name,message
"Nov 2, 2026 @ 10:15:01.000",alpha,corosync,"  [TOTEM ] A processor failed, forming new configuration."

| Node | Line | Meaning |
|------|------|---------|
| alpha | `Nov  2 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1` | node 2 is gone |

A record stands on the line where it begins.  A Markdown text has lines around its table, which stay as they are.
"""

from __future__ import annotations

import csv
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import dropwhile, groupby
from typing import NamedTuple

from pcmklog.parsers.exports import columns
from pcmklog.parsers.exports.objects import opened
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import chunks, lines_worth_a_look
from pcmklog.parsers.timestamps.days import doubt
from pcmklog.parsers.timestamps.times import read
from pcmklog.parsers.transform import Context

VALUE = re.compile(rb"\[\d+\]|: |^\d+$|\S{60}")  # what no name of a column has
LOOKED_AT = 100  # records
LONGEST = 300  # lines of one record
RULE = re.compile(rb"[ \t]*\|(?:[ \t]*:?-+:?[ \t]*\|)+[ \t]*\r?")  # below the names of columns in Markdown
BAR = re.compile(rb"(?<!\\)\|")
DELIMITERS = (b"\t", b",", b";", b"|")


class Table(NamedTuple):
    """How the cells of a line are parted, the names of the columns, what they are, and the first rows.

    With `framed` its rows begin with a bar, and other lines are none.
    """

    delimiter: bytes
    quoted: bool
    names: tuple[str, ...]
    columns: columns.Columns
    sample: tuple[columns.Row, ...]
    framed: bool = False


def detect(head: bytes) -> bool:
    """Whether the lines are rows of a table with messages of a cluster's daemons."""
    lines = lines_worth_a_look(head)
    if not lines or not any(delimiter in lines[0] for delimiter in DELIMITERS):
        return False
    finder = Finder()
    if sum(_is_log(text, finder) for text in lines) * 2 > len(lines):
        return False
    return _table(head.split(b"\n")) is not None


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Each record as a log line."""
    table, finder = None, Finder()
    rest: list[bytes] = []
    for block in chunks(blocks):
        lines = rest + block.split(b"\n")[:-1]
        table = table or _table(context.sample.split(b"\n") if context.sample else lines, context.when)
        if table is None:
            yield b"".join(text + b"\n" for text in lines)
            continue
        texts, rest = _texts(lines, table, finder)
        yield texts
    if rest:
        yield b"\n" * len(rest)


def describe(head: bytes, context: Context) -> str:
    """Which columns were read, in a sentence, and what is not certain about their dates."""
    table = _table(head.split(b"\n"), context.when)
    if table and table.framed:
        return f"Its log lines stand in the column `{table.columns.message}` of a table."
    return described(table.columns, table.sample, context.when) if table else ""


def described(found: columns.Columns, rows: Sequence[columns.Row], when: float | None) -> str:
    """Which columns were read, in a sentence, and what is not certain about their dates."""
    parts = [f"{role} from `{name}`" for role, name in found.read().items() if not name.isdigit()]
    said = f"It is an export of a log store{': ' * bool(parts)}{', '.join(parts)}."
    return f"{said} {doubt(columns.times(rows, found.time, found.day), when)}".rstrip()


def _is_log(text: bytes, finder: Finder) -> bool:
    """Whether the line is a log line without a table around it."""
    found = finder.find(text)
    return found is not None and not found.start and read(text) is not None


def _texts(lines: Sequence[bytes], table: Table, finder: Finder) -> tuple[bytes, list[bytes]]:
    """The text of all whole records, and the lines of one that goes on."""
    texts: list[bytes] = []
    if table.framed:
        return b"".join(_framed(text, table, finder) + b"\n" for text in lines), []
    for cells, count in _records(lines, table.delimiter, quoted=table.quoted):
        if not count:
            return b"".join(texts), list(lines[-len(cells) :])
        row = opened(dict(zip(table.names, _narrow(cells, len(table.names), table.delimiter), strict=False)))
        texts.append(columns.line(row, table.columns, finder) + b"\n" * count)
    return b"".join(texts), []


def _framed(text: bytes, table: Table, finder: Finder) -> bytes:
    """The record in a row of Markdown; any other line."""
    if not _is_row(text) or len(cells := _bars(text)) < len(table.names):
        return text
    cells = _narrow(cells, len(table.names), b"|")
    if RULE.fullmatch(text) or [cell.decode("utf-8", "replace") for cell in cells] == [*table.names]:
        return b""
    return columns.line(dict(zip(table.names, cells, strict=True)), table.columns, finder)


def _is_row(text: bytes) -> bool:
    return text.lstrip().startswith(b"|")


def _bars(text: bytes, width: int = 0) -> list[bytes]:
    """The cells of a row of Markdown, as many as there are columns if their number is known."""
    cells = BAR.split(text.strip().removeprefix(b"|").removesuffix(b"|"))
    cells = _narrow(cells, width, b"|") if width else cells
    return [cell.strip().strip(b"`").replace(b"\\|", b"|") for cell in cells]


def _records(lines: Sequence[bytes], delimiter: bytes, *, quoted: bool) -> Iterator[tuple[list[bytes], int]]:
    """The cells of each record and how many lines it has; 0 for the lines of the last one, if that goes on."""
    waiting: list[bytes] = []
    for text in lines:
        waiting.append(text)
        whole = b"\n".join(waiting)
        if quoted and whole.count(b'"') % 2 and len(waiting) < LONGEST:
            continue
        yield _cells(whole, delimiter, quoted=quoted), len(waiting)
        waiting = []
    if waiting:
        yield waiting, 0


def _cells(text: bytes, delimiter: bytes, *, quoted: bool) -> list[bytes]:
    if delimiter == b"|":
        text = text.strip().strip(b"|")
    if not quoted:
        return text.rstrip(b"\r").split(delimiter)
    lines = text.decode("utf-8", "surrogateescape").splitlines(keepends=True)
    try:
        row = next(csv.reader(lines, delimiter=delimiter.decode(), skipinitialspace=delimiter != b"\t"), [])
    except csv.Error:
        return [text]
    return [cell.encode("utf-8", "surrogateescape") for cell in row]


def _narrow(cells: list[bytes], width: int, delimiter: bytes) -> list[bytes]:
    """As many cells as there are columns: what is too much belongs to the last one."""
    return cells if len(cells) <= width else [*cells[: width - 1], delimiter.join(cells[width - 1 :])]


def _table(lines: Sequence[bytes], when: float | None = None) -> Table | None:
    """The table that the first lines are of; a title may stand above it."""
    if any(map(RULE.fullmatch, lines)):
        return _markdown(lines[: LOOKED_AT * 4], when)
    lines = [text for text in lines[: LOOKED_AT * 4] if text.strip(b" \t\r|+:-=")]
    for delimiter in DELIMITERS:
        if not any(delimiter in text for text in lines[:3]):
            continue
        quoted = any(delimiter + b'"' in text or text.startswith(b'"') for text in lines)
        rows = [cells for cells, count in _records(lines, delimiter, quoted=quoted) if count][:LOOKED_AT]
        width, count = Counter(map(len, rows)).most_common(1)[0] if rows else (0, 0)
        if delimiter == b"|" and count * 5 < len(rows) * 4:  # messages of Pacemaker have bars
            width = min(map(len, rows), default=0)
            rows = [_narrow(row, width, delimiter) for row in rows]
            count = len(rows)
        if width < 2 or count * 5 < len(rows) * 4:
            continue
        rows = [row for row in rows if len(row) == width]
        rows = [*dropwhile(lambda row: sum(map(bool, map(bytes.strip, row))) < 2, rows)]
        names, body = _names(rows) if rows else ((), ())
        sample = tuple(opened(dict(zip(names, row, strict=True))) for row in body)
        found = columns.find(sample, when)
        if found:
            return Table(delimiter, quoted, names, found, sample)
    return None


def _markdown(lines: Sequence[bytes], when: float | None) -> Table | None:
    """The first table of a Markdown text that has log lines in one of its columns."""
    for is_table, block in groupby(lines, _is_row):
        if not is_table:
            continue
        first, *rest = block
        names = tuple(cell.decode("utf-8", "replace") for cell in _bars(first))
        rows = [_bars(text, len(names)) for text in rest if not RULE.fullmatch(text)]
        sample = tuple(dict(zip(names, row, strict=False)) for row in rows)
        if found := columns.find(sample, when, alone=True) if rows else None:
            return Table(delimiter=b"|", quoted=False, names=names, columns=found, sample=sample, framed=True)
    return None


def _names(rows: Sequence[list[bytes]]) -> tuple[tuple[str, ...], Sequence[list[bytes]]]:
    """The names of the columns and the rows below them; numbers where the first row is one like the others."""
    first = [cell.strip() for cell in rows[0]]
    named = all(first) and not any(read(cell) or VALUE.search(cell) for cell in first)
    if named and len(set(first)) == len(first) and len(rows) > 1:
        return tuple(cell.decode("utf-8", "replace").strip("\ufeff") for cell in first), rows[1:]
    return tuple(map(str, range(len(first)))), rows
