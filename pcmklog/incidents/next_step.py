"""Choose what to do about an incident, from the cause and the last known state; never ask for what the bundle has."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from pcmklog.incidents.claims import NodeEndState
from pcmklog.incidents.diagnosis.diagnose import Diagnosis
from pcmklog.incidents.diagnosis.reasons import classify_reason, extract_arguments
from pcmklog.incidents.diagnosis.ruled_out import has_kernel_log, has_system_log
from pcmklog.incidents.diagnosis.subjects import BLOCKING, Subject, describe_subject, load_results
from pcmklog.incidents.impact import get_impact
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.lessons import find_lesson
from pcmklog.model import AdviceStep, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.arguments import Arguments, EvidenceEvents
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.next_step import find_first_safe_step, list_safe_steps
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.advice.table import load_commands
from pcmklog.rules.engine import causes
from pcmklog.state.config.origins import find_origin
from pcmklog.state.host.logs.lines import LogLine
from pcmklog.state.host.machine_history import read_machine_history
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.store import Store
from pcmklog.words import listing

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib, Location, Resource

SYSTEM_LOG = ("read-log", "search-log", "read-service-log", "read-cluster-log", "read-cluster-errors")
KERNEL_LOG = ("read-kernel-log", "search-kernel-log")
FENCING = ("show-fencing-history",)
BOOTS = ("list-boots",)
BMC_LOG = ("show-bmc-events",)
"""Entries of the table of commands whose output the bundle may have already."""

CORRECT = "Correct what <program> reports on <node>."
TERMINATED = re.compile(r"\bSIGTERM\b|\bsignal 15\b|\b(?:code|status)[ =]143\b|^Stopping ")  # 143 is 128 + SIGTERM
WHO_STOPPED = "Find out who stopped <program> on <node>: it was told to end, and only the cluster may stop it."
MADE_AT_RUNTIME = ("/run/", "/var/run/", "/var/lib/", "/proc/", "/sys/")
NEWER_AGENT = "If the resource's agent is to create or mount it, look for a newer agent."
OWN_LOG = "Read the log that <resource> itself writes on <node>, for that time."
READ_BUNDLE = "The bundle has the log of <node>; read what it logged around that time:\n@read-bundle"
FENCED = "Fencing has ended this. Before the next stop or move,"
START_CLUSTER = "If the cluster does not run on <node>, start it:\n@start-cluster"
CLEAN_UP = "Then clear the failure, so that the cluster tries again:\n@clean-up"
ALLOW = "Then clear the failure, so that <node> may run it again:\n@clean-up-on-node"
FORCE_UNMOUNT = "Or let the agent kill them: <resource> has force_unmount=false, and force_unmount=safe would do so."
CLEAR_MOVE = "The move has left the constraint <constraint>; remove it when all is well:\n@clear-moves resource=<moved>"
START_IF_AWAY = "Start the cluster on <node>, unless it has rejoined since:\n@start-cluster"
START_PACEMAKER = "Once the cause is removed, start Pacemaker on <node>:\n@start-pacemaker"
STARTS = frozenset(
    {
        "start-cluster", "start-pacemaker", "start-all-nodes", "start-plugin-v1", "start-cman-stack",
        "restart-cluster", "restart-pacemaker", "restart-plugin-v1", "restart-proxmox-cluster",
    }
)  # fmt: skip
"""Entries of the table of commands that bring a node back."""
MAX_STARTED_NODES = 8
MOVE_S = 600.0  # from a move to the operation that fails


def choose_next_step(store: Store, report: IncidentReport) -> tuple[AdviceStep | None, Finding]:
    """Return what to do first about an incident, and the finding that the step is for."""
    diagnosis = report.diagnosis or Diagnosis()
    root = diagnosis.root or report.root
    first = choose_most_urgent(report.headline.finding, root)
    if diagnosis.still_blocked and first is root:  # why a node was lost can wait until the service is back
        first = diagnosis.still_blocked
    subject, cause = diagnosis.subject, diagnosis.cause
    is_about_cause = subject is not None and first in (root, subject.finding)
    if subject and cause and is_about_cause and (step := _advise_on_cause(store, subject, cause, report.findings)):
        return step, subject.finding
    if step := _advise_without_cause(store, first, describe_subject(store, first) if report.diagnosis else None):
        return step, first
    return find_first_safe_step(report.root.steps), report.root


def choose_most_urgent(headline: Finding, root: Finding) -> Finding:
    """Return what to deal with first: the root, unless all recovery waits for a fencing that failed.

    Where a wrong setting led to that fencing, a device that works would only reset the node again and again.
    """
    blocked = get_impact(headline.code).blocks_recovery and headline.severity == "critical"  # else a success heads it
    return headline if blocked and not (headline.caused_by and causes.is_setting(root)) else root


def add_actions(store: Store, report: IncidentReport) -> IncidentReport:
    """Return the report with the next step, the repair of what made it worse, and the start of absent nodes."""
    first, about = choose_next_step(store, report)
    steps = [first] if first else []
    for finding in (report.headline.finding, *(claim.finding for claim in report.worse if claim.finding)):
        repair, step = find_lesson(finding, "repair"), find_first_safe_step(finding.steps)
        if repair and step not in steps:
            steps.append(step._replace(text=f"{repair} {step.text}") if step else AdviceStep(repair))
    started = (about.node, *about.nodes) if first and not STARTS.isdisjoint(first.commands) else ()
    absent = (one for one in report.state if isinstance(one, NodeEndState) and not one.is_well)
    away = [one for one in absent if one.state.state != "separated" and one.name not in started]
    steps += filter(None, (_advise_start(store, node) for node in away[:MAX_STARTED_NODES]))
    return replace(report, next_step=first, actions=tuple(dict.fromkeys(steps)))


def _advise_start(store: Store, node: NodeEndState) -> AdviceStep | None:
    """Return the step that brings a node back, with the command for its stack."""
    step = START_PACEMAKER if node.state.state == "no pacemaker" else START_IF_AWAY
    environment = detect_environment(store, Finding(node.name, ""))
    return find_first_safe_step(render_steps(f"1. {step}", environment, {"node": node.name}.get))


def _advise_on_cause(store: Store, subject: Subject, cause: LogLine, findings: Sequence[Finding]) -> AdviceStep | None:
    """Return how to correct the cause of a failed operation or process; None if the rule's advice is better.

    `findings` are those of the incident: the resource may have failed again, and on other nodes.
    """
    finding, reason = subject.finding, classify_reason(cause.message)
    found = extract_arguments(cause.message)
    fixes = reason.fixes if reason else {}
    fix = next((fixes[name] for name in (*found, "") if name in fixes), "")
    if not fix and not _only_runs(find_first_safe_step(finding.steps), SYSTEM_LOG):
        return None
    fix = fix or (WHO_STOPPED if TERMINATED.search(cause.message) else CORRECT)
    if reason and reason.name == "missing file" and found.get("path", "").startswith(MADE_AT_RUNTIME):
        fix += f"\n{NEWER_AGENT}" if subject.is_operation else ""
    own = [one for one in findings if subject.is_operation and one.resources[:1] == finding.resources[:1]]
    blocked = [one for one in own if one.operation in BLOCKING and one.node and one.severity != "warning"]
    nodes = dict.fromkeys(one.node for one in (finding, *blocked) if one.node)
    if _was_ended_by_fencing(store, finding):
        steps = [f"{FENCED} {fix[0].lower()}{fix[1:]}", START_CLUSTER]
    else:
        steps = [fix, *(_advise_recovery(store, blocked) if subject.is_operation else [START_CLUSTER])]
    values = {"program": _name_program(cause, finding), "node": listing(nodes), **found}
    if subject.is_operation and (cib := _load_newest_cib(store)):
        resource = cib.resources.get(strip_instance(finding.resources[0]))
        if resource and reason and reason.name == "busy" and resource.parameters.text("force_unmount") == "false":
            steps.insert(1, FORCE_UNMOUNT)
        if resource and (left := _find_leftover(store, cib, resource, subject)):
            steps.append(CLEAR_MOVE)
            values |= {"constraint": left.id, "moved": left.resource}
    return _render(store, finding, "\n".join(steps), values)


def _load_newest_cib(store: Store) -> Cib | None:
    newest = find_input(store)
    return load_cib(store, newest.source) if newest else None


def _find_leftover(store: Store, cib: Cib, resource: Resource, subject: Subject) -> Location | None:
    """Return the constraint of a move or ban that came shortly before a failure and is still there."""
    from pcmklog.rules.checks.resources import list_leftovers  # noqa: PLC0415 - only a bundle with a CIB needs it

    for left in (one for one in list_leftovers(cib) if resource.id in cib.units(one.resource)):
        change = find_origin(store, [left.id], subject.until)
        if change and change.ts >= subject.began - MOVE_S:
            return left
    return None


def _advise_without_cause(store: Store, finding: Finding, subject: Subject | None) -> AdviceStep | None:
    """Return the first safe step of a finding's advice; if the bundle answers it, one that it does not."""
    answered = [*_list_answered(store, subject)] if subject else []
    steps = list_safe_steps(finding.steps)
    if not subject or not steps or not _only_runs(steps[0], answered):
        return next(iter(steps), None)
    if subject.is_operation:
        return _render(store, finding, OWN_LOG, {})
    # Later steps that change something, or have no command, presuppose what the first one would have shown.
    reading = [name for name, entry in load_commands().items() if entry.default.effect == "reads"]
    unanswered = (step for step in steps if not _only_runs(step, answered) and _only_runs(step, reading))
    return next(unanswered, None) or _render(store, finding, READ_BUNDLE, {"finding": finding.id})


def _was_ended_by_fencing(store: Store, finding: Finding) -> bool:
    """Return whether the node of a failed stop was fenced afterwards, so that nothing is left to look at there."""
    fenced = (row.ended for row in store.table("fencing") if row.target == finding.node and row.outcome == "succeeded")
    return finding.operation == "stop" and any(at and finding.at and at >= finding.at for at in fenced)


def _advise_recovery(store: Store, blocked: Sequence[Finding]) -> Iterator[str]:
    """Yield how to bring a resource back after these failed starts, unless it has run on their nodes since."""
    if not blocked:
        return
    resource = strip_instance(blocked[0].resources[0])
    runs = [
        row for (name, _), rows in load_results(store).by_place.items() for row in rows if name == resource and row.ok
    ]

    def ran_after(failure: Finding) -> set[str]:
        return {
            row.node for row in runs if row.task == failure.operation and row.ts > (failure.until or failure.at or 0)
        }

    left = [one for one in blocked if one.node not in ran_after(one)]
    if left:
        yield ALLOW if len({one.node for one in blocked}) == 1 and ran_after(left[-1]) else CLEAN_UP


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


def _only_runs(step: AdviceStep | None, names: Collection[str]) -> bool:
    """Return whether a step has commands, and all are among these entries of the table."""
    return step is not None and bool(step.commands) and all(name in names for name in step.commands)


def _name_program(cause: LogLine, finding: Finding) -> str:
    """Return what to call the writer of a line: an agent logs under the name of its resource or operation."""
    resource = finding.resources[0] if finding.resources else ""
    if resource and cause.program == "systemd" and TERMINATED.search(cause.message):
        return resource
    if resource and resource in cause.program and cause.program != resource:
        return f"the agent of {resource}"
    return cause.program or "the service"


def _render(store: Store, finding: Finding, step: str, values: Mapping[str, str]) -> AdviceStep | None:
    arguments = Arguments(EvidenceEvents(store, [finding]), finding)
    environment = detect_environment(store, finding)
    return find_first_safe_step(
        render_steps(f"1. {step}", environment, lambda name: values.get(name) or arguments.get(name))
    )
