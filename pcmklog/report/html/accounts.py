"""The parts of the post-mortem as rows of the page.

The page shows the words for an engineer.  Where those for a customer differ, a row also has them in a `<template>`,
from which assets/customer.js and customer.py make the customer's copy.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, Literal, NamedTuple

from markupsafe import Markup, escape

from pcmklog.report import paste_wording
from pcmklog.report.customer_steps import adapt_report
from pcmklog.report.document import actions, overview, parts
from pcmklog.report.document.account import Account, list_accounts, split_accounts
from pcmklog.report.document.excerpt import write_excerpt
from pcmklog.report.document.model import Block, Section, make_list, make_paragraphs, make_part, spell_plainly
from pcmklog.report.document.writer import Writer
from pcmklog.report.facts import Report
from pcmklog.report.html.chart import render_chart
from pcmklog.report.html.document import Classes, format_blocks, format_text
from pcmklog.report.html.timeline_table import render_timeline
from pcmklog.report.narrative.types import STATE_HEADING
from pcmklog.report.postmortem.types import NOTES, Entry, list_closing_checks

HEADINGS = {
    "of-cause": parts.CAUSE,
    "of-impact": parts.IMPACT,
    "of-state": STATE_HEADING,
    "of-risks": parts.RISKS,
    "of-timeline": parts.TIMELINE,
    "of-evidence": parts.EVIDENCE,
    "actions": actions.HEADING,
    "of-done": "Actions taken",
    "of-remarks": "Remarks",
    "of-doubts": parts.NOT_ESTABLISHED,
    "ruled-out": "Ruled out",
    "of-others": parts.OTHER_INCIDENTS,
}
"""The parts of an incident in the order of reading, by the classes with which scripts and styles find them."""
OPENING = ("of-cause", "of-impact", "of-state", "of-risks")
CLUSTER_RISKS = "cluster-risks"
"""The class of a hidden row with the risks that remain if an author replaces our cause."""
STEP_CLASSES: dict[Literal["precautions", "closing_steps", "now", "fix", "prevention"], str] = {
    "precautions": "precaution",
    "closing_steps": "closing-step",
    "now": "now",
    "fix": "fix",
    "prevention": "prevention",
}


class PageRow(NamedTuple):
    """A section as HTML.  One that `is_hidden` is only there for a draft of notes, or for the customer."""

    heading: Markup
    css_class: str
    content: Markup
    is_hidden: bool = False


class PageAccounts:
    """Writes the texts of a report for both readers."""

    def __init__(self, report: Report) -> None:
        self._engineer = Writer(report, "engineer", repeats_date=False)
        self._customer = Writer(adapt_report(report), "customer", repeats_date=False)
        self._accounts = {
            writer: {account.incident["id"]: account for account in list_accounts(writer)}
            for writer in (self._engineer, self._customer)
        }
        self._rows: dict[str, list[PageRow]] = {}  # a large page is rendered several times
        main = split_accounts([*self.accounts.values()])[0]
        self.main_incident = main[0].incident["id"] if len(main) == 1 else None
        """The incident next to which all others are small, if there is one."""

    @property
    def writer(self) -> Writer:
        """The writer of the texts that the page shows."""
        return self._engineer

    @property
    def accounts(self) -> Mapping[str, Account]:
        """The incidents that the report describes by their ids, the most urgent first."""
        return self._accounts[self._engineer]

    def render_chart(self, incident: str) -> Markup:
        """Return the chart of an incident; nothing if the report has none."""
        account = self.accounts[incident]
        chart = account.incident.get("chart")
        return render_chart(self._engineer, chart, account.list_events(), key=incident) if chart else Markup("")

    def list_incident_rows(self, incident: str) -> list[PageRow]:
        """Return a row for each part of an incident, even an empty one, because a draft of notes can fill it."""
        if incident not in self._rows:
            own, other = (self._format_account(accounts, incident) for accounts in self._accounts.values())
            self._rows[incident] = _pair_sections(own, other)
        return self._rows[incident]

    def _format_account(self, accounts: Mapping[str, Account], incident: str) -> list[PageRow]:
        account = accounts[incident]
        blocks = [*_write_account(account)]
        if incident == self.main_incident:
            blocks += parts.write_other_incidents(account, [own for own in accounts.values() if own is not account])
        written = _format_sections(blocks, [*_list_replaceable(account)])
        rows = {name: PageRow(escape(heading), name, Markup(""), is_hidden=True) for name, heading in HEADINGS.items()}
        rows |= {row.css_class: row for row in written if row.css_class}
        rows["of-timeline"] = PageRow(rows["of-timeline"].heading, "of-timeline", render_timeline(account))
        rows["of-cause"] = _mark_sentences(rows["of-cause"], account)
        remaining = _format_sections(parts.write_risks(account.writer, []))
        return [
            *rows.values(),
            *(row._replace(css_class=CLUSTER_RISKS, is_hidden=True) for row in remaining),
            *(row for row in written if not row.css_class),
        ]

    def list_rows(self, write: Callable[..., Iterable[Block]], *arguments: Any) -> list[PageRow]:
        """Return the sections that a function of the document writes, given a writer and the `arguments`."""
        own, other = (_format_sections(write(writer, *arguments)) for writer in self._accounts)
        return _pair_sections(own, other)

    def list_overview_rows(self) -> list[PageRow]:
        """Return the parts with which a list of incidents opens."""
        own, other = (
            _format_sections(_write_overview(writer, [*accounts.values()]))
            for writer, accounts in self._accounts.items()
        )
        return _pair_sections(own, other)

    def format_for_both(self, incident: str, format_account: Callable[[Account], Markup]) -> Markup:
        """Return what a function makes of an incident, with the version for the customer if that differs."""
        own, other = (format_account(accounts[incident]) for accounts in self._accounts.values())
        return _add_customer_version(own, other)

    def format_blocks(self, write: Callable[..., Iterable[Block]], *arguments: Any) -> Markup:
        """Return the same as `list_rows` for blocks without a heading."""
        own, other = (format_blocks(write(writer, *arguments)) for writer in self._accounts)
        return Markup("<div>{}</div>").format(_add_customer_version(own, other)) if own else own


def _write_account(account: Account) -> Iterator[Block]:
    """Yield the parts about an incident for one reader, except the timeline."""
    writer = account.writer
    yield from parts.write_cause(account)
    yield from parts.write_impact(account)
    yield from parts.write_final_state(writer, parts.describe_final_state(writer, [account]))
    yield from parts.write_risks(writer, [account])
    yield from parts.write_evidence(account)
    yield from actions.write_actions(writer, [account])
    yield from parts.write_notes_on(account)
    yield from parts.write_doubts(account)
    yield from parts.write_ruled_out(account)
    if writer.reader == "engineer" and not account.incident["timeline"]:
        yield from parts.write_related(account, account.incident["related"])


def _mark_sentences(cause: PageRow, account: Account) -> PageRow:
    """Give each sentence of our cause an element, because a draft that hides an entry withdraws single sentences."""
    content = cause.content
    for prose in filter(None, account.narrative["cause_sentences"]):
        sentence = format_text(account.writer.resolve(prose))
        content = content.replace(sentence, Markup('<span class="sentence">{}</span>').format(sentence), 1)
    return cause._replace(content=content)


def _write_overview(writer: Writer, accounts: Sequence[Account]) -> Iterator[Block]:
    yield from make_part(parts.IMPACT, make_paragraphs(overview.summarize_incidents(writer, accounts)))
    yield from parts.write_final_state(writer, parts.describe_final_state(writer, accounts))
    yield from parts.write_risks(writer, [])


def _list_replaceable(account: Account) -> Iterator[tuple[object, str]]:
    """Yield the steps and citations that a draft of notes can replace, with their classes."""
    writer, incident = account.writer, account.incident
    for key, name in STEP_CLASSES.items():
        yield from ((writer.write_step(step), name) for step in incident.get(key, ()))
    yield from ((writer.write_step(step), "check") for step in list_closing_checks(incident))
    for work in writer.postmortem.get("planned_work", ()):
        yield from ((writer.write_step(step), "open-work") for step in work["actions"])
    for entry in (*incident["cause"], *incident["evidence"]):
        if entry.get("unverified"):
            yield writer.write_entry(entry), "unverified"
        elif entry.get("basis") == NOTES and entry["lines"]:
            yield writer.write_entry(entry), "noted-citation"


def _select_sections(blocks: Iterable[Block]) -> list[Section]:
    return [block for block in blocks if isinstance(block, Section)]


def _find_row_class(section: Section) -> str:
    heading = spell_plainly(section.heading).partition(" (")[0]  # the heading of the final state ends with a time
    return next((name for name, known in HEADINGS.items() if known == heading), "")


def _format_sections(blocks: Iterable[Block], classes: Classes = ()) -> list[PageRow]:
    return [
        PageRow(format_text(section.heading), _find_row_class(section), format_blocks(section.blocks, classes=classes))
        for section in _select_sections(blocks)
    ]


def _pair_sections(own: Sequence[PageRow], for_customer: Sequence[PageRow]) -> list[PageRow]:
    others: dict[str, list[Markup]] = {}
    for row in for_customer:
        others.setdefault(row.css_class or row.heading, []).append(row.content)
    paired = []
    for row in own:
        versions = others.get(row.css_class or row.heading)
        other = versions.pop(0) if versions else Markup("")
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
