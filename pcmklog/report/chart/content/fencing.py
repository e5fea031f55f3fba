"""The rows of the fencing operations that a node carried out, each from its request to its result."""

from collections.abc import Iterator, Mapping, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.model import Event
from pcmklog.report.chart.content.history import SpanIndex
from pcmklog.report.chart.content.tracks import Frame, Period, Track, label, stack_periods
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, Proof

ACTIONS = {"reboot": "Reboot", "off": "Power off", "on": "Unfence"}
REQUESTS = ("fencing-decided", "fencing-requested")
SUCCESSES = ("fenced", "fencing-confirmed")
MAX_ROWS = 3  # for operations that ran at the same time


class Attempt(NamedTuple):
    """An attempt to fence a node.  `last` is the entry of its result, or that of its request if it has no result.

    The `operation` has what no entry says, such as the action and the device of an attempt that failed.
    """

    target: str
    began: float
    last: Entry
    operation: FencingRow | None

    @property
    def device(self) -> str:
        """The fence device, if the logs identify it."""
        logged = self.operation.device if self.operation else None
        return self.last.details.device or logged or ""


def is_fencing_result(entry: Entry) -> bool:
    """Return whether an entry ends an attempt.  If two nodes fence each other, only their ends may show that."""
    return entry.is_fencing or entry.kind == "fencing-failed"


def select_attempts(store: Store, frame: Frame) -> list[Attempt]:
    """Return the attempts to fence in a time range."""
    return _index_attempts(store).select(None, frame)


@once
def _index_attempts(store: Store) -> SpanIndex[Attempt]:
    return SpanIndex(_pair_entries(store), lambda attempt: (None, attempt.began, attempt.last.ts))


def _pair_entries(store: Store) -> Iterator[Attempt]:
    """Yield an attempt for each result, and for each request that has none."""
    operations: dict[tuple[str, Proof], FencingRow] = {
        (row.target, event): row for row in read_fencings(store) for event in (row.wanted_event, *row.events)
    }
    results = [
        (entry, _find_operation(operations, entry.node or "", entry))
        for entry in read_timeline(store)
        if is_fencing_result(entry)
    ]
    answered = {operation.id for _, operation in results if operation}
    requests: dict[int, Entry] = {}
    for entry in (entry for entry in read_timeline(store) if entry.kind in REQUESTS):
        operation = _find_operation(operations, entry.details.peer, entry)
        if operation and (operation.id in answered or operation.ended is not None):
            requests[operation.id] = entry
        else:
            yield Attempt(entry.details.peer, entry.ts, entry, operation)
    for entry, operation in results:
        began = entry.ts
        if operation and operation.id in requests:
            began = requests[operation.id].ts
        elif operation:  # the request is not logged, but the progress of the operation may be
            began = coalesce(operation.wanted, operation.tried, began)
        yield Attempt(entry.node or "", min(began, entry.ts), entry, operation)


def _find_operation(operations: Mapping[tuple[str, Proof], FencingRow], target: str, entry: Entry) -> FencingRow | None:
    return next((operations[target, proof] for proof in entry.proofs if (target, proof) in operations), None)


def find_actor(store: Store, attempt: Attempt) -> str:
    """Return the node in whose lane an attempt is drawn."""
    last, operation = attempt.last, attempt.operation
    names: list[str | None] = [last.details.peer if is_fencing_result(last) else None]
    if operation:
        names += [operation.executor, operation.origin]
    nodes = {node.name for node in store.table("node")}
    if actor := next((name for name in names if name in nodes), None):
        return actor
    event = _load_requests(store).get(operation.wanted_event) if operation else None
    return event.node if event and event.node else attempt.target


@once
def _load_requests(store: Store) -> Mapping[int, Event]:
    """Return the events that asked for a fencing operation, by their ids."""
    return store.known({row.wanted_event for row in read_fencings(store)})


def build_fencing_tracks(node: str, attempts: Sequence[Attempt], frame: Frame) -> Iterator[Track]:
    """Yield the row of some attempts, and further rows if they overlap, so that none hides the result of another."""
    rows: list[list[Attempt]] = [[] for _ in range(MAX_ROWS)]
    for attempt in sorted(attempts, key=lambda attempt: attempt.last.ts):
        ends = [row[-1].last.ts if row else -inf for row in rows]
        free = next((place for place, end in enumerate(ends) if end <= attempt.began), ends.index(min(ends)))
        rows[free].append(attempt._replace(began=max(attempt.began, ends[free])))
    for row in filter(None, rows):
        devices = {attempt.device for attempt in row}
        periods = stack_periods(frame, (_draw_attempt(node, attempt) for attempt in row))
        targets = tuple(attempt.target for attempt in row)
        yield Track("fencing", ["Fencing"], periods, targets, devices.pop() if len(devices) == 1 else "")


def _draw_attempt(node: str, attempt: Attempt) -> Period:
    target, began, last, operation = attempt
    period = Period("operation", began, last.ts, (), last.proofs[0], node)
    if last.kind == "fenced":
        action = ACTIONS.get(operation.action or "", "Fence") if operation else "Fence"
        return period._replace(labels=label(f"{action} `<target>`", action, target=target))
    if last.kind == "host-down":
        return period._replace(labels=label("`<target>` went down while it was being fenced", "Fence", target=target))
    if last.kind == "fencing-confirmed":
        return period._replace(labels=label("`<target>` was confirmed to be off", "Confirmed", target=target))
    if last.kind == "fencing-failed":
        return period._replace(kind="fault", labels=label("Fencing `<target>` failed", "Failed", target=target))
    if operation and operation.outcome == "not tried":
        labels = label("Fencing `<target>` was needed, but not tried", "Not tried", target=target)
    else:
        labels = label("Fencing `<target>` was requested, without a result", "No result", target=target)
    return period._replace(kind="event", labels=labels, is_fault=True)
