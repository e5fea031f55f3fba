"""Print what an author has written in notes, in the place of pcmklog's parts."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Literal

from pcmklog.common.text_fit import shorten
from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import (
    Block,
    ListedLine,
    Listing,
    Text,
    drop_full_stop,
    make_list,
    make_paragraphs,
    make_section,
    plain,
    read_text,
)
from pcmklog.report.blocks.quotations import format_message
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.types import MAX_WHOLE_MESSAGE, Entry, Incident, NotedParts
from pcmklog.report.narrative import headings
from pcmklog.words import join_in_order

TextPart = Literal["question", "cause", "impact", "state", "risks", "doubts"]
MAX_CONTEXT = 150  # characters of a long line on each side of a quotation
CONCLUDED = "{} wrote the conclusion."
CONCLUDED_SOME = "{} wrote the conclusion for {}."
EDITED = "{} edited this report."
MODEL_WARNING = (
    "A language model wrote the conclusion. Its quotations were checked, but not its reasoning or its commands."
)


def choose_part(writer: Writer, noted: NotedParts, part: TextPart, ours: Iterable[Block] = ()) -> list[Block]:
    """Return the author's text if there is one, and else `ours`.  The text of a language model only follows ours."""
    if part not in noted:
        return [*ours]
    return [*(ours if writer.is_by_model else ()), *writer.write_note(noted[part])]


def is_replaced(writer: Writer, part: TextPart) -> bool:
    """Return whether an author has replaced a part of the whole report, or of each of its incidents."""
    incidents = writer.postmortem["incidents"]
    is_in_all = bool(incidents) and all(part in incident.get("noted", {}) for incident in incidents)
    return (part in writer.noted or is_in_all) and not writer.is_by_model


def explains_case(writer: Writer) -> bool:
    """Return whether an author has established the cause of the whole case, which replaces all our interpretations."""
    conclusions = facts.get_rows(facts.get_section(writer.report, "case_notes"), "conclusions")
    return not writer.is_by_model and any(one.get("is_whole_case") and one["is_established"] for one in conclusions)


def write_title(writer: Writer) -> Text:
    """Return the author's title for a report with several incidents or none; nothing if the notes have no title."""
    return drop_full_stop(read_text(writer.noted.get("title", "")))


def write_citations(writer: Writer, entries: Sequence[Entry], ours: Sequence[ListedLine] = ()) -> list[Block]:
    """Return one listing of our lines and the author's, and then the remarks on them."""
    lines = {facts.format_location(line.citation.line or {}): line for line in ours}
    remarks = []
    for entry in entries:
        if entry["lines"]:
            lines[facts.format_location(entry["lines"][0])] = _list_cited_line(writer, entry)
            remark = writer.cite(read_text(entry["text"]), entry["lines"]) if entry["text"] else []
            remarks.append(make_paragraphs(remark))
        else:
            remarks.append(writer.write_entry(entry))
    return [*([Listing([*lines.values()])] if lines else ()), *make_list(remarks)]


def _list_cited_line(writer: Writer, entry: Entry) -> ListedLine:
    """Return a line in which the author's quotation is visible.  A long line keeps its program and some context."""
    line, quoted = entry["lines"][0], entry.get("message", "")
    listed, whole = writer.list_line({**line, "at": entry["at"]}), format_message(line["text"])
    if not quoted or quoted not in whole:
        return listed
    if len(whole) > MAX_WHOLE_MESSAGE and quoted != whole:
        before, _, after = whole.partition(quoted)
        before, after = shorten(before, MAX_CONTEXT), shorten(after, MAX_CONTEXT)
        return listed._replace(text=f"{before}{quoted}{after}")
    return listed if quoted in listed.text else listed._replace(text=whole)


def write_remarks(writer: Writer, noted: Incident | NotedParts) -> list[Block]:
    """Return what an author has recorded as done, and the author's remarks."""
    done = make_list(map(writer.write_entry, noted.get("done", ())))
    remarks = (block for entry in noted.get("remarks", ()) for block in writer.write_entry(entry))
    withheld = write_withheld(writer, noted.get("withheld", ()))
    return [*make_section(headings.ACTIONS_TAKEN, done), *make_section(headings.REMARKS, remarks), *withheld]


def write_byline(writer: Writer) -> list[Block]:
    """Return the line that says who wrote the conclusion.  An engineer learns which parts, and what was checked."""
    text = _name_author(writer) if writer.reader == "customer" else writer.noted.get("attribution", "")
    return make_paragraphs(plain(text), tone="quiet")


def _name_author(writer: Writer) -> str:
    postmortem = writer.postmortem
    noted = [incident for incident in postmortem["incidents"] if incident.get("attribution")]
    statements = [one for one in postmortem.get("statements", ()) if not one.get("is_for_engineer")]
    if not (noted or statements):
        return ""
    if writer.is_by_model:
        return MODEL_WARNING
    notes = facts.get_section(writer.report, "case_notes")
    if not (author := wording.flatten_text(notes.get("author", ""))) or notes.get("omits_byline"):
        return ""
    if any(one.get("is_whole_case") and (one["cause"] or one["rejected"]) for one in notes["conclusions"]):
        return CONCLUDED.format(author)
    if concluded := [incident["id"] for incident in noted if "cause" in incident["noted"]]:
        return CONCLUDED_SOME.format(author, f"incident{'s' if concluded[1:] else ''} {join_in_order(concluded)}")
    return EDITED.format(author)


def write_statements(writer: Writer) -> Iterator[Block]:
    """Yield what notes say apart from the incidents."""
    for statement in writer.postmortem.get("statements", ()):
        if statement.get("is_whole_case") or (writer.reader == "customer" and statement.get("is_for_engineer")):
            continue
        blocks = [block for entry in statement["entries"] for block in writer.write_entry(entry)]
        blocks += (block for step in statement["steps"] for block in writer.write_note(step))
        blocks += write_withheld(writer, statement.get("withheld", ()))
        if blocks:
            source = plain(statement["attribution"] if writer.reader == "engineer" else "")
            yield from make_section(writer.mark(statement["title"]), [*make_paragraphs(source, tone="quiet"), *blocks])


def write_withheld(writer: Writer, texts: Sequence[str]) -> list[Block]:
    """Return the parts of notes that are not for the customer; nothing for that reader."""
    blocks = (block for text in texts if writer.reader == "engineer" for block in writer.write_note(text))
    return make_section("Notes that the customer does not see", blocks)
