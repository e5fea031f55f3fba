"""The entries about the links of the cluster network.  A link that goes down with one of its nodes is routine."""

from bisect import bisect_left
from collections.abc import Iterator
from math import inf
from operator import attrgetter

from pcmklog.common.times import is_at_or_after
from pcmklog.common.windows import (
    MEMBERSHIP_LINES_S,
    ROUNDING_S,
    SAME_LOSS_S,
    SAME_MOMENT_S,
    SAME_RESULT_S,
    TRAILING_LINES_S,
)
from pcmklog.database.near import TimeIndex, index_by_time, index_times
from pcmklog.database.rows import coalesce, make_row
from pcmklog.model import DatedEvent
from pcmklog.state.config.cluster_windows import find_loss_detection_s
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.membership.links import LinkChange, list_link_changes, name_other_end
from pcmklog.state.membership.member_losses import is_completed_shutdown, read_planned_stops
from pcmklog.state.membership.members import map_member_names, resolve_node_ids
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.ends.pauses import parse_seconds
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MESSAGING, read_runs
from pcmklog.state.virtual_time import fill_in_times
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Details, Entry
from pcmklog.timeline.sudden_ends import list_sudden_ends

LINK_TIMEOUT_S = 8.0  # in which knet declares a link down after the process at its other end has died
OTHER_LINES = {
    "rrp.ring_faulty": "link-down",
    "rrp.ring_recovered": "link-up",
    "heartbeat.link_dead": "link-down",
    "heartbeat.link": "link-up",
}
"""The lines of Corosync's redundant rings and of Heartbeat."""
index_ring_failures = index_by_time(
    "select id, node, ts from event where kind in ('totem.left_without_leave', 'totem.token_lost')"
)


def list_link_entries(store: Store) -> list[Entry]:
    """Return one entry for the links of a node that go down or come up together, whichever end logged that first."""
    if not store.has("knet.link_down", "rrp.ring_faulty", "heartbeat.link_dead"):
        return []
    merged: list[Entry] = []
    for entry in sorted(_list_changes(store), key=attrgetter("ts")):
        recent = range(bisect_left(merged, entry.ts - SAME_RESULT_S, key=attrgetter("ts")), len(merged))
        place = next((place for place in recent if _belong_together(merged[place], entry)), None)
        if place is None:
            merged.append(entry)
        else:
            merged[place] = _merge(merged[place], entry)
    return merged


def _belong_together(first: Entry, later: Entry) -> bool:
    """Return whether two entries show the same change for different pairs of nodes that have one node in common."""
    if (first.kind, first.details.link, first.is_routine) != (later.kind, later.details.link, later.is_routine):
        return False
    is_same_peer = first.details.nodes == later.details.nodes
    is_other_peer = {*first.details.nodes}.isdisjoint(later.details.nodes) and bool(later.details.nodes)
    return is_other_peer if first.node == later.node else is_same_peer


def _merge(first: Entry, later: Entry) -> Entry:
    if first.node != later.node:  # the sentence is about the links of the first node only
        return first._replace(echoes=(*first.echoes, *later.list_events()))
    details = first.details._replace(nodes=(*first.details.nodes, *later.details.nodes))
    return first._replace(proofs=first.proofs + later.proofs, echoes=first.echoes + later.echoes, details=details)


def _list_changes(store: Store) -> Iterator[Entry]:
    """Yield an entry for each change of a link between two nodes.

    A link's failure (a fall) is routine if one of its nodes was off.  The link's return is routine if the failure was,
    or if one of the nodes was restarted in between.
    """
    falls: dict[tuple[str, frozenset[str]], Entry] = {}
    for entry in (*_list_knet_changes(store), *_list_other_changes(store)):
        nodes = frozenset(filter(None, (entry.node, *entry.details.nodes)))
        if entry.kind == "link-down":
            is_routine = entry.is_routine or any(_is_off(store, node, entry) for node in nodes)
            falls[entry.details.link, nodes] = entry._replace(is_routine=is_routine)
        else:
            fall = falls[entry.details.link, nodes]
            has_restarted = any(_index_starts(store).has(node, fall.ts, entry.ts + SAME_MOMENT_S) for node in nodes)
            is_routine = fall.is_routine or has_restarted
        yield entry._replace(is_routine=is_routine)


def _list_knet_changes(store: Store) -> Iterator[Entry]:
    for change in list_link_changes(store):
        first, *others = change.events
        yield Entry(
            first.ts,
            "link-up" if change.is_up else "link-down",
            first.node,
            (first.id,),
            Details(link=change.link, nodes=(name_other_end(store, first),)),
            is_routine=not change.is_up and all(_is_side_effect(store, change, event) for event in change.events),
            echoes=tuple(event.id for event in others),
        )
    # Lines without a timestamp cannot be compared with anything, so each of them counts.
    for event in fill_in_times(event for event in store.events("knet.link_down") if event.ts is None):
        details = Details(link=event.fields.get("link", ""), nodes=(name_other_end(store, event),))
        yield Entry(event.ts, "link-down", event.node, (event.id,), details)


def _list_other_changes(store: Store) -> Iterator[Entry]:
    down: set[tuple[str | None, Details]] = set()
    for event in fill_in_times(store.events(*OTHER_LINES)):
        link = event.fields.get("link") or event.fields.get("interface", "")
        peers = (event.fields["node"],) if "node" in event.fields else ()
        kind, details = OTHER_LINES[event.kind], Details(link=link, nodes=peers)
        if kind == "link-down":
            down.add((event.node, details))
        elif (event.node, details) in down:
            down.remove((event.node, details))
        else:  # Heartbeat also logs each link when it starts
            continue
        yield Entry(event.ts, kind, event.node, (event.id,), details)


# ---------------------------------------------------------------------- side effects of other events


def _is_side_effect(store: Store, change: LinkChange, fall: DatedEvent) -> bool:
    """Return whether a knet link was down because of a startup, a pause, or the shutdown of a peer without logs."""
    node, peer, ts = fall.node or "", name_other_end(store, fall), fall.ts
    if not _has_been_up(store, change, node, ts) or _is_paused(store, node, ts) or _is_paused(store, peer, ts):
        return True
    return not has_logs_at(store, peer, ts) and _has_left_in_order(store, change, node, peer, ts)


def has_logs_at(store: Store, node: str, ts: float) -> bool:
    """Return whether the bundle has the logs of a node from a time."""
    has_logs = any(row.name == node and row.has_logs for row in store.table("node"))
    return has_logs and not find_coverage(store).list_gaps(node, ts, ts)


def _has_been_up(store: Store, change: LinkChange, node: str, ts: float) -> bool:
    """Return whether a link can have been up since a node's Corosync started.  If not, the link has not failed."""
    start = _index_banners(store).last(node, ts)
    if start is None or is_at_or_after(change.previous, start.ts):
        return True
    views = select_intervals(group_intervals(store, "members")[node], start.ts, ts)
    return any(view.since >= start.ts and change.nodes <= {*view.value.split(", ")} for view in views)


@once
def _index_banners(store: Store) -> TimeIndex:
    return TimeIndex(store.events("corosync.started"))


def _is_paused(store: Store, node: str, ts: float) -> bool:
    """Return whether a node's Corosync was not scheduled.  It then answers on no link, and finds them all down."""
    report = _index_pauses(store).first(node, ts - TRAILING_LINES_S)
    # Corosync reports a pause and its length only when the pause is over.
    return report is not None and report.ts - parse_seconds(report, "ms") - ROUNDING_S <= ts


@once
def _index_pauses(store: Store) -> TimeIndex:
    return TimeIndex(store.events("totem.not_scheduled"))


def _has_left_in_order(store: Store, change: LinkChange, node: str, peer: str, ts: float) -> bool:
    """Return whether a node saw a peer leave, without a timeout of the token, before their link was up again."""
    # A restarted peer has its link again shortly before the membership that reports its departure.
    until = min(ts + MEMBERSHIP_LINES_S, coalesce(change.following, inf) + TRAILING_LINES_S)
    for leave in _index_leaves(store).between([node], ts - LINK_TIMEOUT_S, until):
        # If the other end of the link has only an ID, the peer that was shut down may be that node.
        may_be_peer = peer in leave.peers or (leave.is_shutdown and peer.startswith("node "))
        failed_until = ts + MEMBERSHIP_LINES_S if leave.is_shutdown else leave.ts + ROUNDING_S
        if may_be_peer and not index_ring_failures(store).has(node, leave.ts - SAME_LOSS_S, failed_until):
            return True
    return False


@once
def _index_leaves(store: Store) -> TimeIndex:
    """Return the lines in which a node reports that `peers` have left the membership or completed their shutdown."""
    names, rows = map_member_names(store), []
    for event in store.events("totem.membership_formed", "controller.peer_stopped"):
        is_shutdown = is_completed_shutdown(event)
        peers = {event.fields.get("node")} if is_shutdown else resolve_node_ids(event.fields.get("left"), names)
        rows.append(make_row(id=event.id, node=event.node, ts=event.ts, peers=peers, is_shutdown=is_shutdown))
    return TimeIndex(rows)


# ---------------------------------------------------------------------- nodes that are off


def _is_off(store: Store, node: str, fall: Entry) -> bool:
    """Return whether a node was being stopped when a link failed, or had recently ended and has not started again."""
    stops, ts = read_planned_stops(store), fall.ts
    # If the bundle lacks the node's own logs, only its return to the membership shows that it was started again.
    start = _index_starts(store).last(node, ts - SAME_MOMENT_S)
    running_s = ts - start.ts if start else inf  # a stop before the last start no longer counts
    if stops.was_stopping(node, ts, before=min(find_loss_detection_s(store), running_s)):
        return True
    end = _index_ends(store).last(node, ts + SAME_MOMENT_S)
    if end is None or ts - end.ts > find_loss_detection_s(store):
        return False
    # A sudden end has the time of the node's last message, which can be its report of this very failure.
    has_reported_before_end = node == fall.node and end.ts >= ts
    if has_reported_before_end and _index_sudden_ends(store).has(node, end.ts, end.ts):
        return False
    return not _index_starts(store).has(node, end.ts, ts - SAME_MOMENT_S)


@once
def _index_sudden_ends(store: Store) -> TimeIndex:
    ends = (entry for entry in list_sudden_ends(store) if entry.kind == "host-down")
    return TimeIndex(make_row(id=entry.proofs[0], node=entry.node, ts=entry.ts) for entry in ends)


@once
def _index_ends(store: Store) -> TimeIndex:
    """Return the times at which Corosync, Heartbeat or the whole node ended."""
    runs = (run for run in read_runs(store) if run.role == MESSAGING and run.how in ("stopped", "exited", "killed"))
    ends: list[tuple[str | None, float | None]] = [(run.node, run.ended) for run in runs]
    ends += [(event.node, event.ts) for event in store.events("heartbeat.stopping")]
    ends += [(fencing.target, fencing.ended) for fencing in read_fencings(store) if fencing.is_done]
    ends += [(entry.node, entry.ts) for entry in list_sudden_ends(store) if entry.kind == "host-down"]
    ends += [(absence.node, absence.left) for absence in _list_orderly_absences(store)]
    return index_times(ends)


@once
def _index_starts(store: Store) -> TimeIndex:
    starts = [(run.node, run.began) for run in read_runs(store) if run.role == MESSAGING]
    return index_times([*starts, *((absence.node, absence.rejoined) for absence in _list_orderly_absences(store))])


def _list_orderly_absences(store: Store) -> list[Absence]:
    """Return the shutdowns that the peers saw.  The bundle may lack the logs of the node itself."""
    return [absence for absence in read_absences(store) if absence.kind == "shutdown"]
