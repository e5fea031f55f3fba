"""Check a step that a user wrote."""

from pcmklog.model import PcmklogError
from pcmklog.rules.advice.guard import guard_step
from pcmklog.rules.advice.render import GOAL, REFERENCE, parse_goal, parse_reference
from pcmklog.rules.advice.runbook import load_runbooks


def check_step(step: str, where: str) -> None:
    """Raise PcmklogError if a step names a damage, a command or a goal that does not exist."""
    goals = GOAL.findall(step)
    for goal in goals:
        if load_runbooks().keys().isdisjoint(goal.split()[1:2]):
            raise PcmklogError(f"{where}: {goal.strip()!r} names none of the goals {', '.join(load_runbooks())}.")
    try:
        guard_step(step, None)
        for reference in REFERENCE.findall(step):
            parse_reference(reference)
        for goal in goals:
            parse_goal(goal)
    except PcmklogError as error:
        raise PcmklogError(f"{where}: {error}") from error
