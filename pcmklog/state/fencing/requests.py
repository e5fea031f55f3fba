"""What fencers were asked to do and what came of it: the table `fencing`, one row for each request.

Pacemaker's fencer gives each operation an id, which all nodes log with the result; what has none (the scheduler's
decision, the device, CMAN's fenced) belongs to the operation on that target that is under way.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from pcmklog.common.windows import FENCING_RESULT_S, SAME_RESULT_S
from pcmklog.database.near import TimeIndex
from pcmklog.state.config.cluster_windows import find_fencing_result_s
from pcmklog.state.fencing.lines import FencingLine, read_fencing_lines
from pcmklog.state.fencing.startup import is_startup_fencing
from pcmklog.state.nodes.returns import STARTS, read_returns
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.store import Store, once

REQUEST_KINDS = (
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
SUCCESS_KINDS = ("fencing.succeeded", "fenced.succeeded", "fencing.confirmed_by_hand", "fenced.overridden")
FAILURE_KINDS = (
    "fencing.failed",
    "fencing.all_failed",
    "fencing.gave_up",
    "fencing.not_initiated",
    "fencing.query_timed_out",
    "fencing.no_device",
    "fenced.failed",
    "fenced.needs_operator",
)
PROGRESS_KINDS = (
    "fencing.device_result",
    "fencing.device_failed",
    "fencing.device_called",
    "fencing.peer_timed_out",
    "fenced.agent_result",
    "fencing.result",
    "fencing.cman_told",
)
FENCING_KINDS = (
    *REQUEST_KINDS, *SUCCESS_KINDS, *FAILURE_KINDS, *PROGRESS_KINDS, "fenced.started", "fencing.device_added",
    "dlm.fence_result", "ha.service_recovered", "ha.recovery_failed",
)  # fmt: skip
EVIDENCE_RANKS = {
    kind: n for n, kinds in enumerate((SUCCESS_KINDS, FAILURE_KINDS, PROGRESS_KINDS, REQUEST_KINDS)) for kind in kinds
}

INTERLEAVED_S = 0.1  # by which the lines of different files about one request can be out of order
ATTEMPT_KINDS = (
    "fencing.wanted",
    "fencing.initiated",
    "fencing.requested",
    "fencing.asked_peer",
    "fencing.asked_by_cman",
    "fenced.fencing",
)
PLAN_KINDS = ("fencing.scheduled", "fencing.planned")
DEVICE_KINDS = ("fencing.device_result", "fencing.device_failed", "fencing.device_called", "fenced.agent_result")
CONFIRMATION_KINDS = ("fencing.confirmed_by_hand", "fenced.overridden")
IDLE_ACTIONS = ("status", "monitor", "list", "metadata", "validate-all", "on")  # which switch nothing off
HUMAN = "a human"  # who did it, according to the fencer, if a person confirmed that the node is off
NOBODY = ("", "<no-one>", "<anyone>", "any device", "(any)", "a peer", "<anyone>:")

Outcome = Literal["succeeded", "confirmed", "failed", "no result", "not tried"]
DONE_OUTCOMES: tuple[Outcome, ...] = ("succeeded", "confirmed")


@dataclass
class Request:
    """A request to fence a node, with all lines about it."""

    target: str
    rows: list[FencingLine] = field(default_factory=list)
    operation: str = ""
    closed: float | None = None
    returned: float | None = None
    returned_event: int | None = None

    def select_lines(self, kinds: tuple[str, ...]) -> list[FencingLine]:
        """Return the lines of some kinds, in order of time."""
        return [row for row in self.rows if row.kind in kinds]

    @property
    def is_done(self) -> bool:
        """Whether the cluster takes the node as fenced: a device did it, or a person confirmed it."""
        return any(row.kind in SUCCESS_KINDS for row in self.rows)

    @property
    def outcome(self) -> Outcome:
        """What came of the request; it is `confirmed` if nothing but a person says that the node is off."""
        if done := self.select_lines(SUCCESS_KINDS):
            is_confirmed = all(row.kind in CONFIRMATION_KINDS or row.device == HUMAN for row in done)
            return "confirmed" if is_confirmed else "succeeded"
        if self.select_lines(FAILURE_KINDS):
            return "failed"
        return "no result" if self.select_lines(ATTEMPT_KINDS) else "not tried"

    @property
    def result(self) -> FencingLine | None:
        """The row that dates the result: of a success the device's own, if it was the last that was asked.

        The fencer's notification waits for a new membership if the target was a member until then.
        """
        done = self.select_lines(SUCCESS_KINDS)
        if not done:
            return next(iter(self.select_lines(FAILURE_KINDS)), None)
        if done[0].kind not in CONFIRMATION_KINDS:
            for row in reversed(self.rows[: self.rows.index(done[0])]):
                if row.kind == "fencing.device_result" and row.rc == "0" and row.ts is not None:
                    return row
                if row.kind in ("fencing.asked_peer", "fencing.device_result", "fencing.device_failed", *FAILURE_KINDS):
                    break
        return done[0]

    def add_line(self, row: FencingLine) -> None:
        """Add a line; a result closes the request."""
        self.rows.append(row)
        self.operation = self.operation or row.operation
        if row.kind in (*SUCCESS_KINDS, *FAILURE_KINDS):
            self.closed = row.ts

    def was_done_before(self, row: FencingLine) -> bool:
        """Return whether a line asks for a fencing long after this one succeeded, so that it cannot be about it."""
        if row.kind not in REQUEST_KINDS or row.ts is None or self.closed is None:
            return False
        return row.ts - self.closed >= FENCING_RESULT_S and self.is_done

    def is_continued_by(self, row: FencingLine, result_s: float) -> bool:
        """Return whether a line without an operation id is about this request, whose result can take `result_s`."""
        last = self.rows[-1].ts
        if row.ts is None or last is None:
            return True
        if self.closed is None:
            # A long timeout explains a late result, but does not make a later request the same one.
            return row.ts - last < (FENCING_RESULT_S if row.kind in REQUEST_KINDS else result_s)
        return (row.kind not in REQUEST_KINDS and row.ts - last < SAME_RESULT_S) or row.kind == "fencing.gave_up"


class FencingRow(NamedTuple):
    """A row of the table `fencing`, which `sql/state.sql` describes."""

    id: int
    target: str
    action: str | None
    operation: str | None
    origin: str | None
    client: str | None
    reason: str | None
    device: str | None
    executor: str | None
    wanted: float | None
    wanted_event: int
    tried: float | None
    ended: float | None
    outcome: Outcome
    said: str | None
    returned: float | None
    returned_event: int | None
    events: list[int]
    notified: float | None
    is_startup: bool

    @property
    def is_done(self) -> bool:
        """Whether the cluster takes the node as fenced: a device did it, or a person confirmed it."""
        return self.outcome in DONE_OUTCOMES


def fill_fencing(store: Store) -> None:
    """Fill the table `fencing`."""
    store.add("fencing", [_build_row(store, number, request) for number, request in enumerate(list_requests(store), 1)])


@once
def read_fencings(store: Store) -> tuple[FencingRow, ...]:
    """Return the rows of the table `fencing`, in order of time."""
    return tuple(map(FencingRow._make, store.table("fencing")))


@once
def read_effective_fencings(store: Store) -> list[FencingRow]:
    """Return the successful fencing operations, without those for which no device did anything."""
    return [row for row in read_fencings(store) if row.is_done and row.id not in map_idle_actions(store)]


@once
def map_idle_actions(store: Store) -> dict[int, str]:
    """Return the action that the devices ran in place of fencing, by the ID of each such successful operation."""
    done = ((number, request) for number, request in enumerate(list_requests(store), 1) if request.is_done)
    return {number: action for number, request in done if (action := _find_idle_action(store, request))}


@once
def list_spared_nodes(store: Store) -> set[str]:
    """Return the nodes that were reported as fenced, although no device ever did anything to them."""
    reported = {row.target for row in read_fencings(store) if row.is_done}
    return reported.difference(row.target for row in read_effective_fencings(store))


def _find_idle_action(store: Store, request: Request) -> str:
    """Return an action such as `status`, if all devices of a request were set to run one in place of fencing."""
    names = sorted({row.device for row in request.select_lines(DEVICE_KINDS) if row.device})
    used = find_input(store, request.closed) if names and request.closed else None
    if used is None or (cib := load_cib(store, used.source)) is None:
        return ""
    wanted = next((row.action for row in request.rows if row.action in ("reboot", "off")), "")
    devices = [cib.resources.get(name) for name in names]
    actions = [device.parameters.text(f"pcmk_{wanted}_action") if device else "" for device in devices]
    return actions[0] if all(action in IDLE_ACTIONS for action in actions) else ""


@once
def list_requests(store: Store) -> list[Request]:
    """Return the fencing requests in order of time."""
    found: list[Request] = []
    by_target: dict[str, list[Request]] = {}
    for row in read_fencing_lines(store, {*SUCCESS_KINDS, *FAILURE_KINDS}):
        if row.kind not in EVIDENCE_RANKS:
            continue
        mine = by_target.setdefault(row.target, [])
        request = _find_request(mine, row, find_fencing_result_s(store))
        if request is None or was_withdrawn(store, request, row):
            request = Request(row.target)
            mine.append(request)
            found.append(request)
        request.add_line(row)
    found = _join_split_requests(found)
    _date_returns(store, found)
    return found


def _join_split_requests(requests: list[Request]) -> list[Request]:
    """Join the parts of a request that failed so fast that one file has its result before another has its start."""
    joined: list[Request] = []
    latest: dict[str, Request] = {}
    for request in requests:
        first = latest.get(request.target)
        if first is not None and _is_rest_of(first, request):
            for row in request.rows:
                first.add_line(row)
        else:
            latest[request.target] = request
            joined.append(request)
    return joined


def _is_rest_of(first: Request, later: Request) -> bool:
    if first.outcome != "failed" or later.outcome != "failed":
        return False
    failed, opening = first.result, later.rows[0]
    if failed is None or failed.ts is None or opening.ts is None:
        return False
    has_own_id = bool(first.operation and later.operation)
    has_own_plan = not any(row.ts == opening.ts for row in later.select_lines(ATTEMPT_KINDS))
    return not has_own_id and not has_own_plan and opening.ts - failed.ts < INTERLEAVED_S


def was_withdrawn(store: Store, request: Request, row: FencingLine) -> bool:
    """Return whether a fencing was over before a new plan.

    It was if its target had rejoined, or if the node that tried it started again, and either the target too or it now
    plans anew.  The plan of a third node goes on with it.
    """
    last = request.rows[-1]
    if row.kind not in PLAN_KINDS or row.ts is None or last.ts is None:
        return False
    if last.kind not in PLAN_KINDS:
        nodes = (request.target, last.node or "") if request.outcome == "no result" else ()
        restarted = {node for node in nodes if read_returns(store)[node].find_first(STARTS, last.ts, row.ts)}
        return last.node in restarted and (request.target in restarted or row.node == last.node)
    return _index_joins(store).has(request.target, last.ts, row.ts - SAME_RESULT_S) and request.outcome == "not tried"


@once
def _index_joins(store: Store) -> TimeIndex:
    return TimeIndex(event for event in store.events("controller.state") if event.fields.get("to") == "S_NOT_DC")


def _find_request(known: list[Request], row: FencingLine, result_s: float) -> Request | None:
    if not known:
        return None
    if row.operation:
        same = next((request for request in reversed(known) if request.operation == row.operation), None)
        free = known[-1] if not known[-1].operation and known[-1].is_continued_by(row, result_s) else None
        # Ids repeat in logs whose owner has replaced them by a constant.
        return free if same is None or (free and same.was_done_before(free.rows[0])) else same
    return known[-1] if known[-1].is_continued_by(row, result_s) else None


def _date_returns(store: Store, found: list[Request]) -> None:
    """Set when the target of each successful request was seen alive again."""
    for request in (request for request in found if request.is_done):
        asked = (request.select_lines(ATTEMPT_KINDS) or request.rows)[0].ts
        fenced = request.result.ts if request.result else None
        if asked is not None and (
            back := read_returns(store)[request.target].find_after_fencing(asked, fenced or asked)
        ):
            request.returned, request.returned_event = back.ts, back.event


def _build_row(store: Store, number: int, request: Request) -> FencingRow:
    done, failed, tried = (
        request.select_lines(SUCCESS_KINDS),
        request.select_lines(FAILURE_KINDS),
        request.select_lines(ATTEMPT_KINDS),
    )
    results, result = done or failed, request.result
    origin, client = _find_requester(request)
    ordered = sorted(request.rows, key=lambda row: (EVIDENCE_RANKS[row.kind], row.id))
    return FencingRow(
        id=number,
        target=request.target,
        action=next((row.action for row in request.rows if row.action in ("reboot", "off", "poweroff")), None),
        operation=request.operation or None,
        origin=origin,
        client=client,
        reason=next((row.reason for row in request.select_lines(PLAN_KINDS) if row.reason), None),
        device=_name_device(request),
        executor=_pick_name(row.device for row in results if row.kind.startswith("fencing.")),
        wanted=request.rows[0].ts,
        wanted_event=request.rows[0].id,
        tried=tried[0].ts if tried else None,
        ended=result.ts if result else None,
        outcome=request.outcome,
        said=None if done else _pick_name(row.reason for row in failed),
        returned=request.returned,
        returned_event=request.returned_event,
        events=[row.id for row in ordered],
        notified=results[0].ts if results else None,
        is_startup=is_startup_fencing(store, request.select_lines(PLAN_KINDS)),
    )


def _name_device(request: Request) -> str | None:
    """Return the device; levels are tried until one works, so a success is that of the last one."""
    last = request.select_lines(DEVICE_KINDS)[::-1] if request.is_done else []
    return _pick_name(row.device for row in (*last, *request.select_lines(PROGRESS_KINDS)))


def _find_requester(request: Request) -> tuple[str | None, str | None]:
    """Return the node and the daemon that asked, preferably from the fencer that was asked first."""
    for row in request.select_lines(("fencing.wanted",)):
        return row.node, row.client
    for row in request.select_lines(("fenced.fencing", "fencing.asked_by_cman")):
        return row.node, row.daemon
    for row in (*request.select_lines((*SUCCESS_KINDS, *FAILURE_KINDS)), *request.select_lines(ATTEMPT_KINDS)):
        client, _, node = str(row.client or "").partition("@")
        if node or row.origin:
            return (node.removesuffix(f".{row.operation}") or row.origin), (client if node else None)
        if client:
            return client.partition("[")[0], None
    return None, None


def _pick_name(values: Iterable[str | None]) -> str | None:
    return next((value for value in values if value and value not in NOBODY), None)
