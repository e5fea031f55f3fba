"""Unpacks the archives of a case."""

import lzma
import os
import shutil
import tarfile
from collections.abc import Iterable
from pathlib import Path

from tools.score.cases import ScoreError


def unpack_once(archives: Iterable[Path], target: Path) -> Path:
    """Unpack the files and links of tar archives into a folder, unless it exists, and return it."""
    if target.exists():
        return target
    unfinished = target.with_name(f"{target.name}.unfinished")
    shutil.rmtree(unfinished, ignore_errors=True)
    unfinished.mkdir(parents=True)
    folder = unfinished.resolve()
    for archive in archives:
        try:
            with tarfile.open(archive) as packed:
                for member in packed:
                    _write_member(packed, member, folder)
        except (OSError, EOFError, tarfile.TarError, lzma.LZMAError) as error:
            raise ScoreError(f"cannot unpack {archive}: {str(error).splitlines()[0].rstrip(':')}") from error
    return unfinished.rename(target)


def list_files(root: Path) -> list[str]:
    """Return the paths of the files and links below a folder."""
    return sorted(str(path.relative_to(root)) for path in root.rglob("*") if path.is_symlink() or path.is_file())


def _write_member(packed: tarfile.TarFile, member: tarfile.TarInfo, folder: Path) -> None:
    """Write a file or link with its time.  Before 3.11.4, Python's own extraction may write outside of the folder."""
    if not (member.isfile() or member.islnk() or member.issym()):
        return
    path = folder / member.name
    if not path.parent.resolve().is_relative_to(folder):
        raise tarfile.TarError(f"{member.name} is outside of its folder")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    if member.issym():
        path.symlink_to(member.linkname)
    elif content := packed.extractfile(member):
        path.write_bytes(content.read())
        path.chmod(member.mode & 0o777 | 0o600)
    os.utime(path, (member.mtime, member.mtime), follow_symlinks=False)
