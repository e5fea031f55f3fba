"""When each layer of a node's storage came and went, from the lines of the kernel, the daemons and the agents."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Mapping
from math import inf
from operator import attrgetter
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.windows import MOUNT_S, SYSLOG_START_S
from pcmklog.model import DatedEvent
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.store import Store, once

MOUNT_REQUESTED = "block.mount_requested"


class StorageChange(NamedTuple):
    """A thing of a layer that came or went; `device` is what it stands on, where the log shows that."""

    ts: float
    layer: str
    name: str
    has_come: bool
    event: int
    device: str = ""

    @property
    def title(self) -> str:
        """Its name with its layer: `the disk sdb`."""
        return f"{load_layers()[self.layer]['noun']} {self.name}"


def load_layers() -> Mapping[str, Mapping[str, Any]]:
    """Return the layers by their names, from the bottom up."""
    return dict(packaged.table("pcmklog.state.storage", "layers.toml")["layer"])


def list_storage_changes(store: Store, node: str, since: float = -inf, until: float = inf) -> list[StorageChange]:
    """Return the changes of a node in a time range, in order."""
    own, key = _map_changes(store).get(node, []), attrgetter("ts")
    return own[bisect_left(own, since, key=key) : bisect_right(own, until, key=key)]


def map_present(changes: Iterable[StorageChange]) -> dict[tuple[str, str], StorageChange]:
    """Return what is there after some changes, by layer and name, with the change that brought it."""
    present: dict[tuple[str, str], StorageChange] = {}
    for change in changes:
        if change.has_come:
            present.setdefault((change.layer, change.name), change)
        else:
            present.pop((change.layer, change.name), None)
    return present


def find_uptime(store: Store, node: str, at: float) -> tuple[float, float]:
    """Return the boots of a node before and after a time; infinite where none is logged."""
    boots = [boot.began for boot in list_boot_spans(store, node)]
    last = max((ts for ts in boots if ts <= at), default=-inf)
    return last - SYSLOG_START_S, min((ts for ts in boots if ts > at), default=inf)


def select_events(store: Store, node: str, since: float, until: float, *kinds: str) -> list[DatedEvent]:
    """Return the events of some kinds that a node logged in a time range."""
    return [event for event in store.dated_events(*kinds, node=node) if since <= event.ts <= until]


@once
def _map_changes(store: Store) -> dict[str, list[StorageChange]]:
    kinds = {
        kind: (name, layer["field"], way == "came")
        for name, layer in load_layers().items()
        for way in ("came", "went")
        for kind in layer.get(way, ())
    }
    by_node: dict[str, list[DatedEvent]] = {}
    for event in store.dated_events(*kinds, MOUNT_REQUESTED) if store.has(*kinds) else ():
        if event.node:
            by_node.setdefault(event.node, []).append(event)
    return {node: [*_read_changes(events, kinds)] for node, events in by_node.items()}


def _read_changes(events: Iterable[DatedEvent], kinds: Mapping[str, tuple[str, str, bool]]) -> Iterator[StorageChange]:
    """Yield the changes of one node.  The kernel's mount is that of an agent if no other agent was mounting."""
    requested: dict[str, float] = {}
    for event in events:
        ts, fields = event.ts, event.fields
        if event.kind == MOUNT_REQUESTED:
            requested[fields["dir"]] = ts
            continue
        layer, field, has_come = kinds[event.kind]
        name, device = fields.get(field, ""), fields.get("device", "") if field != "device" else ""
        if layer == "volume" and not event.daemon.startswith("LVM"):
            continue
        if layer == "drbd":
            name, has_come = name.removeprefix("block ").removeprefix("drbd "), fields.get("to") == "Primary"
        yield StorageChange(ts, layer, name, has_come, event.id, device.rpartition("/")[2])
        if layer == "filesystem" and has_come:
            requested = {folder: at for folder, at in requested.items() if ts - at <= MOUNT_S}
            if len(requested) == 1:
                yield StorageChange(ts, "mount", requested.popitem()[0], has_come, event.id, name)


def list_storage_steps(
    store: Store, node: str, kind: str, since: float, until: float
) -> Iterator[tuple[str, StorageChange, StorageChange]]:
    """Yield the step of each layer with its first and its last thing; what comes or goes twice counts once."""
    by_layer: dict[str, dict[str, StorageChange]] = {}
    for change in list_storage_changes(store, node, since, until):
        if change.has_come == (kind == "startup"):
            by_layer.setdefault(change.layer, {}).setdefault(change.name, change)
    for layer, things in by_layer.items():
        if step := load_layers()[layer].get(kind):
            changes = [*things.values()]
            yield step, changes[0], changes[-1]
