"""The parts of the post-mortem as rows of the page, in the words for an engineer."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property
from typing import Any

from markupsafe import Markup

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import Block, Text, make_list, make_paragraphs, make_part, spell_plainly
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.types import Entry
from pcmklog.report.data.types import Report
from pcmklog.report.document import review
from pcmklog.report.html.chart import render_chart
from pcmklog.report.html.document import format_blocks
from pcmklog.report.html.part_rows import PageRow, arrange_rows, format_sections, select_sections
from pcmklog.report.html.timeline_table import list_case_events, render_timeline
from pcmklog.report.log_excerpt import paste_wording
from pcmklog.report.log_excerpt.excerpt import write_excerpt
from pcmklog.report.narrative import headings
from pcmklog.report.notes import authored
from pcmklog.report.parts import (
    actions,
    answer,
    no_incident,
    other_incidents,
    overview,
    proof,
)
from pcmklog.report.parts.account import Account, list_accounts, split_accounts
from pcmklog.report.parts.comparisons import write_comparisons
from pcmklog.report.parts.step_table import write_step_table


class PageAccounts:
    """Writes the texts of a report.  `accounts` has the described incidents by their ids, the most urgent first."""

    def __init__(self, report: Report) -> None:
        self.writer = Writer(report, "engineer", repeats_date=False)
        self.accounts = {account.incident["id"]: account for account in list_accounts(self.writer)}
        self._rows: dict[str, list[PageRow]] = {}  # a large page is rendered several times

    @cached_property
    def main_incident(self) -> str | None:
        """The incident next to which all others are small, if there is one."""
        main, _ = split_accounts([*self.accounts.values()])
        return main[0].incident["id"] if len(main) == 1 else None

    def render_chart(self, incident: str) -> Markup:
        """Return the chart of an incident; nothing if the report has none."""
        account = self.accounts[incident]
        chart = account.incident.get("chart")
        return render_chart(self.writer, chart, account.list_events(), key=incident) if chart else Markup("")

    def list_incident_rows(self, incident: str) -> list[PageRow]:
        """Return the parts of an incident."""
        if incident not in self._rows:
            account = self.accounts[incident]
            blocks = [*_write_account(account)]
            if incident == self.main_incident:
                small = [own for own in self.accounts.values() if own is not account]
                blocks += other_incidents.write_other_incidents(account, small)
            timeline = render_timeline(self.writer, account.list_events(), account.incident["date"])
            self._rows[incident] = arrange_rows(blocks, timeline)
        return self._rows[incident]

    def list_case_rows(self) -> list[PageRow]:
        """Return the parts that are about the whole case, for a list of incidents or a report without any."""
        writer = self.writer
        blocks = _write_overview(writer, [*self.accounts.values()]) if self.accounts else _write_review(writer)
        date = wording.find_single_date(writer.report)
        return arrange_rows(blocks, render_timeline(writer, list_case_events(writer), date))

    def list_rows(self, write: Callable[..., Iterable[Block]], *arguments: Any) -> list[PageRow]:
        """Return the sections that a function of the document writes, given a writer and the `arguments`."""
        return format_sections(write(self.writer, *arguments))

    def format_blocks(self, write: Callable[..., Iterable[Block]], *arguments: Any) -> Markup:
        """Return the same for blocks without a heading."""
        content = format_blocks(write(self.writer, *arguments))
        return Markup("<div>{}</div>").format(content) if content else content

    def format_byline(self, incident: str) -> Markup:
        """Return the line that says who wrote the conclusion on an incident."""
        return format_blocks(answer.write_attribution(self.accounts[incident]))


def _write_account(account: Account) -> Iterator[Block]:
    """Yield the parts about an incident, except the timeline."""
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
    if not account.incident["timeline"]:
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
