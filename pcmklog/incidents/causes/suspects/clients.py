"""Tell what a change that cut Corosync off did to the clients of the services."""

from itertools import product

from pcmklog.incidents.failures.harm import Harm
from pcmklog.state.history.change import Change
from pcmklog.state.host.filters.rules import ADDITIONS, ANY_ADDRESS, CLIENT_PORT, IN, Packet, is_in_network
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.store import Store

WELL_KNOWN_PORTS = (0, 1023)


def spares_clients(change: Change) -> bool:
    """Return whether new rules of a firewall let all TCP pass, and UDP to the well-known ports."""
    packets = [
        packet
        for family, anywhere in ANY_ADDRESS.items()
        for packet in (
            Packet(IN, family, "tcp", anywhere, anywhere),
            Packet(IN, family, "udp", anywhere, anywhere, CLIENT_PORT, WELL_KNOWN_PORTS),
        )
    ]
    edits = [one for one in change.edits if one.may_shut_out]
    pairs = product(edits, packets)
    return bool(edits) and all(one.action in ADDITIONS and one.rule.test(packet) is False for one, packet in pairs)


def list_cut_off_addresses(store: Store, harm: Harm, change: Change) -> list[str]:
    """Return the address resources on an interface that went down: by its name, or by Corosync's only network."""
    used = find_input(store, harm.at) if change.kind == "link-down" else None
    if used is None or (cib := load_cib(store, used.source)) is None:
        return []
    own = [one.address for one in harm.endpoints if one.node == change.node]
    found = []
    for resource in cib.list_providing("address"):
        name, prefix = resource.parameters.text("nic"), resource.parameters.text("cidr_netmask")
        if name == change.target or (
            not name and len(own) == 1 and is_in_network(own[0], f"{resource.provided}/{prefix}")
        ):
            found.append(resource.id)
    return found
