"""Explain single lines in the summary: all telling ones of a paste, or the errors of other input."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pcmklog.report import facts, paste_wording
from pcmklog.report.postmortem.types import LINES_HEADING, Entry, Paste, PasteLine
from pcmklog.report.quotations import format_message
from pcmklog.report.text.blocks import ALWAYS, FOURTH, Line, LineBlock, StyledText, write_heading
from pcmklog.report.text.paragraphs import ParagraphWriter
from pcmklog.words import duration

MARK, MARGIN = "! ", "    "


def write_lines(writer: ParagraphWriter, rank: int) -> Iterator[LineBlock]:
    """Yield the explained lines; those of a paste are never cut, whatever the `rank`."""
    if paste := _get_paste(writer):
        parts = _write_implications, _write_quotes, _write_status, _write_others, _write_limits
        yield LineBlock(ALWAYS, [line for write in parts for line in write(writer, paste)])
        return
    entries, before = writer.report["postmortem"].get("lines", []), None
    for entry in entries if any(entry["lines"] for entry in entries) else ():
        lines = writer.wrap(entry["text"], StyledText("- "), indent="  ")
        yield (before := LineBlock(rank, [*(() if before else write_heading(LINES_HEADING)), *lines], before))
        for at, line in enumerate(entry["lines"]):
            quote = writer.wrap(format_message(line["text"]), StyledText("  "), indent="  ", style="quiet")
            yield LineBlock(FOURTH if at else rank + 1, quote, before)


def write_opening(writer: ParagraphWriter) -> list[Line]:
    """Return the sentence on what the events of a paste show, unless it has an incident."""
    paste = _get_paste(writer)
    if not (paste and paste["shows"]) or writer.report["postmortem"]["incidents"]:
        return []
    return writer.wrap(f"{'; then '.join(paste['shows'])}.", StyledText("In these lines, ", "head"), indent="")


def measure_paste(writer: ParagraphWriter) -> int:
    """Return the lines that a paste adds to the screen; 0 for other input."""
    return sum(len(block.lines) for block in write_lines(writer, ALWAYS)) if _get_paste(writer) else 0


def drop_explained(writer: ParagraphWriter, related: Sequence[Entry]) -> list[Entry]:
    """Return the related events without those whose first line is explained as part of a paste."""
    paste = _get_paste(writer)
    places = {facts.format_location(row["evidence"]) for row in paste["quoted"] if row["meaning"]} if paste else set()

    def is_explained(entry: Entry) -> bool:
        finding = writer.by_id.get(entry["finding"], {})
        evidence = facts.get_rows(finding, "evidence")
        if finding.get("resources") or not evidence:  # that of a resource adds its reason or its true time
            return False
        return facts.format_location(evidence[0]) in places

    return [entry for entry in related if not is_explained(entry)]


def _get_paste(writer: ParagraphWriter) -> Paste | None:
    paste: Paste | None = writer.report["postmortem"].get("paste")
    return paste


def _write_implications(writer: ParagraphWriter, paste: Paste) -> Iterator[Line]:
    if paste["implies"]:
        yield from write_heading(paste_wording.IMPLIES_HEADING)
    for text in paste["implies"]:
        yield from writer.wrap(text, StyledText("- "), indent="  ")


def _write_quotes(writer: ParagraphWriter, paste: Paste) -> Iterator[Line]:
    title = paste_wording.format_title(writer.report, paste)
    if any(row["is_gravest"] for row in paste["quoted"]):
        title += f" ({MARK}marks the gravest)"
    yield ()
    yield from writer.wrap(title, indent="", style="head")
    explained = {""}
    for row in paste["quoted"]:
        if row["pause_s"]:
            yield from writer.write_remark(f"({duration(row['pause_s'])} without a line)", "  ")
        if row["is_apart"]:
            continue
        mark = StyledText(MARK, "critical") if row["is_gravest"] else StyledText("  ")
        yield from writer.wrap(_format_quote(writer, paste, row), mark, indent=MARGIN)
        if row["meaning"] not in explained:
            explained.add(row["meaning"])
            yield from writer.wrap(row["meaning"], StyledText(f"{MARGIN}= "), indent=f"{MARGIN}  ", style="info")


def _write_status(writer: ParagraphWriter, paste: Paste) -> Iterator[Line]:
    if paste["status"]:
        yield from write_heading(paste_wording.STATUS_HEADING)
    for text in paste["status"]:
        yield from writer.wrap(text, StyledText("  "), indent=MARGIN)


def _write_others(writer: ParagraphWriter, paste: Paste) -> Iterator[Line]:
    rows = [row for row in paste["quoted"] if row["is_apart"]]
    if rows:
        yield from write_heading(paste_wording.OTHERS_HEADING)
    for row in rows:
        text = _format_quote(writer, paste, row)
        yield from writer.wrap(text, StyledText("  "), indent=MARGIN, style="quiet")


def _format_quote(writer: ParagraphWriter, paste: Paste, row: PasteLine) -> str:
    return " ".join(filter(None, paste_wording.format_row(writer.report, paste, row)))


def _write_limits(writer: ParagraphWriter, paste: Paste) -> Iterator[Line]:
    yield ()
    if paste["step"]:
        yield from writer.wrap(paste["step"], StyledText("Next: ", "head"))
    yield from writer.wrap(f"These lines cannot show {'; '.join(paste['cannot_show'])}.")
    requests = paste_wording.list_requests(writer.report, paste)
    if requests:
        yield from writer.wrap("Ask for:", style="head")
    for request in requests:
        yield from writer.wrap(request, StyledText("- "), indent="  ")
