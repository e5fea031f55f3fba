"""Arrange the brief summary that opens `pcmklog evidence --brief`, for a reader who pays for each byte."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from pcmklog.report import facts
from pcmklog.report.blocks.model import (
    Block,
    Items,
    Listing,
    Paragraph,
    Section,
    make_paragraphs,
    make_section,
    plain,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.document import parts, review
from pcmklog.report.facts import Report
from pcmklog.report.log_excerpt.excerpt import write_excerpt
from pcmklog.report.narrative.keys.scope import list_log_limits
from pcmklog.report.narrative.keys.types import make_entry
from pcmklog.report.narrative.parts import background, environment, overview
from pcmklog.report.narrative.parts.account import Account, list_accounts
from pcmklog.report.narrative.parts.actions import write_actions


def build_brief(report: Report) -> list[Block]:
    """Return the blocks of the summary, the most important first.  The evidence lists take the place of a timeline."""
    writer = Writer(report, "engineer", repeats_date=False)
    head = [*environment.write_header(writer), *environment.write_warnings(writer)]
    if accounts := list_accounts(writer):
        body = [*_write_incidents(writer, accounts)]
    else:
        body = [*make_paragraphs(writer.mark(f"{writer.postmortem['result']}.")), *review.write_opening(writer)]
        body += review.write_answer(writer)
        body += review.write_review(writer, is_complete=False)
    return [*head, *body, *environment.write_time_remarks(writer, has_zones=True)]


def has_established_cause(report: Report) -> bool:
    """Return whether the root cause of the most urgent incident is known."""
    return any(account.is_established for account in list_accounts(Writer(report, "engineer"))[:1])


def list_quoted_lines(blocks: Iterable[Block]) -> Iterator[str]:
    """Yield `FILE:LINE` for each log line that a paragraph both quotes and cites."""
    for block in blocks:
        if isinstance(block, Section):
            yield from list_quoted_lines(block.blocks)
        elif isinstance(block, Listing):
            yield from (facts.format_location(line.citation.line or {}) for line in block.lines)
        elif isinstance(block, Items):
            yield from list_quoted_lines(part for item in block.items for part in item)
        elif isinstance(block, Paragraph):
            lines = [piece.line for piece in block.text if piece.line]
            has_quotation = any(piece.kind in ("quote", "command") for piece in block.text)
            if has_quotation and len(lines) == 1:
                yield f"{lines[0].get('file')}:{lines[0].get('line')}"


def _write_incidents(writer: Writer, accounts: Sequence[Account]) -> Iterator[Block]:
    first, has_several = accounts[0], len(accounts) > 1
    if has_several:
        yield from make_paragraphs(plain(f"This is {first.incident['id']}, the most urgent incident."))
    yield from parts.write_cause(first)
    yield from parts.write_impact(first)
    yield from parts.write_final_state(writer, parts.describe_final_state(writer, accounts))
    yield from parts.write_risks(writer, [first])
    actions = write_actions(writer, accounts, overview.label_incidents(accounts) if has_several else None)
    has_hazard = any(account.incident.get("precautions") for account in accounts)
    if has_hazard:  # a reader who misses these warnings could advise a step that loses data
        yield from actions
    yield from parts.write_evidence(first)
    yield from parts.write_doubts(first)
    if has_several:
        yield from make_section("All incidents", overview.write_incident_table(writer, accounts))
    else:
        yield from parts.write_other_incidents(first, [])
    yield from write_excerpt(writer)
    yield from background.write_limits(writer, [*map(make_entry, list_log_limits(writer.report))])
    if not has_hazard:
        yield from actions
    if not first.is_established:
        yield from background.write_needed(writer)
