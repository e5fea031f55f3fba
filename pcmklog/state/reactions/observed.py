"""List the waits, failures, fencings and planned actions as reactions; `reactions.toml` names them under `on`."""

from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import is_between
from pcmklog.common.windows import SAME_MOMENT_S, STONITH_TIMEOUT_S
from pcmklog.database.rows import group_rows
from pcmklog.model import Event
from pcmklog.parsers.cib.values import parse_duration_ms, parse_int
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.reactions.model import Reaction
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.operations import ResourceOperation, select_operations
from pcmklog.state.resources.side_effects import is_implied
from pcmklog.state.resources.tables import date_by_request, index_services, list_outages
from pcmklog.state.resources.transitions import Move, Transition
from pcmklog.store import Store, once

TIMED_OUT = compile_lazily(r"(?i)time[dr]? ?(?:out|expired)")  # in the fencer's words
TIMER, RECHECK = "controller.timer", "I_PE_CALC"  # a kind of event, and the input of one timer
MIN_QUEUE_S = 5.0  # an operation that waits for less was not held up by other operations
DEVICE_RESULT, REMOTE_LOST = "fencing.device_result", "controller.remote_lost"
SIDE_STEPS = "stage in ('request', 'result') and task in ('notify', 'migrate_to', 'migrate_from')"
STARTS = "stage = 'request' and task in ('start', 'migrate_to')"


def list_logged(store: Store, kinds: Collection[str], since: float, until: float) -> Iterator[Reaction]:
    """Yield the events of some kinds; that of a timer has the timer's input in its kind."""
    for event in store.events(*filter(store.has, kinds)) if any(map(store.has, kinds)) else ():
        if event.ts is not None and since <= event.ts <= until:
            reaction = _read_event(event, event.ts)
            if event.kind == "fencing.delayed" and "target" not in event.fields:  # its node is the one that fences
                reaction = reaction._replace(node=_find_target(store, event.ts))
            yield reaction


def _find_target(store: Store, at: float) -> str:
    """Return the only node that was being fenced at a time, or ""."""
    spans = ((row.target, row.wanted or row.tried, row.ended) for row in read_fencings(store))
    targets = {node for node, began, ended in spans if began and ended and began - SAME_MOMENT_S <= at <= ended}
    return targets.pop() if len(targets) == 1 else ""


def _read_event(event: Event, ts: float) -> Reaction:
    fields = event.fields
    kind = f"{event.kind} {fields['input']}" if event.kind == TIMER and "input" in fields else event.kind
    ms = parse_duration_ms(fields.get("delay", "")) or sum(
        parse_int(fields.get(key, "")) for key in ("ms", "consensus")
    )
    resource = fields.get("node" if event.kind == REMOTE_LOST else "rsc", "")  # a connection has its node's name
    return Reaction(
        kind, ts, fields.get("target") or event.node or "", strip_instance(resource),
        other=fields.get("device", ""), operation=fields.get("action", ""), seconds=ms / 1000,
        number=parse_int(fields.get("count", "")), proof=event.id,
    )  # fmt: skip


def list_fencings(store: Store, since: float, until: float) -> Iterator[Reaction]:
    """Yield each fencing with its duration, and with the number of nodes that were to be fenced meanwhile."""
    timed = [(row.wanted or row.tried, row.ended, row) for row in read_fencings(store)]
    own = [(began, ended, row) for began, ended, row in timed if began and ended and began <= until and ended >= since]
    for began, ended, row in own:
        kind = "fenced" if row.is_done else "fencing-failed" if row.outcome == "failed" else ""
        kind = "fencing-timed-out" if kind == "fencing-failed" and TIMED_OUT.search(row.said or "") else kind
        targets = {other.target for first, last, other in own if first < ended and began < last <= ended}
        if kind and row.outcome != "confirmed":
            yield from _list_failed_devices(store, row, began)
            yield Reaction(
                kind, began, row.target, other=row.device or "", operation=row.action or "", seconds=ended - began,
                number=len(targets), proof=next(iter(row.events), None),
            )  # fmt: skip


def _list_failed_devices(store: Store, fencing: FencingRow, began: float) -> Iterator[Reaction]:
    """Yield the devices that failed before another one, or another attempt, fenced a node."""
    for event in store.events(DEVICE_RESULT) if fencing.is_done and store.has(DEVICE_RESULT) else ():
        is_own = event.fields.get("target") == fencing.target and is_between(event.ts, began, fencing.ended)
        if is_own and event.ts and parse_int(event.fields.get("rc", "")):
            yield _read_event(event, event.ts)._replace(kind="device-failed", seconds=event.ts - began)


def list_slow_operations(store: Store, since: float, until: float) -> Iterator[Reaction]:
    """Yield the notifications and migrations that took long."""
    return (each for each in _find_slow_operations(store) if since <= each.ts <= until)


@once
def _find_slow_operations(store: Store) -> list[Reaction]:
    requested: dict[tuple[str, str, str], float] = {}
    found = []
    for row in select_operations(store, SIDE_STEPS):
        key = row.resource, row.node, row.task
        if row.stage == "request":
            requested.setdefault(key, row.ts)
        elif (seconds := row.ts - requested.pop(key, row.ts)) >= MIN_QUEUE_S:
            slow = Reaction("slow", row.ts, row.node, row.resource, operation=row.task, seconds=seconds)
            found.append(slow._replace(proof=row.event))
    return found


@once
def _list_start_requests(store: Store) -> list[ResourceOperation]:
    return select_operations(store, STARTS)


def was_fenced_soon(store: Store, node: str, at: float) -> bool:
    """Return whether a node was fenced just after it lost its quorum: then the other side had it."""
    ends = (row.ended for row in read_fencings(store) if row.target == node and row.is_done and row.ended)
    return any(0 <= ended - at <= STONITH_TIMEOUT_S for ended in ends)


def list_failures(store: Store, since: float, until: float) -> Iterator[Reaction]:
    """Yield the first failure of each operation on each node, with the number of its failures."""
    own = (each for each in find_failures(store) if each.ts is not None and since <= each.ts <= until)
    for (name, node, task, has_timed_out), failures in group_rows(own, "rsc", "node", "task", "timed_out").items():
        first = failures[0]
        yield Reaction(
            "timed-out" if has_timed_out else "failed", first.ts, node, strip_instance(name), operation=task,
            seconds=first.timeout_s or 0.0, number=len(failures), proof=first.events[0],
        )  # fmt: skip


def list_outage_waits(store: Store, since: float, until: float) -> Iterator[Reaction]:
    """Yield how long a failure may have gone unnoticed, and the outages for lack of quorum."""
    for row in (row for row in map(date_by_request, list_outages(store)) if since <= row.latest and row.began <= until):
        known = Reaction("", row.noticed or row.latest, row.source, row.resource, proof=row.began_event)
        if row.cause == "failed" and row.noticed is None:
            yield known._replace(kind="never-noticed", operation="monitor")
        elif row.cause == "failed" and row.earliest is not None and row.noticed:
            yield known._replace(kind="unnoticed", operation="monitor", seconds=row.noticed - row.earliest)
        elif row.cause == "no quorum" and not was_fenced_soon(store, row.source, row.began):
            yield known._replace(kind="no-quorum", resource="")


def list_queues(store: Store, transitions: Sequence[Transition], until: float) -> Iterator[Reaction]:
    """Yield the transitions whose starts were spread over some time, with the last resource; a group counts once."""
    busy = [each for each in transitions if sum(bool(move.target) for move in each.moves) > 1]
    requests = (
        [row for row in _list_start_requests(store) if busy[0].ts - SAME_MOMENT_S <= row.ts <= until] if busy else []
    )
    groups = {name: each.parent for name, each in index_services(store).items() if each.parent} if busy else {}
    for transition in busy:
        planned = {(strip_instance(move.resource), move.target) for move in transition.moves if move.target}
        later = (row for row in reversed(requests) if row.ts >= transition.ts - SAME_MOMENT_S)
        own = (row for row in later if (row.resource, row.node) in planned)
        firsts = {(groups.get(row.resource, row.resource), row.node): row for row in own}
        starts = sorted(firsts.values(), key=lambda row: row.ts)
        if any(then.ts - first.ts >= MIN_QUEUE_S for first, then in pairwise(starts)):
            last, seconds = starts[-1], starts[-1].ts - starts[0].ts
            yield Reaction(
                "queued", transition.ts, last.node, last.resource, seconds=seconds, number=len(starts), proof=last.event
            )


def list_timed_plans(timers: Sequence[Reaction], transitions: Sequence[Transition]) -> Iterator[Reaction]:
    """Yield the transitions with actions that only the periodic recheck brought about."""
    for timer in (each for each in timers if each.kind == f"{TIMER} {RECHECK}"):
        plans = (each for each in transitions if each.moves and -1 <= each.ts - timer.ts <= SAME_MOMENT_S)
        if plan := next(plans, None):
            yield timer._replace(kind="rechecked", resource=strip_instance(plan.moves[0].resource))


def make_reaction(move: Move) -> Reaction:
    """Return a planned action.  One that goes to another node is a `move`; a restart for new parameters, `redefine`."""
    kind = "redefine" if move.action == "restart" and not is_implied(move) else move.action
    kind = "move" if move.source and move.target and move.source != move.target else kind
    return Reaction(
        kind, move.ts, move.source or "", strip_instance(move.resource), move.target or "", proof=move.event
    )


def list_planned(transition: Transition) -> list[Reaction]:
    """Return the fencings and actions of a transition."""
    fencings = (Reaction("fence", transition.ts, node, proof=transition.event) for node in sorted(transition.fences))
    return [*fencings, *map(make_reaction, transition.moves)]
