"""Choose what to do about an incident, from its chains and the last known state."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import islice
from math import inf

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.concluded import NodeUnavailable
from pcmklog.incidents.diagnosis.catalogue import FENCE_DEVICE, get_step
from pcmklog.incidents.diagnosis.citations import cite_activity
from pcmklog.incidents.diagnosis.result import Diagnosis
from pcmklog.incidents.end_states import find_fenced_off
from pcmklog.incidents.failures.subjects import BLOCKING, describe_subject, is_operation
from pcmklog.incidents.grades import ACTS, is_symptom, quotes_program
from pcmklog.incidents.headline import has_several_harms
from pcmklog.incidents.impact import get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.lessons import find_lesson
from pcmklog.incidents.steps.action import (
    has_stage,
    is_being_reset,
    is_restored,
    list_reading_commands,
    only_runs,
    render_step,
    write_power_note,
)
from pcmklog.incidents.steps.completion import (
    MAX_HARMS,
    advise_verification,
    complete_actions,
)
from pcmklog.incidents.steps.done import find_step_done
from pcmklog.incidents.steps.remedies import (
    advise_recovery,
    apply_remedy,
)
from pcmklog.incidents.steps.stack import advise_after_start
from pcmklog.incidents.steps.without_cause import (
    advise_without_cause,
)
from pcmklog.incidents.trace import Recorder
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE, KNOWN_LINE, AdviceStep, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.gate import PLAIN_STARTS, Action, is_risky, plan_actions
from pcmklog.rules.advice.next_step import find_first_safe_step, list_safe_steps, prefix_step
from pcmklog.rules.advice.precautions import FinalState
from pcmklog.rules.advice.render import PLACEHOLDER
from pcmklog.rules.advice.table import Stage, find_stage, load_commands
from pcmklog.rules.engine import causes
from pcmklog.state.history.change import Change
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.placement.history import find_input
from pcmklog.state.replication.copies import CopySet
from pcmklog.store import Store
from pcmklog.words import clock

PARAMETERS = ("show-resource", "show-agent")
REPAIRED = "Nothing is left to undo: the repair was made at {time}."
AT_BOOT = ("enable-cluster", "enable-service")


def choose_most_urgent(headline: Finding, root: Finding) -> Finding:
    """Return what to deal with first: the root, unless all recovery waits for a fencing that failed.

    Where a wrong setting led to that fencing, a device that works would only reset the node again and again.
    """
    blocked = get_impact(headline.code).blocks_recovery and headline.severity == "critical"  # else a success heads it
    return headline if blocked and not (headline.caused_by and causes.is_setting(root)) else root


def add_actions(
    store: Store, report: IncidentReport, state: FinalState, recorder: Recorder | None = None
) -> IncidentReport:
    """Return the report with the steps that undo its chains, repair what made it worse, and end what lasts."""
    note = partial(_note_pass, recorder or Recorder(is_on=False))
    actions = note("_choose_actions", _choose_actions(store, report))
    for add in (_add_repairs, _add_for_excerpt, _add_boot_settings):
        actions = note(add.__name__, add(store, report, actions))
    left, repairs = _drop_done(store, report, actions)
    actions, report = note("_drop_done", left), replace(report, repairs=tuple(repairs))
    for finish in (_mention_power, complete_actions):
        actions = note(finish.__name__, finish(store, report, actions))
    asked = report.diagnosis.tests if report.diagnosis else ()
    rendered = ((claim, render_step(store, report.root, test.step, test.values)) for claim, test in asked if test.step)
    tests = tuple((claim, step) for claim, step in rendered if step)
    is_at_stake = any(is_risky(step) for _, step in tests) or any(_has_parted(report, own) for own in state.differing)
    plan = plan_actions(actions, state, is_at_stake=is_at_stake)
    note("plan_actions", plan.actions)
    return replace(report, tests=tests, plan=plan, verification=advise_verification(store, report, plan.actions))


def _note_pass(recorder: Recorder, name: str, actions: Iterable[Action]) -> list[Action]:
    """Return the actions that a function has left; one that names no origin is from that function and its rule."""
    left = [
        action._replace(origin=action.origin or (f"{name} ({action.fault.code})" if action.fault else name,))
        for action in actions
    ]
    recorder.note_pass(name, Action, left)
    return left


def _add_repairs(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> list[Action]:
    """Return the actions with the repair of what made the incident worse."""
    actions = [*chosen]
    for finding in (report.headline.finding, *(claim.finding for claim in report.worse if claim.finding)):
        repair, step = find_lesson(finding, "repair"), find_first_safe_step(finding.steps)
        is_repaired = get_impact(finding.code).blocks_recovery and (
            _repairs_fencing(report) or _comes_of_setting(report, finding)
        )
        if repair and not is_repaired and all(step != one.step for one in actions):
            whole = prefix_step(repair, step) if step else AdviceStep(repair)
            is_first = finding.variant in causes.load_graph().stuck and not _has_reason(report)
            frees = get_impact(finding.code).blocks_recovery or bool(finding.resources)  # else it is for the next time
            actions.insert(
                0 if is_first else len(actions),
                Action(
                    whole,
                    restores=(frees or is_first) and not is_restored(store, report),
                    fault=finding,
                    stage=None if frees or is_first else Stage.FOLLOW_UP,
                ),
            )
    return actions


def _add_for_excerpt(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> list[Action]:
    """Return the actions with those that only an excerpt needs, since it shows no final state."""
    if not (report.diagnosis and is_excerpt(store)):
        return [*chosen]
    actions = [*chosen, *islice(_advise_separate_faults(report), 1)]
    return [*actions, *_advise_way_back(store, report, actions)]


def _add_boot_settings(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> list[Action]:
    return [*chosen, *_list_boot_settings(store, report, [action.step for action in chosen])]


def _has_parted(report: IncidentReport, copies: CopySet) -> bool:
    """Return whether an incident has left a copy with writes of its own, so that somebody has to choose."""
    names = {strip_instance(name) for finding in report.findings for name in finding.resources}
    names.update(row.resource for row in report.incident.outages)
    ended = inf if report.incident.is_open else report.incident.ended or inf
    return copies.resource in names and any(copy.since is None or copy.since <= ended for copy in copies.rivals)


def _drop_done(store: Store, report: IncidentReport, actions: Sequence[Action]) -> tuple[list[Action], list[AnyClaim]]:
    """Return the actions that are left to do, and the acts that have done the others or ended a cause."""
    repairs = list[AnyClaim](claim.repair for claim in report.list_reasons() if isinstance(claim.repair, ACTS))
    began, left = report.incident.began, []
    is_settled = is_restored(store, report) or not (report.incident.is_open or report.state)
    for action in actions:
        done: list[Change] = []
        if began and report.diagnosis and action.step.effect != "reads" and is_settled:
            nodes, everyone = (
                [*filter(None, action.nodes or [report.root.node])],
                [row.name for row in store.table("node")],
            )
            done = find_step_done(action.step, nodes, everyone, began, read_change_history(store))
        repairs += (cite_activity(one.activity, "clue", "inferred") for one in done)
        left += [] if done else [action]
    is_only_reading = all(line.startswith("pcmklog ") for one in left for line in one.step.command_lines or [""])
    if repairs and is_only_reading and is_settled:
        last = max(one.at or 0.0 for one in repairs)
        left.insert(0, Action(AdviceStep(REPAIRED.format(time=clock(last)), effect="reads"), restores=False))
    return left, [*dict.fromkeys(repairs)]


def _advise_way_back(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> list[Action]:
    """Return the cleanup that a failed start or a fail count needs after any repair, unless a step has it."""
    blocked = [one for one in report.findings if is_operation(one) and one.operation in BLOCKING and one.node]
    blocked = [one for one in blocked if one.severity in GRAVE and one.resources[0] == blocked[0].resources[0]]
    has_counts = (newest := find_input(store)) is not None and newest.has_status  # then its barriers are lifted
    if has_counts or any(name.startswith("clean-up") for one in chosen for name in one.step.commands):
        return []
    step = (
        render_step(store, blocked[0], get_step("clean-up-after-repair"), {})
        if any(advise_recovery(store, blocked))
        else None
    )
    return [Action(step)] if step else [*islice(_advise_fail_counts(store, report), MAX_HARMS)]


def _advise_fail_counts(store: Store, report: IncidentReport) -> Iterator[Action]:
    """Yield the cleanup of each resource that is still barred from a node."""
    bans = (one for one in report.findings if one.code in causes.load_graph().fail_counts and one.severity != "info")
    barred = {(strip_instance(name), one.node): one for one in bans for name in one.resources}
    for (name, _), ban in barred.items():
        is_left = any(advise_recovery(store, [replace(ban, resources=(name,), operation="start")]))
        if is_left and (step := render_step(store, ban, get_step("clean-up-fail-count"), {"resource": name})):
            yield Action(step)


def _advise_separate_faults(report: IncidentReport) -> Iterator[Action]:
    """Yield the step for each error of another node that has no cause here; somebody chose its lines too."""
    told = report.root, report.headline.finding
    for one in report.findings:
        is_separate = not one.caused_by and all(one.code != other.code and one.node != other.node for other in told)
        if is_separate and one.severity in GRAVE and one.at and (step := find_first_safe_step(one.steps)):
            yield Action(step, restores=False, fault=one)


def _mention_power(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> Iterable[Action]:
    """Yield the actions, with a note on those that have a command for a node which may be off."""
    off, table = find_fenced_off(store) if report.diagnosis else {}, load_commands()
    for action in chosen:
        step, node, entry = action.step, next(iter(action.nodes), None) or "", ""
        if node in off and any(
            name not in table or table[name].default.on in ("node", "each") for name in step.commands
        ):
            entry = "still-off"
        elif "start-real-node" in action.origin:
            entry = "power-on"
        elif action is chosen[0] and is_being_reset(report, node) and _repairs_on_node(step):
            entry = "power-on-first"
        is_due = entry and action.power_note is None
        yield action._replace(power_note=write_power_note(store, entry, node, off.get(node, ""))) if is_due else action


def _repairs_on_node(step: AdviceStep) -> bool:
    """Return whether all that a step does is to change something on one node."""
    is_local = bool(step.changes) and all(line and on == "node" for line, on, _ in step.changes)
    return is_local and len(step.changes) == len(step.command_lines) and find_stage(step.commands) < Stage.START


def _choose_actions(store: Store, report: IncidentReport) -> Iterator[Action]:
    """Yield the remedies of the chains; where there is none, or something is more urgent, the step of a rule."""
    diagnosis = report.diagnosis or Diagnosis()
    root = diagnosis.root or report.root
    first = root if _repairs_fencing(report) else choose_most_urgent(report.headline.finding, root)
    remedies = [one for remedy in diagnosis.remedies if remedy.step for one in apply_remedy(store, report, remedy)]
    if has_several_harms(report):  # a repair comes before a question
        remedies.sort(key=lambda one: not one.step.commands and not one.restores)
    additions: list[Action] = []
    if first is root and all(remedy.is_addition for remedy in diagnosis.remedies):
        additions, remedies = remedies, []
    own: list[Action] = []
    if first is not root or not remedies:
        subject = describe_subject(store, first) if report.diagnosis else None
        is_told = report.grade == "cause" and quotes_program(first)
        step = advise_without_cause(store, first, subject, is_over=is_restored(store, report), is_told=is_told)
        step = step if list_safe_steps(first.steps) else find_first_safe_step(report.root.steps)
        step = advise_after_start(store, report, first) or step
        is_general = step is not None and step.is_harmless and not step.commands  # the diagnosis says more
        if step and not (additions and (is_general or (is_excerpt(store) and _repeats(first, step, additions)))):
            has_cause = bool(diagnosis.select("cause")) or causes.is_setting(first)
            own = [
                Action(
                    step,
                    (first.node, *first.nodes),
                    restores=not (has_cause and is_restored(store, report)),
                    fault=first,
                )
            ]
    if any(map(_repairs_and_starts, own)):  # the checks of suspects matter only if that does not help
        additions = [action._replace(stage=Stage.START) for action in additions]
    is_only_search = all(only_runs(one.step, list_reading_commands()) or _only_asks(one.step) for one in own)
    yield from (*additions, *own) if is_only_search else (*own, *additions)
    yield from remedies
    others = {fault.code: fault for fault in reversed(report.main_facts) if fault.code != first.code}.values()
    for fault in (fault for fault in others if not (fault.caused_by or is_symptom(fault) or remedies)):
        if fault.severity in GRAVE and (step := find_first_safe_step(fault.steps)):
            yield Action(step, (fault.node,), restores=not is_restored(store, report), fault=fault)
    yield from _repair_absent_nodes(report, remedies) if remedies else ()
    unexplained = [
        *report.open_failures,
        *report.relapses,
        *([trigger.finding] if (trigger := report.open_trigger) else ()),
    ]
    for finding in unexplained if remedies and not own else ():
        is_first = finding is report.root and not (trigger or is_restored(store, report))  # before a node is started
        step = advise_without_cause(
            store, finding, describe_subject(store, finding), is_over=not is_first, is_told=False
        )
        if step and step.effect == "reads" and not any(map(PLACEHOLDER.search, step.command_lines)):
            yield Action(step, restores=is_first)


def _repairs_and_starts(action: Action) -> bool:
    changing = {*action.step.commands} - {*list_reading_commands()}
    return has_stage(action.step, Stage.START) and any(find_stage([name]) < Stage.START for name in changing)


def _only_asks(step: AdviceStep) -> bool:
    return step.effect == "reads" and not step.commands


def _repeats(finding: Finding, step: AdviceStep, earlier: Sequence[Action]) -> bool:
    """Return whether the step of a rule only asks in general for what more specific ones have asked."""
    programs = {line.split()[0] for one in earlier for line in one.step.command_lines} - {"journalctl", "grep"}
    reading = list_reading_commands()
    is_same = only_runs(step, reading) and any(line.split()[0] in programs for line in step.command_lines)
    return is_same or finding.variant == KNOWN_LINE or only_runs(step, PARAMETERS)


def _repair_absent_nodes(report: IncidentReport, chosen: Sequence[Action]) -> Iterator[Action]:
    """Yield the step of the rule for each node that is out because its start failed, unless a remedy is for it."""
    for claim in report.cause:
        if isinstance(claim, NodeUnavailable) and claim.finding and claim.away.is_lasting:
            own = (one for one in chosen if claim.node in one.nodes and has_stage(one.step, Stage.START))
            if not any(own) and (step := find_first_safe_step(claim.finding.steps)):
                yield Action(step, (claim.node,))


def _repairs_fencing(report: IncidentReport) -> bool:
    return any(remedy.about == FENCE_DEVICE for remedy in (report.diagnosis or Diagnosis()).remedies)


def _comes_of_setting(report: IncidentReport, finding: Finding) -> bool:
    """Return whether a fencing was needed only because the nodes do not fit together."""
    return bool(finding.caused_by) and causes.is_setting(report.root) and not report.outages


def _has_reason(report: IncidentReport) -> bool:
    """Return whether the diagnosis, or the first fault itself, says why that happened."""
    return bool(report.root.quote or (report.diagnosis and report.diagnosis.select("cause")))


def _list_boot_settings(store: Store, report: IncidentReport, chosen: Collection[AdviceStep]) -> Iterator[Action]:
    """Yield, for each first fault that a start mends, the next step of its rule if that makes it so at boot."""
    away = (claim.away for claim in report.cause if isinstance(claim, NodeUnavailable))
    by_hand = {one.node for one in away if not _has_booted(store, one.node, one.since)}
    tried = {one.node for one in report.findings if one.code in causes.load_graph().refused_starts}
    tried |= {claim.node for claim in report.cause if claim.grounds}  # the step for a tested cause is more exact
    first = (one for one in report.findings if not one.caused_by and one.severity != "info" and one.node not in tried)
    for finding in (one for one in first if one.node not in by_hand):  # no boot has left those without Pacemaker
        start, setting, *_ = *list_safe_steps(finding.steps), None, None
        if setting and setting not in chosen and only_runs(start, PLAIN_STARTS) and only_runs(setting, AT_BOOT):
            yield Action(setting, restores=False, stage=Stage.FOLLOW_UP)


def _has_booted(store: Store, node: str, since: float) -> bool:
    return any(row.node == node and row.ts > since for row in store.table("boot"))
