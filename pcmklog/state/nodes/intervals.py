"""Turn state changes into the intervals of the table `state`, and look these up."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Sequence
from itertools import groupby
from operator import attrgetter

from pcmklog.database.rows import coalesce, group_rows, make_row_type
from pcmklog.store import Row, Store

NO_VALUE = ("none", "unknown")
BY_PEERS = ("fencing", "shutdown")  # last to the end of all logs, all else to the end of the node's own
CHANGES = """
select * from state_change where node is not null and ts is not null and (aspect = 'fencing') = ?
order by node, aspect, ts, n desc, rowid
"""
StateInterval = make_row_type(("node", "aspect", "value", "since", "until", "proof"))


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
    return group_rows((row for row in store.table("state") if row.aspect == aspect), "node")


def select_intervals(own: Sequence[Row], since: float, until: float) -> list[Row]:
    """Return those intervals of one node and aspect that have a value and overlap a time range."""
    inside = own[bisect_right(own, since, key=attrgetter("until")) : bisect_left(own, until, key=attrgetter("since"))]
    return [interval for interval in inside if interval.value not in NO_VALUE]


def get_value_at(own: Sequence[Row], ts: float) -> str | None:
    """Return the value that the intervals of one node and aspect have at a time."""
    at = bisect_right(own, ts, key=attrgetter("until"))
    return own[at].value if at < len(own) and own[at].since <= ts else None
