"""`journalctl -o export`: fields line by line, an empty line behind each record, binary fields with their length.

__CURSOR=s=1;i=1
__REALTIME_TIMESTAMP=1793610901123456
MESSAGE=notice: Starting Pacemaker 2.1.5

The record stands on the line of its MESSAGE, the first of a boot has a marker on the line of its `_BOOT_ID`.
"""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.journal.fields import (
    FIELDS,
    MAX_RECORD_BYTES,
    RECORD_TOO_LONG,
    Boots,
    format_boot_marker,
    format_record,
)
from pcmklog.parsers.transform import Context

FIELD = compile_lazily(rb"_{0,2}[A-Z][A-Z0-9_]{0,63}[=\n]")
TEXT_RECORD = compile_lazily(rb"(?>(?:[^\n=]*+=.*+\n)+)\n")
WANTED_FIELD = compile_lazily(rb"\n(%s)=(.*)" % "|".join(FIELDS).encode())
NEXT = compile_lazily(rb"\n\n+(?=__CURSOR=)")
Record = tuple[dict[bytes, bytes], dict[bytes, int], int]
"""The fields of a record, the line of each, and its end."""


def detect(head: bytes) -> bool:
    """Return whether the text begins with the cursor of a record."""
    return head.lstrip(b"\n").startswith(b"__CURSOR=") and b"\n__REALTIME_TIMESTAMP=" in head


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield the records as log lines."""
    rest, boots = b"", Boots()
    for block in blocks:
        text, used = _convert_records(rest + block, boots)
        rest = (rest + block)[used:]
        if len(rest) > MAX_RECORD_BYTES:
            context.limits.append(RECORD_TOO_LONG)
            text, rest = text + b"\n" * rest.count(b"\n"), b""
        if text:
            yield text
    if rest:
        # The blank line that ends the last record is lost where it was copied.
        yield _convert_records(rest + b"\n", boots)[0][:-1] or b"\n" * rest.count(b"\n")


def _convert_records(data: bytes, boots: Boots) -> tuple[bytes, int]:
    """Return the log lines of all complete records, and the number of bytes that they used."""
    lines: list[bytes] = []
    at = 0
    while at < len(data):
        record = _parse_text_record(data, at) or _parse_record(data, at)
        if record is None:
            break
        fields, places, end = record
        mine = [b""] * data.count(b"\n", at, end)
        if fields:
            if boots.is_first(fields):
                mine[places[b"_BOOT_ID"]] = format_boot_marker(fields)
            if b"MESSAGE" in fields:
                mine[places[b"MESSAGE"]] = format_record(fields)
        lines += mine
        at = end
    return b"\n".join([*lines, b""]), at


def _parse_text_record(data: bytes, start: int) -> Record | None:
    """Parse a complete record without binary fields, as nearly all are; None for any other."""
    whole = TEXT_RECORD.match(data, start)
    if whole is None:
        return None
    text = b"\n" + whole[0]
    fields = dict(reversed(WANTED_FIELD.findall(text)))  # of two with one name the first counts
    places = {name: text.count(b"\n", 0, text.find(b"\n%s=" % name)) for name in (b"MESSAGE", b"_BOOT_ID")}
    return fields, places, whole.end()


def _parse_record(data: bytes, start: int) -> Record | None:
    """Parse any record; None if it is incomplete."""
    fields: dict[bytes, bytes] = {}
    places: dict[bytes, int] = {}
    at, number = start, 0
    while (end := data.find(b"\n", at)) >= 0:
        if end == at:
            return fields, places, end + 1
        name, is_text, value = data[at:end].partition(b"=")
        after = end + 1
        if not is_text:
            first, after = end + 9, end + 9 + int.from_bytes(data[end + 1 : end + 9], "little") + 1
            if not FIELD.match(data, at) or after - first > MAX_RECORD_BYTES:
                return _skip_damage(data, at)
            if after > len(data):
                return None
            number += data.count(b"\n", at, first)
            value = data[first : after - 1]
            at = first
        if name not in fields:
            fields[name], places[name] = value, number
        number += data.count(b"\n", at, after)
        at = after
    return None


def _skip_damage(data: bytes, at: int) -> Record | None:
    """Skip what is no field, up to the next record."""
    found = NEXT.search(data, at)
    return ({}, {}, found.end()) if found else None
