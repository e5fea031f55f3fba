"""Arrange the brief summary that opens `pcmklog evidence --brief`, for a reader who pays for each byte."""

from collections.abc import Iterator, Sequence

from pcmklog.report.blocks.model import Block, make_paragraphs, make_section
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.types import Report
from pcmklog.report.document import review
from pcmklog.report.log_excerpt.excerpt import write_excerpt
from pcmklog.report.narrative import headings
from pcmklog.report.parts import answer, background, environment, no_incident, other_incidents, overview, proof
from pcmklog.report.parts.account import Account, list_accounts
from pcmklog.report.parts.actions import write_actions
from pcmklog.report.parts.comparisons import write_comparisons


def build_brief(report: Report) -> list[Block]:
    """Return the blocks of the summary, the most important first.  The evidence lists take the place of a timeline."""
    writer = Writer(report, "engineer", repeats_date=False)
    head = [*environment.write_header(writer), *environment.write_warnings(writer)]
    if accounts := list_accounts(writer):
        body = [*_write_incidents(writer, accounts)]
    else:
        body = [*make_paragraphs(no_incident.state_result(writer)), *no_incident.write_opening(writer)]
        body += no_incident.write_answer(writer)
        body += review.write_review(writer, is_complete=False)
    return [*head, *body, *environment.write_time_remarks(writer)]


def _write_incidents(writer: Writer, accounts: Sequence[Account]) -> Iterator[Block]:
    first, has_several = accounts[0], len(accounts) > 1
    if has_several:
        yield from overview.introduce_most_urgent(first)
    yield from answer.write_cause(first)
    yield from answer.write_impact(first)
    yield from answer.write_final_state(writer, answer.describe_final_state(writer, accounts))
    yield from answer.write_risks(writer, [first])
    actions = write_actions(writer, accounts, overview.label_incidents(accounts) if has_several else None)
    has_hazard = any(account.incident.get("precautions") for account in accounts)
    if has_hazard:  # a reader who misses these warnings could advise a step that loses data
        yield from actions
    yield from write_comparisons(first)
    yield from proof.write_evidence(first)
    yield from proof.write_doubts(first)
    if has_several:
        yield from make_section(headings.ALL_INCIDENTS, overview.write_incident_table(writer, accounts))
    else:
        yield from other_incidents.write_other_incidents(first, [])
    yield from write_excerpt(writer)
    yield from background.write_log_limits(writer)
    if not has_hazard:
        yield from actions
    if not first.is_established:
        yield from background.write_needed(writer)
