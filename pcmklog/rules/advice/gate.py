"""The gate that all steps pass before a reader sees them.  It judges by the state at the end of the logs.

1. Where copies of data may differ, each step that changes something is risky, unless it is declared harmless.
   The precautions come before the first of them.
2. A step whose reason has passed is not given.
3. Steps come in an order that works: see `Stage`.  What the reader does by hand never shares a step with what follows.
4. A view that has room for only some steps shows the first ones, and at least those that are `required`.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Sequence
from itertools import groupby
from math import inf
from typing import NamedTuple

from pcmklog.model import AdviceStep, Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.guard import LOSES_DATA
from pcmklog.rules.advice.next_step import join_steps, list_safe_steps, prefix_step
from pcmklog.rules.advice.precautions import FinalState, Safeguards
from pcmklog.rules.advice.render import render_steps
from pcmklog.rules.advice.table import Stage, find_stage

PLAIN_STARTS = ("start-cluster", "start-pacemaker")
NEED_COROSYNC = ("start-pacemaker", "restart-pacemaker")
LAGS = ("RSC817", "RSC818")  # their findings end when the copy follows again, or its primary is gone
WITHOUT_COROSYNC = ("stopped", "no corosync", "down")
START_BOTH = "1. Corosync is not running on <node>. Start it, and then Pacemaker:\n@start-cluster"
NOTHING_LEFT = AdviceStep("Nothing is left to do for this: it was over before the logs end.", effect="reads")


class Action(NamedTuple):
    """A step for a `fault` and its nodes; it `restores` the service or the redundancy, or else only removes a cause."""

    step: AdviceStep
    nodes: tuple[str | None, ...] = ()
    restores: bool = True
    is_stopgap: bool = False  # it repairs nothing
    guards_data: bool = False  # it answers the refusal of an agent
    fault: Finding | None = None
    stage: Stage | None = None  # where the commands of the step do not decide that
    origin: tuple[str, ...] = ()  # the entries of the catalogue, the rule or the function that it is from
    is_sequel: bool = False  # it completes an earlier step
    power_note: str | None = None  # that its node may be off; empty if the step says so itself


class Plan(NamedTuple):
    """The actions that have passed the gate, each with its stage."""

    actions: Sequence[Action] = ()

    def select(self, *stages: Stage) -> list[AdviceStep]:
        """Return the steps of some stages."""
        return [action.step for action in self.actions if action.stage in stages]

    def drop_told(self, told: Container[object]) -> Plan:
        """Return the plan without the later steps that the reader has seen already; the required ones stay."""
        kept = [action.step for action in self.actions[: self.required]] + [self.next_step]
        return Plan([action for action in self.actions if action.step in kept or action.step not in told])

    @property
    def required(self) -> int:
        """How many of the first steps a reader needs, so as not to be left with a cluster that is down or on hold."""
        closing = (Stage.PRECAUTION, Stage.CHOICE, Stage.START, Stage.CLEAN_UP, Stage.RELEASE)
        urgent = ((n, action) for n, action in enumerate(self.actions, 1) if action.restores)
        ends = (n for n, action in urgent if action.is_sequel or action.stage in closing)
        return max(ends, default=min(len(self.actions), 1))

    @property
    def next_step(self) -> AdviceStep | None:
        """What a view with a single step shows: the first that is no stopgap, or all that the precautions require."""
        if self.select(Stage.PRECAUTION):
            return join_steps([action.step for action in self.actions[: self.required]])
        return next((action.step for action in self.actions if not action.is_stopgap), None)


def is_risky(step: AdviceStep) -> bool:
    """Return whether a step may change something, and is not declared harmless."""
    return step.effect != "reads" and not step.is_harmless


def plan_actions(actions: Iterable[Action], state: FinalState, *, is_at_stake: bool = False) -> Plan:
    """Return what is left of the actions, in a working order and behind their precautions.

    With `is_at_stake` the precautions are given even if none of these actions is risky.
    """
    pieces = [_Piece(part, action) for action in actions for part in _take_apart(action)]
    pieces = _start_corosync_first(_drop_passed(pieces, state), state)
    if state.differing and (is_at_stake or any(is_risky(part.step) or part.guards_data for part, _ in pieces)):
        pieces = _add_safeguards(pieces, state)
    distinct: dict[object, _Piece] = {}
    for piece in _sort_pieces(pieces):
        step, nodes = piece.part.step, frozenset(_list_nodes(piece.part))
        distinct.setdefault((step.commands, nodes) if nodes and _only_runs(step, PLAIN_STARTS) else step, piece)
    return Plan([*_note_power_once(_join_pieces([*distinct.values()]), state)])


def _note_power_once(actions: Iterable[Action], state: FinalState) -> Iterator[Action]:
    """Yield the actions; only the first that needs a node which may be off says so."""
    powered: set[str | None] = set()
    for action in actions:
        if action.stage == Stage.PRECAUTION:
            powered |= state.off_with_copies
        note = action.power_note if powered.isdisjoint(action.nodes[:1]) else None
        if note is not None:
            powered.update(action.nodes[:1])
        yield action._replace(step=prefix_step(note, action.step), power_note="") if note else action


def select_current(steps: Iterable[AdviceStep], state: FinalState, fault: Finding | None = None) -> list[AdviceStep]:
    """Return what is left of the steps of a rule.  They are partly alternatives, and so keep their order."""
    actions = (Action(step, (fault.node,) if fault else (), fault=fault) for step in steps)
    pieces = [_Piece(part, action) for action in actions for part in _take_apart(action)]
    return [action.step for action in _join_pieces(_start_corosync_first(_drop_passed(pieces, state), state))]


def guard_options(steps: Sequence[AdviceStep], state: FinalState, fault: Finding) -> list[AdviceStep]:
    """Return the advice of a finding: what is left of its steps, within their safeguards."""
    left = select_current(steps, state, fault)
    if steps and not left:
        return [NOTHING_LEFT]
    before, after = find_frame(left, state)
    return [*before, *(step for step in left if not _is_part_of(step, after)), *after]


def _is_part_of(step: AdviceStep, release: Sequence[AdviceStep]) -> bool:
    """Return whether a step would do too early what the release does, such as ending the maintenance mode."""
    given = {line for later in release for line in later.command_lines}
    return step.effect != "reads" and bool(step.command_lines) and given.issuperset(step.command_lines)


def find_frame(steps: Iterable[AdviceStep], state: FinalState) -> tuple[list[AdviceStep], list[AdviceStep]]:
    """Return what has to come before and after some steps."""
    precautions, choices, release = state.safeguards if any(map(is_risky, steps)) else Safeguards()
    return [*precautions, *choices], [*release]


class _Piece(NamedTuple):
    """A `part` of an action that has one stage."""

    part: Action
    whole: Action


def _take_apart(action: Action) -> Iterator[Action]:
    stage = action.stage or Stage.REPAIR
    for place, step in enumerate(action.step.parts or [action.step]):
        stage = max(stage, find_stage(step.commands))
        yield action._replace(step=step, stage=stage, is_sequel=place > 0)


def _list_nodes(action: Action) -> set[str]:
    """Return the nodes that the changing commands of an action are for; none if one is for all, or for any."""
    own = next(iter(action.nodes), None) or ""
    places = [(named or own) if on == "node" else "" for line, on, named in action.step.changes if line]
    return {*places} if all(places) else set()


def _drop_passed(pieces: Sequence[_Piece], state: FinalState) -> list[_Piece]:
    """Return the pieces that are still needed; a start is, if an earlier step may stop something."""
    left: list[_Piece] = []
    for piece in pieces:
        may_stop = any(part.step.effect in ("interrupts", LOSES_DATA) for part, _ in left)
        if not (_is_copy_mended(piece.whole, state) or (_is_started(piece.part, state) and not may_stop)):
            left.append(piece)
    return left


def _is_copy_mended(action: Action, state: FinalState) -> bool:
    """Return whether an action is for a lag that has ended, or would replace a copy that has started since."""
    if (fault := action.fault) is None:
        return False
    if fault.code in LAGS and fault.until is not None:
        return action.step.effect == LOSES_DATA or (is_risky(action.step) and not state.differing)
    if not (fault.resources and fault.operation and (action.guards_data or action.step.effect == LOSES_DATA)):
        return False
    if strip_instance(fault.resources[0]) in state.single and not action.guards_data:
        return False
    started = state.started.get((strip_instance(fault.resources[0]), fault.node or ""), -inf)
    return fault.operation == "start" and started > (fault.until or fault.at or inf)


def _is_started(action: Action, state: FinalState) -> bool:
    """Return whether an action only starts the cluster on nodes where that has happened since its fault."""
    if not (action.fault and _only_runs(action.step, PLAIN_STARTS) and (nodes := _list_nodes(action))):
        return False
    return all(state.started.get(("", node), -inf) > (action.fault.until or action.fault.at or inf) for node in nodes)


def _only_runs(step: AdviceStep, names: Sequence[str]) -> bool:
    return bool(step.commands) and not _is_by_hand(step) and all(name in names for name in step.commands)


def _is_by_hand(step: AdviceStep) -> bool:
    """Return whether pasting the commands of a step does not complete it."""
    return not step.changes or not all(line for line, _, _ in step.changes)


def _start_corosync_first(pieces: Sequence[_Piece], state: FinalState) -> list[_Piece]:
    """Return the pieces with a start of the whole stack where Pacemaker alone would find no Corosync."""
    down = {node for node, standing in state.nodes.items() if standing in WITHOUT_COROSYNC}
    done: list[_Piece] = []
    for piece in pieces:
        part, nodes = piece.part, sorted(_list_nodes(piece.part) & down)
        down -= {*nodes} if part.stage == Stage.START else set()
        if not nodes or {*NEED_COROSYNC}.isdisjoint(part.step.commands):
            done.append(piece)
            continue
        starts = []
        for node in nodes:
            environment = state.find_environment(node) if state.find_environment else state.environment
            steps = list_safe_steps(render_steps(START_BOTH, environment, {"node": node}.get))
            starts += [part._replace(step=step, nodes=(node,)) for step in steps]
        done += [_Piece(start, start) for start in starts]
        done += [] if starts and _only_runs(part.step, NEED_COROSYNC) else [piece]
    return done


def _add_safeguards(pieces: Sequence[_Piece], state: FinalState) -> list[_Piece]:
    """Return the pieces with the safeguards, and without what these say better or do later."""
    precautions, choices, release = state.safeguards
    stages = (Stage.PRECAUTION, precautions), (Stage.CHOICE, choices), (Stage.RELEASE, release)
    added = [Action(step, stage=stage, origin=("precautions.toml",)) for stage, steps in stages for step in steps]
    chosen = {own.resource for own in state.differing if own.rivals and own.software.replication}

    def is_covered(part: Action) -> bool:
        names = map(strip_instance, part.fault.resources) if part.fault else ()
        is_answered = part.guards_data and part.stage == Stage.REPAIR and not chosen.isdisjoint(names)
        return is_answered or _is_part_of(part.step, release)

    return [*(_Piece(action, action) for action in added), *(piece for piece in pieces if not is_covered(piece.part))]


def _sort_pieces(pieces: Sequence[_Piece]) -> list[_Piece]:
    """Return what restores before the rest, each by stage.  A start is as urgent as the cleanup that it precedes."""
    urgent = {part.stage for part, _ in pieces if part.restores}
    is_awaited = not urgent.isdisjoint((Stage.CLEAN_UP, Stage.RELEASE))
    raised = (
        _Piece(part._replace(restores=True) if is_awaited and part.stage == Stage.START else part, whole)
        for part, whole in pieces
    )
    return sorted(raised, key=lambda piece: (not piece.part.restores, piece.part.stage))


def _join_pieces(pieces: Sequence[_Piece]) -> Iterator[Action]:
    """Yield an action whole if all its parts are still together and can be pasted in one go; else its parts."""
    for _, group in groupby(pieces, lambda piece: id(piece.whole)):
        own = [*group]
        parts, whole = [piece.part for piece in own], own[0].whole.step
        has_second_repair = any(part.stage == Stage.REPAIR for part in parts[1:])  # it may move a running service
        needs_pause = has_second_repair or any(map(_is_by_hand, whole.parts[:-1]))
        if tuple(part.step for part in parts) == whole.parts and not needs_pause:
            yield parts[-1]._replace(step=whole)
        else:
            yield from parts
