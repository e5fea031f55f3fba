"""Shorten a step to what it asks the reader to do, for a view that also links to the whole step."""

from collections.abc import Iterator, Sequence
from itertools import takewhile

from pcmklog.model import AdviceStep
from pcmklog.rules.advice.guard import CAUTION
from pcmklog.rules.advice.render import DANGER
from pcmklog.words import COMMAND

HAS_CAUTION = "The full step below has a caution."
RUN_COMMAND_ON = "Run this command on"
USUAL_LENGTH = 260  # characters; only the instructions up to the first change may take more
MAX_COMMAND = 50  # characters of a check that is quoted


def summarize_step(step: AdviceStep) -> str:
    """Return the instructions of a step without any command that changes something.

    The words that precede an instruction in its line are kept, because they can be a condition.
    If a caution is omitted, the summary says so.
    """
    lines = [line.strip() for line in step.text.splitlines() if line.strip()]
    excerpts = [*_list_excerpts(step, lines)] or [_end_sentence(line) for line in lines[:1] if not _is_command(line)]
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
    """Yield each line that has an instruction, up to the end of that instruction."""
    changes = {f"`{command}`" for command, _, _ in step.changes}
    for place, line in enumerate(lines):
        if _is_command(line) or not (excerpt := _cut_after_instruction(line, step)):
            continue
        commands = [*takewhile(_is_command, lines[place + 1 :])]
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
        words = instruction[1:].rstrip(".:")  # a condition changes the first letter, and a command the last sign
        before, found, _ = line.partition(words) if words else ("", "", "")
        if found:
            return f"{before}{found}"
    return ""
