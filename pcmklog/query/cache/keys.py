"""Name an entry by all that its content depends on.

A file counts as unchanged while its inode, size, mtime and ctime are; no program can set a ctime back.
"""

import hashlib
import os
import shutil
import stat
import sys
import time
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from itertools import islice
from pathlib import Path

import duckdb

import pcmklog
from pcmklog.bundle.limits import Limits
from pcmklog.bundle.machine import is_machine_root
from pcmklog.bundle.parts import is_part_name, list_sibling_parts
from pcmklog.bundle.pipes import is_pipe, name_pipe
from pcmklog.common.packaged import USER_TOML
from pcmklog.database.saved import is_saved_database
from pcmklog.query.key_options import KeyOptions, list_message_folders
from pcmklog.words import Zone

COARSE_TICK_NS, COARSE_PERIOD_NS = 10_000_000, 2_000_000_000
"""FAT and some network file systems round times so that a second write within that period may not show."""
LIBRARY_INDEX = "/etc/ld.so.cache"  # changes when libarchive is installed

FileState = tuple[str, int, int, int, int]


def compute_bundle_key(paths: Sequence[Path], options: KeyOptions) -> str | None:
    """Return the name of the entry with the tables of a bundle; None if such input is not cached."""
    try:
        if any(name_pipe(path) or is_pipe(path) or is_machine_root(path) or is_saved_database(path) for path in paths):
            return None
        parts = [part for path in paths if is_part_name(path.name) for part in sorted(list_sibling_parts(path))]
        folders = dict.fromkeys(list_message_folders(options))
        messages = [file for folder in folders for file in sorted(folder.glob(USER_TOML))]
        limits, now = options.get("limits") or Limits(), time.time_ns()
        digest = hashlib.sha256(repr((_fingerprint_program(), len(paths), options.get("given"), limits)).encode())
        states = _list_states([*paths, *parts, *messages])
        for state in islice(states, limits.members):
            if state[-1] % COARSE_TICK_NS == 0 and abs(now - state[-1]) <= COARSE_PERIOD_NS:
                return None
            digest.update(ascii(state).encode())
        return None if next(states, None) else digest.hexdigest()[:32]
    except OSError, ValueError, RuntimeError:  # the reader says what is wrong with the path
        return None


def compute_results_key(options: KeyOptions, zone: Zone) -> str | None:
    """Return the name of the results for these options; None with the user's rules, which may depend on anything."""
    wording = zone.name, options.get("cluster_shell")
    chosen = *wording, [*options.get("select", ())], [*options.get("ignore", ())]
    return None if options.get("rules") else hashlib.sha256(ascii(chosen).encode()).hexdigest()[:16]


@cache
def _fingerprint_program() -> str:
    """Hash the state of our files, of the folder of the installed libraries, and of the programs that read for us."""
    others = (Path(duckdb.__file__).parents[1], shutil.which("journalctl"), LIBRARY_INDEX)
    states = [_make_state(str(path), Path(path).stat()) for path in others if path and Path(path).exists()]
    states += _list_states(map(Path, pcmklog.__path__), skipped="__pycache__")
    return hashlib.sha256(ascii((sys.version, duckdb.__version__, os.getgroups(), states)).encode()).hexdigest()


def _list_states(roots: Iterable[Path], skipped: str = "") -> Iterator[FileState]:
    """Yield the state of these files, and of those below these folders; as in reading, no link in one is followed."""
    for root in roots:
        pending = [(str(root.absolute()), root.stat())]
        while pending:
            path, state = pending.pop()
            if stat.S_ISDIR(state.st_mode):
                yield path, state.st_ino, 0, 0, 0
                with os.scandir(path) as entries:
                    named = (entry for entry in entries if entry.name != skipped)
                    pending += sorted((entry.path, entry.stat(follow_symlinks=False)) for entry in named)
            else:
                yield _make_state(path, state)


def _make_state(path: str, state: os.stat_result) -> FileState:
    return path, state.st_ino, state.st_size, state.st_mtime_ns, state.st_ctime_ns
