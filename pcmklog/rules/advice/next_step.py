"""Choose the step of an advice that a summary shows."""

from __future__ import annotations

import re
from collections.abc import Iterable

from pcmklog.model import AdviceStep

SENTENCE_END = re.compile(r"(?<=[a-z0-9)`'\"])[.:] (?=[A-Z`])")
MIN_STEP_CHARS = 60  # of unnumbered advice, that say enough


def list_safe_steps(steps: Iterable[AdviceStep]) -> list[AdviceStep]:
    """Return the steps that force no operation, reset no node and discard no data, each as it reads alone."""
    return [_make_standalone(step) for step in steps if step.is_safe and step.text.strip()]


def find_first_safe_step(steps: Iterable[AdviceStep]) -> AdviceStep | None:
    """Return the first of the safe steps, if there is one."""
    return next(iter(list_safe_steps(steps)), None)


def _make_standalone(step: AdviceStep) -> AdviceStep:
    """Remove the indentation of a step; of unnumbered advice, keep the first sentences."""
    if step.is_numbered:
        return step._replace(text="\n".join(line.strip() for line in step.text.strip().splitlines()))
    text, *others = SENTENCE_END.split(" ".join(step.text.split()))
    for sentence in others:
        if len(text) >= MIN_STEP_CHARS:
            break
        text = f"{text.rstrip('.:')}. {sentence}"
    return step._replace(text=f"{text.rstrip('.:')}.", is_numbered=True, command_lines=())
