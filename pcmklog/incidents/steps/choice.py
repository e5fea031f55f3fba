"""Choose the repairs of an incident.  The step of a rule is the weakest: it counts where no other is about the same."""

from collections.abc import Collection, Iterator, Sequence
from itertools import islice
from typing import NamedTuple

from pcmklog.incidents.catalogue import FENCE_DEVICE, get_step
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.causes.ruled_out import has_log
from pcmklog.incidents.claims.concluded import NodeUnavailable, is_divergence
from pcmklog.incidents.claims.grades import is_symptom, quotes_program
from pcmklog.incidents.failures.subjects import BLOCKING, describe_subject
from pcmklog.incidents.findings.effects import get_impact
from pcmklog.incidents.findings.lessons import find_lesson
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.main_cause import has_several_harms
from pcmklog.incidents.steps.action import (
    drop_searches,
    has_goal,
    is_plain_start,
    is_restored,
    list_reading_commands,
    list_started,
    only_runs,
    render_step,
)
from pcmklog.incidents.steps.done import has_booted
from pcmklog.incidents.steps.remedies import advise_clearing, apply_remedy
from pcmklog.incidents.steps.stack import advise_after_start
from pcmklog.incidents.steps.without_cause import PRESENT_STATE, advise_without_cause, is_inquiry
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE, KNOWN_LINE, AdviceStep, Finding
from pcmklog.rules.advice.next_step import find_first_safe_step, list_safe_steps, prefix_step
from pcmklog.rules.advice.plan import Action, Stage
from pcmklog.rules.advice.runbook import STARTS
from pcmklog.rules.engine import causes
from pcmklog.store import Store
from pcmklog.words import PLACEHOLDER, listing

PARAMETERS = ("show-resource", "show-agent")
AT_BOOT = ("enable-cluster", "enable-service")
LACKS_VOTE = ("qnetd-unreachable", "qdevice-ended")  # variants; they are errors if they last
CAUSE, DEVICE_VOTES = "the cause", "device-votes"


class RuleOffer(NamedTuple):
    """The step of a rule.  It yields to a repair that is `about` the same: the cause, a node, a goal or the fencing."""

    action: Action
    about: str = ""
    is_first: bool = False


def choose_most_urgent(headline: Finding, root: Finding) -> Finding:
    """Return what to deal with first: the root, unless all recovery waits for a fencing that failed.

    Where a wrong setting led to that fencing, a device that works would only reset the node again and again.
    """
    blocked = get_impact(headline.code).blocks_recovery and headline.severity == "critical"  # else a success heads it
    return headline if blocked and not (headline.caused_by and causes.is_setting(root)) else root


def choose_repairs(store: Store, report: IncidentReport) -> list[Action]:
    """Return the remedies of the chains, and the steps of the rules for what these leave open."""
    diagnosis = report.diagnosis or Diagnosis()
    remedies = [remedy for remedy in diagnosis.remedies if remedy.step or remedy.needs_no_step]
    chosen = [action for remedy in remedies for action in apply_remedy(store, report, remedy)]
    if has_several_harms(report):  # a repair comes before a question
        chosen.sort(key=lambda action: not action.step.commands and not action.restores)
    settled = {remedy.about for remedy in diagnosis.remedies} & {FENCE_DEVICE}
    is_answered = bool(chosen) or any(remedy.needs_no_step for remedy in remedies)
    if is_answered and not all(remedy.is_addition for remedy in diagnosis.remedies):
        settled.add(CAUSE)
    for offer, about, is_first in [*_offer_main_steps(store, report, chosen, settled), *_offer_others(store, report)]:
        action = _drop_inquiry(store, report, offer)
        if about not in settled and _adds_to(chosen, action, about):
            origin = (action.fault.code,) if action.fault else ()
            chosen.insert(0 if is_first else len(chosen), action._replace(origin=origin))
    if report.diagnosis and report.grade != "cause" and not any(remedy.failure for remedy in remedies):
        # If the service is up, a cleanup would move it back to the node on which it could not start.
        is_first = report.root.operation in BLOCKING and not any(map(is_lasting, report.incident.outages))
        chosen += advise_clearing(store, report.root, is_first=is_first)
    chosen += [*_list_settings_of_new_stack(chosen)]
    return [*chosen, *_list_boot_settings(store, report, [action.step for action in chosen])]


def _adds_to(chosen: Sequence[Action], action: Action, about: str) -> bool:
    """Return whether a rule's step asks for something that the chosen steps do not cover."""
    covered = {goal.name for other in chosen for goal in other.step.goals} | list_started(chosen)
    rules_steps = [other.step for other in chosen if other.fault is action.fault]
    is_given = action.fault is not None and find_first_safe_step(action.fault.steps) in rules_steps
    return bool(action.step.text or action.step.goals) and not is_given and about not in covered


def _drop_inquiry(store: Store, report: IncidentReport, action: Action) -> Action:
    """Return an action without a step that only asks why something happened, which the comparisons answer.

    An excerpt and an incident that was not diagnosed keep that step, because they have no comparisons.
    """
    if report.diagnosis is None or is_excerpt(store):
        return action
    step = drop_searches(store, action.fault, action.step) if action.fault else action.step
    if not is_inquiry(step, action.fault, is_over=is_restored(store, report)):
        return action
    return action._replace(step=AdviceStep("", goals=step.goals))


def _offer_main_steps(
    store: Store, report: IncidentReport, diagnosed: Sequence[Action], settled: Collection[str]
) -> Iterator[RuleOffer]:
    """Yield the steps for the first fault or what is more urgent, and for the faults without a cause beside it."""
    diagnosis, is_over = report.diagnosis or Diagnosis(), is_restored(store, report)
    root = diagnosis.root or report.root
    first = root if FENCE_DEVICE in settled else choose_most_urgent(report.headline.finding, root)
    checks = diagnosed if first is root else ()
    if first is root and CAUSE in settled:
        yield from _offer_searches(store, report)
    elif step := _choose_rule_step(store, report, first, checks):
        has_cause = bool(diagnosis.select("cause")) or causes.is_setting(first)
        only_asks = step.effect == "reads" and not step.commands
        is_search = not step.goals and (only_asks or only_runs(step, list_reading_commands()))
        action = Action(step, (first.node, *first.nodes), not (has_cause and is_over), fault=first)
        yield RuleOffer(action, is_first=not (is_search and checks))
    for fault in {fault.code: fault for fault in reversed(report.main_facts) if fault.code != first.code}.values():
        if fault.severity in GRAVE and not (fault.caused_by or is_symptom(fault)):
            yield from _offer_first_step(fault, CAUSE, restores=not is_over)
    for claim in report.cause if CAUSE in settled else ():
        if isinstance(claim, NodeUnavailable) and claim.finding and claim.away.is_lasting:
            yield from _offer_first_step(claim.finding, claim.away.node)


def _choose_rule_step(
    store: Store, report: IncidentReport, fault: Finding, checks: Sequence[Action]
) -> AdviceStep | None:
    subject = describe_subject(store, fault) if report.diagnosis else None
    is_told = report.grade == "cause" and quotes_program(fault)
    step = advise_without_cause(store, fault, subject, is_over=is_restored(store, report), is_told=is_told)
    step = step if list_safe_steps(fault.steps) else find_first_safe_step(report.root.steps)
    step = advise_after_start(store, report, fault) or step
    if step and is_restored(store, report) and not is_excerpt(store) and only_runs(step, PRESENT_STATE):
        return AdviceStep("", goals=step.goals) if step.goals else None
    if step is None or not checks:
        return step
    is_general = step.is_harmless and not step.commands  # the diagnosis says more
    return None if is_general or (is_excerpt(store) and _repeats(fault, step, checks)) else step


def _offer_first_step(fault: Finding, about: str = "", *, restores: bool = True) -> Iterator[RuleOffer]:
    if step := find_first_safe_step(fault.steps):
        yield RuleOffer(Action(step, (fault.node,), restores, fault=fault), about)


def _offer_searches(store: Store, report: IncidentReport) -> Iterator[RuleOffer]:
    """Yield where to look for the reason of each failure that the cause does not explain."""
    trigger = report.open_trigger
    for fault in (*report.open_failures, *report.relapses, *([trigger.finding] if trigger else ())):
        is_first = fault is report.root and not (trigger or is_restored(store, report))  # before a node is started
        step = advise_without_cause(store, fault, describe_subject(store, fault), is_over=not is_first, is_told=False)
        if step and step.effect == "reads" and not any(map(PLACEHOLDER.search, step.command_lines)):
            search = Action(drop_searches(store, fault, step)._replace(goals=()), restores=is_first)
            if is_excerpt(store) or not is_inquiry(search.step, fault, is_over=True):
                yield RuleOffer(search)
        elif trigger and fault is trigger.finding and not fault.resources:
            yield from _offer_search_for_loss(store, report, fault)


def _offer_search_for_loss(store: Store, report: IncidentReport, fault: Finding) -> Iterator[RuleOffer]:
    """Yield the request for the system logs of the lost nodes, if the bundle lacks them."""
    lost = dict.fromkeys(away.node for away in report.incident.absences if not away.is_planned)
    nodes = [node for node in lost if not has_log(store, fault, "system", node)]
    if nodes and (step := render_step(store, fault, get_step("ask-about-loss"), {"node": listing(nodes)})):
        yield RuleOffer(Action(step, restores=False))


def _offer_others(store: Store, report: IncidentReport) -> Iterator[RuleOffer]:
    """Yield the steps for what made the incident worse, or keeps a vote or a node out."""
    graph, told = causes.load_graph(), (report.root, report.headline.finding)
    for fault in (report.headline.finding, *(claim.finding for claim in report.worse if claim.finding)):
        repair, blocks = find_lesson(fault, "repair"), get_impact(fault.code).blocks_recovery
        if repair and not (blocks and _comes_of_setting(report, fault)):
            step = prefix_step(repair, find_first_safe_step(fault.steps) or AdviceStep(""))
            is_first = fault.variant in graph.stuck and not _has_reason(report)
            is_due = blocks or is_first or bool(fault.resources)  # else it is for the next time
            restores, stage = is_due and not is_restored(store, report), Stage.REPAIR if is_due else Stage.FOLLOW_UP
            yield RuleOffer(Action(step, (), restores, fault=fault, stage=stage), FENCE_DEVICE * blocks, is_first)
    if report.diagnosis and is_excerpt(store):  # somebody chose the lines of the other node too
        grave = (fault for fault in report.findings if fault.severity in GRAVE and fault.at and not fault.caused_by)
        separate = (own for own in grave if all(own.code != other.code and own.node != other.node for other in told))
        yield from islice((offer for own in separate for offer in _offer_first_step(own, restores=False)), 1)
    lacking = (fault for fault in report.findings if fault.variant in LACKS_VOTE and fault.severity == "error")
    yield from (offer for fault in islice(lacking, 1) for offer in _offer_first_step(fault, DEVICE_VOTES))
    out = {claim.name for claim in report.state if not claim.is_well}
    refusals = (fault for fault in report.findings if fault.code in graph.refused_starts and fault.node in out)
    blockers = {name: fault.node or "" for fault in refusals for name in fault.caused_by}
    for fault in (fault for fault in report.findings if fault.id in blockers):
        yield from (own for own in _offer_first_step(fault, blockers[fault.id]) if has_goal(own.action.step, *STARTS))


def _repeats(finding: Finding, step: AdviceStep, earlier: Sequence[Action]) -> bool:
    """Return whether the step of a rule only asks in general for what more specific ones have asked."""
    programs = {line.split()[0] for one in earlier for line in one.step.command_lines} - {"journalctl", "grep"}
    reading = list_reading_commands()
    is_same = only_runs(step, reading) and any(line.split()[0] in programs for line in step.command_lines)
    return is_same or finding.variant == KNOWN_LINE or only_runs(step, PARAMETERS)


def _comes_of_setting(report: IncidentReport, finding: Finding) -> bool:
    """Return whether a fencing was needed only because the nodes do not fit together."""
    return bool(finding.caused_by) and causes.is_setting(report.root) and not report.outages


def _has_reason(report: IncidentReport) -> bool:
    """Return whether the diagnosis, or the first fault itself, says why that happened."""
    return bool(report.root.quote or (report.diagnosis and report.diagnosis.select("cause")))


def _list_boot_settings(store: Store, report: IncidentReport, chosen: Collection[AdviceStep]) -> Iterator[Action]:
    """Yield, for each first fault that a start mends, the next step of its rule if that makes it so at boot."""
    away = (claim.away for claim in report.cause if isinstance(claim, NodeUnavailable))
    by_hand = {one.node for one in away if not has_booted(store, one.node, one.since)}
    tried = {one.node for one in report.findings if one.code in causes.load_graph().refused_starts}
    tried |= {claim.node for claim in report.cause if claim.grounds or is_divergence(claim)}  # more exact steps
    first = (one for one in report.findings if not one.caused_by and one.severity != "info" and one.node not in tried)
    for finding in (one for one in first if one.node not in by_hand):  # no boot has left those without Pacemaker
        start, setting, *_ = *list_safe_steps(finding.steps), None, None
        if setting and setting not in chosen and is_plain_start(start) and only_runs(setting, AT_BOOT):
            yield Action(setting, restores=False, stage=Stage.FOLLOW_UP)


def _list_settings_of_new_stack(chosen: Sequence[Action]) -> Iterator[Action]:
    """Yield the steps of a rule that adapt the boot of a node to the stack that its repair switches it to."""
    for action in chosen:
        if action.fault and any(goal.get("stack") for goal in action.step.goals):
            settings = (step for step in list_safe_steps(action.fault.steps) if only_runs(step, AT_BOOT))
            yield from (Action(step, restores=False, stage=Stage.FOLLOW_UP) for step in settings if step != action.step)
