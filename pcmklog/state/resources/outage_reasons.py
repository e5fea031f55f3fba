"""Decide why each outage happened: a failure, a fencing, an orderly move, a failback, or a stop.

The `cause` of an outage says how one resource went down.  The reason belongs to the service, so a group member that
is stopped cleanly because another member has failed has the reason `failure`.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from math import inf
from operator import attrgetter

from pcmklog.common.windows import FAILBACK_S, MOVE_S, REACTION_S, ROUNDING_S, SAME_MOMENT_S
from pcmklog.database.near import TimeIndex, has_time_between
from pcmklog.database.rows import coalesce, group_rows, make_row
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.changes import list_manual_change_times
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.state.nodes.shutdowns import find_shutdown
from pcmklog.state.resources.operation_spans import list_operation_spans
from pcmklog.state.resources.tables import (
    MOVES,
    Outage,
    OutageReason,
    choose_reason,
    date_by_request,
    group_by_service,
    list_outages,
)
from pcmklog.state.sequences.failed_starts import list_failed_starts
from pcmklog.state.sequences.start_failure import FailureKind
from pcmklog.state.spans import OperationSpan
from pcmklog.store import Store

MAX_MOVE_IDLE_S = 20.0  # the longest time without any operation between the stop and the start of one move
STARTING_TASKS = ("start", "promote")

MIN_FAILBACK_OUTAGE_S = 10.0  # a shorter move hurts less than a warning about it

COLOCATION = "colocation with "
"""The beginning of the reason that the scheduler logs for such a stop."""


def assign_reasons(store: Store, outages: Sequence[Outage]) -> list[Outage]:
    """Return the outages with `reason` and `starting_on`.  They must be dated by request, and in order of time."""
    judge = _Judge(store, outages)
    previous: dict[tuple[str, str], Outage] = {}
    judged = []
    for row in outages:
        outage = row._replace(starting_on=judge.find_pending_start(row))
        judged.append(outage._replace(reason=judge.find_reason(outage, previous.get((outage.resource, outage.role)))))
        previous[outage.resource, outage.role] = outage
    groups = group_rows(judged, "parent")
    return [_share_with_group(outage, groups[outage.parent]) if outage.parent else outage for outage in judged]


def find_return_before(store: Store, node: str | None, at: float) -> Absence | None:
    """Return the absence from which a node had come back just before a time, unless a node has left since."""
    absences = read_absences(store)
    own = (absence for absence in absences if absence.node == node)
    ended = next(
        (absence for absence in own if -ROUNDING_S <= at - coalesce(absence.rejoined, inf) <= FAILBACK_S), None
    )
    if ended and any(coalesce(ended.rejoined, inf) < other.left <= at + ROUNDING_S for other in absences):
        return None
    return ended


def was_changed_manually(store: Store, at: float) -> bool:
    """Return whether somebody changed the configuration just before a move began."""
    return has_time_between(list_manual_change_times(store), at - REACTION_S, at + ROUNDING_S)


def was_asked_for(store: Store, node: str, since: float, until: float) -> bool:
    """Return whether a manual change came with a move away from a node, or whether that node left the cluster."""
    if was_changed_manually(store, since):
        return True
    departures = (absence.left for absence in read_absences(store) if absence.node == node)
    return any(since - ROUNDING_S <= left <= until + FAILBACK_S for left in departures)


class _Judge:
    """Finds the reason that the outage of one resource has by itself."""

    def __init__(self, store: Store, outages: Sequence[Outage]) -> None:
        self._store = store
        self._spans = list_operation_spans(store) if outages else []
        self._starts = group_rows((span for span in self._spans if span.task in STARTING_TASKS), "name", "task")

    def find_pending_start(self, outage: Outage) -> str | None:
        """Return the node on which the last start or promotion of an open outage has no result."""
        if outage.ended is not None or outage.is_removed:
            return None
        last = self._list_starts(outage, inf)[-1:]
        return last[0].node if last and last[0].ended is None else None

    def find_reason(self, outage: Outage, previous: Outage | None) -> OutageReason:
        """Return the reason of an outage.  `previous` is the outage that the resource had before."""
        if outage.cause == "removed":
            return "stop"
        if outage.cause != "stopped":
            return "fencing" if outage.sign == "fencing" else "failure"
        starts = self._list_starts(outage, min(coalesce(outage.ended, inf), outage.began + MOVE_S))
        if any(start.outcome == "failed" for start in starts):
            return "failure"
        if not self._is_move(outage):
            return "stop"
        return "failback" if previous and self._is_failback(outage, previous) else "move"

    def _list_starts(self, outage: Outage, until: float) -> Sequence[OperationSpan]:
        starts = self._starts[outage.resource, "promote" if outage.role == "promoted" else "start"]
        first = bisect_left(starts, outage.began, key=attrgetter("last"))
        return starts[first : bisect_right(starts, until, key=attrgetter("last"))]

    def _is_move(self, outage: Outage) -> bool:
        """Return whether the cluster went on from the stop to a start on another node, without waiting for anyone."""
        if outage.destination in (None, outage.source):
            return False
        stopped = coalesce(outage.stopped, outage.began)
        if outage.requested is None:  # the log has only results, so the gap includes the start itself
            return bool(coalesce(outage.ended, stopped) - stopped <= MOVE_S)
        return bool(outage.requested - stopped - self._busy_time.measure(stopped, outage.requested) <= MAX_MOVE_IDLE_S)

    def _is_failback(self, move: Outage, previous: Outage) -> bool:
        """Return whether a move only reverses the previous outage because the former node is back."""
        if (previous.source, previous.target) != (move.destination, move.source):
            return False
        began = move.began
        if find_return_before(self._store, move.destination, began) is None:
            return False
        return not was_asked_for(self._store, move.source, began, coalesce(move.ended, began))

    @cached_property
    def _busy_time(self) -> _BusyTime:
        return _BusyTime((span.first, span.last) for span in self._spans)


class _BusyTime:
    """The periods in which at least one operation was running."""

    def __init__(self, periods: Iterable[tuple[float, float]]) -> None:
        self._ends, self._lengths, self._totals = [-inf], [0.0], [0.0]
        for began, ended in sorted(periods):
            if (length := ended - max(began, self._ends[-1])) > 0:
                self._ends.append(ended)
                self._lengths.append(length)
                self._totals.append(self._totals[-1] + length)

    def measure(self, since: float, until: float) -> float:
        """Return for how many seconds of a time range an operation was running."""
        return self._sum_until(until) - self._sum_until(since)

    def _sum_until(self, at: float) -> float:
        place = bisect_left(self._ends, at)
        if place == len(self._ends):
            return self._totals[-1]
        return self._totals[place] - min(self._lengths[place], self._ends[place] - at)


def _share_with_group(outage: Outage, group: Sequence[Outage]) -> Outage:
    """Return a clean stop with the reason of the members of its group that went down together with it."""
    if outage.cause != "stopped":
        return outage
    first = bisect_left(group, outage.began - MOVE_S, key=attrgetter("began"))
    last = bisect_right(group, outage.began + MOVE_S, key=attrgetter("began"))
    together = [member for member in group[first:last] if member.covers(outage.began) or outage.covers(member.began)]
    if outage.ended is not None:
        reason = choose_reason([*together, outage])
        is_restarted_in_place = reason in MOVES and outage.target == outage.source
        return outage if is_restarted_in_place else outage._replace(reason=reason)
    # A member that stays down has no part in a move or recovery that the others have completed.
    unfinished = [outage, *(member for member in together if member.ended is None)]
    starting_on = next((member.starting_on for member in unfinished if member.starting_on), None)
    return outage._replace(reason=choose_reason(unfinished), starting_on=starting_on)


def find_long_failbacks(store: Store) -> Iterator[list[Outage]]:
    """Yield the outages of each completed failback that took long.  The members of a group come together."""
    failbacks = (row for row in list_outages(store) if row.form == "primitive" and row.reason == "failback")
    for rows in group_by_service(failbacks):
        ends = [row.ended for row in map(date_by_request, rows) if row.ended is not None and row.is_end_seen]
        if len(ends) == len(rows) and max(ends) - date_by_request(rows[0]).began >= MIN_FAILBACK_OUTAGE_S:
            yield rows


def map_colocation_stops(store: Store, outages: Sequence[Outage]) -> dict[Outage, str]:
    """Return each such outage with the resource on which its own resource depends."""
    plans = TimeIndex(
        make_row(id=event.id, node=strip_instance(event.fields["rsc"]), ts=event.ts, reason=reason)
        for event in store.events("resource.stop_planned")
        if event.ts is not None and (reason := event.fields.get("reason", "")).startswith(COLOCATION)
    )
    found = {}
    for outage in outages:
        requested = date_by_request(outage).began
        plan = plans.first(outage.resource, requested - REACTION_S, requested + SAME_MOMENT_S)
        if plan and outage.cause == "stopped":
            found[outage] = strip_instance(plan.reason.removeprefix(COLOCATION))
    return found


def map_timeout_outages(store: Store, outages: Sequence[Outage]) -> dict[Outage, int]:
    """Return the stops in such a shutdown and the moves straight back, each with the event of the timeout.

    The outages must be in order of time.
    """
    starts = (start for start in list_failed_starts(store) if start.kind is FailureKind.UNIT_TIMED_OUT)
    timeouts = TimeIndex(make_row(id=start.event, node=start.node, ts=start.at) for start in starts)
    found: dict[Outage, int] = {}
    previous: dict[tuple[str, str], Outage] = {}
    for row in outages:
        before = previous.get((row.resource, row.role))
        previous[row.resource, row.role] = row
        if row.cause != "stopped" or row.source is None:
            continue
        if (event := _find_timeout(store, timeouts, row.source, row.began)) is not None:
            found[row] = event
        elif before is not None and before in found and _is_move_back(store, row, before):
            found[row] = found[before]
    return found


def _find_timeout(store: Store, timeouts: TimeIndex, node: str, at: float) -> int | None:
    """Return the event of the timeout that began the shutdown in which a node was at a time."""
    run = find_shutdown(store, node, at + ROUNDING_S, ROUNDING_S)
    if run is None or run.stopping is None:
        return None
    near = timeouts.between([node], run.stopping - SAME_MOMENT_S, run.stopping + ROUNDING_S)
    return int(near[0].id) if near else None


def _is_move_back(store: Store, move: Outage, before: Outage) -> bool:
    """Return whether the cluster itself soon moved a service back to the node that it had left."""
    if before.ended is None or move.destination != before.source:
        return False
    return move.began - before.ended <= FAILBACK_S and not was_changed_manually(store, move.began)
