"""Arrange the summary for a terminal.  It has the parts of the post-mortem in the same order."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pcmklog.report import facts
from pcmklog.report.blocks.model import (
    Block,
    Document,
    Text,
    Tone,
    end_sentence,
    join_texts,
    make_paragraphs,
    make_section,
    plain,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.document import parts, review
from pcmklog.report.facts import Report
from pcmklog.report.log_excerpt.excerpt import drop_explained, write_excerpt
from pcmklog.report.narrative.keys.scope import list_log_limits
from pcmklog.report.narrative.keys.types import make_entry
from pcmklog.report.narrative.parts import background, environment, overview
from pcmklog.report.narrative.parts.account import Account, list_accounts, split_accounts
from pcmklog.report.narrative.parts.actions import write_actions
from pcmklog.report.notes import authored
from pcmklog.words import join_first

TONES: dict[str, Tone] = {"faulty": "faulty", "warned": "warned", "healthy": "healthy"}
MAX_EXPLAINED = 4  # of several incidents; the table and the steps cover all
MAX_FINDINGS = 6
FIND_CAUSE = (
    "To list all changes and unusual log messages, run `pcmklog evidence`. `pcmklog ask` consults a language model."
)
ONE_INCIDENT = "To see one incident with its evidence and timeline, add `--incident <id>`."


def build_summary(report: Report, *, details: bool = False) -> Document:
    """Return the summary.  `details` is for a reader without the HTML report, who gets the leads separately."""
    writer = Writer(report, "engineer", repeats_date=False)
    postmortem, accounts = writer.postmortem, list_accounts(writer)
    tone = TONES.get(postmortem["mood"], "strong")
    head = [*environment.write_header(writer), *environment.write_warnings(writer)]
    if not accounts:
        title = end_sentence(authored.write_title(writer)) or writer.mark(f"{postmortem['result']}.")
        blocks = [
            *head,
            *review.write_opening(writer),
            *review.write_answer(writer),
            *authored.write_byline(writer),
            *background.write_statements(writer),
        ]
        blocks += review.write_review(writer, is_complete=details)
        blocks += environment.write_time_remarks(writer, has_zones=True)
        return Document(title, [*blocks, *_repeat_result(title)], tone)
    main, small = split_accounts(accounts)
    title = end_sentence(main[0].title)
    if main[1:]:
        body = [*_write_several(writer, accounts, details=details)]
        result = join_texts(overview.name_incidents(writer), title, separator=". The most urgent: ")
        if noted := end_sentence(authored.write_title(writer)):
            title = result = noted
    else:
        body, result = [*_write_single(main[0], small, details=details)], title
    closing = [*_write_background(writer, accounts, details=details), *_write_hints(writer, accounts, details=details)]
    return Document(title, [*head, *body, *closing, *_repeat_result(result)], tone)


def _repeat_result(result: Text) -> list[Block]:
    return make_paragraphs([*plain("Result: "), *result], tone="strong")


def _write_answer(account: Account) -> Iterator[Block]:
    yield from parts.write_cause(account, quotes_proof=not facts.is_excerpt(account.writer.report))
    yield from parts.write_impact(account)


def _write_single(account: Account, small: Sequence[Account], *, details: bool) -> Iterator[Block]:
    writer = account.writer
    yield from _write_answer(account)
    yield from parts.write_final_state(writer, parts.describe_final_state(writer, [account]))
    yield from parts.write_risks(writer, [account])
    yield from parts.write_attribution(account)
    yield from background.write_statements(writer)
    # A possible cause can be the best answer that there is, and then it belongs on the first screen.
    is_open = not account.is_established or facts.is_excerpt(writer.report)
    has_early_doubts = is_open and bool(account.narrative["possible_causes"])
    yield from parts.write_doubts(account) if has_early_doubts else ()
    yield from _write_proof(account, has_timeline=not details)
    yield from write_excerpt(writer)
    yield from _write_related(account, details=details)
    yield from write_actions(writer, [account], minor={f"incident {own.incident['id']}": own for own in small})
    yield from parts.write_notes_on(account)
    yield from () if has_early_doubts else parts.write_doubts(account)
    yield from parts.write_ruled_out(account, has_ours=details)
    yield from parts.write_other_incidents(account, small)
    yield from () if details else parts.write_other_events(writer)


def _write_proof(account: Account, *, has_timeline: bool) -> Iterator[Block]:
    """Yield the timeline, the evidence, and the comparison of a failed startup or shutdown with a good one."""
    writer = account.writer
    if has_timeline and "paste" not in writer.postmortem:  # the lines of an excerpt are explained one by one
        yield from parts.write_timeline(account)
    yield from parts.write_evidence(account)
    waterfall = account.incident.get("waterfall")
    if waterfall and waterfall.get("is_first_fault") and not facts.is_excerpt(writer.report):
        from pcmklog.report.narrative.parts.comparison import write_comparison  # noqa: PLC0415 - few incidents have one

        yield from write_comparison(writer.report, waterfall)


def _write_related(account: Account, *, details: bool) -> list[Block]:
    if not (details or facts.is_excerpt(account.writer.report)):  # somebody chose each line of an excerpt
        return []
    return parts.write_related(account, drop_explained(account.writer, account.incident["related"]))


def _write_several(writer: Writer, accounts: Sequence[Account], *, details: bool) -> Iterator[Block]:
    first = accounts[0]
    count = len(facts.get_rows(writer.report, "incidents"))
    yield from parts.write_case_answer(writer)
    yield from authored.write_byline(writer)
    yield from make_paragraphs(plain(f"This is incident {first.incident['id']}, the most urgent of {count:,}."))
    yield from _write_answer(first)
    yield from parts.write_final_state(writer, parts.describe_final_state(writer, accounts))
    yield from parts.write_risks(writer, [first])
    yield from parts.write_attribution(first)
    yield from background.write_statements(writer)
    yield from parts.write_case_proof(writer)
    totals = make_paragraphs(overview.summarize_incidents(writer, accounts))
    totals = authored.choose_part(writer, writer.noted, "impact", totals)
    yield from make_section("All incidents", [*totals, *overview.write_incident_table(writer, accounts)])
    others = [own for own in accounts[1:] if own.has_notes or own.row.get("open") or count <= MAX_EXPLAINED]
    others.sort(key=lambda account: not account.has_notes)
    for account in (first, *others[: max(MAX_EXPLAINED - 1, sum(own.has_notes for own in others))]):
        heading = [*plain(f"Incident {account.incident['id']}: "), *account.title]
        yield from make_section(heading, _write_one_of_several(account, is_first=account is first, details=details))
    yield from make_section("Other interruptions", overview.write_folded_interruptions(writer))
    yield from () if details else parts.write_other_events(writer)
    yield from write_excerpt(writer)
    yield from write_actions(writer, accounts, overview.label_incidents(accounts))
    yield from authored.write_remarks(writer, writer.noted)
    yield from parts.write_case_doubts(writer)


def _write_one_of_several(account: Account, *, is_first: bool, details: bool) -> Iterator[Block]:
    """Yield the section of an incident.  The summary opens with the short answers of the first one."""
    if not is_first:
        yield from _write_answer(account)
        yield from parts.write_risks(account.writer, [account], has_cluster=False)
        yield from parts.write_attribution(account)
    yield from parts.write_noted_state(account)
    yield from _write_proof(account, has_timeline=is_first and not details)
    yield from _write_related(account, details=details) if is_first else ()
    yield from parts.write_doubts(account)
    yield from parts.write_ruled_out(account, has_ours=details)
    yield from parts.write_notes_on(account)


def _write_background(writer: Writer, accounts: Sequence[Account], *, details: bool) -> Iterator[Block]:
    postmortem, report = writer.postmortem, writer.report
    work = postmortem.get("planned_work", [])
    yield from background.write_work(writer, work if details else background.select_irregular(work))
    yield from () if accounts[0].narrative["began_with_failback"] else background.write_responses(writer)
    yield from background.write_line_meanings(writer)
    lacks_logs = any(row["kind"] == "logs" for row in facts.get_rows(report, "lacks"))
    if details or lacks_logs or "paste" in postmortem or not all(account.is_established for account in accounts):
        yield from background.write_needed(writer)
    gaps = {key for key, finding in writer.findings.items() if facts.is_log_gap(finding)}
    notes = [note for note in postmortem["notes"] if details or note["severity"] != "info" or note["finding"] in gaps]
    yield from background.write_notes(writer, "Also noted", notes)
    limits = postmortem["not_covered"] if details else [*map(make_entry, list_log_limits(report))]
    yield from background.write_limits(writer, limits)
    yield from background.write_node_remarks(writer) if details else ()
    yield from background.mention_risks(writer) if details else ()
    yield from make_paragraphs(parts.explain_ranges(accounts), tone="quiet")
    yield from environment.write_time_remarks(writer, has_zones=True)


def _write_hints(writer: Writer, accounts: Sequence[Account], *, details: bool) -> list[Block]:
    """Return the ids by which other commands know the incident, and where to look next."""
    first, hints = accounts[0], []
    keys = [key for key in first.row.get("findings", ()) if key in writer.findings]
    if findings := [f"{key} ({writer.findings[key].get('code')})" for key in keys]:
        noun = "the findings" if findings[1:] else "finding"
        hints.append(f"Incident {first.incident['id']} consists of {noun} {join_first(findings, MAX_FINDINGS)}.")
    if accounts[1:]:
        hints.append(ONE_INCIDENT)
    if not (first.is_established or details or "case_notes" in writer.report or "paste" in writer.postmortem):
        hints.append(FIND_CAUSE)
    return make_paragraphs(writer.read_markup(" ".join(hints)), tone="quiet")
