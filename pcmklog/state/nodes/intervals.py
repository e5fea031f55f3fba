"""Turn state changes into the intervals of the table `state`, and look these up."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from operator import attrgetter
from typing import Any

from pcmklog.database.near import within
from pcmklog.database.rows import coalesce, grouped, record, row_type
from pcmklog.store import Row, Store

NO_VALUE = ("none", "unknown")
BY_PEERS = ("fencing", "shutdown")  # last to the end of all logs, all else to the end of the node's own
QUORUM_DELAY_S = 2.0  # seconds after a loss at which the observer knows whether it has quorum
SAME_LOSS_S = 10.0  # seconds in which the members see one loss
CHANGES = """
select * from state_change where node is not null and ts is not null and (aspect = 'fencing') = ?
order by node, aspect, ts, n desc, rowid
"""
StateInterval = row_type(("node", "aspect", "value", "since", "until", "proof"))


def fill_state_intervals(store: Store, *, fencing: bool) -> None:
    """Fill `state` from `state_change`, for fencing or for all other aspects."""
    ends = {node.name: node.last_ts for node in store.table("node") if node.last_ts is not None}
    last = max(ends.values(), default=None)
    found: list[Row] = []
    for (node, aspect), changes in groupby(store.rows(CHANGES, fencing), attrgetter("node", "aspect")):
        # Of changes at the same time the last one counts.  Repeats are one interval.
        last_changes = (next(same) for _, same in groupby(changes, attrgetter("ts")))
        distinct = [next(same) for _, same in groupby(last_changes, attrgetter("value"))]
        end = max(distinct[-1].ts, coalesce(None if aspect in BY_PEERS else ends.get(node), last, distinct[-1].ts))
        for change, until in zip(distinct, [*(change.ts for change in distinct[1:]), end], strict=True):
            found.append(StateInterval(node, aspect, change.value, change.ts, until, change.event))
        if last is not None and end < last and distinct[-1].value != "unknown":
            found.append(StateInterval(node, aspect, "unknown", end, last, None))
    store.add("state", found)


def group_intervals(store: Store, aspect: str) -> defaultdict[str, list[Row]]:
    """Return the intervals of one aspect by node, in order of time."""
    return grouped((row for row in store.table("state") if row.aspect == aspect), "node")


def select_intervals(own: Sequence[Row], since: float, until: float) -> list[Row]:
    """Return those intervals of one node and aspect that have a value and overlap a time range."""
    inside = own[bisect_right(own, since, key=attrgetter("until")) : bisect_left(own, until, key=attrgetter("since"))]
    return [interval for interval in inside if interval.value not in NO_VALUE]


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
                    "quorate": _get_value_at(quorum[observer], view.since + QUORUM_DELAY_S) == "yes",
                }  # fmt: skip
                rows.append(gone[peer])
    for row, is_heeded in zip(rows, judge_losses(store, [(row["observer"], row["ts"]) for row in rows]), strict=True):
        row["heeded"] = is_heeded
    store.add("departure", [record(**row) for row in rows])


def _get_value_at(own: Sequence[Row], ts: float) -> str | None:
    at = bisect_right(own, ts, key=attrgetter("until"))
    return own[at].value if at < len(own) and own[at].since <= ts else None


def judge_losses(store: Store, losses: Sequence[tuple[str, float]]) -> list[bool]:
    """Return whether each loss, given by its observer and time, counts.

    A side without quorum misses the others too: where one with quorum saw a loss, only such count at that time.
    """
    quorum = group_intervals(store, "quorum")
    quorate = [_get_value_at(quorum[observer], ts + QUORUM_DELAY_S) == "yes" for observer, ts in losses]
    sure = sorted(ts for (_, ts), has_quorum in zip(losses, quorate, strict=True) if has_quorum)
    return [
        has or not within(sure, ts - SAME_LOSS_S, ts + SAME_LOSS_S)
        for (_, ts), has in zip(losses, quorate, strict=True)
    ]


def _compare_views(views: Iterable[Row]) -> Iterator[tuple[Row, set[str], set[str]]]:
    """Yield each view with the members before and now; a view before a gap is not compared with."""
    before: set[str] = set()
    for view in views:
        now = set() if view.value in NO_VALUE else set(view.value.split(", "))
        if now:
            yield view, before, now
        before = now
