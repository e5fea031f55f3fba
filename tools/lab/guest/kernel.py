"""User-mode Linux as a program: its command line, and what its console tells."""

import os
import subprocess
import threading
from collections.abc import Sequence
from pathlib import Path
from typing import IO

from tools.lab.guest.image import IMAGE, TREE
from tools.lab.machine import PATH, LabError, read_if_there
from tools.lab.node import COMMAND_TIMEOUT_S, REBOOTED, SWITCHED_OFF, wait_until

# The kernel logs its arguments, so all paths in them are relative.
ARGUMENTS = (
    *("uml_dir=.", "root=/dev/ubda", "con=null", "ssl=null", "con0=null,fd:1", "quiet", "printk.time=1"),
    *("lsm=yama", "cgroup_disable=cpu", "net.ifnames=0"),
    "initcall_blacklist=harddog_miscdev_init",  # leaves /dev/watchdog to softdog
)
# A kernel that restarts from an interrupt hangs. So the lab acts on its last words, as the hardware would.
LAST_WORDS = {
    "softdog: Initiating system reboot": "is reset by its watchdog",
    "sysrq: Resetting": "resets itself",
    "Kernel panic - not syncing": "has panicked",
    "reboot: Restarting system": REBOOTED,
    "reboot: Power down": SWITCHED_OFF,
    "reboot: System halted": SWITCHED_OFF,
}
SECTOR_BYTES = 512


def build_command(number: int, arguments: Sequence[str]) -> list[str]:
    """Return the command of a kernel. It keeps to one processor, as each system call is a switch of processes."""
    processors = sorted(os.sched_getaffinity(0))
    confine = ["prlimit", "--core=0", "taskset", "--cpu-list", str(processors[number % len(processors)])]
    return [*confine, str(TREE / "usr/bin/linux.uml"), *ARGUMENTS, *arguments]


def start_kernel(command: Sequence[str], console: Path) -> subprocess.Popen[bytes]:
    """Start a kernel in the folder of its console's file, in a process group of its own."""
    process = subprocess.Popen(
        command,
        cwd=console.parent,
        env={"PATH": PATH, "HOME": "."},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    )
    threading.Thread(target=copy_console, args=(process.stdout, console), daemon=True).start()
    return process


def copy_console(pipe: IO[bytes], console: Path) -> None:
    """Append what a kernel prints to a file. Given the file itself, the kernel logs that it cannot poll it."""
    with pipe, console.open("ab", buffering=0) as file:
        file.writelines(pipe)


def find_end(console: str) -> str | None:
    """Return how a kernel has ended by the text of its console, if it has."""
    return next((end for words, end in LAST_WORDS.items() if words in console), None)


def format_disk(disk: Path, commands: str) -> None:
    """Run shell commands on a disk, as $DISK, in a kernel that boots for nothing else."""
    script, console = disk.with_suffix(".sh"), disk.with_suffix(".console")
    text = (
        f"export PATH={PATH} DISK=/dev/ubdb DM_DISABLE_UDEV=1\n"
        "mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t tmpfs run /run; mkdir /run/lock\n"
        f"(set -e; {commands}; sync; echo formatted)\n"
        "echo o > /proc/sysrq-trigger; sleep 5; exit\n"
    ).encode()
    script.write_bytes(text + b"\n" * (-len(text) % SECTOR_BYTES))
    disks = [f"ubd0r={IMAGE}", f"ubd1={disk.name}", f"ubd2r={script.name}"]
    arguments = ["audit=0", "mem=128M", *disks, "ro", "init=/bin/sh"]
    process = start_kernel(build_command(0, [*arguments, "--", "/dev/ubdc"]), console)
    wait_until(lambda: process.poll() is not None, COMMAND_TIMEOUT_S)
    wait_until(lambda: find_end(read_if_there(console)), 5)
    if "formatted" not in (output := read_if_there(console)).splitlines():
        raise LabError(f"`{commands}` could not format {disk.stem}: {output[-1500:]}")
