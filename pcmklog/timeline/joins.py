"""Distinguish a node that joins the cluster from one of which only Corosync joins the membership."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import inf, nextafter

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.state.nodes.presence import was_greeted
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.sequences.daemon_run import CONTROLLER, MCP
from pcmklog.state.sequences.failed_joins import shows_join
from pcmklog.state.sequences.readiness import is_pacemaker_seen_by_peer
from pcmklog.state.sequences.start_failure import COROSYNC, PACEMAKER
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry

JOINS = ("node-joined", "node-rejoined")
MEMBERSHIP_CHANGES = (*JOINS, "node-left", "node-lost")
FAILED_JOINS = ("start-stalled", "start-failed", "node-refused")
DAEMON_ENDS = ("daemon-exited", "daemon-killed", "daemon-failed", "respawn-limit-reached")
SLACK_S = 2.0
CRASH_S = 30.0  # after a join, in which the end of a daemon casts doubt on it
JOIN_S = 120.0  # in which Pacemaker follows Corosync into the cluster, including the wait for a DC
LATE_START_S = 15.0  # after a join, from which a start of Pacemaker is a separate act


def qualify_joins(store: Store, entries: Sequence[Entry]) -> Iterator[Entry]:
    """Yield the entries.  A join is only one of Corosync unless the logs show that Pacemaker followed."""
    changes = _index([entry for entry in entries if entry.kind in MEMBERSHIP_CHANGES])
    failures = _index([entry for entry in entries if entry.kind in FAILED_JOINS])
    stops = _index([entry for entry in entries if _is_stop_of_pacemaker(entry)])
    starts = _index([entry for entry in entries if _is_start_of_pacemaker(entry)])
    crashes = _index([entry for entry in entries if entry.kind in DAEMON_ENDS])
    for entry in entries:
        if entry.kind not in JOINS or entry.node is None:
            yield entry
            continue
        next_change = changes.first(entry.node, nextafter(entry.ts, inf))
        until = next_change.ts if next_change else inf
        soon = min(until, entry.ts + JOIN_S)
        failure = failures.first(entry.node, entry.ts, until)
        work = _index_work(store).first(entry.node, entry.ts - SLACK_S, soon)
        late = entry.ts + LATE_START_S
        if starts.has(entry.node, late, soon) and not _has_pacemaker_run(store, entry.node, entry.ts, late):
            has_joined = False
        elif work is not None:
            has_joined = failure is None or work.ts < failure.ts
        elif failure is not None or stops.has(entry.node, entry.ts, soon):
            has_joined = False
        elif crashes.has(entry.node, entry.ts - SLACK_S, min(soon, entry.ts + CRASH_S)):
            has_joined = False  # a daemon that is respawned in a loop runs, but never joins
        else:  # many logs have no message about the join itself
            has_joined = _has_pacemaker_run(store, entry.node, entry.ts, soon)
        yield entry if has_joined else entry._replace(details=entry.details._replace(program=COROSYNC))


def _index(entries: Sequence[Entry]) -> TimeIndex:
    return TimeIndex(make_row(id=0, node=entry.node, ts=entry.ts) for entry in entries)


def _is_start_of_pacemaker(entry: Entry) -> bool:
    return entry.kind == "software-started" and entry.details.program == PACEMAKER


def _is_stop_of_pacemaker(entry: Entry) -> bool:
    return entry.kind == "software-stopped" and entry.details.program == PACEMAKER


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
    earliest = since - SLACK_S
    return is_pacemaker_seen_by_peer(store, node, earliest, until) or was_greeted(store, node, earliest, until)
