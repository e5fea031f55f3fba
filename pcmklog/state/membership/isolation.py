"""Whether a Corosync stayed alone after its start, and for which peers it still waits."""

from math import inf
from typing import NamedTuple

from pcmklog.common.windows import MIN_ISOLATION_S, ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.state.membership.retired import find_retired_nodes
from pcmklog.state.nodes.absences import find_absence, read_absences
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.nodes.node_losses import find_node_losses
from pcmklog.state.nodes.remote_hosts import find_remote_nodes
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MESSAGING, DaemonRunRow, read_runs
from pcmklog.store import Store, once


class Isolation(NamedTuple):
    """A run of Corosync that began at `since`, and did not find `peers`; `event` is its membership of one."""

    node: str
    since: float
    peers: tuple[str, ...]
    event: int | None


def find_isolation(store: Store, node: str, at: float) -> Isolation | None:
    """Return the isolation of the run of a time, unless it had joined by then."""
    run = find_last_run(store, node, MESSAGING, at + ROUNDING_S)
    if run is None or run.began is None:
        return None
    members = group_intervals(store, "members")
    views = [one for one in select_intervals(members[node], run.began, inf) if one.since >= run.began]
    joined = next((one.since for one in views if len(one.value.split()) > 1), inf)
    until = min(joined, coalesce(run.ended, inf))
    if not views or until < at:
        return None
    ends = {row.name: coalesce(row.last_ts, -inf) for row in store.table("node")}
    absences = (one for one in read_absences(store) if one.node == node and one.observers)
    left = min((one.left for one in absences if coalesce(one.rejoined, inf) > run.began), default=inf)
    left = min(left, run.began)
    peers = set()
    for other in (one for one in read_runs(store) if one.role == MESSAGING and one.node != node):
        # A peer that has seen the node leave may have nothing more to log.
        has_logged_on = ends.get(other.node, -inf) >= left
        ended = coalesce(find_unseen_fencing(store, other), other.ended, inf if has_logged_on else -inf)
        both_ready = max(views[0].since, coalesce(other.ready, other.began, -inf))
        if min(until, ends[node], ended) - both_ready >= MIN_ISOLATION_S:
            peers.add(other.node)
    return Isolation(node, run.began, tuple(sorted(peers)), views[0].proof) if peers else None


def find_unseen_fencing(store: Store, run: DaemonRunRow) -> float | None:
    """Return when a run was ended by the fencing of a peer that could not see it; its last line may be much older."""
    if run.how != "lost" or run.ended is None:
        return None
    loss = _index_losses(store).first(run.node, run.ended - ROUNDING_S)
    if loss is None or loss.unseen_since is None:
        return None
    last_run = find_last_run(store, run.node, MESSAGING, loss.ts)
    return float(loss.ts) if last_run and last_run.id == run.id else None


@once
def _index_losses(store: Store) -> TimeIndex:
    return TimeIndex(
        make_row(id=0, node=loss.node, ts=loss.since, unseen_since=loss.unseen_since)
        for loss in find_node_losses(store)
    )


def find_last_membership(store: Store, node: str, at: float) -> float:
    """Return when a node last entered a membership with others, before a time; -inf if the logs have none."""
    views = group_intervals(store, "members")[node]
    return max((one.since for one in views if one.since < at and len(one.value.split()) > 1), default=-inf)


def map_awaited_nodes(store: Store, node: str, since: float) -> dict[str, bool]:
    """Return the peers that a node has waited for since a time, each with whether it is known to be down.

    There are none if the logs show that one of them runs: the two are then cut off from each other.
    """
    running = {run.node for run in read_runs(store) if run.role == MESSAGING and run.how == "running"}
    states = (row for row in group_intervals(store, "quorum")[node] if row.since >= since)
    if node not in running or any(row.value == "yes" for row in states):
        return {}
    views = [row for row in group_intervals(store, "members")[node] if row.value not in ("none", "unknown")]
    seen = views[-1].value.replace(",", " ").split() if views else [node]
    not_awaited = {*seen, *find_remote_nodes(store), *find_retired_nodes(store)}
    absence, awaited = find_absence(store, node, since), {}
    for peer in (row.name for row in store.table("node") if row.name not in not_awaited):
        log_end = find_coverage(store).find_end(peer)
        if peer not in running:
            awaited[peer] = log_end is not None or find_absence(store, peer, since) is not None
        elif absence and peer not in absence.observers and coalesce(log_end, inf) < since:
            awaited[peer] = False  # its log breaks off before it could notice that the node had gone
        else:
            return {}
    return awaited
