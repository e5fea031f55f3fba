"""Arrange the complete text report.  It has the parts of the post-mortem in the same order.

`report/parts/` writes the parts, and this module only selects and orders them.  An `Account` holds the texts of one
incident.  There are four layouts:

- without an incident (in `build_full_text`);
- for an input so short that each line is explained, which `excerpt.has_account` reports (`_write_short_input`);
- for one main incident, perhaps with some small ones (`_write_single`);
- for several main incidents (`_write_several`).
"""

from collections.abc import Iterator, Sequence

from pcmklog.report import facts
from pcmklog.report.blocks.model import Block, Document, Text, Tone, end_sentence, make_paragraphs, make_section
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.types import Report
from pcmklog.report.document import review
from pcmklog.report.log_excerpt import excerpt
from pcmklog.report.narrative import headings
from pcmklog.report.notes import authored
from pcmklog.report.parts import (
    answer,
    background,
    custom_rules,
    environment,
    guidance,
    lacks,
    no_incident,
    nodes,
    other_incidents,
    overview,
    proof,
    short_input,
)
from pcmklog.report.parts.account import Account, list_accounts, split_accounts
from pcmklog.report.parts.actions import write_actions
from pcmklog.report.parts.comparisons import write_comparisons
from pcmklog.report.parts.step_table import write_step_table

TONES: dict[str, Tone] = {"faulty": "faulty", "warned": "warned", "healthy": "healthy"}
MAX_EXPLAINED = 4  # of several incidents; the table and the steps cover all


def build_full_text(report: Report, *, details: bool = False) -> Document:
    """Return the text report.  `details` is for a reader without the HTML report, who gets the leads separately."""
    writer = Writer(report, "engineer", repeats_date=False)
    accounts, tone = list_accounts(writer), choose_tone(writer)
    header = short_input.write_header(writer) if excerpt.has_account(writer) else environment.write_header(writer)
    head = [*header, *environment.write_warnings(writer)]
    if not accounts:
        title = end_sentence(authored.write_title(writer)) or no_incident.state_result(writer)
        blocks = [
            *head,
            *no_incident.write_opening(writer),
            *no_incident.write_answer(writer),
            *authored.write_byline(writer),
            *authored.write_statements(writer),
        ]
        blocks += review.write_review(writer, is_complete=details, has_requests=not excerpt.is_pasted(writer))
        blocks += [*custom_rules.write_custom_findings(writer), *_write_time_remarks(writer)]
        return Document(title, [*blocks, *_close(writer, title)], tone)
    main, small = split_accounts(accounts)
    title = end_sentence(main[0].title)
    if excerpt.has_account(writer) and "case_notes" not in report:
        body, result = [*_write_short_input(writer, accounts, details=details)], title
    elif main[1:]:
        concluded_first = overview.put_concluded_first(accounts)
        body = [*_write_several(writer, concluded_first, details=details)]
        title, result = end_sentence(concluded_first[0].title), overview.name_most_urgent(main[0])
        if noted := end_sentence(authored.write_title(writer)):
            title = result = noted
    else:
        body, result = [*_write_single(main[0], small, details=details)], title
    closing = [
        *custom_rules.write_custom_findings(writer, accounts),
        *_write_background(writer, accounts, details=details),
        *guidance.write_hints(writer, accounts, details=details),
    ]
    return Document(
        title, [*excerpt.state_unexplained_failure(writer), *head, *body, *closing, *_close(writer, result)], tone
    )


def choose_tone(writer: Writer) -> Tone:
    """Return the tone of the title."""
    return TONES.get(writer.postmortem["mood"], "strong")


def _close(writer: Writer, result: Text) -> list[Block]:
    """Return the end of the summary.  That of an excerpt is the command that collects what is missing."""
    needed = background.list_needed(writer)
    if not excerpt.is_pasted(writer):
        return [*excerpt.write_short_log(writer, needed), *guidance.repeat_result(result)]
    return excerpt.write_requests(writer, needed)


def _write_short_input(writer: Writer, accounts: Sequence[Account], *, details: bool) -> Iterator[Block]:
    """Yield only what a few lines can show.  Outages and remaining risks are left to the post-mortem."""
    first, *others = accounts
    yield from short_input.write_failure(first)
    if short_input.shows_down_service(writer):
        yield from answer.write_final_state(writer, answer.describe_final_state(writer, accounts))
    yield from short_input.quote_key_line(writer)
    yield from proof.write_doubts(first)
    yield from short_input.write_other_failures(others)
    if not (details or excerpt.is_pasted(writer)):
        yield from short_input.write_timeline(first)
        yield from proof.write_other_events(writer)
    yield from short_input.write_other_evidence(first)
    yield from excerpt.write_account(writer)
    yield from _write_related(first, details=details)
    yield from write_actions(writer, [first], minor={other_incidents.name_by_id(other): other for other in others})
    yield from proof.write_ruled_out(first, has_ours=details)


def _write_answer(account: Account) -> Iterator[Block]:
    yield from answer.write_cause(account)
    yield from answer.write_impact(account)


def _write_single(account: Account, small: Sequence[Account], *, details: bool) -> Iterator[Block]:
    writer = account.writer
    yield from _write_answer(account)
    yield from answer.write_final_state(writer, answer.describe_final_state(writer, [account]))
    yield from answer.write_risks(writer, [account])
    yield from answer.write_attribution(account)
    yield from authored.write_statements(writer)
    yield from _write_proof(account, has_timeline=not details)
    yield from excerpt.write_account(writer)
    yield from _write_related(account, details=details)
    yield from write_actions(writer, [account], minor={other_incidents.name_by_id(other): other for other in small})
    yield from proof.write_notes_on(account)
    yield from proof.write_doubts(account)
    yield from proof.write_ruled_out(account, has_ours=details)
    yield from other_incidents.write_other_incidents(account, small)
    yield from () if details else proof.write_other_events(writer)


def _write_proof(account: Account, *, has_timeline: bool) -> Iterator[Block]:
    """Yield the timeline, the evidence, and the comparison of a failed startup or shutdown with a good one."""
    writer = account.writer
    if has_timeline and not excerpt.is_pasted(writer):  # the lines of an excerpt are explained one by one
        yield from proof.write_timeline(account)
    yield from proof.write_evidence(account)
    yield from write_comparisons(account)
    yield from write_step_table(account, account.list_evidence_lines())


def _write_related(account: Account, *, details: bool) -> list[Block]:
    if excerpt.has_account(account.writer) and not details:
        return short_input.write_related(account)
    return proof.write_related(account, account.incident["related"]) if details else []


def _write_several(writer: Writer, accounts: Sequence[Account], *, details: bool) -> Iterator[Block]:
    first = accounts[0]
    count = len(facts.get_rows(writer.report, "incidents"))
    yield from answer.write_case_answer(writer)
    yield from authored.write_byline(writer)
    yield from overview.introduce_most_urgent(first, count)
    yield from _write_answer(first)
    yield from answer.write_final_state(writer, answer.describe_final_state(writer, accounts))
    yield from answer.write_risks(writer, [first])
    yield from answer.write_attribution(first)
    yield from authored.write_statements(writer)
    yield from proof.write_case_proof(writer)
    totals = make_paragraphs(overview.summarize_incidents(writer, accounts))
    totals = authored.choose_part(writer, writer.noted, "impact", totals)
    yield from make_section(headings.ALL_INCIDENTS, [*totals, *overview.write_incident_table(writer, accounts)])
    for account in (first, *_select_explained(accounts[1:], count)):
        heading = overview.name_section(account)
        yield from make_section(heading, _write_one_of_several(account, is_first=account is first, details=details))
    yield from overview.write_other_interruptions(writer)
    yield from () if details else proof.write_other_events(writer)
    yield from excerpt.write_account(writer)
    yield from write_actions(writer, accounts, overview.label_incidents(accounts))
    yield from authored.write_remarks(writer, writer.noted)
    yield from proof.write_case_doubts(writer)


def _select_explained(others: Sequence[Account], incident_count: int) -> list[Account]:
    """Return the further incidents that get a section: all with an author's notes, and then as many others as fit.

    If the report has too many incidents to explain all, only those that are still open qualify without notes.
    """
    all_fit = incident_count <= MAX_EXPLAINED
    noted = [account for account in others if account.has_notes]
    rest = [account for account in others if not account.has_notes and (account.row.get("open") or all_fit)]
    room = max(MAX_EXPLAINED - 1 - len(noted), 0)  # the first incident takes one section
    return [*noted, *rest[:room]]


def _write_one_of_several(account: Account, *, is_first: bool, details: bool) -> Iterator[Block]:
    """Yield the section of an incident.  The summary opens with the short answers of the first one."""
    if not is_first:
        yield from _write_answer(account)
        yield from answer.write_risks(account.writer, [account], has_cluster=False)
        yield from answer.write_attribution(account)
    yield from answer.write_noted_state(account)
    yield from _write_proof(account, has_timeline=is_first and not details)
    yield from _write_related(account, details=details) if is_first else ()
    yield from proof.write_doubts(account)
    yield from proof.write_ruled_out(account, has_ours=details)
    yield from proof.write_notes_on(account)


def _write_background(writer: Writer, accounts: Sequence[Account], *, details: bool) -> Iterator[Block]:
    postmortem, report = writer.postmortem, writer.report
    yield from background.write_work(writer, postmortem.get("planned_work", []))
    yield from () if accounts[0].narrative["began_with_failback"] else background.write_responses(writer)
    if not excerpt.is_listed_excerpt(writer):
        yield from background.write_line_meanings(writer)
    has_open_cause = not all(account.is_established for account in accounts)
    is_needed = details or lacks.lacks_logs(report) or has_open_cause
    if is_needed and not excerpt.ends_with_requests(writer):
        yield from background.write_needed(writer)
    notes = postmortem["notes"] if details else background.select_warnings(writer, postmortem["notes"])
    yield from background.write_notes(writer, headings.ALSO_NOTED, notes)
    if details:
        yield from background.write_limits(writer, postmortem["not_covered"])
        yield from nodes.write_node_remarks(writer)
        yield from background.mention_risks(writer)
    else:
        yield from background.write_log_limits(writer)
    if not excerpt.has_account(writer):
        yield from make_paragraphs(answer.explain_ranges(accounts), tone="quiet")
    yield from _write_time_remarks(writer)


def _write_time_remarks(writer: Writer) -> list[Block]:
    if excerpt.has_account(writer):
        return short_input.write_time_remarks(writer)
    return environment.write_time_remarks(writer)
