"""Add the recovery steps that remain after the repair of the cause, such as starting a node or ending its standby mode.

`complete_actions` returns the steps in this order:

1. Look at a shutdown that still hangs.
2. Stop the second copy of a service that runs on several nodes.
3. Let a service return to its last node, if only standby mode or a ban prevents that (`list_ways_back`).
4. Repair the cause, with the steps that `choice.py` has chosen.
5. Stop the copies of a service that run outside the cluster (`list_stray_copies`).
6. Start the nodes that are down, and clean up after a fault of the cluster software.
7. Remove the settings and recorded failures that keep a service from a node (`list_barriers`).
8. Check the data of each resource that was active on several nodes (`list_doubled_data`).

`rules/advice/plan.py` then moves the urgent steps to the front. A step is urgent if it has `restores`, which means that
a service or the redundancy does not return without it. A step with `is_stopgap` helps but repairs nothing.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import islice
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.catalogue import get_step
from pcmklog.incidents.claims.grades import is_root_cause
from pcmklog.incidents.claims.observed import NodeEndState
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.incidents.impact.end_states import has_left_service
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.steps.action import (
    has_goal,
    is_restored,
    list_started,
    render_step,
)
from pcmklog.incidents.steps.lasting_harms import (
    Harm,
    list_barriers,
    list_blocked_copies,
    list_doubled_data,
    list_second_copies,
    list_stray_copies,
    list_unfenced_copies,
    list_ways_back,
)
from pcmklog.ingest.files.excerpts import is_excerpt, is_paste
from pcmklog.model import GRAVE, AdviceStep, Finding, Goal
from pcmklog.parsers.daemons import get_role
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.plan import Action, Plan, Stage
from pcmklog.rules.advice.runbook import CIB_SAVED, FAILURE_CLEARED, NODE_RUNS
from pcmklog.rules.engine.causes import is_setting, load_graph
from pcmklog.state.hazards import list_unsaved_nodes
from pcmklog.state.host.boots.remote_boots import is_executor_started
from pcmklog.state.nodes.presence import find_lasting_start, find_node_states
from pcmklog.state.nodes.roster import find_cluster_stop, map_last_states
from pcmklog.state.nodes.run_index import find_running_pacemaker, has_pacemaker_started
from pcmklog.state.nodes.stacks import find_stack
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, read_runs
from pcmklog.store import Store
from pcmklog.words import clock, listing

MAX_HARMS = 4  # the most steps for each kind of remaining problem
ENTRY = "start-stopped-cluster"
WITHOUT_ADOPTION = {"pacemaker": "1.0.0-1.1.8"}  # these versions do not adopt daemons that are already running


def complete_actions(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> list[Action]:
    """Return the `chosen` repairs together with the recovery steps, in the order that is listed above."""
    stray_stops = _undo_harms(store, report, list_stray_copies(store, report), chosen)
    # The cluster must not start a service of which a copy still runs outside its control.
    returns = [] if stray_stops else _undo_harms(store, report, list_ways_back(store, report), chosen[:1])
    unblocking = _undo_harms(store, report, list_barriers(store, report), [*returns, *chosen])
    if any(action.restores and has_goal(action.step, FAILURE_CLEARED) for action in chosen):
        # The stop has to precede the cleanup, whose probe would find the copy and restart the service.
        stray_stops = [action._replace(restores=True) for action in stray_stops]
    chosen = _drop_same_commands(chosen, returns)
    copy_stops = _undo_harms(store, report, list_second_copies(store, report), chosen)
    copy_stops += _undo_harms(store, report, list_blocked_copies(store, report), chosen)
    copy_stops += _undo_harms(store, report, list_unfenced_copies(store, report), chosen)
    actions = [*copy_stops, *(action._replace(is_stopgap=True) for action in returns), *chosen, *stray_stops]
    if not any(action.step.has_guide and action.restores for action in actions):  # a guide says when to start nodes
        actions += _advise_starts(store, report, list_started(actions))
    if report.diagnosis:
        actions += advise_on_stack(store, report, [*actions, *unblocking])
    if _must_repair_first(report, unblocking) and actions and actions[0].step.effect != "reads":
        actions[0] = actions[0]._replace(restores=True)  # as an urgent step, it stays ahead of the unblocking
    data_checks = _undo_harms(store, report, list_doubled_data(store, report), chosen)
    hung_shutdown = advise_on_hung_shutdown(store, report) if report.diagnosis else ()
    return [*_drop_call_for_repair(store, report, [*hung_shutdown, *actions, *unblocking]), *data_checks]


def _drop_call_for_repair(store: Store, report: IncidentReport, actions: list[Action]) -> list[Action]:
    """Return the actions so that a cleanup does not ask for a repair if the known cause has left nothing to repair."""
    has_repair = any(action.step.text and action.stage == Stage.REPAIR for action in actions)
    if has_repair or not any(map(is_root_cause, report.cause)) or not is_restored(store, report):
        return actions
    return [
        action._replace(step=action.step._replace(goals=tuple(map(_mark_repaired, action.step.goals))))
        for action in actions
    ]


def _mark_repaired(goal: Goal) -> Goal:
    if goal.name != FAILURE_CLEARED or goal.get("repaired") or goal.get("when"):
        return goal
    return goal._replace(values=(*goal.values, ("repaired", "yes")))


def _drop_same_commands(chosen: Sequence[Action], others: Sequence[Action]) -> list[Action]:
    """Return the chosen actions, except those that have the same commands as one of the other actions."""
    given = [action.step.command_lines for action in others if action.step.commands]
    return [action for action in chosen if action.step.command_lines not in given]


def _must_repair_first(report: IncidentReport, unblocking: Sequence[Action]) -> bool:
    """Return whether the repair has to precede an urgent step that lets a service run on a node again."""
    can_wait = not any(map(is_lasting, report.incident.outages))  # then no move is risked before the repair
    return any(action.restores and (can_wait or has_goal(action.step, FAILURE_CLEARED)) for action in unblocking)


def _advise_starts(store: Store, report: IncidentReport, started: Collection[str]) -> Iterator[Action]:
    """Yield the start of each node that is down.  A node that was stopped on purpose counts if a service left it."""
    for node in report.state:
        if not isinstance(node, NodeEndState) or node.name in started:
            continue
        is_missed = has_left_service(node.state, report.incident) and not is_excerpt(store)
        is_returning = node.is_premature or (node.may_be_joining and is_executor_started(store, node.name))
        needs_start = is_missed if node.is_well else not is_returning
        if not needs_start:
            continue
        is_intended = node.is_well or (node.state.state == "no pacemaker" and not node.has_failed)
        template = get_step("left-stop") if is_intended else f"@goal {NODE_RUNS}"
        if step := render_step(store, Finding(node.name, ""), template, {}):
            yield Action(step, (node.name,), restores=not node.is_well, is_completion=True)


def _undo_harms(store: Store, report: IncidentReport, harms: Iterable[Harm], chosen: Sequence[Action]) -> list[Action]:
    """Return a step for each remaining problem, unless the `chosen` actions already have its goals or its commands."""
    given = {line for action in chosen for line in action.step.command_lines}
    actions = []
    for harm in islice(harms, MAX_HARMS):
        templates = (harm.step, *(f"Or:\n{reference}" for reference in harm.equivalents))
        step, *equivalents = (render_step(store, report.root, text, harm.values) for text in templates)
        if not step:
            continue
        if step.goals and all(any(goal in action.step.goals for action in chosen) for goal in step.goals):
            continue
        is_given = any(form and form.commands and given.issuperset(form.command_lines) for form in (step, *equivalents))
        if not is_given:
            actions.append(Action(step, restores=not is_restored(store, report), is_completion=True))
            given.update(step.command_lines)
    return actions


# ---------------------------------------------------------------------- a stopped cluster
# Add the start of a cluster that was stopped on all nodes after an incident.
#
# The stop may have been intended, so the step is conditional.  It changes nothing else about the incident.


def add_cluster_start(
    store: Store, report: IncidentReport, actions: Sequence[Action], *, is_over: bool
) -> list[Action] | None:
    """Return the actions with the start of the cluster; None if it was not stopped, or the actions already start it."""
    if report.incident.severity not in GRAVE or is_paste(store) or list_started(actions):
        return None
    stopped = find_cluster_stop(store)
    if stopped is None or stopped < (report.incident.began or -inf):
        return None
    if not is_over and any(action.restores and action.step.has_guide for action in actions):
        return None  # the guide says when to start the nodes
    step = render_step(store, Finding(min(map_last_states(store)), ""), get_step(ENTRY), {})
    if step is None:
        return None
    earlier = (
        action._replace(restores=(action.restores and not is_over) or _needs_downtime(action)) for action in actions
    )
    return [*earlier, Action(step, origin=(ENTRY,))]


def keep_next_step(plan: Plan, without_start: Plan) -> Plan:
    """Return a plan in which the steps of the start count as stopgaps, because they repair nothing."""
    known = {action.step.text for action in without_start.actions}
    actions = []
    for action in plan.actions:
        may_belong_to_start = action.stage in (Stage.RUNBOOK, Stage.GOAL) or action.origin == (ENTRY,)
        was_added = may_belong_to_start and action.step.text not in known
        actions.append(action._replace(is_stopgap=True) if was_added else action)
    return Plan(actions)


def _needs_downtime(action: Action) -> bool:
    """Return whether a repair would interrupt a running cluster, so that it belongs before the start."""
    return action.stage == Stage.REPAIR and (action.step.effect == "interrupts" or action.step.has_guide)


# ---------------------------------------------------------------------- faults of the stack
# The steps that a fault of the cluster software needs in addition to its repair.


def advise_on_stack(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> Iterator[Action]:
    """Yield the steps that clean up after a fault of the cluster software.

    They end orphaned daemons, enable CIB writes, deal with a failed stop, and replace version 0 of the plugin, with
    which Corosync itself forks the Pacemaker daemons.
    """
    graph = load_graph()
    if list_started(chosen):
        orphaned = (finding for finding in report.findings if finding.code in graph.orphans and not finding.variant)
        yield from _advise_on_orphans(store, next((f for f in orphaned if _are_in_the_way(store, f)), None))
    yield from _advise_on_unsaved_cib(store, report, chosen)
    lacks_fencing = any(finding.code in graph.without_fencing for finding in report.findings)
    if lacks_fencing and not any(has_goal(action.step, FAILURE_CLEARED) for action in chosen):
        yield from _make_action(store, _find_blocking_stop(store, report), "unfenced-stop")
    yield from _advise_on_leftovers(store, report)
    forks = (f for f in (report.root, *report.main_facts) if f.code in graph.of_forks and f.variant != "killed")
    inside = (f for f in forks if not f.resources and _is_of_child(f) and find_stack(store, f) == "plugin-v0")
    for action in _make_action(store, next(inside, None), "leave-plugin-v0"):
        yield action._replace(stage=Stage.FOLLOW_UP, restores=False)


def advise_after_start(store: Store, report: IncidentReport, fault: Finding) -> AdviceStep | None:
    """Return what takes the place of the repair of a failed start, if the node has started since and stayed well."""
    is_of_daemon = fault.code in load_graph().barring_start and (fault.daemon or "program" not in fault.extra)
    since = find_lasting_start(store, fault.node or "") if is_of_daemon else None
    ends = (f.until or f.at or inf for f in report.findings if f.code == fault.code and f.node == fault.node)
    if since is None or since <= max(ends, default=inf) + SAME_MOMENT_S:
        return None
    return render_step(store, fault, get_step("started-since"), {"time": clock(since)})


def _is_of_child(finding: Finding) -> bool:
    """Return whether a finding is about a forked daemon.  A crash of Corosync alone does not implicate its children."""
    return finding.code in load_graph().daemon_ends or get_role(finding.daemon) != "messaging"


def _make_action(store: Store, finding: Finding | None, entry: str) -> Iterator[Action]:
    if finding and (step := render_step(store, finding, get_step(entry), {})):
        yield Action(step, (finding.node,), origin=(entry,))


def _advise_on_unsaved_cib(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> Iterator[Action]:
    """Yield the step that enables CIB writes, for each node on which no chosen step does that or restarts Pacemaker."""
    handled = {node for action in chosen for goal in action.step.goals if goal.name == CIB_SAVED for node in goal.nodes}
    left = list_unsaved_nodes(store) - handled - list_started(chosen)
    for finding in report.findings:
        if finding.code in load_graph().unsaved and finding.node in left and _may_still_run(store, finding.node):
            left.remove(finding.node)
            yield from _make_action(store, finding, "resume-writes")


def _may_still_run(store: Store, node: str | None) -> bool:
    return map_last_states(store).get(node or "", "member") in ("member", "separated", "broken pacemaker")


def _advise_on_orphans(store: Store, orphans: Finding | None) -> Iterator[Action]:
    """Yield the step that ends leftover daemons.  It warns of the controller's exit unless none was ever started."""
    if orphans is not None:
        lacks_controller = _never_had_controller(store, orphans.node or "")
        yield from _make_action(store, orphans, "end-orphans-without-controller" if lacks_controller else "end-orphans")


def _never_had_controller(store: Store, node: str) -> bool:
    """Return whether a node's log covers each start of Corosync and pacemakerd, and shows no controller."""
    runs = [run for run in read_runs(store) if run.node == node]
    starts = [run.began for run in runs if run.role in (MCP, MESSAGING)]
    return bool(starts) and None not in starts and all(run.role != "controller" for run in runs)


def _advise_on_leftovers(store: Store, report: IncidentReport) -> Iterator[Action]:
    """Yield the check for a resource whose failed stop a shutdown gave up on, on nodes that have stayed stopped."""
    left = (finding.node or "" for finding in report.findings if finding.code in load_graph().left_running)
    states = (state for node in left if (state := find_node_states(store).get(node)))
    nodes = sorted({state.node for state in states if state.state in ("stopped", "no pacemaker")})
    if nodes and report.root.operation == "stop":
        step = render_step(store, report.root, get_step("stop-left-running"), {"place": listing(nodes)})
        yield from [Action(step, origin=("stop-left-running",))] if step else ()


def advise_on_hung_shutdown(store: Store, report: IncidentReport) -> Iterator[Action]:
    """Yield the check of a shutdown that a wrong setting left hanging, as the repair may be for other nodes only."""
    hung = (f for f in report.findings if f.code in load_graph().hung_shutdowns and is_setting(report.root))
    for action in _make_action(store, next((f for f in hung if _is_running_since(store, f)), None), "check-shutdown"):
        yield action._replace(is_preamble=True)


def _is_running_since(store: Store, finding: Finding) -> bool:
    """Return whether the Pacemaker of a finding still runs when the logs end."""
    run = find_running_pacemaker(store, finding.node, "mcp")
    return run is not None and (run.began or -inf) < (finding.at or -inf)


def _are_in_the_way(store: Store, orphans: Finding) -> bool:
    """Return whether daemons without a parent may still run, in a release that does not adopt them."""
    is_old = detect_environment(store, orphans).satisfies(WITHOUT_ADOPTION)
    is_replaced = orphans.at is not None and has_pacemaker_started(store, orphans.node, orphans.at + 1)
    return bool(is_old) and not is_replaced


def _find_blocking_stop(store: Store, report: IncidentReport) -> Finding | None:
    """Return a failed stop that still keeps its service down, on a node that has stayed in the cluster."""
    down = {(row.resource, row.source) for row in report.incident.outages if is_lasting(row)}
    for finding in (finding for finding in report.findings if finding.operation == "stop" and finding.resources):
        state = find_node_states(store).get(finding.node or "")
        has_left = state is not None and (state.state != "member" or state.absence in report.incident.absences)
        is_down = (strip_instance(finding.resources[0]), finding.node) in down
        if is_down and finding.severity in GRAVE and not has_left:
            return finding
    return None
