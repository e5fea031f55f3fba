"""Choose the step for a failure whose cause is open; never ask for what the bundle has."""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.incidents.catalogue import get_step
from pcmklog.incidents.causes.configuration import list_service_logs
from pcmklog.incidents.causes.log_limits import SYSTEM_LOG, has_service_log
from pcmklog.incidents.causes.ruled_out import has_system_log
from pcmklog.incidents.comparisons.last_lines import read_failed_run
from pcmklog.incidents.failures.subjects import Subject
from pcmklog.incidents.steps.action import drop_searches, is_plain_start, list_reading_commands, only_runs, render_step
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import AdviceStep, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.next_step import list_safe_steps
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.host.boots.machine_history import read_machine_history
from pcmklog.state.nodes.run_index import has_pacemaker_started
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store

KERNEL_LOG = ("read-kernel-log", "search-kernel-log")
CLUSTER_LOG = ("read-cluster-log", "read-cluster-errors")
FENCING = ("show-fencing-history",)
BOOTS = ("list-boots",)
PRESENT_STATE = ("show-links", "show-quorum", "show-status", "show-cluster-services")
BMC_LOG = ("show-bmc-events",)
"""Entries of the table of commands whose output the bundle may have already, or that show what has recovered."""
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
    """Return the first safe step of a finding's advice; if the bundle answers it, one that it does not, or none.

    Where the reason `is_told` in the words of what failed, the step is to correct that.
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
    done = [*PRESENT_STATE * is_over, *(_list_pasted(store) if subject else ())]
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
    if any(one.kind == "power" and one.node == node for one in read_machine_history(store)):
        yield from BMC_LOG
    if any(row.target == node and row.outcome != "no result" for row in store.table("fencing")):
        yield from FENCING
