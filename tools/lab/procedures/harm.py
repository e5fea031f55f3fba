"""Measures the end of an episode, and compares it with what the procedure leads to. It reads no log."""

import hashlib
from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from xml.etree import ElementTree as ET

from tools.lab.client import Outage
from tools.lab.machine import read_if_there
from tools.lab.node import Node
from tools.lab.procedures.desk import CONF, KEY
from tools.lab.procedures.steps import Procedure

Finding = tuple[str, str]  # its kind and its text
LONGEST_OUTAGE_S = {"none": 1.5, "moves": 10, "planned": float("inf")}
NODE_FLAGS = ("unclean", "pending", "standby", "maintenance")


def inspect_node(node: Node) -> dict[str, Any] | None:
    """Return a machine's release, the digests of its settings, and its view of the cluster; None if it is off."""
    if node.pid is None:
        return None
    files = [node.upper / path[1:] for path in (CONF, KEY)]
    return {
        "hostname": node.hostname,
        "release": node.try_run("crm_mon --version").stdout.partition("\n")[0],
        **{one.name: hashlib.sha256("".join(read_if_there(one).split()).encode()).hexdigest()[:8] for one in files},
        "view": parse_status(node.try_run("timeout 20 crm_mon --output-as=xml --inactive 2>/dev/null").stdout),
    }


def parse_status(text: str) -> dict[str, Any] | None:
    """Return what crm_mon's XML says, or None if it had no cluster to ask."""
    if "<summary" not in text:
        return None
    root = ET.fromstring(text)  # noqa: S314 (our own crm_mon wrote it)
    return {
        "quorum": root.find("summary/current_dc[@with_quorum='true']") is not None,
        "maintenance": root.find("summary/cluster_options[@maintenance-mode='true']") is not None,
        "nodes": {
            one.get("name"): ["online" if one.get("online") == "true" else "offline"]
            + [flag for flag in NODE_FLAGS if one.get(flag) == "true"]
            for one in root.iterfind("nodes/node")
        },
        "resources": {
            one.get("id"): [host.get("name") for host in one.iter("node")]
            for one in root.iterfind("resources//resource")
        },
        "failures": ["{op_key} on {node}: {exitstatus}".format_map(one.attrib) for one in root.iter("failure")]
        + [f"fencing of {one.get('target')}" for one in root.iterfind(".//fence_event[@status='failed']")],
    }


def judge_end(end: Mapping[str, Any], members: Sequence[str]) -> Iterator[Finding]:
    """Yield what is amiss in the views of the nodes that should be members."""
    for name in members:
        if view := (end[name] or {}).get("view"):
            if not view["quorum"]:
                yield "quorum", f"{name} has no quorum at the end"
            yield from _judge_view(view)
        else:
            yield "node", f"{name} {'runs no Pacemaker' if end[name] else 'is off'} at the end"


def _judge_view(view: Mapping[str, Any]) -> Iterator[Finding]:
    if view["maintenance"]:
        yield "unfinished", "maintenance mode is on at the end"
    for name, flags in view["nodes"].items():
        if flags != ["online"] and not (view["maintenance"] and flags == ["online", "maintenance"]):
            yield "unfinished" if "online" in flags else "node", f"{name} is listed as {', '.join(flags)} at the end"
    for name, hosts in view["resources"].items():
        if not hosts:
            yield "resource", f"{name} is listed as stopped at the end"
    for failure in view["failures"]:
        yield "failure", f"failed: {failure}"


def judge_course(
    procedure: Procedure, outages: Sequence[Outage], fenced: Sequence[str], states: Sequence[Mapping[str, Any]]
) -> Iterator[Finding]:
    """Yield the outages and fencings that the procedure does not bring, and what ran twice."""
    for one in outages:
        if one.ended is None:
            yield "down", f"{one.service} does not answer at the end"
        elif one.ended - one.began > LONGEST_OUTAGE_S[procedure.downtime]:
            yield "outage", f"{one.service} did not answer for {one.ended - one.began:.0f} s"
    for at, name in enumerate(fenced):
        if name != procedure.fences or name in fenced[:at]:
            yield "fencing", f"{name} was fenced"
    if procedure.fences and procedure.fences not in fenced:
        yield "failure", f"the test did not fence {procedure.fences}"
    for state in states:
        running = [name for node in state["nodes"].values() if node for name in node["runs"]]
        yield from (("twice", f"{name} ran on two nodes") for name in running if running.count(name) > 1)


def list_differences(end: Mapping[str, Any], members: Sequence[str]) -> list[str]:
    """Return what the members do not have in common. By itself that is no harm."""
    keys = ("release", "corosync.conf", "authkey")
    return [key for key in keys if len({end[name][key] for name in members if end[name]}) > 1]
