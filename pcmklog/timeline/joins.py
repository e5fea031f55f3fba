"""Distinguish a node that joins the cluster from one of which only Corosync joins the membership."""

from collections.abc import Iterator, Sequence
from math import inf, nextafter
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce
from pcmklog.state.config.cluster_windows import find_join_s
from pcmklog.state.nodes.presence import was_greeted
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.sequences.daemon_run import CONTROLLER, MCP
from pcmklog.state.sequences.failed_starts import shows_join
from pcmklog.state.sequences.readiness import is_pacemaker_seen_by_peer
from pcmklog.state.sequences.start_failure import COROSYNC, PACEMAKER
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry, index_entries

JOINS = ("node-joined", "node-rejoined")
MEMBERSHIP_CHANGES = (*JOINS, "node-left", "node-lost")
FAILED_JOINS = ("start-stalled", "start-failed", "node-refused")
DAEMON_ENDS = ("daemon-exited", "daemon-killed", "daemon-failed", "respawn-limit-reached")
CRASH_AFTER_JOIN_S = 30.0  # after a join, in which the end of a daemon casts doubt on it
LATE_START_S = 15.0  # after a join, from which a start of Pacemaker is a separate act


class _Signs(NamedTuple):
    """The entries that show whether Pacemaker followed Corosync into the cluster, by node."""

    changes: TimeIndex
    failures: TimeIndex
    stops: TimeIndex
    starts: TimeIndex
    crashes: TimeIndex


def qualify_joins(store: Store, entries: Sequence[Entry]) -> Iterator[Entry]:
    """Yield the entries.  A join is only one of Corosync unless the logs show that Pacemaker followed."""
    of_pacemaker = [entry for entry in entries if entry.details.program == PACEMAKER]
    signs = _Signs(
        changes=index_entries(entry for entry in entries if entry.kind in MEMBERSHIP_CHANGES),
        failures=index_entries(entry for entry in entries if entry.kind in FAILED_JOINS),
        stops=index_entries(entry for entry in of_pacemaker if entry.kind == "software-stopped"),
        starts=index_entries(entry for entry in of_pacemaker if entry.kind == "software-started"),
        crashes=index_entries(entry for entry in entries if entry.kind in DAEMON_ENDS),
    )
    for entry in entries:
        if entry.kind not in JOINS or entry.node is None or _has_pacemaker_joined(store, signs, entry.node, entry.ts):
            yield entry
        else:
            yield entry._replace(details=entry.details._replace(program=COROSYNC))


def _has_pacemaker_joined(store: Store, signs: _Signs, node: str, joined: float) -> bool:
    """Return whether Pacemaker followed when the Corosync of a node `joined` the membership."""
    next_change = signs.changes.first(node, nextafter(joined, inf))
    until = next_change.ts if next_change else inf
    soon, late = min(until, joined + find_join_s(store)), joined + LATE_START_S
    if signs.starts.has(node, late, soon) and not _has_pacemaker_run(store, node, joined, late):
        return False
    failure = signs.failures.first(node, joined, until)
    work = _index_work(store).first(node, joined - SAME_MOMENT_S, soon)
    if work is not None:
        return failure is None or bool(work.ts < failure.ts)
    if failure is not None or signs.stops.has(node, joined, soon):
        return False
    if signs.crashes.has(node, joined - SAME_MOMENT_S, min(soon, joined + CRASH_AFTER_JOIN_S)):
        return False  # a daemon that is respawned in a loop runs, but never joins
    return _has_pacemaker_run(store, node, joined, soon)  # many logs have no message about the join itself


@once
def _index_work(store: Store) -> TimeIndex:
    """Return the lines that show a controller that has joined, or an operation that was assigned to its node."""
    states = filter(shows_join, store.events("controller.state", "join.synced"))
    # The DC also confirms the stops that it only assumes for a fenced node.
    operations = (row for row in read_witnesses(store).operations if row.stage != "confirmation")
    return TimeIndex([*states, *operations])


def _has_pacemaker_run(store: Store, node: str, since: float, until: float) -> bool:
    """Return whether the node's own log or that of a peer shows Pacemaker running on a node in a time range."""
    runs = filter(None, (find_last_run(store, node, role, until) for role in (MCP, CONTROLLER)))
    if any(run.how not in ("failed", "refused") and coalesce(run.ended, inf) > since for run in runs):
        return True
    earliest = since - SAME_MOMENT_S
    return is_pacemaker_seen_by_peer(store, node, earliest, until) or was_greeted(store, node, earliest, until)
