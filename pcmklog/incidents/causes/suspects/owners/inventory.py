"""Look the interface or the port of an error up in the inventory of its node."""

from collections.abc import Sequence
from math import inf
from typing import TYPE_CHECKING

from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.failures.errors import Error
from pcmklog.incidents.failures.subjects import find_stems
from pcmklog.parsers.software.facts import list_other_names
from pcmklog.state.host.collected.inventory import Inventory, Listener, find_inventory
from pcmklog.state.host.logs.programs import is_kind
from pcmklog.state.resources.tables import list_runs
from pcmklog.words import list_first

MAX_INTERFACES = 4
if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource

INTERFACES = ("nic", "iface", "interface")
ANY_ADDRESS = frozenset({"", "*", "0.0.0.0", "::"})  # noqa: S104 - nothing is bound


def select_missing_interface(resource: Resource, error: Error, inventory: Inventory) -> str | None:
    """Return the parameter whose value the error names, and that is no interface of the node or alias of one."""
    present = {name for one in inventory.interfaces or () for name in (one.name, *one.other_names)}
    named = {value for value in error.list_values("device", "word") if value.partition(":")[0] not in present}
    return next((name for name in INTERFACES if resource.parameters.text(name) in named), None) if present else None


def find_missing_interface(case: Case, error: Error) -> Suspect | None:
    """Return that a parameter names an interface that the node lacks, unless the cluster creates interfaces itself."""
    finding = error.subject.finding
    cib = case.load_cib(finding.at) if error.list_values("device", "word") else None
    if cib is None or (resource := cib.resources.get(error.resource)) is None or cib.list_providing("interface"):
        return None
    inventory = find_inventory(case.store, finding.node, finding.at or inf)
    if (name := select_missing_interface(resource, error, inventory)) is None:
        return None
    interfaces = [one for one in inventory.interfaces or () if one.name != "lo"]
    claim = conclude(
        "ValueNotOnNode",
        cite("inferred", interfaces[0].proof if interfaces else None, None, finding.node),
        resource=resource.id,
        name=name,
        value=resource.parameters.text(name),
        present=list_first([one.name for one in interfaces], MAX_INTERFACES),
    )
    return Suspect(PROVEN, [claim], [make_remedy("correct-parameter", finding, {"name": name})])


def select_port_holder(error: Error, listeners: Sequence[Listener]) -> Listener | None:
    """Return another program that listens on the port and the address of an error.

    A program's own word may be days old, so only the list of sockets counts.  systemd listens on behalf of a unit.
    """
    ports, addresses = error.list_values("port"), set(error.list_values("address"))
    subject = error.subject
    names = {subject.agent_name.lower(), *subject.binaries, *subject.programs}
    names |= list_other_names(names)
    for one in (one for one in listeners if str(one.port) in ports and one.program and one.logged_at is None):
        is_own = one.program.lower() in names or not find_stems(one.program).isdisjoint(names)
        overlaps = not addresses or one.address in addresses or not ANY_ADDRESS.isdisjoint({one.address, *addresses})
        if overlaps and not is_own and not is_kind(one.program, "supervisors"):
            return one
    return None


def find_port_holder(case: Case, error: Error) -> Suspect | None:
    """Return who holds the port of an error; if the resource has run there since, the port had been freed."""
    finding = error.subject.finding
    if error.reason != "address in use":
        return None
    runs = (run for run in list_runs(case.store) if (run.resource, run.node) == (error.resource, finding.node))
    if any(run.first_seen > (finding.at or inf) for run in runs):
        return None
    one = select_port_holder(error, find_inventory(case.store, finding.node, finding.at or inf).listeners or ())
    if one is None:
        return None
    support = cite("inferred", one.proof, None, finding.node)
    values = {"program": one.program, "port": str(one.port), "node": finding.node or ""}
    claim = conclude("PortHeld", support, port=one.port, program=one.program)
    return Suspect(PROVEN, [claim], [make_remedy("free-port", finding, values)])
