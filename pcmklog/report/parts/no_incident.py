"""Write the title and the short answer of a report without an incident.

Such a report (a "review") describes the planned work and the final state.  It says that nothing has to be done only if
`needs_no_action` finds no reason for doubt.  An author's notes can replace each part.
"""

from collections.abc import Iterator

from pcmklog.report import facts
from pcmklog.report.blocks.model import Block, Text, join_texts, list_texts, make_paragraphs, make_part, plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.build import choose_review_title
from pcmklog.report.data.postmortem.types import has_disputing_part
from pcmklog.report.log_excerpt.excerpt import describe_events
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.types import ALL_CLEAR
from pcmklog.report.notes import authored
from pcmklog.report.notes.restatements import omit_restatements
from pcmklog.report.parts import answer, background
from pcmklog.state.resources.restarts import NO_ERROR

MAX_RESTARTS = 3
NOTHING_TO_DO = "According to these logs, nothing has to be done."


def name_review(writer: Writer) -> Text:
    """Return the title.  If notes dispute our result without a title of their own, it is only the cluster's name."""
    if noted := authored.write_title(writer):
        return noted
    if is_disputed(writer):
        return plain(facts.format_cluster_name(writer.report))
    return writer.resolve(choose_review_title(writer.report, writer.postmortem))


def is_disputed(writer: Writer) -> bool:
    """Return whether the document has a text from an author's notes that could contradict pcmklog's result."""
    return any(authored.write_statements(writer)) or has_disputing_part(writer.noted)


def state_result(writer: Writer) -> Text:
    """Return the result of the analysis as a sentence."""
    return writer.mark(f"{writer.postmortem['result']}.")


def _has_answer(writer: Writer) -> bool:
    """Return whether the input consists of whole logs that show a final state, unlike an excerpt."""
    return facts.has_whole_logs(writer.report) and bool(writer.postmortem.get("narrative", {}).get("final_state"))


def write_answer(writer: Writer, *, is_brief: bool = False) -> Iterator[Block]:
    """Yield the parts "What happened", "Impact", "State at the end of the logs" and "Still at risk"."""
    requests, impact, state = _write_automatic_answer(writer) if _has_answer(writer) else ([], [], [])
    yield from answer.write_question(writer, writer.noted)
    yield from make_part(headings.WHAT_HAPPENED, authored.choose_part(writer, writer.noted, "cause", requests))
    yield from make_part(headings.IMPACT, authored.choose_part(writer, writer.noted, "impact", impact))
    yield from answer.write_final_state(writer, state, is_brief=is_brief)
    if _has_answer(writer) or "risks" in writer.noted:
        yield from answer.write_risks(writer, [])


def _write_automatic_answer(writer: Writer) -> tuple[list[Block], list[Block], Text]:
    """Return what happened, the impact and the final state."""
    narrative = writer.postmortem["narrative"]
    requests = omit_restatements(map(writer.resolve, narrative["requests"]), writer.edited_entries)
    impact = answer.write_interruptions(writer, *map(writer.resolve, narrative["other_impact"]))
    happened = [*make_paragraphs(join_texts(*requests)), *_quote_last_lines(writer)]
    return happened, impact, writer.resolve(narrative["final_state"])


def _list_manual_restarts(writer: Writer) -> list[facts.Row]:
    return [finding for finding in writer.findings.values() if finding.get("variant") == NO_ERROR]


def _quote_last_lines(writer: Writer) -> Iterator[Block]:
    """Yield what the program of a resource last logged before an operator restarted it or cleaned it up."""
    for finding in _list_manual_restarts(writer)[-MAX_RESTARTS:]:
        _command, *lines = finding["evidence"]
        remark = "These are its program's last messages before that command:"
        if not lines:
            remark = "No recent message of its program was found."
        yield from make_paragraphs(writer.mark(f"{finding['title']} {remark}"))
        yield from list_texts(writer.cite([writer.quote_line(line)], [line]) for line in lines)


def write_opening(writer: Writer) -> Iterator[Block]:
    """Yield the sentences that follow the result."""
    report = writer.report
    if needs_no_action(writer):
        yield from make_paragraphs(plain(NOTHING_TO_DO))
    yield from make_paragraphs(describe_events(writer))
    has_time_range = bool(facts.get_section(report, "window"))
    is_summary_in_final_state = writer.reader == "customer" and _has_answer(writer) and not has_time_range
    if not is_summary_in_final_state:
        yield from make_paragraphs(*(writer.read_markup(entry["text"]) for entry in writer.postmortem["summary"]))
    if writer.reader == "engineer" and facts.get_rows(report, "sequences") and not has_time_range:
        from pcmklog.report.sequences.timing import describe_good_sequences  # noqa: PLC0415 - few reports need it

        yield from make_paragraphs(writer.mark(describe_good_sequences(report)))


def needs_no_action(writer: Writer) -> bool:
    """Return whether the logs are complete, record no failure, and show nothing that is left over."""
    postmortem, report = writer.postmortem, writer.report
    if postmortem["result"] != ALL_CLEAR or not _has_answer(writer):
        return False
    # A time range hides the rest of the logs, and the author of notes may know more than the logs show.
    if facts.get_section(report, "window") or writer.noted or is_disputed(writer):
        return False
    if _list_manual_restarts(writer):  # the operator may have seen a failure that no log shows
        return False
    if _has_doubtful_interruption(writer):
        return False
    narrative = postmortem["narrative"]
    has_unrequested_events = bool(postmortem.get("other_events")) and not narrative["title"]
    lacks_files = any(row["kind"] != "clock" for row in facts.get_rows(report, "lacks"))
    has_gaps = lacks_files or bool(background.select_unusual_limits(writer))
    return not (narrative["risks"] or has_unrequested_events or has_gaps or _has_open_work(writer))


def _has_doubtful_interruption(writer: Writer) -> bool:
    """Return whether an interruption may not have been what the operator wanted.

    That is so if nobody is known to have asked for it, if an unusual setting shaped it, or if a service is gone or was
    restarted by a change, such as a new address.
    """
    postmortem, narrative = writer.postmortem, writer.postmortem["narrative"]
    is_unrequested = bool(narrative["interruptions"]) and not narrative["requests"]
    is_service_gone = bool(postmortem["summary"])
    has_other_stop = not all(entry.get("is_of_work") or entry.get("is_move") for entry in postmortem["planned"])
    return is_unrequested or is_service_gone or has_other_stop or bool(background.list_responses(writer))


def list_actions(writer: Writer) -> list[str]:
    """Return the steps of a report without an incident."""
    return [] if needs_no_action(writer) else writer.postmortem["actions"]


def _has_open_work(writer: Writer) -> bool:
    """Return whether a change is still in effect, or a service stopped for a reason other than planned work."""
    is_unfinished = any(entry["outcome"] == "unfinished" for entry in writer.postmortem.get("planned_work", ()))
    return is_unfinished or not all(entry.get("is_of_work") for entry in writer.postmortem.get("other_stops", ()))
