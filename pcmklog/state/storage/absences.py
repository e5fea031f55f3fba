"""Storage that a node lacks, compared with the last start that worked, and what kept it away."""

import re
from collections.abc import Iterator
from itertools import groupby
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LONGEST_STARTUP_S
from pcmklog.model import Line
from pcmklog.parsers.inventory.packaged_units import match_unit
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.collected.outputs import CommandOutput, read_node_outputs
from pcmklog.state.host.peers.peer_files import compare_peer_files, read_etc_files
from pcmklog.state.storage.changes import StorageChange, find_uptime, list_storage_changes, load_layers, map_present
from pcmklog.state.storage.gaps import FROM_HOST, SAME_LOGIN_S
from pcmklog.state.storage.providers import DEVICE_SETTLING_S
from pcmklog.state.storage.stacks import Stack, split_device
from pcmklog.store import Store

NODE_RECORDS = CommandOutput(compile_lazily(r"(?:^|[/!])(?:etc|var/lib)/iscsi/nodes/"))
PRINTED_RECORDS = CommandOutput.named("iscsiadm m node")  # one for each portal and interface
STARTUP_KEYS = ("node.startup", "node.conn[0].startup")  # open-iscsi logs in at boot if either says so
DEVICES_FILE = "/etc/lvm/devices/system.devices"  # lvmdevices(8)
LISTED_DISK = compile_lazily(r"IDNAME=(\S+) DEVNAME=(\S+) PVID=(\w+)")
NAMED_ALIKE = ("session", "map")  # on all nodes and in all boots, and always logged when they come


class Setting(NamedTuple):
    """A setting that decides whether a layer comes up."""

    layer: str
    name: str
    path: str
    proof: Line


def list_carriers(store: Store, node: str, stack: Stack, at: float) -> list[StorageChange]:
    """Return the sessions and maps on which a stack stood at a time, the lowest first."""
    present = map_present(list_storage_changes(store, node, find_uptime(store, node, at)[0], at))
    own = [change for part, change in present.items() if part in stack.parts and change.layer in FROM_HOST]
    sessions = (change for change in present.values() if change.layer == "session")
    brought = [
        login for login in sessions if any(-DEVICE_SETTLING_S <= part.ts - login.ts <= SAME_LOGIN_S for part in own)
    ]
    return [*dict.fromkeys((*brought, *(change for change in own if change.layer in NAMED_ALIKE)))]


def list_absent(store: Store, node: str, carriers: list[StorageChange], at: float) -> list[StorageChange] | None:
    """Return the carriers that have not come since the boot of a node; None if that boot is not in the logs."""
    booted, _ = find_uptime(store, node, at)
    come = {(change.layer, change.name) for change in list_storage_changes(store, node, booted, at)}
    return None if booted == -inf else [change for change in carriers if (change.layer, change.name) not in come]


def map_manual_targets(store: Store, node: str) -> dict[str, Line]:
    """Return the iSCSI targets that no record of a node lets it log in to at boot, each with a line that says so."""
    manual: dict[str, Line] = {}
    automatic: set[str] = set()
    for record in _read_records(store, node):
        startups = [record[key] for key in STARTUP_KEYS if key in record]
        if "node.name" in record and startups:
            manual.setdefault(record["node.name"][0], startups[0][1])
            automatic.update(record["node.name"][0] for value, _ in startups if value != "manual")
    return {target: proof for target, proof in manual.items() if target not in automatic}


def list_boot_starts(store: Store, node: str, at: float) -> list[UnitChange]:
    """Return the units that the last boot of a node tried to start before a time."""
    booted, _ = find_uptime(store, node, at)
    changes = read_unit_changes(store, node, booted, min(booted + LONGEST_STARTUP_S, at)) if booted > -inf else ()
    return [change for change in changes if change.action in ("starting", "started", "finished", "failed")]


def select_layer_unit(starts: list[UnitChange], layer: str) -> UnitChange | None:
    """Return the first start of a unit that brings a layer."""
    units = load_layers()[layer]["units"]
    return next((start._replace(unit=unit) for start in starts if (unit := match_unit(start.name, units))), None)


def list_differing_settings(store: Store, node: str, peer: str, stack: Stack) -> Iterator[Setting]:
    """Yield the settings that decide on a layer of a stack, and that a node does not have as a peer does."""
    files = [file for file in compare_peer_files(store, node) if peer in file.peers_modified]
    for name, layer in load_layers().items():
        for file in files if "files" in layer and stack.list_names(name) else ():
            lines = (*file.only_here, *file.only_on_peers) if re.match(layer["files"], file.path) else ()
            keys = ((re.match(layer["settings"], line.text), line) for line in lines)
            yield from [Setting(name, key[0], file.path, line.proof) for key, line in keys if key][:1]


def find_unlisted_disk(store: Store, node: str, peer: str, stack: Stack) -> tuple[str, str, Line, bool] | None:
    """Return a disk that only the peer's LVM may use, its PVID and line, and whether it is known to carry a stack."""
    paths = (DEVICES_FILE, "/etc/lvm/lvm.conf", "/etc/lvm/lvmlocal.conf")
    here, there = (read_etc_files(store, name, paths.__contains__) for name in (node, peer))
    text = "".join(f"{line.text} " for lines in here.values() for line in lines)
    if DEVICES_FILE not in here or not stack.list_names("group") or re.search(r"use_devicesfile ?= ?0", text):
        return None
    listed = [(disk, line.proof) for line in there.get(DEVICES_FILE, ()) if (disk := LISTED_DISK.search(line.text))]
    own = [(disk, proof) for disk, proof in listed if split_device(disk[2]) & stack.parts]
    for disk, proof in own or [pair for pair in listed if pair[0][1].startswith("mpath-")]:
        if f"IDNAME={disk[1]} " not in text and f"PVID={disk[3]} " not in text:
            return disk[2], disk[3], proof, bool(own)
    return None


def _read_records(store: Store, node: str) -> Iterator[dict[str, tuple[str, Line]]]:
    """Yield the records of a node's iSCSI targets: the value and the line of each key."""
    for lines in (*read_node_outputs(store, node, NODE_RECORDS), *read_node_outputs(store, node, PRINTED_RECORDS)):
        for _, record in groupby(lines, lambda line: line[1].startswith("# END RECORD")):
            pairs = ((proof, *text.partition("=")) for proof, text in record)
            yield {key.strip(): (value.strip(), proof) for proof, key, _, value in pairs}
