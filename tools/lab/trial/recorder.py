"""Watches the nodes through /proc, and asks Corosync for its members. It reads no log and leaves no line."""

import re
import threading
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from tools.lab import network
from tools.lab.cluster import Cluster
from tools.lab.guest.node import Guest
from tools.lab.machine import FILES, LabError, read_if_there
from tools.lab.node import Node
from tools.lab.trial.databases.copies import Copies
from tools.lab.trial.plan import Service

INTERVAL_S = 0.7
DAEMONS = ("corosync", "pacemakerd")
CHILDREN = tuple(f"pacemaker-{name}" for name in ("attrd", "based", "controld", "execd", "fenced", "schedulerd"))
COMM_LENGTH = 15  # where the kernel cuts the name of a process
NAMES = {name[:COMM_LENGTH]: name for name in (*DAEMONS, *CHILDREN)}
PROCESS = re.compile(r"(?m)^(\d+) \((.*)\) ([^Z]) (\d+)")
LISTENER = re.compile(r" 0+:(\w{4}) 0+:0000 0A")  # on all addresses
PROBE_UNIT = """\
[Unit]
Description=Guest statistics
DefaultDependencies=no
After=guest-agent.service

[Service]
ExecStart=/usr/sbin/guest-probe /run/pdu/guests/%H/proc
"""


def install_probe(guest: Guest) -> None:
    """Have a guest hand out its /proc, which cannot be seen from outside."""
    guest.install("/usr/sbin/guest-probe", (FILES / "guest/guest-probe").read_text(), 0o755)
    guest.install("/usr/lib/systemd/system/guest-probe.service", PROBE_UNIT)
    guest.enable("guest-probe.service")


def read_proc(node: Node) -> str:
    """Return the sockets and addresses of a node, and the `stat` of the cluster's processes."""
    if isinstance(node, Guest):
        return read_if_there(node.mailbox / "proc")
    names = [f"{node.pid}/net/{name}" for name in ("tcp", "tcp6", "fib_trie")]
    for unit in ("corosync", "pacemaker"):
        pids = read_if_there(node.cgroup / f"system.slice/{unit}.service/cgroup.procs").split()
        names += [f"{pid}/stat" for pid in pids]
    return "".join(read_if_there(Path("/proc", name)) for name in names)


def parse_proc(text: str, services: Sequence[Service]) -> dict[str, Any]:
    """Return the daemons and resources that the text of `read_proc` shows."""
    found = {pid: (NAMES[name], state, parent) for pid, name, state, parent in PROCESS.findall(text) if name in NAMES}
    # Between fork and exec, an agent has the name of the daemon that runs it.
    own = {name: (pid, state) for pid, (name, state, parent) in found.items() if name not in found.get(parent, ())}
    ports, words = {int(port, 16) for port in LISTENER.findall(text)}, set(text.split())
    return {
        "daemons": [name for name in DAEMONS if name in own],
        "children": {name: int(own[name][0]) for name in CHILDREN if name in own},
        "stopped": sorted(name for name, (_, state) in own.items() if state == "T"),
        "runs": [one.resource for one in services if one.port in ports]
        + [f"{one.group}-ip" for one in services if network.get_address(one.number) in words],
    }


class Recorder:
    """Keeps each state of the nodes that differs from the one before. A node that is off has None."""

    def __init__(
        self, cluster: Cluster, services: Sequence[Service], copies: Copies | None = None, slowness: float = 1
    ) -> None:
        self.copies = copies  # of a replicated database
        self.states: list[dict[str, Any]] = []
        self.now: dict[str, Any] = {}
        self._cluster, self._services = cluster, services
        self._slowness = slowness  # stretches the pauses, which saves CPU
        self._members: dict[str, list[str]] = {}
        for node in cluster.nodes:
            threading.Thread(target=self._ask_members, args=[node], daemon=True).start()
        threading.Thread(target=self._watch, daemon=True).start()

    def find_host(self, service: Service) -> Node | None:
        """Return the node on which a server listens; of a database, the primary."""
        hosts = [name for name, state in self.now.items() if state and service.resource in state["runs"]]
        return next((node for node in self._cluster.nodes if node.name in hosts), None)

    def get_role(self, node: Node) -> str | None:
        """Return the role of a node's copy of the database, if it runs."""
        return (self.now.get(node.name) or {}).get("role")

    def has_all_daemons(self, node: Node) -> bool:
        state = self.now.get(node.name)
        return bool(state and not state["stopped"] and len(state["daemons"]) + len(state["children"]) == len(NAMES))

    def is_whole(self) -> bool:
        """Tell whether all nodes are members with all daemons, all clients are served, and all copies are in sync."""
        nodes, clients = self._cluster.nodes, self._cluster.clients.values()
        joined = all(self.has_all_daemons(one) and len(self._members.get(one.name, ())) == len(nodes) for one in nodes)
        is_in_sync = not self.copies or {*map(self.get_role, nodes)} == {"primary", "in sync"}
        return joined and is_in_sync and all(client.is_up for client in clients)

    def _ask_members(self, node: Node) -> None:
        while True:
            answer = []
            with suppress(LabError):  # the node has gone
                if "corosync" in (self.now.get(node.name) or {}).get("daemons", ()):
                    answer = node.try_run("exec timeout 5 corosync-quorumtool -l").stdout.split()
            self._members[node.name] = [one.name for one in self._cluster.nodes if {one.name, one.hostname} & {*answer}]
            time.sleep(7 if answer and isinstance(node, Guest) else 2 * self._slowness)

    def _inspect(self, node: Node) -> dict[str, Any] | None:
        if node.pid is None:
            if isinstance(node, Guest):
                (node.mailbox / "proc").unlink(missing_ok=True)
            if self.copies:
                self.copies.forget_role(node)
            return None
        seen = parse_proc(proc := read_proc(node), self._services)
        if self.copies:
            self.copies.add_role(node, seen, proc)
        return {
            "boot": node.boots,
            "paused": read_if_there(node.cgroup / "cgroup.freeze") == "1\n",
            "members": (self._members.get(node.name) or None) if "corosync" in seen["daemons"] else None,
            **seen,
        }

    def _watch(self) -> None:
        while True:
            now = {node.name: self._inspect(node) for node in self._cluster.nodes}
            if now != self.now:
                self.now = now
                self.states.append({"at": round(time.time(), 1), "nodes": now})
            time.sleep(INTERVAL_S * self._slowness)
