"""Decide which startups and shutdowns went well, and choose those to compare a failed one with."""

from collections.abc import Callable, Collection, Iterator, Sequence
from itertools import islice, pairwise
from typing import NamedTuple

from pcmklog.common.times import is_after
from pcmklog.common.windows import RETRY_GAP_S, ROUNDING_S, SURVIVAL_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import make_row
from pcmklog.state.resources.operations import select_operations
from pcmklog.state.sequences.daemon_run import OF_CHILDREN, map_runs
from pcmklog.state.sequences.record import BAD_OUTCOMES, FIRST_STARTS_S, SequenceRecord, list_sequences
from pcmklog.state.sequences.start_failure import COROSYNC
from pcmklog.store import Store, once

MAX_COMPARED = 5
GOOD_STARTUP_S = 3.0  # for which the daemons of a good startup outlive it
FAILED_CHANGES = """
stage = 'result' and task in ('start', 'stop', 'promote', 'demote') and result not in ('ok', 'cancelled', 'pending')
"""


def has_faults(store: Store, sequence: SequenceRecord) -> bool:
    """Return whether a sequence differs from its model, or a daemon or a resource failed in it.

    A node may have joined although one of its daemons kept failing.
    """
    if sequence.deviations or sequence.failures:
        return True
    until = min(sequence.latest, sequence.ended + (FIRST_STARTS_S if sequence.kind == "startup" else ROUNDING_S))
    if _index_failed_operations(store).has(sequence.node, sequence.began - ROUNDING_S, until):
        return True
    return sequence.kind == "startup" and not _have_daemons_lasted(store, sequence)


def is_good(store: Store, sequence: SequenceRecord) -> bool:
    """Return whether a startup or shutdown was completed without a fault."""
    return sequence.outcome == "complete" and not has_faults(store, sequence)


class Comparisons(NamedTuple):
    """The sequences that stand next to a faulty one.

    `good` has the best comparison first, and then the node's next good sequence.  Only if none went well, `fallback` is
    one that got further.  `attempts` are the node's other failed starts just before and after.
    """

    good: Sequence[SequenceRecord]
    fallback: SequenceRecord | None
    attempts: Sequence[SequenceRecord]


def choose_comparisons(
    store: Store,
    sequence: SequenceRecord,
    marked: Collection[int] = (),
    peers: Collection[str] | None = None,
    is_preferred: Callable[[SequenceRecord], bool] = bool,
) -> Comparisons:
    """Return the sequences to compare one with, of its own node or of one of `peers` (default: any).

    `marked` are the ids of the sequences that findings show to be faulty.  Among the first few good sequences, one
    that `is_preferred` is the best.
    """
    others = [other for other in list_sequences(store) if _is_comparable(other, sequence, peers)]
    ranked = sorted(others, key=lambda other: _rank_comparison(other, sequence))

    def has_gone_well(other: SequenceRecord) -> bool:
        is_far_enough = other.outcome == "complete" or (other.outcome == "cut off" and _has_more_steps(other, sequence))
        return is_far_enough and other.id not in marked and not has_faults(store, other)

    own = [other for other in others if other.node == sequence.node]
    attempts = _list_attempts(sequence, own)
    candidates = [*islice(filter(has_gone_well, ranked), MAX_COMPARED)]
    if not candidates:
        further = (other for other in ranked if other not in attempts and _got_further(other, sequence, marked))
        return Comparisons((), next(further, None), attempts)
    best = next(filter(is_preferred, candidates), candidates[0])
    later = (other for other in own if other.began > sequence.began and sequence.layers in other.layers)
    following = next(filter(has_gone_well, later), best)
    return Comparisons([best] if following == best else [best, following], None, attempts)


def _is_comparable(other: SequenceRecord, sequence: SequenceRecord, peers: Collection[str] | None) -> bool:
    is_in_cluster = peers is None or other.node == sequence.node or other.node in peers
    runs_same_daemons = (other.stack == "remote") == (sequence.stack == "remote")
    return other.id != sequence.id and other.kind == sequence.kind and runs_same_daemons and is_in_cluster


def _rank_comparison(other: SequenceRecord, sequence: SequenceRecord) -> tuple[bool, bool, bool, bool, float]:
    """Prefer a complete sequence with all layers: an earlier one of the same node, or else one of another node."""
    is_whole = other.has_pacemaker and sequence.layers in other.layers
    is_own = other.node == sequence.node
    is_own_earlier = is_own and other.began < sequence.began
    return other.outcome != "complete", not is_whole, not is_own_earlier, is_own, abs(other.began - sequence.began)


def _got_further(other: SequenceRecord, sequence: SequenceRecord, marked: Collection[int]) -> bool:
    if other.outcome == "complete" and (other.id not in marked or sequence.outcome != "complete"):
        return True
    return sequence.outcome != "complete" and _has_more_steps(other, sequence)


def _has_more_steps(other: SequenceRecord, sequence: SequenceRecord) -> bool:
    return len({step.step for step in other.steps}) > len({step.step for step in sequence.steps})


def _list_attempts(sequence: SequenceRecord, own: Sequence[SequenceRecord]) -> list[SequenceRecord]:
    """Return the failed startups that directly precede and follow a failed one, given the others of its node."""
    if sequence.kind != "startup" or sequence.outcome not in BAD_OUTCOMES:
        return []
    earlier = [other for other in reversed(own) if other.began <= sequence.began]
    later = [other for other in own if other.began > sequence.began]
    attempts = []
    for neighbours in (earlier, later):
        for nearer, other in pairwise([sequence, *neighbours]):
            if other.outcome not in BAD_OUTCOMES or abs(other.began - nearer.began) > RETRY_GAP_S:
                break
            attempts.append(other)
    return attempts


@once
def list_good_sequences(store: Store) -> list[SequenceRecord]:
    """Return the good startups and shutdowns, and the first seconds of each Corosync that then ran alone."""
    good = [sequence for sequence in list_sequences(store) if is_good(store, sequence)]
    for startup in list_sequences(store):
        run = map_runs(store).get(startup.messaging)
        is_alone = startup.kind == "startup" and not startup.has_pacemaker
        if is_alone and run and run.how == "stopped" and is_after(run.last, startup.began + SURVIVAL_S):
            good.append(startup._replace(ended=startup.began + GOOD_STARTUP_S))
    return good


def _have_daemons_lasted(store: Store, startup: SequenceRecord) -> bool:
    parent = map_runs(store).get(startup.mcp or startup.messaging)
    if parent is not None and parent.how == "failed":
        return False
    return not index_daemon_ends(store).has(
        startup.node, startup.began, min(startup.ended + GOOD_STARTUP_S, startup.latest)
    )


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
        run = map_runs(store).get(startup.messaging)
        if (startup.node, startup.kind) != (node, "startup") or run is None or run.began is None or run.ready is None:
            continue
        has_failed = any(failure.name == COROSYNC for failure in startup.failures)
        if not has_failed and not down.has(node, run.began, run.ready):
            yield node, run.began, run.ready
