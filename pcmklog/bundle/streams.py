"""Bytes that come in one pass: from the disk, out of a decompressor, or of a member of an archive."""

import errno
import io
import os
from collections.abc import Callable, Iterable
from contextlib import suppress
from pathlib import Path
from typing import IO

from pcmklog.bundle.unread import STOPPED
from pcmklog.common.write_errors import describe_temporary_error
from pcmklog.model import READ_ERROR, UNREAD_FILE, PcmklogError

CHUNK = 1 << 18
LOCKED = "It is encrypted: unpack it with `{}` and its password, and name the folder with the result."
BAD_PLACE = (errno.EINVAL, errno.ENXIO, errno.EOVERFLOW)  # of a seek: damaged data have led to where no file is


class BrokenError(Exception):
    """A stream ended early; the message is a sentence for the user, and the code is that of its note."""

    def __init__(self, text: str, code: str = "LOG003") -> None:
        super().__init__(text)
        self.code = code


class LimitError(BrokenError):
    """A stream was cut off by a limit, which the message names."""

    def __init__(self, text: str) -> None:
        super().__init__(text, UNREAD_FILE)


class ReadError(BrokenError):
    """The system failed to give a stream's bytes.  It is no OSError, which libraries would take for damaged data."""

    def __init__(self, error: OSError) -> None:
        super().__init__(f"{STOPPED}{error.strerror}.", READ_ERROR)
        self.error = error


class Stream(io.RawIOBase):
    """A binary stream that is read once from the function `pull`, with look-ahead.

    `pull(size)` gives up to `size` bytes, an empty string at the end, or raises BrokenError.  The latter is an end
    like any other to the reader: whoever hands the stream out looks at `failure` afterwards.  `file` is the file
    itself when the bytes are those of a file on the disk.
    """

    def __init__(self, pull: Callable[[int], bytes], file: CountingFile | None = None) -> None:
        super().__init__()
        self.file = file
        self.failure: BrokenError | None = None
        self._pull = pull
        self._ahead = b""
        self._ended = False

    def readable(self) -> bool:
        return True

    def head(self, size: int) -> bytes:
        """The next bytes, which stay to be read; fewer than `size` at the end only."""
        while len(self._ahead) < size and (more := self._more(size - len(self._ahead))):
            self._ahead += more
        return self._ahead[:size]

    def read(self, size: int | None = -1, /) -> bytes:
        """Exactly `size` bytes unless the end comes first; all for -1."""
        left = -1 if size is None else size
        parts = []
        while left and (part := self.read_some(left if left > 0 else CHUNK)):
            parts.append(part)
            left -= len(part) if left > 0 else 0
        return parts[0] if len(parts) == 1 else b"".join(parts)

    def readinto(self, buffer: bytearray | memoryview, /) -> int:  # type: ignore[override]
        part = self.read_some(len(buffer))
        buffer[: len(part)] = part
        return len(part)

    def raise_read_error(self) -> None:
        """Raise the error of the system that ended this stream, if one did."""
        if isinstance(self.failure, ReadError):
            raise self.failure

    def skip_hole(self) -> int:
        """Goes on where a file on the disk has data again, as a log does that was truncated while it was written."""
        return self.file.skip_hole() if self.file is not None and not self._ahead else 0

    def drain(self) -> bool:
        """Reads to the end; tells whether anything but zeros came."""
        found = False
        while part := self.read_some(CHUNK):
            found = found or part.count(0) != len(part)
        return found

    def close(self) -> None:
        if self.file is not None:
            self.file.close()
        super().close()

    def read_some(self, size: int) -> bytes:
        """Up to `size` bytes, as they are at hand without a copy; none at the end only."""
        if not self._ahead:
            return self._more(size)
        part, self._ahead = self._ahead[:size], self._ahead[size:]
        return part

    def _more(self, size: int) -> bytes:
        if self._ended:
            return b""
        try:
            part = self._pull(size)
        except BrokenError as error:
            self.failure = error
            part = b""
        self._ended = not part
        return part


def open_pieces(pieces: Iterable[bytes]) -> Stream:
    """Return a stream of pieces of any size, each of which is made only when it is needed."""
    waiting, ready = filter(None, pieces), memoryview(b"")

    def pull(size: int) -> bytes:
        nonlocal ready
        ready = ready or memoryview(next(waiting, b""))
        part, ready = ready[:size], ready[size:]
        return bytes(part)

    return Stream(pull)


class CountingFile(io.FileIO):
    """A file on disk that reports how many of its bytes were read, and raises ReadError for an error of the system.

    Opened so that neither a pipe without a writer nor a tape holds us up; only a regular file is read.
    """

    def __init__(self, path: str | Path, count: Callable[[int], None], *, follow: bool = True) -> None:
        flags = os.O_RDONLY | os.O_NONBLOCK | os.O_CLOEXEC | (0 if follow else os.O_NOFOLLOW)
        super().__init__(os.open(path, flags), closefd=True)
        self._count = count

    def readinto(self, buffer: bytearray | memoryview, /) -> int:  # type: ignore[override]
        try:
            count = super().readinto(buffer) or 0
        except OSError as error:
            raise ReadError(error) from error
        self._count(count)
        return count

    def read(self, size: int | None = -1, /) -> bytes:
        try:
            data = super().read(size) or b""
        except OSError as error:
            raise ReadError(error) from error
        self._count(len(data))
        return data

    def seek(self, place: int, whence: int = os.SEEK_SET, /) -> int:
        try:
            return super().seek(place, whence)
        except OSError as error:
            if error.errno in BAD_PLACE:
                raise
            raise ReadError(error) from error

    def skip_hole(self) -> int:
        """Leaves out what was never written; gives how many bytes that are."""
        at = self.tell()
        try:
            return self.seek(at, os.SEEK_DATA) - at
        except OSError:  # no data follow, or the file system does not tell
            return self.seek(at) - at

    def stream(self) -> Stream:
        """The file as a stream; an error of the disk ends it."""
        return Stream(self.read, self)


def copy_aside(read: Callable[[int], bytes], create: Callable[[], IO[bytes]], limit: int, label: str) -> IO[bytes]:
    """Return a new temporary file with up to `limit` bytes; raise PcmklogError if it cannot be written."""
    copy = None
    try:
        copy = create()
        while copy.tell() < limit and (part := read(CHUNK)):
            copy.write(part)
        copy.flush()
    except OSError as error:
        with suppress(OSError):  # closing writes the buffer again
            if copy:
                copy.close()
        raise PcmklogError(f"{label} cannot be unpacked: {describe_temporary_error(error)}.") from error
    return copy
