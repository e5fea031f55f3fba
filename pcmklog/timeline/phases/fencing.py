"""The attempts to fence a node, each from the entry of its request to that of its result."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, Proof
from pcmklog.timeline.phases.lookup import list_nodes
from pcmklog.timeline.phases.model import Frame, Phase, SpanIndex

REQUESTS = ("fencing-decided", "fencing-requested")
SUCCESSES = ("fenced", "fencing-confirmed")
KINDS_BY_ACTION = {"reboot": "fence-reboot", "off": "fence-off", "on": "fence-on"}
KINDS_BY_RESULT = {"host-down": "fence-race", "fencing-confirmed": "fence-confirmed", "fencing-failed": "fence-failed"}


class Attempt(NamedTuple):
    """An attempt of the node `actor` to fence the node `target`.  The `device` is empty if no line identifies it."""

    target: str
    actor: str
    device: str
    phase: Phase


def is_fencing_result(entry: Entry) -> bool:
    """Return whether an entry ends an attempt.  If two nodes fence each other, only their ends may show that."""
    return entry.is_fencing or entry.kind == "fencing-failed"


def select_attempts(store: Store, frame: Frame) -> list[Attempt]:
    """Return the attempts to fence in a time range."""
    return _index_attempts(store).select(None, frame)


@once
def _index_attempts(store: Store) -> SpanIndex[Attempt]:
    return SpanIndex(_pair_entries(store), lambda attempt: (None, attempt.phase.began, attempt.phase.ended))


def _pair_entries(store: Store) -> Iterator[Attempt]:
    """Yield an attempt for each result, and for each request that has none."""
    operations = _map_operations(store)
    results = [
        (entry, _find_operation(operations, entry.node or "", entry))
        for entry in filter(is_fencing_result, read_timeline(store))
    ]
    answered = {operation.id for _, operation in results if operation}
    requested: dict[int, float] = {}
    for entry in (entry for entry in read_timeline(store) if entry.kind in REQUESTS):
        operation = _find_operation(operations, entry.details.peer, entry)
        if operation and (operation.id in answered or operation.ended is not None):
            requested[operation.id] = entry.ts
        else:
            yield _make_attempt(store, entry.details.peer, entry.ts, entry, operation)
    for entry, operation in results:
        began = entry.ts
        if operation:  # if the request is not logged, the progress of the operation may be
            began = coalesce(requested.get(operation.id), operation.wanted, operation.tried, began)
        yield _make_attempt(store, entry.node or "", min(began, entry.ts), entry, operation)


def _map_operations(store: Store) -> dict[tuple[str, Proof], FencingRow]:
    return {(row.target, event): row for row in read_fencings(store) for event in (row.wanted_event, *row.events)}


def _find_operation(operations: Mapping[tuple[str, Proof], FencingRow], target: str, entry: Entry) -> FencingRow | None:
    return next((operations[target, proof] for proof in entry.proofs if (target, proof) in operations), None)


def _make_attempt(store: Store, target: str, began: float, last: Entry, operation: FencingRow | None) -> Attempt:
    """Return an attempt whose `last` entry is that of its result, or else that of its request.

    The `operation` has what no entry says, such as the action and the device of an attempt that failed.
    """
    actor = _find_actor(store, last, operation) or target
    device = last.details.device or (operation.device if operation else None) or ""
    return Attempt(
        target, actor, device, Phase(_choose_kind(last, operation), began, last.ts, last.proofs[0], actor, target)
    )


def _choose_kind(last: Entry, operation: FencingRow | None) -> str:
    if last.kind == "fenced":
        return KINDS_BY_ACTION.get(operation.action or "", "fence") if operation else "fence"
    is_untried = operation is not None and operation.outcome == "not tried"
    return KINDS_BY_RESULT.get(last.kind, "fence-not-tried" if is_untried else "fence-without-result")


def _find_actor(store: Store, last: Entry, operation: FencingRow | None) -> str | None:
    """Return the node that carried out an attempt, or else the node that logged its request."""
    names: list[str | None] = [last.details.peer] if is_fencing_result(last) else []
    if operation:
        names += [operation.executor, operation.origin, _map_requesters(store).get(operation.wanted_event)]
    nodes = list_nodes(store)
    return next((name for name in names if name in nodes), None)


@once
def _map_requesters(store: Store) -> dict[int, str | None]:
    """Return the node of each event that asked for a fencing operation."""
    events = store.known({row.wanted_event for row in read_fencings(store)})
    return {number: event.node for number, event in events.items()}
