"""The times at which nodes lost a peer that had not been shut down, and the entries that show them.

Most of these dropouts are absences, which have the entry `node-lost`.  The others get the entry `peer-lost`, which
only says what one node reported: for example, a node that was cut off loses all its peers, although none of them left.
"""

from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.spans import split_runs
from pcmklog.common.windows import BURST_GAP_S, MEMBERSHIP_LINES_S, ORDERLY_LEAVE_S, ROUNDING_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import get_first_field, group_rows, make_row
from pcmklog.model import DatedEvent, Event
from pcmklog.parsers import daemons
from pcmklog.state.membership.member_losses import (
    PARTITION_SIDES_S,
    VICTIM_KINDS,
    MemberLoss,
    PlannedStops,
    find_partitions,
    is_completed_shutdown,
    list_member_losses,
    read_planned_stops,
)
from pcmklog.state.membership.members import map_member_names
from pcmklog.state.virtual_time import fill_in_times
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Details, Entry, list_loggers

DEPARTURES = ("node-lost", "node-left", "peer-lost")
"""The kinds of the entries that can show a dropout."""
AFTERMATH_KINDS = (*VICTIM_KINDS, "node.unclean")
"""The events that deal with a lost node.  They can be logged at any time after the loss."""
FAILURE_KINDS = ("totem.token_lost", "totem.left_without_leave", "node.unclean", "fencing.scheduled", "fencing.planned")
SHUTDOWN_KINDS = ("cib.peer_stopping", "controller.peer_stopped", "attrd.set", "cpg.left")


class Dropout(NamedTuple):
    """The `witnesses` reported from `first` to `last` that they had lost the `peers`, which were `back` at a time."""

    peers: tuple[str, ...]
    witnesses: tuple[str, ...]
    first: float
    last: float
    events: tuple[int, ...]
    back: float = inf
    is_unexpected: bool = True  # a line shows that the peer did not announce that it would leave
    is_late: bool = False  # the events only deal with the aftermath, so the loss itself was earlier
    resembles_shutdown: bool = False
    stopped_node: str = ""  # a node that had just been stopped, and may be the peer whose name is not known


def list_unshown_dropouts(store: Store, departures: Sequence[Entry]) -> list[Entry]:
    """Return an entry for each dropout that none of the entries of absences shows."""
    added: list[Entry] = []
    # Pacemaker can report the loss of a remote node in both ways, and one entry is enough.
    for dropouts in (list_remote_dropouts(store), list_member_dropouts(store)):
        shown = {dropout for _, dropout in pair_dropouts([*departures, *added], dropouts)}
        added += [_make_entry(dropout) for dropout in dropouts if dropout not in shown]
    return added


def pair_dropouts(entries: Iterable[Entry], dropouts: Iterable[Dropout]) -> Iterator[tuple[Entry, Dropout]]:
    """Yield the dropouts that one of these entries shows, each with that entry."""
    by_lost_node = TimeIndex(
        make_row(id=0, node=node, ts=entry.ts, entry=entry)
        for entry in entries
        for node in (entry.details.nodes if entry.kind == "peer-lost" else entry.affected_nodes)
    )
    for dropout in dropouts:
        near = by_lost_node.between(
            dropout.peers, dropout.first - MEMBERSHIP_LINES_S, dropout.last + MEMBERSHIP_LINES_S
        )
        # An orderly departure does not show a loss that a line calls unexpected.
        rows = [row for row in near if not (dropout.is_unexpected and row.entry.kind == "node-left")]
        if rows:
            yield min(rows, key=lambda row: abs(row.ts - dropout.first)).entry, dropout


def _make_entry(dropout: Dropout) -> Entry:
    return Entry(
        dropout.first,
        "peer-lost",
        dropout.witnesses[0] if dropout.witnesses else None,
        dropout.events if len(dropout.peers) > 1 else dropout.events[:1],  # some stacks log a line for each peer
        Details(nodes=dropout.peers),
        is_routine=dropout.resembles_shutdown,
        is_inferred=dropout.is_late,
    )


@once
def list_remote_dropouts(store: Store) -> list[Dropout]:
    """Return the lost connections to remote and guest nodes."""
    reports: dict[str, list[DatedEvent]] = {}
    for event in fill_in_times(store.events("controller.remote_lost", "remote.taken_over", "fencing.scheduled")):
        is_of_member = event.kind == "fencing.scheduled" and not event.text.startswith(("Remote node", "Guest node"))
        if not is_of_member and (node := get_first_field(event, "node", "target")):
            reports.setdefault(node, []).append(event)
    dropouts = []
    for node, of_node in reports.items():
        for events in split_runs(of_node, lambda last, event: event.ts - last.ts < BURST_GAP_S):
            best_first = sorted(events, key=lambda event: event.kind != "controller.remote_lost")
            witnesses = tuple(dict.fromkeys((*list_loggers(best_first[:1]), *list_loggers(events))))
            ids = tuple(event.id for event in best_first)
            is_late = best_first[0].kind != "controller.remote_lost"
            dropouts.append(Dropout((node,), witnesses, events[0].ts, events[-1].ts, ids, is_late=is_late))
    return dropouts


@once
def list_member_dropouts(store: Store) -> list[Dropout]:
    """Return the losses of members that neither a planned stop nor a partition explains."""
    stops = read_planned_stops(store)
    unexplained = (loss for loss in list_member_losses(store) if not _is_explained(store, loss, stops))
    episodes = [run for losses in group_rows(unexplained, "peer").values() for run in _split_episodes(store, losses)]
    return [_describe_dropout(store, losses, stops) for losses in _merge_simultaneous(store, episodes)]


def _is_explained(store: Store, loss: MemberLoss, stops: PlannedStops) -> bool:
    has_left_and_joined_at_once = loss.back <= loss.ts  # as after a pause of the witness
    if has_left_and_joined_at_once or stops.was_stopping(loss.peer, loss.ts):
        return True
    return any(_belongs_to_partition(loss, partition) for partition in find_partitions(store))


def _belongs_to_partition(loss: MemberLoss, partition: Sequence[MemberLoss]) -> bool:
    if not partition[0].ts - PARTITION_SIDES_S <= loss.ts <= partition[-1].ts + PARTITION_SIDES_S:
        return False
    return loss in partition or any(loss.peer == other.observer for other in partition)


def _split_episodes(store: Store, losses: Iterable[MemberLoss]) -> list[list[MemberLoss]]:
    """Group the reports about one peer that belong to the same loss."""
    episodes: list[list[MemberLoss]] = []
    for loss in losses:
        previous = episodes[-1][-1] if episodes else None
        if previous and loss.ts - previous.ts <= BURST_GAP_S:
            episodes[-1].append(loss)
            continue
        # A late reaction to a peer that is still gone, such as its fencing, is not a new loss.
        is_still_gone = previous is not None and previous.back > loss.ts
        if not (is_still_gone and _find_aftermath(store).issuperset(loss.events)):
            episodes.append([loss])
    return episodes


def _merge_simultaneous(store: Store, episodes: Iterable[list[MemberLoss]]) -> Iterable[list[MemberLoss]]:
    """Merge what one witness lost at once, if those peers have no logs.  The witness itself may have been cut off."""
    with_logs = {row.name for row in store.table("node") if row.has_logs}
    merged: dict[tuple[str, float], list[MemberLoss]] = {}
    for losses in episodes:
        first = losses[0]
        is_one_sided = first.peer not in with_logs and all(loss.observer == first.observer for loss in losses)
        merged.setdefault((first.observer if is_one_sided else first.peer, first.ts), []).extend(losses)
    return merged.values()


def _describe_dropout(store: Store, losses: Sequence[MemberLoss], stops: PlannedStops) -> Dropout:
    events = tuple(dict.fromkeys(event for loss in losses for event in loss.events))
    dropout = Dropout(
        peers=tuple(sorted({loss.peer for loss in losses})),
        witnesses=tuple(dict.fromkeys(loss.observer for loss in losses if loss.observer)),
        first=min(loss.ts for loss in losses),
        last=max(loss.ts for loss in losses),
        events=events,
        back=max(loss.back for loss in losses),
        is_unexpected=any(loss.unexpected for loss in losses),
        is_late=_find_aftermath(store).issuperset(events),
    )
    if len(dropout.peers) > 1:
        return dropout
    return dropout._replace(
        resembles_shutdown=not dropout.is_unexpected and _resembles_shutdown(store, dropout),
        stopped_node=_find_stopped_node(store, dropout, stops),
    )


@once
def _find_aftermath(store: Store) -> set[int]:
    return {event.id for event in store.events(*AFTERMATH_KINDS)}


def _find_stopped_node(store: Store, dropout: Dropout, stops: PlannedStops) -> str:
    """Return the only node without a known ID that had just been stopped, if the lost peer has only an ID."""
    if not dropout.peers[0].startswith("node "):
        return ""
    others = {*map_member_names(store).values(), *dropout.witnesses}
    stopped = stops.list_stopping(dropout.first, ORDERLY_LEAVE_S, after=0)
    candidates = [node for node in stopped if node not in others and not node.startswith("node ")]
    return candidates[0] if len(candidates) == 1 else ""


def _resembles_shutdown(store: Store, dropout: Dropout) -> bool:
    """Return whether an excerpt shows a step of the peer's shutdown, or only that the peer's daemons have left."""
    if store.has(*FAILURE_KINDS):
        return False
    for event in store.events(*SHUTDOWN_KINDS):
        is_just_before = event.ts is None or -BURST_GAP_S <= event.ts - dropout.first <= ROUNDING_S
        if is_just_before and event.fields.get("node") in dropout.peers and _is_step_of_shutdown(event):
            return True
    return all(map(_is_about_one_daemon, store.known(dropout.events).values()))


def _is_step_of_shutdown(event: Event) -> bool:
    if event.kind == "attrd.set":  # the attribute `shutdown` is set to the time of the request
        return event.fields.get("name") == "shutdown" and event.fields.get("new", "").lstrip("0").isdigit()
    if event.kind == "controller.peer_stopped":
        return is_completed_shutdown(event)
    return event.kind != "cpg.left" or "cpg_leave" in event.text


def _is_about_one_daemon(event: Event) -> bool:
    """Return whether a daemon logs this line as soon as its own counterpart on the peer exits."""
    has_own_peers = daemons.get_role(event.daemon) in ("attrd", "cib", "fencer")
    return has_own_peers or event.kind == "cpg.left" or event.text.startswith("Our peer on the DC")
