"""The two parts of a plan: the steps that restore the service, and those that prevent a recurrence."""

from collections.abc import Iterable
from typing import Literal, TypedDict

RESTORE, PREVENT = "Restore the service", "Prevent a recurrence"


class PlanStep(TypedDict):
    """A step, and the part of the plan that it belongs to."""

    text: str
    part: Literal["restore", "prevent"]


class KeyStep(TypedDict):
    """A step in the outline of a plan.  A `repair` removes the cause or looks for it."""

    step: str  # as in `actions`
    summary: str  # without commands
    role: Literal["warning", "repair", "task"]


def list_plan_steps(restoring: Iterable[str], preventing: Iterable[str]) -> list[PlanStep]:
    """Return the steps of both parts in the order in which they are taken."""
    return [
        *(PlanStep(text=text, part="restore") for text in restoring),
        *(PlanStep(text=text, part="prevent") for text in preventing),
    ]
