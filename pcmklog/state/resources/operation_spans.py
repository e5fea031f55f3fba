"""Pair the request for each operation of a resource with its result."""

from collections.abc import Iterable, Iterator, Mapping
from math import inf
from operator import attrgetter

from pcmklog.common.windows import ROUNDING_S, SAME_RESULT_S
from pcmklog.state.resources.operations import NO_EVENT, ResourceOperation
from pcmklog.state.resources.witnesses import read_witnesses
from pcmklog.state.spans import OperationSpan, Outcome
from pcmklog.store import Store, once

EXPECTED_RESULTS = {"probe": ("not running", "promoted"), "monitor": ("promoted",)}
"""The results other than `ok` that are no failure, by the task."""


@once
def list_operation_spans(store: Store) -> list[OperationSpan]:
    """Return the operations of all resources, in the order of their last logged time."""
    return sorted(pair_requests(read_witnesses(store).operations), key=attrgetter("last"))


def pair_requests(rows: Iterable[ResourceOperation]) -> Iterator[OperationSpan]:
    """Yield the operations.  A request whose result is not logged has no end.

    A recurring monitor counts only if it failed.  It has no start time, because its request may be much older.
    """
    requests: dict[tuple[str, str, str], ResourceOperation] = {}
    answered: dict[tuple[str, str, str], float] = {}
    unrequested: dict[tuple[str, str, str], float] = {}  # results that their request may still follow
    for row in rows:
        key = row.resource, row.task, row.node
        if row.result == "pending":
            continue
        if row.stage == "request":
            earlier = requests.get(key)
            # The DC and the node both log it.
            if row.task == "monitor" or (earlier and row.ts - earlier.ts <= SAME_RESULT_S):
                continue
            if row.ts - unrequested.pop(key, -inf) <= ROUNDING_S:
                continue
            if earlier and earlier.observer == row.observer and _lacks_result(earlier, answered):
                yield _make_unfinished(earlier)
            requests[key] = row
        elif row.task != "monitor" or _judge_result(row) == "failed":
            request, answered[key] = requests.pop(key, None), row.ts
            unrequested[key] = -inf if request else row.ts
            yield OperationSpan(
                "resource", *key, request.ts if request else None, row.ts, _judge_result(row), _cite(row)
            )
    yield from (_make_unfinished(request) for request in requests.values() if _lacks_result(request, answered))


def _lacks_result(request: ResourceOperation, answered: Mapping[tuple[str, str, str], float]) -> bool:
    """Return whether no result came just before a request: with whole seconds, the two may be sorted wrongly."""
    return request.ts - answered.get((request.resource, request.task, request.node), -inf) > ROUNDING_S


def _make_unfinished(request: ResourceOperation) -> OperationSpan:
    return OperationSpan(
        "resource", request.resource, request.task, request.node, request.ts, None, None, _cite(request)
    )


def _judge_result(row: ResourceOperation) -> Outcome | None:
    if row.result is None:
        return None
    if row.result == "cancelled":
        return "cancelled"
    return "ok" if row.ok or row.result in EXPECTED_RESULTS.get(row.task, ()) else "failed"


def _cite(row: ResourceOperation) -> int | None:
    return None if row.event == NO_EVENT else row.event
