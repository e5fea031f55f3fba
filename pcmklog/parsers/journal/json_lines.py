"""`journalctl -o json`, `json-sse` and `json-seq`: an object a line; texts are strings, or lists of byte numbers.

{"__REALTIME_TIMESTAMP":"1793610901123456","_HOSTNAME":"alpha","MESSAGE":"notice: Starting Pacemaker 2.1.5"}
data: {"__REALTIME_TIMESTAMP":"1793610901123456","_HOSTNAME":"alpha","MESSAGE":[110,111]}

A line has room for one record: the marker of a boot takes the place of its first record where that is no word of the
cluster, as a rule the kernel's.
"""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers import daemons
from pcmklog.parsers.journal.fields import Boots, format_boot_marker, format_record, parse_json_record
from pcmklog.parsers.transform import Context

START = compile_lazily(rb'(?:data: |\x1e)?\{[ \t]*"')


def detect(head: bytes) -> bool:
    """Return whether the first line is a journal record."""
    return START.match(head.lstrip()) is not None and b'"__REALTIME_TIMESTAMP"' in head


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the records as log lines."""
    boots = Boots()
    for block in blocks:
        yield b"".join(_convert_record(text, boots) + b"\n" for text in block.split(b"\n")[:-1])


def _convert_record(text: bytes, boots: Boots) -> bytes:
    """Convert one record; leave any other line as it is."""
    fields = parse_json_record(text.removeprefix(b"data: ").lstrip(b"\x1e"))
    if fields is None:
        return text
    record = format_record(fields)
    if boots.is_first(fields):
        program = fields.get(b"SYSLOG_IDENTIFIER", b"").decode("utf-8", "replace")
        said = fields.get(b"MESSAGE", b"")
        if daemons.get_family(program) in ("", "system") and not said.startswith(b"Linux version"):
            return format_boot_marker(fields)
    return record
