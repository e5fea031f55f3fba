"""Arrange the summary that `pcmklog analyze` prints, which is meant to fit on one screen.

For the most urgent incident, it shows what happened, the proven cause or else comparisons that help to find the cause,
and the next steps.  It has no timeline.  `report/parts/` writes the parts, in which an `Account` holds the texts of one
incident.  `full_text.py` arranges the complete text report.
"""

from collections.abc import Iterator, Sequence

from pcmklog.common.text_fit import shorten
from pcmklog.report import facts
from pcmklog.report.blocks.model import Block, Document, ListedLine, Text, end_sentence, make_section
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.build import suggest_evidence
from pcmklog.report.data.postmortem.types import Note
from pcmklog.report.data.types import Report
from pcmklog.report.document import full_text, review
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
    other_incidents,
    overview,
    proof,
)
from pcmklog.report.parts.account import Account, list_accounts
from pcmklog.report.parts.actions import write_actions, write_review_actions
from pcmklog.report.parts.comparisons import write_comparisons
from pcmklog.report.parts.step_table import write_step_table

MAX_LISTED_INCIDENTS = 12
MAX_QUOTED_CHARACTERS = 160  # with its citation, a line of evidence then takes at most two lines of a wide terminal


def build_summary(report: Report) -> Document:
    """Return the summary of a report."""
    writer = Writer(report, "engineer", repeats_date=False)
    has_no_timeline = excerpt.has_account(writer) or not facts.has_whole_logs(report)
    if has_no_timeline:  # the complete text is then short, and explains each line of the input
        return full_text.build_full_text(report)
    accounts = overview.put_concluded_first(list_accounts(writer))
    body = _write_incidents(writer, accounts) if accounts else _write_without_incident(writer)
    blocks = [
        *environment.write_header(writer),
        *environment.write_warnings(writer),
        *body,
        *_write_limits(writer, accounts),
        *guidance.refer_to_commands(writer, accounts),
    ]
    return Document(_choose_title(writer, accounts), blocks, full_text.choose_tone(writer))


def _choose_title(writer: Writer, accounts: Sequence[Account]) -> Text:
    if len(accounts) == 1:
        return end_sentence(accounts[0].title)
    if noted := authored.write_title(writer):
        return end_sentence(noted)
    return end_sentence(accounts[0].title) if accounts else no_incident.state_result(writer)


def _write_incidents(writer: Writer, accounts: Sequence[Account]) -> Iterator[Block]:
    """Yield the list of incidents if there are several, the account of the most urgent one, and the steps."""
    main, listed = accounts[0], accounts[:MAX_LISTED_INCIDENTS]
    has_several = len(accounts) > 1
    if has_several:
        yield from _list_incidents(writer, listed)
    yield from answer.write_cause(main)
    yield from answer.write_impact(main)
    yield from answer.write_final_state(writer, answer.describe_final_state(writer, accounts), is_brief=True)
    yield from answer.write_noted_state(main) if has_several else ()
    yield from answer.write_risks(writer, [main])
    yield from answer.write_attribution(main)
    yield from authored.write_statements(writer)
    yield from _write_support(main)
    # The steps of an incident that is over and unexplained would only make sense next to its account.
    advised = [main, *(account for account in listed[1:] if account.row.get("open") or account.is_established)]
    yield from write_actions(writer, advised, overview.label_incidents(advised) if has_several else None)
    yield from proof.write_notes_on(main)
    if has_several:
        yield from authored.write_remarks(writer, writer.noted)
        yield from proof.write_case_doubts(writer)
    yield from custom_rules.write_custom_findings(writer, advised)
    yield from () if main.has_noted_impact else other_incidents.summarize_interruptions(writer)
    yield from () if main.narrative["began_with_failback"] else background.write_responses(writer)
    yield from proof.write_other_fencings(writer)
    yield from background.write_work(writer, background.select_unfinished(writer.postmortem.get("planned_work", [])))
    yield from background.write_notes(writer, headings.ALSO_NOTED, _select_notes(writer, writer.postmortem["notes"]))


def _list_incidents(writer: Writer, listed: Sequence[Account]) -> Iterator[Block]:
    yield from answer.write_case_answer(writer)
    yield from authored.write_byline(writer)
    yield from proof.write_case_evidence(writer)
    yield from overview.list_incidents_briefly(writer, listed)


def _write_support(account: Account) -> Iterator[Block]:
    """Yield what proves the cause or helps to find it: the step table, the comparisons and the quoted lines."""
    evidence = _select_evidence(account)
    yield from write_step_table(account, evidence)
    yield from write_comparisons(account)
    citations = authored.write_citations(account.writer, account.list_citations(), evidence)
    yield from make_section(headings.EVIDENCE, citations)
    yield from proof.write_doubts(account)
    yield from proof.write_ruled_out(account, has_ours=False)


def _select_evidence(account: Account) -> list[ListedLine]:
    """Return the lines of the evidence, shortened.  A message that several nodes logged is quoted once."""
    comparisons = account.narrative.get("comparisons")
    if comparisons and comparisons["last_lines"] and not account.is_established:
        return []  # without a cause, the evidence only repeats those lines and the result of the operation
    by_message: dict[str, ListedLine] = {}
    for line in account.list_evidence_lines():
        by_message.setdefault(line.text, line._replace(text=shorten(line.text, MAX_QUOTED_CHARACTERS)))
    return [*by_message.values()]


def _write_without_incident(writer: Writer) -> Iterator[Block]:
    yield from no_incident.write_opening(writer)
    yield from no_incident.write_answer(writer, is_brief=True)
    yield from authored.write_byline(writer)
    yield from authored.write_statements(writer)
    yield from background.write_notes(writer, headings.FINDINGS, _select_notes(writer, review.select_findings(writer)))
    yield from background.write_line_meanings(writer)
    yield from background.write_work(writer, writer.postmortem.get("planned_work", []))
    yield from () if no_incident.needs_no_action(writer) else proof.write_changes_before_outage(writer)
    yield from proof.write_case_evidence(writer)
    yield from background.write_responses(writer)
    general_step = suggest_evidence(writer.report)  # the last line of the summary says the same
    yield from write_review_actions(writer, [step for step in no_incident.list_actions(writer) if step != general_step])
    yield from authored.write_remarks(writer, writer.noted)
    yield from proof.write_case_doubts(writer)
    yield from custom_rules.write_custom_findings(writer)
    yield from background.mention_risks(writer)


def _select_notes(writer: Writer, notes: Sequence[Note]) -> list[Note]:
    """Return the warnings and the gaps in the logs, apart from the findings that have a part of their own."""
    custom_codes = custom_rules.group_custom_findings(writer).keys()
    custom = {key for key, finding in writer.findings.items() if finding["code"] in custom_codes}
    return [note for note in background.select_warnings(writer, notes) if note["finding"] not in custom]


def _write_limits(writer: Writer, accounts: Sequence[Account]) -> Iterator[Block]:
    """Yield what the logs lack, and what the times rest on."""
    has_open_cause = bool(accounts) and not accounts[0].is_established
    if has_open_cause or lacks.lacks_logs(writer.report):
        yield from background.write_needed(writer)
    if accounts:
        yield from background.write_log_limits(writer)
    else:
        yield from background.write_limits(writer, background.select_unusual_limits(writer))
    yield from environment.write_time_remarks(writer)
