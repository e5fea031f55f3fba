"""The first row of a node: its membership and quorum by its own log, and by its peers' logs where that is silent."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise
from math import inf
from operator import attrgetter, itemgetter
from typing import NamedTuple

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.report.chart.content.history import SpanIndex, find_extent, list_logged
from pcmklog.report.chart.content.lengths import abbreviate
from pcmklog.report.chart.content.resources import list_running
from pcmklog.report.chart.content.tracks import Frame, Period, Track, intersect_periods, label, name_all, stack_periods
from pcmklog.report.narrative.types import Prose
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.membership.missing_members import find_node_aliases
from pcmklog.state.membership.tenures import date_additions, date_removals
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.conditions import MESSAGING_ASPECTS, NodeView, track_node_views
from pcmklog.state.nodes.departures import list_departures
from pcmklog.state.nodes.misnamed import list_misnamed_runs
from pcmklog.state.resources.tables import index_services
from pcmklog.store import Row, Store, once
from pcmklog.words import NOBODY

ASPECTS = (*MESSAGING_ASPECTS, "members", "quorum", "dc")
CONSENSUS_S = 120.0  # from a token timeout to the new membership, at most
SAME_LOSS_S = 10.0
FLICKER_S = 0.25  # quorum and members change in separate lines, so a state between them is no real one
CRASHES = ("killed", "exited")


class _View(NamedTuple):
    """What a node saw for some time, and whether it had lost its quorum before."""

    node: str
    since: float
    until: float
    view: NodeView
    has_lost_quorum: bool


def build_membership_track(
    store: Store, node: str, frame: Frame, at: float | None = None, resets: Sequence[Period] = ()
) -> Track:
    """Return the row that carries the name of a node.  It says so if the node was the DC `at` a time.

    `resets` are the times from an unclean end of the node to its boot, in which its peers may still have listed it.
    """
    views = _index_views(store).select(node, frame)
    own = [period for view in views if (period := _draw_view(store, view))]
    absences = _index_absences(store).select(node, frame)
    gone = (Period(None, one.left if one.is_planned else one.noticed, coalesce(one.rejoined, inf)) for one in absences)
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
        (period for absence in absences for period in _draw_absence(store, absence)),
        member,
        _list_modes(store, node, members, frame),
        _list_after_resets(resets, members),
        _list_token_waits(store, node, views),
        (period for absence in absences for period in _list_unresponsive(store, absence, resets)),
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
        had_quorum = False
        for since, until, view in intervals:
            had_quorum = view.condition == "quorate" or (had_quorum and view.condition == "inquorate")
            views.append(_View(node, since, until, view, had_quorum))
    return SpanIndex(views, attrgetter("node", "since", "until"))


@once
def _index_absences(store: Store) -> SpanIndex[Absence]:
    return SpanIndex(read_absences(store), lambda one: (one.node, one.left, coalesce(one.rejoined, inf)))


def _cite_view(store: Store, view: _View) -> int | None:
    """Return the line of the last change of the quorum or the members that led to a view."""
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


def _list_after_resets(resets: Sequence[Period], members: Sequence[Period]) -> Iterator[Period]:
    """Yield the rest of each membership in which a node went down."""
    for reset in resets:
        for member in (one for one in members if one.began <= reset.began < one.ended):
            yield member._replace(kind="waiting", began=reset.began, labels=label("Not responding"), is_fault=True)


def _list_modes(store: Store, node: str, members: Sequence[Period], frame: Frame) -> Iterator[Period]:
    frames = [Frame(one.began, one.ended) for one in members]
    for aspect, texts in (
        ("maintenance", ("In maintenance mode", "Maintenance")),
        ("standby", ("In standby", "Standby")),
    ):
        rows = (row for row in _index_states(store).select((node, aspect), frame) if row.value == "yes")
        periods = (Period("planned", row.since, row.until, label(*texts), row.proof, node) for row in rows)
        yield from (one for one in intersect_periods(periods, frames) if one.began < one.ended)


@once
def _index_token_losses(store: Store) -> TimeIndex:
    return TimeIndex(store.events("totem.token_lost"))


def _list_token_waits(store: Store, node: str, views: Sequence[_View]) -> Iterator[Period]:
    """Yield the time from a token timeout to the smaller membership that followed."""
    for before, after in pairwise(views):
        has_shrunk = 0 < len(after.view.members) < len(before.view.members)
        lost = _index_token_losses(store).last(node, after.since) if has_shrunk else None
        if lost and max(before.since, after.since - CONSENSUS_S) <= lost.ts:
            yield Period("waiting", lost.ts, after.since, label("Waiting for consensus", "Waiting"), lost.id, node)


@once
def _index_departures(store: Store) -> TimeIndex:
    rows = (make_row(id=one.event, node=one.node, ts=one.ts) for one in list_departures(store))
    return TimeIndex(rows)


def _cite_absence(store: Store, absence: Absence) -> int | None:
    if row := _index_departures(store).first(absence.node, absence.left - SAME_LOSS_S, absence.noticed + SAME_LOSS_S):
        return int(row.id)
    states = _index_states(store).select((absence.node, "members"), Frame(absence.left, absence.left))
    return states[-1].proof if states else None


@once
def _map_fencings(store: Store) -> dict[int, FencingRow]:
    return {row.id: row for row in read_fencings(store)}


def _draw_absence(store: Store, absence: Absence) -> Iterator[Period]:
    ended = coalesce(absence.rejoined, find_extent(store).until)
    began = absence.left if absence.is_planned else absence.noticed
    period = Period("waiting", began, ended, (), _cite_absence(store, absence), absence.node, is_fault=True)
    if absence.is_planned:
        yield period._replace(kind="planned", labels=label("Offline after a shutdown", "Offline"), is_fault=False)
    else:
        yield period._replace(labels=label("Out of the cluster", "Out"))
    if absence.fenced is not None and absence.fencing is not None:
        fencing = _map_fencings(store)[absence.fencing]
        by_peer = ["Fenced by `<peer>`"] * bool(fencing.executor and fencing.executor != absence.node)
        labels = label(*by_peer, "Fenced", peer=fencing.executor or "")
        if fencing.outcome == "confirmed":
            labels = label("Confirmed as fenced")
        yield period._replace(began=absence.fenced, labels=labels, proof=fencing.events[0])
    if absence.booted is not None and absence.rejoined is not None and not absence.is_planned:
        yield period._replace(began=max(absence.booted, began), labels=label("Not rejoined yet"), is_fault=False)


def _list_unresponsive(store: Store, absence: Absence, resets: Sequence[Period]) -> Iterator[Period]:
    """Yield the time for which the peers still listed a node that had stopped answering."""
    if absence.lost is None or absence.noticed < absence.lost:
        return
    since = Frame(max(absence.left, absence.lost - CONSENSUS_S), absence.lost)
    ends = [
        row for row in _index_states(store).select((absence.node, "daemon.messaging"), since) if row.value in CRASHES
    ]
    timeouts = _index_token_losses(store).between(absence.observers, *since)
    signs = [
        *((row.since, row.proof) for row in ends),
        *((row.ts, row.id) for row in timeouts[-len(absence.observers) :]),
    ]
    signs += (
        (reset.began, _cite_absence(store, absence)) for reset in resets if since.overlaps(reset.began, reset.began)
    )
    if signs and (first := min(signs, key=itemgetter(0)))[0] < absence.lost:
        texts = f"Not responding, removed after {abbreviate(absence.lost - first[0])}", "Not responding"
        yield Period("waiting", first[0], absence.lost, label(*texts), first[1], absence.node, is_fault=True)
