r"""Records with a column on each line, as databases, PowerShell and cloud tools print them.

*************************** 1. row ***************************     `\G` of mysql; `\x` of psql has a bar for the colon
ReceivedAt: 2026-11-02 10:15:01
  FromHost: alpha
   Message: corosync[2112]:   [QUORUM] Members[1]: 1

The record stands on the line of its message.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.parsers.exports import columns
from pcmklog.parsers.exports.tables import described
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import HINT, chunks, lines_worth_a_look
from pcmklog.parsers.timestamps.times import read
from pcmklog.parsers.transform import Context

FIELD = re.compile(rb"[ \t]*(?:- )?(?P<name>[A-Za-z_@][\w@. -]{0,40}?)[ \t]*(?:: |\| |:$|\|$|= )[ \t]*(?P<value>.*)$")
QUOTED = re.compile(rb"'(.*)'|\"(.*)\"")
PARTS = re.compile(rb"[ \t]*(?:[-*=]{3}.*)?$")  # between two records
LOOKED_AT = 100  # records
FEWEST = 3  # columns


class Record(NamedTuple):
    """The columns of a record, on which line each stands, and where it begins."""

    row: dict[str, bytes]
    places: dict[str, int]
    start: int


def detect(head: bytes) -> bool:
    """Whether most lines that may tell of the cluster are columns of such records."""
    lines = lines_worth_a_look(head)
    if not lines or sum(FIELD.match(text) is not None for text in lines) * 5 < len(lines) * 4:
        return False
    finder = Finder()
    if any((found := finder.find(text)) and not found.start and read(text) for text in lines):
        return False
    return _columns(head.split(b"\n"), None) is not None


def describe(head: bytes, context: Context) -> str:
    """Which columns were read, in a sentence, and what is not certain about their dates."""
    lines = head.split(b"\n")
    found = _columns(lines, context.when)
    return described(found, _rows(lines), context.when) if found else ""


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Each record as a log line."""
    found, finder = None, Finder()
    rest: list[bytes] = []
    for block in chunks(blocks):
        lines = rest + block.split(b"\n")[:-1]
        found = found or _columns(context.sample.split(b"\n") if context.sample else lines, context.when)
        last = _records(lines)[-1:]
        cut = last[0].start if last else len(lines)
        rest = lines[cut:]
        if cut:
            yield _texts(lines[:cut], found, finder)
    if rest:
        yield _texts(rest, found, finder)


def _texts(lines: Sequence[bytes], found: columns.Columns | None, finder: Finder) -> bytes:
    """The lines, of which those with a message have the whole record."""
    texts = [b""] * len(lines)
    for record in _records(lines):
        if found and found.message in record.places:
            texts[record.places[found.message]] = columns.line(record.row, found, finder)
    return b"".join(text + b"\n" for text in texts)


def _columns(lines: Sequence[bytes], when: float | None) -> columns.Columns | None:
    """What the columns are, if the records have the same ones."""
    rows = _rows(lines)
    names = Counter(name for row in rows for name in row)
    if len(rows) < 2 or sum(count * 5 >= len(rows) * 4 for count in names.values()) < FEWEST:
        return None
    return columns.find(rows, when)


def _rows(lines: Sequence[bytes]) -> Sequence[columns.Row]:
    """The first records that may tell of the cluster."""
    rows = [record.row for record in _records(lines[: LOOKED_AT * 20])]
    return [row for row in rows if any(HINT.search(cell) for cell in row.values())][:LOOKED_AT]


def _records(lines: Sequence[bytes]) -> list[Record]:
    """Records begin behind what parts them, and where a column comes once more."""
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
