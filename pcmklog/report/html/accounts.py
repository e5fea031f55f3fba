"""The parts of the post-mortem as rows of the page.

The page shows the words for an engineer.  Where those for a customer differ, a row also has them in a `<template>`,
from which assets/customer.js and customer.py make the customer's copy.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any

from markupsafe import Markup

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import Block, Text, make_list, make_paragraphs, make_part, spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.document import review
from pcmklog.report.facts import Report
from pcmklog.report.html import part_rows
from pcmklog.report.html.chart import render_chart
from pcmklog.report.html.document import format_blocks
from pcmklog.report.html.part_rows import PageRow, add_customer_version, format_sections, pair_rows, select_sections
from pcmklog.report.html.timeline_table import list_case_events, render_timeline
from pcmklog.report.log_excerpt import paste_wording
from pcmklog.report.log_excerpt.excerpt import write_excerpt
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.keys.types import Entry
from pcmklog.report.narrative.parts import (
    actions,
    answer,
    guides,
    no_incident,
    other_incidents,
    overview,
    proof,
)
from pcmklog.report.narrative.parts.account import Account, list_accounts, split_accounts
from pcmklog.report.narrative.parts.comparisons import write_comparisons
from pcmklog.report.narrative.parts.customer_steps import adapt_report
from pcmklog.report.narrative.parts.step_table import write_step_table
from pcmklog.report.notes import authored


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

    @property
    def writer(self) -> Writer:
        """The writer of the texts that the page shows."""
        return self._engineer

    @property
    def accounts(self) -> Mapping[str, Account]:
        """The incidents that the report describes by their ids, the most urgent first."""
        return self._accounts[self._engineer]

    @cached_property
    def main_incident(self) -> str | None:
        """The incident next to which all others are small, if there is one."""
        main, _ = split_accounts([*self.accounts.values()])
        return main[0].incident["id"] if len(main) == 1 else None

    def render_chart(self, incident: str) -> Markup:
        """Return the chart of an incident; nothing if the report has none."""
        account = self.accounts[incident]
        chart = account.incident.get("chart")
        return render_chart(self._engineer, chart, account.list_events(), key=incident) if chart else Markup("")

    def list_incident_rows(self, incident: str) -> list[PageRow]:
        """Return the parts of an incident."""
        if incident not in self._rows:
            own, other = (self._format_account(accounts, incident) for accounts in self._accounts.values())
            self._rows[incident] = pair_rows(own, other)
        return self._rows[incident]

    def _format_account(self, accounts: Mapping[str, Account], incident: str) -> list[PageRow]:
        account, is_main = accounts[incident], incident == self.main_incident
        writer, small = account.writer, [own for own in accounts.values() if is_main and own is not account]
        blocks = [
            *_write_account(account),
            *(other_incidents.write_other_incidents(account, small) if is_main else ()),
            *self._write_guides(writer, [incident]),
        ]
        return part_rows.arrange_rows(
            format_sections(blocks, [*part_rows.list_replaceable(account)]),
            render_timeline(writer, account.list_keyed_events(), account.incident["date"]),
            [*part_rows.list_cluster_sentences(writer, small), *part_rows.list_incident_sentences(account)],
        )

    def list_case_rows(self) -> list[PageRow]:
        """Return the parts that are about the whole case, for a list of incidents or a report without any."""
        own, other = (self._format_case(writer, [*accounts.values()]) for writer, accounts in self._accounts.items())
        return pair_rows(own, other)

    def _format_case(self, writer: Writer, accounts: Sequence[Account]) -> list[PageRow]:
        if accounts:
            blocks, titles = [*_write_overview(writer, accounts)], part_rows.HEADINGS
        else:
            blocks = [*_write_review(writer), *self._write_guides(writer, [])]
            titles = part_rows.HEADINGS | {"of-cause": headings.WHAT_HAPPENED}
        timeline = render_timeline(writer, list_case_events(writer), wording.find_single_date(writer.report))
        sentences = [*part_rows.list_cluster_sentences(writer)]
        return part_rows.arrange_rows(format_sections(blocks), timeline, sentences, titles)

    def _write_guides(self, writer: Writer, incidents: Sequence[str]) -> list[Block]:
        """Return the procedures to which the customer's steps refer, either for some incidents or for none."""
        if writer.reader == "engineer":
            return []
        selected = self._engineer.postmortem.copy()
        selected["incidents"] = [self.accounts[incident].incident for incident in incidents]
        selected["other_incidents"] = []
        if incidents:
            selected["actions"] = []
        return guides.write_guides(writer, {**self._engineer.report, "postmortem": selected})

    def list_rows(self, write: Callable[..., Iterable[Block]], *arguments: Any) -> list[PageRow]:
        """Return the sections that a function of the document writes, given a writer and the `arguments`."""
        own, other = (format_sections(write(writer, *arguments)) for writer in self._accounts)
        return pair_rows(own, other)

    def format_blocks(self, write: Callable[..., Iterable[Block]], *arguments: Any) -> Markup:
        """Return the same for blocks without a heading."""
        own, other = (format_blocks(write(writer, *arguments)) for writer in self._accounts)
        return Markup("<div>{}</div>").format(add_customer_version(own, other)) if own or other else own

    def format_for_both(self, incident: str, format_account: Callable[[Account], Markup]) -> Markup:
        """Return what a function makes of an incident, with the version for the customer if that differs."""
        own, other = (format_account(accounts[incident]) for accounts in self._accounts.values())
        return add_customer_version(own, other)

    def format_byline(self, incident: str) -> Markup:
        """Return the line that says who wrote the conclusion on an incident."""
        return self.format_for_both(incident, lambda account: format_blocks(answer.write_attribution(account)))


def _write_account(account: Account) -> Iterator[Block]:
    """Yield the parts about an incident for one reader, except the timeline."""
    writer = account.writer
    yield from answer.write_cause(account)
    yield from answer.write_impact(account)
    if "state" in account.noted:
        yield from answer.write_noted_state(account)
    else:
        yield from answer.write_final_state(writer, answer.describe_final_state(writer, [account]))
    yield from answer.write_risks(writer, [account], has_cluster="risks" not in account.noted)
    yield from write_step_table(account, account.list_evidence_lines())
    yield from proof.write_evidence(account)
    yield from write_comparisons(account)
    yield from actions.write_actions(writer, [account])
    yield from proof.write_notes_on(account)
    yield from proof.write_doubts(account)
    yield from proof.write_ruled_out(account)
    if writer.reader == "engineer" and not account.incident["timeline"]:
        yield from proof.write_related(account, account.incident["related"])


def _write_overview(writer: Writer, accounts: Sequence[Account]) -> Iterator[Block]:
    """Yield the parts around a list of incidents."""
    totals = make_paragraphs(overview.summarize_incidents(writer, accounts))
    yield from answer.write_case_answer(writer)
    yield from make_part(headings.IMPACT, authored.choose_part(writer, writer.noted, "impact", totals))
    yield from answer.write_final_state(writer, answer.describe_final_state(writer, accounts))
    yield from answer.write_risks(writer, [])
    yield from _write_case_parts(writer, [])


def _write_review(writer: Writer) -> Iterator[Block]:
    """Yield the parts of a report without an incident.  The template adds the sections that only an engineer needs."""
    if writer.reader == "customer":
        statements = [*authored.write_statements(writer)]
        yield from (block for block in review.build_review(writer).blocks if block not in statements)
    else:
        yield from no_incident.write_answer(writer)
        yield from _write_case_parts(writer, writer.postmortem["actions"])


def _write_case_parts(writer: Writer, steps: Sequence[str]) -> Iterator[Block]:
    yield from proof.write_case_evidence(writer)
    yield from actions.write_review_actions(writer, steps)
    yield from authored.write_remarks(writer, writer.noted)
    yield from proof.write_case_doubts(writer)


def write_case_title(writer: Writer) -> Text:
    """Return the headline of a list of incidents, or of a report without any."""
    if facts.get_rows(writer.report, "incidents"):
        return authored.write_title(writer) or overview.name_incidents(writer)
    return review.build_review(writer).title


def write_entries(writer: Writer, entries: Iterable[Entry]) -> list[Block]:
    """Return a list of entries with the lines that they quote."""
    return make_list(writer.write_entry(entry, quotes_lines=True) for entry in entries)


def write_closing_actions(writer: Writer) -> list[Block]:
    """Return the steps that belong to no incident."""
    return actions.write_steps(writer, writer.postmortem["actions"])


def write_work_actions(writer: Writer, place: int) -> list[Block]:
    """Return the steps that complete an entry of the planned work."""
    return [block for step in writer.postmortem["planned_work"][place]["actions"] for block in writer.write_step(step)]


def write_excerpt_conclusions(writer: Writer) -> list[Block]:
    """Return the sections on an excerpt except its lines, which the page shows whole and with their links."""
    title = paste_wording.format_title(writer.postmortem["paste"])
    return [part for part in select_sections(write_excerpt(writer)) if spell_plainly(part.heading) != title]
