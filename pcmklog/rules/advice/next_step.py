"""Choose the step of an advice that a summary shows, and put steps together."""

from collections.abc import Iterable, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import AdviceStep
from pcmklog.rules.advice.guard import choose_gravest

SENTENCE_END = compile_lazily(r"(?<=[a-z0-9)`'\"])[.:] (?=[A-Z`])")
MIN_STEP_CHARS = 60  # of unnumbered advice, that say enough


def list_safe_steps(steps: Iterable[AdviceStep]) -> list[AdviceStep]:
    """Return the steps that force no operation, reset no node and discard no data, each as it reads alone."""
    return [_make_standalone(step) for step in steps if step.is_safe and (step.text.strip() or step.goals)]


def find_first_safe_step(steps: Iterable[AdviceStep]) -> AdviceStep | None:
    """Return the first of the safe steps, if there is one."""
    return next(iter(list_safe_steps(steps)), None)


def join_steps(steps: Sequence[AdviceStep]) -> AdviceStep:
    """Return several steps as one, with a paragraph for each."""
    return AdviceStep(
        "\n".join(step.text for step in steps),
        tuple(name for step in steps for name in step.commands),
        all(step.is_safe for step in steps),
        command_lines=tuple(line for step in steps for line in step.command_lines),
        effect=choose_gravest(step.effect for step in steps if step.effect),
        changes=tuple(change for step in steps for change in step.changes),
        is_harmless=all(step.is_harmless or step.effect == "reads" for step in steps),
        goals=tuple(goal for step in steps for goal in step.goals),
        instructions=tuple(line for step in steps for line in step.instructions),
        instructions_to_change=sum(len(step.instructions) for step in steps),
    )


def prefix_step(sentence: str, step: AdviceStep) -> AdviceStep:
    """Return a step with a sentence before it."""
    if step.template:
        step = step._replace(template=f"{sentence} {step.template}")
    effect = step.effect if step.text else "reads"
    return step._replace(text=f"{sentence} {step.text}".rstrip(), effect=effect, is_inquiry=False)


def _make_standalone(step: AdviceStep) -> AdviceStep:
    """Remove the indentation of a step; of unnumbered advice, keep the first sentences."""
    if step.is_numbered:
        text = "\n".join(line.strip() for line in step.text.strip().splitlines())
        return step._replace(text=text)
    text, *others = SENTENCE_END.split(" ".join(step.text.split()))
    for sentence in others:
        if len(text) >= MIN_STEP_CHARS:
            break
        text = f"{text.rstrip('.:')}. {sentence}"
    return step._replace(text=f"{text.rstrip('.:')}.", is_numbered=True, command_lines=())
