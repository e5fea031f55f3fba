"""Recognise the constraints and node attributes that an agent or a handler maintains.

They stand for a state of the data or the machine.  Changing one by hand hides that state and does not mend it.
"""

from __future__ import annotations

import re
from typing import Any

from pcmklog import packaged
from pcmklog.parsers.cib.model import Cib, Location, Node

DRBD_PREFIX = "drbd-fence-by-handler"
PING_AGENTS = ("ocf:pacemaker:ping", "ocf:pacemaker:pingd")
PING_ATTRIBUTE = "pingd"  # pacemaker 2.1.7: agents/ocf/ping.in
MEASURED = re.compile(r"(?:.*[-_])?ping.*|ethmonitor-.+")


def is_drbd_fence(cib: Cib, location: Location) -> bool:
    """Return whether DRBD's fence-peer handler made a constraint (drbd-utils 9.34.0: scripts/crm-fence-peer.9.sh).

    It calls the constraint PREFIX-RESOURCE and its rule PREFIX-rule-RESOURCE, and the prefix can be chosen.
    """
    if location.rule is None:
        return False
    prefix = location.id.removesuffix(f"-{location.resource}")
    agents = {cib.resources[name].agent for name in cib.units(location.resource) if name in cib.resources}
    is_drbd = any(agent.endswith(":drbd") for agent in agents)
    return location.id.startswith(DRBD_PREFIX) or (is_drbd and location.rule.id == f"{prefix}-rule-{location.resource}")


def is_known_attribute(name: str) -> bool:
    """Return whether a shipped agent or hook maintains an attribute or property of this name."""
    return any(re.fullmatch(entry["name"], name) for entry in _load_table()["attribute"])


def is_agent_attribute(cib: Cib, name: str) -> bool:
    """Return whether an agent maintains a node attribute: it is a known one, or named after or by a resource."""
    if is_known_attribute(name):
        return True
    return any(
        name.startswith(f"{resource.id}-") or any(one.value == name for one in resource.parameters.values())
        for resource in cib.resources.values()
        if resource.kind == "primitive"
    )


def list_connectivity_attributes(cib: Cib) -> set[str]:
    """Return the node attributes that the ping and ethmonitor resources set."""
    names = set()
    for one in cib.resources.values():
        if one.agent in PING_AGENTS:
            names.add(one.parameters.text("name", PING_ATTRIBUTE))
        elif one.agent == "ocf:heartbeat:ethmonitor":
            names.add(one.parameters.text("name", f"ethmonitor-{one.parameters.text('interface')}"))
    return names


def is_measured(cib: Cib, name: str) -> bool:
    """Return whether an attribute is one of connectivity, also if the resource that would set it is missing."""
    return name in list_connectivity_attributes(cib) or MEASURED.fullmatch(name) is not None


def is_maintained(cib: Cib, name: str) -> bool:
    """Return whether an attribute must not be set by hand."""
    return is_measured(cib, name) or is_agent_attribute(cib, name)


def is_agent_standby(node: Node) -> bool:
    """Return whether an agent has put a node in standby."""
    return any(node.attributes.text(entry["attribute"]) in entry["values"] for entry in _load_table()["standby"])


def _load_table() -> dict[str, Any]:
    return packaged.table("pcmklog.state.placement", "owners.toml")
