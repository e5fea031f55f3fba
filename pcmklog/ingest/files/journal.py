"""Read binary journals as lines, one for each record, through `journalctl`.

<29>1 2026-11-02T09:15:02.123456Z node1 pacemakerd 2300 - - notice: Starting Pacemaker 2.1.5
"""

import errno
import os
import subprocess
import tempfile
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from typing import IO, Protocol, cast

from pcmklog.bundle.files import JOURNAL
from pcmklog.bundle.streams import copy_aside, open_pieces
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.journal import export
from pcmklog.parsers.journal.fields import OPTIONAL_FIELDS
from pcmklog.parsers.transform import Context

CHUNK_BYTES = 1 << 18
MAX_JOURNAL_BYTES = 8 << 30  # bytes of a journal in an archive, which has to be copied aside
EMPTY_LINES = compile_lazily(rb"\n{2,}")
MISSING = (
    "It is a binary journal, and this machine has no journalctl to read it: send what `journalctl -o export` prints."
)
TOO_LARGE = f"Only its first {MAX_JOURNAL_BYTES >> 30} GiB were read, the limit for a binary journal in an archive."
FAILED = "It is a binary journal that journalctl cannot read ({}): send what `journalctl -o export` prints on its node."
SYSTEM_ERRORS = (
    errno.EIO, errno.ESTALE, errno.EACCES, errno.EPERM, errno.ENOMEM, errno.EMFILE, errno.ENFILE, errno.ETIMEDOUT,
    errno.ENOTCONN, errno.ENOSPC, errno.ENODEV,
)  # fmt: skip
"""With other codes, such as EBADMSG and ENODATA, journalctl reports damage within the file."""


class Readable(Protocol):
    """What is read forward only."""

    def read(self, size: int = ..., /) -> bytes: ...


class JournalStream:
    """The lines of a binary journal as a stream; `failure` says in the end why there are none, or no more.

    `has_system_error` means that the failure does not lie in the file.
    """

    def __init__(self, stream: Readable, file: IO[bytes] | None, label: str = "A binary journal") -> None:
        self.failure = ""
        self.has_system_error = False
        self._label = label
        self._lines = open_pieces(self._read(stream, file))

    def read(self, size: int = -1) -> bytes:
        """Return up to `size` bytes, and fewer at the end only."""
        return self._lines.read(size)

    def _read(self, stream: Readable, file: IO[bytes] | None) -> Iterator[bytes]:
        with _open_on_disk(stream, file, self._label) as journal, tempfile.TemporaryFile() as errors:
            for fields in ([f"--output-fields={','.join(OPTIONAL_FIELDS)}"], []):
                try:
                    status = yield from _read_records(journal, fields, errors)
                except FileNotFoundError:
                    self.failure = MISSING
                    return
                errors.seek(0)
                output = errors.read(CHUNK_BYTES).decode("utf-8", "replace").strip()
                # systemd before 236 has no such option.
                if "unrecognized option" not in output:
                    break
            self.has_system_error = status < 0 or any(os.strerror(code) in output for code in SYSTEM_ERRORS)
            if status < 0:
                self.failure = FAILED.format(f"it was killed by signal {-status}")
            elif output:
                self.failure = FAILED.format(output.splitlines()[-1].rstrip("."))
            if file is None and stream.read(1):
                self.failure = TOO_LARGE


def is_journal(head: bytes) -> bool:
    """Return whether these are the first bytes of a binary journal."""
    return head.startswith(JOURNAL)


@contextmanager
def _open_on_disk(stream: Readable, file: IO[bytes] | None, label: str) -> Iterator[IO[bytes]]:
    """Yield the journal as a file, which journalctl wants; what comes out of an archive is copied aside."""
    if file is not None:
        yield file
        return
    # journalctl refuses what has no name any more.
    with copy_aside(stream.read, tempfile.NamedTemporaryFile, MAX_JOURNAL_BYTES, label) as copy:
        yield copy


def _read_records(journal: IO[bytes], fields: list[str], errors: IO[bytes]) -> Generator[bytes, None, int]:
    """Yield blocks of lines, and return the exit status.

    The journal is named by its descriptor: journalctl takes a path for a pattern.
    """
    descriptor = journal.fileno()
    errors.seek(0)
    errors.truncate()
    command = ["journalctl", "--quiet", "--no-pager", "--output=export", *fields, f"--file=/proc/self/fd/{descriptor}"]
    with subprocess.Popen(  # noqa: S603 - no part of the command comes from the bundle
        command, stdout=subprocess.PIPE, stderr=errors, stdin=subprocess.DEVNULL, pass_fds=[descriptor],
        env={**os.environ, "LC_ALL": "C"},
    ) as process:  # fmt: skip
        output = cast("IO[bytes]", process.stdout)
        try:
            for block in export.apply(iter(lambda: output.read(CHUNK_BYTES), b""), Context()):
                if text := EMPTY_LINES.sub(b"\n", block).lstrip(b"\n"):
                    yield text
            return process.wait()
        finally:
            process.kill()
