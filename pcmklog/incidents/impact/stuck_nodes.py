"""Find the faults that still keep a node from its work when the logs end."""

from collections.abc import Iterable, Iterator, Sequence
from math import inf

from pcmklog.common.times import is_after, require_time, unknown_first
from pcmklog.common.windows import DYING_S
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import GRAVE, Finding
from pcmklog.parsers import daemons
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.nodes.history import read_node_histories
from pcmklog.state.nodes.presence import NodeState, find_node_states
from pcmklog.state.nodes.run_index import find_last_run, group_runs
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MCP, DaemonRunRow
from pcmklog.state.sequences.failed_starts import find_failed_start
from pcmklog.store import Store


def find_lasting_faults(store: Store, findings: Iterable[Finding]) -> dict[str, set[str]]:
    """Return the ids of those findings for each node that has any; a fault beside the stack keeps none out."""
    grave = [one for one in findings if one.severity in GRAVE and one.at is not None and one.node]
    grave = [one for one in grave if not one.code.startswith(load_graph().beside_stack)]
    found = {
        node: {one.id for one in _select_lasting(store, state, [one for one in grave if one.node == node])}
        for node, state in _list_states(store, grave).items()
    }
    return {node: ids for node, ids in found.items() if ids}


def _list_states(store: Store, faults: Sequence[Finding]) -> dict[str, NodeState]:
    """Return the states of the nodes with faults; one that has never left is a member, unless this is an excerpt."""
    names = () if is_excerpt(store) else {fault.node or "" for fault in faults}
    return {name: NodeState(name, "member") for name in names} | (find_node_states(store) if faults else {})


def _select_lasting(store: Store, state: NodeState, own: Sequence[Finding]) -> Iterator[Finding]:
    graph, absence, since = load_graph(), state.absence, state.since or inf
    if state.state == "member":
        is_unjoined = any(one.code in graph.failed_joins for one in own)
        codes = *(graph.of_forks if is_unjoined else graph.daemon_ends), *graph.fatal_stops
        yield from (one for one in own if one.code in codes and (is_given_up(store, one) or has_aborted(store, one)))
    elif state.state == "no pacemaker":
        run = find_last_run(store, state.node, MCP, inf)
        began = min((run and run.began) or inf, since)
        yield from (one for one in own if not one.resources and _get_end(one) >= since)
        yield from (one for one in own if one.code in graph.fatal_stops and _get_end(one) >= began)
    elif state.state == "stopped":
        # Its shutdown may take long.  With the plugin, Corosync is the parent of the daemons.
        run = find_last_run(store, state.node, MCP, inf) or find_last_run(store, state.node, "messaging", inf)
        began = min((run and run.began) or inf, since - DYING_S)
        yield from (one for one in own if one.code in (*graph.fatal_stops, *graph.respawns) and _get_end(one) >= began)
        yield from (one for one in own if one.code.startswith(graph.of_stack) and _is_of_new_start(store, one, since))
    elif absence and state.state != "unknown" and (state.state != "separated" or absence.booted or absence.is_planned):
        yield from (one for one in own if is_after(one.at, absence.left))  # it went away, and failed to come back


def _is_of_new_start(store: Store, fault: Finding, stopped: float) -> bool:
    has_failed = fault.code in load_graph().late_starts or find_failed_start(store, fault.node or "", stopped)
    return bool(has_failed) and is_after(fault.at, stopped)


def is_given_up(store: Store, finding: Finding) -> bool:
    """Return whether the Pacemaker of a failure still runs when the logs end, without the daemon that failed."""
    if not finding.node or finding.at is None or daemons.get_family(finding.daemon or "") != "pacemaker":
        return False
    roles = (MCP, daemons.get_role(finding.daemon or ""))
    parent, child = (find_last_run(store, finding.node, role, inf) for role in roles)
    is_running = parent is not None and parent.how == "running" and (parent.began or -inf) <= _get_end(finding)
    is_down = finding.code in load_graph().fatal_stops or (child is not None and child.ended is not None)
    is_loop = finding.code in load_graph().respawns and child is not parent
    if parent is None:  # Pacemaker started before the logs begin, so only the respawns show that it runs
        return is_loop and not is_excerpt(store) and _is_still_looping(store, finding, child)
    return is_running and (is_down or (is_loop and _is_still_looping(store, finding, child)))


def _is_still_looping(store: Store, finding: Finding, last: DaemonRunRow | None) -> bool:
    """Return whether the logs end before a daemon that failed repeatedly has shown that its last run is any better.

    It shows that by becoming ready, or by outliving its previous run.
    """
    node, failed, coverage = finding.node or "", _get_end(finding), find_coverage(store)
    if not coverage.covers(failed, 1, node):
        return True
    if last is None or last.ready is not None or read_node_histories(store)[node].has_worked(failed):
        return False
    earlier = [run for run in group_runs(store)[node, last.role] if run.ended is not None and run.ended <= failed + 1]
    if not earlier or earlier[-1].began is None:
        return False
    return not coverage.covers(failed, failed - earlier[-1].began + DYING_S, node)


def has_aborted(store: Store, finding: Finding) -> bool:
    """Return whether the parent of the daemons has aborted, and was not started since."""
    role = daemons.get_role(finding.daemon) if finding.extra.get("aborted") else None
    run = find_last_run(store, finding.node or "", role, inf) if role else None
    return run is not None and not is_after(run.began, unknown_first(finding.until or finding.at) + 1)


def _get_end(finding: Finding) -> float:
    return require_time(finding.until or finding.at)
