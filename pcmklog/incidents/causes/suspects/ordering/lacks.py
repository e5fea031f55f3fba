"""Describe what a failed resource or daemon may have lacked: the kind of lack, and the things that it uses."""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from typing import NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.table_keys import read_record
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.failures.errors import is_unanswered
from pcmklog.incidents.failures.reasons import classify_reason, list_named_things
from pcmklog.model import Line
from pcmklog.parsers.cib.model import Resource
from pcmklog.state.config.config_files import list_nodes, read_files
from pcmklog.state.fencing.devices import list_sbd_disks
from pcmklog.state.host.boots.unit_survey import read_unit_settings
from pcmklog.state.host.collected.inventory import find_inventory, read_interfaces
from pcmklog.state.host.collected.symlinks import follow_symlinks, map_symlinks
from pcmklog.state.host.network.bound_addresses import list_bound_addresses
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Store

HOST_PARAMETER = compile_lazily(r"(?i)host|server|addr|^ip$|portal|url")
HOST_NAME = compile_lazily(r"[A-Za-z][\w-]*(?:\.[\w-]+)*")
DOMAIN_NAME = compile_lazily(r"(?<![\w./@-])[A-Za-z][\w-]*(?:\.[A-Za-z][\w-]*)+(?![\w/-])")
CONFIGURED_PATHS = ("parameter", "data", "configured", "program")  # parts of a footprint
QNETD_PORT = "5403"
ENVIRONMENTS = ("/etc/default", "/etc/sysconfig")
COROSYNC_SETTINGS = {
    "corosync": ("totem.keyfile", "logging.logfile"),
    "corosync-qdevice": ("quorum.device.net.host",),
}


class Lack(NamedTuple):
    """An entry of `lacks.toml`, which describes the fields."""

    words: str
    things: tuple[str, ...] = ()
    reasons: tuple[str, ...] = ()
    error: str = ""
    is_of_network: bool = False
    wait: Mapping[str, str] = {}

    def is_shown_by(self, message: str) -> bool:
        """Return whether an error is of the kind that this lack leads to."""
        reason = classify_reason(message)
        if reason and reason.name in self.reasons:
            return True
        return bool(self.error and re.search(self.error, message, re.IGNORECASE))


class UsedThing(NamedTuple):
    """A path, address, host, port or device that an error or the configuration names, with the lines that do.

    If the named path only leads to this one, `link` is the symbolic link in it.
    """

    kind: str
    value: str
    is_in_error: bool = False
    proofs: tuple[Line, ...] = ()
    link: str = ""


@cache
def load_lacks() -> dict[str, Lack]:
    """Return the kinds of lack by name."""
    table = packaged.table(__package__, "lacks.toml")
    return {name: read_record(Lack, entry, f"lacks.toml, [{name}]") for name, entry in table.items()}


def list_lacks(errors: Iterable[str]) -> list[Lack]:
    """Return the kinds of lack that some errors show, the most specific first."""
    messages, lacks = [*errors], load_lacks()
    shown = [lack for lack in lacks.values() if any(map(lack.is_shown_by, messages))]
    if lacks["connection"] not in shown and any(map(is_unanswered, messages)):
        shown.append(lacks["connection"])
    return sorted(shown, key=lambda lack: not lack.is_of_network)


def list_own_units(failure: Failure) -> list[str]:
    """Return the systemd units that run the resource or daemon of a failure."""
    return [f"{failure.unit}.service"] if failure.unit else [*map_units(failure.store).get(failure.name, ())]


def list_used_things(failure: Failure, errors: Iterable[str]) -> list[UsedThing]:
    """Return what the errors of a failure name, and then what the configuration of the resource or daemon names."""
    things = [*_list_error_things(errors), *_list_unit_things(failure)]
    if failure.resource:
        things += _list_resource_things(failure, failure.resource)
    elif failure.unit and failure.node:
        things += list_daemon_things(failure.store, failure.unit, failure.node)
    things += _list_addresses_of_hosts(failure.store, failure.node, things)
    if failure.unit == "corosync" and failure.node:
        things = [*_list_addresses_of_link_names(failure.store, failure.node, things), *things]
    things += _list_link_targets(failure, things)
    return [*{(thing.kind, thing.value): thing for thing in reversed(things)}.values()][::-1]


def _list_link_targets(failure: Failure, things: Iterable[UsedThing]) -> list[UsedThing]:
    """Return the paths to which the used paths lead through symbolic links."""
    paths = [thing for thing in things if thing.kind == "path"]
    links = map_symlinks(failure.store, failure.node, failure.at) if paths and failure.node else {}
    hops = ((thing, [*follow_symlinks(links, thing.value)]) for thing in paths)
    return [thing._replace(value=target, link=way[0][0]) for thing, way in hops for _, target in way]


def _list_error_things(errors: Iterable[str]) -> Iterator[UsedThing]:
    for message in errors:
        is_lookup = load_lacks()["name"].is_shown_by(message)
        for kind, value in list_named_things(message):
            if kind != "word":
                yield UsedThing(kind, value, is_in_error=True)
            elif is_lookup and HOST_NAME.fullmatch(value):
                yield UsedThing("host", value, is_in_error=True)
        if is_lookup:
            yield from (UsedThing("host", name, is_in_error=True) for name in DOMAIN_NAME.findall(message))


def _list_resource_things(failure: Failure, resource: Resource) -> Iterator[UsedThing]:
    for need in failure.needs:
        if need.part in CONFIGURED_PATHS and need.source:
            yield UsedThing("path", need.name)
        elif need.part == "interface":
            yield UsedThing("device", need.name)
    for name in resource.parameters:
        value = resource.parameters.text(name)
        yield from _list_things_in(value)
        if HOST_PARAMETER.search(name) and not name.startswith("pcmk_") and HOST_NAME.fullmatch(value):
            yield UsedThing("host", value)


def _list_unit_things(failure: Failure) -> Iterator[UsedThing]:
    """Yield what the unit files and the environment files of a resource or daemon name."""
    store, node = failure.store, failure.node or ""
    for unit in list_own_units(failure):
        for key, value, proof in read_unit_settings(store, node, unit):
            if key not in ("Description", "Documentation"):
                yield from _list_things_in(value.lstrip("-"), proof)
        paths = {f"{directory}/{unit.removesuffix('.service')}" for directory in ENVIRONMENTS}
        for lines in read_etc_files(store, node, paths.__contains__).values():
            yield from (thing for line in lines for thing in _list_things_in(line.text, line.proof))


def _list_things_in(text: str, *proofs: Line) -> Iterator[UsedThing]:
    return (UsedThing(kind, value, proofs=proofs) for kind, value in list_named_things(text) if kind != "word")


def list_daemon_things(store: Store, daemon: str, node: str) -> Iterator[UsedThing]:
    """Yield what the configuration of one of the cluster's daemons names."""
    files = read_files(store, "corosync.conf")
    for file in [file for file in files if file.node == node] or files[:1]:
        for path in COROSYNC_SETTINGS.get(daemon, ()):
            if value := file.get(path):
                yield _name_setting(value, (*file.locate(path),))
    if daemon == "corosync-qdevice":
        yield UsedThing("port", next((file.get("quorum.device.net.port") for file in files), "") or QNETD_PORT)
    elif daemon == "corosync":
        yield from list_link_things(store, node)
    elif daemon == "sbd":
        yield from (UsedThing("path", disk) for disk in list_sbd_disks(store, node))


def list_link_things(store: Store, node: str) -> Iterator[UsedThing]:
    """Yield the interfaces and addresses of a node's Corosync links, and the addresses of its peers."""
    files = read_files(store, "corosync.conf")
    bound = (address for address in list_bound_addresses(store, node) if not address.is_loopback)
    own: dict[str, tuple[Line, ...]] = {address.address: (address.proof,) for address in bound}
    peers: dict[str, tuple[Line, ...]] = {}
    for file in [file for file in files if file.node == node] or files[:1]:
        for entry in list_nodes(file):
            for link, address in enumerate(entry.addresses):
                proofs = (*file.locate(f"{entry.section}.ring{link}_addr"),)
                (own if entry.name == node or address in own else peers)[address] = proofs
    for listed in read_interfaces(store, node)[1]:
        if listed.address in own:
            yield UsedThing("device", listed.interface, proofs=(*own[listed.address], listed.proof))
    yield from (_name_setting(address, proofs) for address, proofs in (own | peers).items())


def _name_setting(value: str, proofs: tuple[Line, ...]) -> UsedThing:
    kinds = (kind for kind, named in list_named_things(value) if named == value and kind != "word")
    return UsedThing(next(kinds, "host"), value, proofs=proofs)


def _list_addresses_of_hosts(store: Store, node: str | None, things: Iterable[UsedThing]) -> list[UsedThing]:
    hosts = {thing.value: thing for thing in things if thing.kind == "host"}
    entries = find_inventory(store, node).hosts or () if hosts else ()
    return [
        UsedThing("address", entry.address, hosts[entry.name].is_in_error, (entry.proof,))
        for entry in entries
        if entry.name in hosts
    ]


def _list_addresses_of_link_names(store: Store, node: str, things: Iterable[UsedThing]) -> Iterator[UsedThing]:
    """Yield the addresses that Corosync used in other runs for the links whose names it could not resolve."""
    unresolved = {thing.value for thing in things if thing.kind == "host" and thing.is_in_error}
    entries = (entry for file in read_files(store, "corosync.conf") for entry in list_nodes(file) if entry.name == node)
    links = {link for entry in entries for link, name in enumerate(entry.addresses) if name in unresolved}
    for bound in list_bound_addresses(store, node):
        if (bound.link or 0) in links:  # only knet logs the number, and the other transports have one link
            yield UsedThing("address", bound.address, is_in_error=True, proofs=(bound.proof,))
