"""Arrange the post-mortem: Summary, Environment, Impact, Root cause, Timeline, Final state, Recommended actions."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pcmklog.report import facts, wording
from pcmklog.report.customer_steps import adapt_report
from pcmklog.report.document import background, environment, overview, review, sections
from pcmklog.report.document.account import Account, list_accounts, split_accounts
from pcmklog.report.document.actions import write_actions
from pcmklog.report.document.excerpt import write_excerpt
from pcmklog.report.document.model import (
    Block,
    Document,
    Text,
    end_sentence,
    join_texts,
    make_paragraphs,
    make_section,
    plain,
)
from pcmklog.report.document.withdrawal import RestatementFinder
from pcmklog.report.document.writer import Reader, Writer
from pcmklog.report.facts import Report
from pcmklog.report.narrative.types import OutageLine
from pcmklog.report.postmortem.scope import list_log_limits
from pcmklog.report.postmortem.types import has_own_steps, make_entry

MAX_DETAILED = 30  # incidents with a section of their own
MAX_GAPS = 3


def build_postmortem(report: Report, reader: Reader = "customer", max_detailed: int = MAX_DETAILED) -> Document:
    """Return the post-mortem.  An engineer also gets the ids, the other findings, and what was checked."""
    writer = Writer(adapt_report(report) if reader == "customer" else report, reader)
    label = "Post-mortem: " if reader == "customer" else "Analysis: "
    accounts = list_accounts(writer)
    if not accounts:
        return _build_review(writer, label)
    main, small = split_accounts(accounts)
    if main[1:]:
        title, blocks = overview.name_incidents(writer), [*_write_several(writer, accounts, max_detailed)]
    else:
        title, blocks = main[0].title, [*_write_single(main[0], small)]
    return Document([*plain(label), *title], [*blocks, *_write_closing(writer, accounts)])


def _build_review(writer: Writer, label: str) -> Document:
    postmortem = writer.postmortem
    statements = [*background.write_statements(writer)]
    title = f"{label}{facts.format_cluster_name(writer.report)}" if statements else postmortem["title"]
    if statements and writer.reader == "customer" and not facts.is_excerpt(writer.report):
        blocks = [*environment.write_warnings(writer), *statements, *environment.write_environment(writer)]
        return Document(plain(title), blocks)
    result = make_paragraphs(writer.mark(f"{postmortem['result']}."), tone="strong")
    opening = [*result, *environment.write_warnings(writer), *review.write_opening(writer)]
    blocks = [
        *statements,
        *make_section("What pcmklog found" if statements else "Summary", opening),
        *_write_environment(writer),
        *review.write_review(writer, is_complete=True),
    ]
    return Document(plain(title), blocks)


def _write_environment(writer: Writer) -> Iterator[Block]:
    yield from environment.write_environment(writer)
    yield from environment.write_time_remarks(writer, has_zones=False)


def _write_single(account: Account, small: Sequence[Account]) -> Iterator[Block]:
    writer = account.writer
    impact = join_texts(account.impact, summarize_interruptions(account))
    finder = RestatementFinder([account, *small])
    summary = finder.withdraw_passages(account, write_summary(account, impact))
    yield from make_section("Summary", [*environment.write_warnings(writer), *summary])
    yield from background.write_statements(writer)
    yield from _write_environment(writer)
    yield from finder.withdraw_passages(account, [*write_details(account, list_interruptions(writer))])
    yield from make_section("Other incidents", sections.list_small_incidents(small))
    yield from sections.write_other_events(writer)
    yield from make_section("Final state", make_paragraphs(describe_final_state(writer, [account])))
    accounts = [account, *small]
    labels = {own.incident["id"]: _name_small(own) for own in small} | {account.incident["id"]: "the main incident"}
    has_other_steps = any(own.incident["actions"] or own.incident["prevention"] for own in small)
    yield from write_actions(writer, accounts, labels if has_other_steps else None)
    yield from sections.write_notes_on(account)


def _name_small(account: Account) -> str:
    at = account.incident["title"]["at"]
    return f"the incident at {wording.format_short_time(account.writer.report, at)}" if at else "the other incident"


def write_summary(account: Account, impact: Text) -> list[Block]:
    """Return the paragraphs of the section Summary."""
    attribution = account.incident.get("attribution", "")
    is_cause_untold = account.is_established and not (account.chain or account.is_overruled)
    chain = overview.describe_cause_briefly(account) if is_cause_untold else account.chain
    return [*make_paragraphs(impact, chain), *make_paragraphs(plain(attribution), tone="quiet")]


def write_details(account: Account, interruptions: Sequence[OutageLine] = ()) -> Iterator[Block]:
    """Yield the sections Impact, Root cause and Timeline."""
    writer, narrative = account.writer, account.narrative
    outages = [] if account.has_noted_impact else [*narrative["outages"], *interruptions]
    consequences = [] if account.has_noted_impact else map(writer.resolve, narrative["consequences"])
    table = sections.write_outage_table(writer, outages)
    remarks = join_texts(sections.explain_ranges([account]), *consequences)
    yield from make_section("Impact", [*table, *make_paragraphs(remarks)])
    blocks = [*account.cause, *make_paragraphs(account.explanation), *sections.write_findings(account)]
    if writer.reader == "engineer":
        blocks += sections.write_checked_causes(account)
    yield from make_section("Root cause" if account.is_established else "Root cause: not established", blocks)
    yield from sections.write_timeline(account)


def _write_several(writer: Writer, accounts: Sequence[Account], max_detailed: int) -> Iterator[Block]:
    final_state = describe_final_state(writer, accounts)
    totals = overview.summarize_incidents(writer, accounts)
    paragraphs = make_paragraphs(totals, final_state, overview.count_causes(accounts))
    table = overview.write_incident_table(writer, accounts)
    yield from make_section("Summary", [*environment.write_warnings(writer), *paragraphs, *table])
    yield from background.write_statements(writer)
    yield from _write_environment(writer)
    detailed = sorted(accounts, key=lambda account: not account.has_notes)[:max_detailed]
    finder = RestatementFinder(accounts)
    for account in overview.sort_by_time(detailed):
        heading = [*plain(f"Incident {account.incident['id']}: "), *account.title]
        blocks = finder.withdraw_passages(account, [*write_summary(account, account.impact), *write_details(account)])
        yield from make_section(heading, [*blocks, *sections.write_notes_on(account)])
    if len(detailed) < len(accounts):
        yield from make_paragraphs(plain("The HTML report has the details of the other incidents."))
    yield from make_section("Other interruptions", overview.write_folded_interruptions(writer))
    yield from sections.write_other_events(writer)
    yield from make_section("Final state", make_paragraphs(final_state))
    yield from write_actions(writer, accounts, overview.label_incidents(accounts))


def list_interruptions(writer: Writer) -> list[OutageLine]:
    """Return the outages that belong to no incident."""
    return writer.postmortem["narrative"]["interruptions"] if "narrative" in writer.postmortem else []


def summarize_interruptions(account: Account) -> Text:
    """Return the sentence that counts them."""
    narrative = account.writer.postmortem.get("narrative")
    return (
        account.writer.resolve(narrative["interruptions_summary"]) if narrative and not account.has_noted_impact else []
    )


def describe_final_state(writer: Writer, accounts: Sequence[Account]) -> Text:
    """Return the state at the end of the logs, after all incidents."""
    if narrative := writer.postmortem.get("narrative"):
        return writer.resolve(narrative["final_state"])
    down = (end_sentence(writer.mark(entry["text"])) for entry in writer.postmortem["summary"])
    return join_texts(*(writer.resolve(account.narrative["final_state"]) for account in accounts[:1]), *down)


def _write_closing(writer: Writer, accounts: Sequence[Account]) -> Iterator[Block]:
    postmortem = writer.postmortem
    yield from write_excerpt(writer)
    work = postmortem.get("planned_work", [])
    if writer.reader == "customer":
        yield from background.write_work(writer, [one for one in work if one["deviations"] and not one["is_minor"]])
        if any(not account.is_established and not has_own_steps(account.incident) for account in accounts):
            yield from background.write_needed(writer)
        limits = [*list_log_limits(writer.report), *_list_gaps(writer, accounts)]
        yield from background.write_limits(writer, [*map(make_entry, limits)])
        return
    yield from background.write_work(writer, work)
    yield from background.write_line_meanings(writer)
    yield from background.write_known_problems(writer)
    yield from background.write_responses(writer)
    yield from background.write_notes(
        writer, "Also noted", [one for one in postmortem["notes"] if one["severity"] != "info"]
    )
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
