"""Parts of a CIB as XML, for GuestCluster.define. Monitors are rare and timeouts long, as guests are slow."""

from collections.abc import Mapping
from xml.etree import ElementTree as ET

from tools.lab import network

TIMEOUT_S = 120
MONITOR_S = 120


def add_pairs(parent: ET.Element, tag: str, set_id: str, pairs: Mapping[str, str]) -> None:
    """Add a set of names and values, unless it is empty."""
    if pairs:
        holder = ET.SubElement(parent, tag, id=set_id)
        for name, value in pairs.items():
            ET.SubElement(holder, "nvpair", id=f"{set_id}-{name}", name=name, value=value)


def set_operation(resource: ET.Element, action: str, **settings: str) -> ET.Element:
    """Add or change an operation of a primitive, and return the primitive. Write `on_fail` for on-fail."""
    operations = next(resource.iter("operations"))
    key = "-".join(filter(None, (resource.get("id"), action, settings.get("role"))))
    operation = operations.find(f"op[@id='{key}']")
    if operation is None:
        operation = ET.SubElement(operations, "op", id=key, name=action, interval="0s", timeout=f"{TIMEOUT_S}s")
    operation.attrib.update({name.replace("_", "-"): value for name, value in settings.items()})
    return resource


def set_meta(resource: ET.Element, **settings: str) -> ET.Element:
    """Give a resource its meta attributes, and return it. Write `target_role` for target-role."""
    pairs = {name.replace("_", "-"): value for name, value in settings.items()}
    add_pairs(resource, "meta_attributes", f"{resource.get('id')}-meta", pairs)
    return resource


def build_primitive(name: str, agent: str, /, **parameters: str) -> ET.Element:
    """Return a resource of an agent such as `ocf:heartbeat:exportfs` or `systemd:nginx`."""
    words = agent.split(":")
    keys = ("class", "provider", "type") if words[0] == "ocf" else ("class", "type")
    resource = ET.Element("primitive", {"id": name, **dict(zip(keys, words, strict=True))})
    add_pairs(resource, "instance_attributes", f"{name}-params", parameters)
    ET.SubElement(resource, "operations")
    set_operation(resource, "start")
    set_operation(resource, "stop")
    return set_operation(resource, "monitor", interval=f"{MONITOR_S}s")


def build_address(name: str, number: int) -> ET.Element:
    """Return the address 10.20.0.NUMBER on eth0."""
    return build_primitive(name, "ocf:heartbeat:IPaddr2", ip=network.get_address(number), cidr_netmask="24", nic="eth0")


def build_filesystem(name: str, device: str, directory: str, fstype: str = "ext4", **parameters: str) -> ET.Element:
    """Return a mount."""
    agent = "ocf:heartbeat:Filesystem"
    return build_primitive(name, agent, device=device, directory=directory, fstype=fstype, **parameters)


def build_volume_group(name: str, group: str) -> ET.Element:
    """Return a volume group that one node at a time owns by its system ID."""
    return build_primitive(name, "ocf:heartbeat:LVM-activate", vgname=group, vg_access_mode="system_id")


def build_drbd(name: str, drbd_resource: str) -> ET.Element:
    """Return the promotable clone NAME-clone."""
    resource = build_primitive(name, "ocf:linbit:drbd", drbd_resource=drbd_resource)
    set_operation(resource, "monitor", role="Promoted", interval=f"{MONITOR_S - 1}s")
    return build_clone(resource, promotable="true", promoted_max="1", clone_max="2", notify="true")


def build_group(name: str, *members: ET.Element) -> ET.Element:
    """Return a group."""
    group = ET.Element("group", id=name)
    group.extend(members)
    return group


def build_clone(resource: ET.Element, **meta: str) -> ET.Element:
    """Return the clone NAME-clone of a primitive or a group."""
    clone = ET.Element("clone", id=f"{resource.get('id')}-clone")
    clone.append(resource)
    return set_meta(clone, **{"interleave": "true", **meta})


def prefer_node(resource: str, node: str, score: int = 50) -> ET.Element:
    """Return a location constraint."""
    return ET.Element("rsc_location", id=f"{resource}-prefers-{node}", rsc=resource, node=node, score=str(score))


def place_with(resource: str, other: str, role: str = "Started") -> ET.Element:
    """Return a mandatory colocation with another resource in a role."""
    settings = {"rsc": resource, "with-rsc": other, "with-rsc-role": role, "score": "INFINITY"}
    return ET.Element("rsc_colocation", {"id": f"{resource}-with-{other}", **settings})


def start_after(resource: str, other: str, action: str = "start") -> ET.Element:
    """Return a mandatory order after an action of another resource."""
    settings = {"first": other, "first-action": action, "then": resource, "then-action": "start"}
    return ET.Element("rsc_order", {"id": f"{resource}-after-{other}", **settings})
