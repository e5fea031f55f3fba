"""The entries about nodes that lose, keep or gain quorum."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import (
    LOCAL_LOSS_REPORTS_S,
    OVERTAKING_S,
    PEER_DISCOVERY_S,
    ROUNDING_S,
    SAME_LOSS_S,
    SAME_MOMENT_S,
    SHUTDOWN_S,
)
from pcmklog.database.near import TimeIndex, index_by_time
from pcmklog.database.rows import coalesce, group_rows, make_row
from pcmklog.model import DatedEvent
from pcmklog.parsers.daemons import get_family
from pcmklog.state.membership.deciding_votes import list_deciding_votes
from pcmklog.state.membership.member_losses import list_unexpected_losses, read_planned_stops
from pcmklog.state.nodes.intervals import group_intervals
from pcmklog.state.nodes.run_index import RunIndex, find_last_run
from pcmklog.state.sequences.daemon_run import CONTROLLER, MESSAGING, DaemonRunRow, read_runs
from pcmklog.state.virtual_time import fill_in_times
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Details, Entry, Proof

STARTS = ("corosync.started", "quorum.provider")  # the first line is missing if syslog started later
GAINS = ("quorum.gained", "quorum.retained")
_index_reloads = index_by_time("select id, node, ts from event where kind = 'corosync.reload_requested'")
_index_departures = index_by_time("""
select id, node, ts from event
where kind = 'totem.token_lost' or (kind = 'totem.membership_formed' and (fields->>'left') <> '')
""")


class QuorumLoss(NamedTuple):
    """The `events` in which the daemons of one node reported that it had lost quorum, and the event of its return."""

    node: str
    ts: float
    events: Sequence[DatedEvent]
    regained: DatedEvent | None
    stopped_peers: Sequence[str] = ()  # the nodes whose orderly shutdown took the votes away
    is_of_shutdown: bool = False  # the whole cluster was being stopped
    is_of_new_member: bool = False  # a new configuration briefly needed more votes


def list_quorum_entries(store: Store, joins: TimeIndex) -> list[Entry]:
    """Return one entry for the nodes that lose, keep or gain quorum together.  A gain by joining is routine."""
    changes = [
        Entry(loss.ts, "quorum-lost", loss.node, (proof,), is_routine=loss.is_of_shutdown)
        for proof, loss in map_quorum_losses(store).items()
    ]
    for node, ts, proof in _list_gains(store):
        is_by_joining = joins.has(node, ts - SAME_MOMENT_S, ts + SAME_MOMENT_S)
        changes.append(Entry(ts, "quorum-gained", node, (proof,), is_routine=is_by_joining))
    changes += [Entry(vote.ts, "device-voted", vote.node, vote.events) for vote in list_deciding_votes(store)]
    return _merge_simultaneous(changes)


@once
def map_quorum_losses(store: Store) -> dict[Proof, QuorumLoss]:
    """Return the losses of each node, by the proof that their entry has for that node."""
    events = fill_in_times(store.events(*STARTS, *GAINS, "quorum.lost", "quorum.still_lost"))
    losses = [loss for of_node in group_rows(events, "node").values() for loss in _follow_node(of_node)]
    return {loss.events[0].id: _explain_loss(store, loss) for loss in losses}


def _follow_node(events: Sequence[DatedEvent]) -> Iterator[QuorumLoss]:
    """Yield the losses in the events of one node.  A node that has just started lacks quorum, but has lost nothing."""
    node = events[0].node or ""
    has_quorum = not _is_first_report_of_pacemaker(events[0])  # a log can begin at any time
    reports: list[DatedEvent] = []
    for event in events:
        if event.kind in GAINS:
            # Several daemons report each change in turn, so a late report of an old loss can follow the gain.
            if reports and event.ts - reports[0].ts >= ROUNDING_S:
                yield QuorumLoss(node, reports[0].ts, reports, event)
            has_quorum, reports = True, []
        elif event.kind != "quorum.lost":  # Corosync has started, or reminds that quorum is still missing
            has_quorum = False
        elif has_quorum or reports:
            reports.append(event)
    if reports:
        yield QuorumLoss(node, reports[0].ts, reports, None)


def _is_first_report_of_pacemaker(event: DatedEvent) -> bool:
    """Return whether Pacemaker may have logged a line on connecting to Corosync.  A real change has a membership ID."""
    return get_family(event.daemon) == "pacemaker" and not event.fields.get("ring")


def _explain_loss(store: Store, loss: QuorumLoss) -> QuorumLoss:
    """Return a loss with the planned work that led to it, if any."""
    stops, is_unexpected = read_planned_stops(store), _follows_failure(store, loss)
    regained = loss.regained.ts if loss.regained else inf
    stop_times = stops.times.get(loss.node, ())
    is_stopping = any(loss.ts - SAME_MOMENT_S <= ts <= loss.ts + SHUTDOWN_S and ts < regained for ts in stop_times)
    stopped = [node for node in stops.list_stopping(loss.ts, SAME_LOSS_S) if node != loss.node]
    return loss._replace(
        stopped_peers=() if is_unexpected else stopped,
        is_of_shutdown=is_stopping and (not is_unexpected or _has_pacemaker_stopped(store, loss)),
        is_of_new_member=_waits_for_new_member(store, loss, regained),
    )


def _follows_failure(store: Store, loss: QuorumLoss) -> bool:
    """Return whether the missing votes are those of a peer that was not shut down in order."""
    if _index_lost_peers(store).has(loss.node, loss.ts - LOCAL_LOSS_REPORTS_S, loss.ts + LOCAL_LOSS_REPORTS_S):
        return True
    peers = (row.name for row in store.table("node") if row.name != loss.node)
    return bool(_index_stops_under_pacemaker(store).between(peers, loss.ts - SAME_LOSS_S, loss.ts + ROUNDING_S))


@once
def _index_lost_peers(store: Store) -> TimeIndex:
    return TimeIndex(make_row(id=0, node=loss.observer, ts=loss.ts) for loss in list_unexpected_losses(store))


@once
def _index_stops_under_pacemaker(store: Store) -> TimeIndex:
    """Return when Corosync was stopped while Pacemaker ran.  Under the plugin, that is the normal way to stop both."""
    controllers = RunIndex(run for run in read_runs(store) if run.role == CONTROLLER)
    runs = (run for run in read_runs(store) if run.role == MESSAGING and not (run.stack or "").startswith("plugin"))
    return TimeIndex(make_row(id=run.id, node=run.node, ts=_date_stop_under(run, controllers)) for run in runs)


def _date_stop_under(corosync: DaemonRunRow, controllers: RunIndex) -> float | None:
    """Return when a Corosync was stopped if Pacemaker's controller was still using it, and otherwise None."""
    if corosync.ended is None:
        return None
    just_before = corosync.ended - OVERTAKING_S
    for run in controllers.list_running(corosync.node, just_before, corosync.ended):
        # Corosync's log may have only whole seconds, so a controller that stopped in the same second came first.
        has_stopped_first = run.how == "stopped" and coalesce(run.ended, inf) <= corosync.ended + ROUNDING_S
        was_working = run.began != corosync.ended and coalesce(run.stopping, inf) >= just_before
        if was_working and not has_stopped_first:
            return corosync.ended
    if corosync.stopping is None:
        return None
    # Corosync can take longer to stop than the controller takes to exit after losing its connection.
    cut_off = controllers.list_running(corosync.node, corosync.stopping, corosync.ended)
    has_exited = any(run.how == "exited" and coalesce(run.ended, inf) <= corosync.ended for run in cut_off)
    return corosync.stopping if has_exited else None


def _has_pacemaker_stopped(store: Store, loss: QuorumLoss) -> bool:
    """Return whether Pacemaker on the node had just stopped in order, so that nothing there needed quorum."""
    run = find_last_run(store, loss.node, CONTROLLER, loss.ts)
    return run is not None and run.how == "stopped" and loss.ts - SAME_LOSS_S <= coalesce(run.ended, inf) < loss.ts


def _waits_for_new_member(store: Store, loss: QuorumLoss, regained: float) -> bool:
    """Return whether a reload raised the expected votes shortly before the added node joined, and no node left."""
    if regained - loss.ts > PEER_DISCOVERY_S:
        return False
    is_reloaded = _index_reloads(store).has(loss.node, loss.ts - SAME_MOMENT_S, loss.ts)
    return is_reloaded and not _index_departures(store).has(loss.node, loss.ts - SAME_LOSS_S, regained)


def _list_gains(store: Store) -> Iterator[tuple[str, float, int]]:
    """Yield the node, time and event of each gain of quorum.  The logs must show that the node had lacked quorum."""
    gains, waits = TimeIndex(store.events("quorum.gained")), TimeIndex(store.events("quorum.waiting_for_all"))
    losses = [loss for loss in map_quorum_losses(store).values() if loss.regained]
    returns = TimeIndex(loss.regained for loss in losses)
    for node, intervals in group_intervals(store, "quorum").items():
        for before, now in zip([None, *intervals], intervals, strict=False):
            if now.value != "yes" or now.proof is None:
                continue
            is_known_change = before is not None and before.value != "unknown"
            ends_loss = returns.has(node, now.since - SAME_MOMENT_S, now.since + SAME_MOMENT_S)
            ends_wait = waits.has(node, before.since if before else -inf, now.since)
            if is_known_change or ends_loss or ends_wait:
                # The interval may cite a reminder from the same second, such as "quorum retained".
                line = gains.first(node, now.since, now.since)
                yield node, now.since, line.id if line else now.proof


def _merge_simultaneous(changes: Sequence[Entry]) -> list[Entry]:
    """Merge the same change on several nodes at the same moment into one entry that lists these nodes."""
    merged: list[Entry] = []
    latest: dict[tuple[str, bool], int] = {}  # the position in `merged` of the last entry of each sort
    for change in sorted(changes, key=lambda change: change.ts):
        key, node = (change.kind, change.is_routine), change.node or ""
        first = merged[latest[key]] if key in latest else None
        if first and change.ts - first.ts <= SAME_MOMENT_S and node not in first.details.nodes:
            nodes = (*first.details.nodes, node)
            merged[latest[key]] = first._replace(proofs=first.proofs + change.proofs, details=Details(nodes=nodes))
        else:
            latest[key] = len(merged)
            merged.append(change._replace(details=Details(nodes=(node,))))
    return merged
