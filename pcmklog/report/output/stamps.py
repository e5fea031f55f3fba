"""Record for which logs pcmklog wrote a file, and with which content.

A stamp consists of two hashes, so it reveals no name or path.  It is stored outside the content, which therefore stays
reproducible: in an extended attribute or, if the file system has none, in a hidden file next to the stamped file.
"""

import hashlib
import os
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily

if TYPE_CHECKING:
    from pcmklog.store import Store

ATTRIBUTE = "user.pcmklog.stamp"
STORED_FORM = compile_lazily(rb"([0-9a-f]{64}) ([0-9a-f]{64})\n")


class Stamp(NamedTuple):
    """The hash of the input from which a file was derived, and the hash of the content that was written."""

    origin: str
    content: str


def hash_logs(store: Store) -> str:
    """Return a hash of the files that were read.  A bundle, a copy of it and its saved database have the same hash."""

    def compute() -> str:
        # To join the rows in SQL takes 90 MB for two sosreports.
        (files,) = store.arrays("select concat_ws(':', path, bytes, digest) from source order by path, id")
        return hashlib.sha256("/".join(files).encode()).hexdigest()

    return str(store.results.get(f"{__name__}.origin", compute))


def hash_location(folder: Path) -> str:
    """Return the hash for an input that stays the same input while it grows, such as a fleet archive."""
    return hashlib.sha256(os.fsencode(os.path.realpath(folder))).hexdigest()


def hash_content(file: Path) -> str | None:
    """Return the hash of a file's content, or None if the file cannot be read."""
    try:
        with file.open("rb") as stream:
            return hashlib.file_digest(stream, "sha256").hexdigest()
    except OSError:
        return None


def locate_stamp_file(file: Path) -> Path:
    """Return the path of the hidden file that has the stamp if the file system has no extended attributes."""
    return file.with_name(f".{file.name}.pcmklog")


def write_stamp(file: Path, stamp: Stamp) -> None:
    """Stamp a file.  A failure is no error, because a file without a stamp is never replaced."""
    stored = f"{stamp.origin} {stamp.content}\n".encode()
    try:
        os.setxattr(file, ATTRIBUTE, stored)
    except OSError, AttributeError:  # Python has this function only on Linux
        with suppress(OSError):
            locate_stamp_file(file).write_bytes(stored)


def read_stamp(file: Path) -> Stamp | None:
    """Return the stamp of a file, or None if it has no valid stamp."""
    stored = b""
    try:
        stored = os.getxattr(file, ATTRIBUTE)
    except OSError, AttributeError:
        with suppress(OSError):
            if locate_stamp_file(file).is_file():
                stored = locate_stamp_file(file).read_bytes()
    found = STORED_FORM.fullmatch(stored)
    return Stamp(found[1].decode(), found[2].decode()) if found else None


def move_stamped(file: Path, target: Path) -> None:
    """Rename a file, and with it the hidden file that has its stamp, if any."""
    file.replace(target)
    with suppress(OSError):
        locate_stamp_file(target).unlink(missing_ok=True)
        locate_stamp_file(file).replace(locate_stamp_file(target))
