"""A running cluster with fencing, a shared disk, a gateway and clients."""

import time
from collections.abc import Sequence
from pathlib import Path
from typing import Literal

from tools.lab import collectors, network, workstation
from tools.lab.client import Client, Outage
from tools.lab.container import Container
from tools.lab.journal import Journal
from tools.lab.machine import LabError, call
from tools.lab.node import Node, wait_until
from tools.lab.playbooks import Task
from tools.lab.power import PowerSwitch
from tools.lab.setup import Setup, install_files
from tools.lab.site.player import SiteLife
from tools.lab.systems import get_system

FIRST_NODE_NUMBER = 11


class Cluster:
    """What a scenario drives. It is made inside the namespaces of a run, and ends with them."""

    node_class: type[Node] = Container
    join_s = 120  # the longest wait for the new cluster, and for its services

    def __init__(self, setup: Setup, work: Path, cgroup: Path, out: Path) -> None:
        self.setup = setup
        self.journal = Journal()
        self.bundles: list[Path] = []
        self.outages: list[Outage] = []  # up to the collection of the bundle
        self.status = ""  # crm_mon's, at that time
        machines = [
            self.node_class(name, number, setup.get_suite(name), work, cgroup, self.journal)
            for number, name in enumerate((*setup.nodes, *setup.hosts), FIRST_NODE_NUMBER)
        ]
        self.nodes, self.hosts = machines[: len(setup.nodes)], machines[len(setup.nodes) :]
        self.remote_nodes: list[Node] = []  # the hosts that run Pacemaker Remote
        self.power_switch = PowerSwitch(work / "pdu", machines, self.journal)
        self.clients: dict[str, Client] = {}
        self._work, self._out, self._began = work, out, time.time()
        self._site: SiteLife | None = None
        self._equip(cgroup)

    def _equip(self, cgroup: Path) -> None:
        """Make what surrounds the nodes, and give them their files."""
        setup, work = self.setup, self._work
        (work / "san").mkdir()
        call("mount", "-t", "tmpfs", "-o", f"size={setup.disk_mb}m,mode=755", "san", work / "san")
        network.create_bridges()
        newest = setup.list_suites()[-1]  # an old Ansible does not run on a newer Python
        machine = Container(workstation.NAME, workstation.ADMIN_NUMBER, newest, work, cgroup, self.journal)
        install_files(setup, self.nodes, [*self.hosts, machine], work)
        self._workstation = workstation.Workstation(machine, self.journal)
        seed = setup.site_seed
        self._site = None if seed is None else SiteLife(seed, self.nodes, self._workstation, self.journal)

    def add_volume(self, name: str, size_mb: int) -> None:
        """Make /mnt/san/NAME a disk with a size of its own, before the first boot."""
        (self._work / "san" / name).mkdir()
        call("mount", "-t", "tmpfs", "-o", f"size={size_mb}m,mode=755", name, self._work / "san" / name)

    def start(self) -> None:
        """Boot all machines, and wait until the nodes have formed the cluster."""
        for node in (*self.hosts, *self.nodes):
            node.power_on()
        for node in self.nodes:
            if not node.wait_until_joined(self.join_s):
                raise LabError(f"{node.name} has not joined the new cluster.")
        self.start_site()

    def start_site(self) -> None:
        """Start the everyday activity of the site, if the cluster has a site seed."""
        if self._site:
            self._site.start(self.setup.site_streams)

    def get_running_node(self) -> Node:
        if running := [node for node in self.nodes if node.pid]:
            return running[0]
        raise LabError("All nodes are off.")

    def configure(self, *lines: str, stickiness: int = 100) -> None:
        """Load resources and constraints in crmsh's syntax, and wait until they run."""
        node = self.get_running_node()
        node.write("/root/cluster.crm", "\n".join([f"rsc_defaults resource-stickiness={stickiness}", *lines]) + "\n")
        node.run("crm -F configure load update /root/cluster.crm")
        self.journal.add(node.name, "the cluster is configured")
        self.wait_until_idle()

    def type_as_root(self, node: Node, *commands: str) -> None:
        """Have root log in through ssh and type commands, which may fail. Only bash's history keeps them."""
        self._workstation.type_as_root(node, commands)

    def run_playbook(
        self, *tasks: Task, on: Sequence[Node] | None = None, user: Literal["root", "ops"] = "root"
    ) -> None:
        """Have Ansible run tasks, which must succeed, on all nodes or on some. As `ops` it works through sudo."""
        self._workstation.run_playbook(self.nodes if on is None else on, tasks, user)

    def wait_until_idle(self, then_s: float = 0, longest_s: int = 120) -> None:
        """Wait until the cluster has nothing left to do, and some seconds more."""
        time.sleep(2)
        self.get_running_node().try_run(f"timeout {longest_s} crm_resource --wait")
        time.sleep(then_s)

    def wait_until_at_rest(self, longest_s: int) -> None:
        """Wait until the controllers of all nodes that are on have joined and are idle."""
        for _ in range(2):  # the controller also rests for a moment between two transitions
            time.sleep(3)
            if not wait_until(lambda: all(one.is_joined() for one in self.nodes if one.pid), longest_s, every_s=1):
                break

    def watch(self, service: str, number: int, port: int) -> None:
        """Have a client use the resource `service` at 10.20.0.NUMBER, and wait until it answers."""
        self.add_client(Client(service, network.get_address(number), port, self.journal))

    def add_client(self, client: Client) -> None:
        """Record the outages of a client, and wait until it is served."""
        self.clients[client.service] = client
        if not self.wait_until_up(client.service, self.join_s):
            raise LabError(f"{client.service} never answered.")

    def wait_until_up(self, service: str, longest_s: float = 120) -> bool:
        return wait_until(lambda: self.clients[service].is_up, longest_s)

    def wait_until_down(self, service: str, longest_s: float = 120) -> bool:
        return wait_until(lambda: not self.clients[service].is_up, longest_s)

    def set_gateway(self, *, answers: bool) -> None:
        network.set_gateway(answers=answers)
        self.journal.add(None, f"the gateway {'answers' if answers else 'stops answering'}")

    def collect(self, tool: collectors.Collector = "tar", on: Node | None = None, also: Sequence[str] = ()) -> None:
        """Make the bundle. `also` are further files or folders for "tar", of which it takes what the run changed.

        With `Setup.logs_like`, the collector of that system replaces `tool`.
        """
        sos_plugins = self.setup.sos_plugins
        if self.setup.logs_like:
            system = get_system(self.setup.logs_like)
            tool, sos_plugins = system.collector, [*sos_plugins, *system.sos_plugins]
        if self._site:
            self._site.stop()
        node, name = on or self.get_running_node(), self.setup.name
        self.status = node.try_run("timeout 20 crm_mon -1rfA").stdout
        self.outages = [outage for client in self.clients.values() for outage in client.outages]
        self.journal.add(node.name, f"the bundle is collected with {tool}")
        if tool == "tar":
            self.bundles = self.pack_logs(f"{name}-logs", also)
        elif tool == "sos":
            self.bundles = collectors.run_sos(self.nodes, self._out, sos_plugins)
        elif tool == "supportconfig":
            self.bundles = collectors.run_supportconfig(self.nodes, self._out)
        else:
            since = self._began - 60
            self.bundles = collectors.run_report(tool, node, self.nodes, f"{name}-report", since, self._out)

    def collect_before(self) -> None:
        """Keep the logs so far as NAME-before.tar.xz, to see what `pcmklog check` foresees."""
        self.journal.add(None, "a bundle is collected before the fault")
        self.pack_logs(f"{self.setup.name}-before", ())

    def pack_logs(self, name: str, also: Sequence[str]) -> list[Path]:
        """Pack the logs so far as NAME.tar.xz, while everything goes on."""
        return collectors.pack_folders([*self.nodes, *self.remote_nodes], name, also, self._work, self._out)
