"""Choose the step of an advice that a summary shows."""

from __future__ import annotations

import re

from pcmklog.words import STEP, first_step

DANGER = "Danger:"
"""Begins the warning above a command that forces an operation, resets a node or discards data."""


def first_safe_step(advice: str) -> str:
    """Return the first step without such a command; an empty string if every step has one."""
    steps = re.split(rf"(?m)^(?={STEP.pattern})", advice) if STEP.match(advice) else [advice]
    safe = (step for step in steps if step and not re.search(rf"(?m)^\s*{DANGER} ", step))
    return first_step(next(safe, ""))
