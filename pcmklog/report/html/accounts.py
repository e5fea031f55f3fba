"""The sections of the post-mortem as rows of the page.

The page shows the words for an engineer.  Where those for a customer differ, a row also has them in a `<template>`,
from which assets/customer.js makes the customer's copy.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Any, Literal, NamedTuple

from markupsafe import Markup

from pcmklog.report import paste_wording
from pcmklog.report.customer_steps import adapt_report
from pcmklog.report.document import actions, postmortem, sections
from pcmklog.report.document.account import Account, list_accounts
from pcmklog.report.document.excerpt import write_excerpt
from pcmklog.report.document.model import (
    Block,
    Paragraph,
    Section,
    Text,
    join_texts,
    make_list,
    make_paragraphs,
    make_section,
    plain,
    spell_plainly,
)
from pcmklog.report.document.withdrawal import RestatementFinder
from pcmklog.report.document.writer import Writer
from pcmklog.report.facts import Report
from pcmklog.report.html.answers import Answer, list_answers
from pcmklog.report.html.chart import render_chart
from pcmklog.report.html.document import Classes, format_blocks, format_text
from pcmklog.report.html.timeline_table import render_timeline
from pcmklog.report.postmortem.plan_parts import PREVENT, RESTORE
from pcmklog.report.postmortem.types import NOTES, Entry, list_closing_checks

ROW_CLASSES = {
    "Summary": "of-summary",
    "Impact": "of-impact",
    "Root cause": "of-cause",
    "Root cause: not established": "of-cause",
    "Timeline": "of-timeline",
    "Final state": "of-state",
    actions.HEADING: "actions",
    "Actions taken": "of-done",
    "Remarks": "of-remarks",
    "Still needed": "needed",
}
"""The classes by which templates, scripts and styles find a section."""
SUBSECTION_CLASSES = {
    RESTORE: "restore",
    PREVENT: "prevent",
    "Changes since this last worked": "changes",
    "Evidence": "cited",
    "Ruled out": "ruled-out",
    "Contributing factors": "factors",
}
STEP_CLASSES: dict[Literal["precautions", "closing_steps", "now", "fix", "prevention"], str] = {
    "precautions": "precaution",
    "closing_steps": "closing-step",
    "now": "now",
    "fix": "fix",
    "prevention": "prevention",
}


class PageRow(NamedTuple):
    """A section as HTML."""

    heading: Markup
    css_class: str
    content: Markup


class PageAccounts:
    """Writes the texts of a report for both readers."""

    def __init__(self, report: Report) -> None:
        self._engineer, self._customer = Writer(report, "engineer"), Writer(adapt_report(report), "customer")
        self._accounts = {
            writer: {account.incident["id"]: account for account in list_accounts(writer)}
            for writer in (self._engineer, self._customer)
        }
        self._finder = RestatementFinder([*self._accounts[self._customer].values()])
        self._rows: dict[str, list[PageRow]] = {}  # a large page is rendered several times

    @property
    def writer(self) -> Writer:
        """The writer of the texts that the page shows."""
        return self._engineer

    @property
    def accounts(self) -> Mapping[str, Account]:
        """The incidents that the report describes by their ids, the most urgent first."""
        return self._accounts[self._engineer]

    def list_answers(self, incident: str) -> list[Answer]:
        """Return the three short answers about an incident."""
        own, other = (list_answers(accounts[incident]) for accounts in self._accounts.values())
        return [
            answer._replace(content=_add_customer_version(answer.content, for_customer.content))
            for answer, for_customer in zip(own, other, strict=True)
        ]

    def describe_services_left_down(self) -> Text:
        """Return the final state, if a service is down at the end and only one incident could draw attention to it."""
        accounts = [*self.accounts.values()]
        if accounts[1:] or not self.writer.postmortem["summary"]:
            return []
        return postmortem.describe_final_state(self.writer, accounts)

    def summarize_all_incidents(self) -> Text:
        """Return the totals of a report with several incidents, if services were down in more than one of them."""
        with_outages = (account for account in self.accounts.values() if account.narrative["outages"])
        narrative = self.writer.postmortem.get("narrative")
        if not narrative or len([*islice(with_outages, 2)]) < 2:
            return []
        return self.writer.resolve(narrative["totals"])

    def render_chart(self, incident: str) -> Markup:
        """Return the chart of an incident; nothing if the report has none."""
        account = self.accounts[incident]
        chart = account.incident.get("chart")
        return render_chart(self._engineer, chart, account.list_events(), key=incident) if chart else Markup("")

    def list_incident_rows(self, incident: str) -> list[PageRow]:
        """Return the sections about an incident."""
        if incident not in self._rows:
            is_only = len(self._accounts[self._engineer]) == 1
            own, other = (
                _write_account(accounts[incident], self._finder, is_only=is_only)
                for accounts in self._accounts.values()
            )
            self._rows[incident] = _pair_sections(own, other)
        return self._rows[incident]

    def list_rows(self, write: Callable[..., Iterable[Block]], *arguments: Any) -> list[PageRow]:
        """Return the sections that a function of the document writes, given a writer and the `arguments`."""
        own, other = (_format_sections(write(writer, *arguments)) for writer in self._accounts)
        return _pair_sections(own, other)

    def format_blocks(self, write: Callable[..., Iterable[Block]], *arguments: Any) -> Markup:
        """Return the same for blocks without a heading."""
        own, other = (format_blocks(write(writer, *arguments)) for writer in self._accounts)
        return Markup("<div>{}</div>").format(_add_customer_version(own, other)) if own else own


def _write_account(account: Account, finder: RestatementFinder, *, is_only: bool) -> list[PageRow]:
    """Return the sections for one reader.  The only incident of a report also has what holds for the whole cluster."""
    writer, impact = account.writer, account.impact
    final_state, interruptions = writer.resolve(account.narrative["final_state"]), []
    if is_only:
        impact = join_texts(impact, postmortem.summarize_interruptions(account))
        final_state = postmortem.describe_final_state(writer, [account])
        interruptions = postmortem.list_interruptions(writer)
    summary = make_section("Summary", postmortem.write_summary(account, impact))
    blocks = [
        *finder.withdraw_passages(account, [*summary, *postmortem.write_details(account, interruptions)]),
        *sections.write_related(account, [] if account.incident["timeline"] else account.incident["related"]),
        *make_section("Final state", make_paragraphs(final_state)),
        *actions.write_actions(writer, [account]),
        *sections.write_notes_on(account),
    ]
    classes = [(Paragraph(impact), "impact"), *_list_replaceable(account, blocks), *_list_citations(account)]
    rows = _format_sections(blocks, classes)
    timeline = PageRow(Markup("Timeline"), "of-timeline", render_timeline(account))
    if all(row.css_class != timeline.css_class for row in rows):
        return [*rows, timeline]  # an empty one, to which the reader can add entries
    return [timeline if row.css_class == timeline.css_class else row for row in rows]


def _list_replaceable(account: Account, blocks: Sequence[Block]) -> Iterator[tuple[object, str]]:
    """Yield the parts that a draft of notes can replace, with their classes."""
    yield Paragraph(account.chain), "is-cause"
    yield Paragraph(plain(account.incident.get("attribution", "")), "quiet"), "attribution"
    for key, name in STEP_CLASSES.items():
        yield from ((account.writer.write_step(step), name) for step in account.incident.get(key, ()))
    yield from ((account.writer.write_step(step), "check") for step in list_closing_checks(account.incident))
    for section in _select_sections(blocks):
        for part in _select_sections(section.blocks):
            yield part, SUBSECTION_CLASSES.get(spell_plainly(part.heading), "")


def _list_citations(account: Account) -> Iterator[tuple[object, str]]:
    entries = (*account.incident["cause"], *account.incident["evidence"])
    for entry in entries:
        if entry.get("unverified"):
            yield account.writer.write_entry(entry), "unverified"
        elif entry.get("basis") == NOTES and entry["lines"]:
            yield account.writer.write_entry(entry), "noted-citation"


def _select_sections(blocks: Iterable[Block]) -> list[Section]:
    return [block for block in blocks if isinstance(block, Section)]


def _find_row_class(section: Section) -> str:
    return ROW_CLASSES.get(spell_plainly(section.heading), "")


def _format_sections(blocks: Iterable[Block], classes: Classes = ()) -> list[PageRow]:
    return [
        PageRow(format_text(section.heading), _find_row_class(section), format_blocks(section.blocks, classes=classes))
        for section in _select_sections(blocks)
    ]


def _pair_sections(own: Sequence[PageRow], for_customer: Sequence[PageRow]) -> list[PageRow]:
    others: dict[Markup, list[Markup]] = {}
    for row in for_customer:
        others.setdefault(row.heading, []).append(row.content)
    paired = []
    for row in own:
        other = others[row.heading].pop(0) if others.get(row.heading) else Markup("")
        paired.append(row._replace(content=_add_customer_version(row.content, other)))
    return paired


def _add_customer_version(own: Markup, for_customer: Markup) -> Markup:
    return own if own == for_customer else Markup("{}<template>{}</template>").format(own, for_customer)


def write_entries(writer: Writer, entries: Iterable[Entry]) -> list[Block]:
    """Return a list of entries with the lines that they quote."""
    return make_list(writer.write_entry(entry, quotes_lines=True) for entry in entries)


def write_closing_actions(writer: Writer) -> list[Block]:
    """Return the steps that belong to no incident."""
    return actions.write_review_actions(writer, writer.postmortem["actions"])


def write_work_actions(writer: Writer, place: int) -> list[Block]:
    """Return the steps that complete an entry of the planned work."""
    return [block for step in writer.postmortem["planned_work"][place]["actions"] for block in writer.write_step(step)]


def write_excerpt_conclusions(writer: Writer) -> list[Block]:
    """Return the sections on an excerpt except its lines, which the page shows whole and with their links."""
    title = paste_wording.format_title(writer.report, writer.postmortem["paste"])
    quoting = (title, paste_wording.OTHERS_HEADING)
    return [part for part in _select_sections(write_excerpt(writer)) if spell_plainly(part.heading) not in quoting]
