"""Whether each node can be fenced, and only one of two that lose each other."""

from __future__ import annotations

import re

from pcmklog.checks.setup import Setup, Trap, Traps, UndecidedError, name_agent, parse_seconds
from pcmklog.placement.model import Resource
from pcmklog.words import listing

HOST_MAP_ENTRY = re.compile(r"([^\s;:=]+)[:=]((?:\\.|[^\s;])*)")
NO_RACE = ("fence_scsi", "fence_mpath", "fence_kdump", "fence_watchdog")
"""Agents that do not switch the other node off."""


def check_fencing_enabled(setup: Setup) -> Traps:
    """Find that fencing is off, or has nothing to fence with."""
    if not setup.cib.is_fencing_enabled:
        switch = setup.cib.properties["stonith-enabled"]
        return [Trap("Fencing is disabled.", setup.locate(switch.id), (switch.id,), is_change=True)]
    if not setup.primitives or setup.fence_devices or setup.watchdog_fencing.value:
        return []
    return [Trap("Fencing is enabled, but there is no enabled fence device and no watchdog fencing.")]


def check_fence_targets(setup: Setup) -> Traps:
    """Find the nodes that no device lists."""
    devices = setup.fence_devices
    if not setup.cib.is_fencing_enabled or not devices:
        return None
    if setup.watchdog_fencing.value and all(name_agent(one) != "fence_watchdog" for one in devices):
        return []
    nodes = [node.name for node in setup.cib.nodes.values() if node.kind in ("cluster", "remote")]
    targets = {one.id: _list_targets(one) for one in devices}
    listed = {name for names in targets.values() for name in names or ()}
    left = [node for node in nodes if node.lower() not in listed]
    if not left or any(one.parameters.text("pcmk_host_check").lower() == "none" for one in devices):
        return []
    if asking := [name for name, names in targets.items() if names is None]:
        raise UndecidedError(f"only the agent of {listing(asking)} knows which nodes it can fence")
    ids = tuple(targets)
    text = "{} is in the host list or map of no fence device ({})."
    return [Trap(text.format(node, ", ".join(ids)), setup.locate(*ids), ids, {"node": node}) for node in left]


def check_fence_race(setup: Setup) -> Traps:
    """Find that two nodes, each of which stays quorate alone, would fence each other at the same moment."""
    devices = [one for one in setup.fence_devices if name_agent(one) not in NO_RACE]
    if len(setup.cluster_nodes) != 2 or not setup.cib.is_fencing_enabled or not devices:
        return None
    if setup.cib.no_quorum_policy != "ignore" and (
        setup.has_qdevice or not setup.read_corosync("quorum.two_node", 0).value
    ):
        return None
    if any(map(_breaks_tie, devices)) or len({*map(_read_static_delay, devices)}) > 1:
        return []
    text = "Neither of the two nodes has a fencing delay that would let it win a fence race"
    if setup.read_seconds(setup.cib.properties.get("priority-fencing-delay"), 0).value:
        if any(one.meta.text("priority", "0") != "0" for one in setup.cib.resources.values()):
            return []
        text += ": priority-fencing-delay is set, but no resource has a priority"
    ids = tuple(one.id for one in devices)
    return [Trap(f"{text} ({', '.join(ids)}).", setup.locate(*ids), ids, {"fence device": ids[0]})]


def _list_targets(device: Resource) -> set[str] | None:
    """Return the names that a device accepts, in lower case; None if it asks its agent."""
    hosts, mapped = (device.parameters.text(name).lower() for name in ("pcmk_host_list", "pcmk_host_map"))
    check = device.parameters.text("pcmk_host_check").lower()
    if check != "static-list" and (check or not (hosts or mapped)):
        return None
    return {*re.split(r"[\s,;]+", hosts), *(name for entry in HOST_MAP_ENTRY.findall(mapped) for name in entry)}


def _breaks_tie(device: Resource) -> bool:
    """Return whether a device has a random delay, one for each node, or a test that only one node passes."""
    is_random = bool(parse_seconds(device.parameters.text("pcmk_delay_max")))
    is_by_node = ":" in device.parameters.text("pcmk_delay_base")
    return is_random or is_by_node or name_agent(device).startswith("fence_heuristics")


def _read_static_delay(device: Resource) -> float:
    """Return the fixed delay of a device; `delay` is the option of the fence agents."""
    return sum(parse_seconds(device.parameters.text(name)) or 0 for name in ("pcmk_delay_base", "delay"))
