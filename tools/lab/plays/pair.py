"""The database of a play, and the steps that stories are made of."""

import time
from collections.abc import Callable
from contextlib import closing, suppress

from tools.lab import network
from tools.lab.machine import LabError, read_if_there
from tools.lab.node import Node, wait_until
from tools.lab.trial.databases.engine import Server
from tools.lab.trial.databases.stage import list_database_resources
from tools.lab.trial.databases.writer import Writer

PATIENCE_S = 240
RECORDS_PER_STEP = 25
OPERATIONS = (
    " ".join(f"op {action} timeout=120s" for action in ("start", "stop", "promote", "demote", "notify"))
    + " op monitor interval=11s timeout=90s op monitor interval=10s role=Promoted timeout=90s"
)
# A trial has shorter times, with which nearly every record would be in a snapshot.
REDIS_DEFAULTS = 'repl-timeout 60\nsave ""\nsave 3600 1\n'


def wait_for(what: str, condition: Callable[[], object]) -> None:
    """Wait for something without which the story would be another."""
    if not wait_until(condition, PATIENCE_S, every_s=1.5):
        raise LabError(f"The play has waited {PATIENCE_S} s in vain for {what}.")


def read_state(server: Server, address: str) -> tuple[bool, int]:
    """Return whether a primary answers at an address, and the newest record there, or 0."""
    with suppress(OSError), closing(server.session(address, server.service.port)) as session:
        return session.read_state()
    return False, 0


def configure_database(server: Server) -> None:
    """Have the database run on the first two nodes. A third one only votes."""
    cluster, lines = server.cluster, [*list_database_resources(server, OPERATIONS)]
    lines += [f"location voter {server.clone} resource-discovery=never -inf: {one.name}" for one in cluster.nodes[2:]]
    if server.database.name == "redis":
        for node in cluster.nodes:
            node.write(server.service.config, REDIS_DEFAULTS, append=True)
    cluster.configure(*lines)


class Pair:
    """Two copies and their writing client. `first` is the primary at the beginning."""

    def __init__(self, server: Server) -> None:
        self.server, self.cluster, service = server, server.cluster, server.service
        self.is_redis = server.database.name == "redis"
        self.address = network.get_address(service.number)
        self.writer = Writer(service.resource, self.address, service.port, self.cluster.journal, server.session)
        self.cluster.add_client(self.writer)
        one, other = self.cluster.nodes[:2]
        wait_for("a primary", lambda: self.is_primary(one) or self.is_primary(other))
        self.first, self.second = (one, other) if self.is_primary(one) else (other, one)

    def is_primary(self, node: Node) -> bool:
        return read_state(self.server, node.address)[0]

    def is_running(self, node: Node) -> bool:
        return bool(node.pid) and not node.try_run(f"pgrep -x {self.server.service.process}").returncode

    def wait_for_records(self, node: Node) -> None:
        """Wait until the server of a node has some records that are not yet written."""
        due = self.writer.ledger.find_newest(time.time()) + RECORDS_PER_STEP
        wait_for(f"new records on {node.name}", lambda: read_state(self.server, node.address)[1] >= due)

    def wait_for_sync(self, node: Node) -> None:
        """Wait until a secondary follows the primary, and the cluster would promote it."""
        self.wait_for_records(node)
        if not self.is_redis:
            self.wait_for_data_status(node, f"STREAMING|{self.server.database.mode.upper()}")
        self.cluster.wait_until_idle()

    def wait_for_data_status(self, node: Node, status: str) -> None:
        """Wait until the agent pgsql has noted this of a node."""
        query = f"crm_attribute -N {node.name} -l forever -n {self.server.service.resource}-data-status -Gq"
        wait_for(f"{status} of {node.name}", lambda: status in node.try_run(query).stdout)

    def wait_for_line(self, node: Node, text: str) -> None:
        """Wait until the syslog of a node, or Pacemaker's log there, has a text."""
        logs = [node.upper / "var/log" / name for name in ("syslog", "pacemaker/pacemaker.log")]
        wait_for(f"{text!r} on {node.name}", lambda: any(text in read_if_there(log) for log in logs))

    def break_replication(self) -> None:
        """Have the network lose what the first server sends to the second, until it has records of its own."""
        self.second.run(f"iptables -A INPUT -i eth0 -p tcp --sport {self.server.service.port} -j DROP")
        self.cluster.journal.add(self.second.name, "gets no more replication")
        if not self.is_redis:
            self.wait_for_data_status(self.second, "DISCONNECT")
        self.wait_for_records(self.first)

    def crash_first(self, *, comes_back: bool) -> None:
        """Cut the power of the first node. A fault of the network ends with it, since no log would lead to that."""
        self.first.boot_s = 8 if comes_back else None
        self.first.cut_power()
        self.second.run("iptables -F INPUT")

    def wait_for_fencing(self) -> None:
        """Wait until the first node is fenced and the cluster has acted on that."""
        wait_for("the fencing", lambda: self.cluster.power_switch.fencings)
        if self.first.boot_s is not None:
            wait_for(f"the return of {self.first.name}", self.first.is_joined)
        self.cluster.wait_until_at_rest(PATIENCE_S)
