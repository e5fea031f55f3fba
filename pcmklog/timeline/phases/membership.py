"""The membership and the quorum of a node according to its own log, and to its peers' logs where that is silent."""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.state.config.cluster_windows import find_loss_detection_s
from pcmklog.state.membership.missing_members import find_node_aliases
from pcmklog.state.membership.tenures import date_additions, date_removals
from pcmklog.state.nodes.conditions import MESSAGING_ASPECTS, NodeView, track_node_views
from pcmklog.state.nodes.misnamed import list_misnamed_runs
from pcmklog.state.resources.tables import index_services
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry, Proof
from pcmklog.timeline.phases.absences import (
    DEPARTURES,
    RETURNS,
    find_unresponsive,
    index_states,
    index_token_losses,
    list_after_sudden_ends,
    select_leaves,
)
from pcmklog.timeline.phases.lookup import find_near_entry, list_nodes
from pcmklog.timeline.phases.model import Frame, Phase, SpanIndex
from pcmklog.timeline.phases.resources import list_runs_of

ASPECTS = (*MESSAGING_ASPECTS, "members", "quorum", "dc")
MODES = ("maintenance", "standby")


class _View(NamedTuple):
    """What a node saw for some time, whether it had lost its quorum before, and the line of the change."""

    node: str
    since: float
    until: float
    view: NodeView
    has_lost_quorum: bool = False
    proof: Proof | None = None


def list_member_phases(store: Store, node: str, frame: Frame) -> Iterator[Phase]:
    """Yield when a node was a member.  Its own log counts more than the logs of its peers."""
    views = _index_views(store).select(node, frame)
    logged = [phase for view in views if (phase := _classify_view(store, view))]
    is_complete = 0 < len(logged) == len(views) and logged[0].began <= frame.since and frame.until <= logged[-1].ended
    if not is_complete:
        yield from _list_seen_by_peers(store, node, frame)
    for leave in select_leaves(store, node, frame):
        yield Phase("no-member", leave.began, leave.ended, None, node)
    yield from _list_connections(store, node, frame)
    yield from logged


def list_disturbances(store: Store, node: str, memberships: Sequence[Frame], frame: Frame) -> Iterator[Phase]:
    """Yield the parts of a node's `memberships` in which it was in a special mode, waited, or did not answer."""
    for mode in MODES:
        for row in index_states(store).select((node, mode), frame):
            if row.value == "yes":
                parts = Phase(mode, row.since, row.until, row.proof, node).clip(memberships)
                yield from (part for part in parts if part.began < part.ended)
    yield from list_after_sudden_ends(store, node, memberships)
    yield from _list_token_waits(store, node, frame)
    yield from filter(None, (find_unresponsive(store, leave) for leave in select_leaves(store, node, frame)))


def was_dc(store: Store, node: str, at: float) -> bool:
    """Return whether a node considered itself the DC until a time."""
    return any(view.since < at and view.view.dc == node for view in _index_views(store).select(node, Frame(at, at)))


@once
def _index_views(store: Store) -> SpanIndex[_View]:
    states = (
        (row.node, row.aspect, row.value, row.since, row.until) for row in store.table("state") if row.aspect in ASPECTS
    )
    all_views = []
    for node, intervals in track_node_views(states).items():
        views: list[_View] = []
        for since, until, view in intervals:
            _add_view(store, views, _View(node, since, until, view))
        all_views += views
    return SpanIndex(all_views, attrgetter("node", "since", "until"))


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


def _cite_view(store: Store, view: _View) -> Proof | None:
    """Return the line of the last change of the quorum or the members that led to a view."""
    if view.proof is not None:
        return view.proof
    moment = Frame(view.since, view.since)
    rows = (row for aspect in ("quorum", "members") for row in index_states(store).select((view.node, aspect), moment))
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


def _classify_view(store: Store, view: _View) -> Phase | None:
    """Return the phase of a view, which counts the members if some are missing; None if the view shows nothing."""
    condition, members, _ = view.view
    if condition == "inquorate":
        kind = "quorum-lost" if view.has_lost_quorum else "no-quorum"
    elif condition == "quorate":
        kind = "quorate"
    elif condition == "up" and members:
        kind = "member"
    elif condition == "down":
        kind = "no-member"
    else:
        return None
    phase = Phase(kind, view.since, view.until, _cite_view(store, view), view.node)
    total = _count_nodes(store, view.since)
    if not 0 < len(members) < total:
        return phase
    return phase._replace(kind="quorate-in-part" if kind == "quorate" else kind, number=len(members), total=total)


def _list_seen_by_peers(store: Store, node: str, frame: Frame) -> Iterator[Phase]:
    for peer in (name for name in list_nodes(store) if name != node):
        for view in _index_views(store).select(peer, frame):
            if node in view.view.members:
                yield Phase("member-for-peers", view.since, view.until, _cite_view(store, view), node)


def _list_connections(store: Store, node: str, frame: Frame) -> Iterator[Phase]:
    """Yield when a remote node was connected.  Its connection is a resource with the name of the node."""
    service = index_services(store).get(node)
    if service is None or service.form != "connection":
        return
    for host in list_nodes(store):
        for run in list_runs_of(store, host, node, frame):
            yield run._replace(kind="connected", node=node, name=host)


def _list_token_waits(store: Store, node: str, frame: Frame) -> Iterator[Phase]:
    """Yield the time from a token timeout to the smaller membership that followed."""
    for before, after in pairwise(_index_views(store).select(node, frame)):
        has_shrunk = 0 < len(after.view.members) < len(before.view.members)
        lost = index_token_losses(store).last(node, after.since) if has_shrunk else None
        if lost and max(before.since, after.since - find_loss_detection_s(store)) <= lost.ts:
            yield Phase("consensus", lost.ts, after.since, lost.id, node)
