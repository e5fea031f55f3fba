"""Convert tables of log records, with commas, semicolons, tabs or bars between the columns.

"timestamp","source","message"
"2026-11-02T09:15:01.000Z","alpha","alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration."

@timestamp,host.name,process.name,message
"Nov 2, 2026 @ 10:15:01.000",alpha,corosync,"  [TOTEM ] A processor failed, forming new configuration."

| Node | Line | Meaning |
|------|------|---------|
| alpha | `Nov  2 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1` | node 2 is gone |

A record stands on the line where it begins.  A Markdown text has lines around its table, which stay as they are.
"""

import csv
from collections import Counter
from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import dropwhile, groupby
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.exports import columns
from pcmklog.parsers.exports.columns import get_remark, score_name
from pcmklog.parsers.exports.objects import expand_cells
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import chunks, sample_cluster_lines
from pcmklog.parsers.timestamps.times import describe_ambiguity, parse_time
from pcmklog.parsers.transform import Context

VALUE = compile_lazily(rb"\[\d+\]|: |^\d+$|\S{60}")  # what no name of a column has
SAMPLED_ROWS = 100  # records
MAX_RECORD_LINES = 300  # lines of one record
RULE = compile_lazily(rb"[ \t]*\|(?:[ \t]*:?-+:?[ \t]*\|)+[ \t]*\r?")  # below the names of columns in Markdown
BAR = compile_lazily(rb"(?<!\\)\|")
DELIMITERS = (b"\t", b",", b";", b"|")
# A reader is made twice as fast from the dialect of another one as from keywords.
DIALECTS = {one: csv.reader((), delimiter=one.decode(), skipinitialspace=one != b"\t").dialect for one in DELIMITERS}


class Table(NamedTuple):
    """The layout of a delimited table: its delimiter, column names, column roles and first rows.

    With `framed` its rows begin with a bar, and other lines are none.
    """

    delimiter: bytes
    quoted: bool
    names: tuple[str, ...]
    columns: columns.Columns
    sample: tuple[columns.Row, ...]
    framed: bool = False


def detect(head: bytes) -> bool:
    """Return whether the lines are rows of a table with messages of cluster daemons."""
    lines = sample_cluster_lines(head)
    if not lines or not any(delimiter in lines[0] for delimiter in DELIMITERS):
        return False
    table, finder = _detect_table(head.split(b"\n")), Finder()
    if table is None or sum(_is_log(text, finder) for text in lines) * 2 <= len(lines):
        return table is not None
    # Rows that begin with a log line look like a log, and messages have commas too.
    is_named = score_name("message", table.columns.message) > 0
    return not table.framed and table.columns.message == table.names[0] and (is_named or bool(table.columns.time))


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield each record as a log line."""
    table, finder = None, Finder()
    rest: list[bytes] = []
    for block in chunks(blocks):
        lines = rest + block.split(b"\n")[:-1]
        if table is None:
            table = (
                _detect_in_sample(context.sample, context.when)
                if context.sample
                else _detect_table(lines, context.when)
            )
        if table is None:
            yield b"".join(text + b"\n" for text in lines)
            continue
        texts, rest = _convert_lines(lines, table, finder)
        yield texts
    if rest:
        yield b"\n" * len(rest)


def describe(head: bytes, context: Context) -> str:
    """Return a note on which columns were read, and on ambiguous dates."""
    table = _detect_table(head.split(b"\n"), context.when)
    if table and table.framed:
        return f"Its log lines stand in the column `{table.columns.message}` of a table."
    return describe_columns(table.columns, table.sample, context.when) if table else ""


def describe_columns(found: columns.Columns, rows: Sequence[columns.Row], when: float | None) -> str:
    """Return a note on which columns of an export were read, and on ambiguous dates."""
    parts = [f"{role} from `{name}`" for role, name in found.read().items() if not name.isdigit()]
    said = f"It is an export of a log store{': ' * bool(parts)}{', '.join(parts)}."
    times = columns.parse_times(rows, found.time, found.day)
    if (remark := get_remark(found.time)) and not found.zoned and not any(time.zone for time in times):
        said += f" `{remark}` is no known time zone, so its times are taken for those of the nodes."
    return f"{said} {describe_ambiguity(times, when)}".rstrip()


def _is_log(text: bytes, finder: Finder) -> bool:
    """Return whether the line is a plain log line."""
    found = finder.find(text)
    return found is not None and not found.start and parse_time(text) is not None


def _convert_lines(lines: Sequence[bytes], table: Table, finder: Finder) -> tuple[bytes, list[bytes]]:
    """Return the log lines of all complete records, and the lines of an incomplete last one."""
    texts: list[bytes] = []
    if table.framed:
        return b"".join(_convert_markdown_row(text, table, finder) + b"\n" for text in lines), []
    for cells, count in _split_records(lines, table.delimiter, quoted=table.quoted):
        if not count:
            return b"".join(texts), list(lines[-len(cells) :])
        row = expand_cells(dict(zip(table.names, _limit_cells(cells, len(table.names), table.delimiter), strict=False)))
        texts.append(columns.format_row(row, table.columns, finder) + b"\n" * count)
    return b"".join(texts), []


def _convert_markdown_row(text: bytes, table: Table, finder: Finder) -> bytes:
    """Convert a Markdown row; leave any other line as it is."""
    if not _is_row(text) or len(cells := _split_markdown_row(text)) < len(table.names):
        return text
    cells = _limit_cells(cells, len(table.names), b"|")
    if RULE.fullmatch(text) or [cell.decode("utf-8", "replace") for cell in cells] == [*table.names]:
        return b""
    return columns.format_row(dict(zip(table.names, cells, strict=True)), table.columns, finder)


def _is_row(text: bytes) -> bool:
    return text.lstrip().startswith(b"|")


def _split_markdown_row(text: bytes, width: int = 0) -> list[bytes]:
    """Split a Markdown row into cells, at most `width` if that is given."""
    cells = BAR.split(text.strip().removeprefix(b"|").removesuffix(b"|"))
    cells = _limit_cells(cells, width, b"|") if width else cells
    return [cell.strip().strip(b"`").replace(b"\\|", b"|") for cell in cells]


def _split_records(lines: Sequence[bytes], delimiter: bytes, *, quoted: bool) -> Iterator[tuple[list[bytes], int]]:
    """Yield the cells of each record with its number of lines; an incomplete last one as its lines and 0."""
    waiting: list[bytes] = []
    quotes, has_quotes = 0, quoted
    for text in lines:
        if not waiting:  # many programs quote only the cells that need it, and the first may come late
            has_quotes = quoted or _has_quoted_cell(text, delimiter)
        waiting.append(text)
        quotes += text.count(b'"') if has_quotes else 0
        if not quotes % 2 or len(waiting) == MAX_RECORD_LINES:
            yield _split_cells(b"\n".join(waiting), delimiter, quoted=has_quotes), len(waiting)
            waiting, quotes = [], 0
    if waiting:
        yield waiting, 0


def _has_quoted_cell(text: bytes, delimiter: bytes) -> bool:
    return delimiter + b'"' in text or text.startswith(b'"')


def _split_cells(text: bytes, delimiter: bytes, *, quoted: bool) -> list[bytes]:
    if delimiter == b"|":
        text = text.strip().strip(b"|")
    if not quoted:
        return text.rstrip(b"\r").split(delimiter)
    lines = text.decode("utf-8", "surrogateescape").splitlines(keepends=True)
    try:
        row = next(csv.reader(lines, DIALECTS[delimiter]), [])
    except csv.Error:
        return [text]
    return [cell.encode("utf-8", "surrogateescape") for cell in row]


def _limit_cells(cells: list[bytes], width: int, delimiter: bytes) -> list[bytes]:
    """Join surplus cells into the last column."""
    return cells if len(cells) <= width else [*cells[: width - 1], delimiter.join(cells[width - 1 :])]


@lru_cache(2)  # each stored chunk of a file is converted with the same sample
def _detect_in_sample(sample: bytes, when: float | None) -> Table | None:
    return _detect_table(sample.split(b"\n"), when)


def _detect_table(lines: Sequence[bytes], when: float | None = None) -> Table | None:
    """Detect the table in the first lines; a title may stand above it."""
    if any(map(RULE.fullmatch, lines)):
        return _detect_markdown_table(lines[: SAMPLED_ROWS * 4], when)
    lines = [text for text in lines[: SAMPLED_ROWS * 4] if text.strip(b" \t\r|+:-=")]
    for delimiter in sorted(DELIMITERS, key=lambda one: not (lines and one in lines[0])):  # messages have tabs too
        if not any(delimiter in text for text in lines[:3]):
            continue
        quoted = any(_has_quoted_cell(text, delimiter) for text in lines)
        rows = [cells for cells, count in _split_records(lines, delimiter, quoted=quoted) if count][:SAMPLED_ROWS]
        width, count = Counter(map(len, rows)).most_common(1)[0] if rows else (0, 0)
        if delimiter == b"|" and count * 5 < len(rows) * 4:  # messages of Pacemaker have bars
            width = min(map(len, rows), default=0)
            rows = [_limit_cells(row, width, delimiter) for row in rows]
            count = len(rows)
        if width < 2 or count * 5 < len(rows) * 4:
            continue
        rows = [row for row in rows if len(row) == width]
        rows = [*dropwhile(lambda row: sum(map(bool, map(bytes.strip, row))) < 2, rows)]
        names, body = _split_header(rows) if rows else ((), ())
        sample = tuple(expand_cells(dict(zip(names, row, strict=True))) for row in body)
        found = columns.detect_columns(sample, when, alone=bool(names) and score_name("message", names[0]) > 0)
        if found:
            return Table(delimiter, quoted, names, found, sample)
    return None


def _detect_markdown_table(lines: Sequence[bytes], when: float | None) -> Table | None:
    """Detect the first Markdown table that has log lines in a column."""
    for is_table, block in groupby(lines, _is_row):
        if not is_table:
            continue
        first, *rest = block
        names = tuple(cell.decode("utf-8", "replace") for cell in _split_markdown_row(first))
        rows = [_split_markdown_row(text, len(names)) for text in rest if not RULE.fullmatch(text)]
        sample = tuple(dict(zip(names, row, strict=False)) for row in rows)
        if found := columns.detect_columns(sample, when, alone=True) if rows else None:
            return Table(delimiter=b"|", quoted=False, names=names, columns=found, sample=sample, framed=True)
    return None


def _split_header(rows: Sequence[list[bytes]]) -> tuple[tuple[str, ...], Sequence[list[bytes]]]:
    """Return the column names and the rows below them; columns are numbered if there is no header."""
    first = [cell.strip() for cell in rows[0]]
    named = all(first) and not any(parse_time(cell) or VALUE.search(cell) for cell in first)
    if named and len(set(first)) == len(first) and len(rows) > 1:
        return tuple(cell.decode("utf-8", "replace").strip("\ufeff") for cell in first), rows[1:]
    return tuple(map(str, range(len(first)))), rows
