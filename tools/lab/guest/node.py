"""A node that is a user-mode Linux."""

import contextlib
import os
import re
import signal
import string
import subprocess
from collections.abc import Sequence
from pathlib import Path

from tools.lab import network
from tools.lab.guest import agent, ext4, kernel
from tools.lab.guest.image import IMAGE, TREE
from tools.lab.journal import Journal
from tools.lab.machine import LabError, call, read_if_there
from tools.lab.node import Node, wait_until

CONTROLLER_STATE = re.compile(r"State transition \w+ -> (\w+)")


class Guest(Node):
    """A kernel with a copy of the system disk, further disks, and three interfaces."""

    links = (0, 1, 2)

    def __init__(self, name: str, number: int, suite: str, work: Path, cgroup: Path, journal: Journal) -> None:
        super().__init__(name, number, suite, work, cgroup, journal)
        self.boot_s = 5
        self.memory_mb = 512
        self.audit = False
        self.system_disk = self.folder / "system.img"
        self.console = self.folder / "console"  # of all boots
        self.mailbox = agent.get_mailbox(work, name)
        self.syslog = self.mailbox / "syslog"  # a copy of the lines of this boot
        self._disks: list[Path] = []
        self._console_start = 0  # where this boot begins
        (self.folder / "pdu").symlink_to(work / "pdu")

    @property
    def tree(self) -> Path:
        return TREE

    def attach_disk(self, disk: Path) -> str:
        """Add a disk from the next boot on, and return its device."""
        (self.folder / disk.name).symlink_to(disk)
        self._disks.append(disk)
        return f"/dev/ubd{string.ascii_lowercase[len(self._disks)]}"

    def reverse_disks(self) -> None:
        """Let the next boot find the attached disks in the opposite order, and so under other names."""
        self._disks.reverse()

    def panic(self) -> None:
        """Crash the kernel. The node boots after `boot_s`."""
        self._journal.add(self.name, "its kernel is crashed")
        self.try_run("echo c > /proc/sysrq-trigger")

    def wait_until_booted(self, boots: int, longest_s: float = 300) -> None:
        """Wait until the node has begun its boot with this number; the first is 1."""
        if not wait_until(lambda: self.boots >= boots, longest_s):
            raise LabError(f"{self.name} has not booted again within {longest_s:g} s.")

    def wait_until_logged(self, pattern: str, longest_s: float = 300) -> None:
        """Wait until the syslog of this boot matches a regular expression."""
        if not wait_until(lambda: re.search(pattern, read_if_there(self.syslog)), longest_s, every_s=1):
            raise LabError(f"{self.name} has not logged {pattern!r} within {longest_s:g} s.")

    def is_joined(self) -> bool:
        """Tell by its log whether the controller has joined and is at rest. Asking it would start processes."""
        log = read_if_there(self.syslog)
        states = CONTROLLER_STATE.findall(log)
        if self.boots == 1 and not states and "Dependency failed for pacemaker" in log:
            failures = "\n".join(re.findall(r"(?im)^.*failed.*", log)[-10:])
            raise LabError(f"{self.name} cannot start Pacemaker at its first boot:\n{failures}")
        return bool(self.pid and states) and states[-1] in {"S_IDLE", "S_NOT_DC"}

    def _assemble(self) -> None:
        call("cp", "--sparse=always", IMAGE, self.system_disk)
        ext4.write_files(self.system_disk, TREE, self.upper)
        self.mailbox.mkdir(parents=True)
        self.console.touch()
        for port in map(self._get_port, self.links):
            network.run_ip(f"tuntap add {port} mode tap", f"link set {port} up")

    def _boot(self, wrapper: Sequence[str]) -> tuple[subprocess.Popen[bytes], int]:
        if not self.boots:
            self._assemble()
        arguments = [f"audit={self.audit:d}", f"mem={self.memory_mb}M"]
        arguments += ["hostfs=pdu", "rw", f"ubd0={self.system_disk.name}"]
        arguments += [f"ubd{index}c={disk.name}" for index, disk in enumerate(self._disks, 1)]
        for link in self.links:
            self._switch_port(link, plugged=link not in self._unplugged)
            arguments.append(f"eth{link}=tuntap,{self._get_port(link)},02:00:00:00:0{link}:{self.number:02x}")
        self.syslog.write_text("")
        self._console_start = len(read_if_there(self.console))
        process = kernel.start_kernel([*wrapper, *kernel.build_command(self.number, arguments)], self.console)
        return process, process.pid

    def _kill(self, process: subprocess.Popen[bytes], pid: int) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(pid, signal.SIGKILL)
        process.wait()
        with contextlib.suppress(ChildProcessError):  # the guest's processes fall to the first one of the run
            while True:
                os.waitpid(-pid, 0)

    def _find_end(self, process: subprocess.Popen[bytes]) -> str | None:
        has_exited = process.poll() is not None
        console = read_if_there(self.console)[self._console_start :]
        return kernel.find_end(console) or (f"has died: {console[-200:].strip()}" if has_exited else None)

    def _execute(self, pid: int, command: str) -> subprocess.CompletedProcess[str]:
        return agent.run_command(self.mailbox, command, lambda: self.pid == pid)

    def _get_port(self, link: int) -> str:
        return f"p{self.number}-{link}"

    def _switch_port(self, link: int, *, plugged: bool) -> None:
        network.run_ip(f"link set {self._get_port(link)} {f'master br{link}' if plugged else 'nomaster'}")
