r"""Convert records with one column on each line, as databases, PowerShell and cloud tools print them.

*************************** 1. row ***************************     `\G` of mysql; `\x` of psql has a bar for the colon
ReceivedAt: 2026-11-02 10:15:01
  FromHost: alpha
   Message: corosync[2112]:   [QUORUM] Members[1]: 1

The record stands on the line of its message.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.exports import columns
from pcmklog.parsers.exports.tables import describe_columns
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import HINT, chunks, sample_cluster_lines
from pcmklog.parsers.timestamps.times import parse_time
from pcmklog.parsers.transform import Context

FIELD = compile_lazily(
    rb"[ \t]*(?:- )?(?P<name>[A-Za-z_@][\w@. -]{0,40}?)[ \t]*(?:: |\| |:$|\|$|= )[ \t]*(?P<value>.*)$"
)
QUOTED = compile_lazily(rb"'(.*)'|\"(.*)\"")
PARTS = compile_lazily(rb"[ \t]*(?:[-*=]{3}.*)?$")  # between two records
SAMPLED_RECORDS = 100  # records
MIN_COLUMNS = 3  # columns


class Record(NamedTuple):
    """A record printed with one column a line: its columns, the line of each, and where it begins."""

    row: dict[str, bytes]
    places: dict[str, int]
    start: int


def detect(head: bytes) -> bool:
    """Return whether most lines that may concern a cluster belong to records printed with one column a line."""
    lines = sample_cluster_lines(head)
    if not lines or sum(FIELD.match(text) is not None for text in lines) * 5 < len(lines) * 4:
        return False
    finder = Finder()
    if any((found := finder.find(text)) and not found.start and parse_time(text) for text in lines):
        return False
    return _detect_columns(head.split(b"\n"), None) is not None


def describe(head: bytes, context: Context) -> str:
    """Return a note on which columns were read, and on ambiguous dates."""
    lines = head.split(b"\n")
    found = _detect_columns(lines, context.when)
    return describe_columns(found, _sample_rows(lines), context.when) if found else ""


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield each record as a log line."""
    found, finder = None, Finder()
    rest: list[bytes] = []
    for block in chunks(blocks):
        lines = rest + block.split(b"\n")[:-1]
        found = found or _detect_columns(context.sample.split(b"\n") if context.sample else lines, context.when)
        last = _split_records(lines)[-1:]
        cut = last[0].start if last else len(lines)
        rest = lines[cut:]
        if cut:
            yield _convert_lines(lines[:cut], found, finder)
    if rest:
        yield _convert_lines(rest, found, finder)


def _convert_lines(lines: Sequence[bytes], found: columns.Columns | None, finder: Finder) -> bytes:
    """Put each record on the line of its message, and empty the others."""
    texts = [b""] * len(lines)
    for record in _split_records(lines):
        if found and found.message in record.places:
            texts[record.places[found.message]] = columns.format_row(record.row, found, finder)
    return b"".join(text + b"\n" for text in texts)


def _detect_columns(lines: Sequence[bytes], when: float | None) -> columns.Columns | None:
    """Detect the columns, if the records have the same ones."""
    rows = _sample_rows(lines)
    names = Counter(name for row in rows for name in row)
    if len(rows) < 2 or sum(count * 5 >= len(rows) * 4 for count in names.values()) < MIN_COLUMNS:
        return None
    return columns.detect_columns(rows, when)


def _sample_rows(lines: Sequence[bytes]) -> Sequence[columns.Row]:
    """Return the first records that may tell of a cluster."""
    rows = [record.row for record in _split_records(lines[: SAMPLED_RECORDS * 20])]
    return [row for row in rows if any(HINT.search(cell) for cell in row.values())][:SAMPLED_RECORDS]


def _split_records(lines: Sequence[bytes]) -> list[Record]:
    """Split lines into records, at separators and where a column comes again."""
    found: list[Record] = []
    parted = True
    last = ""
    for number, text in enumerate(lines):
        if PARTS.match(text):
            parted = True
            continue
        field = FIELD.match(text)
        if field is None or (last and not parted and text[:8].isspace()):
            if found and last and not parted and text[:1].isspace():  # a long one goes on
                found[-1].row[last] += b" " + text.strip()
            continue
        last = field["name"].decode("utf-8", "replace")
        if parted or last in found[-1].row:
            found.append(Record({}, {}, number))
            parted = False
        value = field["value"].strip()
        if whole := QUOTED.fullmatch(value):
            value = (whole[1] or whole[2] or b"").replace(b"''", b"'").replace(b'\\"', b'"')
        found[-1].row[last] = value
        found[-1].places[last] = number
    return found
