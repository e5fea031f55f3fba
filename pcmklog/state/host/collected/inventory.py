"""What a node had and ran when the bundle was collected.

Source: the plugins networking, process, filesys and systemd of sos; bin/supportconfig of supportutils.
"""

from collections.abc import Callable, Hashable, Iterable, Iterator
from itertools import chain
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.times import unknown_first
from pcmklog.database.once import once_per_arguments
from pcmklog.ingest.shapes.records import split_known_header
from pcmklog.model import Line
from pcmklog.parsers.inventory import network, system
from pcmklog.parsers.inventory.network import Address, Interface, Lines, Listener
from pcmklog.parsers.inventory.system import Mount, Process
from pcmklog.parsers.inventory.unit_properties import UnitState
from pcmklog.state.host.boots.unit_states import map_unit_states
from pcmklog.state.host.collected.outputs import MAX_LINE_LENGTH, SYSSTATS, CommandOutput, read_node_outputs
from pcmklog.state.host.logs.search import find_in_service_log, find_in_system_logs, select_system_chunks
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.store import Store

__all__ = [
    "Address",
    "HostsEntry",
    "Interface",
    "Inventory",
    "Listener",
    "Mount",
    "Process",
    "UnitState",
    "find_inventory",
    "read_interfaces",
]

IP = CommandOutput.named(SYSSTATS, "ip(?: [a-z0-9]+)*? (?:a|addr|address|link)")
SOCKETS = CommandOutput.named(SYSSTATS, "ss", "netstat")
PROCESSES = CommandOutput.named(SYSSTATS, "ps")
MOUNTS = CommandOutput.named(SYSSTATS, "mounts?")
LISTENING = (b"istening on", b"istening at")
MAX_LISTENING_CHUNKS = 4  # of each log


class HostsEntry(NamedTuple):
    """A name in /etc/hosts with its address; the first entry of a name counts."""

    name: str
    address: str
    proof: Line


class Inventory(NamedTuple):
    """The things of a node; each list is None if the bundle does not have it.

    `interfaces` and `addresses` are complete.  `listeners` and `enabled_units` may have only some.
    """

    interfaces: tuple[Interface, ...] | None = None
    addresses: tuple[Address, ...] | None = None
    mounts: tuple[Mount, ...] | None = None
    listeners: tuple[Listener, ...] | None = None
    processes: tuple[Process, ...] | None = None
    enabled_units: tuple[UnitState, ...] | None = None
    hosts: tuple[HostsEntry, ...] | None = None


def find_inventory(store: Store, node: str | None, until: float = inf) -> Inventory:
    """Return the inventory of a node; the ports that its programs announced are sought in the logs before `until`."""
    if node is None:
        return Inventory()
    collected = _read_outputs(store, node)
    logged = sorted(_find_announced_listeners(store, node, until), key=lambda one: -unknown_first(one.logged_at))
    listeners = _drop_repeated([*(collected.listeners or ()), *logged], attrgetter("port", "address", "program"))
    return collected._replace(listeners=listeners)


def read_interfaces(store: Store, node: str) -> tuple[tuple[Interface, ...], tuple[Address, ...]]:
    """Return the interfaces and addresses of a node, without the cost of its whole inventory."""
    # A list without the loopback interface is that of a single one.
    links = _parse_outputs(store, node, IP, network.parse_interfaces)
    interfaces = [own for own in links if any(one.name == "lo" for one in own)]
    listed = _parse_outputs(store, node, IP, network.parse_addresses)
    addresses = [own for own in listed if any(one.interface == "lo" for one in own)]
    return (
        _drop_repeated(chain(*interfaces), attrgetter("name")) or (),
        _drop_repeated(chain(*addresses), attrgetter("address", "interface")) or (),
    )


def _parse_outputs[Item](
    store: Store, node: str, output: CommandOutput, parser: Callable[[Lines], Iterable[Item]]
) -> list[list[Item]]:
    return [[*parser(lines)] for lines in read_node_outputs(store, node, output)]


@once_per_arguments
def _read_outputs(store: Store, node: str) -> Inventory:
    def parse[Item](output: CommandOutput, parser: Callable[[Lines], Iterable[Item]]) -> list[list[Item]]:
        return _parse_outputs(store, node, output, parser)

    interfaces, addresses = read_interfaces(store, node)
    processes = sorted(
        chain(*parse(PROCESSES, system.parse_processes)), key=lambda one: (one.pid, -len(one.command), not one.user)
    )
    hosts = (HostsEntry(row.path, row.value, Line(row.source, row.line)) for row in store.settings("hosts", node=node))
    return Inventory(
        interfaces or None,
        addresses or None,
        _drop_repeated(chain(*parse(MOUNTS, system.parse_mounts)), attrgetter("device", "path")),
        _drop_repeated(chain(*parse(SOCKETS, network.parse_listeners)), attrgetter("port", "address", "program")),
        _drop_repeated(processes, attrgetter("pid")),
        tuple(one for one in map_unit_states(store).get(node, {}).values() if one.is_enabled) or None,
        _drop_repeated(hosts, attrgetter("name", "address")),
    )


def _find_announced_listeners(store: Store, node: str, until: float) -> Iterator[Listener]:
    chunks = select_system_chunks(store, -inf, until, [node], MAX_LISTENING_CHUNKS)
    hits = [(hit, "") for hit in find_in_system_logs(store, chunks, LISTENING)]
    for log in (log for log in find_service_logs(store) if log.source.node == node):
        found = find_in_service_log(store, log, (-inf, until), LISTENING, MAX_LISTENING_CHUNKS)
        hits += ((hit, log.program) for hit in found)
    for hit, program in hits:
        if (
            hit.node == node
            and hit.ts <= until
            and (announced := network.parse_announcement(hit.text[:MAX_LINE_LENGTH]))
        ):
            header = None if program else split_known_header(hit.text.encode())
            yield Listener(*announced, header.program if header else program, hit.proof, hit.ts)


def _drop_repeated[Item](items: Iterable[Item], key: Callable[[Item], Hashable]) -> tuple[Item, ...] | None:
    """Return the first item of each key; None if there are none."""
    first: dict[Hashable, Item] = {}
    for item in items:
        first.setdefault(key(item), item)
    return tuple(first.values()) or None
