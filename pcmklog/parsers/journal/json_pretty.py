r"""`journalctl -o json-pretty`: an object over several lines, a field on each.

{
\t"__REALTIME_TIMESTAMP" : "1793610901123456",
\t"MESSAGE" : "notice: Starting Pacemaker 2.1.5"
}

The record stands on the line of its MESSAGE, the first of a boot has a marker on its first line.
"""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.journal.fields import (
    MAX_RECORD_BYTES,
    RECORD_TOO_LONG,
    Boots,
    format_boot_marker,
    format_record,
    parse_json_record,
)
from pcmklog.parsers.transform import Context

START = compile_lazily(rb'\{[ \t\r]*\n[ \t]+"[A-Z_]')
END = compile_lazily(rb"(?m)^\}[ \t\r]*\n")
MESSAGE = compile_lazily(rb'(?m)^[ \t]+"MESSAGE"[ \t]*:')


def detect(head: bytes) -> bool:
    """Return whether the first object is a journal record."""
    return START.match(head.lstrip()) is not None and b'"__REALTIME_TIMESTAMP"' in head


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield the records as log lines."""
    rest, boots = b"", Boots()
    for block in blocks:
        data, at = rest + block, 0
        for end in END.finditer(data, max(len(rest) - 4, 0)):
            yield _convert_record(data[at : end.end()], boots)
            at = end.end()
        rest = data[at:]
        if len(rest) > MAX_RECORD_BYTES:
            context.limits.append(RECORD_TOO_LONG)
            yield rest
            rest = b""
    if rest:
        yield rest


def _convert_record(text: bytes, boots: Boots) -> bytes:
    """Convert the lines of one record; leave what is no object as it is."""
    begin = text.find(b"{")
    fields = parse_json_record(text[begin:]) if begin >= 0 else None
    if fields is None:
        return text
    before = text[:begin].count(b"\n")
    lines = text[:begin].split(b"\n")[:-1] + [b""] * (text.count(b"\n") - before)
    found = MESSAGE.search(text, begin)
    if boots.is_first(fields):
        lines[before] = format_boot_marker(fields)
    if found:
        lines[text.count(b"\n", 0, found.start())] = format_record(fields)
    return b"".join(text + b"\n" for text in lines)
