"""What the scheduler planned and why, with the result of each action: for `pcmklog transition` and the page."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LEAD_UP_S, ROUNDING_S
from pcmklog.database.rows import group_rows
from pcmklog.parsers.cib.values import PROMOTED, STARTED
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.changes import read_changes
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.placement.history import load_placement
from pcmklog.state.resources.operations import FINAL_TASKS, Results
from pcmklog.state.resources.transitions import Move, Transition, list_transitions
from pcmklog.store import Row, Store
from pcmklog.words import IN_UTC, Zone, clock

REASONS = """
select ts, node, kind, text from event
where ts between ? and ? and kind in (
  'transition.aborted', 'node.unclean', 'node.standby', 'node.maintenance', 'node.shutdown_scheduled',
  'fencing.scheduled', 'fencing.blocked', 'resource.failure_recorded', 'resource.restart_prevented',
  'resource.not_allowed', 'resource.banned', 'resource.held_by_quorum', 'resource.unrecoverable',
  'scheduler.no_quorum', 'scheduler.no_fencing', 'scheduler.unrunnable'
) order by ts, id
"""
STEPS = """
select ts, node, kind, fields->>'transition' as number, fields->>'op_key' as operation, fields->>'node' as place,
  fields->>'result' as result, text, o.name, o.task
from event left join (select event as id, name, task from resource_operation) o using (id)
where ts between ? and ? and (
  kind in ('transition.action_confirmed', 'transition.action_lost', 'transition.ended')
  or kind = 'resource.unexpected_result' and o.task is distinct from 'probe'  -- a probe only asks
)
order by ts, id
"""
INPUTS = """
select id, node, path, id in (select source from chunk) as has_text from source
where path similar to '.*pe-(input|warn|error)-[0-9]+.*' order by id desc
"""
SAME_REASONS_S = 2.0  # after a plan, in which the next plan without reasons of its own has the same reasons
NOTHING, NO_RESULT = "nothing to do", "no result in these logs"
OK, FAILED = "ok", "failed"
ABORTED = compile_lazily(r"^Transition (?:-?\d+ )?aborted(?: by|:) ")
TRIGGERED = compile_lazily(r"^(?:\w+:\d+ - )?Triggered transition abort \((.*)\) : (.*)")
"""The same in old releases."""
OPERATION = compile_lazily(r"(\S+_\d+) ")  # at the start of the reason for an abort
CAUSE = compile_lazily(r"tag=(\w+), id=([^(,][^,]*)")


@dataclass(frozen=True)
class Step:
    """A reason, an operation, or an action of the plan; the `outcome` of an action is OK, FAILED or empty.

    An action has its `verb`, the resource or node that is its `subject`, and the `nodes` that a resource moves between.
    A reason has the `quote` of its line, and the key of the `operation` that it is about, if any.
    """

    ts: float | None
    text: str
    outcome: str = ""
    kind: str = ""  # of the event that a reason quotes
    verb: str = ""
    subject: str = ""
    nodes: tuple[str, ...] = ()
    quote: str = ""
    operation: str = ""


class Score(NamedTuple):
    """How much a resource wants to run on a node: `-INFINITY` is never."""

    resource: str
    node: str
    score: str


@dataclass(frozen=True)
class Plan:
    """One transition: what the scheduler on `node` planned at `ts`, and what became of it until `until`.

    `saved` is the name of the scheduler's input, `input` its file if the bundle has it.  Where it is compared with an
    `earlier` transition, `since` is what changed.  `note` says why the input was not read, if it was not.
    """

    number: str
    node: str
    ts: float
    why: tuple[Step, ...]
    actions: tuple[Step, ...]
    operations: tuple[Step, ...]
    result: str
    input: str | None
    source: int | None = None
    scores: tuple[Score, ...] = ()
    saved: str = ""
    until: float = 0.0
    earlier: str = ""
    since: tuple[Step, ...] = ()
    zone: Zone = IN_UTC  # in which times are shown
    note: str = ""
    moves: tuple[Move, ...] = ()
    event: int | None = None
    ended: float | None = None  # `until` also covers the later failure of a monitor that it started

    @property
    def name(self) -> str:
        """Its number, and what its input is called."""
        return f"{self.number} ({self.saved})" if self.saved else self.number


class _Rows:
    """Rows of a query in order of time, by node."""

    def __init__(self, rows: Sequence[Row]) -> None:
        self._by_node: dict[str, list[Row]] = {}
        for row in rows:
            self._by_node.setdefault(row.node, []).append(row)

    def between(self, node: str, since: float, until: float) -> list[Row]:
        """Those of a node after `since`, up to `until`."""
        rows = self._by_node.get(node, [])
        return rows[bisect_right(rows, since, key=_time) : bisect_right(rows, until, key=_time)]


def _time(row: Row) -> float:
    return float(row.ts)


def list_plans(store: Store, since: float = -inf, until: float = inf) -> list[Plan]:
    """Return the transitions in order of time, as far as the lines of a time range tell them."""
    numbered = [one for one in list_transitions(store, since, until) if one.number is not None]
    if not numbered:
        return []
    inputs = {(row.node, _input_name(row.path)): row for row in store.rows(INPUTS)}
    reasons, steps = _Rows(store.rows(REASONS, since, until)), _Rows(store.rows(STEPS, since, until))
    outcomes = _Outcomes(store, numbered, Results(store, since, until))
    by_hand = [change for change in read_changes(store) if change.by_hand]
    by_node: dict[str, list[Transition]] = group_rows(numbered, "scheduler")
    times = sorted(one.ts for known in by_node.values() for one in known)
    found = []
    for node, known in by_node.items():
        begins = [known[0].ts - LEAD_UP_S, *(one.ts for one in known), float("inf")]
        earlier: list[Step] = []
        for n, one in enumerate(known):
            before, after = begins[n], begins[n + 2]
            last = max(before, times[bisect_left(times, one.ts) - 1]) if one.ts > times[0] else before
            why = [_make_reason(row) for row in reasons.between(node, before, one.ts)]
            why += [
                Step(each.ts, f"{'; '.join(each.edits)} (changed by {each.user or each.tool})")
                for each in by_hand
                if last - (each.ts % 1 == 0 < last % 1) < each.ts <= one.ts  # it may have been later in its second
            ]
            if not why and n and one.ts - known[n - 1].ts < SAME_REASONS_S:
                why = earlier  # planned again before much was done
            earlier = why
            told = {step.text: step for step in sorted(why, key=lambda step: step.ts or 0.0)}
            mine = [row for row in steps.between(node, one.ts, after) if row.number in (None, one.number)]
            operations = tuple(Step(row.ts, _operation(row)) for row in mine if row.kind != "transition.ended")
            source = inputs.get((one.scheduler, one.saved))
            actions = tuple(outcomes.list_actions(one, mine, after))
            plan = Plan(
                one.number or "", node, one.ts, tuple(told.values()), actions, operations,
                _result(mine, actions, after), source.path if source else None, source.id if source else None,
                saved=one.saved, zone=store.zone, moves=tuple(one.moves), event=one.event,
                note=_explain_unread(source.path) if source and not source.has_text else "",
                ended=next((row.ts for row in mine if row.kind == "transition.ended"), None),
                until=max([one.ts, *(row.ts for row in mine), *(step.ts for step in actions if step.ts)]),
            )  # fmt: skip
            found.append(plan)
    return sorted(found, key=lambda plan: plan.ts)


def _make_reason(row: Row) -> Step:
    quote = _quote_reason(row)
    operation = OPERATION.match(quote)
    return Step(row.ts, quote, kind=row.kind, quote=quote, operation=operation[1] if operation else "")


def _quote_reason(row: Row) -> str:
    """Why a plan was made: what ended the one before, or what the scheduler found."""
    text = ABORTED.sub("", str(row.text).partition(" | ")[0].strip("* "))
    if old := TRIGGERED.match(text):
        cause = CAUSE.search(old[1])
        return f"{old[2]} ({cause[1]} {cause[2]})" if cause else old[2]
    return text


def _operation(row: Row) -> str:
    return f"{row.operation} on {row.place}: {row.result}" if row.result else str(row.text).partition(" | ")[0]


class _Outcomes:
    """Finds what came of the actions of each plan; the plans of a scheduler have to be asked for in their order."""

    def __init__(self, store: Store, plans: Sequence[Transition], results: Results) -> None:
        self._results, self._zone = results, store.zone
        self._fencings = sorted((row.ended, row) for row in read_fencings(store) if row.ended)
        self._used: set[int] = set()  # results that ended an earlier plan
        self._planned: dict[str, list[float]] = {}  # when something was planned for a resource, by any scheduler
        for one in plans:
            for move in one.moves:
                self._planned.setdefault(move.resource, []).append(one.ts)

    def list_actions(self, one: Transition, steps: Sequence[Row], until: float) -> Iterator[Step]:
        """Yield the actions of a plan; `steps` are what its controller logged up to the next plan, at `until`."""
        for node in sorted(one.fences):
            yield replace(self._judge_fencing(node, one.ts, until), verb="fence", subject=node)
        yield from (Step(one.ts, f"shut down {node}", verb="shut down", subject=node) for node in sorted(one.stops))
        unexpected = (row for row in steps if row.kind == "resource.unexpected_result")
        refused = {(row.name, row.task, row.place): row.ts for row in unexpected}
        for move in one.moves:
            times = self._planned[move.resource]
            later = times[place] if (place := bisect_right(times, one.ts)) < len(times) else inf
            otherwise = "left to the next plan" if later == until < inf else NO_RESULT
            judged = self._judge_move(move, refused, min(until, later))  # a later plan has the results from then on
            step, nodes = judged or Step(None, f"{_move(move)}: {otherwise}"), (move.source, move.target)
            yield replace(step, verb=move.action, subject=move.resource, nodes=tuple(filter(None, nodes)))

    def _judge_fencing(self, node: str, since: float, until: float) -> Step:
        first, stop = (bisect_right(self._fencings, ts, key=lambda pair: pair[0]) for ts in (since, until))
        for ended, row in reversed(self._fencings[first:stop]):
            if row.target == node and (row.is_done or row.outcome == "failed"):
                outcome = OK if row.is_done else FAILED
                return Step(ended, f"fence {node}: {outcome} at {clock(ended, self._zone)}", outcome)
        return Step(since, f"fence {node}")

    def _judge_move(self, move: Move, refused: dict[tuple[str, str, str | None], float], until: float) -> Step | None:
        """Return the failure of any operation of an action, else the success of its last."""
        last = [(task, move.target or move.source) for task in FINAL_TASKS.get(move.action, ("start", "migrate_from"))]
        first = [(task, move.source) for task in ("demote", "migrate_to", "stop") if (task, move.source) not in last]
        for task, node in [*(first if move.action != "demote" else ()), *last]:
            row = self._take_result(move, task, node, until)
            if row and row.ok and (task, node) in last:
                return Step(row.ts, f"{_move(move)}: ok at {clock(row.ts, self._zone)}", OK)
            refusal = refused.get((move.resource, task, node), refused.get((strip_instance(move.resource), task, node)))
            ts = row.ts if row and not row.ok else refusal
            if ts is not None:
                how = f"the {task} on {node} {'timed out' if row and row.timed_out else 'failed'}"
                return Step(ts, f"{_move(move)}: failed at {clock(ts, self._zone)} ({how})", FAILED)
        return None

    def _take_result(self, move: Move, task: str, node: str | None, until: float) -> Row | None:
        rows = self._results.get_results(move.resource, node)
        inside = rows[bisect_left(rows, move.ts - ROUNDING_S, key=_time) : bisect_right(rows, until, key=_time)]
        own = [row for row in inside if row.task == task and row.id not in self._used]
        self._used.update(row.id for row in own if row.ts == own[0].ts)
        return own[0] if own else None


def add_placement_reasons(store: Store, plan: Plan) -> Plan:
    """Return the plan with what its input says against the nodes that resources leave, as further reasons."""
    leaving = [move for move in plan.moves if move.source and move.source != move.target]
    placement = load_placement(store, plan.source) if leaving and plan.source is not None and not plan.note else None
    found: dict[str, dict[str, None]] = {}
    for move in leaving if placement else ():
        name, is_demoted = strip_instance(move.resource), move.action == "demote"
        if placement and name in placement.resources and move.source in placement.nodes:
            chain = placement.chain(name, PROMOTED if is_demoted else STARTED, move.source)
            if roots := "; ".join(reason.text for reason in chain if not reason.after):
                cannot = "cannot be promoted" if is_demoted else "cannot run"
                found.setdefault(f"{cannot} on {move.source}: {roots}", {})[name] = None
    return replace(plan, why=(*plan.why, *(Step(None, f"{', '.join(names)} {why}") for why, names in found.items())))


def _move(move: Move) -> str:
    moves = move.source and move.target and move.source != move.target
    where = f" {move.source} -> {move.target}" if moves else f" on {move.target or move.source}"
    return f"{move.action} {move.resource}{where if move.source or move.target else ''}"


def _result(steps: Sequence[Row], actions: Sequence[Step], next_own: float) -> str:
    if any(action.outcome == FAILED for action in actions):
        return FAILED  # Pacemaker calls such a transition complete, too
    ended = [row for row in steps if row.kind == "transition.ended"]
    if ended:
        return str(ended[-1].result or "complete").strip().lower()
    return "replaced by the next plan" if next_own < float("inf") else NO_RESULT


def _input_name(path: str) -> str:
    """Return the name by which the scheduler logs the input in a file."""
    return path.replace("!", "/").rpartition("/")[2].removesuffix(".bz2").removesuffix(".xml")


def _explain_unread(path: str) -> str:
    return (
        f"The content of {path} was not read: only the first 200 scheduler inputs, and 200 more with another "
        "configuration, are in a database that an earlier release saved. Take the file from the bundle itself."
    )
