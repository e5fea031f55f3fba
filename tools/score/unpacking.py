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
    for archive in archives:
        try:
            with tarfile.open(archive) as packed:
                packed.extractall(unfinished, filter=_select_member)  # noqa: S202 - the filter checks each path
        except (OSError, EOFError, tarfile.TarError, lzma.LZMAError) as error:
            raise ScoreError(f"cannot unpack {archive}: {str(error).splitlines()[0].rstrip(':')}") from error
    return unfinished.rename(target)


def list_files(root: Path) -> list[str]:
    """Return the paths of the files and links below a folder."""
    return sorted(str(path.relative_to(root)) for path in root.rglob("*") if path.is_symlink() or path.is_file())


def _select_member(member: tarfile.TarInfo, folder: str) -> tarfile.TarInfo | None:
    """Keep only files and links, and make them writable.  The filter `data` would refuse a sosreport's links."""
    if not (member.isfile() or member.islnk() or member.issym()):
        return None
    checked = tarfile.tar_filter(member, folder)
    return checked.replace(mode=member.mode & 0o755 | 0o600, uid=os.getuid(), gid=os.getgid(), uname="", gname="")
