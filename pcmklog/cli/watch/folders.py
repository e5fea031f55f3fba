"""Which logs there are to follow: files as they are named, the logs in folders, and those of this machine."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from pcmklog.bundle.machine import PLACES
from pcmklog.ingest.time.rotation import ROTATED

MAX_LOGS = 200  # logs
NO_LOG = re.compile(r"(?:^|/)(?:[wb]tmp|lastlog|faillog|fdata.*|README)$|\.(?:gz|bz2|xz|zst|journal~?|xml|bin|db|old)$")
SYSLOG = r"(?!(?:messages|syslog|daemon\.log|kern\.log)$)"  # where there is a journal it has all that these have
ROOT = Path("/")


class LogFolder:
    """A watched folder, the file names that count as logs in it, and whether to include subfolders."""

    def __init__(self, path: Path, wanted: str = ".+", *, deep: bool = True) -> None:
        self.path = path
        self._wanted = re.compile(wanted)
        self._deep = deep
        self._states: dict[str, int] = {}  # by folder when a name in it last changed

    def news(self) -> list[Path]:
        """The logs if files may have come or gone since the last call, otherwise none."""
        if self._states and all(_state(path) == state for path, state in self._states.items()):
            return []
        self._states = {}
        return self._first(self._states)

    def logs(self) -> list[Path]:
        """The logs that are written, without those that were rotated."""
        return self._first({})

    def _first(self, states: dict[str, int]) -> list[Path]:
        states[str(self.path)] = _state(self.path)
        return [path for path, _ in zip(self._logs(states), range(MAX_LOGS), strict=False)]

    def _logs(self, states: dict[str, int]) -> Iterator[Path]:
        for at, below, names in os.walk(self.path):
            states[at] = _state(at)
            below.sort()
            if not self._deep:
                below.clear()
            for name in sorted(names):
                path = Path(at, name)
                inside = path.relative_to(self.path).as_posix()
                if self._wanted.fullmatch(inside) and not (NO_LOG.search(inside) or ROTATED.fullmatch(name)):
                    yield path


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
