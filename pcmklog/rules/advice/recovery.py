"""Decide for each goal whether its runbook is given, and write either the runbook or the steps that replace it."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from pcmklog.model import AdviceStep, Goal
from pcmklog.rules.advice.cautions import Cautions, choose_wording
from pcmklog.rules.advice.conditions import ANNOUNCEMENTS, CHECKS, list_special_cases, needs_respawn
from pcmklog.rules.advice.edits import ANNOUNCED
from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.guard import CAUTION, continue_sentence
from pcmklog.rules.advice.hazard_steps import (
    find_guide,
    get_entry,
    load_words,
    render_template,
    write_condition,
    write_decision,
)
from pcmklog.rules.advice.interruptions import map_hosts
from pcmklog.rules.advice.premises import describe_urgency
from pcmklog.rules.advice.render import HOSTS_NOTHING, RUNS_NOTHING, fill_text, list_values, write_instruction
from pcmklog.rules.advice.resource_cautions import describe_runbook, list_preparations, list_warned_by_command
from pcmklog.rules.advice.runbook import (
    FAILURE_CLEARED,
    MAINTENANCE_ENDED,
    MISSING_DAEMONS,
    NODE_RESTARTED,
    NODE_RUNS,
    PACEMAKER_RESTARTED,
    REPLACES,
    STANDBY_ENDED,
    STARTS,
    UNIT_STOPPED,
    WITHOUT_CIB,
    load_runbooks,
)
from pcmklog.state.hazards import Hazard
from pcmklog.state.nodes.roster import WITHOUT_COROSYNC
from pcmklog.state.placement.consequences import find_harm_if_managed
from pcmklog.words import clock, fill_placeholders, listing

MAX_RUNBOOKS = 2
MAX_NAMED = 4
NAMED_IF_UNSEEN = ("unfenced", "copies", "partition")  # what a start or a cleanup can make worse


class Ruling(NamedTuple):
    """The `steps` to a goal; without any, the `hazards` or the other `reason` that withhold them."""

    goal: Goal
    steps: Sequence[AdviceStep] = ()
    hazards: Sequence[Hazard] = ()
    reason: str = ""
    power: Sequence[AdviceStep] = ()  # comes before any repair on its nodes
    checks: Sequence[AdviceStep] = ()  # come before all repairs
    until: Sequence[str] = ()  # what the reader has to establish, so that the `reason` no longer holds
    is_refused: bool = False  # nothing lifts the `reason`, which states the decision that is left


class Objection(NamedTuple):
    """Why a runbook is withheld although no hazard may be in the way; the fields are those of a `Ruling`."""

    reason: str = ""
    until: Sequence[str] = ()
    is_refused: bool = False


def can_reach(hazard: Hazard, resources: Collection[str], state: FinalState) -> bool:
    """Return whether a change of some resources can set off a hazard; one that names none can."""
    ties = [state.list_tied(name) for name in resources]
    if not (hazard.resources and ties and all(ties)):
        return True
    return any(not tied.isdisjoint(hazard.resources) for tied in ties)


def is_withheld_by(hazard: Hazard, goal: Goal, state: FinalState) -> bool:
    """Return whether the runbook of a goal can reach a hazard, and was not tested under it."""
    book = load_runbooks()[goal.name]
    reach = book.reach.get(hazard.kind)
    if reach == "never" or (reach == "resource" and not can_reach(hazard, [goal.get("resource")], state)):
        return False
    return not (hazard.kind in book.admits and CHECKS[book.admits[hazard.kind]](goal, state))


def fit_goal(goal: Goal, state: FinalState) -> Goal:
    """Return the goal that fits the state of its nodes: what is down needs no restart."""
    for check, other in load_runbooks()[goal.name].instead.items():
        if CHECKS[check](goal, state):
            return goal._replace(name=other, form="default")
    return goal


def merge_goals(goals: Iterable[Goal]) -> list[Goal]:
    """Return each goal once, in the order of the runbooks; nodes start together, and one cleanup does for all."""
    merged: dict[object, Goal] = {}
    for goal in sorted(goals, key=lambda goal: (load_runbooks()[goal.name].rank, goal.form != WITHOUT_CIB)):
        if goal.name in STARTS:
            taken = {node for other in merged.values() if other.name in STARTS for node in other.nodes}
            if taken and taken.issuperset(goal.nodes):
                continue
        key = identify_goal(goal)
        first = merged.get(key, goal)
        first = merged[key] = first._replace(values=(*dict((*goal.values, *first.values)).items(),))
        if goal.name in STARTS:
            form = first.form if first.form == goal.form else "default"
            merged[key] = first._replace(nodes=tuple(sorted({*first.nodes, *goal.nodes})), form=form)
        elif first.nodes != goal.nodes or (goal.name == FAILURE_CLEARED and goal.nodes[1:]):
            merged[key] = first._replace(nodes=(), form="default")
    return _postpone_standby([*merged.values()])


def _postpone_standby(goals: list[Goal]) -> list[Goal]:
    """Return the goals with the end of a standby last, if it would use up the runbook that a cleanup needs."""
    names = {goal.name for goal in goals}
    if len(names) <= MAX_RUNBOOKS or FAILURE_CLEARED not in names:
        return goals
    return sorted(goals, key=lambda goal: goal.name == STANDBY_ENDED)


def identify_goal(goal: Goal) -> object:
    """Return what is equal for the goals that one step reaches."""
    if replaced := goal.get(REPLACES):
        return replaced, goal.get("resource") if replaced == FAILURE_CLEARED else ""
    if goal.name in (*STARTS, FAILURE_CLEARED):
        return goal.name, goal.get("resource")
    return goal.name, goal.nodes, goal.get("unit").removesuffix(".service") or (goal.form, goal.get("resource"))


class Recovery:
    """Rules on the goals of one plan in their order; `state` is what the runbooks so far leave."""

    def __init__(self, state: FinalState) -> None:
        self.state = state
        self._given: list[str] = []
        self._is_stop_withheld = False
        self._cautions = Cautions()

    def rule_on(self, goal: Goal) -> Ruling:
        """Return the steps to a goal, or those for a special case of it, or why there are none."""
        general = self._rule_on(goal)
        if not general.steps:
            for special in map(self._rule_on, list_special_cases(general.goal, self.state)):
                if special.steps:
                    return special
        return self._split_restart(general.goal) if _needs_outage(general, self.state) else general

    def _split_restart(self, restart: Goal) -> Ruling:
        """Return a stop that precedes the repairs, and a withheld start that is judged on the state after that stop."""
        words, values = load_words(), list_values(restart)
        start = Goal(NODE_RUNS, restart.nodes, values=(*restart.values, (REPLACES, restart.name)))
        after = Recovery(self.state.with_nodes(dict.fromkeys(restart.nodes, "stopped")))
        hazards = [hazard for hazard in after.state.hazards if is_withheld_by(hazard, start, after.state)]
        unmet = after._find_unmet(start) or Objection()
        until = [fill_text(words.withheld["until-stopped"], values.get), *unmet.until]
        stop = render_template(words.caution["outage"], self.state.environment, values)
        checks = [*_write_preparations(restart, self.state), *stop]
        return Ruling(start, (), hazards, unmet.reason, checks=checks, until=until, is_refused=unmet.is_refused)

    def _rule_on(self, goal: Goal) -> Ruling:
        state = self.state
        if goal.name == NODE_RUNS and state.nodes and not state.running:  # a node alone would wait, or fence the others
            goal = goal._replace(nodes=tuple(sorted({*state.nodes, *goal.nodes})))
        hazards = [hazard for hazard in state.hazards if is_withheld_by(hazard, goal, state)]
        objection = self._find_unmet(goal) or (Objection() if hazards else self._find_objection(goal))
        if objection is not None:
            return self._withhold(goal, hazards, objection)
        return self._give(goal._replace(form=MISSING_DAEMONS) if needs_respawn(goal, state) else goal)

    def _withhold(self, goal: Goal, hazards: Sequence[Hazard], objection: Objection) -> Ruling:
        self._is_stop_withheld |= goal.name == UNIT_STOPPED  # what follows could start a second copy
        checks = [*_write_preparations(goal, self.state)]
        reason, until, is_refused = objection
        return Ruling(goal, (), hazards, reason, checks=checks, until=until, is_refused=is_refused)

    def _give(self, goal: Goal) -> Ruling:
        """Return the steps of a runbook that nothing withholds, and go on to the state that it leaves."""
        book, state = load_runbooks()[goal.name], self.state
        off = goal._replace(nodes=tuple(node for node in goal.nodes if state.nodes.get(node) == "down" and book.power))
        notes = " ".join(self._list_notes(goal))
        announced = goal._replace(values=(*goal.values, (ANNOUNCED, " ".join(sorted(self._cautions.announced)))))
        steps = [*self._write_steps(announced, notes, is_first=not off.nodes)]
        if not steps:
            return self._withhold(goal, [], Objection(load_words().withheld["unspelled"]))
        self._given += [] if goal.name in self._given else [goal.name]
        power = _render(book.power, off, notes, state.environment) if off.nodes else []  # the node may join at its boot
        nodes = {**state.nodes, **dict.fromkeys(goal.nodes if goal.name in STARTS else (), "member")}
        self.state = replace(state, nodes=nodes, hazards=[left for left in state.hazards if left.kind not in book.ends])
        return Ruling(goal, steps, power=power, checks=[*_write_checks(goal, state)])

    def _list_unseen(self, goal: Goal) -> list[str]:
        book = load_runbooks()[goal.name]
        reached = [kind for kind in self.state.unseen if book.reach.get(kind) != "never"]
        if self.state.is_fence_device(dict(goal.values).get("resource", "")):  # it has no data
            reached = [kind for kind in reached if kind != "copies"]
        return [kind for kind in reached if book.stops or kind in NAMED_IF_UNSEEN]

    def _find_unmet(self, goal: Goal) -> Objection | None:
        """Return all conditions of a runbook that do not hold."""
        book, words = load_runbooks()[goal.name], load_words()
        if book.stops and self._list_unseen(goal) and not self.state.configs:  # its conditions cannot be decided
            return None
        conditions = (*book.conditions, "has-own-address") if goal.name in STARTS else book.conditions
        if not (unmet := [name for name in conditions if not CHECKS[name](goal, self.state)]):
            return None
        lookup = {**list_values(goal), **_describe_harm(goal, self.state)}.get
        reasons = {name: fill_text(choose_wording(words.unmet, name, self.state), lookup) for name in unmet}
        if final := next((name for name in unmet if name not in words.until), None):
            dangers = unmet[: unmet.index(final) + 1]
            return Objection(" ".join(reasons[name] for name in dangers), is_refused=True)
        reason = " ".join(reasons.values())
        return Objection(reason, [fill_text(words.until[name], lookup) for name in unmet])

    def _find_objection(self, goal: Goal) -> Objection | None:
        """Return that the facts for a stop are missing, or that the runbook was not tested after the earlier ones."""
        book, words = load_runbooks()[goal.name], load_words().withheld
        if book.stops and (unseen := self._list_unseen(goal)):
            return Objection(name_hazards(words["unseen"], unseen, "or"), [words["until-unseen"]])
        is_placed = goal.name not in STARTS or (bool(goal.nodes) and all(map(self.state.nodes.get, goal.nodes)))
        is_tested = self._given[-1:] in ([], [goal.name]) or (
            len(self._given) < MAX_RUNBOOKS and self._given[-1] in book.follows
        )
        if is_tested and (is_placed or not book.stops) and not self._is_stop_withheld:
            return None
        return Objection(until=[words["until-later"]])

    def _write_steps(self, goal: Goal, notes: str, *, is_first: bool) -> Iterator[AdviceStep]:
        """Yield a step for each group of nodes that type it alike."""
        state, book = self.state, load_runbooks()[goal.name]
        groups: dict[tuple[str, str], tuple[str, ...]] = {}
        for node in goal.nodes or ("",):
            key = self._choose_form(goal, node), goal.get("stack") or state.get_environment(node).facts.get("stack", "")
            groups[key] = (*groups.get(key, ()), node)
        for (form, stack), nodes in groups.items():
            environment = state.get_environment(nodes[0]).with_facts(stack=stack)
            template, own = book.form[form]["step"], goal._replace(nodes=nodes)
            if sentence := book.form[form].get(_choose_opening(goal, state)):
                template = "\n".join((sentence, *template.split("\n")[1:]))
            if book.stops and state.are_idle(nodes):
                own = own._replace(values=(*own.values, (RUNS_NOTHING, "yes")))
            elif goal.name == PACEMAKER_RESTARTED and _are_vacant(nodes, state):
                own = own._replace(values=(*own.values, (HOSTS_NOTHING, "yes")))
            if is_first:
                yield from _render(template, own, notes, environment)
            else:
                yield from render_template(template, environment, list_values(own))

    def _choose_form(self, goal: Goal, node: str) -> str:
        if goal.name != NODE_RUNS:
            return goal.form
        if self.state.nodes.get(node) in WITHOUT_COROSYNC:
            return "default"
        return "pacemaker" if self.state.nodes.get(node) == "no pacemaker" else goal.form

    def _list_notes(self, goal: Goal) -> Iterator[str]:
        if goal.name == FAILURE_CLEARED and not goal.get("repaired"):
            yield from _describe_vain_cleanup(goal, self.state)
        if urgency := describe_urgency(goal):
            yield urgency
        yield from self._cautions.write(goal, self.state)
        yield from describe_runbook(goal, self.state, list_warned_by_command(goal, self.state))
        if not self._given and (unseen := self._list_unseen(goal)):
            yield name_hazards(load_words().withheld["unseen-note"], unseen, "or")


def _describe_harm(goal: Goal, state: FinalState) -> dict[str, str]:
    """Return the words for what the cluster would stop or fence at the end of maintenance mode."""
    if goal.name != MAINTENANCE_ENDED or state.placement is None:
        return {}
    harm = find_harm_if_managed(state.placement, goal.get("resource"))
    if harm is None:
        return {}
    reason, names = harm
    clause = fill_placeholders(load_words().harm[reason], {"names": listing(names)})
    return {"subject": goal.get("resource") or "its resources", "harm": clause}


def _describe_vain_cleanup(goal: Goal, state: FinalState) -> Iterator[str]:
    if cleared := state.vain_cleanups.get(goal.get("resource")):
        yield fill_placeholders(load_words().caution["vain-cleanup"], {"time": clock(cleared)})


def _choose_opening(goal: Goal, state: FinalState) -> str:
    """Return the key of the sentence that opens a runbook instead of its usual one; empty if there is none."""
    if goal.get("repaired"):
        return "repaired"
    if goal.get("when"):
        return "conditional"
    resource = goal.get("resource")
    if not resource:
        return ""
    members = state.placement.cib.units(resource) if state.placement else ()
    places = [state.find_places().get(name) for name in members or (resource,)]
    return "running" if all(place is not None and place.state == "running" for place in places) else ""


def _are_vacant(nodes: Sequence[str], state: FinalState) -> bool:
    """Return whether Pacemaker is broken on some nodes, and both the logs and the CIB place no resource there."""
    if state.placement is None or state.may_host(nodes):
        return False
    hosts = {node for own in map_hosts(state.placement, state).values() for node in own}
    return all(state.nodes.get(node) == "broken pacemaker" and node not in hosts for node in nodes)


def _needs_outage(ruling: Ruling, state: FinalState) -> bool:
    """Return whether a withheld restart waits for a separated node's services, which nothing else would stop."""
    goal = ruling.goal
    if goal.name != NODE_RESTARTED or len(goal.nodes) != 1 or ruling.is_refused:
        return False
    if state.nodes.get(goal.node) != "separated" or goal.node in state.without_attrd:
        return False
    is_host = any(place.state == "running" and goal.node in place.nodes for place in state.find_places().values())
    return is_host and any(hazard.kind == "partition" for hazard in ruling.hazards)


def _write_checks(goal: Goal, state: FinalState) -> Iterator[AdviceStep]:
    """Yield the steps of a runbook that come before all repairs."""
    book = load_runbooks()[goal.name]
    if "fencing" in book.announces and (fenced := listing(ANNOUNCEMENTS["fencing"](goal, state))):
        yield from render_template(load_words().caution["plug"], state.environment, {"node": fenced})
    if book.check:
        yield from render_template(book.check, state.environment, list_values(goal))
    yield from _write_preparations(goal, state)


def _write_preparations(goal: Goal, state: FinalState) -> Iterator[AdviceStep]:
    for template, values in list_preparations(goal, state):
        yield from render_template(template, state.environment, values)


def _render(template: str, goal: Goal, notes: str, environment: Environment) -> list[AdviceStep]:
    """Return the first step of a runbook, with the condition of its goal, and the notes before its commands."""
    sentence, *commands = (continue_sentence("<when>,", template) if goal.get("when") else template).split("\n")
    text = "\n".join((f"{sentence[:-1]}. <notes>{sentence[-1]}" if notes else sentence, *commands))
    values = {**list_values(goal), "notes": notes.replace("`", "'").removesuffix(".")}
    steps = render_template(text, environment, values)
    if notes.startswith(CAUTION) and (without_notes := render_template(sentence, environment, values)):
        return [step._replace(instructions=without_notes[0].instructions) for step in steps]
    return steps


def name_hazards(sentence: str, kinds: Iterable[str], conjunction: str) -> str:
    """Return a sentence with the clauses of some hazards."""
    clauses = [load_words().hazard[kind].clause for kind in dict.fromkeys(kinds)][:MAX_NAMED]
    return fill_placeholders(sentence, {"clauses": join_clauses(clauses, conjunction)})


def join_clauses(clauses: Iterable[str], conjunction: str) -> str:
    """Return some clauses as one, each of them once."""
    *first, last = dict.fromkeys(clauses)
    return f"{', '.join(first)}, {conjunction} {last}" if first else last


def write_decisions(warned: Iterable[Hazard], state: FinalState) -> Iterator[AdviceStep]:
    """Yield the decisions that end the hazards of which the plan has warned."""
    for hazard in warned:
        if decision := write_decision(hazard, state):
            yield AdviceStep(decision, effect="reads")


def write_withheld(withheld: Sequence[Ruling], state: FinalState) -> Iterator[AdviceStep]:
    """Yield a step for each withheld goal."""
    for ruling in _sort_by_waits(withheld, state):
        yield AdviceStep(_write_goal(ruling, state), effect="reads")


def _sort_by_waits(withheld: Sequence[Ruling], state: FinalState) -> Iterator[Ruling]:
    """Yield the rulings in their order, except that none comes before the one whose result it waits for."""
    left = [*withheld]
    while left:
        ready = (own for own in left if not any(_waits_for(own, other, state) for other in left if other is not own))
        first = next(ready, left[0])
        left.remove(first)
        yield first


def _waits_for(ruling: Ruling, other: Ruling, state: FinalState) -> bool:
    """Return whether a goal waits for the end of a hazard that another goal ends.  With `until_for`, it does not."""
    ended = load_runbooks()[other.goal.name].ends
    hazards = (hazard for hazard in ruling.hazards if hazard.kind in ended and hazard not in other.hazards)
    return any(ruling.goal.name not in get_entry(hazard, state).until_for for hazard in hazards)


def _write_goal(ruling: Ruling, state: FinalState) -> str:
    if ruling.is_refused:
        return ruling.reason
    words, goal = load_words().withheld, ruling.goal
    conditions = [*(write_condition(hazard, goal, state) for hazard in ruling.hazards), *ruling.until]
    wait = fill_placeholders(words["until"], {"conditions": join_clauses(conditions, "and")}) if conditions else ""
    if other := _write_for_other_manager(goal, state):
        return f"{wait} {other}".lstrip()
    instruction = write_instruction(goal, follows_condition=bool(wait))
    if wait:
        sentences = [ruling.reason, *describe_runbook(goal, state), wait, continue_sentence("After that,", instruction)]
    else:
        sentences = [*describe_runbook(goal, state), instruction, ruling.reason]
    sentences.append(describe_urgency(goal))
    guides = [guide for hazard in ruling.hazards if (guide := find_guide(hazard, state))]
    pages = " and ".join(f"`pcmklog explain {name}`" for name in dict.fromkeys(guides or [goal.name]))
    sentences.append(fill_placeholders(words["guides" if guides else "runbooks"], {"pages": pages}))
    return " ".join(filter(None, sentences))


def _write_for_other_manager(goal: Goal, state: FinalState) -> str:
    """Return the step that replaces a cleanup if Pacemaker does not manage the services; otherwise nothing."""
    sentence = load_words().other_manager.get(state.environment.facts.get("manager", ""))
    if goal.name != FAILURE_CLEARED or sentence is None:
        return ""
    step = fill_text(sentence, list_values(goal).get)
    return continue_sentence(f"{when},", step) if (when := goal.get("when")) else step
