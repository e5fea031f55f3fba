"""The cluster of a play: the store `orders` on beta, with its data on the shared disk, and `cache` on alpha."""

import time
from collections.abc import Callable, Container
from contextlib import suppress
from pathlib import Path
from xml.etree import ElementTree as ET

from tools.lab import network
from tools.lab.cluster import Cluster
from tools.lab.machine import LabError
from tools.lab.node import Node, wait_until
from tools.lab.runbooks.scenes import ARBITER, Scene
from tools.lab.setup import build_cib, build_corosync_conf, install_cib
from tools.lab.trial.databases.sessions import PASSWORD, USER, RedisSession, Session
from tools.lab.trial.databases.writer import Writer

STORE = (network.get_address(50), 6379)
LONGEST_S = 120
UNITS = {
    "orders": "Type=notify\nExecStartPre=/bin/cat /etc/orders.key\nExecStart=/usr/bin/redis-server /etc/orders.conf",
    "cache": "ExecStart=/usr/bin/memcached -u memcache -t 1",
    "vault": "ExecStart=/bin/sleep infinity",  # no resource; a fault can make another unit need it
    "squatter": f"ExecStart=/usr/bin/memcached -u memcache -t 1 -l 127.0.0.1 -p {STORE[1]}",
}
STORE_SETTINGS = f"""\
user {USER} on >{PASSWORD} ~* +@all
protected-mode no
supervised systemd
dir /mnt/san
appendonly yes
appendfsync always
"""
DEVICE = f"device {{\nmodel: net\nvotes: 1\nnet {{\nhost: {ARBITER}\nalgorithm: ffsplit\ntls: off\n}}\n}}"
# pcmklog spells its commands for the shell that was used last.
HABITS = {"pcs": "pcs property set batch-limit=20", "crmsh": "crm configure property batch-limit=20"}


class Stage:
    """A running cluster with its clients. After a boot, a node does not start the cluster by itself."""

    packages = "corosync corosync-qdevice crmsh pacemaker pcs systemd"
    longest_s = LONGEST_S

    def __init__(self, cluster: Cluster, scene: Scene) -> None:
        self.cluster = cluster
        self.machines = {node.name: node for node in (*cluster.nodes, *cluster.hosts)}
        self.alpha, self.beta = cluster.nodes[:2]
        self.repairs: list[Callable[[], object]] = []
        self.open_store: Callable[[], Session] = lambda: RedisSession(*STORE)
        self._start_services(scene)
        for node in cluster.nodes:
            node.boot_s = None  # until the reader begins, so that the bundle stays true
            node.run("rm -f /etc/systemd/system/multi-user.target.wants/{corosync*,pacemaker}.service")
        if scene.shell in HABITS:
            self.operate(self.alpha, HABITS[scene.shell])
        self.settle()

    def _start_services(self, scene: Scene) -> None:
        """Boot the nodes, and return when the clients are served."""
        cluster = self.cluster
        self._install_files(scene)
        self._install_cib(scene)
        cluster.start()
        self.alpha.run("crm_resource -r fence-pdu -p password -v any")  # the fencer ignored it while no node was known
        self.alpha.run("cibadmin --delete --xml-text '<cluster_property_set id=\"first-boot\"/>'")
        self.writer = Writer("orders", *STORE, cluster.journal, RedisSession)
        cluster.add_client(self.writer)
        cluster.watch("cache", 51, 11211)

    def _install_files(self, scene: Scene) -> None:
        cluster = self.cluster
        for node in cluster.nodes:
            node.install("/etc/orders.conf", STORE_SETTINGS)
            node.install("/etc/orders.key", "")
            for name, lines in UNITS.items():
                node.install(f"/etc/systemd/system/{name}.service", f"[Service]\n{lines}\n")
            if scene.has_device:
                settings = build_corosync_conf(cluster.setup, cluster.nodes).replace("two_node: 1", DEVICE)
                node.install("/etc/corosync/corosync.conf", settings)
                node.enable("corosync-qdevice.service")
        for host in cluster.hosts:
            host.install("/etc/default/corosync-qnetd", 'COROSYNC_QNETD_OPTIONS="-s off"\n')
            host.enable("corosync-qnetd.service")

    def _install_cib(self, scene: Scene) -> None:
        cib = ET.fromstring(build_cib(self.alpha.tree, self.cluster.setup.nodes))  # noqa: S314 (our own)
        text = (Path(__file__).parent / "cib.xml").read_text().replace("@FENCING@", str(scene.has_fencing).lower())
        for section in ET.fromstring(text):  # noqa: S314 (our own)
            next(cib.iter(section.tag)).extend(section)
        install_cib(self.cluster.nodes, self.alpha.tree, ET.tostring(cib, encoding="unicode"))

    def operate(self, node: Node, command: str) -> None:
        """Run a command of the operator, which must succeed."""
        if node.sudo(command).returncode:
            raise LabError(f"{node.name}: `{command}` has failed.")

    def wait_for(self, node: Node, check: str) -> None:
        """Wait until a shell command succeeds."""
        if not wait_until(lambda: not node.try_run(check).returncode, self.longest_s, every_s=1):
            raise LabError(f"{node.name}: `{check}` did not succeed within {self.longest_s} s.")

    def map_runs(self, unit: str) -> dict[str, str]:
        """Return the nodes on which a unit runs, each with systemd's id of that run."""
        runs = {}
        for node in self.cluster.nodes:
            with suppress(OSError):  # the node is off, or the unit does not run
                link = Path(f"/proc/{node.pid}/root/run/systemd/units/invocation:{unit}.service")
                runs[node.name] = link.readlink().name
        return runs

    def settle(self, but_for: Container[str] = ()) -> bool:
        """Wait until the controllers that run are at rest, and tell whether that came."""

        def is_at_rest() -> bool:
            members = self.map_runs("pacemaker").keys() & self.map_runs("corosync")
            return all(self.machines[name].is_joined() for name in members if name not in but_for)

        for _ in range(2):  # the controller also rests for a moment between two transitions
            time.sleep(1)
            if not wait_until(is_at_rest, LONGEST_S, every_s=2):
                return False
        return True

    def count_records(self) -> tuple[int, int | None]:
        """Stop the client, and return how many records were acknowledged, and how many the store lacks."""
        self.writer.stop()
        ledger = self.writer.ledger
        newest = ledger.find_newest(time.time() + 1)
        acknowledged = sum(run.records for run in ledger.list_losses((), newest))
        try:
            held = self.open_store().list_records()
        except OSError:
            return acknowledged, None
        return acknowledged, sum(loss.records for loss in ledger.list_losses(held, newest))

    def read_releases(self) -> dict[str, str]:
        listing = self.alpha.run(f"dpkg-query -W -f '${{Package}} ${{source:Upstream-Version}}\\n' {self.packages}")
        return dict(line.split() for line in listing.splitlines())
