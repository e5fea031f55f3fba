"""Look up rows and event times by node and time, so that a rule need not ask the database for each finding."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Sequence
from math import inf, nextafter

import numpy as np

from pcmklog.common.times import unknown_first
from pcmklog.database.once import once
from pcmklog.database.requirements import Query
from pcmklog.database.rows import make_row
from pcmklog.database.store import Row, Store

TIMES = "select node, role, list(coalesce(ts, 'infinity')) as times from event where node is not null group by all"


class TimeIndex:
    """An index for looking up rows by node and time; each row needs an `id`, a `node` and a time `ts`."""

    def __init__(self, rows: Iterable[Row]) -> None:
        self._rows: dict[str, list[Row]] = defaultdict(list)
        self._undated: dict[str, list[Row]] = defaultdict(list)
        for row in rows:
            (self._undated if row.ts is None else self._rows)[row.node].append(row)
        for of_node in self._rows.values():
            of_node.sort(key=_order)
        self._times = {node: [row.ts for row in dated] for node, dated in self._rows.items()}

    def between(self, nodes: Iterable[str], low: float, high: float) -> list[Row]:
        """Return the rows of some nodes from `low` to `high`, inclusive, in order of time."""
        found: list[Row] = []
        for node in nodes:
            times = self._times.get(node, [])
            found += self._rows[node][bisect_left(times, low) : bisect_right(times, high)] if times else []
        return sorted(found, key=_order)

    def list_undated(self, nodes: Iterable[str]) -> list[Row]:
        """Return the rows of some nodes that have no time."""
        return sorted((row for node in nodes for row in self._undated.get(node, ())), key=_order)

    def around(self, node: str, ts: float | None, *, before: float = 0.0, after: float = 0.0) -> list[Row]:
        """Return the rows of a node from some seconds `before` a time to some seconds `after` it.

        The lines of an excerpt without timestamps belong together, so an unknown time selects the undated rows.
        """
        return self.list_undated([node]) if ts is None else self.between([node], ts - before, ts + after)

    def has(self, node: str, low: float, high: float) -> bool:
        """Return whether a node has a row from `low` to `high`, inclusive."""
        return has_time_between(self._times.get(node, ()), low, high)

    def first(self, node: str, since: float, until: float = inf) -> Row | None:
        """Return a node's first row from `since` to `until`, inclusive."""
        return self._rows[node][bisect_left(self._times[node], since)] if self.has(node, since, until) else None

    def after(self, node: str, ts: float) -> Row | None:
        """Return a node's first row that is later than a time."""
        return self.first(node, nextafter(ts, inf))

    def last(self, node: str, until: float) -> Row | None:
        """Return a node's last row at or before a time."""
        place = bisect_right(self._times.get(node, ()), until)
        return self._rows[node][place - 1] if place else None


def has_time_between(times: Sequence[float], low: float, high: float) -> bool:
    """Return whether any of the sorted times lies between `low` and `high`, inclusive."""
    at = bisect_left(times, low)
    return at < len(times) and times[at] <= high


def index_times(times: Iterable[tuple[str | None, float | None]]) -> TimeIndex:
    """Return an index of pairs of a node and a time."""
    return TimeIndex(make_row(id=0, node=node, ts=ts) for node, ts in times)


def index_by_time(query: str | Query) -> Callable[[Store], TimeIndex]:
    """Return a function that gives a store's `TimeIndex` of a query, running the query once on first use."""
    return once(lambda store: TimeIndex(store.rows(query)))


def _order(row: Row) -> tuple[float, int]:
    return unknown_first(row.ts), row.id


class EventTimes:
    """The sorted event times of a node by daemon role; `roles=None` stands for all roles."""

    def __init__(self) -> None:
        self.roles: dict[str, np.ndarray] = {}  # a role that has only undated events has an empty array

    def first(self, roles: Collection[str] | None = None, after: float = -inf) -> float | None:
        """Return the time of the first event after a time."""
        later = (times[times.searchsorted(after, "right") :] for times in self._of(roles))
        return min((float(times[0]) for times in later if len(times)), default=None)

    def last(self, roles: Collection[str] | None = None, before: float = inf) -> float | None:
        """Return the time of the last event before a time."""
        earlier = (times[: times.searchsorted(before)] for times in self._of(roles))
        return max((float(times[-1]) for times in earlier if len(times)), default=None)

    def _of(self, roles: Collection[str] | None) -> list[np.ndarray]:
        return [times for role, times in self.roles.items() if roles is None or role in roles]


@once
def load_event_times(store: Store) -> defaultdict[str, EventTimes]:
    """Return the event times of each node; the clocks must already be aligned."""
    found: defaultdict[str, EventTimes] = defaultdict(EventTimes)
    for node, role, times in zip(*store.arrays(TIMES), strict=True):
        found[node].roles[role] = np.sort(times[times < inf])
    return found
