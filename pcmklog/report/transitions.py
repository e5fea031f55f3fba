"""Describe Pacemaker's transitions for `pcmklog transition` and the HTML report.

Each transition becomes a `Plan` with three lists of `Step`: the reasons why the scheduler ran, the actions that it
planned (such as a move), and the operations that the nodes then executed.  DC means the Designated Controller.
"""

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import pairwise
from math import inf
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import LEAD_UP_S
from pcmklog.database.rows import group_rows
from pcmklog.parsers.cib.values import PROMOTED, STARTED
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.narrative.clauses.decisions import describe_decision
from pcmklog.report.narrative.entries import spell_prose, word_entry
from pcmklog.state.config.changes import read_changes
from pcmklog.state.fencing.requests import read_fencings
from pcmklog.state.placement.history import load_placement
from pcmklog.state.reactions.history import add_origins, list_plan_decisions
from pcmklog.state.reactions.model import Decision, OptionValue
from pcmklog.state.resources.transition_results import REQUEST, ActionResult, Execution, list_executions
from pcmklog.state.resources.transitions import LogPosition, Move, Transition, count_earlier
from pcmklog.store import Row, Store
from pcmklog.timeline.build import read_timeline
from pcmklog.words import IN_UTC, Zone, clock

REASONS = """
select ts, source, line, node, kind, text from event
where ts between ? and ? and kind in (
  'transition.aborted', 'node.unclean', 'node.standby', 'node.maintenance', 'node.shutdown_scheduled',
  'fencing.scheduled', 'fencing.blocked', 'resource.failure_recorded', 'resource.restart_prevented',
  'resource.not_allowed', 'resource.banned', 'resource.held_by_quorum', 'resource.unrecoverable',
  'scheduler.no_quorum', 'scheduler.no_fencing', 'scheduler.unrunnable'
)
  -- The controller logs these two when its own state changes, for example during a join.  No peer has halted.
  and coalesce(fields->>'reason', '') not in ('Peer Halt', 'Peer Cancelled')
order by ts, id
"""
INPUTS = """
select id, node, path, id in (select source from chunk) as has_text from source
where path similar to '.*pe-(input|warn|error)-[0-9]+.*' order by id desc
"""
TRIGGERS = frozenset({"node-joined", "node-rejoined", "node-lost"})
"""The timeline entries that cause a transition.  The DC's own lines do not say which node they concern."""
SAME_REASONS_S = 2.0  # a plan without reasons inherits those of a plan that is less than this much older
NOTHING, NO_RESULT = "nothing to do", "no result in these logs"
OK, FAILED = "ok", "failed"
ABORTED = compile_lazily(r"^Transition (?:-?\d+ )?aborted(?: by|:) ")
TRIGGERED = compile_lazily(r"^(?:\w+:\d+ - )?Triggered transition abort \((.*)\) : (.*)")
"""The form of an abort in old versions: `Triggered transition abort (<details>) : <reason>`."""
OPERATION = compile_lazily(r"(\S+_\d+) ")  # such as `web_monitor_10000`, at the start of the reason for an abort
CAUSE = compile_lazily(r"tag=(\w+), id=([^(,][^,]*)")  # the changed CIB element in the details of TRIGGERED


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
    event: int | None = None
    transition: Transition | None = field(default=None, compare=False, repr=False)
    ended: float | None = None  # `until` also covers the later failure of a monitor that it started

    @property
    def name(self) -> str:
        """Its number, and what its input is called."""
        return f"{self.number} ({self.saved})" if self.saved else self.number


class _FencingResult(NamedTuple):
    ended: float
    target: str
    outcome: str


def list_plans(store: Store, since: float = -inf, until: float = inf) -> list[Plan]:
    """Return the transitions in order of time, as far as the lines of a time range show them."""
    executions = list_executions(store, since, until)
    if not executions:
        return []
    inputs = {(row.node, _input_name(row.path)): row for row in store.rows(INPUTS)}
    fencings = sorted(_list_fencing_results(store))
    reasons = _map_reasons(store, [execution.transition for execution in executions], since, until)
    plans = []
    for execution in executions:
        transition, end = execution.transition, execution.end
        why = tuple({step.text: step for step in reasons[transition.event]}.values())
        actions = tuple(_list_actions(execution, fencings, store.zone))
        operations = tuple(_list_operations(execution))
        ended = max(end.ts, transition.ts) if end else None
        plan = Plan(
            transition.number or "", transition.scheduler, transition.ts, why, actions, operations,
            result=_describe_result(execution, actions), input=None, saved=transition.saved, zone=store.zone,
            event=transition.event, transition=transition, ended=ended,
            until=max([ended or transition.ts, *(step.ts for step in (*operations, *actions) if step.ts)]),
        )  # fmt: skip
        if saved := inputs.get((transition.scheduler, transition.saved)):
            note = "" if saved.has_text else _explain_unread(saved.path)
            plan = replace(plan, input=saved.path, source=saved.id, note=note)
        plans.append(plan)
    return plans


def _map_reasons(
    store: Store, transitions: Sequence[Transition], since: float, until: float
) -> dict[int | None, list[Step]]:
    """Return the reasons for each transition by its event.  They are what happened since the transition before it."""
    by_dc: dict[str, list[Transition]] = group_rows(transitions, "scheduler")
    positions_by_dc = {dc: [transition.last_line for transition in planned] for dc, planned in by_dc.items()}
    all_positions = [transition.last_line for transition in transitions]
    reasons: dict[int | None, list[Step]] = {transition.event: [] for transition in transitions}
    for position, dc, step in sorted(_list_possible_reasons(store, since, until), key=lambda found: found[0]):
        # A reason belongs to the next transition of its DC, or of any DC if the reason concerns all of them.
        planned, positions = (by_dc.get(dc, []), positions_by_dc.get(dc, [])) if dc else (transitions, all_positions)
        index = count_earlier(positions, position, is_reaction=False)
        if index == len(planned):
            continue
        transition = planned[index]
        # No earlier transition limits the age of the reasons for a DC's first transition, so a time limit applies.
        is_first = transition is by_dc[transition.scheduler][0]
        if not is_first or transition.ts - position.ts <= LEAD_UP_S:
            reasons[transition.event].append(step)
    for planned in by_dc.values():
        for earlier, transition in pairwise(planned):
            if not reasons[transition.event] and transition.ts - earlier.ts < SAME_REASONS_S:
                reasons[transition.event] = reasons[earlier.event]  # it was planned again before much was done
    return reasons


def _list_possible_reasons(store: Store, since: float, until: float) -> Iterator[tuple[LogPosition, str | None, Step]]:
    """Yield each reason with its position, and with the DC that it concerns unless it concerns any."""
    entries = [entry for entry in read_timeline(store) if entry.kind in TRIGGERS and since <= entry.ts <= until]
    events = store.known({proof for entry in entries for proof in entry.proofs[:1] if isinstance(proof, int)})
    for entry in entries:
        proof = entry.proofs[0]
        line = events[proof] if isinstance(proof, int) else proof
        step = Step(entry.ts, f"{entry.node}: {spell_prose(word_entry(entry))}".removesuffix("."), kind=entry.kind)
        # Each side of a partition has its own DC, so an entry counts only for the nodes that saw it.
        for dc in entry.details.nodes or [None]:
            yield LogPosition(entry.ts, line.source, line.line), dc, step
    for row in store.rows(REASONS, since, until):
        yield LogPosition(row.ts, row.source, row.line), row.node, _quote_reason(row)
    for change in read_changes(store):
        if change.by_hand and since <= change.ts <= until:
            step = Step(change.ts, f"{'; '.join(change.edits)} (changed by {change.user or change.tool})")
            yield LogPosition(change.ts, change.proof.source, change.proof.line), None, step


def _quote_reason(row: Row) -> Step:
    """Return what ended the transition before, or what the scheduler found, in the words of the log."""
    quote = ABORTED.sub("", str(row.text).partition(" | ")[0].strip("* "))
    if old := TRIGGERED.match(quote):
        cause = CAUSE.search(old[1])
        quote = f"{old[2]} ({cause[1]} {cause[2]})" if cause else old[2]
    operation = OPERATION.match(quote)
    return Step(row.ts, quote, kind=row.kind, quote=quote, operation=operation[1] if operation else "")


def _list_operations(execution: Execution) -> Iterator[Step]:
    for line in execution.lines:
        if line.kind != REQUEST:
            result = f"{line.operation_key} on {line.node}: {line.result}"
            yield Step(line.ts, result if line.result else line.text.partition(" | ")[0])


def _list_fencing_results(store: Store) -> Iterator[_FencingResult]:
    for row in read_fencings(store):
        if row.ended is not None and (row.is_done or row.outcome == "failed"):
            yield _FencingResult(row.ended, row.target, OK if row.is_done else FAILED)


def _list_actions(execution: Execution, fencings: Sequence[_FencingResult], zone: Zone) -> Iterator[Step]:
    transition = execution.transition
    # The result of a planned fencing operation is the last one for its target before the next transition.
    first, stop = (bisect_right(fencings, ts, key=lambda row: row.ended) for ts in (transition.ts, execution.next_at))
    decided = {row.target: row for row in fencings[first:stop]}
    for node in sorted(transition.fences):
        if fencing := decided.get(node):
            text = f"fence {node}: {fencing.outcome} at {clock(fencing.ended, zone)}"
            yield Step(fencing.ended, text, fencing.outcome, verb="fence", subject=node)
        else:
            yield Step(transition.ts, f"fence {node}", verb="fence", subject=node)
    for node in sorted(transition.stops):
        yield Step(transition.ts, f"shut down {node}", verb="shut down", subject=node)
    for move, result in execution.actions.items():
        yield Step(
            result.last.ts if result.last else None,
            f"{_describe_move(move)}: {_describe_action_result(move, result, zone)}",
            result.state if result.state in (OK, FAILED) else "",
            verb=move.action,
            subject=move.resource,
            nodes=tuple(filter(None, (move.source, move.target))),
        )


def _describe_move(move: Move) -> str:
    if move.source and move.target and move.source != move.target:
        return f"{move.action} {move.resource} {move.source} -> {move.target}"
    node = move.target or move.source
    return f"{move.action} {move.resource} on {node}" if node else f"{move.action} {move.resource}"


def _describe_action_result(move: Move, result: ActionResult, zone: Zone) -> str:
    if result.state == "blocked":
        return f"blocked because of {move.reason.removesuffix(' (blocked)')}" if move.reason else "blocked"
    words = {"planned again": "left to the next plan", "unknown": NO_RESULT}.get(result.state, result.state)
    if result.last is None:
        return words
    operation, at = result.last.operation, clock(result.last.ts, zone)
    if result.state == OK:
        return f"ok at {at}"
    if result.state == FAILED:
        return f"failed at {at} (the {operation.task} on {operation.node} {result.last.outcome})"
    return f"{words} after the {operation.task} at {at}"


def _describe_result(execution: Execution, actions: Sequence[Step]) -> str:
    if any(action.outcome == FAILED for action in actions):
        return FAILED  # Pacemaker calls such a transition complete, too
    if execution.end:
        return (execution.end.result or "complete").strip().lower()
    return "replaced by the next plan" if execution.next_at < inf else NO_RESULT


def add_placement_reasons(store: Store, plan: Plan) -> Plan:
    """Return the plan with the reasons from its input why resources leave their nodes."""
    transition = plan.transition
    if transition is None or plan.source is None or plan.note:
        return plan
    leaving = [move for move in transition.moves if move.source and move.source != move.target]
    obstacles = _find_obstacles(store, plan.source, leaving) if leaving else {}
    texts = [f"{', '.join(dict.fromkeys(names))} {obstacle}" for obstacle, names in obstacles.items()]
    if not obstacles and any(move.target for move in leaving):  # the resources could have stayed
        texts += _describe_move_decisions(store, transition)
    return replace(plan, why=(*plan.why, *(Step(None, text) for text in texts)))


def _find_obstacles(store: Store, source: int, leaving: Sequence[Move]) -> dict[str, list[str]]:
    """Return what kept resources from staying on their nodes, each with the names of these resources."""
    placement = load_placement(store, source)
    obstacles: dict[str, list[str]] = {}
    for move in leaving:
        name, is_demoted = strip_instance(move.resource), move.action == "demote"
        if placement and name in placement.resources and move.source in placement.nodes:
            chain = placement.chain(name, PROMOTED if is_demoted else STARTED, move.source)
            if roots := "; ".join(reason.text for reason in chain if not reason.after):
                cannot = "cannot be promoted" if is_demoted else "cannot run"
                obstacles.setdefault(f"{cannot} on {move.source}: {roots}", []).append(name)
    return obstacles


def _describe_move_decisions(store: Store, transition: Transition) -> Iterator[str]:
    """Yield the settings that decided the moves of a transition, as the incident's "Cluster response" has them."""
    alike: dict[tuple[object, ...], list[Decision]] = {}
    for decision in list_plan_decisions(store, transition):
        reaction = decision.reaction
        is_by_default = all(isinstance(setting, OptionValue) and setting.is_default for setting in decision.settings)
        if reaction.kind == "move" and not is_by_default:  # a default does not explain why anything had to move
            alike.setdefault((decision.entry, reaction.node, reaction.target, decision.settings), []).append(decision)
    for decisions in alike.values():
        # `add_origins` is called only to drop the settings that count only if the logs show their change.
        decision = add_origins(store, decisions[0])._replace(origins=())
        resources = [decision.reaction.resource for decision in decisions]
        if decision.settings and (sentence := describe_decision(decision, resources)):
            yield sentence.removesuffix(".")


def _input_name(path: str) -> str:
    """Return the name by which the scheduler logs the input in a file."""
    return path.replace("!", "/").rpartition("/")[2].removesuffix(".bz2").removesuffix(".xml")


def _explain_unread(path: str) -> str:
    return (
        f"The content of {path} was not read: only the first 200 scheduler inputs, and 200 more with another "
        "configuration, are in a database that an earlier release saved. Take the file from the bundle itself."
    )
