"""Choose the next step from the cause and the last known state, and never ask for what the bundle has."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cache
from typing import TYPE_CHECKING

from pcmklog.incidents.diagnosis.reasons import classify_reason, extract_arguments
from pcmklog.incidents.diagnosis.ruled_out import has_kernel_log, has_system_log
from pcmklog.incidents.diagnosis.subjects import Subject, load_results
from pcmklog.model import Finding
from pcmklog.rules.advice.arguments import Arguments, Proofs
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.next_step import first_safe_step
from pcmklog.rules.advice.render import PLACEHOLDER, render_advice
from pcmklog.rules.advice.table import load_commands
from pcmklog.state.config.origins import find_origin
from pcmklog.state.host.logs.lines import LogLine
from pcmklog.state.host.machine_history import read_machine_history
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.store import Store
from pcmklog.words import COMMAND, STEP, listing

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
MOVE_S = 600.0  # from a move to the operation that fails
BLOCKING = ("start", "promote")
"""Operations whose failure keeps the resource off the node until it is cleaned up."""


def advise_on_cause(store: Store, subject: Subject, cause: LogLine, findings: Sequence[Finding]) -> str:
    """Return how to correct the cause of a failed operation or process; empty if the rule's advice is better.

    `findings` are those of the incident: the resource may have failed again, and on other nodes.
    """
    finding, reason = subject.finding, classify_reason(cause.message)
    found = extract_arguments(cause.message)
    fixes = reason.fixes if reason else {}
    fix = next((fixes[name] for name in (*found, "") if name in fixes), "")
    if not fix and not _only_runs(first_safe_step(finding.advice), SYSTEM_LOG):
        return ""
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
        resource = cib.resources.get(finding.resources[0].partition(":")[0])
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


def advise_without_cause(store: Store, finding: Finding, subject: Subject | None) -> str:
    """Return the first safe step of a finding's advice; if the bundle answers it, one that it does not."""
    answered = [*_list_answered(store, subject)] if subject else []
    steps = [first_safe_step(step) for step in re.split(rf"(?m)^(?={STEP.pattern})", finding.advice)]
    steps = [step for step in steps if step]
    if not subject or not steps or not _only_runs(steps[0], answered):
        return next(iter(steps), "")
    if subject.is_operation:
        return _render(store, finding, OWN_LOG, {})
    # Later steps that change something, or have no command, presuppose what the first one would have shown.
    reading = [name for name, entry in load_commands().items() if entry.default.effect == "reads"]
    unanswered = (step for step in steps if not _only_runs(step, answered) and _only_runs(step, reading))
    return next(unanswered, "") or _render(store, finding, READ_BUNDLE, {"finding": finding.id})


def _was_ended_by_fencing(store: Store, finding: Finding) -> bool:
    """Return whether the node of a failed stop was fenced afterwards, so that nothing is left to look at there."""
    fenced = (row.ended for row in store.table("fencing") if row.target == finding.node and row.outcome == "succeeded")
    return finding.operation == "stop" and any(at and finding.at and at >= finding.at for at in fenced)


def _advise_recovery(store: Store, blocked: Sequence[Finding]) -> Iterator[str]:
    """Yield how to bring a resource back after these failed starts, unless it has run on their nodes since."""
    if not blocked:
        return
    resource = blocked[0].resources[0].partition(":")[0]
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


def _only_runs(step: str, names: Collection[str]) -> bool:
    """Return whether a rendered step has commands, and all are spellings of these entries."""
    commands = [line[1:-1] for line in step.split("\n") if COMMAND.fullmatch(line)]
    return bool(commands) and all(any(_match_entry(name).fullmatch(line) for name in names) for line in commands)


@cache
def _match_entry(name: str) -> re.Pattern[str]:
    entry = load_commands()[name]
    lines = (line for spelling in (entry.default, *entry.variants) for line in spelling.run)
    return re.compile("|".join("[^']+".join(map(re.escape, PLACEHOLDER.split(line)[::2])) for line in lines))


def _name_program(cause: LogLine, finding: Finding) -> str:
    """Return what to call the writer of a line: an agent logs under the name of its resource or operation."""
    resource = finding.resources[0] if finding.resources else ""
    if resource and cause.program == "systemd" and TERMINATED.search(cause.message):
        return resource
    if resource and resource in cause.program and cause.program != resource:
        return f"the agent of {resource}"
    return cause.program or "the service"


def _render(store: Store, finding: Finding, step: str, values: Mapping[str, str]) -> str:
    arguments = Arguments(Proofs(store, [finding]), finding)
    environment = detect_environment(store, finding)
    return first_safe_step(
        render_advice(f"1. {step}", environment, lambda name: values.get(name) or arguments.get(name))
    )
