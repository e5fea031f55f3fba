"""Suspect a missing route if an address agent finds no interface, although the node has one in the right subnet."""

import re
from ipaddress import ip_address, ip_interface
from math import inf
from typing import TYPE_CHECKING

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.diagnosis.catalogue import make_remedy
from pcmklog.incidents.diagnosis.questions import Case
from pcmklog.incidents.diagnosis.rulings import POSSIBLE, Suspect
from pcmklog.incidents.failures.errors import Error
from pcmklog.state.host.collected.inventory import Address, read_interfaces
from pcmklog.state.resources.tables import list_runs

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pcmklog.parsers.cib.model import Resource
    from pcmklog.store import Store

NO_INTERFACE = re.compile(r"Unable to find nic or netmask")  # findif.sh searches the routes, not the addresses


def find_missing_route(case: Case, error: Error) -> Suspect | None:
    """Return the suspicion that a subnet's route is missing, if the node's addresses rule out the usual causes."""
    finding = error.subject.finding
    if not (finding.node and any(map(NO_INTERFACE.search, error.messages))):
        return None
    runs = (run for run in list_runs(case.store) if (run.resource, run.node) == (error.resource, finding.node))
    if any(run.first_seen > (finding.at or inf) for run in runs):  # the listing shows the repaired state
        return None
    cib = case.load_cib(finding.at)
    resource = cib.resources.get(error.resource) if cib else None
    own = find_subnet_address(case.store, finding.node, resource) if resource else None
    if own is None:
        return None
    subnet = str(ip_interface(f"{own.address}/{own.prefix}").network)
    values = {"resource": error.resource, "subnet": subnet, "interface": own.interface, "address": own.address}
    claim = conclude(
        "RouteMissing",
        cite("inferred", own.proof, None, finding.node),
        resource=error.resource,
        subnet=subnet,
        interface=own.interface,
        address=own.address,
    )
    return Suspect(POSSIBLE, [claim], [make_remedy("restore-subnet-route", finding, values)])


def find_subnet_address(store: Store, node: str, resource: Resource) -> Address | None:
    """Return a node's address in the subnet of an address resource, on an interface that was up."""
    interfaces, addresses = read_interfaces(store, node)
    up = {interface.name for interface in interfaces if interface.is_up}
    return _select_matching_address(resource, (one for one in addresses if one.interface in up))


def _select_matching_address(resource: Resource, addresses: Iterable[Address]) -> Address | None:
    """Return the node's address whose subnet and interface match the parameters of an address resource."""
    ip, nic, netmask = map(resource.parameters.text, ("ip", "nic", "cidr_netmask"))
    try:
        wanted = ip_address(ip)
    except ValueError:
        return None
    for own in addresses:
        is_as_configured = nic in ("", own.interface) and netmask in ("", str(own.prefix))
        if is_as_configured and own.address != ip and wanted in ip_interface(f"{own.address}/{own.prefix}").network:
            return own
    return None
