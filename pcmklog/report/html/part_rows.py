"""Lay out the parts of a post-mortem as rows of the page."""

from collections.abc import Iterable
from typing import NamedTuple

from markupsafe import Markup

from pcmklog.report.blocks.model import Block, Section, spell_plainly
from pcmklog.report.html.document import format_blocks, format_text
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.types import STATE_HEADING
from pcmklog.report.parts import actions

HEADINGS = {
    "of-question": headings.QUESTION,
    "of-cause": headings.CAUSE,
    "of-impact": headings.IMPACT,
    "of-state": STATE_HEADING,
    "of-risks": headings.RISKS,
    "of-timeline": headings.TIMELINE,
    "of-evidence": headings.EVIDENCE,
    "actions": actions.HEADING,
    "of-done": headings.ACTIONS_TAKEN,
    "of-remarks": headings.REMARKS,
    "of-doubts": headings.NOT_ESTABLISHED,
}
"""The usual parts, in the order of reading, by the classes with which scripts and styles find them."""
CLASSES = {heading: name for name, heading in HEADINGS.items()} | {
    headings.WHAT_HAPPENED: "of-cause",
    headings.OPEN_QUESTIONS: "of-doubts",
    headings.COMPARISONS: "of-comparisons",
    **dict.fromkeys(headings.STEP_TABLES.values(), "of-step-table"),
    headings.OTHER_INCIDENTS: "of-others",
    headings.RULED_OUT: "ruled-out",
}
OPENING = ("of-question", "of-cause", "of-impact", "of-state", "of-risks")


class PageRow(NamedTuple):
    """A section as HTML."""

    heading: Markup
    css_class: str
    content: Markup


def select_sections(blocks: Iterable[Block]) -> list[Section]:
    """Return the sections among some blocks."""
    return [block for block in blocks if isinstance(block, Section)]


def format_sections(blocks: Iterable[Block]) -> list[PageRow]:
    """Return a row for each section."""
    return [
        PageRow(format_text(section.heading), _find_class(section), format_blocks(section.blocks))
        for section in select_sections(blocks)
    ]


def _find_class(section: Section) -> str:
    """Return the class of a section.  Its heading may end with a time in brackets, or with a title after a colon."""
    return CLASSES.get(spell_plainly(section.heading).partition(" (")[0].partition(":")[0], "")


def arrange_rows(blocks: Iterable[Block], timeline: Markup) -> list[PageRow]:
    """Return the rows of some sections and of a timeline.  The usual parts come first."""
    rows = [*format_sections(blocks), PageRow(Markup.escape(headings.TIMELINE), "of-timeline", timeline)]
    places = {name: place for place, name in enumerate(HEADINGS)}
    return sorted(rows, key=lambda row: places.get(row.css_class, len(places)))
