"""The three short answers below the headline of an incident: Impact, Root cause and Recommended action."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import takewhile
from typing import NamedTuple

from markupsafe import Markup

from pcmklog.report import wording
from pcmklog.report.document.account import Account
from pcmklog.report.document.actions import NO_ACTION, write_actions
from pcmklog.report.document.model import (
    Block,
    Code,
    Items,
    Paragraph,
    Section,
    Text,
    drop_full_stop,
    join_texts,
    make_paragraphs,
    plain,
    spell_plainly,
)
from pcmklog.report.html.document import format_blocks, format_text, is_short_command
from pcmklog.report.postmortem.plan_parts import PREVENT

ESTABLISHED, NOT_ESTABLISHED = "Established", "Not established"
AUTHORS_CAUSE = "According to the notes"
NO_STEP = "No specific step is known"
FIND_CAUSE = "Find the cause"
READ_WARNING = "Read this warning first"
USUAL_LENGTH, MAX_WEIGHT = 170, 2.2  # characters that need no wider column; the widest column against the narrowest


class Answer(NamedTuple):
    """An answer as HTML.  `weight` is its share of the width, so that a long text does not push the chart down."""

    label: str
    css_class: str
    content: Markup
    weight: float


def list_answers(account: Account) -> list[Answer]:
    """Return the three answers about an incident."""
    action = make_answer("Recommended action", "of-action", *write_first_step(account))
    return [_answer_impact(account), _answer_cause(account), action]


def make_answer(label: str, css_class: str, heading: Text, blocks: Sequence[Block]) -> Answer:
    """Return an answer with a heading, which may be empty, above its blocks."""
    length = sum(len(spell_plainly(block.text)) for block in blocks if isinstance(block, Paragraph))
    shown = Markup('<p class="heading">{}</p>').format(format_text(heading)) if heading else Markup("")
    weight = round(min(max(length / USUAL_LENGTH, 1), MAX_WEIGHT), 2)
    return Answer(label, css_class, shown + format_blocks(blocks), weight)


def _answer_impact(account: Account) -> Answer:
    brief = account.narrative.get("brief")
    heading = account.writer.resolve(brief["impact_heading"]) if brief and not account.has_noted_impact else []
    impact = account.impact
    if not account.has_noted_impact and wording.find_single_date(account.writer.report):  # the badges have the date
        parts = [part for part in account.narrative["impact"] if isinstance(part, str) or part["kind"] != "date"]
        impact = account.writer.resolve(parts)
    return make_answer("Impact", "of-impact", heading, make_paragraphs(impact))


def _answer_cause(account: Account) -> Answer:
    narrative, writer = account.narrative, account.writer
    brief = narrative.get("brief")
    heading: Text = []
    if account.is_overruled or not brief:
        blocks = account.cause[:1]
        heading = plain(AUTHORS_CAUSE if account.is_concluded else "")
    else:
        clue = narrative["leading_change"] or narrative["error"]
        cause = writer.resolve(brief["cause"])
        is_cited = any(piece.kind == "citation" for piece in cause)
        citation = [writer.locate(brief["line"])] if brief["line"] and not is_cited else []
        blocks = make_paragraphs(join_texts(cause, citation, writer.resolve(clue)))
        heading = writer.resolve(brief["cause_heading"]) or plain(ESTABLISHED)
    return make_answer("Root cause", "of-cause", heading if account.is_established else plain(NOT_ESTABLISHED), blocks)


def write_first_step(account: Account) -> tuple[Text, Sequence[Block]]:
    """Return a heading for the first recommended action, and the beginning of that action."""
    parts = [*_list_plan_parts(account)]
    lists = [(part, block) for part in parts for block in part.blocks if isinstance(block, Items)]
    if lists:
        part, steps = lists[0]
        warnings = _count_warnings(account)
        if 0 < warnings < len(steps.items):  # the repair is shown without its command, and never skips a warning
            heading = f"Read the warning{f's in steps 1 to {warnings}' if warnings > 1 else ' in step 1'} first"
            repair = _quote_step(steps.items[1], 2, "Then: ") if warnings == 1 else []
            return plain(heading), [*_quote_step(steps.items[0], 1), *repair]
        blocks = [*_shorten_step(steps.items[0], steps.first_number or 1)]
        if lists[1:] and not (account.is_established or account.is_overruled or warnings):
            later = lists[1][1]
            blocks += _quote_step(later.items[0], later.first_number or 1, "Then: ")
        return _name_first_step(account, part), blocks
    needs_none = any(Paragraph(plain(NO_ACTION)) in part.blocks for part in parts)
    return drop_full_stop(plain(NO_ACTION if needs_none else NO_STEP)), []


def _list_plan_parts(account: Account) -> Iterator[Section]:
    for section in write_actions(account.writer, [account]):
        if isinstance(section, Section):
            yield from (part for part in section.blocks if isinstance(part, Section))


def _name_first_step(account: Account, part: Section) -> Text:
    incident = account.incident
    if incident["now"][:1] and incident["now"][0] in incident.get("precautions", ()):
        return plain(READ_WARNING)
    is_search = spell_plainly(part.heading) == PREVENT and not (account.is_established or account.is_overruled)
    return plain(FIND_CAUSE) if is_search else part.heading


def _count_warnings(account: Account) -> int:
    """Return with how many warnings the plan begins."""
    warnings = account.incident.get("precautions", ())
    return len([*takewhile(lambda step: step in warnings, dict.fromkeys(account.incident["now"]))])


def _shorten_step(step: Sequence[Block], number: int) -> Sequence[Block]:
    """Return the first paragraph of a step, and its command only if no warning can follow that."""
    is_whole = len(step) == 2 and isinstance(step[1], Code) and is_short_command(step[1])
    return step if is_whole else _quote_step(step, number)


def _quote_step(step: Sequence[Block], number: int, opening: str = "") -> list[Block]:
    """Return the first paragraph of a step.  If more follows, it ends with the number of the step, not a colon."""
    if not step or not isinstance(step[0], Paragraph):
        return []
    *rest, last = step[0].text
    if step[1:] and last.text.endswith(":"):
        reference = plain(f", as shown in step\N{NO-BREAK SPACE}{number}.")
        rest += (last._replace(text=last.text.removesuffix(":")), *reference)
        return make_paragraphs([*plain(opening), *rest])
    return make_paragraphs([*plain(opening), *step[0].text])
