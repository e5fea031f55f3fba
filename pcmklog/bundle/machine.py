"""The root folder of a machine: this one's, or that of a disk that was mounted; only what tells of the cluster is read.

/var/log/journal, /run/log/journal    the journal
/var/log                              pacemaker, cluster, corosync, messages, syslog ... with their rotations
/etc, /var/lib/pacemaker/cib          the configuration of Corosync, CMAN, Pacemaker, sbd, hosts, the time zone
/var/lib/pacemaker/pengine            the inputs of the scheduler
"""

import errno
import os
import re
import shutil
import subprocess
import time
from collections.abc import Iterable, Iterator
from functools import partial
from pathlib import Path

from pcmklog.bundle.entries import Entry, open_bytes
from pcmklog.bundle.folder import Count, Unreadable, make_entry
from pcmklog.bundle.names import escape_unprintable
from pcmklog.common.lazy_regex import compile_lazily

ROTATED = r"(?:[.-][\w.-]*)?"
# A place, and what is read below it.
PLACES = (
    ("var/log/journal", r".+\.journal~?"),
    ("run/log/journal", r".+\.journal~?"),
    ("var/log/pacemaker", r".+"),
    ("var/log/cluster", r".+"),
    ("var/log/corosync", r".+"),
    ("var/log/heartbeat", r".+"),
    (
        "var/log",
        rf"(?:messages|syslog|daemon\.log|kern\.log|pacemaker\.log|corosync\.log|ha-log|ha-debug|sbd\.log){ROTATED}",
    ),
    ("etc/corosync", r"(?!authkey).+"),
    ("etc/cluster", r"cluster\.conf"),
    ("etc/ha.d", r"ha\.cf|haresources"),
    ("etc/sysconfig", r"pacemaker|pacemaker_remote|sbd|corosync|cman|clock"),
    ("etc/default", r"pacemaker|pacemaker_remote|sbd|corosync|cman"),
    ("etc", r"hosts|hostname|localtime|timezone"),
    ("var/lib/pacemaker/cib", r"cib\.xml"),
    ("var/lib/heartbeat/crm", r"cib\.xml"),
)
# What tells the state of the cluster now; asked of this machine only.
COMMANDS = (
    ("crm_mon", "-1", "-r", "-f"),
    ("cibadmin", "--query"),
    ("stonith_admin", "--history", "*"),
)
# Corosync logs an error for each client that it turns away (exec/ipc_glue.c), and the next analysis would find that.
COMMANDS_OF_ROOT = (
    ("corosync-quorumtool", "-s"),
    ("corosync-cfgtool", "-s"),
)
SCHEDULER_INPUTS = ("var/lib/pacemaker/pengine", r"pe-(?:input|warn|error)-\d+(?:\.bz2)?")
LATEST_INPUTS = 20  # that `watch` reads
COMPRESSED, EXPANSION = (".gz", ".bz2", ".xz", ".zst"), 15  # by which a log usually grows when it is unpacked
MIN_FILE_BYTES = 64 << 10  # that a file counts as, so that thousands of small ones do not fit
ROTATION = compile_lazily(r"(?<=\w)(?:[.-]\d|@|\.journal)[^/]*$")  # what differs between a log and its rotations
QUERY_TIMEOUT_S = 10.0  # a daemon that hangs does not answer
# A root has programs; the folders that collectors lay out like one have none.
OF_A_ROOT = ("etc", "var/log", "usr/bin")


def is_machine_root(path: Path) -> bool:
    """Return whether a folder is the root of a machine's file system."""
    return path.resolve() == Path("/") or all((path / name).is_dir() for name in OF_A_ROOT)


def read_hostname(root: Path) -> str:
    """Return the host name of the machine whose root folder this is."""
    try:
        said = (root / "etc/hostname").read_text("utf-8", "replace").split()
    except OSError:
        said = []
    return (
        escape_unprintable(said[0])[:255] if said else os.uname().nodename if root.resolve() == Path("/") else root.name
    )


def read_machine_files(root: Path, count: Count, unreadable: Unreadable) -> Iterator[Entry]:
    """Yield the cluster's logs and configuration below a machine's root; for `/`, also status command output."""
    real = Path(os.path.realpath(root))
    if real == Path("/"):
        yield from run_status_commands(unreadable)
    yield from _entries(real, (*PLACES, SCHEDULER_INPUTS), count, unreadable)


def read_machine_config(root: Path) -> Iterator[Entry]:
    """Yield the readable configuration of the cluster below a machine's root, and the latest scheduler inputs."""
    real, places = Path(os.path.realpath(root)), [(place, wanted) for place, wanted in PLACES if "/log" not in place]
    yield from _entries(real, places, lambda _count: None, lambda _path, _error: None)
    inputs = _entries(real, [SCHEDULER_INPUTS], lambda _count: None, lambda _path, _error: None)
    yield from sorted(inputs, key=lambda entry: entry.mtime or 0.0)[-LATEST_INPUTS:]


def select_machine_files(root: Path, max_bytes: int) -> tuple[list[Entry], bool]:
    """Return those of `read_machine_files` that fit in `max_bytes` when unpacked, and whether they are all.

    The configuration comes first, then the logs and the older scheduler inputs, each from the newest back.  The
    rotations behind a file that does not fit are left out too, so that no log has a gap.
    """
    files = [*read_machine_files(root, lambda _count: None, lambda _path, _error: None)]
    config = {entry.name for entry in read_machine_config(root)}

    def rank(entry: Entry) -> tuple[bool, bool, float]:
        return entry.name not in config, entry.name.startswith(SCHEDULER_INPUTS[0]), -(entry.mtime or 0.0)

    selected: set[str] = set()
    ended: set[str] = set()
    for entry in sorted(files, key=rank):
        size = max(MIN_FILE_BYTES, (entry.size or 0) * (EXPANSION if entry.name.endswith(COMPRESSED) else 1))
        log = ROTATION.sub("", entry.name)
        if size > max_bytes or log in ended:
            ended.add(log)
        else:
            selected.add(entry.name)
            max_bytes -= size
    return [entry for entry in files if entry.name in selected], not ended


def _entries(real: Path, places: Iterable[tuple[str, str]], count: Count, unreadable: Unreadable) -> Iterator[Entry]:
    for place, wanted in places:
        pattern = re.compile(wanted)
        deep = place not in ("var/log", "etc")
        for path in _below(real, real / place, unreadable, deep=deep):
            if pattern.fullmatch(path.relative_to(real / place).as_posix()):
                try:
                    yield make_entry(real, path, count)
                except OSError as error:
                    unreadable(path.relative_to(real).as_posix(), error)


def run_status_commands(unreadable: Unreadable) -> Iterator[Entry]:
    """Run the status commands that this machine has, and yield an entry for each that prints something."""
    for command in (*COMMANDS, *COMMANDS_OF_ROOT):
        name = "status/" + "_".join(command).replace("*", "all")
        if command in COMMANDS_OF_ROOT and os.geteuid() != 0:
            if shutil.which(command[0]):
                unreadable(name, PermissionError(errno.EACCES, os.strerror(errno.EACCES)))
            continue
        try:
            done = subprocess.run(  # noqa: S603 - ours
                command, capture_output=True, stdin=subprocess.DEVNULL, timeout=QUERY_TIMEOUT_S, check=False
            )
        except OSError, subprocess.TimeoutExpired:
            continue
        if said := done.stdout:
            yield Entry(name, "file", partial(open_bytes, said), len(said), time.time())


def _below(root: Path, folder: Path, unreadable: Unreadable, *, deep: bool) -> Iterator[Path]:
    def failed(error: OSError) -> None:
        if not isinstance(error, FileNotFoundError | NotADirectoryError):
            unreadable(os.path.relpath(error.filename, root), error)

    for at, below, names in os.walk(folder, onerror=failed):
        below.sort()
        yield from (Path(at, name) for name in sorted(names))
        if not deep:
            return
