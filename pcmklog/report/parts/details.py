"""Write the details of a ticket apart from its nodes and findings.  Each list has only its first few items."""

from collections.abc import Sequence

from pcmklog.common.text_fit import shorten
from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import (
    Block,
    Piece,
    Text,
    list_texts,
    make_list,
    make_paragraphs,
    make_part,
    make_section,
    plain,
    shorten_plainly,
)
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.parts import cluster_actions as actions
from pcmklog.report.parts import status_output
from pcmklog.report.parts.findings import LINE_LENGTH, add_first_citation, cite_line, count_rest
from pcmklog.report.parts.guidance import count_omitted
from pcmklog.report.sequences.timing import TimedSequence, list_timed_sequences
from pcmklog.words import times

MAX_ITEMS, MAX_SEQUENCES, MAX_DEVIATIONS, MAX_SKIPPED = 6, 8, 4, 10


def write_bundle_facts(report: Report) -> list[Block]:
    """Return the kind of the bundle, the stack and the number of findings."""
    lines = [
        f"Bundle: {facts.get_section(report, 'bundle').get('kind') or wording.UNKNOWN}",
        f"Stack: {facts.format_cluster_stack(report)}",
    ]
    if counts := facts.format_severity_counts(report):
        lines.append(f"Findings: {counts}")
    return list_texts(map(plain, lines))


def write_status(report: Report) -> list[Block]:
    """Return what status commands showed."""
    snapshots = facts.get_rows(report, "snapshots")
    texts = (
        shorten_plainly(f"{status_output.format_title(snapshot)}: {status_output.summarize_snapshot(snapshot)}")
        for snapshot in snapshots[:MAX_ITEMS]
    )
    omitted = count_omitted(len(snapshots) - MAX_ITEMS, "status output")
    return make_section(status_output.TITLE, [*list_texts(texts), *omitted])


def write_cluster_actions(report: Report) -> list[Block]:
    """Return how the cluster handled failures, its fencing operations, and the results of the consistency checks."""
    cases, fencings = facts.get_rows(report, "questions"), facts.get_rows(report, "fencing")
    breaches = [breach for check in actions.list_invariant_checks(report) for breach in check.breaches]
    blocks = [
        *list_texts(shorten_plainly(actions.summarize_case(case)) for case in cases[:MAX_ITEMS]),
        *count_omitted(len(cases) - MAX_ITEMS + (report.get("questions_left_out") or 0), "case"),
        *list_texts(map(_describe_fencing, fencings[:MAX_ITEMS])),
        *count_omitted(len(fencings) - MAX_ITEMS, "request"),
        *make_list(map(_write_breach, breaches[:MAX_ITEMS])),
        *count_omitted(len(breaches) - MAX_ITEMS, "violation"),
    ]
    counts = actions.summarize_invariants(report)
    checks = make_paragraphs(plain(f"Consistency checks: {counts}." if counts else ""))
    return make_section("What the cluster did", [*blocks, *checks]) if blocks else checks


def _describe_fencing(row: Row) -> Text:
    return add_first_citation(shorten_plainly(actions.describe_fencing(row), 400), row)


def _write_breach(row: Row) -> list[Block]:
    return make_part("violated", make_paragraphs(add_first_citation(shorten_plainly(row.get("text") or ""), row)))


def write_failed_sequences(report: Report) -> list[Block]:
    """Return the startups and shutdowns that did not go well."""
    failed = [sequence for sequence in list_timed_sequences(report) if not sequence.well]
    blocks = list_texts(map(_describe_sequence, failed[:MAX_SEQUENCES]))
    omitted = count_omitted(len(failed) - MAX_SEQUENCES, "sequence")
    return make_section("Startups and shutdowns that went wrong", [*blocks, *omitted])


def _describe_sequence(walk: TimedSequence) -> Text:
    text = [
        *shorten_plainly(walk.title, 80),
        Piece(f" at {wording.format_second(walk.sequence.get('began'))}, {walk.outcome}"),
    ]
    deviations = [*(f"{stride.step} ({note})" for stride in walk.strides for note in stride.notes), *walk.loose]
    if deviations:
        text += [Piece(": "), *shorten_plainly("; ".join(deviations[:MAX_DEVIATIONS]))]
    return [*text, *plain(count_rest(len(deviations) - MAX_DEVIATIONS))]


def write_unrecognised_errors(report: Report) -> list[Block]:
    """Return the warnings and errors that no template knows."""
    rows = facts.get_rows(report, "unexplained")
    blocks = [*list_texts(map(_describe_error, rows[:MAX_ITEMS])), *count_omitted(len(rows) - MAX_ITEMS, "text")]
    return make_section("Errors that are not recognised", blocks)


def _describe_error(row: Row) -> Text:
    kind = f"{row.get('daemon') or wording.UNKNOWN} {row.get('level') or ''}".strip()
    message = Piece(shorten(str(row.get("text") or ""), LINE_LENGTH), "command")
    opening = Piece(f"{kind}, {times(int(row.get('count') or 1))}: ")
    return [opening, message, Piece(" ("), cite_line(row.get("evidence") or {}), Piece(")")]


def write_skipped(report: Report) -> list[Block]:
    """Return the files that were not read, and the rules that had nothing to check."""
    files = [*map(_describe_unread, facts.get_rows(report, "unread"))]
    rules = _describe_skipped_rules(facts.get_rows(report, "not_checked"))
    blocks = list_texts((*files[:MAX_SKIPPED], *rules[:MAX_SKIPPED]))
    omitted = count_omitted(len(files[MAX_SKIPPED:]) + len(rules[MAX_SKIPPED:]), "item")
    return make_section("Not read, and rules skipped", [*blocks, *omitted])


def _describe_unread(row: Row) -> Text:
    reason = shorten_plainly(row.get("text") or row.get("code") or "")
    return [Piece(row.get("path") or "?", "name"), Piece(": "), *reason]


def _describe_skipped_rules(rows: Sequence[Row]) -> list[Text]:
    """Return one text for the rules that were skipped for the same reason on the same node."""
    groups: dict[tuple[str, str], set[str]] = {}
    for row in rows:
        groups.setdefault((row.get("reason") or "", row.get("node") or ""), set()).add(str(row.get("code")))
    texts: list[Text] = []
    for (reason, node), codes in groups.items():
        place = [Piece(" on "), *shorten_plainly(node, 80)] if node else []
        texts.append([Piece(facts.join_names(sorted(codes))), *place, Piece(": "), *shorten_plainly(reason)])
    return texts
