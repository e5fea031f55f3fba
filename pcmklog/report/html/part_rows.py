"""Lay out the parts of a post-mortem as rows of the page, with the classes that a draft of notes needs."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from markupsafe import Markup

from pcmklog.report.blocks.model import Block, Section, Text, spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.html.document import Classes, format_blocks, format_text
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.parts import actions
from pcmklog.report.narrative.parts.account import Account
from pcmklog.report.narrative.types import STATE_HEADING
from pcmklog.report.notes.note_types import STEP_PARTS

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
"""The parts that a draft can fill, in the order of reading, by the classes with which scripts and styles find them."""
CLASSES = {heading: name for name, heading in HEADINGS.items()} | {
    headings.WHAT_HAPPENED: "of-cause",
    headings.COMPARISONS: "of-comparisons",
    **dict.fromkeys(headings.STEP_TABLES.values(), "of-step-table"),
    headings.OTHER_INCIDENTS: "of-others",
    headings.RULED_OUT: "ruled-out",
    headings.PLANNED_WORK: "of-work",
    headings.FINDINGS: "of-findings",
    "What these lines cannot show": "of-limits",
    "What to ask for": "of-limits",
    headings.NOT_COVERED: "of-limits",
    headings.STILL_NEEDED: "of-limits",
    "Procedure": "guide",
}
OPENING = ("of-question", "of-cause", "of-impact", "of-state", "of-risks")
Sentences = Sequence[tuple[Text, str]]
"""Our sentences that a draft can withdraw one by one, each with the class that tells assets/restatements.js when."""


class PageRow(NamedTuple):
    """A section as HTML.  One that `is_hidden` is only there for a draft of notes, or for the customer."""

    heading: Markup
    css_class: str
    content: Markup
    is_hidden: bool = False


def select_sections(blocks: Iterable[Block]) -> list[Section]:
    """Return the sections among some blocks."""
    return [block for block in blocks if isinstance(block, Section)]


def format_sections(blocks: Iterable[Block], classes: Classes = ()) -> list[PageRow]:
    """Return a row for each section."""
    return [
        PageRow(format_text(section.heading), _find_class(section), format_blocks(section.blocks, classes=classes))
        for section in select_sections(blocks)
    ]


def _find_class(section: Section) -> str:
    """Return the class of a section.  Its heading may end with a time in brackets, or with a title after a colon."""
    return CLASSES.get(spell_plainly(section.heading).partition(" (")[0].partition(":")[0], "")


def arrange_rows(
    rows: Sequence[PageRow], timeline: Markup, sentences: Sentences, titles: Mapping[str, str] = HEADINGS
) -> list[PageRow]:
    """Return a row for each part that a draft can fill, even an empty one, and then the other rows."""
    marked = [row._replace(content=_mark_sentences(row, sentences)) for row in rows]
    slots = {name: PageRow(Markup.escape(text), name, Markup(""), is_hidden=True) for name, text in titles.items()}
    slots |= {row.css_class: row for row in marked if row.css_class in slots}
    slots["of-timeline"] = slots["of-timeline"]._replace(content=timeline, is_hidden=False)
    return [*slots.values(), *(row for row in marked if row.css_class not in slots)]


def _mark_sentences(row: PageRow, sentences: Sentences) -> Markup:
    content = row.content
    if row.css_class in (*OPENING, "of-doubts", "of-others"):
        for sentence, name in {format_text(text): name for text, name in sentences if text}.items():
            content = content.replace(sentence, Markup('<span class="sentence {}">{}</span>').format(name, sentence))
    return content


def list_incident_sentences(account: Account) -> Iterator[tuple[Text, str]]:
    """Yield our sentences about an incident.  The first of a proven cause is replaced instead of being left out."""
    narrative, resolve = account.narrative, account.writer.resolve
    impact = (*narrative["consequences"], *(line["reason"] for line in narrative["outages"]))
    cause = (*narrative["cause_sentences"], *narrative["factors"], *narrative["settings"])
    yield from ((resolve(prose), "own") for prose in (*impact, *cause, *narrative["doubts"]))
    if narrative["is_established"]:
        yield from ((resolve(prose), "own leading") for prose in narrative["cause_sentences"][:1])
    yield from ((resolve(prose), "own of-diagnosis") for prose in narrative["risks"])


def list_cluster_sentences(writer: Writer, small: Sequence[Account] = ()) -> Iterator[tuple[Text, str]]:
    """Yield our sentences about the whole cluster, and about some small incidents."""
    for account in small:
        yield account.title, f"elsewhere title-of-{account.incident['id']}"
        yield from ((writer.resolve(prose), "elsewhere") for prose in account.narrative["consequences"])
        yield from ((writer.resolve(prose), "elsewhere of-risk") for prose in account.narrative["risks"])
    if narrative := writer.postmortem.get("narrative"):
        name = "elsewhere" if writer.postmortem["incidents"] else "own"
        yield from ((writer.resolve(line["reason"]), name) for line in narrative["interruptions"])
        yield from ((writer.resolve(prose), "anywhere") for prose in (*narrative["risks"], *narrative["requests"]))


def list_replaceable(account: Account) -> Iterator[tuple[object, str]]:
    """Yield the steps that a draft can withdraw without replacing their whole part."""
    writer = account.writer
    yield from ((writer.write_step(step), name) for step, name in _classify_steps(account))


def _classify_steps(account: Account) -> Iterator[tuple[str, str]]:
    """Yield our steps, each with the classes by which assets/draft-steps.js decides whether it stays."""
    writer, incident = account.writer, account.incident
    roles = dict.fromkeys(incident.get("closing_steps", ()), "follow-up")
    roles |= dict.fromkeys(incident.get("precautions", ()), "precaution")
    for kind in STEP_PARTS:
        yield from ((step, f"{kind} {roles.get(step, '')}".strip()) for step in actions.list_our_steps(incident, kind))
    yield from ((step, "test") for step in actions.list_tests(account))
    work = "open-work late" if actions.has_fix(writer, [account]) else "open-work"
    yield from ((step, work) for step in actions.list_open_work(writer, [account]))


def pair_rows(own: Sequence[PageRow], for_customer: Sequence[PageRow]) -> list[PageRow]:
    """Return the engineer's rows with the customer's versions, and then the rows that only the customer has."""
    others, paired = [*for_customer], []
    for row in own:
        place = next((place for place, other in enumerate(others) if other.heading == row.heading), None)
        version = Markup("") if place is None else others.pop(place).content
        paired.append(row._replace(content=add_customer_version(row.content, version)))
    added = (row._replace(content=add_customer_version(Markup(""), row.content), is_hidden=True) for row in others)
    return [*paired, *added]


def add_customer_version(own: Markup, for_customer: Markup) -> Markup:
    """Return the content of an element.  The customer's copy has what its `<template>` has, if there is one."""
    return own if own == for_customer else Markup("{}<template>{}</template>").format(own, for_customer)
