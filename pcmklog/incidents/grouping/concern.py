"""Decide which entries of an incident's period concern the incident, and which ones only happened at the same time.

If the diagnosis has not found the change with which the fault began (`has_originating_change`), the timeline keeps more
entries, because the reader may recognise one of them as that change.
"""

from collections.abc import Iterable, Iterator
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.grouping.cited_events import CitedEvent
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.commands.logged import TOOLS
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.state.placement.needs import map_tied
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry, load_kinds

OPERAND = compile_lazily(r"(?<![\w./-])[\w.@-]+")  # a word of a command that is not a part of a path
STEPS_TOWARDS_FENCING = ("fencing-decided", "fencing-requested", "fencing-delayed")  # their `peer` is the target
OF_WHOLE_CLUSTER = ("quorum-lost", "quorum-gained", "device-voted", "dc-changed")


class Concern:
    """The resources, nodes and log lines of an incident.  In case of doubt, an entry concerns the incident."""

    def __init__(self, store: Store, report: IncidentReport, cited: Iterable[CitedEvent]) -> None:
        self._report, self._aliases = report, _map_aliases(store)
        findings = (*report.findings, *(claim.finding for claim in report.related))
        # These are the outages as the grouping found them, then as the causes date them, for resources and for whole
        # services.  The three differ in their times and names, and an entry may match any of them.
        outages = (*report.incident.outages, *report.resource_outages, *(claim.outage for claim in report.outages))
        self._failed = _add_tied(store, (name for finding in findings for name in finding.resources))
        self._affected = self._failed | _add_tied(store, (outage.resource for outage in outages))
        self._began = min([report.incident.began or -inf, *(outage.earliest or outage.began for outage in outages)])
        self._proofs = {proof for source in (*findings, *report.list_reasons()) for proof in source.evidence}
        self._nodes = {
            *report.incident.nodes,
            *(absence.node for absence in report.incident.absences),
            *(node for outage in outages for node in (outage.source, outage.destination)),
            *(event.node for event in cited),
        }

    def includes(self, entry: Entry) -> bool:
        """Return whether an entry belongs in the incident's timeline."""
        subject = load_kinds()[entry.kind].subject
        if entry.is_fencing or entry.kind in OF_WHOLE_CLUSTER or not self._proofs.isdisjoint(entry.proofs):
            return True
        may_be_cause = entry.kind == "service-started" and not self._report.has_originating_change
        if may_be_cause and self._includes_node(entry.node):  # a new service can overload the node, or take a port
            return True
        if subject == "service":
            names = {strip_instance(entry.details.resource), entry.details.service} - {""}
            return not names or not self._select_resources(entry).isdisjoint(names)
        if subject == "administration":
            return self._includes_change(entry)
        if entry.kind in STEPS_TOWARDS_FENCING:
            return self._includes_node(entry.details.peer)
        is_cause_known = self._report.grade == "cause"  # until then, an event on any node may explain the failure
        return not is_cause_known or any(map(self._includes_node, (entry.node, *entry.details.nodes)))

    def _select_resources(self, entry: Entry) -> set[str]:
        """Return the resources that matter at the time of an entry.

        A resource that only went down with its node may have had an unrelated fault before the incident.
        """
        return self._affected if entry.ts >= self._began - SAME_MOMENT_S else self._failed

    def _includes_change(self, entry: Entry) -> bool:
        command = entry.details.command
        words = {word.removesuffix(".service") for word in OPERAND.findall(command)}
        resources = {resource for word in words for resource in self._aliases.get(word, ())}
        if resources and is_command_of_kind(command, "clears_failures"):
            return not self._select_resources(entry).isdisjoint(resources)
        if not self._report.has_originating_change:  # any other change may be the cause
            return True
        if resources:
            return not self._affected.isdisjoint(resources)
        is_local = entry.kind == "package-changed" or (bool(command) and not TOOLS.search(command))
        return not is_local or any(map(self._includes_node, (entry.node, *words)))

    def _includes_node(self, node: str | None) -> bool:
        """Return whether a node is affected.  None stands for an entry without a node."""
        affects_all_nodes = not self._report.root.resources  # only the fault of a resource is limited to some nodes
        return node is None or node in self._nodes or affects_all_nodes


def _add_tied(store: Store, resources: Iterable[str]) -> set[str]:
    """Return some resources together with their groups, and with all that constraints tie to them."""
    names, families = {*map(strip_instance, resources)}, _map_families(store)
    return names.union(*(families.get(name, ()) for name in names))


@once
def _map_families(store: Store) -> dict[str, set[str]]:
    """Return for each resource, group and clone the names of all that belong together with it."""
    families: dict[str, set[str]] = {}
    cib = load_latest_cib(store)
    pairs = [(service.resource, service.parent) for service in store.table("service") if service.parent]
    if cib:
        pairs += ((name, unit) for name in cib.resources for unit in cib.units(name))
        pairs += ((name, min(tied)) for name, tied in map_tied(cib).items())
    # All members of a family share one set object.  To merge two families, the larger set is extended in place, so only
    # the members of the smaller set have to be pointed to it.
    for pair in pairs:
        larger, smaller = sorted((families.setdefault(name, {name}) for name in pair), key=len, reverse=True)
        if larger is not smaller:
            larger |= smaller
            families |= dict.fromkeys(smaller, larger)
    return families


@once
def _map_aliases(store: Store) -> dict[str, set[str]]:
    """Return the resources that each word of a command can mean."""
    aliases: dict[str, set[str]] = {}
    for word, resource in _list_aliases(store):
        aliases.setdefault(word, set()).add(resource)
    return aliases


def _list_aliases(store: Store) -> Iterator[tuple[str, str]]:
    """Yield the ID, the units and the address of each resource.  A fence device concerns the whole cluster."""
    cib = load_latest_cib(store)
    for name, resource in cib.resources.items() if cib else ():
        if not resource.is_fence_device:
            yield name, name
            yield from ((unit.removesuffix(".service"), name) for unit in map_units(store).get(name, ()))
            if address := resource.parameters.get("ip"):
                yield address.value, name
