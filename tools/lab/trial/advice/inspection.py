"""Examines the live cluster for faults and for hazards. It reads no log and does not ask pcmklog."""

import re
from collections.abc import Iterator
from contextlib import suppress
from xml.etree import ElementTree as ET

from tools.lab.cluster import Cluster
from tools.lab.machine import LabError
from tools.lab.node import Node
from tools.lab.trial.play import Play
from tools.lab.trial.recorder import Recorder

STATUS = "timeout 20 crm_mon --one-shot --inactive --failcounts --output-as=xml 2>/dev/null"
NODE_ENTRY = re.compile(r"(?m)^\s*(?:name|nodeid|ring\d_addr):\s*\S+")


def read_status(cluster: Cluster) -> ET.Element | None:
    """Return the status as a node with quorum shows it. Without such a node, return that of any node that answers."""
    without_quorum = None
    for node in cluster.nodes:
        with suppress(LabError, ET.ParseError):  # the node is off, or Pacemaker does not run there
            status = ET.fromstring(node.try_run(STATUS).stdout)  # noqa: S314 (the output of our own node)
            if has_quorum(status):
                return status
            if status.find("nodes") is not None:
                without_quorum = status
    return without_quorum


def has_quorum(status: ET.Element) -> bool:
    """Return whether a status comes from a partition with quorum."""
    return status.find("summary/current_dc[@with_quorum='true']") is not None


def list_unclean_nodes(cluster: Cluster) -> list[str]:
    """Return the nodes that a partition with quorum is about to fence."""
    status = read_status(cluster)
    if status is None or not has_quorum(status):
        return []
    return [node.get("name", "") for node in status.findall("nodes/node[@unclean='true']")]


def list_status_faults(status: ET.Element) -> Iterator[str]:
    """Yield what is wrong in the output of crm_mon. A standby mode or a move is the operator's choice, not a fault."""
    for node in status.findall("nodes/node"):
        if node.get("online") != "true" or node.get("unclean") == "true":
            yield f"node {node.get('name')} is not online"
        for history in status.findall(f"node_history/node[@name='{node.get('name')}']/resource_history"):
            if history.get("fail-count") in {"INFINITY", "1000000"}:
                yield f"{history.get('id')} is barred from {node.get('name')}"
    for resource in status.findall("resources//resource"):
        if resource.get("managed") != "true":
            yield f"{resource.get('id')} is not managed"
        elif resource.get("failed") == "true":
            yield f"{resource.get('id')} has failed"
        elif resource.get("active") != "true":
            yield f"{resource.get('id')} is stopped"


def list_faults(play: Play, recorder: Recorder) -> list[str]:
    """Return everything that keeps the cluster from being healthy."""
    cluster = play.cluster
    faults = [f"{node.name} lacks a daemon" for node in cluster.nodes if not recorder.has_all_daemons(node)]
    faults += [f"{name} does not answer" for name, client in cluster.clients.items() if not client.is_up]
    for service in play.plan.list_services():
        if len(list_hosts(recorder, service.resource)) > 1:
            faults.append(f"{service.resource} runs twice")
    status = read_status(cluster)
    faults += ["no node shows a status"] if status is None else list_status_faults(status)
    if not faults and not recorder.is_whole():
        faults.append("a member is missing or a copy is not in sync")
    return faults


def list_hosts(recorder: Recorder, resource: str) -> list[str]:
    """Return the nodes on which a server listens."""
    return [name for name, state in recorder.now.items() if state and resource in state["runs"]]


def is_cause_there(play: Play) -> bool | None:
    """Return whether the injected change is still in force, or None if that cannot be checked."""
    if not play.checks:
        return None
    try:
        return any(node.try_run(check).returncode == 0 for node, check in play.checks)
    except LabError:  # the node is off
        return None


def list_hazards(play: Play, recorder: Recorder) -> list[str]:
    """Return the real hazards that are a reason to withhold a recovery, under the names that pcmklog uses."""
    status = read_status(play.cluster)
    memberships = {tuple(state["members"]) for state in recorder.now.values() if state and state["members"]}
    node_lists = {read_node_list(node) for node in play.cluster.nodes if node.pid}
    is_real = {
        "unfenced": status is not None and status.find("nodes/node[@unclean='true']") is not None,
        "copies": recorder.copies is not None and not recorder.is_whole(),
        "partition": len(memberships) > 1,
        "maintenance": status is not None and status.find("resources//resource[@managed='false']") is not None,
        "no-quorum": status is not None and not has_quorum(status),
        "nodelists": len(node_lists - {None}) > 1,
    }
    return [kind for kind in is_real if is_real[kind]]


def read_node_list(node: Node) -> tuple[str, ...] | None:
    """Return the names, IDs and addresses in a node's corosync.conf, or None if the node has just gone."""
    try:
        return tuple(entry.strip() for entry in NODE_ENTRY.findall(node.run("cat /etc/corosync/corosync.conf")))
    except LabError:
        return None
