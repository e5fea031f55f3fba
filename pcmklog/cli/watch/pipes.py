"""What comes through a pipe: standard input, and the journal of this machine as `journalctl --follow` prints it."""

import os
import select
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from time import monotonic
from typing import IO, cast

from pcmklog.parsers.journal.fields import (
    OPTIONAL_FIELDS,
    Boots,
    Fields,
    format_boot_marker,
    format_record,
    parse_json_record,
)

PIPE = 1 << 16  # bytes that a pipe holds
MAX_READ_BYTES = 8 << 20  # bytes that are read at a time
HISTORY_RECORDS = 10_000  # records of before now
RESTART_AFTER_S = 10.0  # seconds after which a journalctl that ended is started again
BACKLOG_END_S = 1.0  # without a record, after which the older records have all been read
OWN = b"pcmklog"  # how we are called in the journal
PLACES = ("var/log/journal", "run/log/journal")


class PipeReader:
    """Reads the complete lines that have arrived on a pipe; `over` is set at the end of the input."""

    live = True
    caught_up = True

    def __init__(self, descriptor: int, name: str) -> None:
        self.name = name
        self.busy = False
        self.over = False
        self._descriptor = descriptor
        self._rest = b""

    def read(self) -> bytes:
        """The lines since the last look."""
        parts, size = [self._rest], 0
        while size < MAX_READ_BYTES and select.select([self._descriptor], [], [], 0)[0]:
            part = os.read(self._descriptor, PIPE)
            if not part:
                self.over = True
                parts.append(b"\n")
                break
            parts.append(part)
            size += len(part)
        self.busy = size >= PIPE
        text = b"".join(parts)
        end = text.rfind(b"\n") + 1
        self._rest = text[end:]
        return text[:end]

    def close(self) -> None:
        """Leaves the pipe to whom it belongs."""


class JournalReader:
    """Follows the systemd journal through journalctl as RFC 5424 lines, restarting it where it ended."""

    name = "journal"
    live = False
    over = False

    def __init__(self, folder: Path | None = None) -> None:
        self._where = [f"--directory={folder}"] if folder else []
        self._fields = [f"--output-fields={','.join(OPTIONAL_FIELDS)}"]
        self._boots = Boots()
        self._cursor = ""
        self._quiet_since = monotonic()
        self._ended = 0.0
        self.caught_up = False
        self._start()

    @property
    def busy(self) -> bool:
        """Whether there is more to read at once."""
        return self._pipe.busy

    def read(self) -> bytes:
        """The records since the last look; raises OSError, with what journalctl said, when it ends."""
        if self._ended:
            if monotonic() - self._ended > RESTART_AFTER_S:
                self._start()
            return b""
        text = self._pipe.read()
        now = monotonic()
        self._quiet_since = now if text.strip() else self._quiet_since
        self.caught_up = self.caught_up or now - self._quiet_since > BACKLOG_END_S
        lines = b"".join(self._lines(text))
        if self._pipe.over:
            self._end()
        return lines

    def close(self) -> None:
        """Ends journalctl."""
        self._process.terminate()
        self._process.wait()
        self._errors.close()

    def _start(self) -> None:
        self._ended = 0.0
        begin = [f"--after-cursor={self._cursor}", "--no-tail"] if self._cursor else [f"--lines={HISTORY_RECORDS}"]
        command = ["journalctl", "--follow", "--output=json", "--all", "--quiet", "--no-pager"]
        self._errors = tempfile.TemporaryFile()  # noqa: SIM115 - it is read when the process ends
        self._process = subprocess.Popen(  # noqa: S603 - ours
            [*command, *self._fields, *begin, *self._where], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=self._errors, env={**os.environ, "LC_ALL": "C"},
        )  # fmt: skip
        self._pipe = PipeReader(cast("IO[bytes]", self._process.stdout).fileno(), self.name)

    def _end(self) -> None:
        """Takes leave of a journalctl that ended by itself, and raises OSError with its last words."""
        self._process.wait()
        cast("IO[bytes]", self._process.stdout).close()
        self._errors.seek(0)
        said = self._errors.read(PIPE).decode("utf-8", "replace").strip()
        self._errors.close()
        if self._fields and "unrecognized option" in said:  # systemd before 236
            self._fields = []
            self._start()
            return
        self._ended = monotonic()
        self.caught_up = True
        raise OSError(0, f"journalctl ended{f' ({said.splitlines()[-1]})' if said else ''}; it is started again")

    def _lines(self, text: bytes) -> Iterator[bytes]:
        """A line for each record, and one where the machine was booted; what we said ourselves is nothing new."""
        for record in text.splitlines():
            fields = parse_json_record(record)
            if not fields:
                continue
            self._cursor = fields.get(b"__CURSOR", b"").decode() or self._cursor
            if self._boots.is_first(fields):
                yield format_boot_marker(fields) + b"\n"
            if not _own(fields) and (said := format_record(fields)):
                yield said + b"\n"


def _own(fields: Fields) -> bool:
    return fields.get(b"SYSLOG_IDENTIFIER") == OWN or fields.get(b"_PID") == b"%d" % os.getpid()


def list_readable_journals(root: Path) -> list[Path]:
    """Return a machine's readable journal files; raise PermissionError if there are only unreadable ones."""
    found: list[Path] = []
    for place in PLACES:
        with suppress(OSError):
            found += (root / place).glob("*/*.journal")
    readable = [path for path in found if os.access(path, os.R_OK)]
    if found and not readable:
        raise PermissionError(13, "Permission denied", str(found[0].parent))
    return readable
