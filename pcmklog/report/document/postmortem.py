"""Arrange the post-mortem: a short answer, the timeline, the evidence and the steps.

If an author has written steps, they follow the short answer, because the customer may still be waiting for them.
"""

from collections.abc import Iterator, Sequence

from pcmklog.report.blocks.model import Block, Document, make_paragraphs, make_section
from pcmklog.report.blocks.writer import Reader, Writer
from pcmklog.report.data.types import Report
from pcmklog.report.document import review
from pcmklog.report.log_excerpt.excerpt import write_excerpt
from pcmklog.report.narrative import headings
from pcmklog.report.notes import authored
from pcmklog.report.parts import (
    answer,
    background,
    environment,
    guidance,
    lacks,
    no_incident,
    other_incidents,
    overview,
    proof,
)
from pcmklog.report.parts.account import Account, list_accounts, split_accounts
from pcmklog.report.parts.actions import has_noted_steps, write_actions
from pcmklog.report.parts.comparisons import write_comparisons
from pcmklog.report.parts.customer_steps import adapt_report
from pcmklog.report.parts.guides import write_guides
from pcmklog.report.parts.step_table import write_step_table

MAX_DETAILED = 30  # incidents with a section of their own


def build_postmortem(report: Report, reader: Reader = "customer", max_detailed: int = MAX_DETAILED) -> Document:
    """Return the post-mortem.  An engineer also gets the ids, the other findings, and what was checked."""
    writer = Writer(adapt_report(report) if reader == "customer" else report, reader, repeats_date=False)
    accounts = list_accounts(writer)
    guides = write_guides(writer, report) if reader == "customer" else []
    if not accounts:
        document = review.build_review(writer)
        return document._replace(blocks=[*document.blocks, *guides])
    main, small = split_accounts(accounts)
    if main[1:]:
        title = authored.write_title(writer) or overview.name_postmortem(writer)
        blocks = [*_write_several(writer, accounts, max_detailed)]
    else:
        title, blocks = [*main[0].title], [*_write_single(main[0], small)]
    return Document(title, [*environment.write_context(writer), *blocks, *_write_closing(writer), *guides])


def build_outage_list(report: Report) -> Document:
    """Return the opening of a post-mortem on several incidents, for a customer who asks only for the outages."""
    writer = Writer(adapt_report(report), "customer", repeats_date=False)
    accounts = list_accounts(writer)
    body = _write_overview(writer, accounts, has_all_totals=True) if accounts else no_incident.write_answer(writer)
    return Document(overview.name_outage_list(writer), [*environment.write_context(writer, has_period=True), *body])


def _write_single(account: Account, small: Sequence[Account]) -> Iterator[Block]:
    writer = account.writer
    steps_lead = has_noted_steps(writer, [account])
    minor = {other_incidents.name_by_time(own): own for own in small}
    steps = write_actions(writer, [account], minor=minor, is_grouped=steps_lead)
    yield from answer.write_cause(account)
    yield from answer.write_impact(account)
    yield from answer.write_final_state(writer, answer.describe_final_state(writer, [account]))
    yield from answer.write_risks(writer, [account])
    yield from answer.write_attribution(account)
    yield from steps if steps_lead else ()
    yield from authored.write_statements(writer)
    yield from write_step_table(account, account.list_evidence_lines())
    yield from proof.write_timeline(account)
    yield from proof.write_evidence(account)
    yield from write_comparisons(account)
    yield from () if steps_lead else steps
    yield from proof.write_notes_on(account)
    yield from proof.write_doubts(account, *lacks.write_lacks(writer, [account]))
    yield from proof.write_ruled_out(account)
    yield from other_incidents.write_other_incidents(account, small)
    yield from proof.write_other_events(writer)


def _write_overview(writer: Writer, accounts: Sequence[Account], *, has_all_totals: bool = False) -> list[Block]:
    totals = overview.summarize_incidents(writer, accounts, is_complete=has_all_totals)
    blocks = [
        *answer.write_case_answer(writer),
        *authored.choose_part(writer, writer.noted, "impact", make_paragraphs(totals)),
        *answer.write_final_state(writer, answer.describe_final_state(writer, accounts)),
        *answer.write_risks(writer, []),
        *authored.write_byline(writer),
        *make_paragraphs(overview.count_causes(accounts), answer.explain_ranges(accounts)),
        *overview.write_incident_table(writer, accounts),
    ]
    return [*make_section(headings.SUMMARY, blocks), *overview.write_other_interruptions(writer)]


def _write_several(writer: Writer, accounts: Sequence[Account], max_detailed: int) -> Iterator[Block]:
    steps_lead = has_noted_steps(writer, accounts)
    steps = write_actions(writer, accounts, overview.label_incidents(accounts), is_grouped=steps_lead)
    yield from _write_overview(writer, accounts)
    yield from steps if steps_lead else ()
    yield from authored.write_statements(writer)
    yield from proof.write_case_proof(writer)
    detailed = sorted(accounts, key=lambda account: not account.has_notes)[:max_detailed]
    continuing_first = sorted(overview.sort_by_time(detailed), key=lambda account: not account.row.get("open"))
    for account in overview.put_concluded_first(continuing_first):
        heading = overview.name_section(account)
        blocks = [*_write_one_of_several(account), *proof.write_ruled_out(account), *proof.write_notes_on(account)]
        yield from make_section(heading, blocks, account.incident["id"])
    yield from guidance.count_omitted_incidents(len(accounts) - len(detailed))
    yield from proof.write_other_events(writer)
    yield from () if steps_lead else steps
    yield from authored.write_remarks(writer, writer.noted)
    yield from proof.write_case_doubts(writer, *lacks.write_lacks(writer, accounts))


def _write_one_of_several(account: Account) -> Iterator[Block]:
    """Yield the parts of an incident.  The table has its downtime, so the impact is repeated only if there is more."""
    narrative = account.narrative
    yield from answer.write_cause(account)
    if "impact" in account.noted or narrative["consequences"] or not (narrative["downtime"] or narrative["fenced"]):
        yield from answer.write_impact(account)
    yield from answer.write_noted_state(account)
    if account.is_established or "risks" in account.noted:  # the summary says which causes were not found
        yield from answer.write_risks(account.writer, [account], has_cluster=False)
    yield from answer.write_attribution(account) if account.writer.reader == "engineer" else ()
    yield from write_step_table(account, account.list_evidence_lines())
    yield from proof.write_timeline(account)
    yield from proof.write_evidence(account)
    yield from write_comparisons(account)
    yield from proof.write_doubts(account)


def _write_closing(writer: Writer) -> Iterator[Block]:
    postmortem = writer.postmortem
    yield from write_excerpt(writer)
    work = postmortem.get("planned_work", [])
    if writer.reader == "customer":
        unfinished = [] if authored.is_replaced(writer, "state") else background.select_unfinished(work)
        yield from background.write_work(writer, unfinished)
        return
    yield from background.write_work(writer, work)
    yield from background.write_line_meanings(writer)
    yield from background.write_known_problems(writer)
    yield from background.write_responses(writer)
    notes = [note for note in postmortem["notes"] if note["severity"] != "info"]
    yield from background.write_notes(writer, headings.ALSO_NOTED, notes)
    yield from background.write_risks(writer)
    yield from background.write_needed(writer)
    yield from background.write_checked(writer)
    yield from background.write_limits(writer, postmortem["not_covered"])
