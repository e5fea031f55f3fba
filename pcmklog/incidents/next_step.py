"""Choose what to do about an incident, from its chains and the last known state; never ask for what the bundle has."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import chain, islice
from math import inf, nextafter
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.concluded import NodeUnavailable
from pcmklog.incidents.claims.observed import EndState, NodeEndState, ProgramLogged
from pcmklog.incidents.diagnosis.catalogue import FENCE_DEVICE, Remedy, get_step
from pcmklog.incidents.diagnosis.citations import cite_activity, read_typed_commands
from pcmklog.incidents.diagnosis.configuration import list_service_logs
from pcmklog.incidents.diagnosis.log_limits import SYSTEM_LOG, has_service_log
from pcmklog.incidents.diagnosis.result import Diagnosis
from pcmklog.incidents.diagnosis.ruled_out import has_kernel_log, has_system_log
from pcmklog.incidents.done_steps import clears_failure, find_step_done
from pcmklog.incidents.downtime import is_lasting
from pcmklog.incidents.end_states import find_fenced_off
from pcmklog.incidents.failures.errors import is_killed
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import BLOCKING, Subject, describe_subject, is_operation
from pcmklog.incidents.grades import ACTS, quotes_program
from pcmklog.incidents.headline import has_several_harms
from pcmklog.incidents.impact import get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.lasting_harms import Harm, has_replication_gap, list_barriers, list_stray_copies, list_ways_back
from pcmklog.incidents.lessons import find_lesson
from pcmklog.incidents.takeover_steps import Precaution, list_precautions
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE, KNOWN_LINE, AdviceStep, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.arguments import Arguments, EvidenceEvents
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.guard import continue_sentence
from pcmklog.rules.advice.next_step import find_first_safe_step, list_safe_steps
from pcmklog.rules.advice.render import PLACEHOLDER, render_steps
from pcmklog.rules.advice.signs import list_signs
from pcmklog.rules.advice.table import load_commands
from pcmklog.rules.engine import causes
from pcmklog.state.config.origins import find_origin
from pcmklog.state.disruptions import judge_restart
from pcmklog.state.history.change import Change
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.boots.machine_history import read_machine_history
from pcmklog.state.nodes.run_index import has_pacemaker_started
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.replication import primaries
from pcmklog.state.resources.places import read_service_history
from pcmklog.store import Store
from pcmklog.words import NOBODY, clock, listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Location

KERNEL_LOG = ("read-kernel-log", "search-kernel-log")
FENCING = ("show-fencing-history",)
BOOTS = ("list-boots",)
PRESENT_STATE = ("show-links", "show-quorum", "show-status", "show-cluster-services")
BMC_LOG = ("show-bmc-events",)
"""Entries of the table of commands whose output the bundle may have already, or that show what has recovered."""
PARAMETERS = ("show-resource", "show-agent")
COMMAND_BY_TOOL = {
    **dict.fromkeys(("crm_mon", "pcs status", "crm status", "clustat", "ha-manager status"), "show-status"),
    **dict.fromkeys(("corosync-quorumtool", "pvecm status"), "show-quorum"),
    "corosync-cfgtool": "show-links",
    "corosync-qdevice-tool": "show-qdevice",
    "stonith_admin --history": "show-fencing-history",
    "drbdadm status": "show-drbd",
}

FIND_SIGNAL = (
    "[reads] A signal terminated <resource> on <node>, and these logs do not show who sent it. Ask who or which script "
    "was active on that node, and check for a crash or a memory shortage:\n@read-kernel-log"
)
CORRECT = "[changes] Fix the problem on <node> that this error reports."
FENCED = "Before the next stop or move,"
START_CLUSTER = "If the cluster is not running on <node>, start it:\n@start-cluster"
RESTART_CLUSTER = "Then restart the cluster on <node>, so that Corosync reads the file again:\n@restart-cluster"
COROSYNC_FILES = "/etc/corosync/"
CLEAN_UP = "Then clear the failure, so that the cluster tries again:\n@clean-up"
AFTER_REPAIR = "After the repair, clear the failure; until then the cluster might not try <node> again:\n@clean-up"
ALLOW = "Then clear the failure, so that <node> may run the resource again:\n@clean-up-on-node"
CLEAR_MOVE = (
    "An earlier move of <moved> left the constraint <constraint> in place; "
    "remove it once everything works:\n@clear-moves resource=<moved>"
)
CLEAR_MOVE_FIRST = (
    "Remove the constraint <constraint>, which an earlier move left behind; "
    "otherwise clearing the failure repeats that move:\n@clear-moves resource=<moved>"
)
START_IF_AWAY = "Start the cluster on <node>, which has not rejoined in these logs:\n@start-cluster"
POWER_ON = f"If <node> is off, power it on. {START_IF_AWAY}"
RETURN = "Once the work on <node> is finished and it is powered on, start the cluster there:\n@start-cluster"
STILL_OFF = (
    "<node> was fenced (<action>) and has not come back; it must be powered on before you can run commands on it."
)
REPAIRED = "Nothing is left to undo: the repair was made at {time}."
VERIFY = "[reads] Check that all nodes are online and all services are running:\n@show-status"
START_PACEMAKER = (
    "Start Pacemaker on <node>, once the repair or the planned work on that node is finished:\n@start-pacemaker"
)
STARTS = frozenset(
    {
        "start-cluster", "start-pacemaker", "start-all-nodes", "start-plugin-v1", "start-cman-stack",
        "restart-cluster", "restart-pacemaker", "restart-plugin-v1", "restart-proxmox-cluster",
    }
)  # fmt: skip
"""Entries of the table of commands that bring a node back."""
PLAIN_STARTS = ("start-cluster", "start-pacemaker")  # done, once Pacemaker has come up
AT_BOOT = ("enable-cluster", "enable-service")
CLEAN_UPS = frozenset({"clean-up", "clean-up-on-node"})
LACKS_VOTE = ("qnetd-unreachable", "qdevice-ended")  # variants; they are errors if they last
QDEVICE_STARTS = (("start-qnetd",), ("start-qdevice",))
DATA_GUARD = "error:data guard"
MAX_STARTED_NODES = 8
MAX_HARMS = 4  # of each sort
MOVE_S = 600.0  # from a move to the operation that fails


class Action(NamedTuple):
    """A step for a finding and its nodes; it `restores` the service or the redundancy, or else only removes a cause."""

    step: AdviceStep
    nodes: tuple[str | None, ...] = ()
    restores: bool = True
    is_stopgap: bool = False  # it repairs nothing
    guards_data: bool = False  # it answers the refusal of an agent


def choose_most_urgent(headline: Finding, root: Finding) -> Finding:
    """Return what to deal with first: the root, unless all recovery waits for a fencing that failed.

    Where a wrong setting led to that fencing, a device that works would only reset the node again and again.
    """
    blocked = get_impact(headline.code).blocks_recovery and headline.severity == "critical"  # else a success heads it
    return headline if blocked and not (headline.caused_by and causes.is_setting(root)) else root


def add_actions(store: Store, report: IncidentReport) -> IncidentReport:
    """Return the report with the steps that undo its chains, repair what made it worse, and end what lasts."""
    actions = [*_choose_actions(store, report)]
    for finding in (report.headline.finding, *(claim.finding for claim in report.worse if claim.finding)):
        repair, step = find_lesson(finding, "repair"), find_first_safe_step(finding.steps)
        is_repaired = get_impact(finding.code).blocks_recovery and _repairs_fencing(report)
        if repair and not is_repaired and all(step != one.step for one in actions):
            whole = step._replace(text=f"{repair} {step.text}") if step else AdviceStep(repair)
            is_first = finding.variant in causes.load_graph().stuck and not _has_reason(report)
            frees = get_impact(finding.code).blocks_recovery or bool(finding.resources)  # else it is for the next time
            actions.insert(
                0 if is_first else len(actions),
                Action(whole, restores=(frees or is_first) and not _is_over(store, report)),
            )
    actions += islice(_advise_separate_faults(report), 1) if report.diagnosis and is_excerpt(store) else ()
    actions += _advise_way_back(store, report, actions) if report.diagnosis and is_excerpt(store) else ()
    actions += _list_boot_settings(store, report, [one.step for one in actions])
    actions, repairs = _drop_done(store, report, actions)
    report = replace(report, repairs=tuple(repairs))
    actions = _protect_data(store, report, _make_whole(store, report, [*_mention_power(store, report, actions)]))
    now, fix = (dict.fromkeys(one.step for one in actions if one.restores is wanted) for wanted in (True, False))
    asked = report.diagnosis.tests if report.diagnosis else ()
    tests = ((claim, _render(store, report.root, test.step, test.values)) for claim, test in asked if test.step)
    report = replace(report, tests=tuple((claim, step) for claim, step in tests if step))
    first = next((one.step for one in actions if not one.is_stopgap), None)
    return replace(report, next_step=first, now=tuple(now), fix=tuple(fix))


def _protect_data(store: Store, report: IncidentReport, actions: list[Action]) -> list[Action]:
    """Return the actions with the step for each former primary, ahead of all that would let it start again."""
    if not (report.takeovers or any(one.variant == primaries.VARIANT for one in report.findings)):
        return actions
    for one in list_precautions(store, report):
        if (step := _render(store, report.root, one.step, one.values, [DATA_GUARD])) is None:
            continue
        refusals = [other for other in actions if other.guards_data and one.node in other.nodes]
        own = refusals[0] if refusals and not one.is_newest else Action(step, (one.node,))
        latest = actions.index(refusals[0]) if refusals else len(actions)
        actions = [other for other in actions if other not in refusals and not _gives_way(other, one)]
        risky = (at for at, other in enumerate(actions[:latest]) if (STARTS | CLEAN_UPS) & {*other.step.commands})
        is_first = one.is_newest or one.is_off or report.headline.finding.code in causes.load_graph().of_data
        actions.insert(0 if is_first else next(risky, latest), own)
    return actions


def _gives_way(action: Action, precaution: Precaution) -> bool:
    """Return whether an action only starts the last primary, or only cleans up: that may promote a stale copy."""
    is_own = any(precaution.resource in line.split() for line in action.step.command_lines)
    is_start = _only_runs(action.step, PLAIN_STARTS) and action.nodes[:1] == (precaution.node,) and precaution.is_off
    return precaution.is_newest and (is_start or (is_own and _only_runs(action.step, CLEAN_UPS)))


def _drop_done(store: Store, report: IncidentReport, actions: Sequence[Action]) -> tuple[list[Action], list[AnyClaim]]:
    """Return the actions that are left to do, and the acts that have done the others or ended a cause."""
    repairs = list[AnyClaim](claim.repair for claim in report.list_reasons() if isinstance(claim.repair, ACTS))
    began, left = report.incident.began, []
    is_settled = _is_over(store, report) or not (report.incident.is_open or report.state)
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
        left.insert(0, Action(AdviceStep(REPAIRED.format(time=clock(last))), restores=False))
    return left, [*dict.fromkeys(repairs)]


def _advise_way_back(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> list[Action]:
    """Return the cleanup that a failed start needs after any repair, unless a step has it."""
    blocked = [one for one in report.findings if is_operation(one) and one.operation in BLOCKING and one.node]
    blocked = [one for one in blocked if one.severity in GRAVE and one.resources[0] == blocked[0].resources[0]]
    has_counts = (newest := find_input(store)) is not None and newest.has_status  # then its barriers are lifted
    if has_counts or any(name.startswith("clean-up") for one in chosen for name in one.step.commands):
        return []
    step = _render(store, blocked[0], AFTER_REPAIR, {}) if any(_advise_recovery(store, blocked)) else None
    return [Action(step)] if step else []


def _advise_separate_faults(report: IncidentReport) -> Iterator[Action]:
    """Yield the step for each error of another node that has no cause here; somebody chose its lines too."""
    told = report.root, report.headline.finding
    for one in report.findings:
        is_separate = not one.caused_by and all(one.code != other.code and one.node != other.node for other in told)
        if is_separate and one.severity in GRAVE and one.at and (step := find_first_safe_step(one.steps)):
            yield Action(step, restores=False)


def _mention_power(store: Store, report: IncidentReport, actions: Iterable[Action]) -> Iterator[Action]:
    """Yield the actions; the first with a command for a node that is still off says so."""
    former = [claim.takeover.outage.source for claim in report.takeovers]
    off, table = find_fenced_off(store, former) if report.diagnosis else {}, load_commands()
    for action in actions:
        step, node = action.step, next(iter(action.nodes), None) or ""
        if node in off and any(
            name not in table or table[name].default.on in ("node", "each") for name in step.commands
        ):
            note = _render(store, report.root, STILL_OFF, {"node": node, "action": off.pop(node)})
            step = step._replace(text=f"{note.text} {step.text}") if note else step
        yield action._replace(step=step)


def _make_whole(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> list[Action]:
    """Return the actions with those that they leave to do: stop strays, start nodes, lift barriers, and verify.

    What brings a service back without a repair comes first, unless a stray copy of it runs.
    That is stopped before any cleanup, whose probe would find it and restart the service.
    """
    strays = _undo_harms(store, report, list_stray_copies(store, report), chosen)
    ways_back = [] if strays else _undo_harms(store, report, list_ways_back(store, report), chosen[:1])
    given = [one.step.command_lines for one in ways_back if one.step.commands]
    chosen = [one for one in chosen if one.step.command_lines not in given]
    barriers = _undo_harms(store, report, list_barriers(store, report), [*ways_back, *chosen])
    place = next((at for at, one in enumerate(chosen) if CLEAN_UPS.intersection(one.step.commands)), len(chosen))
    if place < len(chosen) and chosen[place].restores:
        strays = [one._replace(restores=True) for one in strays]
    actions = [*(one._replace(is_stopgap=True) for one in ways_back), *chosen[:place], *strays, *chosen[place:]]
    lacking = (one for one in report.findings if one.variant in LACKS_VOTE and one.severity == "error")
    if not any(one.step.commands[:1] in QDEVICE_STARTS for one in actions):
        actions += [Action(step) for one in lacking if (step := find_first_safe_step(one.steps))][:1]
    started = {node for one in actions if not STARTS.isdisjoint(one.step.commands) for node in one.nodes}
    absent = [one for one in report.state if isinstance(one, NodeEndState) and not (one.is_well or one.is_premature)]
    away = [one for one in absent if one.state.state != "separated" and one.name not in started]
    starts = (
        _advise_blocked_start(report, node.name) or _advise_start(store, node) for node in away[:MAX_STARTED_NODES]
    )
    actions += (Action(step, (node.name,)) for node, step in zip(away, starts, strict=False) if step)
    actions += _advise_return(store, report, started)
    can_wait = not any(map(is_lasting, report.incident.outages))  # then no move is risked before the repair
    if any(one.restores and (can_wait or CLEAN_UPS.intersection(one.step.commands)) for one in barriers):
        actions[:1] = [one._replace(restores=one.restores or one.step.effect != "reads") for one in actions[:1]]
    closing = [*barriers]
    is_unsure = _is_end_unsure(report, actions, started)
    if (strays or ways_back or barriers or is_unsure) and (step := _render(store, report.root, VERIFY, {})):
        is_urgent = any(one.restores for one in (*actions, *barriers)) or not is_unsure
        closing.append(Action(step, restores=is_urgent and not _is_over(store, report)))
    return [*actions, *closing]


def _is_doubted(claim: EndState) -> bool:
    return isinstance(claim, NodeEndState) and claim.state.is_pacemaker_unseen


def _is_end_unsure(report: IncidentReport, actions: Sequence[Action], started: Collection[str | None]) -> bool:
    """Return whether something is left to come back by itself: a node that is apart or may hang, or a service."""
    nodes = (one for one in report.state if isinstance(one, NodeEndState) and one.name not in started)
    is_apart = any(one.state.state == "separated" for one in nodes)
    may_hang = any(_is_doubted(one) and one.name in started for one in report.state)
    is_down = any(map(is_lasting, report.incident.outages)) and not any(one.restores for one in actions)
    return bool(may_hang or (report.grade == "cause" and (is_apart or is_down)))


def _advise_return(store: Store, report: IncidentReport, started: Collection[str | None]) -> Iterator[Action]:
    """Yield the start of each node that was stopped on purpose, and whose services are down since."""
    sources = {row.source for row in report.incident.outages if is_lasting(row) and row.cause == "stopped"}
    for one in report.state:
        is_stopped = isinstance(one, NodeEndState) and one.is_well and one.state.state != "member"
        if is_stopped and one.name in sources and one.name not in started and not is_excerpt(store):
            step = _render(store, Finding(one.name, ""), RETURN, {"node": one.name})
            yield from [Action(step, (one.name,), restores=False)] if step else ()


def _undo_harms(store: Store, report: IncidentReport, harms: Iterable[Harm], chosen: Sequence[Action]) -> list[Action]:
    """Return a step for each harm whose commands are not among those of the chosen actions."""
    given = {line for one in chosen for line in one.step.command_lines}
    actions = []
    for harm in islice(harms, MAX_HARMS):
        templates = (harm.step, *(f"Or:\n{reference}" for reference in harm.equivalents))
        step, *others = (_render(store, report.root, text, harm.values) for text in templates)
        if step and not any(one and one.commands and given.issuperset(one.command_lines) for one in (step, *others)):
            actions.append(Action(step, restores=not _is_over(store, report)))
            given.update(step.command_lines)
    return actions


def _choose_actions(store: Store, report: IncidentReport) -> Iterator[Action]:
    """Yield the remedies of the chains; where there is none, or something is more urgent, the step of a rule."""
    diagnosis = report.diagnosis or Diagnosis()
    root = diagnosis.root or report.root
    first = root if _repairs_fencing(report) else choose_most_urgent(report.headline.finding, root)
    remedies = [one for remedy in diagnosis.remedies if remedy.step for one in _apply_remedy(store, report, remedy)]
    if has_several_harms(report):  # a repair comes before a question
        remedies.sort(key=lambda one: not one.step.commands and not one.restores)
    additions: list[Action] = []
    if first is root and all(remedy.is_addition for remedy in diagnosis.remedies):
        additions, remedies = remedies, []
    own: list[Action] = []
    if first is not root or not remedies:
        subject = describe_subject(store, first) if report.diagnosis else None
        is_told = report.grade == "cause" and quotes_program(first)
        step = _advise_without_cause(store, first, subject, is_over=_is_over(store, report), is_told=is_told)
        step = step if list_safe_steps(first.steps) else find_first_safe_step(report.root.steps)
        if step and not (additions and is_excerpt(store) and _repeats(first, step, additions)):
            has_cause = bool(diagnosis.select("cause")) or causes.is_setting(first)
            own = [Action(step, (first.node, *first.nodes), restores=not (has_cause and _is_over(store, report)))]
    is_only_search = all(_only_runs(one.step, _list_reading_commands()) or _only_asks(one.step) for one in own)
    yield from (*additions, *own) if is_only_search else (*own, *additions)
    yield from remedies
    yield from _repair_absent_nodes(report, remedies) if remedies else ()
    if remedies and not own and (trigger := report.open_trigger):
        subject = describe_subject(store, trigger.finding)
        step = _advise_without_cause(store, trigger.finding, subject, is_over=True, is_told=False)
        if step and step.effect == "reads" and not any(map(PLACEHOLDER.search, step.command_lines)):
            yield Action(step, restores=False)


def _only_asks(step: AdviceStep) -> bool:
    return step.effect == "reads" and not step.commands


def _repeats(finding: Finding, step: AdviceStep, earlier: Sequence[Action]) -> bool:
    """Return whether the step of a rule only asks in general for what more specific ones have asked."""
    programs = {line.split()[0] for one in earlier for line in one.step.command_lines} - {"journalctl", "grep"}
    reading = _list_reading_commands()
    is_same = _only_runs(step, reading) and any(line.split()[0] in programs for line in step.command_lines)
    return is_same or finding.variant == KNOWN_LINE or _only_runs(step, PARAMETERS)


def _repair_absent_nodes(report: IncidentReport, chosen: Sequence[Action]) -> Iterator[Action]:
    """Yield the step of the rule for each node that is out because its start failed, unless a remedy is for it."""
    for claim in report.cause:
        if isinstance(claim, NodeUnavailable) and claim.finding and claim.away.is_lasting:
            own = (one for one in chosen if claim.node in one.nodes and not STARTS.isdisjoint(one.step.commands))
            if not any(own) and (step := find_first_safe_step(claim.finding.steps)):
                yield Action(step, (claim.node,))


def _repairs_fencing(report: IncidentReport) -> bool:
    return any(remedy.about == FENCE_DEVICE for remedy in (report.diagnosis or Diagnosis()).remedies)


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
        if setting and setting not in chosen and _only_runs(start, PLAIN_STARTS) and _only_runs(setting, AT_BOOT):
            yield Action(setting, restores=False)


def _has_booted(store: Store, node: str, since: float) -> bool:
    return any(row.node == node and row.ts > since for row in store.table("boot"))


def _is_over(store: Store, report: IncidentReport) -> bool:
    """Return whether nothing is left to restore: the cluster recovered, and in the end lacks no node or copy."""
    is_short = any(isinstance(claim, NodeUnavailable) and claim.away.is_lasting for claim in report.cause)
    is_short = is_short or (report.diagnosis is not None and has_replication_gap(store, report))
    recovered = report.incident.recovery.fact
    is_known = recovered.is_yes or (recovered.is_unknown and bool(report.state))
    return is_known and not is_short and all(claim.is_well for claim in report.state)


def _advise_blocked_start(report: IncidentReport, node: str) -> AdviceStep | None:
    """Return the step for the fault that kept systemd from starting the cluster on a node, if that also starts it."""
    refusals = (finding for finding in report.findings if finding.code in causes.load_graph().refused_starts)
    blockers = {name for finding in refusals if finding.node == node for name in finding.caused_by}
    steps = (find_first_safe_step(finding.steps) for finding in report.findings if finding.id in blockers)
    return next((step for step in steps if step and STARTS.intersection(step.commands)), None)


def _advise_start(store: Store, node: NodeEndState) -> AdviceStep | None:
    """Return the step that brings a node back, with the command for its stack."""
    step = {"no pacemaker": START_PACEMAKER, "down": POWER_ON}.get(node.state.state, START_IF_AWAY)
    environment = detect_environment(store, Finding(node.name, ""))
    return find_first_safe_step(render_steps(f"1. {step}", environment, {"node": node.name}.get))


def _apply_remedy(store: Store, report: IncidentReport, remedy: Remedy) -> Iterator[Action]:
    """Yield a remedy as a step, with what has to follow it in the last known state.

    The resource of a failure may have failed again, and on other nodes.
    """
    finding, steps, values = remedy.failure or report.root, [remedy.step], dict(remedy.values)
    restores = remedy.restores and not _is_over(store, report)
    left = _find_leftover(store, finding) if remedy.failure else None
    if remedy.failure is not None:
        if not remedy.is_specific and not _only_runs(find_first_safe_step(finding.steps), SYSTEM_LOG):
            return  # the rule's advice says more
        own = [one for one in report.findings if is_operation(finding) and one.resources[:1] == finding.resources[:1]]
        blocked = [one for one in own if one.operation in BLOCKING and one.node and one.severity != "warning"]
        values = {
            "node": listing(dict.fromkeys(one.node for one in (finding, *blocked) if one.node not in (None, NOBODY))),
            **values,
        }
        if _was_ended_by_fencing(store, finding):
            steps, restores = (
                [continue_sentence(FENCED, remedy.step)] if remedy.restores else steps,
                False,
            )
        elif is_operation(finding):
            steps += _advise_recovery(store, blocked) if remedy.is_proven else ()
            restores |= len(steps) > 1
            if left and steps[-1] == ALLOW:  # else the cleanup would move the service
                steps.insert(-1, CLEAR_MOVE_FIRST)
                values, left = values | {"constraint": left.id, "moved": left.resource}, None
        elif finding.node and _needs_start(report, finding) and "@restart-" not in remedy.step:
            is_loaded = values.get("path", "").startswith(COROSYNC_FILES) and has_pacemaker_started(
                store, finding.node, finding.at
            )
            steps.append(RESTART_CLUSTER if is_loaded else START_CLUSTER)
    signs = *remedy.signs, *_list_error_signs(report, finding)
    if step := _render(store, finding, "\n".join(steps), values, signs):
        nodes = remedy.values.get("node") or finding.node, *finding.nodes * bool(remedy.failure)
        yield Action(step, nodes, restores, guards_data=DATA_GUARD in signs and finding.operation == "start")
    if left:
        step = _render(store, finding, CLEAR_MOVE, {"constraint": left.id, "moved": left.resource})
        yield from [Action(step, restores=False)] if step else ()


def _list_error_signs(report: IncidentReport, finding: Finding) -> Iterator[str]:
    """Yield the classes of what a failure said, and of the errors that the diagnosis ties to it."""
    tied = (report.diagnosis or Diagnosis()).select("cause")
    quotes = finding.quote, *(claim.quote for claim in tied if isinstance(claim, ProgramLogged))
    return (f"error:{reason.name}" for reason in map(classify_reason, filter(None, quotes)) if reason)


def _needs_start(report: IncidentReport, failure: Finding) -> bool:
    """Return whether a node is out; one that left on purpose counts if it was missed afterwards."""
    missed = (claim.node for claim in report.cause if isinstance(claim, NodeUnavailable) and claim.away.is_lasting)
    own = [claim.is_well and not _is_doubted(claim) for claim in report.state if claim.name == failure.node]
    may_be_out = bool(own) or not (failure.code.startswith(causes.load_graph().beside_stack) or failure.node == NOBODY)
    return failure.node in missed or (may_be_out and not (any(own) or report.incident.recovery.fact.is_yes))


def _find_leftover(store: Store, failure: Finding) -> Location | None:
    """Return the constraint of a move or ban that came shortly before a failed operation and is still there."""
    newest = find_input(store) if is_operation(failure) else None
    if newest is None or failure.at is None or (cib := load_cib(store, newest.source)) is None:
        return None
    from pcmklog.rules.checks.resources import list_leftovers  # noqa: PLC0415 - only a bundle with a CIB needs it

    for left in (one for one in list_leftovers(cib) if strip_instance(failure.resources[0]) in cib.units(one.resource)):
        change = find_origin(store, [left.id], failure.at)
        if change and change.ts >= failure.at - MOVE_S:
            return left
    return None


def _advise_without_cause(
    store: Store, finding: Finding, subject: Subject | None, *, is_over: bool, is_told: bool
) -> AdviceStep | None:
    """Return the first safe step of a finding's advice; if the bundle answers it, one that it does not, or none.

    Where the reason `is_told` in the words of what failed, the step is to correct that.
    """
    answered = [*_list_answered(store, subject)] if subject else []
    steps = list_safe_steps(finding.steps)
    has_start = any(_only_runs(step, PLAIN_STARTS) for step in steps)
    is_started = has_start and has_pacemaker_started(store, finding.node, finding.at)
    done = [*PRESENT_STATE * is_over, *PLAIN_STARTS * is_started, *(_list_pasted(store) if subject else ())]
    steps = [step for step in steps if not _only_runs(step, done)] or steps
    if is_told and steps and _only_runs(steps[0], SYSTEM_LOG):
        return _render(store, finding, CORRECT, {})
    if not subject or not steps or not _only_runs(steps[0], answered):
        return next(iter(steps), None)
    if subject.is_operation and is_killed(finding.quote):
        return _render(store, finding, FIND_SIGNAL, {})
    if subject.is_operation:
        is_missing = subject.software.has_own_log and not has_service_log(store, subject)
        return _ask_for_service_log(store, subject) if is_missing else None
    # Later steps that change something, or have no command, presuppose what the first one would have shown.
    reading = (step for step in steps if step.effect == "reads" and _only_runs(step, _list_reading_commands()))
    unanswered = (step for step in reading if not _only_runs(step, answered))
    return next(unanswered, None)


def _ask_for_service_log(store: Store, subject: Subject) -> AdviceStep | None:
    cib = load_cib(store, newest.source) if (newest := find_input(store)) else None
    resource = cib.resources.get(strip_instance(subject.finding.resources[0])) if cib else None
    logs = " or ".join(list_service_logs(subject.software, resource))
    return _render(store, subject.finding, get_step("ask-for-named-log" if logs else "ask-for-log"), {"logs": logs})


def _list_pasted(store: Store) -> list[str]:
    """Return the commands whose output is in an excerpt."""
    rows = store.table("snapshot") if is_excerpt(store) else ()
    return [COMMAND_BY_TOOL[row.tool] for row in rows if row.tool in COMMAND_BY_TOOL]


def _was_ended_by_fencing(store: Store, finding: Finding) -> bool:
    """Return whether the node of a failed stop was fenced afterwards, so that nothing is left to look at there."""
    fenced = (row.ended for row in store.table("fencing") if row.target == finding.node and row.outcome == "succeeded")
    return finding.operation == "stop" and any(at and finding.at and at >= finding.at for at in fenced)


def _advise_recovery(store: Store, blocked: Sequence[Finding]) -> Iterator[str]:
    """Yield how to bring a resource back after these failed starts, unless it has run on their nodes since."""
    if not blocked:
        return
    resource = strip_instance(blocked[0].resources[0])

    def has_run(failure: Finding, node: str | None) -> bool:
        span = nextafter(failure.until or failure.at or 0.0, inf), inf
        return judge_restart(read_service_history(store), resource, span, failure.operation, node).fact.is_yes

    names = {resource, *(row.parent for row in store.table("service") if row.resource == resource and row.parent)}

    def is_cleared(failure: Finding) -> bool:
        later = read_typed_commands(store, failure.until or failure.at or inf, inf, None) if failure.at else ()
        return any(clears_failure(one.subject, {*names, failure.node or ""}) for one in later)

    if left := [one for one in blocked if not (has_run(one, one.node) or (has_run(one, None) and is_cleared(one)))]:
        yield ALLOW if len({one.node for one in blocked}) == 1 and has_run(left[-1], None) else CLEAN_UP


def _list_answered(store: Store, subject: Subject) -> Iterator[str]:
    """Yield the commands whose output is in the bundle."""
    node = subject.finding.node
    if has_system_log(store, subject):
        yield from SYSTEM_LOG
        if any(
            (event.ts or 0.0) > subject.began for event in store.events("system.booted", "kernel.booted", node=node)
        ):
            yield from BOOTS
    if any(one.kind == "power" and one.node == node for one in read_machine_history(store)):
        yield from BMC_LOG
    if has_kernel_log(store, subject):
        yield from KERNEL_LOG
    if any(row.target == node and row.outcome != "no result" for row in store.table("fencing")):
        yield from FENCING


def _list_reading_commands() -> list[str]:
    return [name for name, entry in load_commands().items() if entry.default.effect == "reads"]


def _only_runs(step: AdviceStep | None, names: Collection[str]) -> bool:
    """Return whether a step has commands, and all are among these entries of the table."""
    return step is not None and bool(step.commands) and all(name in names for name in step.commands)


def _render(
    store: Store, finding: Finding, step: str, values: Mapping[str, str], signs: Sequence[str] = ()
) -> AdviceStep | None:
    arguments = Arguments(EvidenceEvents(store, [finding]), finding)
    environment = detect_environment(store, finding)
    return find_first_safe_step(
        render_steps(
            f"1. {step}",
            environment,
            lambda name: values.get(name) or arguments.get(name),
            lambda: chain(signs, list_signs(arguments)),
        )
    )
