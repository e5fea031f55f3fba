"""Logs of incidents whose charts are hard to draw: very large or small clusters, long names, and long outages."""

from datetime import UTC, datetime, timedelta

START = datetime(2026, 11, 2, 10, tzinfo=UTC)
HOUR_S, DAY_S = 3600, 86400


class Cluster:
    """Writes the syslog of each node.  The first node is the DC."""

    def __init__(self, nodes, *, precision="milliseconds"):
        self.nodes, self._precision, self._lines, self._calls = nodes, precision, [], 0
        for node in nodes:
            self.log(0, node, "corosync", "  [MAIN  ] Corosync Cluster Engine 3.1.7 starting up")
            self.log(2.2, node, "pacemakerd", " notice: Starting Pacemaker 2.1.5")
            self.log(2.4, node, "pacemaker-controld", " notice: Starting Pacemaker controller")
            state = "S_ELECTION -> S_INTEGRATION" if node == nodes[0] else "S_PENDING -> S_NOT_DC"
            self.log(23.5, node, "pacemaker-controld", f" notice: State transition {state}")
        self.log(24.5, nodes[0], "pacemaker-controld", " notice: State transition S_TRANSITION_ENGINE -> S_IDLE")
        self.form_membership(1.1, nodes)

    def log(self, at, node, program, message):
        stamp = (START + timedelta(seconds=at)).isoformat(timespec=self._precision)
        self._lines.append((at, node, f"{stamp} {node} {program}[{len(program) + 100}]: {message}\n"))

    def form_membership(self, at, members):
        self._calls += 1
        ids = " ".join(str(self.nodes.index(node) + 1) for node in members)
        for node in members:
            self.log(at, node, "corosync", f"  [TOTEM ] A new membership (1.{self._calls:x}) was formed. Members")
            self.log(at, node, "corosync", f"  [QUORUM] Members[{len(members)}]: {ids}")

    def operate(self, at, node, action, resource, result="ok"):
        self._calls += 1
        subject = f"{action} operation for {resource} on {node}"
        self.log(at - 1.3, node, "pacemaker-controld", f" notice: Requesting local execution of {subject}")
        self.log(at, node, "pacemaker-controld", f" notice: Result of {subject}: {result}")

    def fail(self, at, node, resource, down_s, new_node=None):
        """Let a monitor fail, and the resource run again after some seconds."""
        self.operate(at, node, "monitor", resource, "not running")
        self.operate(at + 1.6, node, "stop", resource)
        self.operate(at + down_s, new_node or node, "start", resource)

    def fence(self, at, node, resource):
        """Let a node disappear, and its resource move to the DC."""
        dc = self.nodes[0]
        self.form_membership(at, [other for other in self.nodes if other != node])
        reason = "peer is no longer part of the cluster"
        self.log(at + 0.1, dc, "pacemaker-schedulerd", f" warning: Cluster node {node} will be fenced: {reason}")
        self.log(at + 0.2, dc, "pacemaker-fenced", f" notice: Requesting peer fencing (reboot) targeting {node}")
        result = f"Operation 'reboot' targeting {node} by {dc} for pacemaker-controld.118@{dc}: OK (complete)"
        self.log(at + 4.1, dc, "pacemaker-fenced", f" notice: {result}")
        self.operate(at + 6, dc, "start", resource)

    def write_files(self):
        entries = (f" node {{\n  name: {node}\n  nodeid: {number}\n }}\n" for number, node in enumerate(self.nodes, 1))
        conf = f"totem {{\n version: 2\n}}\nnodelist {{\n{''.join(entries)}}}\n"
        lines = sorted(self._lines, key=lambda line: line[0])
        logs = {f"{node}/syslog": "".join(text for _, own, text in lines if own == node) for node in self.nodes}
        return logs | {f"{node}/corosync.conf": conf for node in self.nodes}


def _fail_in_turn(cluster, resources, outages_s):
    """Let each resource fail once, hours apart, and then fence the last node if there are several."""
    at = 100.4
    for number, (resource, down_s) in enumerate(zip(resources, outages_s, strict=True)):
        node, other = (cluster.nodes[(number + step) % len(cluster.nodes)] for step in (0, 1))
        cluster.operate(30.5, node, "start", resource)
        cluster.fail(at, node, resource, down_s, other)
        at += down_s + 2 * HOUR_S
    if cluster.nodes[1:]:
        cluster.operate(31.5, cluster.nodes[-1], "start", f"{resources[0]}-address")
        cluster.fence(at, cluster.nodes[-1], f"{resources[0]}-address")
    cluster.log(at + 60, cluster.nodes[0], "pacemaker-controld", " notice: State transition S_POLICY_ENGINE -> S_IDLE")
    return cluster.write_files()


def make_single_node():
    return _fail_in_turn(Cluster(["solo"]), ["web", "db", "mail", "queue"], [3.2, 12, 95, 700])


def make_sixteen_nodes():
    nodes = [f"blade{number:02}" for number in range(1, 17)]
    return _fail_in_turn(Cluster(nodes), [f"guest{number}" for number in range(7)], [4, 9, 20, 45, 70, 3, 200])


def make_long_names():
    nodes = [f"frankfurt-datacentre-west-rack17-production-database-{number}" for number in range(1, 4)]
    resources = [f"rsc_WAREHOUSE_MANAGEMENT_{name}_replicated_message_gateway_primary" for name in ("WWM", "MMW", "QA")]
    return _fail_in_turn(Cluster(nodes), resources, [3, 30, 400])


def make_whole_seconds():
    cluster = Cluster(["left", "middle", "right"], precision="seconds")
    return _fail_in_turn(cluster, ["web", "db", "mail"], [3, 5, 40])


def make_outage_of_days():
    return _fail_in_turn(Cluster(["left", "middle", "right"]), ["archive", "reports"], [3.4 * DAY_S, 9 * HOUR_S])


GENERATED = {
    "single-node": make_single_node,
    "sixteen-nodes": make_sixteen_nodes,
    "long-names": make_long_names,
    "whole-seconds": make_whole_seconds,
    "days": make_outage_of_days,
}
