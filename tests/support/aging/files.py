"""A bundle as plain files in memory: archives unpacked at any depth, and compressed files in their plain form."""

import bz2
import gzip
import io
import lzma
import os
import re
import tarfile
import zipfile
import zlib
from calendar import timegm
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import PurePosixPath

ARCHIVE = re.compile(r"\.(?:tar(?:\.(?:gz|bz2|xz))?|tgz|tbz2?|txz|zip)$")
PACKERS = {
    ".gz": (gzip.decompress, partial(gzip.compress, compresslevel=1, mtime=0)),
    ".bz2": (bz2.decompress, bz2.compress),
    ".xz": (lzma.decompress, partial(lzma.compress, preset=0)),
}
DAMAGE = (OSError, EOFError, ValueError, lzma.LZMAError, zlib.error, tarfile.TarError, zipfile.BadZipFile)


@dataclass
class File:
    """A file has `text` if it can be shifted, `link` if it is a symbolic link, and else only its `raw` bytes."""

    mtime: float
    raw: bytes = b""
    text: str | None = None
    link: str | None = None
    mode: int = 0o644


def read_bundles(paths):
    """Return the files of archives, folders and single files by their names.  An archive becomes a folder."""
    files = {}
    for path in paths:
        for found in sorted(path.rglob("*")) if path.is_dir() else [path]:
            name, status = found.relative_to(path.parent).as_posix(), found.lstat()
            if found.is_symlink() and found != path:
                files[name] = File(status.st_mtime, link=str(found.readlink()))
            elif found.is_file():
                _add_file(files, name, File(status.st_mtime, found.read_bytes(), mode=status.st_mode))
    return files


def _add_file(files, name, file):
    if ARCHIVE.search(name) and (members := _list_members(file.raw)):
        stem = PurePosixPath(ARCHIVE.sub("", name))
        has_own_folder = all(inner.parts[0] == stem.name for inner, _ in members)
        for inner, member in members:
            _add_file(files, str((stem.parent if has_own_folder else stem) / inner), member)
        return
    files[name] = file
    with suppress(*DAMAGE):
        packer = PACKERS.get(PurePosixPath(name).suffix)
        plain = packer[0](file.raw) if packer else file.raw
        if file.link is None and b"\0" not in plain.lstrip(b"\0")[:256] and plain.strip(b"\0"):
            file.text = plain.decode("utf-8", "surrogateescape")


def _list_members(raw):
    """Of a damaged archive, those before the damage."""
    members = []
    with suppress(*DAMAGE):
        for name, file in _read_zip(raw) if raw.startswith(b"PK") else _read_tar(raw):
            path = PurePosixPath(name.lstrip("/"))
            if path.parts and ".." not in path.parts:
                members.append((path, file))
    return members


def _read_zip(raw):
    with zipfile.ZipFile(io.BytesIO(raw)) as archive:
        for member in archive.infolist():
            if not member.is_dir():
                yield member.filename, File(timegm(member.date_time), archive.read(member))


def _read_tar(raw):
    with tarfile.open(fileobj=io.BytesIO(raw)) as archive:
        for member in archive:
            if member.issym():
                yield member.name, File(member.mtime, link=member.linkname)
            elif member.isfile() or member.islnk():
                yield member.name, File(member.mtime, archive.extractfile(member).read(), mode=member.mode)


def write_files(files, folder):
    """Write the files into a new folder; links last, so that nothing is written through one."""
    folder.mkdir(parents=True)
    for name, file in sorted(files.items(), key=lambda item: item[1].link is not None):
        path = folder / name
        if file.link is not None and not path.parent.resolve().is_relative_to(folder.resolve()):
            continue
        path.parent.mkdir(parents=True, exist_ok=True)
        if file.link is None:
            path.write_bytes(_pack(file, path.suffix))
            path.chmod(file.mode & 0o777 | 0o600)
        elif not path.exists():
            path.symlink_to(file.link)
        os.utime(path, (file.mtime, file.mtime), follow_symlinks=False)


def _pack(file, suffix):
    if file.text is None:
        return file.raw
    plain = file.text.encode("utf-8", "surrogateescape")
    return PACKERS[suffix][1](plain) if suffix in PACKERS else plain
