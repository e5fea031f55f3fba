"""Check known problems against the state that was collected from a node, such as the output of `ip address`.

The state was collected after the failure. It refutes a problem only if nothing suggests a repair in between.
"""

from collections.abc import Callable
from ipaddress import ip_address, ip_interface
from math import inf
from typing import TYPE_CHECKING

from pcmklog.incidents.causes.questions import Case
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.known.matching import Match
from pcmklog.state.config.config_files import list_nodes, read_files
from pcmklog.state.host.collected.inventory import read_interfaces
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.sequences.daemon_run import MESSAGING

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource


def is_refuted_by_state(case: Case, finding: Finding, match: Match) -> bool:
    """Return whether the collected state of a finding's node contradicts an unconfirmed known problem."""
    if match.confirmation or not finding.node or not match.problem.refuted_by:
        return False
    return CHECKS[match.problem.refuted_by](case, finding, finding.node)


def _has_subnet(case: Case, finding: Finding, node: str) -> bool:
    """Return whether a node has an active interface that matches the parameters of an address resource."""
    if (resource := _find_unrepaired_resource(case, finding)) is None:
        return False
    ip, nic, netmask = map(resource.parameters.text, ("ip", "nic", "cidr_netmask"))
    try:
        wanted = ip_address(ip)
    except ValueError:
        return False
    interfaces, addresses = read_interfaces(case.store, node)
    active = {interface.name for interface in interfaces if interface.is_up}
    for own in addresses:
        is_as_configured = own.interface in active and nic in ("", own.interface) and netmask in ("", str(own.prefix))
        if is_as_configured and own.address != ip and wanted in ip_interface(f"{own.address}/{own.prefix}").network:
            return True
    return False


def _has_interface(case: Case, finding: Finding, node: str) -> bool:
    resource = _find_unrepaired_resource(case, finding)
    interfaces, _ = read_interfaces(case.store, node)
    return resource is not None and resource.parameters.text("nic") in {one.name for one in interfaces}


def _has_ring_address(case: Case, finding: Finding, node: str) -> bool:
    last_run = find_last_run(case.store, node, MESSAGING, inf)
    if last_run and last_run.how == "running" and (last_run.began or -inf) > (finding.at or -inf):
        return False
    _, addresses = read_interfaces(case.store, node)
    own = {one.address for one in addresses if one.interface != "lo"}
    files = (file for file in read_files(case.store, "corosync.conf") if file.node == node)
    return any(not own.isdisjoint(entry.addresses[:1]) for file in files for entry in list_nodes(file))


def _find_unrepaired_resource(case: Case, finding: Finding) -> Resource | None:
    """Return the resource that failed, unless it has run on that node since."""
    cib = case.load_cib(finding.at)
    if cib is None or len(finding.resources) != 1:
        return None
    name = strip_instance(finding.resources[0])
    runs = (run for run in list_runs(case.store) if (run.resource, run.node) == (name, finding.node))
    if any(run.first_seen > (finding.at or -inf) for run in runs):
        return None
    return cib.resources.get(name)


CHECKS: dict[str, Callable[[Case, Finding, str], bool]] = {
    "subnet-present": _has_subnet,
    "interface-present": _has_interface,
    "ring-address-present": _has_ring_address,
}
"""The checks by the values of `refuted_by` in a known problem."""
