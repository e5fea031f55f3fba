"""What the scheduler planned and why, with the result of each action: `pcmklog transition`."""

from __future__ import annotations

import re
from bisect import bisect_left, bisect_right
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from pcmklog.changes import changes
from pcmklog.model import Finding, PcmklogError
from pcmklog.query.scores import Score, scores
from pcmklog.state.transitions import Move, Results, Transition, transitions
from pcmklog.store import Row, Store
from pcmklog.timeline import moments
from pcmklog.words import IN_UTC, Zone, clock

REASONS = """
select ts, node, kind, text from event
where ts is not null and kind in (
  'transition.aborted', 'node.unclean', 'node.standby', 'node.maintenance', 'node.shutdown_scheduled',
  'fencing.scheduled', 'fencing.blocked', 'resource.failure_recorded', 'resource.restart_prevented',
  'resource.not_allowed', 'resource.banned', 'resource.held_by_quorum', 'resource.unrecoverable',
  'scheduler.no_quorum', 'scheduler.no_fencing', 'scheduler.unrunnable'
) order by ts, id
"""
STEPS = """
select ts, node, kind, fields->>'transition' as number, fields->>'op_key' as operation, fields->>'node' as place,
  fields->>'result' as result, text
from event
where kind in ('transition.action_confirmed', 'transition.action_lost', 'transition.ended') and ts is not null
order by ts, id
"""
INPUTS = """
select id, node, path, id in (select source from chunk) as has_text from source
where path similar to '.*pe-(input|warn|error)-[0-9]+.*' order by id desc
"""
SPAN = "select min(ts) as first, max(ts) as last from event"
FIRST = 120.0  # seconds before the first transition of a node in which its reasons may lie
ANEW = 2.0  # seconds after a plan in which the next one without reasons of its own has the same
NOTHING = "nothing to do"
SAVED = re.compile(r"\bpe-(?:input|warn|error)-\d+")
ABORTED = re.compile(r"^Transition (?:-?\d+ )?aborted(?: by|:) ")
TRIGGERED = re.compile(r"^(?:\w+:\d+ - )?Triggered transition abort \((.*)\) : (.*)")
"""The same in old releases."""
CAUSE = re.compile(r"tag=(\w+), id=([^(,][^,]*)")


@dataclass(frozen=True)
class Step:
    """An operation, or an action of the plan, with what came of it."""

    ts: float | None
    text: str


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

    @property
    def name(self) -> str:
        """Its number, and what its input is called."""
        return f"{self.number} ({self.saved})" if self.saved else self.number


def plans(store: Store, findings: Sequence[Finding], wanted: str) -> list[Plan]:
    """All transitions in order of time, those with a number, or those `around` a moment with their scores.

    Raises PcmklogError where there is none.
    """
    found = _all(store)
    if not found:
        raise PcmklogError("No scheduler planned anything in these logs: the logs of the DC may be missing.")
    if not wanted:
        return found
    if wanted.startswith("around "):
        span = store.one(SPAN)
        assert span is not None
        known = moments.Known(span.first, span.last, {finding.id: finding.at for finding in findings}, store.zone)
        chosen = _around(found, moments.moment(wanted.removeprefix("around ").strip(), known))
    else:
        chosen = named(found, wanted)
    return [replace(plan, scores=scores(store, plan.source)) for plan in chosen]


def named(found: Sequence[Plan], wanted: str) -> list[Plan]:
    """Those with a number, or else an input of that path, name or number; the `last` one.  PcmklogError for none."""
    name = re.sub(r"\.(?:bz2|gz|xml|raw)\b.*", "", wanted.rpartition("/")[2])
    chosen = (
        [*found[-1:]]
        if wanted == "last"
        else [plan for plan in found if plan.number == wanted]
        or [plan for plan in found if "/" in wanted and f"/{plan.input}".endswith(f"/{wanted.lstrip('/')}")]
        or [plan for plan in found if plan.saved and name in (plan.saved, plan.saved.rpartition("-")[2])]
    )
    if not chosen:
        numbers = ", ".join(dict.fromkeys(plan.number for plan in found[:12]))
        raise PcmklogError(f"There is no transition {wanted}; there are {numbers}{' ...' if len(found) > 12 else ''}.")
    return chosen


def _around(found: Sequence[Plan], moment: float) -> list[Plan]:
    """The last plan before the moment and the first after it."""
    at = bisect_right([plan.ts for plan in found], moment)
    return [*found[max(at - 1, 0) : at + 1]]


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


def _all(store: Store) -> list[Plan]:
    results, inputs = Results(store), {(row.node, _input_name(row.path)): row for row in store.rows(INPUTS)}
    reasons, steps = _Rows(store.rows(REASONS)), _Rows(store.rows(STEPS))
    by_hand = [change for change in changes(store) if change.by_hand]
    by_node: dict[str, list[Transition]] = {}
    for one in transitions(store):
        if one.number is not None:
            by_node.setdefault(one.scheduler, []).append(one)
    times = sorted(one.ts for known in by_node.values() for one in known)
    planned: dict[str, list[float]] = {}  # when something was planned for a resource, by any scheduler
    for ts, name in sorted(
        (one.ts, move.resource) for known in by_node.values() for one in known for move in one.moves
    ):
        planned.setdefault(name, []).append(ts)
    found = []
    for node, known in by_node.items():
        begins = [known[0].ts - FIRST, *(one.ts for one in known), float("inf")]
        earlier: list[Step] = []
        for n, one in enumerate(known):
            before, after = begins[n], begins[n + 2]
            last = max(before, times[bisect_left(times, one.ts) - 1]) if one.ts > times[0] else before
            why = [Step(row.ts, _reason(row)) for row in reasons.between(node, before, one.ts)]
            why += [
                Step(each.ts, f"{'; '.join(each.edits)} (changed by {each.user or each.tool})")
                for each in by_hand
                if last - (each.ts % 1 == 0 < last % 1) < each.ts <= one.ts  # it may have been later in its second
            ]
            if not why and n and one.ts - known[n - 1].ts < ANEW:
                why = earlier  # planned again before much was done
            earlier = why
            told = {step.text: step for step in sorted(why, key=lambda step: step.ts or 0.0)}
            mine = [row for row in steps.between(node, one.ts, after) if row.number in (None, one.number)]
            operations = tuple(Step(row.ts, _operation(row)) for row in mine if row.kind != "transition.ended")
            said = store.event(one.event).text if one.event is not None else ""
            saved = SAVED.search(said)
            source = inputs.get((one.scheduler, saved[0])) if saved else None
            actions = tuple(_actions(one, results, after, planned, store.zone))
            plan = Plan(
                one.number or "", node, one.ts, tuple(told.values()), actions, operations,
                _result(mine, after), source.path if source else None, source.id if source else None,
                saved=saved[0] if saved else "", zone=store.zone,
                note=_explain_unread(source.path) if source and not source.has_text else "",
                until=max([one.ts, *(row.ts for row in mine), *(step.ts for step in actions if step.ts)]),
            )  # fmt: skip
            found.append(plan)
    return sorted(found, key=lambda plan: plan.ts)


def _reason(row: Row) -> str:
    """Why a plan was made: what ended the one before, or what the scheduler found."""
    text = ABORTED.sub("", str(row.text).partition(" | ")[0].strip("* "))
    if old := TRIGGERED.match(text):
        cause = CAUSE.search(old[1])
        return f"{old[2]} ({cause[1]} {cause[2]})" if cause else old[2]
    return text


def _operation(row: Row) -> str:
    return f"{row.operation} on {row.place}: {row.result}" if row.result else str(row.text).partition(" | ")[0]


def _actions(
    one: Transition, results: Results, until: float, planned: Mapping[str, list[float]], zone: Zone
) -> list[Step]:
    told = [Step(one.ts, f"fence {node}") for node in sorted(one.fences)]
    told += [Step(one.ts, f"shut down {node}") for node in sorted(one.stops)]
    for move in one.moves:
        later = planned[move.resource][bisect_right(planned[move.resource], one.ts) :]  # has the results from then on
        result = results.of(move, min([until, *later[:1]]))
        came = f"{'ok' if result.ok else 'failed'} at {clock(result.ts, zone)}" if result else "no result in these logs"
        told.append(Step(result.ts if result else None, f"{_move(move)}: {came}"))
    return told


def _move(move: Move) -> str:
    where = f" {move.source} -> {move.target}" if move.source and move.target else f" on {move.target or move.source}"
    return f"{move.action} {move.resource}{where if move.source or move.target else ''}"


def _result(steps: Sequence[Row], next_own: float) -> str:
    ended = [row for row in steps if row.kind == "transition.ended"]
    if ended:
        return str(ended[-1].result or "complete").strip().lower()
    return "replaced by the next plan" if next_own < float("inf") else "no result in these logs"


def _input_name(path: str) -> str:
    """Return the name by which the scheduler logs the input in a file."""
    return path.replace("!", "/").rpartition("/")[2].removesuffix(".bz2").removesuffix(".xml")


def _explain_unread(path: str) -> str:
    return (
        f"The content of {path} was not read: only the first 200 scheduler inputs, and 200 more with another "
        "configuration, are in a database that an earlier release saved. Take the file from the bundle itself."
    )
