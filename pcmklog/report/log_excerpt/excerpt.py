"""The sections that explain a short log excerpt line by line."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pcmklog.report import facts
from pcmklog.report.blocks.model import (
    Block,
    Piece,
    Text,
    end_sentence,
    join_texts,
    list_texts,
    make_list,
    make_paragraphs,
    make_section,
    plain,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.log_excerpt import paste_wording
from pcmklog.report.narrative.keys.types import Entry, Paste, PasteLine
from pcmklog.report.narrative.lengths import spell_duration
from pcmklog.report.notes.authored import is_replaced


def describe_events(writer: Writer) -> Text:
    """Return the sentence on what the events of an excerpt show, unless it has an incident."""
    paste = writer.postmortem.get("paste")
    if not (paste and paste["shows"]) or writer.postmortem["incidents"]:
        return []
    return writer.mark(f"In these lines, {'; then '.join(paste['shows'])}.")


def write_excerpt(writer: Writer) -> Iterator[Block]:
    """Yield the explained lines, and what they cannot show."""
    if (paste := writer.postmortem.get("paste")) is None:
        return
    yield from make_section(paste_wording.IMPLIES_HEADING, list_texts(map(writer.read_markup, paste["implies"])))
    yield from make_section(paste_wording.format_title(writer.report, paste), make_list(_explain_lines(writer, paste)))
    yield from make_section(paste_wording.STATUS_HEADING, list_texts(map(writer.mark, paste["status"])))
    others = (_quote_line(writer, paste, row) for row in paste["quoted"] if row["is_apart"])
    yield from make_section(paste_wording.OTHERS_HEADING, list_texts(others))
    yield from make_section("Next step", make_paragraphs(writer.read_markup(paste["step"])))
    if is_replaced(writer, "doubts") or (is_replaced(writer, "cause") and not writer.postmortem["needed"]):
        return
    limits = (_write_item(writer, text) for text in paste["cannot_show"])
    yield from make_section("What these lines cannot show", list_texts(limits))
    requests = (_write_item(writer, text) for text in paste_wording.list_requests(writer.report, paste))
    yield from make_section("What to ask for", list_texts(requests))


def _write_item(writer: Writer, text: str) -> Text:
    return end_sentence(writer.read_markup(facts.capitalize_sentence(text)))


def _explain_lines(writer: Writer, paste: Paste) -> Iterator[list[Block]]:
    explained = {""}
    for row in paste["quoted"]:
        if row["pause_s"]:
            yield make_paragraphs(plain(f"Nothing was logged for {spell_duration(row['pause_s'])}."), tone="quiet")
        if row["is_apart"]:
            continue
        meaning = [] if row["meaning"] in explained else writer.read_markup(row["meaning"])
        explained.add(row["meaning"])
        mark = plain("This is the most severe message." if row["is_gravest"] else "")
        quoted = make_paragraphs(_quote_line(writer, paste, row), tone="strong" if row["is_gravest"] else "")
        yield [*quoted, *make_paragraphs(join_texts(mark, meaning))]


def _quote_line(writer: Writer, paste: Paste, row: PasteLine) -> Text:
    origin, message, repeats = paste_wording.format_row(writer.report, paste, row)
    return join_texts(plain(origin), [Piece(message, "quote")], plain(repeats))


def drop_explained(writer: Writer, related: Sequence[Entry]) -> list[Entry]:
    """Return the related events without those whose first line is explained as part of the excerpt."""
    paste = writer.postmortem.get("paste")
    places = {facts.format_location(row["evidence"]) for row in paste["quoted"] if row["meaning"]} if paste else set()

    def is_explained(entry: Entry) -> bool:
        finding = writer.findings.get(entry["finding"], {})
        evidence = facts.get_rows(finding, "evidence")
        if finding.get("resources") or not evidence:  # that of a resource adds its reason or its true time
            return False
        return facts.format_location(evidence[0]) in places

    return [entry for entry in related if not is_explained(entry)]
