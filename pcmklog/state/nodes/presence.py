"""The state of each node at the end of the logs."""

from math import inf
from typing import Literal, NamedTuple

from pcmklog.common.windows import QUICK_REBOOT_S, SAME_MOMENT_S
from pcmklog.database.near import index_by_time
from pcmklog.database.rows import coalesce
from pcmklog.state.config.cluster_windows import find_fence_action_s
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.membership.members import map_node_ids
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.history import read_node_histories
from pcmklog.state.nodes.intervals import NO_VALUE, group_intervals
from pcmklog.state.nodes.run_index import find_last_run, find_running_pacemaker, group_runs
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import DaemonRunRow, read_runs
from pcmklog.state.sequences.failed_starts import find_failed_start
from pcmklog.state.sequences.readiness import is_pacemaker_seen_by_peer
from pcmklog.state.status.status_facts import list_status_facts
from pcmklog.store import Store, once

State = Literal[
    "member", "no pacemaker", "broken pacemaker", "booted", "separated", "stopped", "no corosync", "down", "unknown"
]
"""Only findings tell that the Pacemaker of a member is broken; see `incidents/impact/stuck_nodes.py`."""
ONLINE = ("online", "standby", "maintenance")
# These daemons learn of a member from its own daemon; the controller hears of it from Corosync alone.
GREETINGS = """
select id, fields->>'node' as node, ts from event
where kind = 'node.state' and role in ('cib', 'fencer', 'attrd') and (fields->>'state') = 'member'
"""
_index_greetings = index_by_time(GREETINGS)


class NodeState(NamedTuple):
    """The state of a node at the end of the logs, with its last absence."""

    node: str
    state: State
    absence: Absence | None = None
    since: float | None = None  # when its Pacemaker or Corosync ended
    is_pacemaker_unseen: bool = False  # of a member: only Corosync is known to be back
    lacks: str = ""  # the one daemon without which a broken Pacemaker runs on
    is_waiting: bool = False  # for its peers since its boot, without quorum; none of them has logged since


@once
def find_node_states(store: Store) -> dict[str, NodeState]:
    """Return the states of the nodes that left the cluster at some time, or whose Pacemaker is down."""
    absences = {absence.node: absence for absence in read_absences(store)}
    shown = {fact.name: fact for fact in list_status_facts(store) if fact.subject == "node" and fact.taken is not None}
    logged = {node.name for node in store.table("node") if node.has_logs}
    found = {}
    doubles = {node for node, absence in absences.items() if _may_have_name(store, absence)}
    for node in sorted({*absences, *logged} - doubles):
        absence, fact = absences.get(node), shown.get(node)
        corosync = find_last_run(store, node, "messaging", inf) or find_last_run(store, node, "heartbeat", inf)
        pacemaker, controllers = find_last_run(store, node, "mcp", inf), group_runs(store).get((node, "controller"), [])
        if absence and absence.rejoined is None:
            is_online = fact is not None and fact.state in ONLINE
            is_later = fact and coalesce(fact.taken, -inf) > coalesce(absence.fenced, absence.left) + QUICK_REBOOT_S
            if fact and is_online and is_later and _is_view_of_absent(store, fact.snapshot, absences):
                found[node] = NodeState(node, "separated", absence)
            elif fact and is_online and is_later and fact.host != node:
                found[node] = NodeState(node, "member", absence)
            else:
                found[node] = _describe_absent(store, absence, corosync, pacemaker)
        elif (ended := _find_pacemaker_end(corosync, pacemaker, controllers, absence)) is not None:
            if state := _describe_ended(store, node, absence, ended):
                found[node] = state
        elif not (pacemaker or controllers) and (failed := _find_failed_pacemaker(store, corosync)):
            found[node] = NodeState(node, "no pacemaker", absence, failed)
        elif absence:
            rejoined = coalesce(absence.rejoined, inf)
            is_shown = fact is not None and fact.state in ONLINE and coalesce(fact.taken, -inf) >= rejoined
            is_unseen = not is_shown and _is_pacemaker_unseen(store, node, rejoined)
            found[node] = NodeState(node, "member", absence, is_pacemaker_unseen=is_unseen)
    return found


def _describe_ended(store: Store, node: str, absence: Absence | None, ended: float) -> NodeState | None:
    """Return the state of a member whose last logged Pacemaker has ended."""
    rejoined = (absence and absence.rejoined) or -inf
    if ended < rejoined and is_pacemaker_seen_by_peer(store, node, rejoined, inf):
        return NodeState(node, "member", absence)
    back = read_node_histories(store)[node].is_pacemaker_back(ended)
    if back.is_no:
        return NodeState(node, "no pacemaker", absence, ended)
    return NodeState(node, "member" if back.is_yes else "unknown", absence) if absence else None


def _find_failed_pacemaker(store: Store, corosync: DaemonRunRow | None) -> float | None:
    """Return the start of a running Corosync, if systemd's last try of Pacemaker beside it has failed."""
    if corosync is None or corosync.how != "running" or corosync.began is None:
        return None
    failed = find_failed_start(store, corosync.node, corosync.began - SAME_MOMENT_S)
    if failed is None or failed.name != "Pacemaker":
        return None
    return None if is_pacemaker_seen_by_peer(store, corosync.node, failed.at, inf) else min(corosync.began, failed.at)


def _is_pacemaker_unseen(store: Store, node: str, rejoined: float) -> bool:
    """Return whether the logs of a node end before it rejoined or lack Pacemaker, and no peer has heard of that."""
    since = rejoined - SAME_MOMENT_S
    hosts = {run.node for run in read_runs(store) if run.role in ("mcp", "controller")}
    is_logged = coalesce(find_coverage(store).find_end(node), -inf) >= since and (node in hosts or not hosts)
    if is_logged or is_pacemaker_seen_by_peer(store, node, since, inf):
        return False
    has_worked = any(row.node == node and row.ts >= since for row in read_witnesses(store).operations)
    return not has_worked and not was_greeted(store, node, since, inf)


def was_greeted(store: Store, node: str, since: float, until: float) -> bool:
    """Return whether a daemon of Pacemaker heard from its counterpart on a node in a time range."""
    return _index_greetings(store).has(node, since, until)


def find_lasting_start(store: Store, node: str) -> float | None:
    """Return when the Pacemaker started with which a node has joined, and is a member in the end."""
    run, state = find_running_pacemaker(store, node), find_node_states(store).get(node)
    if run is None or run.began is None or (state and state.state != "member"):
        return None
    startups = (row for row in store.table("sequence") if (row.node, row.kind) == (node, "startup"))
    return (
        run.began if any(row.outcome == "complete" and (row.ended or -inf) >= run.began for row in startups) else None
    )


def is_being_fenced(store: Store, state: NodeState) -> bool:
    """Return whether the logs end during the fencing of a member, which may be gone already."""
    last = next((row for row in reversed(read_fencings(store)) if row.target == state.node), None)
    if state.state != "member" or last is None or last.is_done or last.outcome == "failed":
        return False
    earliest = (find_coverage(store).find_end() or inf) - find_fence_action_s(store)
    return last.returned is None and (last.wanted or -inf) >= earliest


def lacks_pacemaker(store: Store, absence: Absence) -> bool:
    """Return whether a node rejoined after this absence with Corosync only, and has stayed so."""
    state = find_node_states(store).get(absence.node)
    if state is None or state.state != "no pacemaker" or state.absence != absence:
        return False
    return bool(coalesce(state.since, inf) < coalesce(absence.booted, absence.rejoined, -inf))


def _may_have_name(store: Store, absence: Absence) -> bool:
    """Return whether a member that is known only by its id may be a node without a known id, whose log goes on."""
    named = {*map_node_ids(store).values(), *absence.observers}
    ends = (node.last_ts or -inf for node in store.table("node") if node.name not in named)
    return absence.node.startswith("node ") and any(end > absence.left for end in ends)


def _is_view_of_absent(store: Store, snapshot: int, absences: dict[str, Absence]) -> bool:
    """Return whether status output shows nodes that stayed in the cluster, and none of them as online."""
    nodes = (fact for fact in list_status_facts(store) if fact.snapshot == snapshot and fact.subject == "node")
    stayed = [fact for fact in nodes if fact.name not in absences or absences[fact.name].rejoined is not None]
    return bool(stayed) and not any(fact.state in ONLINE or fact.says_online for fact in stayed)


def _find_pacemaker_end(
    corosync: DaemonRunRow | None,
    pacemakerd: DaemonRunRow | None,
    controllers: list[DaemonRunRow],
    absence: Absence | None,
) -> float | None:
    """Return when the last Pacemaker of a node ended; the children of pacemakerd outlive a kill, but not a boot."""
    controller = controllers[-1] if controllers else None
    if absence and absence.fenced and corosync and controller and controller.how == "running":
        last = max(run.last or inf for run in (pacemakerd, controller) if run)
        if last <= absence.fenced < coalesce(corosync.began, -inf):  # no line has that boot
            return last
    has_booted = controller and controller.how == "lost" and absence and absence.booted is not None
    run = pacemakerd or (controller if has_booted else None)
    if run is None or run.how == "running" or (run.how != "stopped" and controller and controller.how == "running"):
        return None
    return run.last if run.ended is None else run.ended


def _has_lost_corosync(store: Store, node: str, corosync: DaemonRunRow) -> bool:
    """Return whether a Pacemaker that did not end in order has logged the loss of this Corosync."""
    last = next((run for run in reversed(read_runs(store)) if (run.node, run.role) == (node, "mcp")), None)
    if last is None or last.how == "stopped":
        return False
    losses = store.events("pacemaker.messaging_lost", "pacemakerd.lost_messaging", node=node)
    return any(
        coalesce(loss.ts, -inf) >= coalesce(corosync.stopping, corosync.ended, inf) - SAME_MOMENT_S for loss in losses
    )


def _waits_for_silent_peers(store: Store, absence: Absence, booted: float) -> bool:
    """Return whether a node has waited for all members since its boot, and their logs end before that."""
    ends = (find_coverage(store).find_end(peer.name) for peer in store.table("node") if peer.name != absence.node)
    if absence.observers or max((coalesce(end, inf) for end in ends), default=inf) >= booted:
        return False
    events = store.events("quorum.waiting_for_all", "quorum.gained", node=absence.node)
    return {event.kind for event in events if coalesce(event.ts, -inf) > absence.left} == {"quorum.waiting_for_all"}


def _describe_absent(
    store: Store, absence: Absence, corosync: DaemonRunRow | None, pacemaker: DaemonRunRow | None
) -> NodeState:
    """Return the state of a node that has not rejoined."""
    node = absence.node
    others = (one.last_ts for one in store.table("node") if one.name != node and one.last_ts is not None)
    if absence.booted is not None:
        is_alone = _runs_alone(store, node, absence.booted - QUICK_REBOOT_S, corosync, pacemaker)
        is_waiting = is_alone and _waits_for_silent_peers(store, absence, absence.booted)
        return NodeState(node, "separated" if is_alone else "booted", absence, is_waiting=is_waiting)
    if absence.fenced is None and corosync is not None:
        if corosync.how == "running" and coalesce(corosync.last, -inf) >= absence.left - SAME_MOMENT_S:
            is_restarted = coalesce(corosync.began, -inf) > absence.left and node not in group_intervals(
                store, "members"
            )
            return NodeState(node, "unknown" if is_restarted else "separated", absence)
        if corosync.how not in ("running", "lost"):
            is_whole = corosync.how == "stopped" and not _has_lost_corosync(store, node, corosync)
            if not is_whole:
                return NodeState(node, "no corosync", absence, corosync.ended)
            ends = (run.ended for run in (corosync, pacemaker) if run and run.ended is not None)
            return NodeState(node, "stopped", absence, max(ends, default=None))  # Pacemaker may have ended last
    # Only the log of a peer that goes on would show that it rejoined.
    return NodeState(node, "down" if max(others, default=-inf) >= absence.left else "unknown", absence)


def _runs_alone(
    store: Store, node: str, since: float, corosync: DaemonRunRow | None, pacemaker: DaemonRunRow | None
) -> bool:
    """Return whether a node has started Corosync and Pacemaker since a time and formed a membership of its own."""
    runs = (run and run.how == "running" and coalesce(run.began, -inf) >= since for run in (corosync, pacemaker))
    views = (view for view in group_intervals(store, "members").get(node, ()) if view.since >= since)
    return all(runs) and any(view.value not in NO_VALUE and ", " not in view.value for view in views)
