"""Measures the impact of an episode on the live cluster. No log is read."""

from typing import NamedTuple
from xml.etree import ElementTree as ET

from tools.lab.cluster import Cluster
from tools.lab.ordering.episode import Episode
from tools.lab.sweep.state import ask_node

ASK_SYSTEMD = "sh -c 'systemctl is-system-running; systemctl is-active corosync pacemaker'"


class State(NamedTuple):
    """The affected node, and the cluster as the first node sees it."""

    is_booting: bool
    stopped_units: list[str]  # of Corosync and Pacemaker
    is_online: bool
    misplaced: list[str]  # the resources that do not run on the affected node
    failed_actions: list[str]
    fenced: list[str]
    passes_check: bool

    @property
    def is_complete(self) -> bool:
        """Whether the node is back and runs everything, regardless of what happened on the way."""
        return self.is_online and self.passes_check and not self.misplaced and not self.stopped_units

    @property
    def has_failed(self) -> bool:
        """Whether the node has finished booting and will not recover without an operator."""
        return not self.is_booting and bool(self.stopped_units or (self.is_online and self.failed_actions))

    def list_harm(self) -> list[str]:
        """Return the kinds of impact. A delay does not count."""
        signs = {
            "fenced": self.fenced,
            "failed action": self.failed_actions,
            "cluster service down": self.stopped_units,
            "node offline": not self.is_online,
            "resource not on the node": self.misplaced,
            "check failed": not self.passes_check,
        }
        return [kind for kind, sign in signs.items() if sign]


def measure_state(episode: Episode, cluster: Cluster, since: float) -> State:
    """Ask systemd on the affected node and Pacemaker on the first node. Fencing counts from the time `since`."""
    peer, node = cluster.nodes[0], cluster.nodes[-1]
    answers = ask_node(node, ASK_SYSTEMD).split()
    system, corosync, pacemaker = answers if len(answers) == 3 else ("starting", "unknown", "unknown")
    try:
        status = ET.fromstring(ask_node(peer, "crm_mon --output-as=xml"))  # noqa: S314 (our own node wrote it)
    except ET.ParseError:
        status = ET.Element("unknown")
    running_here = {
        resource.get("id")
        for resource in status.findall("resources//resource[@role='Started'][@failed='false']")
        if resource.find(f"node[@name='{node.name}']") is not None and not resource.get("pending")
    }
    passes_check = True
    if episode.check:
        passes_check = node.pid is not None and node.try_run(episode.check).returncode == 0
    return State(
        is_booting=system in {"initializing", "starting"},
        stopped_units=[unit for unit, state in (("corosync", corosync), ("pacemaker", pacemaker)) if state != "active"],
        is_online=status.find(f"nodes/node[@name='{node.name}'][@online='true']") is not None,
        misplaced=[resource.id for resource in episode.resources if resource.id not in running_here],
        failed_actions=[f"{action.get('op_key')} on {action.get('node')}" for action in status.iter("failure")],
        fenced=[str(fencing.node) for fencing in cluster.power_switch.fencings if fencing.at >= since],
        passes_check=passes_check,
    )
