"""Decide which startups and shutdowns (sequences) went well, and choose those to compare a failed one with.

A sequence is good if it was completed without a fault (`is_good`).  Three uses need only a part of a sequence, and
therefore accept more:

- `choose_comparisons` compares steps.  It accepts a sequence whose log ends early, but after more steps.
- `list_good_sequences` supplies the messages that are usual.  It accepts a start of Corosync without Pacemaker.
- `list_good_corosync_starts` is about the network at startup.  It ignores what happened to Pacemaker.
"""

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
EARLIER_ON_NODE, ON_PEER, LATER_ON_NODE = range(3)  # where a comparison comes from, the best first
GOOD_STARTUP_S = 3.0  # the daemons must keep running for this long after a startup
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
    """The sequences that a report shows next to a faulty one.

    `good` has the best comparison first, and then the node's next good sequence.  Only if none went well, `fallback` is
    one that got further.  `attempts` are the node's other failed starts just before and after.
    """

    good: Sequence[SequenceRecord]
    fallback: SequenceRecord | None
    attempts: Sequence[SequenceRecord]


def choose_comparisons(
    store: Store,
    sequence: SequenceRecord,
    faulty_ids: Collection[int] = (),
    peers: Collection[str] | None = None,
    is_preferred: Callable[[SequenceRecord], bool] | None = None,
) -> Comparisons:
    """Return the sequences to compare a sequence with.  They are from its node or from `peers` (default: any node).

    `faulty_ids` are the sequences that findings show to be faulty.  The best comparison is the first good sequence in
    the order of `_Rank`, unless `is_preferred` accepts another of the first `MAX_COMPARED`.
    """
    others = [other for other in list_sequences(store) if _is_comparable(other, sequence, peers)]
    ranked = sorted(others, key=lambda other: _rank_comparison(other, sequence))

    def has_gone_well(other: SequenceRecord) -> bool:
        is_far_enough = other.outcome == "complete" or (other.outcome == "cut off" and _has_more_steps(other, sequence))
        return is_far_enough and other.id not in faulty_ids and not has_faults(store, other)

    of_node = [other for other in others if other.node == sequence.node]
    attempts = _list_attempts(sequence, of_node)
    candidates = [*islice(filter(has_gone_well, ranked), MAX_COMPARED)]
    if not candidates:
        further = (other for other in ranked if other not in attempts and _got_further(other, sequence, faulty_ids))
        return Comparisons((), next(further, None), attempts)
    best = next(filter(is_preferred, candidates), candidates[0]) if is_preferred else candidates[0]
    later = (other for other in of_node if other.began > sequence.began and _covers_layers(other, sequence))
    following = next(filter(has_gone_well, later), best)
    return Comparisons([best] if following == best else [best, following], None, attempts)


def _is_comparable(other: SequenceRecord, sequence: SequenceRecord, peers: Collection[str] | None) -> bool:
    is_in_cluster = peers is None or other.node == sequence.node or other.node in peers
    runs_same_daemons = (other.stack == "remote") == (sequence.stack == "remote")
    return other.id != sequence.id and other.kind == sequence.kind and runs_same_daemons and is_in_cluster


def _covers_layers(other: SequenceRecord, sequence: SequenceRecord) -> bool:
    """Return whether `other` has all layers of a sequence.  They are a text: "messaging+pacemaker" has "pacemaker"."""
    return sequence.layers in other.layers


class _Rank(NamedTuple):
    """What makes a sequence a worse comparison, the most important first.  The lowest rank is the best."""

    is_incomplete: bool
    lacks_layer: bool
    origin: int  # `EARLIER_ON_NODE`, `ON_PEER` or `LATER_ON_NODE`
    distance_s: float


def _rank_comparison(other: SequenceRecord, sequence: SequenceRecord) -> _Rank:
    origin = ON_PEER
    if other.node == sequence.node:
        origin = EARLIER_ON_NODE if other.began < sequence.began else LATER_ON_NODE
    return _Rank(
        is_incomplete=other.outcome != "complete",
        lacks_layer=not (other.has_pacemaker and _covers_layers(other, sequence)),
        origin=origin,
        distance_s=abs(other.began - sequence.began),
    )


def _got_further(other: SequenceRecord, sequence: SequenceRecord, faulty_ids: Collection[int]) -> bool:
    """Return whether `other` did better than a sequence.  If both were completed, no finding may be about `other`."""
    if other.outcome == "complete" and (other.id not in faulty_ids or sequence.outcome != "complete"):
        return True
    return sequence.outcome != "complete" and _has_more_steps(other, sequence)


def _has_more_steps(other: SequenceRecord, sequence: SequenceRecord) -> bool:
    return len({step.step for step in other.steps}) > len({step.step for step in sequence.steps})


def _list_attempts(sequence: SequenceRecord, of_node: Sequence[SequenceRecord]) -> list[SequenceRecord]:
    """Return the failed startups that directly precede and follow a failed one, given the others of its node."""
    if sequence.kind != "startup" or sequence.outcome not in BAD_OUTCOMES:
        return []
    earlier = [other for other in reversed(of_node) if other.began <= sequence.began]
    later = [other for other in of_node if other.began > sequence.began]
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
    """Yield the node, the start time and the ready time of each start of Corosync whose interface was up at once."""
    down = TimeIndex(store.events("totem.interface_down", node=node))
    for startup in list_sequences(store):
        run = map_runs(store).get(startup.messaging)
        if (startup.node, startup.kind) != (node, "startup") or run is None or run.began is None or run.ready is None:
            continue
        has_failed = any(failure.name == COROSYNC for failure in startup.failures)
        if not has_failed and not down.has(node, run.began, run.ready):
            yield node, run.began, run.ready
