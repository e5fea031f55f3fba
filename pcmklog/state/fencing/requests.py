"""What fencers were asked to do and what came of it: the table `fencing`, one row for each request.

Pacemaker's fencer gives each operation an id, which all nodes log with the result; what has none (the scheduler's
decision, the device, CMAN's fenced) belongs to the operation on that target that is under way.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

from pcmklog.database.near import Near
from pcmklog.database.rows import record
from pcmklog.state.fencing.lines import lines
from pcmklog.state.fencing.startup import is_startup_fencing
from pcmklog.store import Row, Store, once

ASKED = (
    "fencing.wanted",
    "fencing.initiated",
    "fencing.requested",
    "fencing.asked_peer",
    "fencing.asked_by_cman",
    "fencing.forwarded",
    "fencing.planned",
    "fencing.scheduled",
    "fenced.fencing",
)
DONE = ("fencing.succeeded", "fenced.succeeded", "fencing.confirmed_by_hand", "fenced.overridden")
FAILED = (
    "fencing.failed",
    "fencing.all_failed",
    "fencing.gave_up",
    "fencing.not_initiated",
    "fencing.query_timed_out",
    "fencing.no_device",
    "fenced.failed",
    "fenced.needs_operator",
)
TOLD = (
    "fencing.device_result",
    "fencing.device_failed",
    "fencing.device_called",
    "fencing.peer_timed_out",
    "fenced.agent_result",
    "fencing.result",
    "fencing.cman_told",
)
READS = (*ASKED, *DONE, *FAILED, *TOLD, "fenced.started", "fencing.device_added", "dlm.fence_result",
         "ha.service_recovered", "ha.recovery_failed")  # fmt: skip
SOURCES = {kind: n for n, kinds in enumerate((DONE, FAILED, TOLD, ASKED)) for kind in kinds}

LONG = 180.0  # seconds of silence after which a new word is about a new request
TRAIL = 5.0  # seconds in which all nodes and daemons tell of one result
TRIED = (
    "fencing.wanted",
    "fencing.initiated",
    "fencing.requested",
    "fencing.asked_peer",
    "fencing.asked_by_cman",
    "fenced.fencing",
)
PLANS = ("fencing.scheduled", "fencing.planned")
DEVICE_RESULTS = ("fencing.device_result", "fencing.device_failed", "fencing.device_called", "fenced.agent_result")
BY_HAND = ("fencing.confirmed_by_hand", "fenced.overridden")
NOBODY = ("", "<no-one>", "<anyone>", "any device", "(any)", "a peer", "<anyone>:")


@dataclass
class Request:
    """A request and all that is said of it."""

    target: str
    rows: list[Row] = field(default_factory=list)
    operation: str = ""
    closed: float | None = None
    returned: float | None = None
    returned_event: int | None = None

    def of(self, kinds: tuple[str, ...]) -> list[Row]:
        """The rows of some kinds, in order of time."""
        return [row for row in self.rows if row.kind in kinds]

    @property
    def result(self) -> Row | None:
        """The row that dates the result: of a success the device's own, if it was the last that was asked.

        The fencer's notification waits for a new membership if the target was a member until then.
        """
        done = self.of(DONE)
        if not done:
            return next(iter(self.of(FAILED)), None)
        if done[0].kind not in BY_HAND:
            for row in reversed(self.rows[: self.rows.index(done[0])]):
                if row.kind == "fencing.device_result" and row.rc == "0" and row.ts is not None:
                    return row
                if row.kind in ("fencing.asked_peer", "fencing.device_result", "fencing.device_failed", *FAILED):
                    break
        return done[0]

    def take(self, row: Row) -> None:
        """Adds a row; a result closes the request."""
        self.rows.append(row)
        self.operation = self.operation or row.operation
        if row.kind in (*DONE, *FAILED):
            self.closed = row.ts

    def goes_on(self, row: Row) -> bool:
        """Whether a row without an id of its own is about this request."""
        last = self.rows[-1].ts
        if row.ts is None or last is None:
            return True
        if self.closed is None:
            return bool(row.ts - last < LONG)
        return (row.kind not in ASKED and bool(row.ts - last < TRAIL)) or row.kind == "fencing.gave_up"


def note_fencing(store: Store) -> None:
    """Fills `fencing`."""
    columns: dict[str, list[object]] = {}
    for number, request in enumerate(requests(store), 1):
        for name, value in {"id": number, **_row(store, request)}.items():
            columns.setdefault(name, []).append(value)
    store.insert("fencing", columns)


@once
def told(store: Store) -> tuple[Row, ...]:
    """What was logged about the fencing of nodes, in the order of time."""
    return tuple(row for row in lines(store, {*DONE, *FAILED}) if row.kind in SOURCES)


@once
def requests(store: Store) -> list[Request]:
    """The requests in order of time."""
    found: list[Request] = []
    by_target: dict[str, list[Request]] = {}
    for row in told(store):
        mine = by_target.setdefault(row.target, [])
        request = _mine(mine, row)
        if request is None:
            request = Request(row.target)
            mine.append(request)
            found.append(request)
        request.take(row)
    _come_back(store, found)
    return found


def _mine(known: list[Request], row: Row) -> Request | None:
    if not known:
        return None
    if row.operation:
        same = next((request for request in reversed(known) if request.operation == row.operation), None)
        free = known[-1] if not known[-1].operation and known[-1].goes_on(row) else None
        return same or free
    return known[-1] if known[-1].goes_on(row) else None


def _come_back(store: Store, found: list[Request]) -> None:
    """When the target was seen alive after its fencing."""
    signs = [(row.node, row.back, row.back_event) for row in store.table("departure")]
    signs += [(boot.node, boot.ts, boot.event) for boot in store.table("boot")]
    signs += [(one.node, one.began, one.began_event) for one in store.table("life") if one.role in ("messaging", "mcp")]
    seen = Near(record(id=place, node=node, ts=ts, event=event) for place, (node, ts, event) in enumerate(signs))
    for request in found:
        tried = request.of(TRIED)
        since = (tried[0] if tried else request.rows[0]).ts
        back = None if since is None else seen.after(request.target, since)
        if back is not None and request.of(DONE):
            request.returned, request.returned_event = back.ts, back.event


def _row(store: Store, request: Request) -> dict[str, object]:
    done, failed, tried = request.of(DONE), request.of(FAILED), request.of(TRIED)
    results, result = done or failed, request.result
    origin, client = _asker(request)
    ordered = sorted(request.rows, key=lambda row: (SOURCES[row.kind], row.id))
    return {
        "target": request.target,
        "action": next((row.action for row in request.rows if row.action in ("reboot", "off", "poweroff")), None),
        "operation": request.operation or None,
        "origin": origin,
        "client": client,
        "reason": next((row.reason for row in request.of(PLANS) if row.reason), None),
        "device": _name_device(request),
        "executor": _first(row.device for row in results if row.kind.startswith("fencing.")),
        "wanted": request.rows[0].ts,
        "wanted_event": request.rows[0].id,
        "tried": tried[0].ts if tried else None,
        "ended": result.ts if result else None,
        "outcome": _outcome(request),
        "said": None if done else _first(row.reason for row in failed),
        "returned": request.returned,
        "returned_event": request.returned_event,
        "events": [row.id for row in ordered],
        "notified": results[0].ts if results else None,
        "is_startup": is_startup_fencing(store, request.of(PLANS)),
    }


def _name_device(request: Request) -> str | None:
    """Levels are tried until one works, so a success is that of the last device."""
    last = request.of(DEVICE_RESULTS)[::-1] if request.of(DONE) else []
    return _first(row.device for row in (*last, *request.of(TOLD)))


def _outcome(request: Request) -> str:
    done = request.of(DONE)
    if done:
        return "confirmed" if {row.kind for row in done} <= set(BY_HAND) else "succeeded"
    if request.of(FAILED):
        return "failed"
    return "no result" if request.of(TRIED) else "not tried"


def _asker(request: Request) -> tuple[str | None, str | None]:
    """The node and the daemon that asked: the fencer that was asked first says so best, then the result."""
    for row in request.of(("fencing.wanted",)):
        return row.node, row.client
    for row in request.of(("fenced.fencing", "fencing.asked_by_cman")):
        return row.node, row.daemon
    for row in (*request.of((*DONE, *FAILED)), *request.of(TRIED)):
        client, _, node = str(row.client or "").partition("@")
        if node or row.origin:
            return (node.removesuffix(f".{row.operation}") or row.origin), (client if node else None)
        if client:
            return client.partition("[")[0], None
    return None, None


def _first(values: Iterable[str | None]) -> str | None:
    return next((value for value in values if value and value not in NOBODY), None)
