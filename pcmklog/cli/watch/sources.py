"""Choose what to watch: the logs that the user named, or this machine's journal and cluster logs."""

import os
import shutil
import time
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from pathlib import Path
from typing import Protocol

from pcmklog.analyze import Options
from pcmklog.bundle import pipes
from pcmklog.cli.watch.folders import ROOT, LogFolder, list_machine_folders
from pcmklog.cli.watch.logfile import FollowedFile
from pcmklog.cli.watch.pipes import JournalReader, PipeReader, list_readable_journals
from pcmklog.model import PcmklogError

LOGS = "var/log"
ZONES = "zoneinfo/"
NOTHING = "This machine has no journal and no cluster logs that can be read: name the logs, or - for standard input."


class LogSource(Protocol):
    """A log that is followed; `live` is set if it has no lines from before the watch began."""

    name: str
    live: bool

    @property
    def busy(self) -> bool:
        """Whether there is more to read at once."""

    @property
    def over(self) -> bool:
        """Whether nothing more will come."""

    @property
    def caught_up(self) -> bool:
        """Whether all that was written before now was read."""

    def read(self) -> bytes:
        """The whole lines since the last look; raises OSError where they cannot be read."""

    def close(self) -> None:
        """Ends reading."""


@dataclass
class WatchConfig:
    """What to watch and how.

    `root` is that of the machine whose logs these are, and whose files are read too; incidents after `since` are
    reported although they were before the watch.
    """

    sources: list[LogSource]
    folders: list[LogFolder] = field(default_factory=list)
    root: Path | None = None
    is_whole_machine: bool = False  # no logs were named
    settle: float = 5.0
    since: float | None = None
    options: Options = field(default_factory=Options)


def open_sources(paths: Sequence[Path], warn: Callable[[str], None], root: Path = ROOT) -> WatchConfig:
    """Open the named logs, or else those of the machine at `root`; raises PcmklogError if one cannot be followed."""
    return _open_paths(paths, warn, root) if paths else _open_machine(warn, root)


def _open_machine(warn: Callable[[str], None], root: Path) -> WatchConfig:
    sources: list[LogSource] = []
    try:
        if (journals := list_readable_journals(root)) and shutil.which("journalctl"):
            sources.append(JournalReader(None if root == ROOT else journals[0].parent))
    except PermissionError:
        warn("The journal cannot be read: it needs root or a member of the group systemd-journal.")
    folders = list_machine_folders(root, journal=bool(sources))
    if not sources and not any(folder.logs() for folder in folders):
        raise PcmklogError(NOTHING)
    return WatchConfig(sources, folders, root, is_whole_machine=True)


def _open_paths(paths: Sequence[Path], warn: Callable[[str], None], root: Path) -> WatchConfig:
    sources: list[LogSource] = []
    folders: list[LogFolder] = []
    count = Counter(path.name for path in paths)
    for path in dict.fromkeys(paths):
        if pipes.is_terminal(path):
            raise PcmklogError("Nothing is piped into standard input: try `journalctl --follow | pcmklog watch -`.")
        try:
            if str(path) in pipes.STANDARD:
                sources.append(PipeReader(0, "stdin"))
            elif not path.exists() and path.parent.is_dir():
                warn(f"{path} does not exist yet: it is followed as soon as it does.")
                sources.append(FollowedFile(path, path.name, history=False))
            elif not path.is_dir():
                path.open("rb").close()
                folder = "" if count[path.name] == 1 else f"{path.absolute().parent.name}/"
                sources.append(FollowedFile(path, folder + path.name))
            elif any(path.glob("*.journal")) or any(path.glob("*/*.journal")):
                sources.append(JournalReader(path))
            else:
                os.scandir(path).close()
                folders.append(LogFolder(path))
        except FileNotFoundError as error:
            raise PcmklogError(f"{path} does not exist.") from error
        except OSError as error:
            raise PcmklogError(f"{path} cannot be read: {error.strerror}.") from error
    is_local = all(path.absolute().is_relative_to(root / LOGS) for path in paths)
    return WatchConfig(sources, folders, root if is_local else None)


def choose_state_file(paths: Sequence[Path]) -> Path | None:
    """Return the state file for these logs; standard input has none, because it differs from run to run."""
    if any(str(path) in pipes.STANDARD for path in paths):
        return None
    home = Path(os.environ.get("XDG_STATE_HOME") or Path("~/.local/state").expanduser()) / "pcmklog"
    named = "\n".join(sorted(os.path.realpath(path) for path in paths))
    suffix = f"-{sha256(os.fsencode(named)).hexdigest()[:8]}" if paths else ""
    return Path(os.environ.get("STATE_DIRECTORY", "").partition(":")[0] or home) / f"watch{suffix}.json"


def detect_local_zone() -> str:
    """Return this machine's time zone: its name if it has one, otherwise its offset."""
    named = os.environ.get("TZ", "").lstrip(":") or os.path.realpath("/etc/localtime").rpartition(ZONES)[2]
    if named and (Path("/usr/share", ZONES, named)).is_file():
        return named
    minutes = time.localtime().tm_gmtoff // 60
    return f"{'-' if minutes < 0 else '+'}{abs(minutes) // 60:02}:{abs(minutes) % 60:02}"
