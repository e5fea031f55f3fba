"""Find the exclusive file systems that a node has mounted outside the cluster at the end of the logs.

The Filesystem agent looks only at its own mount point, so the cluster would mount such a device on a second node.
A collected mount table shows the state of a node.  Without one, the messages of the kernel and systemd are used.
Source: resource-agents 4.16.0 heartbeat/Filesystem (Filesystem_status).
"""

from collections.abc import Iterator, Mapping, Sequence
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.state.host.actions.activities import read_effects
from pcmklog.state.host.boots.unit_names import name_event_unit
from pcmklog.state.nodes.roster import load_last_placement, map_last_states
from pcmklog.state.resources.outside.managed import find_managed_unit, list_exclusive_mounts, read_mount_point
from pcmklog.state.resources.outside.manual_work import normalise_storage
from pcmklog.state.resources.places import find_places, read_service_history
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.storage.changes import find_uptime, list_storage_changes, select_events
from pcmklog.state.storage.listings import list_mounted_devices
from pcmklog.store import Store, once

if TYPE_CHECKING:
    from pcmklog.model import Event
    from pcmklog.parsers.cib.model import Cib, Resource

MOUNTS = ("unit.mounted", "block.mounted")
UNMOUNTS = ("unit.unmounted", "unit.deactivated", "block.unmounted")
BOUND_BY_AGENTS = "/var/lib/nfs"  # ocf:heartbeat:nfsserver binds a directory of the shared file system there
UUID = compile_lazily(r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b")
MOUNT_TO_RESULT_S = 60.0  # from the kernel's message to the result of the start that caused it


class ForeignMount(NamedTuple):
    """The device of a resource, mounted on a node.  The `directory` is empty if only the kernel reported the mount."""

    resource: str
    node: str
    device: str
    directory: str
    own_directory: str  # where the resource mounts the device


@once
def list_foreign_mounts(store: Store) -> list[ForeignMount]:
    """Return the mounts on all nodes that may be running.  A node that is down has none."""
    placement = load_last_placement(store)
    resources = list_exclusive_mounts(placement.cib) if placement else []
    if placement is None or not resources:
        return []
    nodes = (node for node, state in map_last_states(store).items() if state != "down")
    return [mount for node in nodes for mount in _NodeMounts(store, placement.cib, resources, node).list_foreign()]


class _NodeMounts:
    """What one node has mounted of the cluster's exclusive file systems."""

    def __init__(self, store: Store, cib: Cib, resources: Sequence[Resource], node: str) -> None:
        self._store, self._cib, self._node = store, cib, node
        self._resources = {resource.id: resource for resource in resources}
        self._booted = find_uptime(store, node, inf)[0]
        self._events = select_events(store, node, self._booted, inf, *MOUNTS, *UNMOUNTS)
        self._owners = self._map_devices()
        self._cluster_directories = {normalise_storage(own.provided) for own in cib.list_providing("mount")}

    def list_foreign(self) -> Iterator[ForeignMount]:
        """Yield the mounts that the cluster would not undo before it starts their resource on another node."""
        table = list_mounted_devices(self._store, self._node)
        for name, directory in self._list_collected(table) if table else self._list_logged():
            resource = self._resources[name]
            yield ForeignMount(name, self._node, resource.parameters.text("device"), directory, resource.provided)

    def _map_devices(self) -> dict[str, str]:
        """Return the resource for each name of a device.  An earlier start shows the kernel's name and the UUID."""
        resources = self._resources.values()
        owners = {normalise_storage(own.parameters.text("device")): own.id for own in resources}
        by_directory = {normalise_storage(own.provided): own.id for own in resources}
        messages = {event.id: event for event in self._events}
        for change in list_storage_changes(self._store, self._node, self._booted, inf):
            owner = by_directory.get(normalise_storage(change.name)) if change.layer == "mount" else None
            if owner and change.event in messages:
                owners.setdefault(_list_device_names(messages[change.event])[0], owner)
        for event in self._events:
            names = _list_device_names(event)
            if owner := next((owners[name] for name in names if name in owners), None):
                owners = dict.fromkeys(names, owner) | owners
        return owners

    def _list_collected(self, table: Sequence[tuple[str, str]]) -> Iterator[tuple[str, str]]:
        collected = find_coverage(self._store).find_end(self._node) or -inf
        for device, directory in table:
            name = self._owners.get(normalise_storage(device))
            if name is None or directory.startswith(BOUND_BY_AGENTS):
                continue
            if normalise_storage(directory) not in self._cluster_directories or self._is_unknown(name, collected):
                yield name, directory

    def _is_unknown(self, name: str, seen: float) -> bool:
        """Return whether the cluster does not know of a mount that was seen at the resource's own directory."""
        place = find_places(self._store).get(name)
        if place is None or place.state == "unknown" or self._node in place.nodes:
            return False
        results = read_service_history(self._store).results.get(name, ())
        own = [row for row in results if row.node == self._node]
        return not own or (own[-1].ts < seen and own[-1].task == "stop" and bool(own[-1].ok))

    def _list_logged(self) -> Iterator[tuple[str, str]]:
        for name, (ts, directory) in self._map_open_mounts().items():
            if self._was_unmounted_by_command(name, directory, ts):
                continue
            is_elsewhere = bool(directory) and directory not in self._cluster_directories
            if is_elsewhere or not self._may_be_of_agent(name, ts):
                yield name, directory

    def _map_open_mounts(self) -> Mapping[str, tuple[float, str]]:
        """Return the time and directory of the last mount of each resource, unless a later message shows its end."""
        mounts: dict[str, tuple[float, str]] = {}
        for event in self._events:
            ts, unit = event.ts, name_event_unit(self._store, event)
            directory = "" if event.fields.get("device") else read_mount_point(unit)
            name = self._find_owner(event, unit)
            if event.kind in UNMOUNTS:
                ended = {name, *(own for own, mount in mounts.items() if directory and mount[1] == directory)}
                mounts = {own: mount for own, mount in mounts.items() if own not in ended}
            elif name:
                mounts[name] = ts, directory
            elif directory:  # systemd names the directory of the device that the kernel has just reported
                unplaced = [own for own, mount in mounts.items() if not mount[1] and ts - mount[0] <= SAME_MOMENT_S]
                mounts.update(dict.fromkeys(unplaced[-1:], (ts, directory)))
        return mounts

    def _find_owner(self, event: Event, unit: str) -> str:
        if names := _list_device_names(event):
            return next((self._owners[name] for name in names if name in self._owners), "")
        managed = find_managed_unit(self._cib, unit) if read_mount_point(unit) else None
        return managed.resource if managed and managed.resource in self._resources else ""

    def _may_be_of_agent(self, name: str, mounted: float) -> bool:
        """Return whether the cluster runs a resource on the node, or has started or stopped it there since a mount."""
        place = find_places(self._store).get(name)
        if place and self._node in place.nodes:
            return True
        requests = list_storage_changes(self._store, self._node, mounted - SAME_MOMENT_S, mounted + SAME_MOMENT_S)
        if any(change.layer == "mount" for change in requests):
            return True
        results = (row for row in read_service_history(self._store).results.get(name, ()) if row.node == self._node)
        return any(
            row.ts >= mounted and (row.task == "stop" or row.ts <= mounted + MOUNT_TO_RESULT_S) for row in results
        )

    def _was_unmounted_by_command(self, name: str, directory: str, mounted: float) -> bool:
        """Older kernels do not log an unmount of ext4.  If the directory is unknown, any later umount may be meant."""
        later = (own for own in read_effects(self._store) if own.kind == "unmounted" and own.ts >= mounted)
        targets = {normalise_storage(own.target) for own in later if own.node == self._node}
        if not directory:
            return bool(targets)
        return directory in targets or any(self._owners.get(target) == name for target in targets)


def _list_device_names(event: Event) -> list[str]:
    """Return the names under which a message of the kernel identifies a file system: its device, and then its UUID."""
    if not (device := event.fields.get("device")):
        return []
    return [f"/dev/{device}", *(f"UUID={found}" for found in UUID.findall(event.text))]
