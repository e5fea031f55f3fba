"""Select the ends of daemons from the timeline, and group them into series and respawn loops, for the FRK rules.

An "end" is the exit or the death of one process.  In a respawn loop, a daemon ends and is restarted again and again,
either by its parent or by systemd.  A loop is one finding, so the rules for single ends skip the ends in a loop.
"""

from bisect import bisect
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from dataclasses import replace
from operator import attrgetter
from typing import NamedTuple, Protocol

from pcmklog.common.spans import split_runs
from pcmklog.common.windows import BURST_GAP_S, ROUNDING_S
from pcmklog.database.rows import group_rows
from pcmklog.model import Event, Finding
from pcmklog.parsers import daemons
from pcmklog.rules.engine.events import report_entry, select_entries
from pcmklog.state.disruptions import STABLE_CLUSTER_S, find_disruptions
from pcmklog.state.divergence.exits import find_daemon_by_unit
from pcmklog.state.nodes.daemon_ends import DaemonEnd, list_daemon_ends
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.store import Store, once
from pcmklog.timeline.entry import Entry

END_KINDS = ("daemon-killed", "daemon-exited", "daemon-failed", "daemon-vanished")
FATAL_STATUS = 100  # A daemon that exits with it is not respawned.
MIN_ENDS = 5  # in a loop; four may be an administrator's test of each daemon
MIN_RESTARTS = 3  # by systemd, in a loop
UNIT_RESTART_GAP_S = 180.0  # A start that runs into its timeout of 90 seconds still continues a loop.
GOOD_RUN_S = 60.0  # No loop continues across an orderly stop of a daemon that had run for this long.


class Dated(Protocol):
    """Anything that has a known time."""

    @property
    def ts(self) -> float:
        """The time on the cluster clock."""


class Restart(NamedTuple):
    """A message with which systemd restarts the unit of a daemon, or gives up."""

    ts: float
    event: Event


class RespawnLoop(NamedTuple):
    """A daemon that ended repeatedly.  `limits` are the lines with which its parent or systemd gave up."""

    node: str
    daemon: str
    first: float
    last: float
    entry: Entry | None
    ends: Sequence[DaemonEnd]
    limits: Sequence[int]
    restarts: Sequence[int] = ()  # by systemd


@once
def select_ends(store: Store) -> dict[DaemonEnd, Entry]:
    """Return each end that the timeline shows, with its timeline entry, in order of time."""
    entries = {(entry.proofs[0], entry.details.program): entry for entry in select_entries(store, *END_KINDS)}
    failed_starts = {entry.proofs[0]: entry for entry in select_entries(store, "start-failed")}
    return {
        end: entry
        for end in list_daemon_ends(store)
        if (entry := entries.get((end.events[0], end.daemon)) or failed_starts.get(end.events[0]))
    }


def select_single_ends(store: Store) -> list[DaemonEnd]:
    """Return the ends that belong neither to a shutdown nor to a respawn loop."""
    in_loops = {end for loop in find_loops(store) for end in loop.ends}
    return [end for end in select_ends(store) if not end.is_in_stop and end not in in_loops]


def report_ends(store: Store, ends: Sequence[DaemonEnd], title: str) -> Finding:
    """Return the finding of some ends on one node, with their processes and all lines about them."""
    first, last = ends[0], ends[-1]
    assertions = [end.assertion.id for end in ends if end.assertion]
    return replace(
        report_entry(select_ends(store)[first], title),
        at=first.ts,
        until=last.ts if last.ts > first.ts else None,
        evidence=tuple(dict.fromkeys((*assertions, *(event for end in ends for event in end.events)))),
        daemon=first.daemon,
        pid=first.pid,
        other_pids=tuple(end.pid for end in ends[1:] if end.pid is not None),
    )


def split_series[Item: Dated](
    store: Store,
    items: Iterable[Item],
    gap_s: float,
    key: Callable[[Item], Hashable],
    healthy_s: float = STABLE_CLUSTER_S,
) -> Iterator[list[Item]]:
    """Yield the series of items with the same key.  A longer gap or a recovery of the cluster ends a series."""
    by_key: dict[Hashable, list[Item]] = {}
    for item in sorted(items, key=attrgetter("ts")):
        by_key.setdefault(key(item), []).append(item)
    for similar in by_key.values():
        for series in _split_at_gaps(similar, gap_s):
            yield from find_disruptions(store).split_repeats(series, attrgetter("ts"), healthy_s)


def _split_at_gaps[Item: Dated](items: Iterable[Item], gap_s: float) -> list[list[Item]]:
    return split_runs(items, lambda last, item: item.ts - last.ts <= gap_s)


@once
def find_loops(store: Store) -> list[RespawnLoop]:
    """Return all respawn loops in order of time."""
    return sorted([*_list_loops_of_children(store), *_list_loops_of_units(store)], key=attrgetter("first"))


def _list_loops_of_children(store: Store) -> Iterator[RespawnLoop]:
    """Yield the loops in which pacemakerd or the Corosync plugin respawned a daemon."""
    entries = select_ends(store)
    limits = select_entries(store, "respawn-limit-reached")
    for (node, role), ends in group_rows(filter(_is_respawned, entries), "node", "role").items():
        for series in _split_at_gaps(ends, BURST_GAP_S):
            first, last = series[0].ts, series[-1].ts
            near = (limit for limit in limits if first - ROUNDING_S <= limit.ts <= last + BURST_GAP_S)
            reached = [limit for limit in near if (limit.node, daemons.get_role(limit.details.program)) == (node, role)]
            limits = [limit for limit in limits if limit not in reached]  # each belongs to only one loop
            if len(series) >= MIN_ENDS or reached:
                last = max((last, *(limit.ts for limit in reached)))
                yield RespawnLoop(node, series[-1].daemon, first, last, entries[series[0]], series, _cite(reached))
    # An excerpt can have the limit without the ends.
    for (node, daemon), reached in group_rows(limits, "node", "details.program").items():
        yield RespawnLoop(node, daemon, reached[0].ts, reached[-1].ts, reached[0], (), _cite(reached))


def _cite(entries: Iterable[Entry]) -> list[int]:
    return [proof for entry in entries for proof in entry.proofs if isinstance(proof, int)]


def _is_respawned(end: DaemonEnd) -> bool:
    is_failure = bool(end.reporters) and (end.is_kill or end.status not in (None, 0, FATAL_STATUS))
    return is_failure and not end.is_in_stop and end.role in (*daemons.PACEMAKER_CHILDREN, "mgmtd")


def _list_loops_of_units(store: Store) -> Iterator[RespawnLoop]:
    """Yield the loops in which systemd restarted a daemon's unit."""
    by_period: dict[tuple[str, str, int], list[Restart]] = {}
    for event in store.events("unit.restart_scheduled", "unit.start_limit_hit"):
        daemon = find_daemon_by_unit(event.fields.get("unit", ""))
        if daemon and event.node is not None and event.ts is not None:
            # The number of earlier orderly stops keeps the restarts before and after such a stop apart.
            period = bisect(_map_good_stops(store).get((event.node, daemon), ()), event.ts)
            by_period.setdefault((event.node, daemon, period), []).append(Restart(event.ts, event))
    for (node, daemon, _), messages in by_period.items():
        for series in _split_at_gaps(messages, UNIT_RESTART_GAP_S):
            if loop := _make_unit_loop(store, node, daemon, series):
                yield loop


def _make_unit_loop(store: Store, node: str, daemon: str, series: Sequence[Restart]) -> RespawnLoop | None:
    limits = [event.id for _, event in series if event.kind == "unit.start_limit_hit"]
    restarts = [event.id for _, event in series if event.kind == "unit.restart_scheduled"]
    needed_restarts = 1 if limits else MIN_RESTARTS  # if systemd gave up, fewer restarts prove the loop
    if len(restarts) < needed_restarts:
        return None
    first, last, entries = series[0].ts, series[-1].ts, select_ends(store)
    # The end before the first restart is a finding of its own.
    of_daemon = (end for end in entries if (end.node, end.role) == (node, daemons.get_role(daemon)) and end.is_kill)
    ends = [end for end in of_daemon if first <= end.ts <= last + BURST_GAP_S]
    last = max((last, *(end.ts for end in ends)))
    return RespawnLoop(node, daemon, first, last, entries[ends[0]] if ends else None, ends, limits, restarts)


@once
def _map_good_stops(store: Store) -> dict[tuple[str, str], list[float]]:
    """Return the times of the orderly stops that ended a run of at least GOOD_RUN_S, by node and daemon."""
    stops: dict[tuple[str, str], list[float]] = {}
    for run in read_runs(store):
        if run.how == "stopped" and run.began and run.ended and run.ended - run.began >= GOOD_RUN_S:
            stops.setdefault((run.node, run.daemon), []).append(run.ended)
    return {key: sorted(times) for key, times in stops.items()}
