"""What became of each transition and of its actions.

An operation belongs to the transition in which the DC requested or confirmed it.  Times alone cannot decide that,
because the next transition often follows within milliseconds and plans the same operation again.
"""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from math import inf
from operator import attrgetter
from typing import Literal, NamedTuple

from pcmklog.common.windows import ROUNDING_S
from pcmklog.database.rows import group_rows
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.resources.operations import FINAL_TASKS, Results
from pcmklog.state.resources.transitions import LogPosition, Move, Transition, count_earlier, list_transitions
from pcmklog.store import Store

CONTROLLER_LINES = """
select ts, source, line, node, kind, text, fields->>'transition', fields->>'result', fields->>'op_key',
  fields->>'node', o.name, o.task, o.outcome,
  coalesce(try_cast(fields->>'skipped' as bigint) > 0 or try_cast(fields->>'incomplete' as bigint) > 0, false)
from event left join (select event as id, name, task, result as outcome from resource_operation) o using (id)
where ts between ? and ? and (
  kind in ('resource.action_sent', 'transition.action_confirmed', 'transition.action_lost', 'transition.ended')
  or kind = 'resource.unexpected_result' and o.task is distinct from 'probe'  -- a probe only asks
)
order by ts, id
"""
REQUEST, END = "resource.action_sent", "transition.ended"
TIME = attrgetter("ts")

Outcome = Literal["ok", "failed", "timed out"]


class ControllerLine(NamedTuple):
    """A line in which the DC requests or confirms an operation, or ends a transition."""

    ts: float
    source: int
    line: int
    dc: str
    kind: str
    text: str
    number: str | None  # of the transition
    result: str | None  # in the words of the line
    operation_key: str | None
    node: str | None  # on which the operation runs
    resource: str | None
    task: str | None
    outcome: str | None  # as in the table `resource_operation`
    has_actions_left: bool


class Operation(NamedTuple):
    """One of the operations of which a planned action consists."""

    resource: str
    task: str
    node: str | None


class OperationResult(NamedTuple):
    """How and when an operation ended."""

    operation: Operation
    outcome: Outcome
    ts: float


class ActionResult(NamedTuple):
    """What became of a planned action.  `last` is the last of its operations that has a result."""

    state: Literal["ok", "failed", "blocked", "skipped", "planned again", "unknown"]
    last: OperationResult | None = None


@dataclass
class Execution:
    """A transition, with what its DC logged about it before the DC's next transition at `next_at`."""

    transition: Transition
    next_at: float
    logs_requests: bool  # old versions log them only at the level info
    lines: list[ControllerLine] = field(default_factory=list)
    end: ControllerLine | None = None
    actions: dict[Move, ActionResult] = field(default_factory=dict)

    def add_line(self, line: ControllerLine) -> None:
        """Add a line about the transition."""
        if line.kind != END:
            self.lines.append(line)
        elif line.result or self.end is None:  # "Transition 5 is now complete" also follows one that was stopped
            self.end = line


def list_executions(store: Store, since: float = -inf, until: float = inf) -> list[Execution]:
    """Return the transitions of a time range in order of time, each with the results of its actions."""
    transitions = [transition for transition in list_transitions(store, since, until) if transition.number is not None]
    if not transitions:
        return []
    lines = group_rows(map(ControllerLine._make, store.rows(CONTROLLER_LINES, since, until)), "dc")
    executions = [
        execution
        for dc, planned in group_rows(transitions, "scheduler").items()
        for execution in _distribute_lines(planned, lines[dc])
    ]
    executions.sort(key=lambda execution: execution.transition.ts)
    _Judge(executions, Results(store, since, until)).add_results()
    return executions


def _distribute_lines(transitions: Sequence[Transition], lines: Sequence[ControllerLine]) -> list[Execution]:
    """Return the transitions of one DC, each with its lines."""
    logs_requests = any(line.kind == REQUEST for line in lines)
    next_times = [*(transition.ts for transition in transitions[1:]), inf]
    executions = [Execution(*pair, logs_requests) for pair in zip(transitions, next_times, strict=True)]
    # Old schedulers log the number of a transition only after the controller has begun or even ended it.
    beginnings = [transition.first_line for transition in transitions]
    by_number: dict[str | None, list[Execution]] = defaultdict(list)
    for execution in executions:
        by_number[execution.transition.number].append(execution)
    for line in lines:
        if line.number is None:
            if count := count_earlier(beginnings, LogPosition(line.ts, line.source, line.line), is_reaction=True):
                executions[count - 1].add_line(line)
            continue
        # A new DC counts from 0 again, so a number can occur several times.
        candidates = by_number[line.number]
        count = bisect_right(candidates, line.ts + ROUNDING_S, key=lambda execution: execution.transition.ts)
        if count and line.ts <= candidates[count - 1].next_at + ROUNDING_S:
            candidates[count - 1].add_line(line)
    return executions


def _list_operations(move: Move) -> tuple[list[Operation], list[Operation]]:
    """Return the operations that may prepare an action, and those of which any one completes it.

    For example, a move is prepared by a stop on its source, and completed by a start or `migrate_from` on its target.
    """
    final_tasks = FINAL_TASKS.get(move.action, ("start", "migrate_from"))
    final = [Operation(move.resource, task, move.target or move.source) for task in final_tasks]
    tasks = ("demote", "migrate_to", "stop") if move.source and move.action != "demote" else ()
    leaving = (Operation(move.resource, task, move.source) for task in tasks)
    return [operation for operation in leaving if operation not in final], final


class _Judge:
    """Assigns each result of an operation to one transition, and judges the actions by these results.

    Throughout the class, `index` is the position of a transition in `executions`.
    """

    def __init__(self, executions: Sequence[Execution], results: Results) -> None:
        self._executions, self._results = executions, results
        self._taken: set[int] = set()
        self._planned_in: dict[str, list[int]] = defaultdict(list)  # the indexes of the transitions, by resource
        self._lines: dict[tuple[int, Operation], list[ControllerLine]] = defaultdict(list)
        self._found: dict[tuple[int, Operation], OperationResult | None] = {}
        for index, execution in enumerate(executions):
            for move in execution.transition.moves:
                self._planned_in[move.resource].append(index)
            for line in execution.lines:
                if line.resource and line.task and line.outcome != "pending":
                    self._lines[index, Operation(line.resource, line.task, line.node)].append(line)

    def add_results(self) -> None:
        """Fill in the `actions` of all transitions."""
        planned = dict.fromkeys(
            (index, operation)
            for index, execution in enumerate(self._executions)
            for move in execution.transition.moves
            for operations in _list_operations(move)
            for operation in operations
            if not move.is_blocked
        )
        # The operations that the DC logged take their results first.  The others can only have what is left.
        for index, operation in sorted(planned, key=lambda pair: not self._get_lines(*pair)):
            if not self._was_skipped(index, operation):
                self._found[index, operation] = self._take_result(index, operation)
        for index, execution in enumerate(self._executions):
            execution.actions = {move: self._judge(index, move) for move in execution.transition.moves}

    def _get_lines(self, index: int, operation: Operation) -> list[ControllerLine]:
        """Return the DC's lines about an operation.  The DC calls `db:0` of an anonymous clone `db`."""
        anonymous = operation._replace(resource=strip_instance(operation.resource))
        return self._lines.get((index, operation)) or self._lines.get((index, anonymous), [])

    def _was_skipped(self, index: int, operation: Operation) -> bool:
        execution = self._executions[index]
        ended_early = execution.end is not None and execution.end.has_actions_left
        return ended_early and execution.logs_requests and not self._get_lines(index, operation)

    def _find_next_plan(self, index: int, resource: str) -> float:
        """Return when any DC next planned an action for a resource."""
        indexes = self._planned_in[resource]
        later = bisect_right(indexes, index)
        return self._executions[indexes[later]].transition.ts if later < len(indexes) else inf

    def _take_result(self, index: int, operation: Operation) -> OperationResult | None:
        """Return the result that the operation's node logged, or else the one that the DC confirmed."""
        execution, lines = self._executions[index], self._get_lines(index, operation)
        since = execution.transition.first_line.ts - ROUNDING_S
        until = min(execution.next_at, self._find_next_plan(index, operation.resource))
        if lines:  # the node's clock can date the result after the transition that reacts to it
            until = (execution.end.ts if execution.end else until) + ROUNDING_S
        rows = self._results.get_results(operation.resource, operation.node)
        inside = rows[bisect_left(rows, since, key=TIME) : bisect_right(rows, until, key=TIME)]
        if free := [row for row in inside if row.task == operation.task and row.id not in self._taken]:
            first = free[0]
            self._taken.update(row.id for row in free if row.ts == first.ts)  # a result can have several lines
            failure: Outcome = "timed out" if first.timed_out else "failed"
            return OperationResult(operation, "ok" if first.ok else failure, first.ts)
        for line in lines:
            if line.kind == "resource.unexpected_result":
                return OperationResult(operation, "failed", line.ts)
            if line.outcome == "ok":
                return OperationResult(operation, "ok", line.ts)
        return None

    def _judge(self, index: int, move: Move) -> ActionResult:
        if move.is_blocked:
            return ActionResult("blocked")
        preparing, final = _list_operations(move)
        last = None
        for operation in (*preparing, *final):
            if result := self._found.get((index, operation)):
                if result.outcome != "ok":
                    return ActionResult("failed", result)
                if operation in final:
                    return ActionResult("ok", result)
                last = result
        if all(self._was_skipped(index, operation) for operation in final):
            return ActionResult("skipped", last)
        execution = self._executions[index]
        next_plan = self._find_next_plan(index, move.resource)
        is_planned_again = next_plan < inf and next_plan == execution.next_at
        return ActionResult("planned again" if is_planned_again else "unknown", last)
