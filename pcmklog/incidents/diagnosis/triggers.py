"""Find what set an incident off, by following the chain that Pacemaker logs.

    failed action -> the transitions that planned it -> what aborted the one before -> change, shutdown, join or failure

A fault that is no action of the cluster has a trigger only if a command names its process, or is of a kind that the
graph of causes lists for it.  Nearness in time alone never makes a trigger.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import NamedTuple

from pcmklog.incidents.claims import (
    AnyClaim,
    Basis,
    CleanedUp,
    CommandRun,
    ConfigurationChanged,
    FencingRequested,
    MovedOffFencedNode,
    PacemakerStarted,
    Recovering,
    ShutdownRequested,
    cite,
)
from pcmklog.incidents.diagnosis.circumstances import cite_activity
from pcmklog.incidents.diagnosis.subjects import Subject, find_beginning, find_stems
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.changes import Change, read_changes
from pcmklog.state.host.activities import Activity, read_activities
from pcmklog.state.host.commands import changes_cluster
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.transitions import Transition, list_transitions
from pcmklog.store import Query, Row, Store

LONGEST_CHAIN_S = 3600.0  # from the first plan to the failure
REACTION_S = 30.0  # from a command to the scheduler's plan, or to the end of a process
JOIN_S = 120.0  # from the start of a controller to the first plan for its node
UPGRADE_S = 600.0  # from the change of a package to the failure of its program
DAY_S = 86400.0
SLACK_S = 1.0  # timestamps of whole seconds
MAX_EDITS = 2  # of a change, whose names are looked for in commands
LEAVING = ("stop", "demote", "migrate_to")  # operations on the node that a resource leaves
STEPS = Query(
    requires="transition.aborted | transition.ended",
    sql="""
select id, ts, kind, text, fields->>'reason' as reason, fields->>'transition' as number,
  fields->>'result' as result, fields->>'incomplete' as incomplete
from event where kind in ('transition.aborted', 'transition.ended') and node = ? and ts between ? and ?
order by ts, id
""",
)
CONFIGURATION = ("Configuration change", "Non-status change")
CLEANUP = ("Resource state removal", "Resource op removal", "Resource operation removal", "LRM Refresh")
"""Reasons for which the controller aborts a transition, in the words of its releases."""
ON_REQUEST = ("termination was requested", "fencing was requested")
"""The scheduler's reason for fencing a node that has the attribute `terminate`."""
VERSION = re.compile(r"\bcib=(\d+\.\d+)\.\d+")
WORD = re.compile(r"[\w.-]+")
REBOOTS = re.compile(r"^(?:reboot|shutdown|poweroff|halt)\b|^systemctl\b.*\b(?:reboot|poweroff|halt)\b")
STARTS_OR_STOPS = re.compile(r"^(?:systemctl|service)\b.*\b(?:start|stop|restart|now)\b")
ENABLES = re.compile(r"^systemctl\b.*\benable\b")
STOPS_CLUSTER = re.compile(
    rf"{REBOOTS.pattern}|\bcluster (?:stop|restart)\b"
    r"|^(?:systemctl|service)\b(?=.*\b(?:stop|restart)\b).*\b(?:pacemaker|corosync|cman|openais)\b"
)
ENDS_PROCESS = re.compile(r"^(?:p?kill|killall)\b(?!.* -0\b)|^(?:systemctl|service)\b.*\b(?:stop|restart|kill)\b")


class Plan(NamedTuple):
    """The first transition that planned an action, with the aborts since the transition before it."""

    transition: Transition
    since: float
    aborts: tuple[Row, ...]
    finding: Finding

    @property
    def resource(self) -> str:
        """The resource of the action, without the number of its instance."""
        return strip_instance(self.finding.resources[0])

    @property
    def nodes(self) -> set[str]:
        """The nodes that the resource was to leave or go to."""
        moves = (move for move in self.transition.moves if strip_instance(move.resource) == self.resource)
        return {node for move in moves for node in (move.source, move.target) if node}


def find_trigger(store: Store, subject: Subject) -> AnyClaim | None:
    """Return what set off the fault of a subject; None if nothing links anything to it."""
    finding = subject.finding
    if subject.is_operation and (plan := _find_plan(store, subject)):
        explanations = (_find_change, _find_shutdown, _find_failure, _find_cluster_command, _find_join)
        if found := next((one for explain in explanations for one in explain(store, plan)), None):
            return found
    if finding.at is None or finding.severity == "info":
        return None
    if request := find_fencing_request(store, finding):
        return request
    activities = read_activities(store, finding.at - UPGRADE_S, finding.at + SLACK_S)
    found_activity = next((one for one in reversed(activities) if _brings_about(one, subject)), None)
    return cite_activity(found_activity, "trigger", "inferred") if found_activity else None


def find_commands_on_unit(store: Store, finding: Finding, cause: AnyClaim) -> Iterator[AnyClaim]:
    """Yield what made systemd start or stop the unit of a finding outside the cluster; `cause` has the time."""
    unit, at = finding.extra.get("unit"), cause.at
    if not unit or at is None:
        return
    activities = [one for one in reversed(read_activities(store, at - DAY_S, at + SLACK_S)) if one.node == cause.node]
    naming = [one for one in activities if unit in {w.removesuffix(".service") for w in WORD.findall(one.subject)}]
    direct = (one for one in naming if one.ts >= at - REACTION_S and STARTS_OR_STOPS.search(one.subject))
    upgrades = (one for one in naming if one.kind == "package" and one.ts >= at - UPGRADE_S)
    reboots = (one for one in activities if one.ts >= at - UPGRADE_S and REBOOTS.search(one.subject))
    boots = store.events("system.booted", "kernel.booted", node=cause.node)
    has_booted = any(abs((event.ts or 0.0) - at) <= REACTION_S for event in boots)
    if trigger := next(chain(direct, upgrades, reboots if has_booted else ()), None):
        yield cite_activity(trigger, "trigger", "inferred")
    if enabled := next((one for one in naming if one is not trigger and ENABLES.search(one.subject)), None):
        yield cite_activity(enabled, "before", "inferred")


def find_fencing_request(store: Store, finding: Finding) -> AnyClaim | None:
    """Return that the fencing of a finding was asked for, if the scheduler gave that as its reason."""
    for row in store.table("fencing"):
        if row.reason in ON_REQUEST and row.target == finding.node and set(row.events) & set(finding.evidence):
            return FencingRequested(role="trigger", target=row.target, **cite("logged", row.wanted_event, row.wanted))
    return None


def _find_plan(store: Store, subject: Subject) -> Plan | None:
    """Return where the cluster decided on an operation.  A plan that was interrupted is continued by the next one."""
    finding = subject.finding
    if finding.operation in ("monitor", "probe") or finding.at is None:
        return None
    resource = strip_instance(finding.resources[0])
    sent = find_beginning(store, resource, finding.operation, finding.node, finding.at) or finding.at
    known = list_transitions(store, sent - LONGEST_CHAIN_S, min(sent + SLACK_S, finding.at + _slack(finding.at)))
    place = max((n for n, one in enumerate(known) if _plans(one, resource, finding)), default=None)
    if place is None:
        return None
    scheduler = known[place].scheduler
    steps = store.rows(STEPS, scheduler, sent - LONGEST_CHAIN_S, sent + SLACK_S)
    if _was_carried_out(known[place], steps, sent - 2 * SLACK_S) or known[-1].ts - known[place].ts > REACTION_S:
        return None  # the plan for this operation is not in the log
    while place and (before := known[place - 1]).scheduler == scheduler and _plans(before, resource, finding):
        if _was_carried_out(before, steps, known[place].ts + SLACK_S):
            break
        place -= 1
    first = known[place]
    since = _find_last_quiet(known[place - 1] if place else None, first, steps)
    aborts = [row for row in steps if row.reason and since <= row.ts <= first.ts + _slack(first.ts)]
    return Plan(first, since, tuple(row for row in aborts if row.number is None or row.number != first.number), finding)


def _find_last_quiet(before: Transition | None, first: Transition, steps: Sequence[Row]) -> float:
    """Return since when something can have led to a transition: the scheduler had answered all that came earlier."""
    if before is None:
        return first.ts - REACTION_S
    if _was_carried_out(before, steps, first.ts - SLACK_S - _slack(first.ts)):
        return max(before.ts + _slack(before.ts), first.ts - REACTION_S)
    is_interrupted = any(row.number == before.number and row.result and row.ts >= first.ts - SLACK_S for row in steps)
    return before.ts if is_interrupted else max(before.ts, first.ts - REACTION_S)


def _slack(ts: float) -> float:
    """Return how much later a line may be stamped than one that followed it."""
    return SLACK_S if ts.is_integer() else 0.01


def _plans(transition: Transition, resource: str, finding: Finding) -> bool:
    """Return whether a transition has the operation of a finding on its node."""
    leaves = finding.operation in LEAVING
    moves = (move for move in transition.moves if strip_instance(move.resource) == resource)
    return any(finding.node == (move.source if leaves else move.target) for move in moves)


def _was_carried_out(transition: Transition, steps: Iterable[Row], until: float) -> bool:
    """Return whether a transition ran to its end without a failure, before a time."""
    own = [row for row in steps if row.number == transition.number and transition.ts - SLACK_S <= row.ts <= until]
    is_complete = any(row.result == "Complete" and row.incomplete == "0" for row in own)
    return is_complete and not any(row.reason == "Event failed" for row in own)


def _find_change(store: Store, plan: Plan) -> Iterator[AnyClaim]:
    """Yield the change of the configuration that the controller names, or else one made since the previous plan."""
    aborts = [row for row in plan.aborts if row.reason in CONFIGURATION]
    if plan.aborts and not aborts:
        return
    versions = {found[1] for row in aborts if (found := VERSION.search(row.text))}
    until = plan.transition.ts + SLACK_S
    recent = [one for one in read_changes(store) if one.by_hand and plan.since - SLACK_S <= one.ts <= until]
    for change in reversed(recent):
        if change.version.rpartition(".")[0] in versions:
            yield cite_change(store, change, "logged")
        elif not versions and change.ts > plan.since and _names_plan(" ".join(change.edits), plan):
            yield cite_change(store, change, "inferred")


def cite_change(store: Store, change: Change, basis: Basis) -> AnyClaim:
    """Return the command behind a change, with its user if a log has it; or else the change itself."""
    edits = " ".join(change.edits[:MAX_EDITS])
    commands = _read_commands(store, change.ts - REACTION_S, change.ts + SLACK_S, {change.node})
    for one in commands:
        names = set(WORD.findall(one.subject)[1:]) & set(WORD.findall(edits)) - {"node", "resource", "group"}
        if changes_cluster(one.subject) and (names or change.command.endswith(one.subject)):
            return cite_activity(one, "trigger", basis)
    support, user = cite(basis, change.proof, change.ts, change.node), change.user or "somebody"
    if change.command:
        return CommandRun(role="trigger", user=user, quote=change.command, **support)
    return ConfigurationChanged(role="trigger", user=user, tool=change.tool, edits=change.edits, **support)


def _find_shutdown(store: Store, plan: Plan) -> Iterator[AnyClaim]:
    """Yield the shutdown of a node that the resource had to leave, as the command for it where there is one."""
    transition = plan.transition
    for node in sorted(transition.stops & plan.nodes):
        commands = _read_commands(store, transition.ts - JOIN_S, transition.ts + SLACK_S, {node})
        yield from (cite_activity(one, "trigger", "inferred") for one in commands if STOPS_CLUSTER.search(one.subject))
        yield ShutdownRequested(role="trigger", **cite("logged", transition.event, transition.ts, node))


def _find_failure(store: Store, plan: Plan) -> Iterator[AnyClaim]:
    """Yield the failed operation or the lost node from which the cluster was recovering."""
    transition = plan.transition
    for node in sorted(transition.fences & plan.nodes):
        support = cite("logged", transition.event, transition.ts)
        yield MovedOffFencedNode(role="trigger", resource=plan.resource, target=node, **support)
    for failure in find_failures(store):
        is_recent = failure.ts is not None and plan.since <= failure.ts <= transition.ts
        if is_recent and failure.events[0] not in plan.finding.evidence:
            key = re.compile(rf"[\s=]{re.escape(failure.rsc)}(?::\d+)?_(?:{failure.task}_\d|last_failure)")
            if any(key.search(row.text) for row in plan.aborts):
                support = cite("logged", failure.events[0], failure.ts, failure.node)
                yield Recovering(role="trigger", resource=failure.rsc, operation=failure.task, **support)


def _find_cluster_command(store: Store, plan: Plan) -> Iterator[AnyClaim]:
    """Yield a command since the previous plan that names a resource or node of this one: a log may lack the change."""
    cleanups = [row for row in plan.aborts if row.reason in CLEANUP and plan.resource in WORD.findall(row.text)]
    if not plan.aborts or any(row.reason in (*CONFIGURATION, *CLEANUP) for row in plan.aborts):
        for one in _read_commands(store, plan.since, plan.transition.ts + _slack(plan.transition.ts), None):
            if changes_cluster(one.subject) and _names_plan(one.subject, plan):
                yield cite_activity(one, "trigger", "inferred")
    for row in cleanups:
        yield CleanedUp(role="trigger", resource=plan.resource, **cite("logged", row.id, row.ts))
    for row in plan.aborts:
        if row.reason in CONFIGURATION and _names_plan(row.text, plan):
            yield ConfigurationChanged(role="trigger", **cite("logged", row.id, row.ts))


def _find_join(store: Store, plan: Plan) -> Iterator[AnyClaim]:
    """Yield the start of Pacemaker on a node of the plan, if this was the first plan since."""
    began = plan.transition.ts - JOIN_S
    before = (one.ts for one in list_transitions(store, began, plan.since) if one.ts < plan.transition.ts)
    earlier = max(before, default=began)
    lives = [
        life
        for life in store.table("life")
        if life.role == "controller" and life.node in plan.nodes and earlier < (life.began or 0.0) <= plan.transition.ts
    ]
    if lives:
        support = cite("inferred", lives[-1].began_event, lives[-1].began, lives[-1].node)
        yield PacemakerStarted(role="trigger", nodes=tuple(life.node for life in lives), **support)


def _brings_about(activity: Activity, subject: Subject) -> bool:
    """Return whether an activity on a node of the fault ended its process, or replaced its program."""
    finding = subject.finding
    if activity.node not in ((finding.node,) if finding.node else finding.nodes):
        return False
    programs = subject.programs | find_stems(finding.daemon)
    if activity.kind == "package":
        return bool(find_stems(activity.subject) & programs)
    if activity.kind != "command" or activity.ts < (finding.at or 0.0) - REACTION_S:
        return False
    return bool(ENDS_PROCESS.search(activity.subject)) and _names_process(activity.subject, finding, subject.programs)


def _names_process(command: str, finding: Finding, programs: Iterable[str]) -> bool:
    words = {word.removesuffix(".service") for word in WORD.findall(command)[1:]}
    names = {finding.daemon, *(str(pid) for pid in (finding.pid, *finding.other_pids) if pid)}
    return bool(words & names or find_stems(" ".join(words)).intersection(programs))


def _names_plan(text: str, plan: Plan) -> bool:
    return not {*plan.nodes, *(strip_instance(move.resource) for move in plan.transition.moves)}.isdisjoint(
        WORD.findall(text)
    )


def _read_commands(store: Store, since: float, until: float, nodes: set[str | None] | None) -> list[Activity]:
    """Return the commands that were run on these nodes, or on any, the latest first."""
    activities = reversed(read_activities(store, since, until))
    return [one for one in activities if one.kind == "command" and (nodes is None or one.node in nodes)]
