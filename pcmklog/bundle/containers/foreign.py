"""Archives and compressions that Python cannot unpack: libarchive does where the machine has it.

The package `libarchive-c` is an optional extra (`pip install '.[archives]'` in a checkout) and needs the system's
library.
Each file is read by the one format that its first bytes name; libarchive's own search would try formats that open
files by names that stand in an archive.
"""

import importlib
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache
from typing import IO, Any

from pcmklog.bundle.entries import Entry, open_empty_stream
from pcmklog.bundle.limits import UnpackBudget
from pcmklog.bundle.streams import CHUNK, LOCKED, BrokenError, open_pieces
from pcmklog.model import UNREAD_FILE


class LibarchiveError(BrokenError):
    """The data are damaged, or the system failed to read them: libarchive reports both alike."""


@cache
def load_libarchive() -> Any:
    """Import libarchive on first use; return None if the package or its shared library is missing."""
    import logging  # noqa: PLC0415

    logging.getLogger("libarchive").addHandler(logging.NullHandler())  # it writes its warnings to the terminal else
    try:
        return importlib.import_module("libarchive")
    except ImportError, OSError, AttributeError, TypeError:
        return None


@dataclass(frozen=True)
class LibarchiveFormat:
    """A format that needs libarchive: its magic bytes, libarchive's names for it, and a command that unpacks it.

    A compression holds one file and has the format `raw`.
    """

    name: str
    starts: tuple[bytes, ...]
    format: str
    command: str
    filter: str = "none"
    suffix: str = ""

    @property
    def is_archive(self) -> bool:
        """Whether it holds files with names."""
        return self.format != "raw"


KINDS = (
    LibarchiveFormat("7-Zip", (b"7z\xbc\xaf\x27\x1c",), "7zip", "7z x"),
    LibarchiveFormat("RAR", (b"Rar!\x1a\x07\x00",), "rar", "unrar x"),
    LibarchiveFormat("RAR", (b"Rar!\x1a\x07\x01\x00",), "rar5", "unrar x"),
    LibarchiveFormat("cabinet", (b"MSCF\0\0\0\0",), "cab", "cabextract"),
    LibarchiveFormat("cpio", (b"070701", b"070702", b"070707", b"\xc7\x71"), "cpio", "cpio -idF"),
    LibarchiveFormat("RPM", (b"\xed\xab\xee\xdb",), "cpio", "rpm2archive", "all"),
    LibarchiveFormat("ar", (b"!<arch>\n",), "ar", "ar x"),
    LibarchiveFormat("lz4", (b"\x04\x22\x4d\x18", b"\x02\x21\x4c\x18"), "raw", "lz4 -d", "lz4", ".lz4"),
    LibarchiveFormat("compress", (b"\x1f\x9d",), "raw", "gzip -d", "compress", ".Z"),
    LibarchiveFormat("lzop", (b"\x89LZO\0\r\n\x1a\n",), "raw", "lzop -d", "lzop", ".lzo"),
    LibarchiveFormat("lzip", (b"LZIP\1",), "raw", "lzip -d", "lzip", ".lz"),
    LibarchiveFormat(
        "lzma", (b"\x5d\0\0\x80\0", b"\x5d\0\0\0\x04", b"\x5d\0\0\0\x01"), "raw", "unlzma", "lzma", ".lzma"
    ),
)


def detect_libarchive_format(head: bytes) -> LibarchiveFormat | None:
    """Return the libarchive format that these first bytes indicate, or None."""
    return next((kind for kind in KINDS if head.startswith(kind.starts)), None)


def explain_missing_libarchive(kind: LibarchiveFormat) -> str:
    """Return advice for a format if libarchive is not installed, or "" if it is."""
    if load_libarchive() is not None:
        return ""
    what = (
        f"is {'an' if kind.name[0] in 'Ra' else 'a'} {kind.name} archive"
        if kind.is_archive
        else f"is compressed with {kind.name}"
    )
    return (
        f"{what}, which needs libarchive: unpack it with `{kind.command}` and give pcmklog the result, "
        "or run `pip install '.[archives]'` in a checkout of pcmklog."
    )


def read_with_libarchive(
    file: IO[bytes], kind: LibarchiveFormat, budget: UnpackBudget, report: Callable[[BrokenError], None]
) -> Iterator[Entry]:
    """Yield the entries of an archive through libarchive; a compressed file has one entry without a name.

    The content of an entry is there until the next one.  `report` gets a sentence where the reading had to stop.
    """
    try:
        with _opened(file, kind) as archive:
            for info in archive:
                if not info.isdir:
                    yield _entry(info, kind, budget)
    except BrokenError as error:
        report(error)


@contextmanager
def _opened(file: IO[bytes], kind: LibarchiveFormat) -> Iterator[Any]:
    os.lseek(file.fileno(), 0, os.SEEK_SET)
    try:
        with load_libarchive().fd_reader(file.fileno(), kind.format, kind.filter) as archive:
            yield archive
    except load_libarchive().ArchiveError as error:
        raise _broken(error, kind) from error


def _entry(info: Any, kind: LibarchiveFormat, budget: UnpackBudget) -> Entry:
    mtime = float(info.mtime) if info.mtime else None
    name = info.pathname if kind.is_archive else ""
    shown = name.decode("utf-8", "surrogateescape") if isinstance(name, bytes) else name or ""
    if info.issym or info.islnk:
        return Entry(shown, "symlink" if info.issym else "hardlink", open_empty_stream, 0, mtime, info.linkpath or "/")
    if not info.isfile:
        return Entry(shown, "special", open_empty_stream, 0, mtime)
    return Entry(shown, "file", lambda: open_pieces(_read_content(info, kind, budget)), info.size, mtime)


def _read_content(info: Any, kind: LibarchiveFormat, budget: UnpackBudget) -> Iterator[bytes]:
    try:
        for data in info.get_blocks(CHUNK):
            yield data[: budget.grant(len(data))]
            if budget.spent:
                return
    except load_libarchive().ArchiveError as error:
        raise _broken(error, kind) from error


def _broken(error: Any, kind: LibarchiveFormat) -> BrokenError:
    """The error as a sentence."""
    said = (
        error.msg.decode("utf-8", "replace") if isinstance(error.msg, bytes) else error.msg or "no reason given"
    ).strip(" .")
    if "ncrypt" in said or "assphrase" in said:
        return BrokenError(LOCKED.format(kind.command), UNREAD_FILE)
    return LibarchiveError(f"The {kind.name} data cannot be unpacked ({said}); try `{kind.command}`.")
