"""`journalctl -o verbose`: a line with time and cursor, then all fields, indented.

Mon 2026-11-02 10:15:01.123456 UTC [s=1;i=1;b=2;m=3;t=65f3a1b2c3d40;x=4]
    PRIORITY=5
    MESSAGE=notice: Starting Pacemaker 2.1.5

The record stands on the line of its MESSAGE, the first of a boot has a marker on its first line.
"""

from collections.abc import Iterator
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cleanup.boots import MARKER
from pcmklog.parsers.journal.fields import MAX_RECORD_BYTES, RECORD_TOO_LONG, Boots, format_boot_marker, format_record
from pcmklog.parsers.transform import Context

FIRST = compile_lazily(
    rb"(?m)^[^\s\d]\S{0,20} \d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d+)? \S+ \[s=[0-9a-f]+;[^\]\n]*\bt=([0-9a-f]{1,15});"
)
FIELD = compile_lazily(rb"[ \t]+([A-Z_][A-Z0-9_]*)=(.*)")


def detect(head: bytes) -> bool:
    """Return whether a record with fields begins in the first lines."""
    found = FIRST.search(head[:4096])
    return found is not None and FIELD.match(head, head.find(b"\n", found.end()) + 1) is not None


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield the records as log lines."""
    rest, boots = b"", Boots()
    for block in blocks:
        data = rest + block
        starts = [found.start() for found in FIRST.finditer(data)]
        cut = starts[-1] if starts else 0
        if len(data) - cut > MAX_RECORD_BYTES:
            context.limits.append(RECORD_TOO_LONG)
            cut = len(data)
        if cut:
            yield _convert_records(data[:cut], boots)
        rest = data[cut:]
    if rest:
        yield _convert_records(rest, boots)


def _convert_records(data: bytes, boots: Boots) -> bytes:
    """Convert complete records, and keep what stands between them."""
    starts = [found.start() for found in FIRST.finditer(data)]
    before = data[: starts[0]] if starts else data
    return before + b"".join(_convert_record(data[start:end], boots) for start, end in pairwise([*starts, len(data)]))


def _convert_record(data: bytes, boots: Boots) -> bytes:
    lines = data.split(b"\n")[:-1]
    found = FIRST.match(data)
    fields = {b"__REALTIME_TIMESTAMP": b"%d" % int(found[1], 16)} if found else {}
    place, last = 0, b""
    texts = [b""] * len(lines)
    for number, text in enumerate(lines[1:], 1):
        field = FIELD.match(text)
        if field:
            last = field[1]
            fields.setdefault(last, field[2].rstrip(b"\r"))
            place = number if last == b"MESSAGE" else place
        elif last and text.startswith((b" ", b"\t")):
            fields[last] += b"\n" + text.strip()
        elif text.startswith(b"-- ") and not (b"_BOOT_ID" in fields and MARKER.match(text)):  # the ids tell better
            texts[number] = text
    if boots.is_first(fields):
        texts[0] = format_boot_marker(fields)
    if place:
        texts[place] = format_record(fields)
    return b"".join(text + b"\n" for text in texts)
