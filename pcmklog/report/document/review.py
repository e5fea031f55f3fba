"""Arrange the document on logs without an incident."""

from collections.abc import Iterator

from pcmklog.report import facts
from pcmklog.report.blocks.model import Block, Document, make_paragraphs
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.build import suggest_reading
from pcmklog.report.data.postmortem.types import Note
from pcmklog.report.log_excerpt.excerpt import (
    has_account,
    is_listed_excerpt,
    select_new_notes,
    write_account,
    write_requests,
)
from pcmklog.report.narrative import headings
from pcmklog.report.notes import authored
from pcmklog.report.parts import background, environment, lacks, no_incident, nodes, proof
from pcmklog.report.parts.actions import has_noted_steps, write_review_actions


def build_review(writer: Writer) -> Document:
    """Return the post-mortem of a report without an incident."""
    report, title = writer.report, no_incident.name_review(writer)
    blocks, byline = environment.write_context(writer), authored.write_byline(writer)
    statements = [*authored.write_statements(writer)]
    if statements and not writer.noted and writer.reader == "customer" and not facts.is_excerpt(report):
        return Document(title, [*blocks, *byline, *statements])
    if writer.reader == "engineer" and no_incident.is_disputed(writer) and not writer.noted.get("title"):
        blocks += make_paragraphs(no_incident.state_result(writer), tone="strong")
    blocks += [*no_incident.write_opening(writer), *no_incident.write_answer(writer), *byline, *statements]
    if writer.reader == "engineer" or not facts.has_whole_logs(report):
        return Document(title, [*blocks, *write_review(writer, is_complete=True)])
    return Document(title, [*blocks, *_write_for_customer(writer)])


def _write_for_customer(writer: Writer) -> Iterator[Block]:
    """Yield the timeline, and what the customer has to know or to do.  Nothing here is about the analysis itself."""
    postmortem = writer.postmortem
    is_concluded = authored.is_replaced(writer, "cause")
    steps, steps_lead = write_review_actions(writer, no_incident.list_actions(writer)), has_noted_steps(writer)
    yield from steps if steps_lead else ()
    if not is_concluded:
        yield from background.write_notes(writer, headings.FINDINGS, select_findings(writer))
    yield from proof.write_other_events(writer)
    yield from proof.write_case_evidence(writer)
    if not is_concluded:
        yield from background.write_work(writer, background.select_changes(postmortem.get("planned_work", ())))
    yield from () if steps_lead else steps
    yield from _write_remarks_and_doubts(writer)
    if is_concluded or authored.is_replaced(writer, "doubts"):
        return
    yield from background.write_limits(writer, background.select_unusual_limits(writer))
    if lacks.lacks_logs(writer.report):
        yield from background.write_needed(writer)


def write_review(writer: Writer, *, is_complete: bool, has_requests: bool = True) -> Iterator[Block]:
    """Yield the sections.  Unless the review `is_complete`, it omits what holds for every bundle.

    Without `has_requests`, the caller adds the sections that ask for more data.
    """
    yield from _write_observations(writer, is_complete=is_complete)
    if is_complete:
        yield from background.write_known_problems(writer)
        yield from background.write_risks(writer)
        yield from _write_scope_and_steps(writer)
        yield from _write_closing(writer, has_requests=has_requests)
    else:
        yield from _write_excerpt_steps(writer) if has_account(writer) else _write_scope_and_steps(writer)
        yield from _write_closing(writer, has_requests=has_requests, has_nodes=not has_account(writer))
        yield from background.mention_risks(writer)


def select_findings(writer: Writer) -> list[Note]:
    """Return the warnings and errors that the title does not already report."""
    return select_new_notes(writer, [note for note in writer.postmortem["notes"] if note["severity"] != "info"])


def _write_observations(writer: Writer, *, is_complete: bool) -> Iterator[Block]:
    """Yield what the logs show."""
    yield from background.write_notes(writer, headings.FINDINGS, select_findings(writer))
    yield from write_account(writer)
    if is_complete or not is_listed_excerpt(writer):
        yield from background.write_line_meanings(writer)
    yield from background.write_work(writer, writer.postmortem.get("planned_work", []), has_steps=is_complete)
    if is_complete or facts.is_excerpt(writer.report):
        yield from background.write_stops(writer)
    repeats_excerpt = is_listed_excerpt(writer) and not writer.noted.get("events")
    if is_complete or not repeats_excerpt:
        yield from proof.write_other_events(writer)
    yield from proof.write_case_evidence(writer)
    yield from background.write_expected(writer)
    yield from background.write_responses(writer)


def _write_scope_and_steps(writer: Writer) -> Iterator[Block]:
    yield from background.write_checked(writer)
    yield from background.write_limits(writer, writer.postmortem["not_covered"])
    yield from write_review_actions(writer, no_incident.list_actions(writer))


def _write_excerpt_steps(writer: Writer) -> Iterator[Block]:
    """Yield the same for an excerpt, which has no further lines to read."""
    reading = suggest_reading(writer.report)
    yield from background.write_limits(writer, background.select_unusual_limits(writer))
    yield from write_review_actions(writer, [step for step in writer.postmortem["actions"] if step != reading])


def _write_remarks_and_doubts(writer: Writer) -> list[Block]:
    return [*authored.write_remarks(writer, writer.noted), *proof.write_case_doubts(writer)]


def _write_closing(writer: Writer, *, has_requests: bool, has_nodes: bool = True) -> Iterator[Block]:
    yield from _write_remarks_and_doubts(writer)
    if has_requests:
        yield from write_requests(writer, background.list_needed(writer))
    if writer.reader == "engineer":
        minor = [note for note in writer.postmortem["notes"] if note["severity"] == "info"]
        yield from background.write_notes(writer, headings.ALSO_NOTED, select_new_notes(writer, minor))
        yield from nodes.write_node_remarks(writer) if has_nodes else ()
