"""The document on logs without an incident."""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.report import facts
from pcmklog.report.blocks.model import (
    Block,
    Document,
    Text,
    join_texts,
    make_paragraphs,
    make_part,
    make_section,
    plain,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.document import parts
from pcmklog.report.document.parts import write_other_events
from pcmklog.report.log_excerpt.excerpt import describe_events, write_excerpt
from pcmklog.report.narrative.keys.build import suggest_reading
from pcmklog.report.narrative.keys.scope import list_usual_limits
from pcmklog.report.narrative.parts import background, environment
from pcmklog.report.narrative.parts.actions import write_review_actions
from pcmklog.report.notes import authored
from pcmklog.report.notes.withdrawal import omit_restatements
from pcmklog.state.procedures.model import load_procedures

MAX_ROWS_IN_SUMMARY = 40
LONG_TIMELINE = "The logs have too many events for this summary. To list them, run `pcmklog timeline`."
IF_FAILED_ANYWAY = "If a service failed anyway, run `pcmklog evidence`."


def build_review(writer: Writer) -> Document:
    """Return the post-mortem of a report without an incident."""
    report = writer.report
    context, byline = environment.write_context(writer), authored.write_byline(writer)
    statements = [*background.write_statements(writer)]
    is_disputed = bool(statements) or not writer.noted.keys().isdisjoint(("title", "cause", "impact", "state"))
    title = authored.write_title(writer) or (
        plain(facts.format_cluster_name(report)) if is_disputed else name_result(writer)
    )
    if statements and not writer.noted and writer.reader == "customer" and not facts.is_excerpt(report):
        return Document(title, [*context, *byline, *statements])
    has_result = is_disputed and writer.reader == "engineer" and not writer.noted.get("title")
    result = make_paragraphs(writer.mark(f"{writer.postmortem['result']}."), tone="strong") if has_result else []
    blocks = [*context, *result, *write_opening(writer), *write_answer(writer), *byline, *statements]
    if writer.reader == "engineer" or facts.is_excerpt(report) or facts.has_no_logs(report):
        return Document(title, [*blocks, *write_review(writer, is_complete=True)])
    return Document(title, [*blocks, *_write_for_customer(writer)])


def name_result(writer: Writer) -> Text:
    """Return that nothing failed if the timeline shows that, or else the result."""
    postmortem, report = writer.postmortem, writer.report
    title = postmortem["narrative"]["title"] if "narrative" in postmortem else []
    has_doubt = facts.is_excerpt(report) or facts.get_rows(report, "open_lines") or postmortem["summary"]
    if title and postmortem["mood"] == "healthy" and not has_doubt:
        return writer.resolve(title)
    return writer.mark(postmortem["result"])


def _has_answer(writer: Writer) -> bool:
    is_whole = not (facts.is_excerpt(writer.report) or facts.has_no_logs(writer.report))
    return is_whole and bool(writer.postmortem.get("narrative", {}).get("final_state"))


def write_answer(writer: Writer) -> Iterator[Block]:
    """Yield the parts "What happened", "Impact", "State at the end of the logs" and "Still at risk"."""
    requests, impact, state = _write_own_answer(writer) if _has_answer(writer) else ([], [], [])
    yield from parts.write_question(writer, writer.noted)
    yield from make_part(parts.WHAT_HAPPENED, authored.choose_part(writer, writer.noted, "cause", requests))
    yield from make_part(parts.IMPACT, authored.choose_part(writer, writer.noted, "impact", impact))
    yield from parts.write_final_state(writer, state)
    yield from parts.write_risks(writer, []) if _has_answer(writer) or "risks" in writer.noted else ()


def _write_own_answer(writer: Writer) -> tuple[list[Block], list[Block], Text]:
    """Return what happened, the impact and the final state."""
    narrative = writer.postmortem["narrative"]
    requests = omit_restatements(map(writer.resolve, narrative["requests"]), writer.edited_entries)
    impact = parts.write_interruptions(writer, *map(writer.resolve, narrative["other_impact"]))
    return make_paragraphs(join_texts(*requests)), impact, writer.resolve(narrative["final_state"])


def _write_for_customer(writer: Writer) -> Iterator[Block]:
    """Yield the timeline, and what the customer has to know or to do.  Nothing here is about the analysis itself."""
    postmortem = writer.postmortem
    is_concluded = authored.is_replaced(writer, "cause")
    findings = [one for one in postmortem["notes"] if one["severity"] != "info"]
    yield from () if is_concluded else background.write_notes(writer, "Findings", findings)
    yield from write_other_events(writer)
    yield from parts.write_case_evidence(writer)
    if not is_concluded:
        changes = {procedure.name for procedure in load_procedures() if procedure.is_change}
        work = [one for one in postmortem.get("planned_work", ()) if one["deviations"] or one["procedure"] in changes]
        yield from background.write_work(writer, work)
    yield from write_review_actions(writer, postmortem["actions"])
    yield from authored.write_remarks(writer, writer.noted)
    yield from parts.write_case_doubts(writer)
    if is_concluded or authored.is_replaced(writer, "doubts"):
        return
    usual = list_usual_limits(writer.report)
    yield from background.write_limits(writer, [one for one in postmortem["not_covered"] if one["text"] not in usual])
    if any(row["kind"] == "logs" for row in facts.get_rows(writer.report, "lacks")):
        yield from background.write_needed(writer)


def write_opening(writer: Writer) -> Iterator[Block]:
    """Yield the sentences that follow the result."""
    report = writer.report
    yield from make_paragraphs(describe_events(writer))
    is_in_final_state = writer.reader == "customer" and _has_answer(writer) and not facts.get_section(report, "window")
    if not is_in_final_state:
        yield from make_paragraphs(*(writer.read_markup(entry["text"]) for entry in writer.postmortem["summary"]))
    if writer.reader == "engineer" and facts.get_rows(report, "sequences") and not facts.get_section(report, "window"):
        from pcmklog.report.sequences.timing import describe_good_sequences  # noqa: PLC0415 - few reports need it

        yield from make_paragraphs(writer.mark(describe_good_sequences(report)))


def write_review(writer: Writer, *, is_complete: bool) -> Iterator[Block]:
    """Yield the sections.  Unless the review `is_complete`, it omits what holds for every bundle."""
    postmortem, report = writer.postmortem, writer.report
    findings = [note for note in postmortem["notes"] if note["severity"] != "info"]
    is_excerpt, is_brief = "paste" in postmortem and not is_complete, _is_planned_work(writer) and not is_complete
    yield from background.write_notes(writer, "Findings", findings)
    yield from write_excerpt(writer)
    yield from background.write_line_meanings(writer)
    yield from background.write_work(writer, postmortem.get("planned_work", []), has_steps=is_complete)
    yield from background.write_stops(writer) if facts.is_excerpt(report) or is_complete else ()
    yield from _write_timeline(writer, is_complete=is_complete) if writer.noted.get("events") or not is_excerpt else ()
    yield from parts.write_case_evidence(writer)
    yield from background.write_expected(writer)
    yield from background.write_responses(writer)
    if is_complete:
        yield from background.write_known_problems(writer)
        yield from background.write_risks(writer)
    if not (is_excerpt or is_brief):
        yield from background.write_checked(writer)
    usual = list_usual_limits(report) if is_excerpt or is_brief else []
    yield from background.write_limits(writer, [one for one in postmortem["not_covered"] if one["text"] not in usual])
    if not is_brief:
        steps = [step for step in postmortem["actions"] if not (is_excerpt and step == suggest_reading(report))]
        yield from write_review_actions(writer, steps)
    yield from authored.write_remarks(writer, writer.noted)
    yield from parts.write_case_doubts(writer)
    if not is_brief or any(row["kind"] != "clock" for row in facts.get_rows(report, "lacks")):
        yield from background.write_needed(writer)
    if writer.reader == "engineer" and not is_brief:
        yield from background.write_notes(writer, "Also noted", postmortem["notes"][len(findings) :])
        yield from background.write_node_remarks(writer)
    yield from () if is_complete else background.mention_risks(writer)
    yield from make_paragraphs(writer.read_markup(IF_FAILED_ANYWAY) if is_brief else plain(""), tone="quiet")


def _write_timeline(writer: Writer, *, is_complete: bool) -> list[Block]:
    """Return the timeline, or say where to find it if it would fill the terminal."""
    if is_complete or len(writer.postmortem.get("other_events", ())) <= MAX_ROWS_IN_SUMMARY:
        return write_other_events(writer)
    return make_section("Timeline", make_paragraphs(writer.read_markup(LONG_TIMELINE)))


def _is_planned_work(writer: Writer) -> bool:
    """Return whether the logs show planned interruptions, and nothing to act on or to doubt."""
    postmortem, report = writer.postmortem, writer.report
    work = postmortem.get("planned_work", [])
    is_open = any(entry["outcome"] == "unfinished" for entry in work)
    is_open |= not all(entry.get("is_of_work") for entry in postmortem.get("other_stops", ()))
    is_open |= "steps" in writer.noted
    has_more = postmortem["summary"] or is_open or facts.get_section(report, "window") or facts.is_excerpt(report)
    return postmortem["mood"] == "healthy" and bool(postmortem["planned"] or work) and not has_more
