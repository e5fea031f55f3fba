"""A node that shares the kernel of the machine."""

import os
import re
import signal
import subprocess
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from tools.lab import network
from tools.lab.machine import FILES, PATH, LabError, list_children, read_if_there
from tools.lab.node import COMMAND_TIMEOUT_S, REBOOTED, SWITCHED_OFF, Node, wait_until
from tools.lab.trees import get_tree

# The clock, the modules and the hardware are the machine's.
CONFINE = ("setpriv", "--bounding-set=-sys_time,-sys_module,-sys_rawio,-syslog,-wake_alarm")
ENVIRONMENT = (f"PATH={PATH}", "HOME=/root", "LANG=C.UTF-8", "TERM=dumb", "USER=root", "LOGNAME=root")
NEW_NAMESPACES = ("--mount", "--uts", "--ipc", "--pid", "--cgroup")


def is_ready(pid: int) -> bool:
    """Tell whether the first process of a node has become a systemd that takes commands."""
    process = Path(f"/proc/{pid}")
    return read_if_there(process / "comm") == "systemd\n" and (process / "root/run/systemd/private").exists()


def build_entry(pid: int | str, command: str) -> list[str]:
    """Return the command line that runs a shell command in the node whose systemd has that pid."""
    inside = [*CONFINE, "env", "-i", *ENVIRONMENT, "bash", "-c", command]
    return ["nsenter", "--target", str(pid), "--all", "--root", "--wd", *inside]


class Container(Node):
    """Namespaces with systemd, over an overlay of the tree of a suite."""

    @property
    def tree(self) -> Path:
        return get_tree(self.suite)

    def _boot(self, wrapper: Sequence[str]) -> tuple[subprocess.Popen[bytes], int]:
        for part in ("work", "root"):
            (self.folder / part).mkdir(exist_ok=True)
        network.connect_node(self.name, self.number, self._unplugged)
        isolate = ["nsenter", f"--net=/run/netns/{self.name}", "unshare", "--fork", *NEW_NAMESPACES]
        boot = [str(FILES / "boot.sh"), self.name, *CONFINE, "env", "-i", "container=lxc", f"PATH={PATH}"]
        log = self.folder / "boot.log"
        with log.open("w") as errors:
            process = subprocess.Popen([*wrapper, *isolate, *boot], cwd=self.folder, env={"PATH": PATH}, stderr=errors)
        if not wait_until(lambda: any(map(is_ready, list_children(process.pid))), 60):
            raise LabError(f"{self.name} does not boot: {log.read_text().strip()}")
        (pid,) = list_children(process.pid)
        return process, pid

    def _kill(self, process: subprocess.Popen[bytes], pid: int) -> None:
        if pid in list_children(process.pid):
            os.kill(pid, signal.SIGKILL)
        while not wait_until(lambda: process.poll() is not None, 5):
            _reap_orphans()
        network.disconnect_node(self.name, self.number)

    def _find_end(self, process: subprocess.Popen[bytes]) -> str | None:
        """In a pid namespace, a reboot is SIGHUP and a power-off SIGINT."""
        if process.poll() is None:
            _reap_orphans()
            return None
        return SWITCHED_OFF if process.returncode == -signal.SIGINT else REBOOTED

    def _execute(self, pid: int, command: str) -> subprocess.CompletedProcess[str]:
        try:
            return subprocess.run(
                build_entry(pid, command),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                errors="replace",
                timeout=COMMAND_TIMEOUT_S,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise LabError(f"{self.name}: `{command}` did not end within {COMMAND_TIMEOUT_S} s.") from None

    def _switch_port(self, link: int, *, plugged: bool) -> None:
        network.set_cable(self.number, link, plugged=plugged)

    def is_joined(self) -> bool:
        try:
            state = self.try_run(f"timeout 8 crmadmin --status {self.hostname}").stdout
        except LabError:
            return False
        return "S_IDLE" in state or "S_NOT_DC" in state


def _reap_orphans() -> None:
    """Collect the commands of nodes whose nsenter is gone; as zombies they keep their namespace from ending."""
    for child in list_children(os.getpid()):
        if re.search(r"(?m)^NSpid:\s+\d+\s+\d+", read_if_there(Path(f"/proc/{child}/status"))):
            with suppress(ChildProcessError):
                os.waitpid(child, os.WNOHANG)
