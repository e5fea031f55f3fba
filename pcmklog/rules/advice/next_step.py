"""Select, join and shorten the steps of advice, for views that have no room for all of them.

A step's text consists of instructions, of commands on lines of their own, and of the cautions that rendering added.
`summarize_step` keeps the instructions, and quotes a command only if that command is short and changes nothing.
A step's `instructions_to_change` is the number of its instructions up to and including the first that changes
something.  A summary always has that many, however long they are, so that it does not stop before the actual repair.
"""

from collections.abc import Iterable, Iterator, Sequence
from itertools import takewhile

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import AdviceStep
from pcmklog.rules.advice.guard import CAUTION, choose_gravest
from pcmklog.rules.advice.render import DANGER
from pcmklog.words import COMMAND

SENTENCE_END = compile_lazily(r"(?<=[a-z0-9)`'\"])[.:] (?=[A-Z`])")
MIN_STEP_CHARS = 60  # sentences of unnumbered advice are kept until they reach this length

HAS_CAUTION = "The full step below has a caution."
RUN_COMMAND_ON = "Run this command on"
USUAL_LENGTH = 260  # characters; only the instructions up to the first change may take more
MAX_COMMAND = 50  # characters of a check that is quoted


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
        instructions_to_change=sum(len(step.instructions) for step in steps),  # a summary must omit none of the steps
    )


def prefix_step(sentence: str, step: AdviceStep) -> AdviceStep:
    """Return a step with a sentence before it."""
    if step.template:
        step = step._replace(template=f"{sentence} {step.template}")
    effect = step.effect if step.text else "reads"  # a step that was empty has no command that could change anything
    # An inquiry is dropped once the fault is over, but the added warning or repair must still be shown.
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
    # The text is now one line without separate commands.  As a numbered step, it is not shortened again.
    return step._replace(text=f"{text.rstrip('.:')}.", is_numbered=True, command_lines=())


def summarize_step(step: AdviceStep) -> str:
    """Return the instructions of a step without any command that changes something.

    The words that precede an instruction in its line are kept, because they can be a condition.
    If a caution is omitted, the summary says so.
    """
    lines = [line.strip() for line in step.text.splitlines() if line.strip()]
    excerpts = [*_list_excerpts(step, lines)]
    if not excerpts:  # without a recognized instruction, the first line represents the step
        excerpts = [_end_sentence(line) for line in lines[:1] if not _is_command(line)]
    required = max(step.instructions_to_change, 1)
    summary = " ".join(excerpts[:required])
    for excerpt in excerpts[required:]:
        if len(summary) + len(excerpt) > USUAL_LENGTH:
            break
        summary = f"{summary} {excerpt}"
    omits_caution = any(step.text.count(word) > summary.count(word) for word in (CAUTION, DANGER))
    return f"{summary} {HAS_CAUTION}" if omits_caution else summary


def _is_command(line: str) -> bool:
    return COMMAND.fullmatch(line) is not None


def _end_sentence(line: str) -> str:
    return f"{line[:-1]}." if line.endswith(":") else line


def _list_excerpts(step: AdviceStep, lines: Sequence[str]) -> Iterator[str]:
    """Yield each line that has an instruction, up to the end of that instruction.

    For example, the line "Check the quorum:" and the read-only command `corosync-quorumtool` below it become "Check the
    quorum. Check with `corosync-quorumtool`."  With a command that changes something, only "Check the quorum." remains.
    """
    changes = {f"`{command}`" for command, _, _ in step.changes}
    for place, line in enumerate(lines):
        if _is_command(line) or not (excerpt := _cut_after_instruction(line, step)):
            continue
        commands = [*takewhile(_is_command, lines[place + 1 :])]
        # A step without an `effect` does not declare what its commands do, so none of them counts as read-only.
        is_check = bool(step.effect) and len(commands) == 1 and commands[0] not in changes
        is_quoted = is_check and len(commands[0]) <= MAX_COMMAND
        # The check of a known problem points to its command, which does not follow in a summary.
        excerpt, _, node = excerpt.partition(f". {RUN_COMMAND_ON} ")
        where = f" on {node}" if node else ""
        if is_quoted:
            yield f"{excerpt}. Check with {commands[0]}{where}."
        else:
            yield f"{excerpt}. Do this{where}." if node else f"{excerpt}."


def _cut_after_instruction(line: str, step: AdviceStep) -> str:
    """Return a line up to the last word of the instruction in it; nothing if it has none."""
    for instruction in step.instructions:
        # Rendering can turn "Start it." into "If it is down, start it:", so both ends are ignored.
        words = instruction[1:].rstrip(".:")
        before, found, _ = line.partition(words) if words else ("", "", "")
        if found:
            return f"{before}{found}"
    return ""
