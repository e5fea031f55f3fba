"""The layers that a resource stands on, from its parameters, the lines of its node and the collectors' listings.

Source: resource-agents 4.12.0: heartbeat/Filesystem, LVM-activate and LVM.
"""

from collections.abc import Iterator, Sequence
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import MOUNT_S
from pcmklog.model import Event
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.state.placement.needs import collect_reachable, map_predecessors
from pcmklog.state.storage.changes import MOUNT_REQUESTED, find_uptime, list_storage_changes, select_events
from pcmklog.state.storage.listings import list_block_devices, list_multipath_maps
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Resource

Part = tuple[str, str]
"""A layer, and the name of a thing in it."""

DEVICE_NAMES = (
    ("session", compile_lazily(r"disk/by-path/ip-.*?-iscsi-(.+)-lun-.*")),
    ("disk", compile_lazily(r"((?:s|v|xv)d[a-z]+|ubd[a-z])\d*")),
    ("drbd", compile_lazily(r"(drbd\d+)")),
    ("drbd", compile_lazily(r"drbd/by-res/([^/]+).*")),
    ("map", compile_lazily(r"(?:mapper/|disk/by-id/dm-(?:name|uuid-mpath)-)(.+?)(?:[-_]part\d+)?")),
    ("group", compile_lazily(r"mapper/((?:[^-]|--)+)-(?!part\d|-).+")),
    ("group", compile_lazily(r"(?!(?:mapper|disk|drbd|md)/)([^/]+)/[^/]+")),
)
"""What the name of a device below /dev shows.  A name in /dev/mapper may be that of a map or of a volume."""
LISTED_LAYERS = {"disk": "disk", "mpath": "map"}


class Stack(NamedTuple):
    """A file system, volume group or DRBD device of the cluster, with the `parts` that are known to carry it."""

    resource: str
    device: str = ""
    mount_point: str = ""
    parts: frozenset[Part] = frozenset()

    @property
    def title(self) -> str:
        """Its folder, or else its device."""
        return self.mount_point or self.device or self.resource

    @property
    def has_disk(self) -> bool:
        """Whether it is neither a bind mount nor that of a file server."""
        return self.device.startswith("/dev/") or "/" not in self.device

    def list_names(self, layer: str) -> set[str]:
        """Return its parts in a layer."""
        return {name for own, name in self.parts if own == layer}

    def contains(self, path: str) -> bool:
        """Return whether a path lies in its folder."""
        return bool(self.mount_point) and f"{path}/".startswith(f"{self.mount_point}/")


def split_device(device: str) -> set[Part]:
    """Return the parts that the name of a device shows.

    >>> split_device("/dev/vgdata/db"), split_device("/dev/sdb1"), split_device("nas:/home")
    ({('group', 'vgdata')}, {('disk', 'sdb')}, set())
    """
    names = DEVICE_NAMES if device.startswith("/dev/") else ()
    found = ((layer, pattern.fullmatch(device.removeprefix("/dev/"))) for layer, pattern in names)
    return {(layer, name[1].replace("--", "-") if layer == "group" else name[1]) for layer, name in found if name}


def describe_stack(resource: Resource) -> Stack | None:
    """Return what the parameters of a resource show; None if it is no storage."""
    provides, name = resource.software.provides, resource.provided
    if provides == "mount":
        return _describe_mount(resource.id, resource.parameters.text("device"), name)
    if provides == "volume-group" and name:
        return Stack(resource.id, name, parts=frozenset({("group", name)}))
    return Stack(resource.id, parts=frozenset({("drbd", name)})) if provides == "drbd" else None


def list_stacks(store: Store, cib: Cib | None, node: str, at: float = inf, below: str = "") -> list[Stack]:
    """Return the storage of the cluster on a node; with `below`, only that resource and those that it starts after."""
    if cib:
        names = sorted(collect_reachable(map_predecessors(cib), below) if below else cib.resources)
        stacks = [stack for name in names if name in cib.resources and (stack := describe_stack(cib.resources[name]))]
    else:
        stacks = [stack for name, stack in _map_logged(store, node, at).items() if below in ("", name)]
    links = [*_list_links(store, node, at)] if stacks else []
    return [_add_lower_parts(stack, links) for stack in sorted(stacks, key=lambda stack: stack.resource != below)]


def collect_map_names(store: Store, node: str) -> set[str]:
    """Return the multipath maps that a node has logged or listed."""
    logged = {change.name for change in list_storage_changes(store, node) if change.layer == "map"}
    return logged | {listed.name for listed in list_multipath_maps(store, node)}


def _describe_mount(resource: str, device: str, folder: str) -> Stack:
    folder = folder.rstrip("/")
    return Stack(resource, device, folder, frozenset({("mount", folder), *split_device(device)}))


def _map_logged(store: Store, node: str, at: float) -> dict[str, Stack]:
    """Return the file systems as their agent logged them."""
    starts = select_events(store, node, -inf, at, MOUNT_REQUESTED)
    named = {strip_instance(start.daemon.partition("(")[2].removesuffix(")")): start.fields for start in starts}
    return {name: _describe_mount(name, fields["device"], fields["dir"]) for name, fields in named.items() if name}


def _add_lower_parts(stack: Stack, links: list[tuple[Part, Part]]) -> Stack:
    parts = {*stack.parts}
    while lower := {part for upper, part in links if upper in parts} - parts:
        parts |= lower
    return stack._replace(parts=frozenset(parts))


def _list_links(store: Store, node: str, at: float) -> Iterator[tuple[Part, Part]]:
    """Yield pairs of which the first stands on the second.  The kernel's names hold only within one boot."""
    booted, next_boot = find_uptime(store, node, at)
    changes = list_storage_changes(store, node, booted, at)
    mounts = {change.name: change.device for change in changes if change.layer == "mount" and change.device}
    for folder, device in mounts.items():
        yield from ((("mount", folder), part) for part in (("filesystem", device), *split_device(f"/dev/{device}")))
    for change in changes:
        if change.device and change.layer != "mount":
            lower = split_device(f"/dev/{change.device}") or split_device(f"/dev/mapper/{change.device}")
            yield from (((change.layer, change.name), part) for part in lower)
        elif change.layer == "lockspace" and change.has_come and not change.name.startswith("lvm_"):
            starts = select_events(store, node, change.ts - MOUNT_S, change.ts, MOUNT_REQUESTED)
            yield from ((("mount", start.fields["dir"]), ("lockspace", change.name)) for start in starts[-1:])
    for listed in list_multipath_maps(store, node):
        yield ("map", listed.wwid), ("map", listed.name)
        if next_boot == inf:
            yield ("filesystem", listed.kernel_name), ("map", listed.name)
    for row in list_block_devices(store, node, collect_map_names(store, node)):
        below = [(LISTED_LAYERS[kind], name) for name, kind in row.below if kind in LISTED_LAYERS]
        for upper in split_device(f"/dev/{row.name}") or split_device(f"/dev/mapper/{row.name}"):
            yield from ((upper, part) for part in below if part[0] == "map" or next_boot == inf)


def list_spared_resources(store: Store, node: str, at: float, failures: Sequence[Event]) -> list[str]:
    """Return the resources that stand on a known map, and of whose parts no failure names any."""
    named = {event.fields[key].rstrip(",") for event in failures for key in ("map", "device") if key in event.fields}
    maps = collect_map_names(store, node)
    stacks = list_stacks(store, load_latest_cib(store, at), node, at)
    on_maps = (stack for stack in stacks if maps & stack.list_names("map"))
    return [stack.resource for stack in on_maps if named.isdisjoint(name for _, name in stack.parts)]
