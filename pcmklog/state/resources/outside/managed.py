"""Find the resource that manages a systemd unit or a file system, which nothing else may then start or mount."""

import re
from typing import Literal, NamedTuple

from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.inventory.unit_properties import unescape_name
from pcmklog.state.resources.outside.units import UNIT_CLASSES, list_units_of_agent

SHAREABLE_TYPES = ("nfs", "nfs4", "cifs", "smbfs", "gfs2", "ocfs2", "glusterfs", "ceph", "tmpfs", "none")
"""The file systems that several nodes can mount at once; `none` is a bind mount."""


class ManagedUnit(NamedTuple):
    """A unit that mounts a resource's file system, is the resource's own service, or only runs the same program."""

    unit: str
    resource: str
    kind: Literal["mount", "service", "program"]


def list_exclusive_mounts(cib: Cib) -> list[Resource]:
    """Return the file system resources that only one node at a time may mount."""
    mounts = (own for own in cib.list_providing("mount") if own.provided and not own.is_cloned)
    return [own for own in mounts if own.parameters.text("fstype") not in SHAREABLE_TYPES]


def find_managed_unit(cib: Cib, unit: str, error: str = "") -> ManagedUnit | None:
    """Return the resource behind a unit.  The `error` of a mount may identify the device of a resource."""
    if directory := read_mount_point(unit):
        devices = set(re.findall(r"/dev/[\w./:-]*\w", error))
        for resource in cib.list_providing("mount"):
            if resource.provided.rstrip("/") == directory or resource.parameters.text("device") in devices:
                return ManagedUnit(unit, resource.id, "mount")
        return None
    service = f"{unit.removesuffix('.service')}.service"
    for resource in (own for own in cib.resources.values() if own.agent):
        kind = resource.agent.partition(":")[0]
        if service in list_units_of_agent(kind, resource.agent_type):
            return ManagedUnit(unit, resource.id, "service" if kind in UNIT_CLASSES else "program")
        if service == "drbd.service" and resource.software.provides == "drbd":
            return ManagedUnit(unit, resource.id, "program")
    return None


def read_mount_point(unit: str) -> str:
    r"""Return the directory of a mount unit, which older versions of systemd log in place of its name.

    >>> [read_mount_point(unit) for unit in ("srv-my\\x2dweb.mount", "/srv/web", "nginx.service")]
    ['/srv/my-web', '/srv/web', '']
    """
    if unit.startswith("/"):
        return "" if unit.startswith("/dev/") else unit.rstrip("/")
    if not unit.endswith(".mount"):
        return ""
    return "/" + unescape_name(unit.removesuffix(".mount"))
