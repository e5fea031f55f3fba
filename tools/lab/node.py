"""One machine of the lab: its disk, its power, its cables, and commands in it."""

import os
import shlex
import stat
import subprocess
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from pathlib import Path

from tools.lab import network
from tools.lab.journal import Journal
from tools.lab.machine import LabError

COMMAND_TIMEOUT_S = 300
SUDO = "setpriv --reuid ops --regid users --clear-groups sudo"
SWITCHED_OFF = "has switched itself off"
REBOOTED = "has ended, to reboot"


def wait_until(condition: Callable[[], object], longest_s: float, every_s: float = 0.2) -> bool:
    """Wait for a condition, and tell whether it came."""
    end = time.monotonic() + longest_s
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(every_s)
    return True


class Node(ABC):
    """What containers and guests have in common."""

    links: Sequence[int] = network.LINKS

    def __init__(self, name: str, number: int, suite: str, work: Path, cgroup: Path, journal: Journal) -> None:
        self.name = name
        self.hostname = name  # differs once the node is renamed; its outlet keeps the name
        self.number = number
        self.suite = suite
        self.address = network.get_address(number)
        self.boot_s: float | None = 20  # from a reset to the next boot; None: it stays off
        self.boots = 0
        self.ends: list[tuple[float, str]] = []  # when and why each boot ended
        self.pid: int | None = None  # of its systemd, or of its kernel
        self.folder = work / "nodes" / name
        self.upper = self.folder / "upper"  # the files that lie over the tree
        self.cgroup = cgroup / name
        self._journal = journal
        self._unplugged: set[int] = set()
        self._process: subprocess.Popen[bytes] | None = None
        self._power = threading.RLock()
        self._next_boot: threading.Timer | None = None
        self.upper.mkdir(parents=True)
        (self.folder / "base").symlink_to(self.tree)

    @property
    @abstractmethod
    def tree(self) -> Path:
        """The Debian tree that the node begins with."""

    @abstractmethod
    def _boot(self, wrapper: Sequence[str]) -> tuple[subprocess.Popen[bytes], int]:
        """Start the machine through a wrapping command, and return that process and the machine's pid."""

    @abstractmethod
    def _kill(self, process: subprocess.Popen[bytes], pid: int) -> None:
        """End what `_boot` has started."""

    @abstractmethod
    def _find_end(self, process: subprocess.Popen[bytes]) -> str | None:
        """Return how the machine has ended by itself, if it has."""

    @abstractmethod
    def _execute(self, pid: int, command: str) -> subprocess.CompletedProcess[str]:
        """Run a shell command in the running machine."""

    @abstractmethod
    def _switch_port(self, link: int, *, plugged: bool) -> None:
        """Let the traffic of an interface pass, or stop it."""

    @abstractmethod
    def is_joined(self) -> bool:
        """Tell whether the node's controller has joined a cluster."""

    def install(self, path: str, text: str, mode: int = 0o644) -> None:
        """Put a file on the disk before the first boot. It belongs to the owner of its folder."""
        target = self._make_parents(path)
        target.write_text(text)
        target.chmod(mode)
        os.chown(target, target.parent.stat().st_uid, target.parent.stat().st_gid)

    def extend(self, path: str, text: str) -> None:
        """Append to a file of the tree before the first boot. It keeps its owner and mode."""
        source, target = self.folder / "base" / path.lstrip("/"), self._make_parents(path)
        target.write_text(source.read_text() + text)
        os.chown(target, source.stat().st_uid, source.stat().st_gid)
        target.chmod(stat.S_IMODE(source.stat().st_mode))

    def install_link(self, path: str, target: str) -> None:
        """Put a symbolic link on the disk before the first boot."""
        link = self._make_parents(path)
        link.unlink(missing_ok=True)
        link.symlink_to(target)

    def enable(self, unit: str, by: str = "multi-user.target.wants") -> None:
        """Enable a unit, named with its suffix, before the first boot."""
        folder = "etc" if (self.upper / "etc/systemd/system" / unit).exists() else "lib"
        self.install_link(f"/etc/systemd/system/{by}/{unit}", f"/{folder}/systemd/system/{unit}")

    def uninstall(self, path: str) -> None:
        """Hide a file of the tree before the first boot."""
        os.mknod(self._make_parents(path), stat.S_IFCHR, 0)  # overlayfs's whiteout

    def _make_parents(self, path: str) -> Path:
        relative = Path(path).relative_to("/")
        for parent in reversed(relative.parents):
            below, above = self.folder / "base" / parent, self.upper / parent
            above.mkdir(exist_ok=True)
            if below.is_dir():  # the upper folder decides owner and mode
                os.chown(above, below.stat().st_uid, below.stat().st_gid)
                above.chmod(stat.S_IMODE(below.stat().st_mode))
        return self.upper / relative

    def try_run(self, command: str) -> subprocess.CompletedProcess[str]:
        """Run a shell command as root, which leaves no trace in the logs, and return its result."""
        if self.pid is None:
            raise LabError(f"{self.name} is off, so it cannot run `{command}`.")
        return self._execute(self.pid, command)

    def run(self, command: str) -> str:
        """Run a step of the set-up, which must succeed, and return its output."""
        done = self.try_run("set -e; " + command)
        if done.returncode:
            raise LabError(f"{self.name}: `{command}` ended with status {done.returncode}: {done.stdout[-800:]}")
        return done.stdout

    def write(self, path: str, text: str, *, append: bool = False, executable: bool = False) -> None:
        """Write a file of a running node, and make its folder."""
        folder, file = shlex.quote(str(Path(path).parent)), shlex.quote(path)
        written = f"mkdir -p {folder}; printf %s {shlex.quote(text)} {'>>' if append else '>'} {file}"
        self.run(f"{written}; chmod +x {file}" if executable else written)

    def sudo(self, command: str) -> subprocess.CompletedProcess[str]:
        """Run one command as the operator types it: sudo logs it. It may fail."""
        self._journal.add(self.name, f"sudo {command}")
        done = self.try_run(f"cd ~ops; {SUDO} {command}")
        if done.returncode:
            self._journal.add(self.name, f"status {done.returncode}: {done.stdout.strip()[:400]}")
        return done

    def power_on(self) -> None:
        """Boot, unless the node is on. Return when commands can be given."""
        with self._power:
            self._cancel_boot()
            if self.pid is not None:
                return
            self.cgroup.mkdir(parents=True, exist_ok=True)
            join_cgroup = ["sh", "-c", 'echo $$ > "$0"/cgroup.procs && exec "$@"', str(self.cgroup)]
            self._process, self.pid = self._boot(join_cgroup)
            (self.folder / "pid").write_text(str(self.pid))
            self.boots += 1
            self._journal.add(self.name, "boots")

    def cut_power(self, why: str = "loses its power") -> None:
        """End the node at once. It stays off."""
        with self._power:
            self._cancel_boot()
            if self.pid is None or self._process is None:
                return
            pid, self.pid = self.pid, None
            self._journal.add(self.name, why)
            self.ends.append((time.time(), why))
            self._kill(self._process, pid)
            (self.folder / "pid").unlink()

    def reset(self, why: str = "is reset") -> None:
        """End the node at once. It boots after `boot_s`."""
        with self._power:
            self.cut_power(why)
            if self.boot_s is not None:
                self._next_boot = threading.Timer(self.boot_s, self.power_on)
                self._next_boot.daemon = True
                self._next_boot.start()

    def change_suite(self, suite: str) -> None:
        """Switch a container off, and put the programs of another suite under its own files."""
        self.cut_power()
        self.suite = suite
        for program in self.upper.glob("usr/lib*/pacemaker/pacemaker-*"):  # a chmod has copied it up from the tree
            program.unlink()
        (self.folder / "base").unlink()
        (self.folder / "base").symlink_to(self.tree)
        self._journal.add(self.name, f"has the programs of {suite}")

    def pause(self, seconds: float) -> None:
        """Stop the whole machine for a time, as a hypervisor does. Its clock goes on."""
        freezer = self.cgroup / "cgroup.freeze"
        self._journal.add(self.name, "is paused")
        freezer.write_text("1")
        try:
            wait_until(lambda: self.pid is None, seconds)
        finally:
            freezer.write_text("0")
        self._journal.add(self.name, "is no longer paused")

    @property
    def is_about_to_boot(self) -> bool:
        return bool(self._next_boot and self._next_boot.is_alive())

    def _cancel_boot(self) -> None:
        if self._next_boot:
            self._next_boot.cancel()

    def follow_shutdown(self) -> None:
        """If the node has ended by itself, switch it off or boot it anew."""
        if not self._power.acquire(blocking=False):
            return
        try:
            if self.pid is None or self._process is None:
                return
            end = self._find_end(self._process)
            if end == SWITCHED_OFF:
                self.cut_power(end)
            elif end:
                self.reset(end)
        finally:
            self._power.release()

    def reboot(self, *, wait: bool = True) -> None:
        """Have the operator reboot the node, and wait until it has joined again."""
        boots = self.boots
        self.sudo("systemctl reboot")
        if wait and wait_until(lambda: self.boots > boots, 240):
            self.wait_until_joined()

    def power_off(self) -> None:
        """Have the operator shut the node down, and wait until it is off."""
        self.sudo("systemctl poweroff")
        wait_until(lambda: self.pid is None, 240)

    def wait_until_joined(self, longest_s: float = 120) -> bool:
        return wait_until(self.is_joined, longest_s, every_s=3)

    def unplug(self, link: int = 0) -> None:
        """Pull the cable of an interface. It stays out across boots."""
        self._unplugged.add(link)
        self._set_cable(link)

    def plug(self, link: int = 0) -> None:
        self._unplugged.discard(link)
        self._set_cable(link)

    def _set_cable(self, link: int) -> None:
        plugged = link not in self._unplugged
        with self._power:
            if self.pid is not None:
                self._switch_port(link, plugged=plugged)
        self._journal.add(self.name, f"the cable of eth{link} is {'in' if plugged else 'out'}")
