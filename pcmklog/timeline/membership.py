"""The entries about the membership: nodes that join and leave, and the DC.  This module also collects the others."""

from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.state.config.cluster_windows import find_loss_detection_s
from pcmklog.state.membership.member_lines import find_member_line, read_member_lines
from pcmklog.state.membership.members import map_member_names
from pcmklog.state.nodes.absences import Absence, find_absence, read_absences, select_departures
from pcmklog.state.nodes.intervals import NO_VALUE, group_intervals
from pcmklog.state.nodes.returns import name_member
from pcmklog.state.nodes.run_index import find_last_run, group_runs, index_starts_of
from pcmklog.state.sequences.daemon_run import CONTROLLER, MESSAGING, DaemonRunRow, read_runs
from pcmklog.store import Row, Store, once
from pcmklog.timeline.dropouts import list_unshown_dropouts
from pcmklog.timeline.entry import Details, Entry, index_entries
from pcmklog.timeline.links import list_link_entries
from pcmklog.timeline.network import list_network_entries
from pcmklog.timeline.partitions import list_partition_entries
from pcmklog.timeline.quorum import list_quorum_entries
from pcmklog.timeline.quorum_device import list_device_entries
from pcmklog.timeline.ring import list_ring_entries

SAME_REFUSAL_S = 10.0  # a refusal that is repeated sooner gets no entry of its own
REELECTION_S = 5.0  # in which a DC that stays announces itself again


def list_membership_entries(store: Store) -> Iterator[Entry]:
    """Yield the entries about the membership of all nodes."""
    joins = [*_list_rejoins(store)]
    joins += _list_first_joins(store, joins)
    links = list_link_entries(store)
    departures = [entry for absence in read_absences(store) for entry in _list_departure(store, absence)]
    yield from links
    yield from list_network_entries(store, links)
    yield from list_ring_entries(store)
    yield from departures
    yield from list_unshown_dropouts(store, departures)
    yield from list_partition_entries(store)
    yield from joins
    yield from _list_refusals(store)
    yield from list_quorum_entries(store, index_entries(joins))
    yield from list_device_entries(store)
    yield from _list_dc_changes(store)


def _list_departure(store: Store, absence: Absence) -> Iterator[Entry]:
    """Yield the entry of a node that left or was lost, if a peer logged that."""
    departures, lines = select_departures(store, absence), read_member_lines(store).departures
    if absence.lost is not None:
        line = find_member_line(lines, absence.node, absence.lost - SAME_MOMENT_S, absence.lost + SAME_MOMENT_S)
    else:
        last_sign = max(absence.left, absence.fenced or -inf)
        line = find_member_line(
            lines,
            absence.node,
            absence.left - SAME_MOMENT_S,
            min(last_sign + find_loss_detection_s(store), absence.rejoined or inf),
        )
    if line is None and not departures:
        return
    ts, event = (line.ts, line.id) if line else (departures[0].ts, departures[0].event)
    is_orderly = absence.lost is None and ts < (absence.fenced or inf) and absence.kind != "failed"
    if is_orderly:
        yield _add_shutdown(store, Entry(ts, "node-left", absence.node, (event,)))
    else:
        reporters = {row.observer for row in lines.between([absence.node], ts - SAME_MOMENT_S, ts + SAME_MOMENT_S)}
        yield Entry(
            ts, "node-lost", absence.node, (event,), Details(nodes=tuple(sorted({*absence.observers, *reporters})))
        )


def _add_shutdown(store: Store, departure: Entry) -> Entry:
    """Return a departure with a peer's report of the orderly shutdown, if the node's own log does not show that."""
    node, ts = departure.node or "", departure.ts
    if find_last_run(store, node, MESSAGING, ts) or find_last_run(store, node, CONTROLLER, ts):
        return departure
    report = _index_reported_shutdowns(store).first(node, ts - SAME_MOMENT_S, ts + SAME_MOMENT_S)
    if report is None:
        return departure
    return departure._replace(proofs=(*departure.proofs, report.id), details=Details(operation="shutdown"))


@once
def _index_reported_shutdowns(store: Store) -> TimeIndex:
    names = map_member_names(store)
    reports = store.events("corosync.stopped_by_admin", "controller.peer_stopped")
    return TimeIndex(event._replace(node=name_member(event, names)) for event in reports)


def _list_rejoins(store: Store) -> Iterator[Entry]:
    """Yield the returns to a membership with other nodes.  A node that starts alone only gains quorum."""
    lines, views = read_member_lines(store).joins, _index_shared_views(store)
    for absence in read_absences(store):
        if absence.rejoined is None:
            continue
        span = max(absence.rejoined - SAME_MOMENT_S, absence.left), absence.rejoined + SAME_MOMENT_S
        if line := find_member_line(lines, absence.node, *span):
            yield Entry(line.ts, "node-rejoined", absence.node, (line.id,))
        elif view := views.first(absence.node, *span):  # a list of members does not say which of them is new
            yield Entry(view.ts, "node-rejoined", absence.node, (view.id,), is_inferred=True)


@once
def _index_shared_views(store: Store) -> TimeIndex:
    """Return the lists of several members, by each of these members."""
    views = (view for own in group_intervals(store, "members").values() for view in own if view.proof is not None)
    shared = ((view, tuple(view.value.split(", "))) for view in views if ", " in view.value)
    return TimeIndex(
        make_row(id=view.proof, node=node, ts=view.since, members=members)
        for view, members in shared
        for node in members
    )


class _Join(NamedTuple):
    """The first event that shows a node in one membership with some `peers`, after its Corosync had `started`.

    A join `is_inferred` if that event only lists the members.
    """

    node: str
    started: float
    ts: float
    event: int
    peers: tuple[str, ...]
    is_inferred: bool = False


def _list_first_joins(store: Store, rejoins: Sequence[Entry]) -> list[Entry]:
    """Return the joins of the nodes whose logs do not show that they had left.

    Where two nodes meet, each logs that the other has joined.  The entry is for the node that started last.
    """
    runs = (run for run in read_runs(store) if run.role == MESSAGING)
    joins = [join for run in runs if (join := _find_join(store, run))]
    returns, starts = index_entries(rejoins), index_starts_of(store, MESSAGING)
    entries = {}
    for join in joins:
        absence = find_absence(store, join.node, join.started + SAME_MOMENT_S)
        back = max(join.ts, absence.rejoined or -inf) if absence else join.ts
        if returns.has(join.node, join.started - SAME_MOMENT_S, back + SAME_MOMENT_S):
            continue
        if all(starts.has(peer, join.started + SAME_MOMENT_S, join.ts + SAME_MOMENT_S) for peer in join.peers):
            continue
        kind = "node-rejoined" if absence and absence.left < join.started else "node-joined"
        entries[join.node, join.ts] = Entry(join.ts, kind, join.node, (join.event,), is_inferred=join.is_inferred)
    return [*entries.values()]


def _find_join(store: Store, run: DaemonRunRow) -> _Join | None:
    """Return when a run of Corosync first met another node.

    Without Pacemaker's plugin, Corosync 1 lists the members but does not say which of them is new.  Pacemaker says
    that only when it starts, which can be much later.
    """
    if run.began is None:
        return None
    line = find_member_line(read_member_lines(store).joins, run.node, run.began - SAME_MOMENT_S, run.ended or inf)
    view = _index_shared_views(store).first(run.node, run.began, run.ended or inf)
    if view is not None and (line is None or (line.is_of_pacemaker and view.ts < line.ts)):
        peers = tuple(peer for peer in view.members if peer != run.node)
        # Without the log of a peer, a list of members does not show which of them came last.
        if any((peer, MESSAGING) in group_runs(store) for peer in peers):
            return _Join(run.node, run.began, view.ts, view.id, peers, is_inferred=True)
    return None if line is None else _Join(run.node, run.began, line.ts, line.id, (line.observer,))


def _list_refusals(store: Store) -> Iterator[Entry]:
    last: dict[str | None, float] = {}
    for event in store.events("join.refused", "join.feature_set_refused"):
        named = event.fields.get("node")
        node, dc = (event.node, named) if event.kind == "join.refused" else (named, event.node)
        if event.ts is not None and event.ts - last.get(node, -inf) > SAME_REFUSAL_S:
            last[node] = event.ts
            yield Entry(event.ts, "node-refused", node, (event.id,), Details(peer=dc or ""))


def _list_dc_changes(store: Store) -> Iterator[Entry]:
    """Yield each new DC once: by its own log or, if the bundle lacks that, by the log of a peer."""
    views = group_intervals(store, "dc")
    reports = [view for own in views.values() for view in own if view.value not in NO_VALUE and view.proof is not None]
    with_logs = {view.node for view in reports}
    best_reports = [view for view in reports if view.node == view.value or view.value not in with_logs]
    yield from _list_takeovers(store, sorted(best_reports, key=lambda view: view.since))


def _list_takeovers(store: Store, reports: Sequence[Row]) -> Iterator[Entry]:
    first_starts = {run.node: run.began for run in reversed(read_runs(store)) if run.began is not None}
    dc = None
    was_dc_until: dict[str, float] = {}
    for view in reports:
        # When the logs begin, a node may have been the DC for long.
        is_new = view.value != dc and (dc is not None or first_starts.get(view.value, inf) <= view.since)
        # After a split, the DC that stays announces itself again, although the other side had its own DC meanwhile.
        has_stayed = view.since - was_dc_until.get(view.value, -inf) <= REELECTION_S
        if is_new and not has_stayed:
            yield Entry(view.since, "dc-changed", view.value, (view.proof,), is_routine=True)
        dc = view.value
        if view.node == view.value:
            was_dc_until[view.node] = view.until
