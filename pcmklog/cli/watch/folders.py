"""Which logs there are to follow: files as they are named, the logs in folders, and those of this machine."""

import os
import re
from collections.abc import Iterator
from contextlib import suppress
from math import inf
from pathlib import Path
from stat import S_ISREG
from time import time
from typing import NamedTuple

from pcmklog.bundle.machine import PLACES
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.rotation import ROTATED

MAX_LOGS = 200  # of one folder that are followed at a time: each is an open file, and is polled every second
RESCAN_S = 10.0  # between two looks at the logs that are left out
RESCAN_S_PER_LOG = 0.01  # ... if there are thousands
ACTIVE_LOG_S = 3600.0  # for which a log counts as in use after its last line
CLUSTER_LOG = compile_lazily(r"pacemaker|corosync|cluster|messages|syslog|journal|daemon|ha-log|sbd|fence")
NO_LOG = compile_lazily(
    r"(?:^|/)(?:[wb]tmp|lastlog|faillog|fdata.*|README)$|\.(?:gz|bz2|xz|zst|journal~?|xml|bin|db|old)$"
)
SYSLOG = r"(?!(?:messages|syslog|daemon\.log|kern\.log)$)"  # where there is a journal it has all that these have
ROOT = Path("/")


class FolderScan(NamedTuple):
    """The logs to follow, each with the offset where its news begin; those that made room for them; what to say."""

    chosen: dict[Path, int]
    displaced: set[Path]
    warnings: list[str]


class LogFolder:
    """A watched folder, the file names that count as logs in it, and whether to include subfolders."""

    def __init__(self, path: Path, wanted: str = ".+", *, deep: bool = True) -> None:
        self.path = path
        self._wanted = re.compile(wanted)
        self._deep = deep
        self._states: dict[str, int] = {}  # by folder when a name in it last changed
        self._chosen: set[Path] = set()
        self._left_out: dict[Path, int] = {}  # with their sizes
        self._rescan_at = inf

    def scan_if_changed(self, now: float) -> FolderScan | None:
        """Choose the logs if files may have come or gone, or, where some are left out, at intervals."""
        if self._left_out:
            if now < self._rescan_at:
                return None
        elif self._states and all(_state(path) == state for path, state in self._states.items()):
            return None
        self._states = {str(self.path): _state(self.path)}
        errors: list[OSError] = []
        logs = dict(self._walk(self._states, errors))
        ranked = sorted(logs, key=lambda path: self._rank(path, logs[path]), reverse=True)
        left_out = {path: logs[path].st_size for path in ranked[MAX_LOGS:]}
        chosen = {path: self._left_out.get(path, 0) for path in logs if path not in left_out}
        warnings = [
            f"{error.filename} is left out: {error.strerror}."
            for error in errors
            if not isinstance(error, FileNotFoundError)
        ]
        if left_out and not self._left_out:
            warnings.append(
                f"{self.path} has {len(logs):,} logs, and only {MAX_LOGS} are followed at a time: "
                f"{ranked[MAX_LOGS]} is the first that is left out. Name the logs or subfolders of the cluster instead."
            )
        displaced = self._chosen & left_out.keys()
        self._chosen, self._left_out = {*chosen}, left_out
        self._rescan_at = now + max(RESCAN_S, RESCAN_S_PER_LOG * len(logs))
        return FolderScan(chosen, displaced, warnings)

    def logs(self) -> list[Path]:
        """The logs that are written, without those that were rotated."""
        return [path for path, _ in self._walk({}, [])]

    def _rank(self, path: Path, info: os.stat_result) -> tuple[float, ...]:
        """Return a key that is greater for a log that is more likely to show the next incident."""
        is_of_cluster = bool(CLUSTER_LOG.search(path.name))
        is_active = time() - info.st_mtime < ACTIVE_LOG_S
        return info.st_size > 0, is_of_cluster, is_active, path in self._chosen, info.st_mtime

    def _walk(self, states: dict[str, int], errors: list[OSError]) -> Iterator[tuple[Path, os.stat_result]]:
        for at, below, names in os.walk(self.path, onerror=errors.append):
            states[at] = _state(at)
            below.sort()
            if not self._deep:
                below.clear()
            for name in sorted(names):
                path = Path(at, name)
                inside = path.relative_to(self.path).as_posix()
                if self._wanted.fullmatch(inside) and not (NO_LOG.search(inside) or ROTATED.fullmatch(name)):
                    try:
                        info = path.stat()
                    except OSError as error:
                        errors.append(error)
                        continue
                    if S_ISREG(info.st_mode):  # opening a named pipe would block
                        yield path, info


def _state(path: str | Path) -> int:
    with suppress(OSError):
        return Path(path).stat().st_mtime_ns
    return 0


def list_machine_folders(root: Path = ROOT, *, journal: bool) -> list[LogFolder]:
    """Return the log folders of a cluster node; syslog files are skipped if the `journal` is followed."""
    return [
        LogFolder(root / place, SYSLOG * (journal and place == "var/log") + wanted, deep=place != "var/log")
        for place, wanted in PLACES
        if place.startswith("var/log") and "journal" not in place
    ]
