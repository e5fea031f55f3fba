"""The entries of a folder on the disk."""

import errno
import os
import stat
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from pcmklog.bundle.entries import Entry, is_timezone_link, open_empty_stream
from pcmklog.bundle.names import escape_unprintable
from pcmklog.bundle.parts import LOOKED_AT, JoinedStream, group_split_archives
from pcmklog.bundle.streams import CountingFile, ReadError, Stream
from pcmklog.model import PcmklogError

Count = Callable[[int], None]
# The path inside the folder, and why it could not be looked at.
Unreadable = Callable[[str, OSError], None]


def read_folder(root: Path, count: Count, unreadable: Unreadable) -> Iterator[Entry]:
    """Yield the entries below a folder in sorted order, following only links to files inside it."""
    real = Path(os.path.realpath(root))
    pending = [(str(real), "")]
    while pending:
        at, prefix = pending.pop()
        try:
            with os.scandir(at) as listing:
                found = {one.name: one for one in listing}
        except OSError as error:
            unreadable(prefix.removesuffix("/") or ".", error)
            continue
        below = sorted((name for name, one in found.items() if _is_folder(one, prefix, unreadable)), reverse=True)
        pending += [(found.pop(name).path, f"{prefix}{name}/") for name in below]
        whole = group_split_archives(found, partial(_head, at, prefix, unreadable))
        parts = {part: stem for stem, names in whole.items() for part in names}
        for name in sorted(found):
            stem = parts.get(name, "")
            try:
                if not stem:
                    yield _inspect(real, found[name].path, prefix + name, count)
                elif name == whole[stem][0]:
                    yield _joined(real, Path(at, stem), [Path(at, part) for part in whole[stem]], count)
            except OSError as error:
                unreadable(prefix + name, error)


def _is_folder(found: os.DirEntry[str], prefix: str, unreadable: Unreadable) -> bool:
    try:
        return found.is_dir(follow_symlinks=False)
    except OSError as error:
        unreadable(prefix + found.name, error)
        return False


def measure_folder(root: Path, most: int, unreadable: Unreadable) -> int:
    """Return the total bytes of the files below a folder; raise PcmklogError for more than `most` files."""
    total = 0
    entries = read_folder(root, lambda _count: None, unreadable)
    for number, found in enumerate(entries):
        if number >= most:
            raise PcmklogError(
                f"{escape_unprintable(str(root))} has more files than the limit `members` allows, {most:,}."
            )
        total += found.size or 0
    return total


def make_entry(root: Path, path: Path, count: Count) -> Entry:
    """Build the entry for a path below `root`; raise OSError if it cannot be inspected."""
    return _inspect(root, path, path.relative_to(root).as_posix(), count)


def _inspect(root: Path, path: str | Path, name: str, count: Count) -> Entry:
    info = os.lstat(path)
    if stat.S_ISREG(info.st_mode):
        return Entry(name, "file", partial(_open, path, count), info.st_size, info.st_mtime)
    if not stat.S_ISLNK(info.st_mode):
        return Entry(name, "special", open_empty_stream, 0, info.st_mtime)
    return _link(root, Path(path), name, count)


def _head(folder: str, prefix: str, unreadable: Unreadable, name: str) -> bytes:
    """The first bytes of a regular file; none of what cannot be read."""
    try:
        with CountingFile(Path(folder, name), lambda _count: None, follow=False) as file:
            return file.read(LOOKED_AT) if stat.S_ISREG(os.fstat(file.fileno()).st_mode) else b""
    except ReadError as failure:
        unreadable(prefix + name, failure.error)
    except OSError as error:
        if error.errno not in (errno.ELOOP, errno.ENXIO):  # a link, a socket
            unreadable(prefix + name, error)
    return b""


def _joined(root: Path, path: Path, parts: list[Path], count: Count) -> Entry:
    """A split archive as one file."""
    infos = [part.stat() for part in parts]
    opens = [partial(_open, part, count) for part in parts]
    size, mtime = sum(info.st_size for info in infos), infos[0].st_mtime
    return Entry(path.relative_to(root).as_posix(), "file", partial(JoinedStream, opens), size, mtime)


def _link(root: Path, path: Path, name: str, count: Count) -> Entry:
    if is_timezone_link(name, said := str(path.readlink())):
        return Entry(name, "symlink", open_empty_stream, 0, None, said)
    target = Path(os.path.realpath(path))
    if not target.is_relative_to(root):
        return Entry(name, "symlink", open_empty_stream, 0, None, str(target))
    inside = target.relative_to(root).as_posix()
    info = _stat_target(target)
    if info is None or not stat.S_ISREG(info.st_mode):
        # Relative to the link, as in an archive.
        return Entry(name, "symlink", open_empty_stream, 0, None, os.path.relpath(target, path.parent))
    return Entry(name, "file", partial(_open, target, count), info.st_size, info.st_mtime, inside)


def _stat_target(target: Path) -> os.stat_result | None:
    """Return the state of what a link leads to; None if it leads nowhere."""
    try:
        return target.stat()
    except OSError as error:
        if error.errno in (errno.ENOENT, errno.ENOTDIR, errno.ELOOP):
            return None
        raise


def _open(path: str | Path, count: Count) -> Stream:
    file = CountingFile(path, count, follow=False)
    if not stat.S_ISREG(os.fstat(file.fileno()).st_mode):
        file.close()
        raise OSError(0, "it is no longer a regular file")
    return file.stream()
