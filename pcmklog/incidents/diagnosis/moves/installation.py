"""What does the node lack?  A result of "not installed" leads on to the unit, agent or program that is missing."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import NotInstalled
from pcmklog.incidents.diagnosis.footprints import find_agent_file
from pcmklog.incidents.diagnosis.questions import Case, Link, WhyFailed
from pcmklog.incidents.diagnosis.remedies import Remedy, make_remedy
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.placement.history import load_placement
from pcmklog.state.resources.blocked import Blockage
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource
    from pcmklog.state.placement.explain import Reason

NO_UNIT = re.compile(r"systemd unit (\S+) not found")  # Pacemaker's library of services
NO_PROGRAM = re.compile(r"couldn't find command: (\S+)")  # check_binary of resource-agents
NO_FILE = "No such file or directory"  # alone, it is the executor's word on the agent
UNIT_SUFFIXES = (".service", ".socket", ".mount", ".timer", ".path", ".target")


class Missing(NamedTuple):
    """A `unit`, an `agent` or a `program`, with its name or path."""

    part: str
    name: str


def name_missing(resource: Resource | None, exit_reason: str, *, is_not_installed: bool) -> Missing | None:
    """Return what a failed operation missed.  Agents also answer "not installed" for a file of the service."""
    if found := NO_PROGRAM.search(exit_reason):
        return Missing("program", found[1])
    if found := NO_UNIT.search(exit_reason):
        return _name_unit(found[1])
    if resource is None or not is_not_installed:
        return None
    if resource.agent.startswith("systemd:") and not exit_reason:
        return _name_unit(resource.agent.partition(":")[2])
    path = find_agent_file(resource) if exit_reason == NO_FILE else None
    return Missing("agent", path) if path else None


def find_missing_software(case: Case, question: WhyFailed) -> Link | None:
    """Return what the node of a failed start or probe lacks, unless another move knows how that came about."""
    finding = question.subject.finding
    if not question.subject.is_operation or finding.operation == "stop":
        return None
    events = case.store.known({proof for proof in finding.evidence if isinstance(proof, int)}).values()
    results = (one for one in events if "not installed" in one.text.lower())
    result = min(results, key=lambda one: one.ts or 0.0, default=None)
    if result is None:
        return None
    name, cib = strip_instance(finding.resources[0]), case.load_cib(finding.at)
    said = next((one.line.message for one in question.lines if NO_PROGRAM.search(one.line.message)), finding.quote)
    missing = name_missing(cib.resources.get(name) if cib else None, said, is_not_installed=True)
    if missing is None or (missing.part == "unit" and question.has_cause and not NO_UNIT.search(said)):
        return None
    peer = _find_peer(case.store, name, finding.node)
    support = cite("logged", result.id, result.ts, finding.node)
    claim = NotInstalled(role="cause", resource=name, part=missing.part, name=missing.name, peer=peer, **support)
    return Link((claim,), remedies=(_advise(missing, finding, finding.node, peer),), is_fallback=True)


def advise_installation(store: Store, blockage: Blockage, reason: Reason) -> Remedy | None:
    """Return how to install what a failure in the CIB missed; that of a probe has no finding of its own."""
    from pcmklog.state.placement.operations import NOT_INSTALLED  # noqa: PLC0415 - most bundles have no blockage

    placement, name = load_placement(store, blockage.input.source), reason.subject or reason.resource
    if placement is None or name not in placement.resources:
        return None
    for failure in (one for one in placement.resources[name].failures if one.node == reason.node):
        said = failure.entry.element.attributes.get("exit-reason", "")
        if missing := name_missing(
            placement.cib.resources[name], said, is_not_installed=failure.entry.rc == NOT_INSTALLED
        ):
            return _advise(missing, name, reason.node, _find_peer(store, name, reason.node))
    return None


def _name_unit(name: str) -> Missing:
    return Missing("unit", name if name.endswith(UNIT_SUFFIXES) else f"{name}.service")


def _find_peer(store: Store, resource: str, node: str | None) -> str:
    """Return another node on which a resource has run."""
    return next((run.node for run in reversed(list_runs(store)) if run.resource == resource and run.node != node), "")


def _advise(missing: Missing, about: str | Finding, node: str | None, peer: str) -> Remedy:
    values = dict.fromkeys(("unit", "path", "program"), missing.name)
    values |= {"node": node or "", "source": peer or "a node that has it"}
    return make_remedy(f"install-{missing.part}", about, values)
