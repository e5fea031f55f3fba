"""Keeps enough of a moment to rebuild its bundle from the last one: the lengths of the logs, and the other files."""

import shutil
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from tools.lab import collectors
from tools.lab.cluster import Cluster
from tools.lab.guest.bundle import CONTENT
from tools.lab.guest.node import Guest
from tools.lab.machine import LabError, call
from tools.lab.node import Node, wait_until

HISTORY = "root/.bash_history"
CIBS = "var/lib/pacemaker/cib"


def list_further_paths(cluster: Cluster) -> list[str]:
    """Return what a trial's tar has besides the usual. Of a container's /etc, that is only what has changed."""
    return [HISTORY] if cluster.setup.kind == "guest" else ["etc", HISTORY]


def keep_moment(cluster: Cluster, folder: Path | None = None) -> dict[str, Any]:
    """Return the time and the length of each file that only grows; with a folder, copy the settings and CIBs there."""
    sizes = {f"{node.name}/{name}": size for node in cluster.nodes for name, size in measure_logs(node).items()}
    moment = {"at": time.time(), "sizes": sizes}
    if folder:
        for node in cluster.nodes:
            (folder / node.name).mkdir(parents=True, exist_ok=True)
            copy_settings(node, folder / node.name)
    return moment


def measure_logs(node: Node) -> dict[str, int]:
    """Return the lengths of the text logs and of root's history."""
    if isinstance(node, Guest):
        listed = run_when_on(node, f"find /var/log /{HISTORY} -name journal -prune -o -type f -printf '%s %p\\n'")
        return {path: int(size) for size, _, path in (line.partition(" /") for line in listed.splitlines())}
    sizes = {}
    for path in (*node.upper.glob("var/log/**/*"), node.upper / HISTORY):
        with suppress(OSError):  # it went meanwhile
            if path.is_file() and "journal" not in path.parts:
                sizes[str(path.relative_to(node.upper))] = path.stat().st_size
    return sizes


def copy_settings(node: Node, folder: Path) -> None:
    """Copy the files of a bundle that are no logs."""
    if isinstance(node, Guest):
        paths = " ".join([CIBS, *(path for path in CONTENT["paths"] if not path.startswith("var/"))])
        run_when_on(
            node, f"tar -cf /run/pdu/guests/{node.name}/moment.tar -b 512 --ignore-failed-read -C / {paths} || :"
        )
        call("tar", "-xf", node.mailbox / "moment.tar", "--exclude=authkey", "-C", folder)
        return
    for part in ("etc", CIBS):
        with suppress(shutil.Error):  # a file went meanwhile
            shutil.copytree(node.upper / part, folder / part, symlinks=True, ignore=collectors.list_left_out)


def run_when_on(guest: Guest, command: str) -> str:
    """Run a command in a guest, or in its next boot if it is just being fenced."""
    with suppress(LabError):
        return guest.run(command)
    wait_until(lambda: guest.pid, 60)
    return guest.run(command)
