"""Choose the repair steps of an incident.

Steps have two sources. The diagnosis gives *remedies* for the causes that it found, and these are always taken. Each
rule also has general advice for its findings. Such advice is only *offered*, and is taken if no chosen step is about
the same thing. For example, if the diagnosis found a full disk, the rule's general advice to look into the failed start
is dropped.

An *inquiry* is a step that only investigates a past event. It is usually dropped, because the report's comparisons
already show what the step would find.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from itertools import islice
from typing import NamedTuple

from pcmklog.incidents.catalogue import FENCE_DEVICE, get_step
from pcmklog.incidents.causes.configuration import list_service_logs
from pcmklog.incidents.causes.log_limits import SYSTEM_LOG, has_service_log
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.causes.ruled_out import has_log, has_system_log
from pcmklog.incidents.claims.concluded import NodeUnavailable, is_divergence
from pcmklog.incidents.claims.grades import is_symptom, quotes_program
from pcmklog.incidents.comparisons.last_lines import read_failed_run
from pcmklog.incidents.failures.subjects import BLOCKING, Subject, describe_subject
from pcmklog.incidents.findings.tables import find_lesson, get_impact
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
from pcmklog.incidents.steps.completion import advise_after_start
from pcmklog.incidents.steps.done import has_booted
from pcmklog.incidents.steps.remedies import advise_clearing, apply_remedy
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE, KNOWN_LINE, AdviceStep, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.next_step import find_first_safe_step, list_safe_steps, prefix_step
from pcmklog.rules.advice.plan import Action, Stage
from pcmklog.rules.advice.runbook import STARTS
from pcmklog.rules.engine import causes
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.host.boots.machine_history import read_machine_history
from pcmklog.state.nodes.run_index import has_pacemaker_started
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store
from pcmklog.words import PLACEHOLDER, listing

PARAMETERS = ("show-resource", "show-agent")
AT_BOOT = ("enable-cluster", "enable-service")
LACKS_VOTE = ("qnetd-unreachable", "qdevice-ended")  # variants; they are errors if they last
CAUSE, DEVICE_VOTES = "the cause", "device-votes"
# The entries of the table of commands whose output the bundle may already have, or that show only the present state.
KERNEL_LOG = ("read-kernel-log", "search-kernel-log")
CLUSTER_LOG = ("read-cluster-log", "read-cluster-errors")
FENCING = ("show-fencing-history",)
BOOTS = ("list-boots",)
PRESENT_STATE = ("show-links", "show-quorum", "show-status", "show-cluster-services")
BMC_LOG = ("show-bmc-events",)
FIND_CYCLE = "find-ordering-cycle"
SIGKILL = "code=killed, status=9/KILL"
COMMAND_BY_TOOL = {
    **dict.fromkeys(("crm_mon", "pcs status", "crm status", "clustat", "ha-manager status"), "show-status"),
    **dict.fromkeys(("corosync-quorumtool", "pvecm status"), "show-quorum"),
    "corosync-cfgtool": "show-links",
    "corosync-qdevice-tool": "show-qdevice",
    "stonith_admin --history": "show-fencing-history",
    "drbdadm status": "show-drbd",
}


class RuleOffer(NamedTuple):
    """The step of a rule, which is dropped if a chosen repair is `about` the same thing.

    `about` is `CAUSE`, `FENCE_DEVICE`, a node or the name of a goal. With `is_first`, the step goes before all others.
    """

    action: Action
    about: str = ""
    is_first: bool = False


def choose_most_urgent(headline: Finding, root: Finding) -> Finding:
    """Return what to deal with first: the root, unless all recovery waits for a fencing that failed.

    Where a wrong setting led to that fencing, a device that works would only reset the node again and again.
    """
    blocked = get_impact(headline.code).blocks_recovery and headline.severity == "critical"  # else nothing is blocked
    follows_wrong_setting = bool(headline.caused_by) and causes.is_setting(root)
    return headline if blocked and not follows_wrong_setting else root


def choose_repairs(store: Store, report: IncidentReport) -> list[Action]:
    """Return the remedies of the diagnosis, and the steps of the rules for what the remedies leave open."""
    diagnosis = report.diagnosis or Diagnosis()
    remedies = [remedy for remedy in diagnosis.remedies if remedy.step or remedy.needs_no_step]
    chosen = [action for remedy in remedies for action in apply_remedy(store, report, remedy)]
    if has_several_harms(report):  # a repair comes before a question
        chosen.sort(key=lambda action: not action.step.commands and not action.restores)
    settled = {remedy.about for remedy in diagnosis.remedies} & {FENCE_DEVICE}
    is_answered = bool(chosen) or any(remedy.needs_no_step for remedy in remedies)
    if is_answered and not all(remedy.is_addition for remedy in diagnosis.remedies):
        settled.add(CAUSE)
    offers = [*_offer_main_steps(store, report, chosen, settled), *_offer_others(store, report)]
    for offer, about, is_first in offers:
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
    """Yield the step for the most urgent fault, and the steps for other severe faults that have no known cause."""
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
    first_by_code = {fault.code: fault for fault in reversed(report.main_facts) if fault.code != first.code}
    for fault in first_by_code.values():
        if fault.severity in GRAVE and not (fault.caused_by or is_symptom(fault)):
            yield from _offer_first_step(fault, CAUSE, restores=not is_over)
    for claim in report.cause if CAUSE in settled else ():
        if isinstance(claim, NodeUnavailable) and claim.finding and claim.away.is_lasting:
            yield from _offer_first_step(claim.finding, claim.away.node)


def _choose_rule_step(
    store: Store, report: IncidentReport, fault: Finding, checks: Sequence[Action]
) -> AdviceStep | None:
    """Return the rule's step for a fault, unless it is outdated or adds nothing to the diagnosis's `checks`."""
    subject = describe_subject(store, fault) if report.diagnosis else None
    is_quoted = report.grade == "cause" and quotes_program(fault)
    step = advise_without_cause(store, fault, subject, is_over=is_restored(store, report), is_told=is_quoted)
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
    for fault in (report.headline.finding, *(claim.finding for claim in report.worse if claim.finding)):
        yield from _offer_lesson(store, report, fault)
    if report.diagnosis and is_excerpt(store):  # whoever made the excerpt also chose the lines of the other node
        yield from islice(_offer_for_separate_faults(report), 1)
    for fault in report.findings:
        if fault.variant in LACKS_VOTE and fault.severity == "error":
            yield from _offer_first_step(fault, DEVICE_VOTES)
            break
    yield from _offer_for_refused_starts(report)


def _offer_lesson(store: Store, report: IncidentReport, fault: Finding) -> Iterator[RuleOffer]:
    """Yield the `repair` that the rule's table has for a fault, as a follow-up unless the recovery needs it."""
    repair, blocks = find_lesson(fault, "repair"), get_impact(fault.code).blocks_recovery
    if not repair or (blocks and _comes_of_setting(report, fault)):
        return
    step = prefix_step(repair, find_first_safe_step(fault.steps) or AdviceStep(""))
    is_first = fault.variant in load_graph().stuck and not _has_reason(report)
    is_due = blocks or is_first or bool(fault.resources)
    restores = is_due and not is_restored(store, report)
    action = Action(step, (), restores, fault=fault, stage=Stage.REPAIR if is_due else Stage.FOLLOW_UP)
    yield RuleOffer(action, FENCE_DEVICE if blocks else "", is_first)


def _offer_for_separate_faults(report: IncidentReport) -> Iterator[RuleOffer]:
    """Yield the steps for severe faults that have another rule and another node than the main findings."""
    main = (report.root, report.headline.finding)
    for fault in report.findings:
        is_separate = all(fault.code != other.code and fault.node != other.node for other in main)
        if is_separate and fault.severity in GRAVE and fault.at and not fault.caused_by:
            yield from _offer_first_step(fault, restores=False)


def _offer_for_refused_starts(report: IncidentReport) -> Iterator[RuleOffer]:
    """Yield the steps that remove the reason why a node refused to start, and that then start the node."""
    down = {claim.name for claim in report.state if not claim.is_well}
    refusals = (fault for fault in report.findings if fault.code in load_graph().refused_starts and fault.node in down)
    node_by_cause = {cause: fault.node or "" for fault in refusals for cause in fault.caused_by}
    for fault in report.findings:
        if fault.id in node_by_cause:
            offers = _offer_first_step(fault, node_by_cause[fault.id])
            yield from (offer for offer in offers if has_goal(offer.action.step, *STARTS))


def _repeats(finding: Finding, step: AdviceStep, earlier: Sequence[Action]) -> bool:
    """Return whether the step of a rule only asks in general for what more specific ones have asked."""
    programs = {line.split()[0] for action in earlier for line in action.step.command_lines} - {"journalctl", "grep"}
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
    """Yield the step that enables the cluster at boot, where a rule advises a plain start and then that step."""
    absences = (claim.away for claim in report.cause if isinstance(claim, NodeUnavailable))
    # The step would not have helped a node that has not booted, or whose start failed or has a more exact step.
    excluded: set[str | None] = {away.node for away in absences if not has_booted(store, away.node, away.since)}
    excluded |= {finding.node for finding in report.findings if finding.code in load_graph().refused_starts}
    excluded |= {claim.node for claim in report.cause if claim.grounds or is_divergence(claim)}
    for finding in report.findings:
        if finding.caused_by or finding.severity == "info" or finding.node in excluded:
            continue
        start, setting, *_ = *list_safe_steps(finding.steps), None, None
        if setting and setting not in chosen and is_plain_start(start) and only_runs(setting, AT_BOOT):
            yield Action(setting, restores=False, stage=Stage.FOLLOW_UP)


def _list_settings_of_new_stack(chosen: Sequence[Action]) -> Iterator[Action]:
    """Yield the steps of a rule that adapt the boot of a node to the stack that its repair switches it to."""
    for action in chosen:
        if action.fault and any(goal.get("stack") for goal in action.step.goals):
            settings = (step for step in list_safe_steps(action.fault.steps) if only_runs(step, AT_BOOT))
            yield from (Action(step, restores=False, stage=Stage.FOLLOW_UP) for step in settings if step != action.step)


# ---------------------------------------------------------------------- failures without a cause
# Choose the step for a failure whose cause is open; never ask for what the bundle has.


def is_inquiry(step: AdviceStep, fault: Finding | None, *, is_over: bool) -> bool:
    """Return whether a step only investigates a past event, and neither collects a log nor protects data.

    The loss of a node or a link is a past event even if the cluster has not recovered from it.
    """
    graph, code = load_graph(), fault.code if fault else ""
    is_past = is_over or code in (*graph.node_losses, *graph.node_ends, *graph.link_losses, *graph.pauses)
    is_safeguard = code in (*graph.of_copies, *graph.failed_fencings, *graph.lingering)
    collects = not {*SYSTEM_LOG, *KERNEL_LOG, *CLUSTER_LOG}.isdisjoint(step.commands)
    is_safeguard = is_safeguard or FIND_CYCLE in step.commands  # a cycle would break the next boot too
    return is_past and step.effect == "reads" and step.is_inquiry and not (is_safeguard or collects)


def advise_without_cause(
    store: Store, finding: Finding, subject: Subject | None, *, is_over: bool, is_told: bool
) -> AdviceStep | None:
    """Return the first safe step of a finding's advice, or a replacement if the bundle already answers that step.

    `is_told` means that the failed program's own error states the reason. The step is then to correct that error.
    """
    steps = _list_due_steps(store, finding, subject, is_over=is_over)
    if not steps:
        return None
    if is_told and only_runs(steps[0], SYSTEM_LOG):
        return render_step(store, finding, get_step("correct-reported-error"), {})
    if subject is None:
        return steps[0]
    if entry := _choose_for_daemon(store, subject, steps[0]):
        more = "" if entry == "check-daemon" else get_step("check-oom-killer")
        return render_step(store, finding, f"{get_step(entry)}\n{more}", {"daemon": finding.daemon or "pacemakerd"})
    return _choose_unanswered(store, subject, steps)


def _list_due_steps(store: Store, finding: Finding, subject: Subject | None, *, is_over: bool) -> list[AdviceStep]:
    """Return the safe steps of a finding that are not done or outdated, or else all of its safe steps."""
    steps = list_safe_steps(finding.steps)
    is_started = any(map(is_plain_start, steps)) and has_pacemaker_started(store, finding.node, finding.at)
    done = [*(PRESENT_STATE if is_over else ()), *(_list_pasted(store) if subject else ())]
    return [step for step in steps if not (only_runs(step, done) or (is_started and is_plain_start(step)))] or steps


def _choose_unanswered(store: Store, subject: Subject, steps: list[AdviceStep]) -> AdviceStep | None:
    """Return the first step, or what takes its place if the bundle already has the answer."""
    answered = [*_list_answered(store, subject)]
    left = (drop_searches(store, subject.finding, step) for step in steps)
    first = next(left)
    is_only_search = steps[0].text and not first.text
    if not (is_only_search or only_runs(first, answered)):
        return steps[0]
    if subject.is_operation:
        return _advise_on_operation(store, subject)
    # Later steps that change something, or have no command, presuppose what the first one would have shown.
    reading = (step for step in left if step.effect == "reads" and only_runs(step, list_reading_commands()))
    return next((step for step in reading if not only_runs(step, answered)), None)


def _choose_for_daemon(store: Store, subject: Subject, first: AdviceStep) -> str:
    """Return the entry that takes the place of a search for why a daemon ended, if the bundle has those logs."""
    finding, graph = subject.finding, load_graph()
    is_end = finding.code in (*graph.of_forks, *graph.fatal_stops) or finding.variant == "pacemakerd"
    if not (is_end and only_runs(first, (*SYSTEM_LOG, *KERNEL_LOG))) or subject.is_operation:
        return ""
    is_searched = has_system_log(store, subject)
    if is_excerpt(store) or not (is_searched or only_runs(first, CLUSTER_LOG)) or finding.variant == "oom-killed":
        return ""
    if finding.variant == "killed" or finding.extra.get("signal") == "9":
        return "ask-about-kill"
    return "ask-about-death" if only_runs(first, KERNEL_LOG) else "check-daemon"


def _advise_on_operation(store: Store, subject: Subject) -> AdviceStep | None:
    """Return the request for the kernel's log after a kill, or else for a service's own log that the bundle lacks."""
    if any(SIGKILL in line.message for line in read_failed_run(store, subject)):
        return render_step(store, subject.finding, get_step("collect-kernel-log"), {})
    name = strip_instance(subject.finding.resources[0])  # a finding may have the lines of several
    finding, values = subject.finding, {"resource": name}
    if not subject.software.has_own_log or has_service_log(store, subject):
        return None
    cib = load_latest_cib(store)
    values["logs"] = " or ".join(list_service_logs(subject.software, cib.resources.get(name) if cib else None))
    if not (values["logs"] or is_excerpt(store)):
        return None
    return render_step(store, finding, get_step("ask-for-named-log" if values["logs"] else "ask-for-log"), values)


def _list_pasted(store: Store) -> list[str]:
    """Return the commands whose output is in an excerpt."""
    rows = store.table("snapshot") if is_excerpt(store) else ()
    return [COMMAND_BY_TOOL[row.tool] for row in rows if row.tool in COMMAND_BY_TOOL]


def _list_answered(store: Store, subject: Subject) -> Iterator[str]:
    """Yield the commands whose output is in the bundle."""
    node, at = subject.finding.node, subject.finding.at
    # A log that begins only just before the failure will do, if it has how the operation failed.
    is_quoted = subject.is_operation and bool(subject.finding.quote)
    if has_system_log(store, subject) or (is_quoted and at and has_system_log(store, replace(subject, began=at))):
        yield from SYSTEM_LOG
        boots = store.events("system.booted", "kernel.booted", node=node)
        if any(boot.ts is not None and boot.ts > subject.began for boot in boots):
            yield from BOOTS
    if any(event.kind == "power" and event.node == node for event in read_machine_history(store)):
        yield from BMC_LOG
    if any(row.target == node and row.outcome != "no result" for row in store.table("fencing")):
        yield from FENCING
