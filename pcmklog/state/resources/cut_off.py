"""The address resources that run on a node whose network for them is down when the logs end."""

from collections.abc import Iterator
from ipaddress import ip_address, ip_network
from typing import NamedTuple

from pcmklog.common.times import unknown_first
from pcmklog.model import Event, Line
from pcmklog.state.config.config_files import list_nodes, read_files
from pcmklog.state.host.collected.inventory import Address, Interface, read_interfaces
from pcmklog.state.membership.links import DeadLink, list_links_left_down
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.resources.tables import Run, list_runs
from pcmklog.store import Store

EITHER_END = "either-end"  # the variant of a finding if the link may have failed at the other node instead
ASSUMED_PREFIX = "24"  # of an address resource without cidr_netmask


class CutOff(NamedTuple):
    """An address that is cut off; `interface` lacks its carrier, and is empty if only a dead `link` shows the fault."""

    run: Run
    service: str
    address: str
    interface: str
    link: DeadLink | None
    since: float | None
    proofs: tuple[int | Line, ...]
    is_watched: bool


def find_cut_off_addresses(store: Store) -> Iterator[CutOff]:
    """Yield the first such address of each service."""
    runs = [run for run in list_runs(store) if run.role == "started" and run.covers()]
    links, fallen = (list_links_left_down(store), _map_fallen_cards(store)) if runs else ([], {})
    dead = {node: _list_dead_addresses(store, node) for node in {run.node for run in runs}}
    newest = find_input(store) if links or fallen or any(dead.values()) else None
    if newest is None or (cib := load_cib(store, newest.source)) is None:
        return
    is_watched, told = bool(cib.list_providing("connectivity")), set()
    for run in runs:
        resource = cib.resources.get(run.resource)
        if resource is None or resource.software.provides != "address" or resource.is_cloned:
            continue
        address, service = resource.provided, resource.parent or resource.id
        network = f"{address}/{resource.parameters.text('cidr_netmask') or ASSUMED_PREFIX}"
        link = next((one for one in links if _is_in_network(store, one, run.node, network)), None)
        saved = next((card for one, card in dead[run.node] if one.address == address), None)
        name = saved.name if saved else resource.parameters.text("nic")
        fall = fallen.get((run.node, name))
        is_up = fall and any(one.name == name and one.is_up for one in read_interfaces(store, run.node)[0])
        if fall and (is_up or unknown_first(fall.ts) < run.first_seen):  # not every driver logs that a link is up
            fall = None
        if service not in told and (saved or fall or (link and _may_be_at(store, link, run.node, links))):
            told.add(service)
            events = [*([fall.id] if fall else []), *([link.event] if link else [])]
            proofs: tuple[int | Line, ...] = (*events, *([saved.proof] if saved else []))
            since = fall.ts if fall else link.since if link else None
            yield CutOff(run, service, address, name if saved or fall else "", link, since, proofs, is_watched)


def _list_dead_addresses(store: Store, node: str) -> list[tuple[Address, Interface]]:
    interfaces, addresses = read_interfaces(store, node)
    dead = {one.name: one for one in interfaces if not one.is_up}
    return [(one, dead[one.interface]) for one in addresses if one.interface in dead]


def _map_fallen_cards(store: Store) -> dict[tuple[str | None, str], Event]:
    """Return, by node and interface, the kernel's last line if it says that the link is down."""
    events = store.events("kernel.link_down", "kernel.link_up") if store.has("kernel.link_down") else ()
    last = {(one.node, one.fields.get("interface", "")): one for one in events}
    return {key: one for key, one in last.items() if key[1] and one.kind == "kernel.link_down"}


def _is_in_network(store: Store, link: DeadLink, node: str, network: str) -> bool:
    entries = (one for file in read_files(store, "corosync.conf") for one in list_nodes(file) if one.name == node)
    entry = next(entries, None) if node in link.nodes else None
    try:
        return bool(entry and ip_address(entry.addresses[int(link.link)]) in ip_network(network, strict=False))
    except ValueError, IndexError:
        return False


def _may_be_at(store: Store, link: DeadLink, node: str, links: list[DeadLink]) -> bool:
    """Return whether a link may be broken at this end: nothing shows that it is at the other."""
    peer = min(link.nodes - {node}, default=node)
    losses = {end: sum(one.link == link.link and end in one.nodes for one in links) for end in (node, peer)}
    has_fallen = any(own == peer for own, _ in _map_fallen_cards(store))
    return losses[node] >= losses[peer] and not has_fallen and not _list_dead_addresses(store, peer)
