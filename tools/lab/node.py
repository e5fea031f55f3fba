"""One machine of the lab: its disk, its power, its cables, and commands in it."""

import os
import shlex
import signal
import stat
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path

from tools.lab import network
from tools.lab.journal import Journal
from tools.lab.machine import FILES, PATH, LabError, list_children, read_if_there
from tools.lab.trees import get_tree

# The clock, the modules and the hardware are the machine's.
CONFINE = ("setpriv", "--bounding-set=-sys_time,-sys_module,-sys_rawio,-syslog,-wake_alarm")
ENVIRONMENT = (f"PATH={PATH}", "HOME=/root", "LANG=C.UTF-8", "TERM=dumb", "USER=root", "LOGNAME=root")
NEW_NAMESPACES = ("--mount", "--uts", "--ipc", "--pid", "--cgroup")
COMMAND_TIMEOUT_S = 300


def wait_until(condition: Callable[[], object], longest_s: float, every_s: float = 0.2) -> bool:
    """Wait for a condition, and tell whether it came."""
    end = time.monotonic() + longest_s
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(every_s)
    return True


def is_ready(pid: int) -> bool:
    """Tell whether the first process of a node has become a systemd that takes commands."""
    process = Path(f"/proc/{pid}")
    return read_if_there(process / "comm") == "systemd\n" and (process / "root/run/systemd/private").exists()


def build_entry(pid: int | str, command: str) -> list[str]:
    """Return the command line that runs a shell command in the node whose systemd has that pid."""
    inside = [*CONFINE, "env", "-i", *ENVIRONMENT, "bash", "-c", command]
    return ["nsenter", "--target", str(pid), "--all", "--root", "--wd", *inside]


class Node:
    """Namespaces with systemd, over an overlay of the tree of a suite."""

    def __init__(self, name: str, number: int, suite: str, work: Path, cgroup: Path, journal: Journal) -> None:
        self.name = name
        self.number = number
        self.suite = suite
        self.address = network.get_address(number)
        self.boot_s: float | None = 20  # from a reset to the next boot; None: it stays off
        self.boots = 0
        self.pid: int | None = None  # of its systemd
        self.folder = work / "nodes" / name
        self.upper = self.folder / "upper"  # all files that differ from the tree
        self.cgroup = cgroup / name
        self._journal = journal
        self._unplugged: set[int] = set()
        self._process: subprocess.Popen[bytes] | None = None
        self._power = threading.RLock()
        self._next_boot: threading.Timer | None = None
        for part in ("upper", "work", "root"):
            (self.folder / part).mkdir(parents=True)
        (self.folder / "base").symlink_to(get_tree(suite))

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
        try:
            return subprocess.run(
                build_entry(self.pid, command),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                errors="replace",
                timeout=COMMAND_TIMEOUT_S,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise LabError(f"{self.name}: `{command}` did not end within {COMMAND_TIMEOUT_S} s.") from None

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
        done = self.try_run(f"cd ~ops; setpriv --reuid ops --regid users --clear-groups sudo {command}")
        if done.returncode:
            self._journal.add(self.name, f"status {done.returncode}: {done.stdout.strip()[:400]}")
        return done

    def power_on(self) -> None:
        """Boot, unless the node is on. Return when commands can be run."""
        with self._power:
            self._cancel_boot()
            if self.pid is not None:
                return
            network.connect_node(self.name, self.number, self._unplugged)
            self.cgroup.mkdir(parents=True, exist_ok=True)
            join_cgroup = ["sh", "-c", 'echo $$ > "$0"/cgroup.procs && exec "$@"', str(self.cgroup)]
            isolate = ["nsenter", f"--net=/run/netns/{self.name}", "unshare", "--fork", *NEW_NAMESPACES]
            boot = [str(FILES / "boot.sh"), self.name, *CONFINE, "env", "-i", "container=lxc", f"PATH={PATH}"]
            log = self.folder / "boot.log"
            with log.open("w") as errors:
                command = [*join_cgroup, *isolate, *boot]
                process = subprocess.Popen(command, cwd=self.folder, env={"PATH": PATH}, stderr=errors)
            if not wait_until(lambda: any(map(is_ready, list_children(process.pid))), 60):
                raise LabError(f"{self.name} does not boot: {log.read_text().strip()}")
            self._process, (self.pid,) = process, list_children(process.pid)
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
            if pid in list_children(self._process.pid):
                os.kill(pid, signal.SIGKILL)
            self._process.wait()
            (self.folder / "pid").unlink()
            network.disconnect_node(self.name, self.number)

    def reset(self, why: str = "is reset") -> None:
        """End the node at once. It boots after `boot_s`."""
        with self._power:
            self.cut_power(why)
            if self.boot_s is not None:
                self._next_boot = threading.Timer(self.boot_s, self.power_on)
                self._next_boot.daemon = True
                self._next_boot.start()

    def _cancel_boot(self) -> None:
        if self._next_boot:
            self._next_boot.cancel()

    def follow_shutdown(self) -> None:
        """If systemd has ended, do what it asked for: in a pid namespace, a reboot is SIGHUP and a power-off SIGINT."""
        if not self._power.acquire(blocking=False):
            return
        try:
            if self.pid is None or self._process is None or self._process.poll() is None:
                return
            if self._process.returncode == -signal.SIGINT:
                self.cut_power("has switched itself off")
            else:
                self.reset("has ended, to reboot")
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

    def is_joined(self) -> bool:
        """Tell whether the node's controller has joined a cluster."""
        try:
            state = self.try_run(f"timeout 8 crmadmin --status {self.name}").stdout
        except LabError:
            return False
        return "S_IDLE" in state or "S_NOT_DC" in state

    def wait_until_joined(self, longest_s: float = 120) -> bool:
        return wait_until(self.is_joined, longest_s, every_s=3)

    def unplug(self, link: int = 0) -> None:
        """Pull the cable of eth0 or eth1. It stays out across boots."""
        self._unplugged.add(link)
        self._set_cable(link)

    def plug(self, link: int = 0) -> None:
        self._unplugged.discard(link)
        self._set_cable(link)

    def _set_cable(self, link: int) -> None:
        plugged = link not in self._unplugged
        with self._power:
            if self.pid is not None:
                network.set_cable(self.number, link, plugged=plugged)
        self._journal.add(self.name, f"the cable of eth{link} is {'in' if plugged else 'out'}")
