"""The entries of a tar archive, in one pass."""

import io
import math
import tarfile
import zlib
from collections.abc import Callable, Iterator
from functools import partial
from typing import Literal, Self

from pcmklog.bundle.entries import Entry, Report, open_bytes, open_empty_stream
from pcmklog.bundle.limits import UnpackBudget
from pcmklog.bundle.streams import CHUNK, BrokenError, Stream
from pcmklog.common.lazy_regex import compile_lazily

WINDOW_BYTES = 1 << 17
# Headers may bring names and maps of holes of any length, which tarfile keeps in memory.
LARGEST_HEADER = 4 << 20
# Beside its own errors tarfile lets those of its conversions through, and recursion for headers of headers.
ERRORS = (tarfile.TarError, ValueError, LookupError, ArithmeticError, RuntimeError)

BLOCK = 512
FILE, SYMLINK, PAX_FIELDS, LONG_NAME = b"0", b"2", b"x", b"L"
HEADER = compile_lazily(rb"(?s)(.{100}).{24}([0-7]{11})[\0 ]([0-7]{11})[\0 ]([0-7]{6})\0 ([025xL])(.{100})ustar.{83}\0")
"""Name, size, time, checksum, type and target, where the numbers are octal and the name has no prefix."""
PAX_FIELD = compile_lazily(rb"([1-9]\d{0,5}) (?:(path|linkpath)=([ -~]*[ -.0-~])|([acm]time)=(\d{1,12}(?:\.\d+)?))\n")
CHECKSUM_BLANKS = 7 * ord(" ")  # the field counts as eight blanks, and has one


def is_tar(head: bytes) -> bool:
    """Return whether these first bytes are a tar header, judging by its magic or its checksum."""
    if head[257:262] == b"ustar":
        return True
    if len(head) < BLOCK:
        return False
    try:
        tarfile.TarInfo.frombuf(head[:BLOCK], "utf-8", "surrogateescape")
    except ERRORS:
        return False
    return True


def read_tar(stream: Stream, budget: UnpackBudget, report: Report) -> Iterator[Entry]:
    """Yield the entries of a tar archive; `report` is called with a sentence if it is truncated or damaged."""
    feed = _Feed(stream)
    try:
        with _opened(feed) as tar:
            while (info := tar.next()) is not None:
                # tarfile remembers all members, for hard links; we do that ourselves.
                tar.members.clear()  # type: ignore[attr-defined]
                feed.header_left = None
                if not info.isdir():
                    yield _entry(tar, feed, info, budget)
                _skip(tar, feed)
                yield from _read_short_members(tar, feed)
                feed.header_left = LARGEST_HEADER
            feed.header_left = None
            if stream.drain():
                report("There are data after the end of the archive; they were left out.")
    except ERRORS as error:
        report(f"The archive is cut off or damaged: {str(error).rstrip('.')}.")
    stream.drain()


class _Feed(io.RawIOBase):
    """The archive as a file that is read forward only; while a header is read, no more than a header may have.

    tarfile's own stream copies all content twice.
    """

    def __init__(self, stream: Stream) -> None:
        super().__init__()
        self.stream = stream
        self.header_left: int | None = LARGEST_HEADER
        self._place = 0

    def read(self, size: int | None = -1, /) -> bytes:
        """Exactly `size` bytes unless the end comes first."""
        data = self.stream.read(size)
        self._place += len(data)
        if self.header_left is not None:
            self.header_left -= len(data)
            if self.header_left < 0:
                raise tarfile.ReadError("one of its headers is too long")
        return data

    def read_some(self, size: int) -> bytes:
        """Up to `size` bytes of a member."""
        data = self.stream.read_some(size)
        self._place += len(data)
        return data

    def tell(self) -> int:
        return self._place

    def seek(self, place: int, whence: int = io.SEEK_SET, /) -> int:
        """Goes forward."""
        if place < self._place or whence != io.SEEK_SET:
            raise tarfile.StreamError("seeking backwards is not allowed")
        while self._place < place and self.read(min(place - self._place, CHUNK)):
            pass
        return self._place


def _opened(feed: _Feed) -> tarfile.TarFile:
    return tarfile.open(mode="r:", fileobj=feed, tarinfo=_Header, encoding="utf-8", errors="surrogateescape")


class _Header(tarfile.TarInfo):
    """A header that is an error unless it is whole.

    Where the first header was good, tarfile takes a bad one, or none at all, for the end of the archive.
    """

    @classmethod
    def fromtarfile(cls, tar: tarfile.TarFile) -> Self:
        try:
            return super().fromtarfile(tar)
        except (tarfile.EmptyHeaderError, tarfile.TruncatedHeaderError) as error:  # type: ignore[attr-defined]
            raise tarfile.ReadError("there is no mark of its end") from error
        except tarfile.InvalidHeaderError as error:  # type: ignore[attr-defined]
            raise tarfile.ReadError(f"{error} in a header") from error


def _read_short_members(tar: tarfile.TarFile, feed: _Feed) -> Iterator[Entry]:
    """Yield the next members as far as they are short and usual, and leave the archive at the header behind them."""
    wanted = 32 * BLOCK  # a window grows only while it is of use
    while not tar.pax_headers:
        entries, size = parse_short_members(feed.stream.head(wanted))
        if not size:
            return
        tar.offset, wanted = feed.seek(tar.offset + size), min(8 * wanted, WINDOW_BYTES)
        yield from entries


def _skip(tar: tarfile.TarFile, feed: _Feed) -> None:
    """Reads what is left of a member, so that `next` reads nothing but headers."""
    if feed.seek(tar.offset) < tar.offset:
        raise tarfile.ReadError("unexpected end of data")


def _entry(tar: tarfile.TarFile, feed: _Feed, info: tarfile.TarInfo, budget: UnpackBudget) -> Entry:
    mtime = float(info.mtime)
    known = mtime if math.isfinite(mtime) else None
    if not info.isreg():
        return Entry(info.name, _kind(info), open_empty_stream, 0, known, info.linkname)
    pull = _sparse(tar, info, budget) if info.issparse() else _content(feed, info)
    return Entry(info.name, "file", lambda: Stream(pull), info.size, known)


def _kind(info: tarfile.TarInfo) -> Literal["symlink", "hardlink", "special"]:
    if info.issym():
        return "symlink"
    return "hardlink" if info.islnk() else "special"


def _content(feed: _Feed, info: tarfile.TarInfo) -> Callable[[int], bytes]:
    """Reads the member beside `extractfile`, which drops what came last before a cut."""
    left = max(info.size, 0)

    def pull(size: int) -> bytes:
        nonlocal left
        data = feed.read_some(min(size, left)) if left else b""
        left -= len(data)
        return data

    return pull


def _sparse(tar: tarfile.TarFile, info: tarfile.TarInfo, budget: UnpackBudget) -> Callable[[int], bytes]:
    file = tar.extractfile(info)

    def pull(size: int) -> bytes:
        try:
            data = file.read(size) if file else b""
        except ERRORS as error:
            raise BrokenError(f"Its data are damaged: {error}.") from error
        return data[: budget.grant(len(data))]

    return pull


# ----------------------------------------------------------------------
# Parse the short members of a tar archive from memory; a sosreport has tens of thousands.
#
# Whatever is long, unusual or damaged is left to `tarfile`, which takes several times as long.


def parse_short_members(data: bytes) -> tuple[list[Entry], int]:
    """Return the usual members that lie wholly at the start of some bytes, and the offset of the next header."""
    entries: list[Entry] = []
    fields: dict[bytes, bytes] | None = {}
    place = done = 0
    while fields is not None and (header := HEADER.match(block := data[place : place + BLOCK])) and block.isascii():
        name, octal_size, octal_time, checksum, kind, target = header.groups()
        size, begin = int(octal_size, 8), place + BLOCK
        place = begin + size + -size % BLOCK
        total = zlib.adler32(block, 0) & 0xFFFF  # the sum of the bytes, which for ASCII is below its modulus
        if place > len(data) or total - sum(checksum) + CHECKSUM_BLANKS != int(checksum, 8):
            break
        content = data[begin : begin + size]
        if kind in (PAX_FIELDS, LONG_NAME):
            fields = _parse_fields(kind, content) if begin - BLOCK == done else None
            continue
        path = (fields.get(b"path") or name.partition(b"\0")[0]).decode()
        mtime = float(fields.get(b"mtime") or int(octal_time, 8))
        if kind == FILE:
            entries.append(Entry(path, "file", partial(open_bytes, content), size, mtime, "", None, content))
        elif size:
            break
        elif kind == SYMLINK:
            target = fields.get(b"linkpath") or target.partition(b"\0")[0]
            entries.append(Entry(path, "symlink", open_empty_stream, 0, mtime, target.decode()))
        fields, done = {}, place
    return entries, done


def _parse_fields(kind: bytes, content: bytes) -> dict[bytes, bytes] | None:
    """Return what an extended header says of the next member; None if that is more than names and times."""
    if kind == LONG_NAME:
        name = content.partition(b"\0")[0]
        return {b"path": name} if name and name.isascii() else None
    fields, place = {}, 0
    while (field := PAX_FIELD.match(content, place)) and int(field[1]) == len(field[0]):
        fields[field[2] or field[4]], place = field[3] or field[5], field.end()
    return fields if place == len(content) else None
