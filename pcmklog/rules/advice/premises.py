"""Check what a step assumes against the state at the end of the logs.

A template declares a premise with a mark that is not shown:

    [changes] Resume the daemon on <node>. [premise: daemons-remain] List the daemons:

A premise is false only if the input shows that.  If it has a sentence under `[premise]` in hazards.toml, the step is
then withheld, together with the steps that depend on it, and that sentence takes their place.  Otherwise the purpose of
the step has been reached, and the step is left out without a remark.
"""

from collections.abc import Callable, Mapping
from math import inf

from pcmklog.model import AdviceStep, Finding, Goal, Premise
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.hazard_steps import load_words
from pcmklog.rules.advice.render import fill_text
from pcmklog.words import listing

AWAITS, DOWN = "awaits", "down"  # among the values of a goal: what its condition waits for, and the services to restore


def _do_daemons_remain(node: str, fault: Finding | None, state: FinalState) -> bool:
    """Return whether the daemons that ran at the time of a fault may still run on a node."""
    if node in state.without_daemons:
        return False
    fault_time = inf if fault is None or fault.at is None else fault.until or fault.at
    return state.started.get(("", node), -inf) <= fault_time


def _is_member(node: str, _fault: Finding | None, state: FinalState) -> bool:
    return state.nodes.get(node, "member") == "member"


def _has_primary(_node: str, _fault: Finding | None, state: FinalState) -> bool:
    """Return whether the replicated data still has a primary on which a command could be run."""
    return all(hazard.copies.writers for hazard in state.hazards if hazard.copies)


PREMISE_CHECKS: Mapping[str, Callable[[str, Finding | None, FinalState], bool]] = {
    "daemons-remain": _do_daemons_remain,
    "can-take-service": _is_member,
    "has-primary": _has_primary,
}


def find_false_premise(step: AdviceStep, fault: Finding | None, state: FinalState) -> Premise | None:
    """Return the first premise of a step that is false on all of its nodes."""
    for premise in step.premises:
        check = PREMISE_CHECKS[premise.name]
        if not any(check(node, fault, state) for node in premise.nodes or [""]):  # an unknown node passes
            return premise
    return None


def write_notice(premise: Premise) -> AdviceStep | None:
    """Return what takes the place of a step whose premise is false; None if the step is merely unnecessary."""
    sentence = load_words().premise.get(premise.name)
    if sentence is None:
        return None
    return AdviceStep(fill_text(sentence, {"node": listing(premise.nodes)}.get), effect="reads")


def drop_wait_for_work(goal: Goal, state: FinalState) -> Goal:
    """Return a goal that no longer waits for the end of planned work if a service is down."""
    if goal.get(AWAITS) != "work" or not state.down_services:
        return goal
    values = [(name, value) for name, value in goal.values if name not in (AWAITS, "when")]
    return goal._replace(values=(*values, (DOWN, listing(state.down_services))))


def describe_urgency(goal: Goal) -> str:
    """Return why a goal does not wait for the end of planned work; empty if it never did."""
    services = goal.get(DOWN)
    return fill_text(load_words().caution["urgent"], {"services": services}.get) if services else ""
