"""When a peer missed a node: the evidence from which `absences.py` makes the table `absence`.

The table `departure` has what two member lists of an observer show.  Where the list before is not in the log, the lines
about the loss itself take its place; a remote node is missed by the node that holds its connection.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import Any, NamedTuple

from pcmklog.common.windows import (
    LOSS_TO_FENCING_S,
    MEMBER_LIST_DELAY_S,
    MEMBERSHIP_LINES_S,
    QUICK_REBOOT_S,
    SAME_LOSS_S,
)
from pcmklog.database.near import TimeIndex, has_time_between
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rows import coalesce, get_first_field, make_row
from pcmklog.state.config.cluster_windows import find_loss_detection_s
from pcmklog.state.fencing.requests import read_effective_fencings, read_fencings
from pcmklog.state.membership.member_losses import list_unexpected_losses
from pcmklog.state.membership.members import map_node_ids
from pcmklog.state.nodes.intervals import NO_VALUE, get_value_at, group_intervals
from pcmklog.state.nodes.returns import read_returns
from pcmklog.store import Row, Store

STALLED_SHUTDOWN_S = 300.0  # from the start of a shutdown to the request to fence the node for it
LATE_STOP_S = 60.0  # after its fencing, in which a node that lives on stops by itself


class Departure(NamedTuple):
    """A time at which `observer` missed `node`; `back` is when it had the node again.

    It `is_reported` if no membership shows it, only a line of Pacemaker or Heartbeat.
    """

    node: str
    observer: str
    ts: float
    event: int
    back: float | None
    is_reported: bool = False
    is_planned: bool = False


def fill_departures(store: Store) -> None:
    """Fill `departure` with every member that an observer had and then had not."""
    rows: list[dict[str, Any]] = []
    quorum = group_intervals(store, "quorum")
    for observer, views in group_intervals(store, "members").items():
        gone: dict[str, dict[str, Any]] = {}
        for view, before, now in _compare_views(views):
            for peer in now & gone.keys():
                gone.pop(peer).update(back=view.since, back_event=view.proof)
            for peer in sorted(before - now - {observer}):
                gone[peer] = {
                    "node": peer, "observer": observer, "ts": view.since, "event": view.proof, "back": None,
                    "back_event": None,
                    "quorate": get_value_at(quorum[observer], view.since + MEMBER_LIST_DELAY_S) == "yes",
                }  # fmt: skip
                rows.append(gone[peer])
    for row, is_heeded in zip(rows, judge_losses(store, [(row["observer"], row["ts"]) for row in rows]), strict=True):
        row["heeded"] = is_heeded
    store.add("departure", [make_row(**row) for row in rows])


def judge_losses(store: Store, losses: Sequence[tuple[str, float]]) -> list[bool]:
    """Return whether each loss, given by its observer and time, counts.

    A side without quorum misses the others too: where one with quorum saw a loss, only such count at that time.
    """
    quorum = group_intervals(store, "quorum")
    quorate = [get_value_at(quorum[observer], ts + MEMBER_LIST_DELAY_S) == "yes" for observer, ts in losses]
    sure = sorted(ts for (_, ts), has_quorum in zip(losses, quorate, strict=True) if has_quorum)
    return [
        has or not has_time_between(sure, ts - SAME_LOSS_S, ts + SAME_LOSS_S)
        for (_, ts), has in zip(losses, quorate, strict=True)
    ]


@once_per_bundle
def list_departures(store: Store) -> list[Departure]:
    """Return the departures that show that a node left, and not that its observer was cut off; in order of time."""
    listed = [Departure(*row[:5]) for row in store.table("departure") if row.heeded]
    found = [*_mark_planned(store, listed), *_list_logged_losses(store)]
    ends = [(row.target, row.notified) for row in read_effective_fencings(store)]
    ends += [(boot.node, boot.last) for boot in store.table("boot")]
    resets = TimeIndex(make_row(id=0, node=node, ts=ts) for node, ts in ends)
    returns = TimeIndex(make_row(id=0, node=row.node, ts=row.back) for row in listed if row.back)
    found = [
        row
        for row in found
        if row.is_planned or not _is_seen_by_loser(row, resets, returns) or _stayed_silent(store, row)
    ]
    return sorted([*found, *_list_remote_losses(store)], key=lambda row: (row.ts, row.observer))


def _compare_views(views: Iterable[Row]) -> Iterator[tuple[Row, set[str], set[str]]]:
    """Yield each view with the members before and now; a view before a gap is not compared with."""
    before: set[str] = set()
    for view in views:
        now = set() if view.value in NO_VALUE else set(view.value.split(", "))
        if now:
            yield view, before, now
        before = now


def _list_logged_losses(store: Store) -> Iterator[Departure]:
    """Yield the unexpected losses that no two member lists show.

    An observer that loses several peers at once, and does not log that it keeps quorum, was probably cut off itself.
    """
    rows = store.table("departure")
    listed = TimeIndex(make_row(id=row.event, node=f"{row.observer} {row.node}", ts=row.ts) for row in rows)
    losses = [
        loss
        for loss in list_unexpected_losses(store)
        if loss.back > loss.ts
        and not listed.has(f"{loss.observer} {loss.peer}", loss.ts - MEMBERSHIP_LINES_S, loss.ts + MEMBERSHIP_LINES_S)
    ]
    if not losses:
        return
    heeded = judge_losses(store, [(row.observer, row.ts) for row in (*losses, *rows)])
    quorum, at_once = group_intervals(store, "quorum"), Counter((loss.observer, round(loss.ts)) for loss in losses)
    for loss, is_heeded in zip(losses, heeded, strict=False):
        has_quorum = get_value_at(quorum[loss.observer], loss.ts + MEMBER_LIST_DELAY_S) == "yes"
        if is_heeded and (has_quorum or at_once[loss.observer, round(loss.ts)] == 1):
            back = None if loss.back == inf else loss.back
            yield Departure(loss.peer, loss.observer, loss.ts, loss.events[0], back, loss.is_reported)


def _list_remote_losses(store: Store) -> Iterator[Departure]:
    returns = TimeIndex(
        event._replace(node=get_first_field(event, "node")) for event in store.events("remote.announced")
    )
    for event in store.events("controller.remote_lost"):
        if event.ts is not None:
            back = returns.after(node := get_first_field(event, "node"), event.ts)
            yield Departure(node, event.node or "", event.ts, event.id, back and back.ts, is_reported=True)


def _is_seen_by_loser(departure: Departure, resets: TimeIndex, returns: TimeIndex) -> bool:
    """Return whether the loser of a fence race missed the winner, which never left."""
    ts, back = departure.ts, coalesce(departure.back, inf)
    joined = returns.last(departure.node, ts - SAME_LOSS_S)  # a reset before that is another story
    is_reset = resets.has(
        departure.node, max(ts - LOSS_TO_FENCING_S, joined.ts if joined else -inf), min(back, ts + LOSS_TO_FENCING_S)
    )
    return resets.has(departure.observer, ts, min(back, ts + QUICK_REBOOT_S)) and not is_reset


def _stayed_silent(store: Store, departure: Departure) -> bool:
    """Return whether the log of a node ends just before its loss, and its observer did not find it after a restart."""
    last = next((row.last_ts for row in store.table("node") if row.name == departure.node), None)
    views = group_intervals(store, "members").get(departure.observer, ())
    later = [view.value for view in views if view.since > departure.ts + SAME_LOSS_S and view.value not in NO_VALUE]
    is_missed = bool(later) and not any(departure.node in members.split(", ") for members in later)
    return is_missed and SAME_LOSS_S <= departure.ts - coalesce(last, inf) <= find_loss_detection_s(store)


def _mark_planned(store: Store, departures: Sequence[Departure]) -> Iterator[Departure]:
    """Yield the departures in order of time, each with whether a shutdown explains it.

    A shutdown from which the node has come back does not explain that it then leaves without a word.
    """
    shutdowns = sorted(_list_shutdowns(store), key=lambda span: -span[1]) if departures else []
    until: dict[str, float] = defaultdict(lambda: -inf)
    began: dict[str, float] = {}
    earlier: dict[tuple[str, str], Departure] = {}
    silent = TimeIndex(store.events("totem.left_without_leave") if shutdowns else ())
    for row in sorted(departures, key=lambda row: row.ts):
        while shutdowns and shutdowns[-1][1] <= row.ts:
            node, since, end = shutdowns.pop()
            began[node] = since
            until[node] = max(until[node], end + find_loss_detection_s(store))
        last, earlier[row.observer, row.node] = earlier.get((row.observer, row.node)), row
        is_back = last is not None and last.back is not None and last.ts >= began.get(row.node, inf)
        stopped = until[row.node] - find_loss_detection_s(store)
        restart = read_returns(store)[row.node].find_last(["corosync"], stopped, row.ts - SAME_LOSS_S)
        is_back = is_back or restart is not None
        is_lost = is_back and silent.has(row.observer, row.ts - MEMBER_LIST_DELAY_S, row.ts + MEMBER_LIST_DELAY_S)
        yield row._replace(is_planned=row.ts <= until[row.node] and not is_lost)


def _list_shutdowns(store: Store) -> Iterator[tuple[str, float, float]]:
    """Yield the nodes that were being shut down, from when to when; a stop that ended in a fencing is none."""
    done = (row for row in read_fencings(store) if row.is_done)
    fencings = TimeIndex(
        make_row(id=row.id, node=row.target, ts=ts) for row in done for ts in (row.wanted, row.notified)
    )
    for row in store.table("sequence"):
        is_dated_stop = row.kind == "shutdown" and row.began is not None
        if is_dated_stop and not fencings.has(row.node, row.began - LATE_STOP_S, row.began + STALLED_SHUTDOWN_S):
            yield row.node, row.began - SAME_LOSS_S, row.ended or row.began
    for row in store.table("state"):
        if (row.aspect, row.value) == ("shutdown", "asked"):
            yield row.node, row.since, row.until
    known = map_node_ids(store)
    for event in store.events("corosync.stopped_by_admin", "node.shutdown_scheduled"):
        if event.ts is not None:
            yield (
                coalesce(get_first_field(event, "node"), known.get(get_first_field(event, "nodeid"))),
                event.ts - 3,
                event.ts,
            )
