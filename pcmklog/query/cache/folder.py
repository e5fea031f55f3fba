"""The folder of the cached analyses.  It holds customers' logs, so it is private, bounded and short-lived."""

import json
import os
import shutil
import stat
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.packaged import locate_user_cache
from pcmklog.database import atomic_write

MAX_BYTES = 2 << 30
MAX_UNUSED_S = 2 * 86400  # after which an unused entry of the cache is deleted
MANIFEST = "entry.json"
ENTRY_NAME = compile_lazily(r"[0-9a-f]{32}")
PRIVATE_FOLDER = 0o700


class ListedEntry(NamedTuple):
    """The folder of an entry, with its bytes and the time of its last use."""

    path: Path
    size: int
    used: float

    def read_inputs(self) -> list[str]:
        """Return the paths of its bundle; none if it is damaged."""
        with suppress(OSError, ValueError, LookupError, TypeError):
            return [*map(str, json.loads((self.path / MANIFEST).read_bytes().partition(b"\n")[2])["paths"])]
        return []


def open_folder(*, create: bool = False) -> Path | None:
    """Return the folder; None if there is none that belongs to this user alone."""
    with suppress(OSError):
        if parent := locate_user_cache():
            folder = parent / "analyses"
            for path in (parent.parent, parent, folder) if create else ():
                path.mkdir(PRIVATE_FOLDER, exist_ok=True)
            state = folder.lstat()
            if stat.S_ISDIR(state.st_mode) and state.st_uid == os.geteuid():
                if state.st_mode & 0o077:
                    folder.chmod(PRIVATE_FOLDER)
                return folder
    return None


def list_entries(folder: Path) -> list[ListedEntry]:
    """Return the entries, the last used first."""
    entries = []
    for path in (path for path in folder.iterdir() if ENTRY_NAME.fullmatch(path.name)):
        with suppress(OSError):  # another run has deleted it
            entries.append(ListedEntry(path, sum(file.stat().st_size for file in path.iterdir()), path.stat().st_mtime))
    return sorted(entries, key=lambda entry: -entry.used)


def list_remains(folder: Path) -> list[Path]:
    """Return all else that may hold logs: what runs on any host are writing or have left, and unreadable entries."""
    listed = {entry.path for entry in list_entries(folder)}
    names = ENTRY_NAME, atomic_write.TEMPORARY_NAME
    return sorted(path for path in {*folder.iterdir()} - listed if any(name.fullmatch(path.name) for name in names))


def prune_entries(folder: Path, max_bytes: int = MAX_BYTES) -> None:
    """Delete what killed runs left, the entries that have expired, and the least recently used beyond `max_bytes`."""
    atomic_write.remove_leftovers(folder)
    with suppress(OSError):
        for entry in list_entries(folder):
            if entry.size > max_bytes or _has_expired(entry.used):
                remove_entry(entry.path)
            else:
                max_bytes -= entry.size
        for path in folder.iterdir():  # of a run on another host, or one whose pid is in use again
            if atomic_write.TEMPORARY_NAME.fullmatch(path.name) and _has_expired(path.stat().st_mtime):
                remove_entry(path)


def remove_entry(path: Path) -> None:
    """Delete an entry; a run that has it open goes on with its open files."""
    shutil.rmtree(path, ignore_errors=True)
    with suppress(OSError):  # it is a file or a link
        path.unlink()


def _has_expired(used: float) -> bool:
    return abs(time.time() - used) > MAX_UNUSED_S  # the clock may have been set back
