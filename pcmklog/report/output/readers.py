"""Determine who can read an input, and restrict a derived file to these readers."""

import os
import stat
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from pcmklog.bundle.machine import is_machine_root
from pcmklog.bundle.parts import is_part_name, list_sibling_parts
from pcmklog.database.atomic_write import TEMPORARY_NAME

ACL_ATTRIBUTE = "system.posix_acl_access"


class Readers(NamedTuple):
    """Who can read a file besides its owner: everyone, the members of one group, or nobody."""

    is_public: bool = False
    group: int | None = None

    def intersect(self, other: Readers) -> Readers:
        """Return those who are certainly among both kinds of readers."""
        if self.is_public:
            return other
        return self if other.is_public or other == self else OWNER_ONLY


EVERYONE, OWNER_ONLY = Readers(is_public=True), Readers()


def find_readers(inputs: Iterable[Path], output_folder: Path) -> Readers:
    """Return who can read all of the inputs, including every file in an input directory.

    A closed directory above an input counts too, unless it also protects the `output_folder`.
    """
    output_folder = Path(os.path.realpath(output_folder))
    readers = EVERYONE
    try:
        for path in inputs:
            for part in _list_parts(path, output_folder):
                readers = readers.intersect(part)
                if readers == OWNER_ONLY:
                    return readers
    except OSError:  # the permissions are unknown
        return OWNER_ONLY
    return readers


def restrict_access(path: Path, readers: Readers) -> None:
    """Take all permissions on a file or directory from those who are not among the readers."""
    if readers.is_public:
        return
    status = path.stat()
    is_same_group = status.st_gid == readers.group and not _has_acl(path)
    denied = stat.S_IRWXO if is_same_group else stat.S_IRWXO | stat.S_IRWXG
    _change_mode(path, stat.S_IMODE(status.st_mode) & ~denied)


def inherit_access(new: Path, old: Path) -> None:
    """Give a new file the group of the file whose name it takes, and no permission that the old file lacks."""
    status = old.stat()
    with suppress(OSError):  # only a member of that group may do this
        os.chown(new, -1, status.st_gid)
    _change_mode(new, stat.S_IMODE(new.stat().st_mode) & (status.st_mode | stat.S_IRWXU))
    restrict_access(new, _read_permissions(old))


def _change_mode(path: Path, mode: int) -> None:
    """Set the mode, unless the file system refuses because it has fixed permissions, as FAT does."""
    with suppress(PermissionError):
        path.chmod(mode)


def _read_permissions(path: Path | os.DirEntry[str]) -> Readers:
    """Return who can read one file, or enter one directory."""
    status = path.stat()
    is_folder = stat.S_ISDIR(status.st_mode)
    if not is_folder and not stat.S_ISREG(status.st_mode):  # a pipe does not say where its data comes from
        return OWNER_ONLY
    for_group, for_others = (stat.S_IXGRP, stat.S_IXOTH) if is_folder else (stat.S_IRGRP, stat.S_IROTH)
    if not status.st_mode & for_group:
        return OWNER_ONLY
    if status.st_mode & for_others:
        return EVERYONE
    # With an access control list, the group's bits are only an upper limit for its entries.
    return OWNER_ONLY if _has_acl(path) else Readers(group=status.st_gid)


def _list_parts(path: Path, output_folder: Path) -> Iterator[Readers]:
    """Yield the readers of each file and directory that belongs to an input or leads to it."""
    path = Path("/dev/stdin") if str(path) == "-" else path
    yield _read_permissions(path)
    real = Path(os.path.realpath(path))
    yield from (_read_permissions(folder) for folder in real.parents if not output_folder.is_relative_to(folder))
    if not real.is_dir():
        yield from map(_read_permissions, list_sibling_parts(path) if is_part_name(path.name) else ())
    elif is_machine_root(real):  # the CIB and the journal of a machine are not public
        yield OWNER_ONLY
    else:
        yield from _list_contents(real)


def _list_contents(root: Path) -> Iterator[Readers]:
    """Yield the readers of the files and directories below `root`.  Only links to these files are ever read."""
    pending = [str(root)]
    while pending:
        with os.scandir(pending.pop()) as entries:
            for entry in entries:
                if TEMPORARY_NAME.fullmatch(entry.name):  # the output is being written into the input directory
                    continue
                if entry.is_dir(follow_symlinks=False):
                    pending.append(entry.path)
                elif not entry.is_file(follow_symlinks=False):
                    continue
                yield _read_permissions(entry)


def _has_acl(path: Path | os.DirEntry[str]) -> bool:
    try:
        return ACL_ATTRIBUTE in os.listxattr(path)
    except OSError, AttributeError:  # Python has this function only on Linux
        return False
