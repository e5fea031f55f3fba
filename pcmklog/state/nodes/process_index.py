"""Processes looked up by node and time, for what a rule would otherwise ask the database once for each of its findings.

Beside the lives in the order of their begin stands how late the latest of those up to there ended; that only grows, so
a search finds the first one that still ran at a time.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from itertools import accumulate
from math import inf

from pcmklog.database.near import Near
from pcmklog.database.rows import extended, ordered
from pcmklog.store import Row, Store, once


class Lives:
    """Rows of the table `life`; one without a begin ran before the log, one without an end ran on."""

    def __init__(self, rows: Iterable[Row]) -> None:
        self._rows: dict[str | None, list[Row]] = defaultdict(list)
        for row in sorted(rows, key=lambda row: (_began(row), row.id)):
            self._rows[row.node].append(row)
        self._begins = {node: [_began(row) for row in mine] for node, mine in self._rows.items()}
        self._latest = {node: [*accumulate(map(_ended, mine), max)] for node, mine in self._rows.items()}

    @property
    def nodes(self) -> list[str]:
        """Those that have any, by name."""
        return sorted(node for node in self._rows if node is not None)

    def first(self, node: str | None, after: float) -> Row | None:
        """The first of a node that ended after a time."""
        latest = self._latest.get(node, ())
        place = bisect_right(latest, after)
        return self._rows[node][place] if place < len(latest) else None

    def running(self, node: str | None, ts: float, until: float | None = None) -> Iterator[Row]:
        """Those of a node that ran at a time, or at some time from then `until` another; the last begun first."""
        latest = self._latest.get(node, ())
        for place in reversed(range(bisect_right(self._begins.get(node, ()), ts if until is None else until))):
            if latest[place] < ts:
                return
            if _ended(self._rows[node][place]) >= ts:
                yield self._rows[node][place]


def lives(query: str) -> Callable[[Store], Lives]:
    """What gives the rows of a query, which is run once for each store, and when they are first wanted."""
    return once(lambda store: Lives(store.rows(query)))


def started(store: Store, *roles: str) -> list[Row]:
    """The lives of some roles that were not refused and did not fail to start, in the order of their begin."""
    mine = (life for life in store.table("life") if life.role in roles and life.how not in ("refused", "failed"))
    return ordered(mine, "began", "node", "id")


def starts(rows: Iterable[Row]) -> Near:
    """Lives by their node and begin."""
    return Near(extended(life, ts=life.began) for life in rows)


messaging = once(lambda store: Lives(started(store, "messaging")))


def _began(row: Row) -> float:
    return row.began or 0.0


def _ended(row: Row) -> float:
    return row.ended if row.ended is not None else inf
