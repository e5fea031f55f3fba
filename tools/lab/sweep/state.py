"""What the nodes show of a start or stop, and what follows from it. No log is read."""

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree as ET

from tools.lab.cluster import Cluster
from tools.lab.machine import LabError, read_if_there
from tools.lab.node import Node
from tools.lab.sweep.catalogue import VICTIM, read_table
from tools.lab.sweep.stage import SERVICE

UNITS = ("corosync", "pacemaker")
DAEMONS = ("corosync", "pacemakerd", *read_table("needs")["subdaemons"])
FATAL_STATUS = "100"
BY_KERNEL_NAME = {f"({name[:15]})": name for name in DAEMONS}


class State(NamedTuple):
    """The node with the fault, and the cluster as the first node sees it."""

    units: Mapping[str, str]  # empty while the node is off
    daemons: Sequence[str]  # those that run, and are not frozen
    is_member: bool  # of Corosync
    nodes: Mapping[str, str]  # online, standby, pending, unclean or offline
    service_on: Sequence[str]
    is_served: bool
    failed_actions: Sequence[str]
    fenced: Sequence[str]
    has_given_up: bool = False  # pacemakerd has ended with the status that says "stay down"


def list_daemons(node: Node) -> list[str]:
    """Return the daemons that run on a node. This starts no process."""
    try:
        rows = [read_if_there(path / "stat").split() for path in Path(f"/proc/{node.pid}/root/proc").glob("[0-9]*")]
    except OSError:  # the node has just ended
        return []
    return sorted({BY_KERNEL_NAME[row[1]] for row in rows if row and row[1] in BY_KERNEL_NAME and row[2] not in "TZ"})


def measure_state(cluster: Cluster) -> State:
    """Ask systemd on the node with the fault, and Corosync and Pacemaker on its peer."""
    peer, victim, *_ = cluster.nodes
    shown = ask_node(victim, "systemctl show -p ActiveState,ExecMainStatus corosync pacemaker")
    units, statuses = re.findall(r"ActiveState=(\S+)", shown), re.findall(r"ExecMainStatus=(\d+)", shown)
    try:
        status = ET.fromstring(ask_node(peer, "crm_mon --output-as=xml"))  # noqa: S314 (our own node wrote it)
    except ET.ParseError:
        status = ET.Element("unknown")
    nodes = {node.attrib["name"]: _classify_node(node) for node in status.findall("nodes/node")}
    hosts = status.findall(f"resources//resource[@id='{SERVICE}'][@role='Started']/node")
    membership = "corosync-cmapctl -g runtime.members.2.status"
    return State(
        units=dict(zip(UNITS, units, strict=False)),
        daemons=list_daemons(victim),
        is_member=nodes.get(VICTIM) == "online" or "joined" in ask_node(peer, membership),
        nodes=nodes,
        service_on=[host.attrib["name"] for host in hosts],
        is_served=cluster.clients[SERVICE].is_up,
        failed_actions=[f"{action.get('op_key')} on {action.get('node')}" for action in status.iter("failure")],
        fenced=[str(fencing.node) for fencing in cluster.power_switch.fencings],
        has_given_up=statuses[1:] == [FATAL_STATUS],
    )


def ask_node(node: Node, command: str) -> str:
    """Return the output of a command, or nothing if the node is off."""
    try:
        return node.try_run(f"timeout 30 {command} 2>/dev/null").stdout
    except LabError:
        return ""


def _classify_node(node: ET.Element) -> str:
    return next((word for word in ("unclean", "pending", "standby", "online") if node.get(word) == "true"), "offline")


def find_missing_step(state: State, trigger: str) -> str | None:
    """Return the first step of a start or stop whose result is not there."""
    corosync, pacemaker = (state.units.get(unit) for unit in UNITS)
    if trigger == "stop":
        reached = {
            "stop resources": state.is_served and bool(state.service_on) and VICTIM not in state.service_on,
            "stop pacemaker": pacemaker == "inactive" and set(state.daemons) <= {"corosync"},
            "stop corosync": corosync == "inactive" and not state.daemons,
            "leave": state.nodes.get(VICTIM) == "offline",
        }
    elif state.has_given_up:  # it takes Corosync with it
        return "start pacemaker"
    else:
        reached = {
            "start corosync": corosync == "active" and "corosync" in state.daemons,
            "form membership": state.is_member,
            "start pacemaker": pacemaker == "active" and set(state.daemons) == set(DAEMONS),
            "join": set(state.nodes.values()) == {"online"},
            "start resources": state.is_served and list(state.service_on) == [VICTIM],
        }
    return next((step for step, is_reached in reached.items() if not is_reached), None)


def list_harm(end: State, trigger: str) -> list[str]:
    """Return the kinds of harm that the last state shows. A delay is none."""
    signs = {"not as asked": find_missing_step(end, trigger), "fenced": end.fenced, "failed action": end.failed_actions}
    return [kind for kind, sign in signs.items() if sign]


def find_failed_step(states: Sequence[State], trigger: str) -> str | None:
    """Return the step at which an episode stood at its end, or before its first fencing."""
    before_fencing = [state for state in states if not state.fenced and state.units] or states
    if step := find_missing_step(before_fencing[-1], trigger):
        return step
    if states[-1].failed_actions:
        return "stop resources" if trigger == "stop" else "start resources"
    return None
