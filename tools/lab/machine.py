"""The machine that the lab runs on: its programs, its control groups and the lab's folder."""

import contextlib
import os
import shutil
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path

HOME = Path(os.environ.get("PCMKLOG_LAB") or Path.home() / ".cache" / "pcmklog-lab").resolve()
FILES = Path(__file__).parent / "files"
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# The programs that the lab needs, with their Debian packages.
PROGRAMS = {
    "debugfs": "e2fsprogs",
    "ip": "iproute2",
    "mmdebstrap": "mmdebstrap",
    "nsenter": "util-linux",
    "setpriv": "util-linux",
    "ssh-keygen": "openssh-client",
    "unshare": "util-linux",
    "xz": "xz-utils",
}


class LabError(Exception):
    """The lab cannot go on; the message says why."""


def call(*command: str | Path, stdin: str = "") -> str:
    """Run a program that must succeed, and return its output."""
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False)
    if done.returncode:
        raise LabError(f"`{' '.join(map(str, command))}` failed: {(done.stderr or done.stdout).strip()}")
    return done.stdout


def check_machine() -> None:
    """Raise LabError if this machine cannot run the lab."""
    if os.geteuid() != 0:
        raise LabError("The lab makes namespaces and mounts, so it must run as root.")
    if lacking := sorted({package for program, package in PROGRAMS.items() if not shutil.which(program)}):
        raise LabError(f"The lab needs more programs: apt-get install {' '.join(lacking)}")
    find_cgroup("")


def find_cgroup(run_name: str) -> Path:
    """Return the control group that holds the nodes of a run."""
    for line in Path("/proc/mounts").read_text().splitlines():
        _, mount_point, kind, *_ = line.split()
        if kind == "cgroup2":
            return Path(mount_point, "pcmklog-lab", run_name)
    raise LabError("The nodes' systemd needs cgroup2, which is not mounted.")


def remove_cgroup(group: Path) -> None:
    """Remove a control group whose processes have been killed, and the groups that systemd made below it."""
    for _ in range(50):
        for folder, _, _ in os.walk(group, topdown=False):
            with contextlib.suppress(OSError):  # a process has not gone yet
                Path(folder).rmdir()
        if not group.exists():
            return
        time.sleep(0.1)


def read_cpu_seconds(group: Path) -> float:
    """Return the CPU time that the processes of a control group have used."""
    counters = dict(line.split() for line in read_if_there(group / "cpu.stat").splitlines())
    return int(counters.get("usage_usec", 0)) / 1e6


def read_stalled_seconds(group: Path) -> float:
    """Return how long a control group had work and got no CPU; 0 if the kernel does not count that."""
    for line in read_if_there(group / "cpu.pressure").splitlines():
        if line.startswith("full"):
            return int(line.rpartition("=")[2]) / 1e6
    return 0


def list_children(pid: int) -> Sequence[int]:
    """Return the child processes of a process with one thread."""
    return [int(child) for child in read_if_there(Path(f"/proc/{pid}/task/{pid}/children")).split()]


def read_if_there(path: Path) -> str:
    """Return the text of a file that may vanish at any moment, or nothing."""
    try:
        return path.read_text(errors="replace")
    except OSError:
        return ""
