"""Add the steps that make a cluster whole once the cause is removed."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import islice

from pcmklog.incidents.claims.observed import NodeEndState
from pcmklog.incidents.diagnosis.catalogue import FENCE_DEVICE, get_step
from pcmklog.incidents.downtime import is_lasting
from pcmklog.incidents.end_states import has_left_service
from pcmklog.incidents.impact import get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.steps.action import (
    has_stage,
    is_being_reset,
    is_broken,
    is_doubted,
    is_restored,
    render_step,
    write_power_note,
)
from pcmklog.incidents.steps.lasting_harms import Harm, list_barriers, list_stray_copies, list_ways_back
from pcmklog.incidents.steps.stack import advise_on_stack
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import AdviceStep, Finding
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.gate import Action
from pcmklog.rules.advice.next_step import find_first_safe_step
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.advice.table import Stage
from pcmklog.rules.engine import causes
from pcmklog.state.host.boots.remote_boots import is_executor_started
from pcmklog.store import Store

LACKS_VOTE = ("qnetd-unreachable", "qdevice-ended")  # variants; they are errors if they last
QDEVICE_STARTS = (("start-qnetd",), ("start-qdevice",))
MAX_STARTED_NODES = 8
MAX_HARMS = 4  # of each sort


def complete_actions(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> list[Action]:
    """Return the actions with those that they leave to do: stop strays, start nodes, lift barriers, and verify.

    What brings a service back without a repair comes first, unless a stray copy of it runs.
    That is stopped before any cleanup, whose probe would find it and restart the service.
    """
    strays = _undo_harms(store, report, list_stray_copies(store, report), chosen)
    ways_back = [] if strays else _undo_harms(store, report, list_ways_back(store, report), chosen[:1])
    given = [one.step.command_lines for one in ways_back if one.step.commands]
    chosen = [one for one in chosen if one.step.command_lines not in given]
    barriers = _undo_harms(store, report, list_barriers(store, report), [*ways_back, *chosen])
    if any(one.restores and has_stage(one.step, Stage.CLEAN_UP) for one in chosen):
        strays = [one._replace(restores=True) for one in strays]
    actions = [*(one._replace(is_stopgap=True) for one in ways_back), *chosen, *strays]
    lacking = (one for one in report.findings if one.variant in LACKS_VOTE and one.severity == "error")
    if not any(one.step.commands[:1] in QDEVICE_STARTS for one in actions):
        actions += [Action(step) for one in lacking if (step := find_first_safe_step(one.steps))][:1]
    started = {node for one in actions if has_stage(one.step, Stage.START) for node in one.nodes}
    absent = [one for one in report.state if isinstance(one, NodeEndState) and not (one.is_well or one.is_premature)]
    away = [one for one in absent if one.state.state != "separated" and one.name not in started]
    actions += filter(None, (_advise_start(store, report, node) for node in away[:MAX_STARTED_NODES]))
    actions += _advise_return(store, report, started)
    actions += [*advise_on_stack(store, report, [*actions, *barriers])] if report.diagnosis else []
    can_wait = not any(map(is_lasting, report.incident.outages))  # then no move is risked before the repair
    if any(one.restores and (can_wait or has_stage(one.step, Stage.CLEAN_UP)) for one in barriers):
        actions[:1] = [one._replace(restores=one.restores or one.step.effect != "reads") for one in actions[:1]]
    closing = [*barriers]
    is_unsure = _is_end_unsure(report, actions, started)
    if (strays or ways_back or barriers or is_unsure) and (
        step := render_step(store, report.root, get_step("verify"), {})
    ):
        is_urgent = any(one.restores for one in (*actions, *barriers)) or not is_unsure
        is_urgent &= not any(one.step.commands and one.step.effect != "reads" and not one.restores for one in actions)
        closing.append(Action(step, restores=is_urgent and not is_restored(store, report), stage=Stage.CHECK))
    return [*actions, *closing]


def advise_verification(store: Store, report: IncidentReport, actions: Sequence[Action]) -> AdviceStep | None:
    """Return the check with which a post-mortem ends its steps; a first screen has it only where the end is unsure."""
    is_needed = report.diagnosis and report.grade == "cause" and actions and not is_excerpt(store)
    is_repaired = report.repairs and is_restored(store, report)
    step = render_step(store, report.root, get_step("verify"), {}) if is_needed and not is_repaired else None
    return step if step and not any({*step.commands} <= {*one.step.commands} for one in actions) else None


def _is_end_unsure(report: IncidentReport, actions: Sequence[Action], started: Collection[str | None]) -> bool:
    """Return whether something is left to come back by itself: a node that is apart or may hang, or a service."""
    nodes = (one for one in report.state if isinstance(one, NodeEndState) and one.name not in started)
    is_apart = any(one.state.state == "separated" for one in nodes)
    may_hang = any((is_doubted(one) or is_broken(one)) and one.name in started for one in report.state)
    is_indirect = get_impact(report.headline.finding.code).blocks_recovery or not any(one.restores for one in actions)
    is_down = any(map(is_lasting, report.incident.outages)) and is_indirect
    return bool(may_hang or (report.grade == "cause" and (is_apart or is_down)))


def _advise_return(store: Store, report: IncidentReport, started: Collection[str | None]) -> Iterator[Action]:
    """Yield the start of each node that was stopped on purpose, and whose services are down since."""
    for one in report.state:
        is_stopped = isinstance(one, NodeEndState) and one.is_well and has_left_service(one.state, report.incident)
        if is_stopped and one.name not in started and not is_excerpt(store):
            step = render_step(store, Finding(one.name, ""), get_step("start-after-work"), {"node": one.name})
            yield from [Action(step, (one.name,), restores=False)] if step else ()


def _undo_harms(store: Store, report: IncidentReport, harms: Iterable[Harm], chosen: Sequence[Action]) -> list[Action]:
    """Return a step for each harm whose commands are not among those of the chosen actions."""
    given = {line for one in chosen for line in one.step.command_lines}
    actions = []
    for harm in islice(harms, MAX_HARMS):
        templates = (harm.step, *(f"Or:\n{reference}" for reference in harm.equivalents))
        step, *others = (render_step(store, report.root, text, harm.values) for text in templates)
        if step and not any(one and one.commands and given.issuperset(one.command_lines) for one in (step, *others)):
            actions.append(Action(step, restores=not is_restored(store, report)))
            given.update(step.command_lines)
    return actions


def _advise_blocked_start(report: IncidentReport, node: str) -> AdviceStep | None:
    """Return the step for the fault that kept systemd from starting the cluster on a node, if that also starts it."""
    refusals = (finding for finding in report.findings if finding.code in causes.load_graph().refused_starts)
    blockers = {name for finding in refusals if finding.node == node for name in finding.caused_by}
    steps = (find_first_safe_step(finding.steps) for finding in report.findings if finding.id in blockers)
    return next((step for step in steps if step and has_stage(step, Stage.START)), None)


def _advise_start(store: Store, report: IncidentReport, node: NodeEndState) -> Action | None:
    """Return the action that brings a node back, with the command for its stack."""
    if step := _advise_blocked_start(report, node.name):
        return Action(step, (node.name,))
    if node.may_be_joining and is_executor_started(store, node.name):
        return None
    entries = {
        "no pacemaker": "start-after-repair" if node.has_failed else "start-pacemaker-after-work",
        "broken pacemaker": "restart-pacemaker",
    }
    remedies, headline = report.diagnosis.remedies if report.diagnosis else (), report.headline.finding
    if is_being_reset(report, node.name):
        if any(one.look and one.values.get("place") == node.name for one in remedies):
            entries["down"] = "start-if-late"
    elif headline.node == node.name and any(one.about == FENCE_DEVICE for one in remedies):
        entries["down"] = "start-after-fencing"
    entry = entries.get(node.state.state, "start-if-late" if node.may_be_joining else "start-if-away")
    environment = detect_environment(store, Finding(node.name, ""))
    step = find_first_safe_step(render_steps(f"1. {get_step(entry)}", environment, {"node": node.name}.get))
    is_off = (node.state.state, entry) == ("down", "start-if-away")
    note = write_power_note(store, "power-on", node.name) if is_off else None
    return Action(step, (node.name,), power_note=note) if step else None
