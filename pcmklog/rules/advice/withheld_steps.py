"""Write the steps that replace withheld runbooks: what to decide or find out first, and what to do then."""

from collections.abc import Iterable, Iterator, Sequence

from pcmklog.model import AdviceStep, Goal
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.guard import continue_sentence
from pcmklog.rules.advice.hazard_steps import find_guide, get_entry, load_words, write_condition, write_decision
from pcmklog.rules.advice.premises import describe_urgency
from pcmklog.rules.advice.recovery import Ruling, join_clauses
from pcmklog.rules.advice.render import fill_text, list_values, write_instruction
from pcmklog.rules.advice.resource_cautions import describe_runbook
from pcmklog.rules.advice.runbook import FAILURE_CLEARED, load_runbooks
from pcmklog.state.hazards import Hazard
from pcmklog.words import fill_placeholders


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
