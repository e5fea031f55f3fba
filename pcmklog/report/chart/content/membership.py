"""The first row of a node: its membership and quorum by its own log, and by its peers' logs where that is silent."""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.report.chart.content.absences import (
    CONSENSUS_S,
    DEPARTURES,
    RETURNS,
    Leave,
    draw_leave,
    index_token_losses,
    list_after_sudden_ends,
    list_unresponsive,
    select_leaves,
)
from pcmklog.report.chart.content.entries import find_near_entry
from pcmklog.report.chart.content.history import SpanIndex, find_extent, list_logged
from pcmklog.report.chart.content.resources import list_running
from pcmklog.report.chart.content.tracks import Frame, Period, Track, intersect_periods, label, name_all, stack_periods
from pcmklog.report.narrative.types import Prose
from pcmklog.state.membership.missing_members import find_node_aliases
from pcmklog.state.membership.tenures import date_additions, date_removals
from pcmklog.state.nodes.conditions import MESSAGING_ASPECTS, NodeView, track_node_views
from pcmklog.state.nodes.misnamed import list_misnamed_runs
from pcmklog.state.resources.tables import index_services
from pcmklog.store import Row, Store, once
from pcmklog.timeline.entry import Entry, Proof
from pcmklog.words import NOBODY

ASPECTS = (*MESSAGING_ASPECTS, "members", "quorum", "dc")
FLICKER_S = 0.25  # quorum and members change in separate lines, so a state between them is no real one


class _View(NamedTuple):
    """What a node saw for some time, whether it had lost its quorum before, and the line of the change."""

    node: str
    since: float
    until: float
    view: NodeView
    has_lost_quorum: bool = False
    proof: Proof | None = None


def build_membership_track(store: Store, node: str, frame: Frame, at: float | None = None) -> Track:
    """Return the row that carries the name of a node.  It says so if the node was the DC `at` a time."""
    views = _index_views(store).select(node, frame)
    own = [period for view in views if (period := _draw_view(store, view))]
    leaves = select_leaves(store, node, frame)
    gone = (Period(None, leave.began, leave.ended) for leave in leaves)
    has_own_view = len(own) == len(views) and bool(own) and own[0].began <= frame.since and frame.until <= own[-1].ended
    member = stack_periods(
        frame,
        () if has_own_view else _list_seen_by_peers(store, node, frame),
        gone,
        _list_connected(store, node, frame),
        own,
    )
    members = [one for one in member if one.kind == "state"]
    periods = stack_periods(
        frame,
        (period for leave in leaves for period in draw_leave(store, leave, _cite_last_view(store, leave))),
        member,
        _list_modes(store, node, members, frame),
        list_after_sudden_ends(store, node, members),
        _list_token_waits(store, node, views),
        (period for leave in leaves for period in list_unresponsive(store, leave)),
    )
    is_dc = at is not None and any(view.since < at <= view.until and view.view.dc == node for view in views)
    remark = "DC" if is_dc else "no logs" * (not list_logged(store, node) and find_extent(store).until < inf)
    return Track("membership", name_node(node), _absorb_flickers(periods), (node,), remark)


def _absorb_flickers(periods: Sequence[Period]) -> list[Period]:
    """Return the periods, of which each has taken over a very short one directly before it."""
    kept: list[Period] = []
    for period in (one for one in periods if one.began < one.ended):
        is_after_flicker = bool(kept) and kept[-1].ended == period.began and period.began - kept[-1].began < FLICKER_S
        kept.append(period._replace(began=kept.pop().began) if is_after_flicker else period)
    return stack_periods(Frame(-inf, inf), kept)


def name_node(node: str) -> Prose:
    """Return the title of a node, whose name the logs may lack."""
    return ["This node"] if node == NOBODY else name_all([node])


@once
def _index_states(store: Store) -> SpanIndex[Row]:
    return SpanIndex(store.table("state"), lambda row: ((row.node, row.aspect), row.since, row.until))


@once
def _index_views(store: Store) -> SpanIndex[_View]:
    states = (
        (row.node, row.aspect, row.value, row.since, row.until) for row in store.table("state") if row.aspect in ASPECTS
    )
    views = []
    for node, intervals in track_node_views(states).items():
        own: list[_View] = []
        for since, until, view in intervals:
            _add_view(store, own, _View(node, since, until, view))
        views += own
    return SpanIndex(views, attrgetter("node", "since", "until"))


def _add_view(store: Store, views: list[_View], new: _View) -> None:
    """Append a view of a node.  If the timeline has an entry for the change, the view begins with that entry."""
    if not views:
        views.append(new)
        return
    last = views[-1]
    was_inquorate = last.view.condition == "inquorate"
    if was_inquorate and new.view.condition == "up" and not new.view.members:  # Corosync has reported no change
        views[-1] = last._replace(until=new.until)
        return
    entry = _find_change(store, last.view, new)
    since = max(entry.ts if entry else new.since, last.since)
    is_loss = entry is not None and entry.kind == "quorum-lost"
    has_lost_quorum = is_loss or (was_inquorate and last.has_lost_quorum)
    views[-1] = last._replace(until=since)
    proof = entry.proofs[0] if entry else None
    views.append(_View(new.node, since, max(new.until, since), new.view, has_lost_quorum, proof))


def _find_change(store: Store, before: NodeView, after: _View) -> Entry | None:
    """Return the entry of the change of quorum, or else that of the node that left or joined."""
    condition, members, _ = after.view
    if condition != before.condition and condition in ("quorate", "inquorate"):
        kind = "quorum-gained" if condition == "quorate" else "quorum-lost"
        if entry := find_near_entry(store, [kind], after.node, after.since):
            return entry
    if not (members and before.members):
        return None
    for name in sorted({*members} ^ {*before.members}):
        if entry := find_near_entry(store, RETURNS if name in members else DEPARTURES, name, after.since):
            return entry
    return None


def _cite_last_view(store: Store, leave: Leave) -> int | None:
    """Return the line with which the membership of a node ended according to its own log."""
    absence = leave.absence
    states = _index_states(store).select((absence.node, "members"), Frame(absence.left, absence.left))
    return next((state.proof for state in reversed(states) if state.proof is not None), None)


def _cite_view(store: Store, view: _View) -> Proof | None:
    """Return the line of the last change of the quorum or the members that led to a view."""
    if view.proof is not None:
        return view.proof
    moment = Frame(view.since, view.since)
    rows = (row for aspect in ("quorum", "members") for row in _index_states(store).select((view.node, aspect), moment))
    last = max((row for row in rows if row.proof is not None), key=attrgetter("since"), default=None)
    return int(last.proof) if last else None


def _count_nodes(store: Store, at: float) -> int:
    added, removed = date_additions(store), date_removals(store)
    return sum(added.get(name, -inf) <= at < removed.get(name, inf) for name in _list_voters(store))


@once
def _list_voters(store: Store) -> list[str]:
    """Return the nodes that can be members, each under one name."""
    others = {*find_node_aliases(store), *(run.node for run in list_misnamed_runs(store))}
    members = {name for row in store.table("state") if row.aspect == "members" for name in row.value.split(", ")}
    return [row.name for row in store.table("node") if row.stack != "remote" and row.name not in others - members]


def _draw_view(store: Store, own: _View) -> Period | None:
    condition, members, _ = own.view
    period = Period("state", own.since, own.until, (), _cite_view(store, own), own.node)
    total = _count_nodes(store, own.since)
    count = f"{len(members)} of {total}" if 0 < len(members) < total else ""
    if condition == "inquorate":
        labels = label(*[f"No quorum, {count} nodes"] * bool(count), "No quorum")
        return period._replace(kind="waiting", labels=labels, is_fault=own.has_lost_quorum)
    if condition == "quorate":
        texts = (f"Quorum, {count} nodes", count) if count else ("Member with quorum", "Member")
        return period._replace(labels=label(*texts))
    if condition == "up" and members:
        return period._replace(labels=label(*[f"Member, {count} nodes"] * bool(count), "Member"))
    return period._replace(kind=None) if condition == "down" else None


def _list_seen_by_peers(store: Store, node: str, frame: Frame) -> Iterator[Period]:
    labels = label("Member, according to its peers", "Member")
    for peer in (row.name for row in store.table("node") if row.name != node):
        for view in _index_views(store).select(peer, frame):
            if node in view.view.members:
                yield Period("state", view.since, view.until, labels, _cite_view(store, view), node)


def _list_connected(store: Store, node: str, frame: Frame) -> Iterator[Period]:
    """Yield when a remote node was connected.  Its connection is a resource with the name of the node."""
    service = index_services(store).get(node)
    for host in store.table("node") if service and service.form == "connection" else ():
        for period in list_running(store, host.name, [node], frame):
            labels = label("Connected to `<host>`", "Connected", host=host.name)
            yield period._replace(kind="state", labels=labels, node=node)


def _list_modes(store: Store, node: str, members: Sequence[Period], frame: Frame) -> Iterator[Period]:
    frames = [Frame(one.began, one.ended) for one in members]
    for aspect, texts in (
        ("maintenance", ("In maintenance mode", "Maintenance")),
        ("standby", ("In standby", "Standby")),
    ):
        rows = (row for row in _index_states(store).select((node, aspect), frame) if row.value == "yes")
        periods = (Period("planned", row.since, row.until, label(*texts), row.proof, node) for row in rows)
        yield from (one for one in intersect_periods(periods, frames) if one.began < one.ended)


def _list_token_waits(store: Store, node: str, views: Sequence[_View]) -> Iterator[Period]:
    """Yield the time from a token timeout to the smaller membership that followed."""
    for before, after in pairwise(views):
        has_shrunk = 0 < len(after.view.members) < len(before.view.members)
        lost = index_token_losses(store).last(node, after.since) if has_shrunk else None
        if lost and max(before.since, after.since - CONSENSUS_S) <= lost.ts:
            yield Period("waiting", lost.ts, after.since, label("Waiting for consensus", "Waiting"), lost.id, node)
