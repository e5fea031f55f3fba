"""Decide which startups and shutdowns went well, and choose one to compare a failed one with."""

from collections.abc import Callable, Collection, Iterator
from itertools import chain, islice

from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.state.resources.operations import select_operations
from pcmklog.state.sequences.daemon_run import OF_CHILDREN, DaemonRunRow, read_runs
from pcmklog.state.sequences.record import FIRST_STARTS_S, SLACK_S, SequenceRecord, list_sequences
from pcmklog.state.sequences.start_failure import COROSYNC
from pcmklog.store import Store, once

MAX_COMPARED = 5
SETTLED_S = 3.0  # for which the daemons of a good startup outlive it
SURVIVED_S = 10.0  # a run that lasts longer has survived the errors of its startup
FAILED_CHANGES = """
stage = 'result' and task in ('start', 'stop', 'promote', 'demote') and result not in ('ok', 'cancelled', 'pending')
"""


def has_faults(store: Store, sequence: SequenceRecord) -> bool:
    """Return whether a sequence differs from its model, or a daemon or a resource failed in it.

    A node may have joined although one of its daemons kept failing.
    """
    if sequence.deviations or sequence.failures:
        return True
    until = min(sequence.latest, sequence.ended + (FIRST_STARTS_S if sequence.kind == "startup" else SLACK_S))
    if _index_failed_operations(store).has(sequence.node, sequence.began - SLACK_S, until):
        return True
    return sequence.kind == "startup" and not _have_daemons_lasted(store, sequence)


def is_good(store: Store, sequence: SequenceRecord) -> bool:
    """Return whether a startup or shutdown was completed without a fault."""
    return sequence.outcome == "complete" and not has_faults(store, sequence)


def find_last_good(
    store: Store,
    sequence: SequenceRecord,
    peers: Collection[str] | None = None,
    without: Collection[int] = (),
    is_alike: Callable[[SequenceRecord], bool] | None = None,
) -> SequenceRecord | None:
    """Return a good sequence of the same kind to compare with, of its own node or of one of `peers` (default: any).

    That is the last one of its node before it, or else the nearest one in time.  One that has Pacemaker and all the
    layers of `sequence` comes first.  If there is no good one, one will do that went well until its log ended.
    `without` are the ids of the sequences that findings show to be faulty.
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
        and other.id not in without
        and other.kind == sequence.kind
        and other.outcome in ("complete", "cut off")
        and (other.stack == "remote") == (sequence.stack == "remote")
        and (peers is None or other.node == sequence.node or other.node in peers)
    )
    good = (other for other in sorted(others, key=rank) if not has_faults(store, other))
    first = next(good, None)
    return next(filter(is_alike, chain([first], islice(good, MAX_COMPARED))), first) if first and is_alike else first


@once
def list_good_sequences(store: Store) -> list[SequenceRecord]:
    """Return the good startups and shutdowns, and the first seconds of each Corosync that then ran alone."""
    good = [sequence for sequence in list_sequences(store) if is_good(store, sequence)]
    for startup in list_sequences(store):
        run = _map_runs(store).get(startup.messaging)
        is_alone = startup.kind == "startup" and not startup.has_pacemaker
        if is_alone and run and run.how == "stopped" and (run.last or 0.0) - startup.began > SURVIVED_S:
            good.append(startup._replace(ended=startup.began + SETTLED_S))
    return good


def _have_daemons_lasted(store: Store, startup: SequenceRecord) -> bool:
    parent = _map_runs(store).get(startup.mcp or startup.messaging)
    if parent is not None and parent.how == "failed":
        return False
    return not index_daemon_ends(store).has(startup.node, startup.began, min(startup.ended + SETTLED_S, startup.latest))


@once
def _map_runs(store: Store) -> dict[int | None, DaemonRunRow]:
    return {run.id: run for run in read_runs(store)}


@once
def _index_failed_operations(store: Store) -> TimeIndex:
    failed = (row for row in select_operations(store, FAILED_CHANGES) if not row.ok)
    return TimeIndex(make_row(id=row.event, node=row.node, ts=row.ts) for row in failed)


@once
def index_daemon_ends(store: Store) -> TimeIndex:
    """Return the reports, by a parent or by systemd, that a daemon has ended."""
    return TimeIndex(store.events(*OF_CHILDREN, "unit.main_exited"))


def list_good_corosync_starts(store: Store, node: str) -> Iterator[tuple[str, float, float]]:
    """Yield the node, the begin and the time of readiness of each start of Corosync that had its address at once."""
    down = TimeIndex(store.events("totem.interface_down", node=node))
    for startup in list_sequences(store):
        run = _map_runs(store).get(startup.messaging)
        if (startup.node, startup.kind) != (node, "startup") or run is None or run.began is None or run.ready is None:
            continue
        has_failed = any(failure.name == COROSYNC for failure in startup.failures)
        if not has_failed and not down.has(node, run.began, run.ready):
            yield node, run.began, run.ready
