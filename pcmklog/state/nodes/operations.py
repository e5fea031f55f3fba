"""Nodes that were taken out of service or fell out of it, with what the cluster did: the table `operation`."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from dataclasses import dataclass, field
from math import inf
from operator import attrgetter

from pcmklog.common.windows import AFTERMATH_S, LOSS_TO_PLAN_S, ROUNDING_S, SAME_LOSS_S, SLOW_REACTION_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row, sort_rows
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.cluster_windows import find_loss_detection_s
from pcmklog.state.disruptions import judge_restart
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.nodes.absences import read_absences, select_departures
from pcmklog.state.nodes.departures import Departure
from pcmklog.state.nodes.run_index import index_starts_of
from pcmklog.state.nodes.shutdown_requests import index_shutdown_requests
from pcmklog.state.resources.operations import Results
from pcmklog.state.resources.places import read_service_history
from pcmklog.state.resources.transitions import Move, Transition, list_transitions
from pcmklog.store import Store


@dataclass
class _Operation:
    """A node that was shut down, lost, fenced or put in standby."""

    kind: str
    node: str
    began: float
    ended: float
    outcome: str = ""
    until: float = 0.0  # when it was back, or the log of its going ends
    fencing: int | None = None
    asked_by: str | None = None
    left: float = float("inf")  # when the others first missed it
    events: list[int] = field(default_factory=list)
    moves: list[Move] = field(default_factory=list)
    transitions: list[Transition] = field(default_factory=list)


def fill_operations(store: Store) -> None:
    """Fill the tables `operation` and `operation_move`."""
    exits = sorted(_collect_operations(store), key=lambda out: (out.began, out.node))
    plans, results, requests = list_transitions(store), Results(store), index_shutdown_requests(store)
    operations: dict[str, list[object]] = {}
    moves: dict[str, list[object]] = {}
    for out in exits:
        _add_transitions(out, plans)
    done = [out for out in exits if out.kind != "failover" or out.transitions or out.fencing is not None]
    for number, out in enumerate(done, 1):
        if out.kind == "shutdown":
            out.asked_by, evidence = requests.find_requester(out.node, out.began)
            out.events[:0] = evidence
        made = [_build_move_row(number, n, move, results) for n, move in enumerate(out.moves, 1)]
        for row in made:
            _append(moves, row)
        _append(operations, _build_row(store, number, out, made))
    store.insert("operation", operations)
    store.insert("operation_move", moves)


def _append(columns: dict[str, list[object]], row: dict[str, object]) -> None:
    for name, value in row.items():
        columns.setdefault(name, []).append(value)


def _collect_operations(store: Store) -> list[_Operation]:
    """Return shutdowns, losses, fencing and standby; what belongs together is one operation."""
    exits = []
    starts = index_starts_of(store, "mcp")
    for row in sort_rows(store.table("sequence"), "began", "id"):
        if row.kind == "shutdown" and row.began is not None:
            ended, again = row.ended or row.began, starts.after(row.node, row.began)
            until = min(ended + 30, again.ts if again else inf)
            exits.append(_Operation("shutdown", row.node, row.began, ended, row.outcome, until))
    for absence in read_absences(store):
        if departures := select_departures(store, absence):
            _add_absence(exits, sort_rows(departures, "ts", "event"), find_loss_detection_s(store))
    returns = TimeIndex(make_row(id=0, node=absence.node, ts=absence.rejoined) for absence in read_absences(store))
    tries: dict[str, list[float]] = {}
    for row in sort_rows((row for row in read_fencings(store) if row.wanted is not None), "wanted", "id"):
        first, last = tries.get(row.target, [row.wanted, row.wanted])
        tries[row.target] = [first if row.wanted - last <= SLOW_REACTION_S else row.wanted, row.ended or row.wanted]
        if row.is_done:
            _add_fencing(exits, row, tries[row.target][0], returns)
    exits.extend(
        _Operation("standby", row.node, row.since, row.since, until=row.until, events=[row.proof])
        for row in sort_rows((row for row in store.table("state") if row.aspect == "standby"), "since", "node")
        if row.value == "yes"
    )
    return exits


def _add_absence(exits: list[_Operation], departures: list[Departure], detection_s: float) -> None:
    """Add the departures of one absence to the shutdown of the node, or else as a fail-over."""
    first, events = departures[0], [row.event for row in departures]
    for out in exits:
        is_own_shutdown = (out.kind, out.node) == ("shutdown", first.node)
        if is_own_shutdown and out.began - SAME_LOSS_S <= first.ts <= out.ended + detection_s:
            out.events += events
            out.left = min(out.left, first.ts)
            return
    until = first.ts + AFTERMATH_S if first.back is None else first.back
    exits.append(_Operation("failover", first.node, first.ts, first.ts, until=until, events=events, left=first.ts))


def _add_fencing(exits: list[_Operation], row: FencingRow, wanted: float, returns: TimeIndex) -> None:
    """Add a fencing to the loss that it follows, or as a new operation; `wanted` is of the first request.

    A return of the node to the cluster ends an operation, so later fencing and later moves are not part of it.
    """
    ended = coalesce(row.notified, row.wanted)
    back = returns.after(row.target, ended)
    until = min(ended + AFTERMATH_S, back.ts if back else inf)
    for out in exits:
        is_near = out.node == row.target and wanted - AFTERMATH_S <= out.began <= ended + LOSS_TO_PLAN_S
        is_over = out.until < wanted if out.kind == "standby" else returns.has(out.node, out.began + ROUNDING_S, wanted)
        if is_near and out.fencing is None and not is_over:
            out.fencing, out.kind = row.id, "failover"
            out.began, out.ended = min(out.began, wanted), max(out.ended, ended)
            out.until = max(out.until, until)
            out.events.extend(row.events[:3])
            return
    exits.append(_Operation("failover", row.target, wanted, ended, until=until, fencing=row.id, events=row.events[:3]))


def _add_transitions(out: _Operation, plans: list[Transition]) -> None:
    """Add the transitions that concern the node, and the last planned move of each resource.

    `plans` are in the order of time.
    """
    latest: dict[str, Move] = {}
    first = True
    begin = bisect_left(plans, out.began - ROUNDING_S, key=attrgetter("ts"))
    for plan in plans[begin : bisect_right(plans, out.until + ROUNDING_S, key=attrgetter("ts"))]:
        # This is what the node planned on its own, outside the ring.
        if plan.scheduler == out.node and plan.ts >= out.left - ROUNDING_S:
            continue
        loss = out.kind == "failover" and first and plan.ts <= out.began + LOSS_TO_PLAN_S and plan.scheduler != out.node
        first = first and plan.scheduler == out.node
        if not plan.concerns(out.node) and not loss:
            continue
        out.transitions.append(plan)
        out.events.extend(plan.events[:6])
        for move in _list_caused_moves(plan, out.node, loss=loss):
            latest[move.resource] = (
                latest[move.resource]._replace(target=move.target) if move.resource in latest else move
            )
    out.moves = sorted(latest.values(), key=lambda move: (move.ts, move.event))


def _list_caused_moves(plan: Transition, node: str, *, loss: bool) -> Iterator[Move]:
    for move in plan.moves:
        if move.target != node and (move.source == node or (loss and move.action in ("start", "recover"))):
            yield move


def _build_move_row(number: int, n: int, move: Move, results: Results) -> dict[str, object]:
    done = results.find_outcome(move, move.ts + AFTERMATH_S)
    return {
        "operation": number,
        "n": n,
        "resource": move.resource,
        "action": move.action,
        "source": move.source,
        "target": move.target,
        "planned": move.ts,
        "planned_event": move.event,
        "done": done.ts if done else None,
        "done_event": done.id if done else None,
        "outcome": ("ok" if done.ok else "failed") if done else "no result",
    }


def _build_row(store: Store, number: int, out: _Operation, made: list[dict[str, object]]) -> dict[str, object]:
    done = [row["done"] for row in made if isinstance(row["done"], float)]
    return {
        "id": number,
        "kind": out.kind,
        "node": out.node,
        "asked_by": out.asked_by,
        "began": out.began,
        "ended": max([out.ended, *done]),
        "outcome": out.outcome if out.kind == "shutdown" else _sum_up_moves(store, out.moves, made),
        "transitions": [plan.number for plan in out.transitions if plan.number],
        "scheduler": out.transitions[0].scheduler if out.transitions else None,
        "fencing": out.fencing,
        "events": list(dict.fromkeys(event for event in out.events if event is not None)),
    }


def _sum_up_moves(store: Store, moves: list[Move], made: list[dict[str, object]]) -> str:
    """Return the outcome of a fail-over; of a move without a logged result, the history of its resource decides."""
    answers = set()
    for move, row in zip(moves, made, strict=True):
        if row["outcome"] == "no result":
            name, span = strip_instance(move.resource), (move.ts, move.ts + AFTERMATH_S)
            task = "promote" if move.action == "promote" else "start"
            answers.add(judge_restart(read_service_history(store), name, span, task).fact.answer)
        else:
            answers.add("yes" if row["outcome"] == "ok" else "no")
    if "yes" in answers:
        return "recovered" if len(answers) == 1 else "partly recovered"
    return "not recovered" if "no" in answers else "unknown" if answers else "nothing to do"
