"""What does the node lack?  A result of "not installed" leads on to the unit, agent or program that is missing."""

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.times import is_between, unknown_first
from pcmklog.incidents.catalogue import Remedy, make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.undo.guard import Undo, make_undo
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.failures.footprints import find_agent_file
from pcmklog.model import Event, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.parsers.software.meanings import NO_PROGRAM, NO_UNIT
from pcmklog.state.placement.history import load_placement
from pcmklog.state.resources.blocked import Blockage
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.tables import list_runs
from pcmklog.store import Store
from pcmklog.words import listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource
    from pcmklog.state.placement.explain import Reason

NO_FILE = "No such file or directory"  # alone or behind the agent's name, it is the executor's word on the agent
NODE_ROUND_S = 60.0  # in which the cluster tries one node after the other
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
    name, _, error = exit_reason.removeprefix("not installed (").removesuffix(")").rpartition(": ")
    path = find_agent_file(resource)
    return Missing("agent", path) if path and error == NO_FILE and name in ("", resource.agent_type, path) else None


def list_missing_software(failure: Failure) -> Iterator[Suspect]:
    """Yield what the node of a failed operation lacks, and the file of the agent if the executor could not run it."""
    results = (event for event in failure.events if "not installed" in event.text.lower())
    result = min(results, key=lambda event: unknown_first(event.ts), default=None)
    has_own_words = any(one.meaning.is_own for one in failure.utterances) if result else False
    is_denied = "denied program" in failure.finding.extra  # then it may only look missing
    if failure.is_operation and failure.operation != "stop" and result and not (has_own_words or is_denied):
        said = next(filter(NO_PROGRAM.search, failure.errors), failure.finding.quote)
        missing = name_missing(failure.resource, said, is_not_installed=True)
        if missing and not (missing.part == "unit" and failure.has_spoken and not NO_UNIT.search(said)):
            peer = _find_peer(failure.store, failure.name, failure.node)
            support = cite("logged", result.id, result.ts, failure.node)
            claim = conclude(
                "NotInstalled", support, resource=failure.name, part=missing.part, name=missing.name, peer=peer
            )
            nodes = failure.node
            if others := _list_other_nodes_lacking(failure, missing):
                nodes, peer = listing(sorted({failure.node or "", *others})), "" if peer in others else peer
                values = dict(claim.values) | {"node": nodes, "on": f" on {nodes}", "peer": peer}
                claim = replace(claim, values=tuple(values.items()))
            remedy = _advise(missing, failure.finding, nodes, peer)
            yield Suspect(PROVEN, [claim], [remedy], gives_way=True)
    if (event := find_execution_error(failure)) and failure.resource and (path := find_agent_file(failure.resource)):
        yield _suspect_agent_file(failure, event, path)


def _list_other_nodes_lacking(failure: Failure, missing: Missing) -> set[str]:
    """Return the other nodes on which the same resource missed the same program or unit at that time."""
    at = failure.finding.at
    if at is None or failure.node is None:
        return set()
    return {
        other.node
        for other in find_failures(failure.store)
        if other.node != failure.node and strip_instance(other.rsc) == failure.name
        if other.ts is not None and abs(other.ts - at) <= NODE_ROUND_S
        if name_missing(None, other.reason, is_not_installed=True) == missing
    }


def find_execution_error(failure: Failure) -> Event | None:
    """Return the line in which the executor says that it could not run the agent of a failed operation."""
    events = list_execution_errors(failure.store, failure.name) if failure.is_operation else ()
    own = (event for event in events if failure.node in (None, event.node))
    return next((event for event in own if is_between(event.ts, failure.subject.began, failure.subject.until)), None)


def list_execution_errors(store: Store, name: str) -> Iterator[Event]:
    """Yield the lines on operations of a resource or a fence agent whose file could not be executed."""
    return (one for one in store.events("executor.action_failed") if one.fields.get("what", "").startswith(f"{name}_"))


def _suspect_agent_file(failure: Failure, event: Event, path: str) -> Suspect:
    error = event.fields.get("reason", "")
    support = cite("logged", event.id, event.ts, event.node)
    claim = conclude("AgentNotRun", support, resource=failure.name, path=path, error=error)
    undo = Undo("not-executable", "invert-denied-agent") if "denied" in error else Undo("restore-agent")
    nodes = (
        one.node for one in list_execution_errors(failure.store, failure.name) if one.fields.get("reason") == error
    )
    place = listing(sorted({*filter(None, nodes)})) or "the node"
    return Suspect(PROVEN, [claim], [make_undo(undo, failure.finding, {"path": path, "place": place})])


def advise_installation(store: Store, blockage: Blockage, reason: Reason) -> Remedy | None:
    """Return how to install what a failure in the CIB missed; that of a probe has no finding of its own."""
    from pcmklog.state.placement.operations import NOT_INSTALLED  # noqa: PLC0415 - most bundles have no blockage

    placement, name = load_placement(store, blockage.input.source), reason.subject or reason.resource
    if placement is None or name not in placement.resources:
        return None
    for failure in (one for one in placement.resources[name].failures if one.node == reason.node):
        said = failure.entry.element.attributes.get("exit-reason", "")
        is_not_installed = failure.entry.rc == NOT_INSTALLED
        if missing := name_missing(placement.cib.resources[name], said, is_not_installed=is_not_installed):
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
