"""Decide which startups and shutdowns went well, and choose one to compare a failed one with."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from itertools import chain, islice

from pcmklog.database.near import TimeIndex
from pcmklog.state.resources.operations import select_operations
from pcmklog.state.sequences.daemon_run import OF_CHILDREN, read_runs
from pcmklog.state.sequences.record import FIRST_STARTS_S, SLACK_S, SequenceRecord, list_sequences
from pcmklog.store import Store, once

MAX_COMPARED = 5
SETTLED_S = 3.0  # for which the daemons of a good startup outlive it
SURVIVED_S = 10.0  # a run that lasts longer has survived the errors of its startup
FAILED_CHANGES = """
stage = 'result' and task in ('start', 'stop', 'promote', 'demote') and result not in ('ok', 'cancelled', 'pending')
"""


def has_faults(store: Store, sequence: SequenceRecord) -> bool:
    """Return whether a sequence differs from its model, or a start or stop of a resource failed in it."""
    until = min(sequence.latest, sequence.ended + (FIRST_STARTS_S if sequence.kind == "startup" else SLACK_S))
    failures = _list_failure_times(store).get(sequence.node, ())
    return sequence.id in _find_deviating(store) or any(sequence.began - SLACK_S <= ts <= until for ts in failures)


def find_last_good(
    store: Store,
    sequence: SequenceRecord,
    peers: Collection[str] | None = None,
    without: Collection[str] = (),
    is_alike: Callable[[SequenceRecord], bool] | None = None,
) -> SequenceRecord | None:
    """Return a good sequence of the same kind to compare with, of its own node or of one of `peers` (default: any).

    That is the last one of its node before it, or else the nearest one in time.  One that has Pacemaker and all the
    layers of `sequence` comes first.  If there is no good one, one will do that went well until its log ended.
    `without` are the ids in the report, such as `s3`, of sequences that findings show to be faulty.
    Among the first few, one that `is_alike` is preferred.
    """

    def rank(other: SequenceRecord) -> tuple[bool, bool, bool, float]:
        is_whole = other.has_pacemaker and sequence.layers in other.layers
        is_own = other.node == sequence.node and other.began < sequence.began
        return other.outcome != "complete", not is_whole, not is_own, abs(other.began - sequence.began)

    others = (
        other
        for other in list_sequences(store)
        if other.id != sequence.id
        and f"s{other.id}" not in without
        and other.kind == sequence.kind
        and other.outcome in ("complete", "cut off")
        and (other.stack == "remote") == (sequence.stack == "remote")
        and (peers is None or other.node == sequence.node or other.node in peers)
    )
    good = (other for other in sorted(others, key=rank) if not has_faults(store, other))
    first = next(good, None)
    return next(filter(is_alike, chain([first], islice(good, MAX_COMPARED))), first) if first and is_alike else first


@once
def _find_deviating(store: Store) -> set[int]:
    return {row.sequence for row in store.table("deviation")}


@once
def _list_failure_times(store: Store) -> dict[str, list[float]]:
    times: dict[str, list[float]] = {}
    for row in select_operations(store, FAILED_CHANGES):
        if not row.ok:
            times.setdefault(row.node, []).append(row.ts)
    return times


@once
def list_good_sequences(store: Store) -> list[SequenceRecord]:
    """Return those that followed their model; a node may have joined although a daemon kept failing."""
    runs = {run.id: run for run in read_runs(store)}

    def has_lasted(row: SequenceRecord) -> bool:
        parent = runs.get(row.mcp or row.messaging or 0)
        is_lost = parent is not None and parent.how == "failed"
        return not (
            is_lost or index_daemon_ends(store).has(row.node, row.began, min(row.ended + SETTLED_S, row.latest))
        )

    complete = (row for row in list_sequences(store) if row.outcome == "complete" and not has_faults(store, row))
    good = [row for row in complete if row.kind == "shutdown" or has_lasted(row)]
    for row in (row for row in list_sequences(store) if row.kind == "startup" and not row.has_pacemaker):
        run = runs.get(row.messaging or 0)
        if run and run.how == "stopped" and (run.last or 0.0) - row.began > SURVIVED_S:
            good.append(row._replace(ended=row.began + SETTLED_S))  # a Corosync that ran alone
    return good


@once
def index_daemon_ends(store: Store) -> TimeIndex:
    """Return the reports, by a parent or by systemd, that a daemon has ended."""
    return TimeIndex(store.events(*OF_CHILDREN, "unit.main_exited"))


def list_good_startups(store: Store, node: str) -> Iterator[tuple[str, float, float]]:
    """Yield the starts of Corosync on a node that had their address at once."""
    down = [one.ts for one in store.events("totem.interface_down", node=node) if one.ts is not None]
    for run in store.table("life"):
        is_ready = (run.node, run.role) == (node, "messaging") and run.began is not None and run.ready is not None
        if is_ready and not any(run.began <= ts <= run.ready for ts in down):
            yield node, run.began, run.ready
