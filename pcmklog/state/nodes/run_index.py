"""Look up daemon runs by node and time, so that a rule need not query the database for each of its findings.

The runs are in order of start, each with the latest end up to it.  That only grows, so a binary search finds the first
run that had not ended by a time.
"""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from itertools import accumulate
from math import inf

from pcmklog.common.times import unknown_first, unknown_last
from pcmklog.common.windows import TRAILING_LINES_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.once import once_per_arguments
from pcmklog.database.rows import add_columns, coalesce, group_rows, make_row, sort_rows
from pcmklog.state.sequences.daemon_run import NO_START, DaemonRunRow, read_runs
from pcmklog.store import Row, Store, once


class RunIndex:
    """Rows of the table `life`; a run without a start began before the log, one without an end ran on."""

    def __init__(self, rows: Iterable[Row]) -> None:
        self._rows: dict[str | None, list[Row]] = defaultdict(list)
        for row in sorted(rows, key=lambda row: (_get_start(row), row.id)):
            self._rows[row.node].append(row)
        self._begins = {node: [_get_start(row) for row in mine] for node, mine in self._rows.items()}
        self._latest = {node: [*accumulate(map(_get_end, mine), max)] for node, mine in self._rows.items()}

    @property
    def nodes(self) -> list[str]:
        """The nodes that have any runs, by name."""
        return sorted(node for node in self._rows if node is not None)

    def find_first(self, node: str | None, after: float) -> Row | None:
        """Return the first run on a node that ended after a time."""
        latest = self._latest.get(node, ())
        place = bisect_right(latest, after)
        return self._rows[node][place] if place < len(latest) else None

    def list_running(self, node: str | None, ts: float, until: float | None = None) -> Iterator[Row]:
        """Yield the runs on a node at a time, or from then `until` another; the latest start first."""
        latest = self._latest.get(node, ())
        for place in reversed(range(bisect_right(self._begins.get(node, ()), ts if until is None else until))):
            if latest[place] < ts:
                return
            if _get_end(self._rows[node][place]) >= ts:
                yield self._rows[node][place]


def make_run_lookup(query: str) -> Callable[[Store], RunIndex]:
    """Return a function that indexes the runs of a query, once for each store."""
    return once(lambda store: RunIndex(store.rows(query)))


def list_started_runs(store: Store, *roles: str) -> list[DaemonRunRow]:
    """Return the runs of some roles that were not refused and did not fail to start, in order of start."""
    mine = (run for run in read_runs(store) if run.role in roles and run.how not in ("refused", "failed"))
    return sort_rows(mine, "began", "node", "id")


def index_starts(rows: Iterable[DaemonRunRow]) -> TimeIndex:
    """Index runs by their node and start."""
    return TimeIndex(add_columns(run, ts=run.began) for run in rows)


@once_per_arguments
def index_starts_of(store: Store, role: str) -> TimeIndex:
    """Index all runs of a daemon by their node and start, including those that were refused."""
    return index_starts(run for run in read_runs(store) if run.role == role)


index_messaging_runs = once(lambda store: RunIndex(list_started_runs(store, "messaging")))


def _get_start(row: Row) -> float:
    return unknown_first(row.began)


def _get_end(row: Row) -> float:
    return unknown_last(row.ended)


def find_pid_reuse(store: Store, node: str | None, pid: int | None, at: float | None) -> float:
    """Return from when a pid means another process than at this time: the next boot, or a new run with that pid."""
    if at is None:
        return inf
    starts, since = _index_pid_starts(store), at + TRAILING_LINES_S
    later = filter(None, (starts.after(key, since) for key in (f"{node}", f"{node} {pid}")))
    return min((row.ts for row in later), default=inf) - TRAILING_LINES_S  # a daemon logs before its banner


@once
def _index_pid_starts(store: Store) -> TimeIndex:
    runs = (make_row(id=run.id, node=f"{run.node} {run.pid}", ts=run.began) for run in read_runs(store) if run.pid)
    return TimeIndex([*runs, *store.events("kernel.booted", "syslog.started")])


def has_pacemaker_started(store: Store, node: str | None, after: float | None) -> bool:
    """Return whether Pacemaker came up on a node after a time; a start that was refused or left no trace is none."""
    return after is not None and _map_last_starts(store).get(node, -inf) > after


def find_running_pacemaker(store: Store, node: str | None, role: str = "controller") -> DaemonRunRow | None:
    """Return the run of the controller, or of pacemakerd, that goes on when the logs of a node end."""
    run = find_last_run(store, node or "", role, inf)
    return run if run and run.how == "running" else None


def find_last_run(store: Store, node: str, role: str, at: float) -> DaemonRunRow | None:
    """Return the last run of a daemon that had begun at a time; a start that was refused or left no trace is none."""
    runs = group_runs(store).get((node, role), ())
    return next((run for run in reversed(runs) if coalesce(run.began, -inf) <= at), None)


def find_run_at(store: Store, node: str, role: str, at: float) -> DaemonRunRow | None:
    """Return the run of a daemon that had begun, and had not ended, at a time."""
    run = find_last_run(store, node, role, at)
    return run if run and coalesce(run.ended, inf) > at else None


def find_next_run(store: Store, node: str, role: str, after: float) -> DaemonRunRow | None:
    """Return the first run of a daemon that began after a time."""
    return next((run for run in group_runs(store).get((node, role), ()) if coalesce(run.began, -inf) > after), None)


@once
def group_runs(store: Store) -> dict[tuple[str, str], list[DaemonRunRow]]:
    """Return the runs by node and role, without the starts that were refused or left no trace."""
    return dict(group_rows((run for run in read_runs(store) if run.how not in NO_START), "node", "role"))


@once
def _map_last_starts(store: Store) -> dict[str | None, float]:
    runs = list_started_runs(store, "mcp", "controller")
    return {run.node: run.began for run in runs if run.began is not None and run.how != "unknown"}
