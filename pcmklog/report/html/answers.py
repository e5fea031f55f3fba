"""The three short answers below the headline of an incident: Impact, Root cause and Recommended action."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from markupsafe import Markup

from pcmklog.report import facts, wording
from pcmklog.report.document.account import Account
from pcmklog.report.document.model import (
    Block,
    Items,
    Paragraph,
    Text,
    join_texts,
    make_paragraphs,
    plain,
    spell_plainly,
)
from pcmklog.report.document.postmortem import summarize_interruptions
from pcmklog.report.html.action_outline import outline_actions
from pcmklog.report.html.document import format_blocks, format_text

ESTABLISHED, NOT_ESTABLISHED = "Established", "Not established"
AUTHORS_CAUSE = "According to the notes"
USUAL_LENGTH, MAX_WEIGHT = 240, 3.0  # characters that need no wider column; the widest column against the narrowest
PARAGRAPH_END = 25  # characters


class Answer(NamedTuple):
    """An answer as HTML.  `weight` is its share of the width, so that a long text does not push the chart down."""

    label: str
    css_class: str
    content: Markup
    weight: float


def list_answers(account: Account) -> list[Answer]:
    """Return the three answers about an incident."""
    action = make_answer("Recommended action", "of-action", *outline_actions(account))
    return [_answer_impact(account), _answer_cause(account), action]


def make_answer(label: str, css_class: str, heading: Text, blocks: Sequence[Block]) -> Answer:
    """Return an answer with a heading, which may be empty, above its blocks."""
    length = _measure_length(blocks) + len(spell_plainly(heading))
    shown = Markup('<p class="heading">{}</p>').format(format_text(heading)) if heading else Markup("")
    weight = round(min(max(length / USUAL_LENGTH, 1), MAX_WEIGHT), 2)
    return Answer(label, css_class, shown + format_blocks(blocks), weight)


def _measure_length(blocks: Sequence[Block]) -> int:
    """Return the characters of some blocks, with an allowance for the unused end of each paragraph."""
    length = 0
    for block in blocks:
        if isinstance(block, Paragraph):
            length += len(spell_plainly(block.text)) + PARAGRAPH_END
        elif isinstance(block, Items):
            length += sum(map(_measure_length, block.items))
    return length


def _answer_impact(account: Account) -> Answer:
    brief = account.narrative.get("brief")
    heading = account.writer.resolve(brief["impact_heading"]) if brief and not account.has_noted_impact else []
    impact = account.impact
    if not account.has_noted_impact and wording.find_single_date(account.writer.report):  # the badges have the date
        parts = [part for part in account.narrative["impact"] if isinstance(part, str) or part["kind"] != "date"]
        impact = account.writer.resolve(parts)
    further = account.writer.resolve(brief.get("further_impact", [])) if brief and not account.has_noted_impact else []
    is_only_incident = len(facts.get_rows(account.writer.report, "incidents")) == 1
    if is_only_incident and not account.narrative["outages"]:  # else "no outage" would be all that the reader sees
        further = join_texts(further, summarize_interruptions(account))
    return make_answer("Impact", "of-impact", heading, make_paragraphs(impact, further))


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
        failure = writer.resolve(brief.get("first_failure", []))
        blocks = make_paragraphs(join_texts(cause, citation), join_texts(failure, writer.resolve(clue)))
        heading = writer.resolve(brief["cause_heading"]) or plain(ESTABLISHED)
    return make_answer("Root cause", "of-cause", heading if account.is_established else plain(NOT_ESTABLISHED), blocks)
