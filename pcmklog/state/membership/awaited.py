"""The nodes for which a Corosync with `wait_for_all` still waits when the logs end."""

from math import inf

from pcmklog.database.rows import coalesce
from pcmklog.state.membership.retired import find_retired_nodes
from pcmklog.state.nodes.absences import find_absence
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.nodes.remote_hosts import find_remote_nodes
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MESSAGING, read_runs
from pcmklog.store import Store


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
