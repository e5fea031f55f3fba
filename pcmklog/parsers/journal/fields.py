"""Format journal records as log lines, and quote those lines as journalctl prints them."""

import json
import re
import shlex
from collections.abc import Mapping
from datetime import UTC, datetime
from functools import lru_cache

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.lead import PRIORITIES, join_lines

DAEMON = 3 << 3  # the facility where the record has none
LEVEL = compile_lazily(
    rb"\s*(?:\[|\S*:?\s*(?:EMERG|ALERT|CRIT|ERROR|WARN|emerg|alert|crit|err|error|warning|notice|info|debug)\b)"
)
ADDED_LEVEL = b"PRIORITY"  # as the message id: the level before the message is not part of it
MAX_RECORD_BYTES = 8 << 20  # bytes of one record that are carried over from block to block
RECORD_TOO_LONG = f"A record of more than {MAX_RECORD_BYTES >> 20} MiB, the limit for the journal, was not read."
OPTIONAL_FIELDS = (
    "MESSAGE", "PRIORITY", "SYSLOG_IDENTIFIER", "SYSLOG_PID", "_PID", "_COMM", "_EXE", "_HOSTNAME", "_TRANSPORT",
    "_SOURCE_REALTIME_TIMESTAMP",
)  # fmt: skip
FIELDS = (*OPTIONAL_FIELDS, "__REALTIME_TIMESTAMP", "_BOOT_ID")
"""The fields that a log line is made of; journalctl prints the last two unasked."""
Fields = Mapping[bytes, bytes]

HEADER = compile_lazily(
    r"(?:<\d+>1 )?(?P<time>[\d-]{10}T[\d:.]{15})Z (?P<host>\S+) (?P<program>\S+) (?:(?P<pid>\d+)|-) "
    rf"(?:- - |{ADDED_LEVEL.decode()} - \w+: )"
)


class Boots:
    """Detects reboots in journal records by their boot ids, separately for each host."""

    def __init__(self) -> None:
        self._seen: dict[bytes, set[bytes]] = {}

    def turned(self, boot: bytes, host: bytes = b"") -> bool:
        """Return whether this is a new boot of a host that had another one before."""
        seen = self._seen.setdefault(host, set())
        if not boot or boot in seen:
            return False
        seen.add(boot)
        return len(seen) > 1

    def is_first(self, fields: Fields) -> bool:
        """Return whether a record is the first of such a boot."""
        return self.turned(fields.get(b"_BOOT_ID", b""), fields.get(b"_HOSTNAME", b""))


def format_record(fields: Fields) -> bytes:
    """Format a record as a line of `syslog_rfc5424.py`; return nothing without a message or a time."""
    when = fields.get(b"_SOURCE_REALTIME_TIMESTAMP") or fields.get(b"__REALTIME_TIMESTAMP") or b""
    text = join_lines(fields.get(b"MESSAGE", b""))
    if not text or not when.isdigit():
        return b""
    program = fields.get(b"SYSLOG_IDENTIFIER") or fields.get(b"_COMM") or fields.get(b"_EXE", b"").rsplit(b"/", 1)[-1]
    if fields.get(b"_TRANSPORT") == b"kernel":
        program = b"kernel"
    priority = fields.get(b"PRIORITY", b"")
    level = _name_missing_level(text, priority)
    header = format_header(
        int(when),
        fields.get(b"_HOSTNAME", b""),
        program,
        fields.get(b"SYSLOG_PID") or fields.get(b"_PID", b""),
        priority,
    )
    return b"%s%s - %s: %s" % (header.removesuffix(b"- - "), ADDED_LEVEL, level, text) if level else header + text


def format_boot_marker(fields: Fields) -> bytes:
    """Format the line that marks this record as the first of a boot."""
    when = fields.get(b"__REALTIME_TIMESTAMP") or b""
    if not when.isdigit():
        return b""
    head = format_header(int(when), fields.get(b"_HOSTNAME", b""), b"systemd-journald", b"", b"5")
    return head + b"-- Boot " + fields.get(b"_BOOT_ID", b"") + b" --"


def parse_json_record(text: bytes) -> Fields | None:
    """Parse the FIELDS of a JSON record; return None for invalid JSON, and no fields for a non-object."""
    try:
        data = json.loads(text)
    except ValueError, RecursionError:
        return None
    if not isinstance(data, dict):
        return {}
    return {name.encode(): _decode_value(data[name]) for name in FIELDS if name in data}


def format_header(when: int, host: bytes, program: bytes, pid: bytes, priority: bytes) -> bytes:
    """Format the RFC 5424 header for a time in microseconds since 1970 UTC."""
    minute, second = divmod(min(when // 1_000_000, 253402300799), 60)
    pri = b"<%d>1 " % (DAEMON + int(priority)) if priority in (b"0", b"1", b"2", b"3", b"4", b"5", b"6", b"7") else b""
    words = (_make_word(host, b"localhost"), _make_word(program, b"-"), pid if pid.isdigit() else b"-")
    return b"%s%s:%02d.%06dZ %s %s %s - - " % (pri, _format_minute(minute), second, when % 1_000_000, *words)


@lru_cache(16)
def _format_minute(minute: int) -> bytes:
    return datetime.fromtimestamp(minute * 60, UTC).strftime("%Y-%m-%dT%H:%M").encode()


@lru_cache(4096)
def _make_word(text: bytes, otherwise: bytes) -> bytes:
    return re.sub(rb"[\s:\[\]]+", b"_", text.strip()) or otherwise


def _name_missing_level(text: bytes, priority: bytes) -> bytes:
    """Return the level of a severe message that names none; with it in front, the scanner looks at the line."""
    if priority in (b"0", b"1", b"2", b"3") and not LEVEL.match(text):
        return PRIORITIES[int(priority)].encode()
    return b""


def _decode_value(value: object) -> bytes:
    """Return a JSON value as the journal had it: a string, a list of bytes, or the first of several."""
    if isinstance(value, str):
        return value.encode("utf-8", "surrogatepass")
    if not isinstance(value, list) or not value:
        return b""
    if all(isinstance(number, int) and 0 <= number < 256 for number in value):
        return bytes(value)
    return _decode_value(value[0])


# Quote the stored lines of a binary journal as `journalctl --utc -o short-iso-precise` prints them.
#
# The stored form keeps the priority of each entry, which that output lacks.


def quote_entry(line: str) -> str:
    """Return a stored line in the form of journalctl."""
    if not (header := HEADER.match(line)):
        return line
    pid = f"[{header['pid']}]" if header["pid"] else ""
    return f"{header['time']}+0000 {header['host']} {header['program']}{pid}: {line[header.end() :]}"


def write_search_command(path: str, line: str) -> str:
    """Return the command that prints the entry of a stored line from the unpacked file."""
    command = f"journalctl --file={shlex.quote(path.rpartition('!')[2])} --utc -o short-iso-precise"
    header = HEADER.match(line)
    return f"{command} | grep -F {header['time']}" if header else command
