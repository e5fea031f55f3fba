"""A log file that grows, across rotation: what was written since the last look, as whole lines.

logrotate moves a log away (its daemon may write to the old file for a while), or copies and empties it (`copytruncate`:
what was written since the last look then stands in the copy only).
"""

import os
from contextlib import suppress
from pathlib import Path
from time import monotonic

from pcmklog.bundle import open_bundle
from pcmklog.ingest.time.rotation import ROTATED
from pcmklog.model import PcmklogError

HISTORY_BYTES = 4 << 20  # bytes before now that are read when a log is opened
MAX_READ_BYTES = 8 << 20  # bytes that are read at a time
MAX_LINE_BYTES = 1 << 20  # bytes of a line
MARK = 256  # bytes before the place of reading by which a file is known again
LINGER_S = 60.0  # seconds in which a daemon may still write to a file that was moved away
MAX_COPIES = 4  # rotated files that are looked at, the newest first


class _OpenFile:
    """An open file and the place up to which it was read."""

    def __init__(self, path: Path) -> None:
        self._file = path.open("rb", buffering=0)
        self.place = 0
        self.mark = b""  # what stands before the place
        self._rest = b""  # the begin of a line whose end is not written yet
        self.until = float("inf")  # when nobody writes to it any more

    def state(self) -> os.stat_result:
        return os.fstat(self._file.fileno())

    def same(self, other: os.stat_result) -> bool:
        """Whether it is the file with this state."""
        state = self.state()
        return (state.st_dev, state.st_ino) == (other.st_dev, other.st_ino)

    def emptied(self) -> bool:
        """Whether the file is not what it was up to the place of reading."""
        if self.state().st_size < self.place:
            return True
        return os.pread(self._file.fileno(), len(self.mark), self.place - len(self.mark)) != self.mark

    def lines(self) -> bytes:
        """The whole lines behind the place of reading."""
        text = os.pread(self._file.fileno(), MAX_READ_BYTES, self.place)
        self.place += len(text)
        self.mark = (self.mark + text[-MARK:])[-MARK:]
        return self.whole(text)

    def whole(self, text: bytes) -> bytes:
        """The lines that are whole with this text; a line without an end waits, unless it is too long for one."""
        text = self._rest + text
        end = text.rfind(b"\n") + 1
        self._rest = text[end:] if len(text) - end < MAX_LINE_BYTES else b""
        return text[:end]

    def close(self) -> None:
        self._file.close()


class FollowedFile:
    """A log file that is followed across rotation and may not exist yet.

    With `history` its existing tail is read too; otherwise reading begins at the offset `start`.
    """

    live = False
    caught_up = True  # what was written before now comes with the first look
    over = False

    def __init__(self, path: Path, name: str, *, history: bool = True, start: int = 0) -> None:
        self.path = path
        self.name = name
        self.busy = False  # whether there is more to read at once
        self._history = history
        self._start = start
        self._file: _OpenFile | None = None
        self._moved: list[_OpenFile] = []

    def read(self) -> bytes:
        """The lines since the last look; raises OSError where the file may not be read."""
        parts = [file.lines() for file in self._moved]
        self._let_go()
        info = None
        with suppress(FileNotFoundError):  # it is being rotated, or its daemon has not written yet
            info = self.path.stat()
        if self._file is not None:
            parts.append(self._grown(self._file))
            if info is not None and not self._file.same(info):
                self._file.until = monotonic() + LINGER_S
                self._moved.append(self._file)
                self._file = None
        if self._file is None and info is not None:
            with suppress(FileNotFoundError):
                self._file = _OpenFile(self.path)
                parts += [self._before(self._file), self._file.lines()]
        self.busy = any(len(part) > MAX_READ_BYTES // 2 for part in parts)
        return b"".join(parts)

    def close(self) -> None:
        """Closes the files."""
        for file in (*self._moved, *([self._file] if self._file else [])):
            file.close()

    def _let_go(self) -> None:
        now = monotonic()
        for file in self._moved:
            if file.until < now:
                file.close()
        self._moved = [file for file in self._moved if file.until >= now]

    def _grown(self, file: _OpenFile) -> bytes:
        """What was added; if the file was emptied meanwhile, first the end of its copy."""
        if file.state().st_size == file.place:
            return b""
        if not file.emptied():
            return file.lines()
        missed = file.whole(self._copied(file) + b"\n")
        file.place, file.mark = 0, b""
        return missed + file.lines()

    def _copied(self, file: _OpenFile) -> bytes:
        """What stood behind the place of reading when the file was copied and emptied."""
        for path in self._copies():
            with suppress(OSError, PcmklogError):
                mark, text = _behind(path, file.place, len(file.mark))
                if mark == file.mark:
                    return text
        return b""

    def _before(self, file: _OpenFile) -> bytes:
        """What was written before now, as far as it is wanted: the end of the rotated file, where this one is short."""
        if not self._history:
            if self._start <= file.state().st_size:
                file.place = self._start
            self._start = 0
            return b""
        self._history = False
        size = file.state().st_size
        if size > HISTORY_BYTES:
            file.place = size - HISTORY_BYTES
            return b""
        for path in self._copies()[:1]:
            with suppress(OSError, PcmklogError):
                return _behind(path, 0, 0)[1]
        return b""

    def _copies(self) -> list[Path]:
        """The files that logrotate made of this one, the newest first."""
        found = []
        with suppress(OSError), os.scandir(self.path.parent) as entries:
            for entry in entries:
                match = ROTATED.fullmatch(entry.name)
                if match and match["stem"] == self.path.name and entry.is_file(follow_symlinks=False):
                    found.append((-entry.stat().st_mtime, entry.name))
        return [self.path.parent / name for _, name in sorted(found)[:MAX_COPIES]]


def _behind(path: Path, place: int, before: int) -> tuple[bytes, bytes]:
    """What stands in a file, compressed or not, just before a place, and the end of what stands behind it."""
    mark, text, at = b"", b"", 0
    member = next(iter(open_bundle([path])))
    while part := member.stream.read(MAX_READ_BYTES):
        cut = min(max(0, place - at), len(part))
        mark = (mark + part[:cut])[-before:] if before else b""
        text = (text + part[cut:])[-HISTORY_BYTES:]
        at += len(part)
    return mark, text
