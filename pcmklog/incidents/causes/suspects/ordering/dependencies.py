"""Explain a resource's unit that was stopped or started outside the cluster by a dependency that systemd enforces."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pcmklog.common.windows import COMMAND_EFFECT_S, ROUNDING_S
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case, WhoRanUnit
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.state.host.actions.activities import read_activities
from pcmklog.state.host.boots.dependencies import Dependency, list_start_dependencies, list_stop_dependencies
from pcmklog.state.host.boots.unit_jobs import find_phase
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Store


def list_enforced_dependencies(asked: tuple[Case, WhoRanUnit]) -> Iterator[Suspect]:
    """Yield the other unit whose stop or start systemd passed on to the unit of a resource."""
    case, question = asked
    unit = f"{question.unit}.service"
    resource = next((name for name, own in map_units(case.store).items() if unit in own), None)
    if question.node is None or resource is None or question.unit in _list_commanded_units(case, question):
        return
    for dependency in _list_declared(case.store, question, question.node):
        yield _suspect_dependency(case, question, resource, dependency)


def _list_declared(store: Store, question: WhoRanUnit, node: str) -> list[Dependency]:
    """Return the other units whose dependency is declared. Two jobs can also follow each other by chance."""
    phase = find_phase(store, node, question.at)
    if phase and phase.kind == "shutdown":
        return []
    find = list_stop_dependencies if question.has_ended else list_start_dependencies
    return [other for other in find(store, node, f"{question.unit}.service", question.at) if other.directive]


def _list_commanded_units(case: Case, question: WhoRanUnit) -> Sequence[str]:
    """Return the words of the commands that started or stopped a unit on the node just before."""
    activities = read_activities(case.store, question.at - COMMAND_EFFECT_S, question.at + ROUNDING_S)
    own = (act for act in activities if act.node == question.node)
    commands = (act.subject for act in own if is_command_of_kind(act.subject, "starts_or_stops_unit"))
    return [word.removesuffix(".service") for command in commands for word in command.split()]


def _name_service(dependency: Dependency) -> str:
    return dependency.step.unit.removesuffix(".service")


def _suspect_dependency(case: Case, question: WhoRanUnit, resource: str, dependency: Dependency) -> Suspect:
    step, unit = dependency.step, f"{question.unit}.service"
    entry = "stopped-with-unit" if question.has_ended else "started-by-unit"
    values = {"unit": unit, "other": step.name, "resource": resource, "directive": dependency.directive}
    support = cite("inferred", step.proof, min(step.ts, question.at), step.node)
    claim = Concluded(
        kind=entry, values=(*values.items(), ("has_failed", "yes" if dependency.has_failed else "")), **support
    )
    claim = replace(claim, evidence=(step.proof, *filter(None, [dependency.line])))
    findings = (finding for finding in case.findings if finding.extra.get("unit") == question.unit)
    remedy = make_remedy(entry, next(findings, resource), values | {"node": step.node, "name": step.name})
    further = [WhoRanUnit(_name_service(dependency), step.node, question.at, question.has_ended)] if step.unit else []
    return Suspect(PROVEN, [claim], [remedy], questions=further)
