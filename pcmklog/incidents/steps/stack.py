"""The steps that a fault of the stack needs beside its repair."""

from collections.abc import Iterator, Sequence
from math import inf

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.catalogue import get_step
from pcmklog.incidents.impact.downtime import is_lasting
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.steps.action import has_goal, list_started, render_step
from pcmklog.model import GRAVE, AdviceStep, Finding
from pcmklog.parsers.daemons import get_role
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.plan import Action, Stage
from pcmklog.rules.advice.runbook import CIB_SAVED, FAILURE_CLEARED
from pcmklog.rules.engine.causes import is_setting, load_graph
from pcmklog.state.hazards import list_unsaved_nodes
from pcmklog.state.nodes.presence import find_lasting_start, find_node_states
from pcmklog.state.nodes.roster import map_last_states
from pcmklog.state.nodes.run_index import find_running_pacemaker, has_pacemaker_started
from pcmklog.state.nodes.stacks import find_stack
from pcmklog.state.sequences.daemon_run import MCP, MESSAGING, read_runs
from pcmklog.store import Store
from pcmklog.words import clock, listing

WITHOUT_ADOPTION = {"pacemaker": "1.0.0-1.1.8"}


def advise_on_stack(store: Store, report: IncidentReport, chosen: Sequence[Action]) -> Iterator[Action]:
    """Yield the end of orphans, the cleanup of a failed stop, and the way out of forking inside Corosync."""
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
    """Return whether a failure is that of a fork or its result; that Corosync just died says nothing of these."""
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
    """Yield the look at a shutdown that a wrong setting has left hanging; the repair may be for other nodes only."""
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
