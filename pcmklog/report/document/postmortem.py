"""Arrange the post-mortem: a short answer, the timeline, the evidence and the steps.  `parts.py` has each part."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import Block, Document, make_paragraphs, make_section, plain
from pcmklog.report.blocks.writer import Reader, Writer
from pcmklog.report.document import parts, review
from pcmklog.report.facts import Report
from pcmklog.report.log_excerpt.excerpt import write_excerpt
from pcmklog.report.narrative.keys.scope import list_log_limits
from pcmklog.report.narrative.keys.types import has_own_steps
from pcmklog.report.narrative.parts import background, environment, overview
from pcmklog.report.narrative.parts.account import Account, list_accounts, split_accounts
from pcmklog.report.narrative.parts.actions import write_actions
from pcmklog.report.narrative.parts.customer_steps import adapt_report
from pcmklog.report.narrative.parts.guides import write_guides
from pcmklog.report.notes import authored

MAX_DETAILED = 30  # incidents with a section of their own
MAX_GAPS = 3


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
        label = "Post-mortem: " if reader == "customer" else "Analysis: "
        title = authored.write_title(writer) or [*plain(label), *overview.name_incidents(writer)]
        blocks = [*_write_several(writer, accounts, max_detailed)]
    else:
        title, blocks = [*main[0].title], [*_write_single(main[0], small)]
    return Document(title, [*environment.write_context(writer), *blocks, *_write_closing(writer), *guides])


def build_outage_list(report: Report) -> Document:
    """Return the opening of a post-mortem on several incidents, for a customer who asks only for the outages."""
    writer = Writer(adapt_report(report), "customer", repeats_date=False)
    accounts = list_accounts(writer)
    body = _write_overview(writer, accounts) if accounts else review.write_answer(writer)
    return Document(overview.name_outage_list(writer), [*environment.write_context(writer), *body])


def _write_single(account: Account, small: Sequence[Account]) -> Iterator[Block]:
    writer = account.writer
    yield from parts.write_cause(account)
    yield from parts.write_impact(account)
    yield from parts.write_final_state(writer, parts.describe_final_state(writer, [account]))
    yield from parts.write_risks(writer, [account])
    yield from parts.write_attribution(account)
    yield from background.write_statements(writer)
    yield from parts.write_timeline(account)
    yield from parts.write_evidence(account)
    yield from write_actions(writer, [account], minor={_name_small(own): own for own in small})
    yield from parts.write_notes_on(account)
    yield from parts.write_doubts(account, *_write_lacks(writer, [account]))
    yield from parts.write_ruled_out(account)
    yield from parts.write_other_incidents(account, small)
    yield from parts.write_other_events(writer)


def _name_small(account: Account) -> str:
    at = account.row.get("began")
    return f"the incident at {wording.format_short_time(account.writer.report, at)}" if at else "the other incident"


def _write_overview(writer: Writer, accounts: Sequence[Account]) -> list[Block]:
    totals = overview.summarize_incidents(writer, accounts)
    blocks = [
        *parts.write_case_answer(writer),
        *authored.choose_part(writer, writer.noted, "impact", make_paragraphs(totals)),
        *parts.write_final_state(writer, parts.describe_final_state(writer, accounts)),
        *parts.write_risks(writer, []),
        *authored.write_byline(writer),
        *make_paragraphs(overview.count_causes(accounts), parts.explain_ranges(accounts)),
        *overview.write_incident_table(writer, accounts),
    ]
    folded = make_section("Other interruptions", overview.write_folded_interruptions(writer))
    return [*make_section("Summary", blocks), *folded]


def _write_several(writer: Writer, accounts: Sequence[Account], max_detailed: int) -> Iterator[Block]:
    yield from _write_overview(writer, accounts)
    yield from background.write_statements(writer)
    yield from parts.write_case_proof(writer)
    detailed = sorted(accounts, key=lambda account: not account.has_notes)[:max_detailed]
    for account in overview.sort_by_time(detailed):
        heading = [*plain(f"Incident {account.incident['id']}: "), *account.title]
        blocks = _write_one_of_several(account)
        yield from make_section(heading, [*blocks, *parts.write_ruled_out(account), *parts.write_notes_on(account)])
    if len(detailed) < len(accounts):
        omitted = wording.format_count(len(accounts) - len(detailed), "further incident")
        yield from make_paragraphs(plain(f"This document omits the details of {omitted}."))
    yield from parts.write_other_events(writer)
    yield from write_actions(writer, accounts, overview.label_incidents(accounts))
    yield from authored.write_remarks(writer, writer.noted)
    yield from parts.write_case_doubts(writer, *_write_lacks(writer, accounts))


def _write_one_of_several(account: Account) -> Iterator[Block]:
    """Yield the parts of an incident.  The table has its downtime, so the impact is repeated only if there is more."""
    narrative = account.narrative
    yield from parts.write_cause(account)
    if "impact" in account.noted or narrative["consequences"] or not (narrative["downtime"] or narrative["fenced"]):
        yield from parts.write_impact(account)
    yield from parts.write_noted_state(account)
    if account.is_established or "risks" in account.noted:  # the summary says which causes were not found
        yield from parts.write_risks(account.writer, [account], has_cluster=False)
    yield from parts.write_attribution(account) if account.writer.reader == "engineer" else ()
    yield from parts.write_timeline(account)
    yield from parts.write_evidence(account)
    yield from parts.write_doubts(account)


def _write_lacks(writer: Writer, accounts: Sequence[Account]) -> list[Block]:
    """Return the gaps in the logs and the data that would decide an open cause.  An engineer has longer sections."""
    if writer.reader == "engineer":
        return []
    limits = [*list_log_limits(writer.report), *_list_gaps(writer, accounts)]
    blocks = make_paragraphs(writer.mark(" ".join(limits)))
    if any(not account.is_established and not has_own_steps(account.incident) for account in accounts):
        blocks += background.list_needed(writer, "The following would help to find the cause:")
    return blocks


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
    yield from background.write_notes(writer, "Also noted", notes)
    yield from background.write_risks(writer)
    yield from background.write_needed(writer)
    yield from background.write_checked(writer)
    yield from background.write_limits(writer, postmortem["not_covered"])


def _list_gaps(writer: Writer, accounts: Sequence[Account]) -> list[str]:
    """Return what the logs lack during the incidents."""
    times = [event["at"] for account in accounts for event in account.narrative["timeline"]]
    times += filter(None, (account.incident["title"]["at"] for account in accounts))
    gaps = []
    for row in writer.findings.values() if times else ():
        is_gap = facts.is_log_gap(row) and row["at"] and not row["caused_by"] and row["severity"] != "info"
        if is_gap and row["at"] <= max(times) and min(times) <= (row["until"] or row["at"]):
            gaps.append(row["title"])
    return gaps[:MAX_GAPS]
