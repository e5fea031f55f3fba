"""Look up the startups and shutdowns of the table `sequence`: their neighbours, and a good one to compare with."""

from __future__ import annotations

from collections.abc import Callable, Collection
from itertools import chain, islice, zip_longest
from math import inf
from typing import Literal, NamedTuple

from pcmklog.database.rows import group_rows, sort_rows
from pcmklog.state.resources.operations import select_operations
from pcmklog.store import Store, once

MAX_COMPARED = 5
SLACK_S = 1.0  # timestamps of whole seconds
FIRST_STARTS_S = 180.0  # after a node has joined, in which a start of a resource is still part of its startup
FAILED_CHANGES = """
stage = 'result' and task in ('start', 'stop', 'promote', 'demote') and result not in ('ok', 'cancelled', 'pending')
"""


class SequenceRow(NamedTuple):
    """A row of the table `sequence`, with the time that its neighbours on the node leave to it.

    The sequence before it ended at `earliest`, and the next one began at `latest`.
    """

    id: int
    node: str
    kind: Literal["startup", "shutdown"]
    stack: str
    began: float
    ended: float
    outcome: str
    layers: str
    version: str | None
    messaging: int | None
    mcp: int | None
    earliest: float = -inf
    latest: float = inf

    @property
    def has_pacemaker(self) -> bool:
        """Whether Pacemaker was started or stopped in it."""
        return "pacemaker" in self.layers


@once
def list_sequences(store: Store) -> list[SequenceRow]:
    """Return the startups and shutdowns of all nodes in order of time."""
    found = []
    for own in group_rows(sort_rows(store.table("sequence"), "began", "id"), "node").values():
        for before, row, after in zip_longest([None, *own[:-1]], own, own[1:]):
            assert row is not None
            earliest = min(before.ended, row.began) if before else -inf
            found.append(SequenceRow._make((*row, earliest, after.began if after else inf)))
    return sorted(found, key=lambda one: (one.began, one.node, one.id))


def has_faults(store: Store, sequence: SequenceRow) -> bool:
    """Return whether a sequence differs from its model, or a start or stop of a resource failed in it."""
    until = min(sequence.latest, sequence.ended + (FIRST_STARTS_S if sequence.kind == "startup" else SLACK_S))
    failures = _list_failure_times(store).get(sequence.node, ())
    return sequence.id in _find_deviating(store) or any(sequence.began - SLACK_S <= ts <= until for ts in failures)


def find_last_good(
    store: Store,
    sequence: SequenceRow,
    peers: Collection[str] | None = None,
    without: Collection[str] = (),
    is_alike: Callable[[SequenceRow], bool] | None = None,
) -> SequenceRow | None:
    """Return a good sequence of the same kind to compare with, of its own node or of one of `peers` (default: any).

    That is the last one of its node before it, or else the nearest one in time.  One that has Pacemaker and all the
    layers of `sequence` comes first.  If there is no good one, one will do that went well until its log ended.
    `without` are the ids in the report, such as `s3`, of sequences that findings show to be faulty.
    Among the first few, one that `is_alike` is preferred.
    """

    def rank(other: SequenceRow) -> tuple[bool, bool, bool, float]:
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
