"""The outline next to the short answer: the key steps in short, with the numbers that they have in the plan."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from markupsafe import Markup

from pcmklog.report.blocks.model import Block, Items, Paragraph, Text, make_paragraphs, plain
from pcmklog.report.html.document import format_blocks, format_text
from pcmklog.report.html.headline import find_outcome
from pcmklog.report.parts.account import Account
from pcmklog.report.parts.actions import PREVENT, REMOVE_CAUSE, RESTORE, split_actions
from pcmklog.words import join_in_order

FIND_CAUSE = "Find the cause"
RESTORE_CLUSTER = "Restore the cluster"
READ_WARNING = "Read this warning first"


class _Step(NamedTuple):
    """A step of the plan.  Its `part` is its half of the plan, and its `role` that of a key step."""

    number: int
    part: str
    blocks: Sequence[Block]
    role: str = "task"


def outline_actions(account: Account) -> tuple[Text, Sequence[Block]]:
    """Return a heading and the key steps.  They have no commands, which must not be copied without their cautions."""
    restoring, preventing = split_actions(account.writer, [account])
    steps = [*_number_steps(RESTORE, restoring), *_number_steps(PREVENT, preventing)]
    if not steps:
        return [], []
    shown = _summarize_key_steps(account, steps) or [_shorten_first_step(account, steps[0])]
    return plain(_write_heading(account, shown)), [Items([step.blocks], step.number) for step in shown if step.blocks]


def format_outline(account: Account) -> Markup:
    """Return the same as HTML; nothing if the incident has no steps."""
    heading, steps = outline_actions(account)
    if not heading:
        return Markup("")
    return Markup('<p class="heading">{}</p>{}').format(format_text(heading), format_blocks(steps))


def _number_steps(part: str, half: Sequence[Block]) -> Iterator[_Step]:
    for items in (block for block in half if isinstance(block, Items)):
        for number, blocks in enumerate(items.items, items.first_number or 1):
            yield _Step(number, part, blocks)


def _summarize_key_steps(account: Account, steps: Sequence[_Step]) -> list[_Step]:
    """Return the summaries of the key steps; nothing if the plan is no longer the one for which they were chosen."""
    if account.is_overruled:
        return []
    writer, summaries = account.writer, []
    for key_step in account.incident.get("key_steps", ()):
        blocks = writer.write_step(key_step["step"])
        step = next((step for step in steps if step.blocks == blocks), None)
        if step is None:
            return []
        summaries.append(step._replace(blocks=writer.write_step(key_step["summary"]), role=key_step["role"]))
    return summaries


def _shorten_first_step(account: Account, step: _Step) -> _Step:
    """Return the first paragraph of a step for which there is no summary, such as an author's."""
    incident = account.incident
    is_warning = bool(incident["now"]) and incident["now"][0] in incident.get("precautions", ())
    text: Text = []
    if step.blocks and isinstance(paragraph := step.blocks[0], Paragraph):
        *text, last = paragraph.text
        if last.text.endswith(":"):
            last = last._replace(text=f"{last.text[:-1]}, as shown below.")
        text.append(last)
    return step._replace(blocks=make_paragraphs(text), role="warning" if is_warning else "task")


def _write_heading(account: Account, steps: Sequence[_Step]) -> str:
    warnings = [str(step.number) for step in steps if step.role == "warning"]
    if len(warnings) == len(steps) == 1:
        return READ_WARNING
    if warnings:
        subject = "warnings in steps" if warnings[1:] else "warning in step"
        return f"Read the {subject} {join_in_order(warnings)} first"
    is_cause_known = account.is_established or account.is_overruled
    if steps[0].part == PREVENT:
        return PREVENT if is_cause_known else FIND_CAUSE
    if not _may_be_down(account) and [step.role for step in steps] == ["repair"]:
        return REMOVE_CAUSE if is_cause_known else FIND_CAUSE
    heading = RESTORE if _may_be_down(account) else RESTORE_CLUSTER
    if any(step.role == "repair" for step in steps[1:]):
        return f"{heading} and {(REMOVE_CAUSE if is_cause_known else FIND_CAUSE).lower()}"
    return heading


def _may_be_down(account: Account) -> bool:
    """Return whether the incident had an outage that is not known to be over."""
    return bool(account.narrative["outages"]) and find_outcome(account) not in ("partial", "recovered")
