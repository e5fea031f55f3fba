"""Put the steps that a reader sees together: the repairs, the runbooks, and a warning before each step that needs one.

A step whose reason has passed is not given, and one whose premise is false is withheld (premises.py).
Where a runbook is withheld, a step says what to find out first.
The steps that restore the service come before those that prevent a recurrence.
"""

from collections.abc import Container, Iterable, Iterator, Sequence
from enum import Enum, auto
from functools import partial
from itertools import chain, pairwise
from math import inf
from typing import NamedTuple

from pcmklog.model import AdviceStep, Finding, Goal
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.advice.edits import MAY_UNFENCE
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.guard import CAUTION, LOSES_DATA
from pcmklog.rules.advice.hazard_steps import get_entry, is_dormant, load_words, summarize_warning, write_warning
from pcmklog.rules.advice.next_step import join_steps, prefix_step
from pcmklog.rules.advice.premises import drop_wait_for_work, find_false_premise, write_notice
from pcmklog.rules.advice.recovery import (
    Recovery,
    Ruling,
    can_reach,
    fit_goal,
    identify_goal,
    is_withheld_by,
    merge_goals,
    write_decisions,
    write_withheld,
)
from pcmklog.rules.advice.render import fill_text, state_goals
from pcmklog.rules.advice.runbook import (
    FAILURE_CLEARED,
    FENCING_RETRIED,
    MAINTENANCE_ENDED,
    NODE_RUNS,
    STARTS,
    load_runbooks,
)
from pcmklog.rules.advice.table import load_commands
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.hazards import Hazard
from pcmklog.state.nodes.roster import WITHOUT_COROSYNC
from pcmklog.state.placement.consequences import list_switching_devices
from pcmklog.words import listing

LAGS = ("RSC817", "RSC818")  # their findings end when the copy follows again, or its primary is gone
SUDDEN_ENDS = ("ORD109", "FRK203")  # a node can start again before anyone knows why it or its Corosync ended
APPLYING_RUNBOOKS = frozenset(
    ("cib-saved", "corosync-reloaded", "node-restarted", "pacemaker-restarted", "resource-restarted")
)
"""Unless a service waits for them, these runbooks only prepare a repair or make it take effect."""
DATA_CHECKS = frozenset(("check-interrupted-stop", "storage-early-by-unit", "storage-logged-out"))  # of the catalogue
AS_IN_PREVIOUS_STEP = f"{CAUTION} The warning in the previous step also applies to the following change."
NOTHING_LEFT = AdviceStep(
    "No action is needed, because the problem was over before the end of the logs.", effect="reads"
)


class Stage(Enum):
    """The part of a plan that a step belongs to."""

    HAZARD = auto()  # directly before the first step that can set it off
    REPAIR = auto()
    RUNBOOK = auto()
    GOAL = auto()  # in the place of a runbook
    FOLLOW_UP = auto()


class Action(NamedTuple):
    """A step for a `fault` and its nodes; it `restores` the service or the redundancy, or else only removes a cause."""

    step: AdviceStep
    nodes: tuple[str | None, ...] = ()
    restores: bool = True
    is_stopgap: bool = False  # it repairs nothing
    guards_data: bool = False  # it answers the refusal of an agent
    fault: Finding | None = None
    stage: Stage = Stage.REPAIR
    origin: tuple[str, ...] = ()  # the entries of the catalogue, the rule or the runbook that it is from
    resources: tuple[str, ...] = ()  # to which its effect is confined
    is_preamble: bool = False  # it only leads up to the next step
    warning: str = ""  # if its step warns of a hazard, the same in one sentence
    refers_back: bool = False  # to the caution of the previous step
    is_decision: bool = False  # it ends a hazard, and does not belong to any one repair
    is_completion: bool = False  # it follows from the final state, whatever the cause was

    @property
    def is_essential(self) -> bool:
        """Whether it protects data or restores a service or a node, and so stays next to an author's conclusion."""
        if self.stage == Stage.RUNBOOK:
            return self.restores or APPLYING_RUNBOOKS.isdisjoint(self.origin)
        return self.holds_for_any_cause or (self.restores and self.step.effect != "reads")

    @property
    def holds_for_any_cause(self) -> bool:
        """Whether it follows from the state of the cluster and its data, and is not a repair of our cause."""
        protects_data = self.guards_data or self.is_decision or not DATA_CHECKS.isdisjoint(self.origin)
        is_recovery = self.is_completion or (self.is_preamble and self.restores)
        return protects_data or is_recovery or self.stage in (Stage.HAZARD, Stage.RUNBOOK, Stage.GOAL)


class Plan(NamedTuple):
    """Actions in the order in which they are taken."""

    actions: Sequence[Action] = ()

    def select(self, *stages: Stage) -> list[AdviceStep]:
        """Return the steps of some stages."""
        return [action.step for action in self.actions if action.stage in stages]

    def drop_told(self, told: Container[object]) -> Plan:
        """Return the plan without the later steps that the reader has seen already; the required ones stay."""
        kept = [action.step for action in self.actions[: self.required]] + [self.next_step]
        kept += (one.step for one, later in pairwise(self.actions) if later.refers_back and later.step not in told)
        left = [own for own in self.actions if own.step in kept or own.step not in told or own.stage == Stage.HAZARD]
        while left and left[-1].stage == Stage.HAZARD and left[-1].step not in kept:  # it would guard nothing
            left.pop()
        return Plan(left)

    def as_prevention(self) -> Plan:
        """Return the plan of an incident that is over: unless a hazard or a recovery is left, nothing is urgent."""
        if self.select(Stage.HAZARD, Stage.RUNBOOK, Stage.GOAL):
            return self
        return Plan([action._replace(restores=False) for action in self.actions])

    def covers(self, other: Plan) -> bool:
        """Return whether the required steps include those of another plan; runbooks may differ in their words."""
        own = [action.step for action in self.actions[: self.required]]
        changes = {step.changes for step in own if step.commands and step.changes}
        return bool(other.actions) and all(
            action.step in own or (action.stage == Stage.RUNBOOK and action.step.changes in changes)
            for action in other.actions[: other.required]
        )

    @property
    def required(self) -> int:
        """How many of the first steps a reader needs, so as not to be left with a cluster that is down."""
        has_urgent = any(action.restores for action in self.actions)
        first_part = [action for action in self.actions if action.restores == has_urgent]
        ends = [n for n, own in enumerate(first_part, 1) if own.restores and own.stage in (Stage.RUNBOOK, Stage.GOAL)]
        guarded = [n + 1 for n, action in enumerate(first_part, 1) if action.stage == Stage.HAZARD]
        return min(len(self.actions), max((1, *ends, *guarded)))

    @property
    def next_step(self) -> AdviceStep | None:
        """What a view with a single step shows: the first that is no stopgap, or all that a hazard requires."""
        if self.select(Stage.HAZARD):
            return join_steps([action.step for action in self.actions[: self.required]])
        lasting = [action for action in self.actions if not action.is_stopgap]
        count = next((n for n, action in enumerate(lasting, 1) if not action.is_preamble), len(lasting))
        steps = [action.step for action in lasting[:count]]
        return join_steps(steps) if steps[1:] else next(iter(steps), None)


def is_risky(step: AdviceStep) -> bool:
    """Return whether the text of a step may change something, and is not declared harmless."""
    return bool(step.text) and step.effect != "reads" and not step.is_harmless


def plan_actions(actions: Iterable[Action], state: FinalState, at_stake: Sequence[Hazard] = ()) -> Plan:
    """Return the plan for some actions.  The hazards `at_stake` come first, even if no action can set them off."""
    left = [_hasten(action, state) for action in _assign_parts([*_drop_passed(actions, state)], state)]
    urgent = {identify_goal(goal) for action in left if action.restores for goal in action.step.goals}
    recovery = Recovery(state)
    body, rulings = _rule_on_phases(left, recovery)
    withheld = [ruling for ruling in rulings if not ruling.steps]
    in_the_way = [hazard for ruling in withheld for hazard in ruling.hazards]
    lasting = [hazard for hazard in state.hazards if hazard in recovery.state.hazards or hazard in in_the_way]
    leading = [hazard for hazard in lasting if hazard in at_stake]
    if withheld:
        is_urgent = any(identify_goal(ruling.goal) in urgent for ruling in withheld)
    else:
        is_urgent = bool(leading) or any(action.restores for action in left)
    return _frame(body, withheld, lasting, leading, state, is_urgent=is_urgent)


def _rule_on_phases(actions: Sequence[Action], recovery: Recovery) -> tuple[list[Action], list[Ruling]]:
    """Return the actions with their runbooks in order of urgency, and one ruling for each goal."""
    body, rulings = list[Action](), list[Ruling]()
    for phase in sorted({_rank_urgency(action) for action in actions}):
        own = [action for action in actions if _rank_urgency(action) == phase]
        ruled = {identify_goal(ruling.goal) for ruling in rulings}
        goals = merge_goals(goal for action in own for goal in action.step.goals if identify_goal(goal) not in ruled)
        new = [*map(recovery.rule_on, goals)]
        body += (action._replace(step=action.step._replace(goals=())) for action in _arrange(own, new))
        rulings += new
    return body, rulings


def plan_options(steps: Sequence[AdviceStep], state: FinalState, fault: Finding) -> Plan:
    """Return the advice of a finding.

    Its steps are partly alternatives, so their goals are only stated, and the warnings come before all of them.
    """
    resources = tuple(map(strip_instance, fault.resources)) if fault.operation else ()
    left = [*_drop_passed((Action(step, (fault.node,), fault=fault, resources=resources) for step in steps), state)]
    if steps and not left:
        return Plan([Action(NOTHING_LEFT)])
    goals = [goal for action in left for goal in action.step.goals]
    leading = [
        hazard
        for hazard in state.hazards
        if any(_can_set_off(action, hazard, state) for action in left)
        or (not is_dormant(hazard, state) and any(is_withheld_by(hazard, goal, state) for goal in goals))
    ]
    stated = [own._replace(step=state_goals(own.step._replace(goals=(*merge_goals(own.step.goals),)))) for own in left]
    return _frame(stated, (), leading, leading, state, is_urgent=True)


def _frame(
    body: Sequence[Action],
    withheld: Sequence[Ruling],
    hazards: Sequence[Hazard],
    leading: Sequence[Hazard],
    state: FinalState,
    *,
    is_urgent: bool,
) -> Plan:
    """Return the steps with the withheld goals, and with each hazard before the first step that it guards."""
    before = (n for n, own in enumerate(body, 1) if own.stage != Stage.FOLLOW_UP and (own.restores or not is_urgent))
    end = max(before, default=0)  # the place of the withheld goals
    actions = [*_warn(leading, state, Stage.HAZARD, restores=True)]
    warned, closing = [*leading], list[Hazard]()
    guarded = [[action] for action in body]  # each action behind its warnings
    afterwards: list[Action] = []
    for hazard in (hazard for hazard in hazards if hazard not in leading):
        place = _find_guarded(body, hazard, state)
        withholds = not is_dormant(hazard, state) and any(hazard in ruling.hazards for ruling in withheld)
        if withholds and (place is None or place >= end):
            closing.append(hazard)
        elif place is not None:
            restores = body[place].restores
            guarded[place][-1:-1] = _warn([hazard], state, Stage.HAZARD, restores=restores)
            if place < end:
                warned.append(hazard)
            else:
                afterwards += _close((), [hazard], state, restores=restores)
    actions += chain.from_iterable(guarded[:end])
    actions += _warn(closing, state, Stage.GOAL if end else Stage.HAZARD, restores=is_urgent)
    actions += _close(withheld, [*warned, *closing], state, restores=is_urgent)
    actions += (*chain.from_iterable(guarded[end:]), *afterwards)
    distinct: dict[str, Action] = {}
    for action in actions:
        distinct.setdefault(action.step.text, action)
    ordered = [*_drop_repeated_additions(sorted(distinct.values(), key=lambda action: not action.restores))]
    return Plan([*ordered[:1], *(_refer_to_caution(action, previous) for previous, action in pairwise(ordered))])


def _refer_to_caution(action: Action, previous: Action) -> Action:
    """Return a repair that refers to the caution of the repair directly before it, instead of repeating that."""
    if {action.stage, previous.stage} != {Stage.REPAIR} or action.restores != previous.restores:
        return action
    lines = action.step.text.split("\n")
    given = {line.strip() for line in previous.step.text.split("\n")}
    for place, line in enumerate(map(str.strip, lines)):
        is_caution = line.startswith(CAUTION) and not line.endswith(":")  # else it also introduces a command
        if is_caution and line in given and len(line) > len(AS_IN_PREVIOUS_STEP):
            lines[place] = lines[place].replace(line, AS_IN_PREVIOUS_STEP)
            return action._replace(step=action.step._replace(text="\n".join(lines)), refers_back=True)
    return action


def _drop_repeated_additions(actions: Iterable[Action]) -> Iterator[Action]:
    """Yield the actions so that a runbook does not repeat what the repair before it has asked for."""
    given: set[str] = set()
    for action in actions:
        repeated = given.intersection(action.step.additions) if action.stage == Stage.RUNBOOK else set()
        lines = (line for line in action.step.text.split("\n") if line.strip() not in repeated)
        yield action._replace(step=action.step._replace(text="\n".join(lines)))
        given.update(action.step.additions)


def _assign_parts(actions: Sequence[Action], state: FinalState) -> list[Action]:
    """Return the actions, of which those restore that the recovery needs; it does not wait for an investigation."""
    waiting = [goal for action in actions if action.restores for goal in action.step.goals]
    restoring = (
        own for own in actions if own.restores or _repairs_and_starts(own.step) or _unblocks(own.step, waiting, state)
    )
    urgent = {identify_goal(goal) for action in restoring for goal in action.step.goals}
    assigned = [action._replace(restores=True) if _is_awaited(action, urgent) else action for action in actions]
    goals = (goal for action in assigned if action.restores for goal in action.step.goals)
    starting = {node for goal in goals if goal.name == NODE_RUNS for node in goal.nodes}
    return [action._replace(restores=False) if _investigates_end(action, starting) else action for action in assigned]


def _hasten(action: Action, state: FinalState) -> Action:
    """Return an action that does not wait for planned work if a service is down and the recovery needs it."""
    if not action.restores:
        return action
    goals = tuple(drop_wait_for_work(goal, state) for goal in action.step.goals)
    return action._replace(step=action.step._replace(goals=goals))


def _repairs_and_starts(step: AdviceStep) -> bool:
    return is_risky(step) and any(goal.name == NODE_RUNS for goal in step.goals)


def _unblocks(step: AdviceStep, waiting: Sequence[Goal], state: FinalState) -> bool:
    """Return whether a goal of a step ends a hazard for which one of the `waiting` goals would be withheld."""
    for goal in step.goals:
        for hazard in state.hazards:
            is_ended = hazard.kind in load_runbooks()[goal.name].ends and not is_withheld_by(hazard, goal, state)
            if is_ended and any(is_withheld_by(hazard, other, state) for other in waiting):
                return True
    return False


def _investigates_end(action: Action, nodes: Container[str | None]) -> bool:
    """Return whether an action only asks why one of some nodes, or its Corosync, has ended."""
    fault, step = action.fault, action.step
    is_question = step.effect == "reads" and not step.goals
    return is_question and fault is not None and fault.code in SUDDEN_ENDS and fault.node in nodes


def _is_awaited(action: Action, urgent: Container[object]) -> bool:
    """Return whether an action has to precede an urgent goal: its own, or the cleanup of its failure."""
    failed = action.resources if action.fault and action.stage == Stage.REPAIR else ()
    cleanups = (Goal(FAILURE_CLEARED, values=(("resource", name),)) for name in failed)
    return any(identify_goal(goal) in urgent for goal in (*action.step.goals, *cleanups))


def _rank_urgency(action: Action) -> tuple[bool, bool]:
    return not action.restores, not action.is_stopgap


def _arrange(actions: Sequence[Action], rulings: Sequence[Ruling]) -> Iterator[Action]:
    """Yield repairs, runbooks and follow-ups.  A node is powered on only after the repairs on the other nodes.

    A repair that makes the cluster retry a failed resource follows the other repairs, which may remove the cause.
    """
    given = [ruling for ruling in rulings if ruling.steps]
    leads = _find_leads(actions, given)
    told = [own for own in actions if own.step.text and own not in leads.values()]
    repairs = sorted((action for action in told if action.stage == Stage.REPAIR), key=lambda own: own.step.retries)
    waiting = _list_waiting(repairs, given)
    urgency = actions[0].restores, actions[0].is_stopgap
    for ruling in rulings:
        yield from (Action(step, (), *urgency, origin=(ruling.goal.name,), is_preamble=True) for step in ruling.checks)
    yield from (action for action in repairs if action not in waiting)
    for ruling in given:
        yield from _arrange_runbook(ruling, leads.get(identify_goal(ruling.goal)), waiting, urgency)
    yield from (action for action in told if action.stage == Stage.FOLLOW_UP)


def _find_leads(actions: Sequence[Action], given: Sequence[Ruling]) -> dict[object, Action]:
    """Return the last repair by its goal, if it is a mere remark that can open the runbook of that goal."""
    goals = {identify_goal(ruling.goal) for ruling in given}
    last = [own for own in actions if own.step.text and own.stage == Stage.REPAIR][-1:]
    remarks = (own for own in last if own.step.effect == "reads" and not own.step.commands)
    return {key: own for own in remarks for key in map(identify_goal, own.step.goals[:1]) if key in goals}


def _list_waiting(repairs: Sequence[Action], given: Sequence[Ruling]) -> list[Action]:
    """Return the repairs that have to wait until their node is powered on."""
    off = {node for ruling in given if ruling.power for node in ruling.goal.nodes}
    return [action for action in repairs if _is_run_on(action, off) and not _retries_fencing(action.step)]


def _arrange_runbook(
    ruling: Ruling, lead: Action | None, waiting: Sequence[Action], urgency: tuple[bool, bool]
) -> Iterator[Action]:
    """Yield the steps of a runbook, with the waiting repairs after the step that powers their node on."""
    steps = [*ruling.power, *ruling.steps]
    if ruling.power and not waiting:
        steps[:2] = [join_steps(steps[:2])]
    if lead:
        steps[0] = prefix_step(lead.step.text, steps[0])
    for step in steps:
        yield Action(step, ruling.goal.nodes, *urgency, stage=Stage.RUNBOOK, origin=(ruling.goal.name,))
        if ruling.power and step is steps[0]:
            yield from waiting


def _retries_fencing(step: AdviceStep) -> bool:
    return any(goal.name == FENCING_RETRIED for goal in step.goals)


def _is_run_on(action: Action, nodes: Container[str | None]) -> bool:
    """Return whether an action is a repair all of whose commands are typed on some nodes."""
    own = next(iter(action.nodes), None)
    places = [(named or own) if on == "node" else None for line, on, named in action.step.changes if line]
    if not places and is_risky(action.step):  # a change by hand is made where its commands look
        table = load_commands()
        places = [own if name in table and table[name].default.on == "node" else None for name in action.step.commands]
    return bool(places) and all(place in nodes for place in places)


def _can_set_off(action: Action, hazard: Hazard, state: FinalState) -> bool:
    """Return whether a hazard is told before an action.  Users' steps may recover by themselves."""
    step, table = action.step, load_commands()
    if not (is_risky(step) or action.guards_data):
        return False
    is_foreign = not step.effect or any(name not in table or table[name].default.recovers for name in step.commands)
    if not (is_foreign or can_reach(hazard, action.resources, state)):
        return False
    if not is_foreign and is_dormant(hazard, state):
        return False
    is_by_hand = step.effect in ("interrupts", LOSES_DATA) and not any(line for line, _, _ in step.changes)
    if is_foreign or ((is_by_hand or step.has_guide) and not action.resources):
        return True
    is_confined = hazard.kind == "nodelists" and bool(action.resources)
    return get_entry(hazard, state).before_repairs and not is_confined


def _find_guarded(body: Sequence[Action], hazard: Hazard, state: FinalState) -> int | None:
    """Return the place of the first repair that can set a hazard off; a runbook that is given has been ruled on."""
    repairs = ((n, own) for n, own in enumerate(body) if own.stage != Stage.RUNBOOK and not _only_prepares(own))
    return next((place for place, action in repairs if _can_set_off(action, hazard, state)), None)


def _only_prepares(action: Action) -> bool:
    return action.is_preamble and action.step.effect != "interrupts"


def _warn(hazards: Iterable[Hazard], state: FinalState, stage: Stage, *, restores: bool) -> list[Action]:
    origin = "hazard" if stage == Stage.HAZARD else "goal"
    actions = []
    for hazard in hazards:
        for place, step in enumerate(write_warning(hazard, state)):
            warning = "" if place else summarize_warning(hazard, state)  # the later steps answer the warning
            actions.append(Action(step, restores=restores, stage=stage, origin=(origin,), warning=warning))
    return actions


def _close(withheld: Sequence[Ruling], warned: Sequence[Hazard], state: FinalState, *, restores: bool) -> list[Action]:
    make_action = partial(Action, restores=restores, stage=Stage.GOAL, origin=("goal",))
    decisions = [make_action(step, is_decision=True) for step in write_decisions(warned, state)]
    return [*decisions, *map(make_action, write_withheld(withheld, state))]


def _drop_passed(actions: Iterable[Action], state: FinalState) -> Iterator[Action]:
    """Yield the actions that are still needed, with the goals that are not reached yet."""
    for action in (action for action in _check_premises(actions, state) if not _is_copy_mended(action, state)):
        goals = tuple(own for goal in action.step.goals for own in _list_unreached(goal, action, state))
        if goals or action.step.text:
            yield _add_cautions(action._replace(step=action.step._replace(goals=goals)), state)


def _check_premises(actions: Iterable[Action], state: FinalState) -> Iterator[Action]:
    """Yield the actions whose premises hold, and a notice instead of each withheld one and those that depend on it."""
    withheld: list[Action] = []
    for action in actions:
        if any(_depends_on(action, earlier) for earlier in withheld):
            withheld.append(action)
        elif (premise := find_false_premise(action.step, action.fault, state)) is None:
            yield action
        elif notice := write_notice(premise):
            withheld.append(action)
            yield action._replace(step=notice, guards_data=False, origin=(premise.name,))


def _depends_on(action: Action, earlier: Action) -> bool:
    """Return whether an action continues an earlier one: it has the same goal, or acts on the same fault."""
    if any(goal in earlier.step.goals for goal in action.step.goals):
        return True
    is_for_same_fault = action.fault is not None and action.fault == earlier.fault
    return is_for_same_fault and (is_risky(action.step) or bool(action.step.goals))


def _add_cautions(action: Action, state: FinalState) -> Action:
    """Return an action with what its repair alone can cost; a command for the CIB also has its own forecast."""
    step, fault = action.step, action.fault
    if not is_risky(step):
        return action
    if taken := listing(state.list_taken(action.resources)):
        step = prefix_step(fill_text(load_words().caution["taken"], {"names": taken}.get), step)
    is_of_fencing = _retries_fencing(step) or (fault is not None and fault.code in load_graph().failed_fencings)
    switching = list_switching_devices(state.placement.cib) if state.placement else ()
    if devices := listing(name for name in switching if is_of_fencing or name in action.resources):
        step = prefix_step(fill_text(load_words().caution["monitor"], {"names": devices}.get), step)
    is_of_unfencer = any(is_of_fencing or name in action.resources for name in state.unfencers)
    if is_of_unfencer and not any(line for line, _, _ in step.changes):
        step = prefix_step(MAY_UNFENCE, step)
    if is_of_fencing and state.select("partition"):
        return action._replace(step=prefix_step(load_words().caution["split"], step), stage=Stage.FOLLOW_UP)
    return action._replace(step=step)


def _list_unreached(goal: Goal, action: Action, state: FinalState) -> Iterator[Goal]:
    if goal.name == MAINTENANCE_ENDED:  # it has to wait for all nodes, so the plan starts those that are missing
        missing = (node for node, own in state.nodes.items() if own in ("no pacemaker", *WITHOUT_COROSYNC))
        yield from (fit_goal(Goal(NODE_RUNS, (node,)), state) for node in missing)
    if goal.name not in STARTS or not goal.nodes:
        is_confined = action.resources and goal.get("unit") and not goal.get("resource")
        yield goal._replace(values=(*goal.values, ("resource", action.resources[0]))) if is_confined else goal
        return
    since = (action.fault.until or action.fault.at or inf) if action.fault else inf
    for own in (fit_goal(goal._replace(nodes=(node,)), state) for node in goal.nodes):
        standing = state.nodes.get(own.node)
        is_apart = own.name == NODE_RUNS and standing == "separated"
        started = state.started.get(("", own.node), -inf)
        # With whole seconds, the start that ended a fault has the same time as that end.
        has_started_since = started >= since if own.name == NODE_RUNS else started > since
        if not is_apart and (standing != "member" or not has_started_since):
            yield own


def _is_copy_mended(action: Action, state: FinalState) -> bool:
    """Return whether an action is for a lag that has ended, or would replace a copy that has started since."""
    if (fault := action.fault) is None:
        return False
    if fault.code in LAGS and fault.until is not None:
        return action.step.effect == LOSES_DATA or (is_risky(action.step) and not state.select("copies"))
    if not (fault.resources and fault.operation and (action.guards_data or action.step.effect == LOSES_DATA)):
        return False
    name = strip_instance(fault.resources[0])
    resource = state.placement.cib.resources.get(name) if state.placement else None
    if resource and not (resource.is_cloned or action.guards_data):
        return False
    started = state.started.get((name, fault.node or ""), -inf)
    return fault.operation == "start" and started > (fault.until or fault.at or inf)
