"""The explained lines of a short paste as Markdown."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from pcmklog.report import paste_wording, wording
from pcmklog.report.facts import Report
from pcmklog.report.markdown.markup import escape_and_shorten, escape_markdown, format_code_span, format_prose
from pcmklog.report.postmortem.types import Paste, PasteLine
from pcmklog.words import duration


def write_paste(report: Report, paste: Paste, room: int) -> list[str]:
    """Return the blocks of a paste; beyond `room` characters other programs' lines go first, then unexplained ones."""
    rows = [*paste["quoted"]]
    spare = sorted(rows, key=lambda row: (not row["is_gravest"], row["is_apart"], not row["meaning"]))[1:]
    blocks = [*_write_blocks(report, paste, rows)]
    while spare and len("\n\n".join(blocks)) > room:
        rows.remove(spare.pop())
        blocks = [*_write_blocks(report, paste, rows)]
    return blocks


def _write_blocks(report: Report, paste: Paste, rows: list[PasteLine]) -> Iterator[str]:
    if paste["shows"] and not report["postmortem"]["incidents"]:
        yield escape_markdown(f"In these lines, {'; then '.join(paste['shows'])}.")
    yield from _write_list(paste_wording.IMPLIES_HEADING, map(_write_sentence, paste["implies"]))
    yield from _write_list(paste_wording.format_title(report, paste), _write_quotes(report, paste, rows))
    if omitted := len(paste["quoted"]) - len(rows):
        yield f"*{wording.format_count(omitted, 'more line')} did not fit here.*"
    yield from _write_list(paste_wording.STATUS_HEADING, map(escape_and_shorten, paste["status"]))
    others = (_write_quote(report, paste, row) for row in rows if row["is_apart"])
    yield from _write_list(paste_wording.OTHERS_HEADING, others)
    if paste["step"]:
        yield f"**Next:** {_write_sentence(paste['step'])}"
    yield from _write_list("What these lines cannot show", map(escape_markdown, paste["cannot_show"]))
    yield from _write_list("What to ask for", map(_write_sentence, paste_wording.list_requests(report, paste)))


def _write_list(heading: str, items: Iterable[str]) -> list[str]:
    text = "\n".join(f"- {item}" for item in items)
    return [f"## {escape_markdown(heading)}", text] if text else []


def _write_quotes(report: Report, paste: Paste, rows: list[PasteLine]) -> Iterator[str]:
    explained = {""}
    for row in rows:
        if row["pause_s"]:
            yield f"*{duration(row['pause_s'])} without a line*"
        if row["is_apart"]:
            continue
        item = _write_quote(report, paste, row)
        if row["meaning"] not in explained:
            explained.add(row["meaning"])
            item += f"\n  - {_write_sentence(row['meaning'])}"
        yield item


def _write_quote(report: Report, paste: Paste, row: PasteLine) -> str:
    origin, message, repeats = paste_wording.format_row(report, paste, row)
    mark = "**Gravest:**" if row["is_gravest"] else ""
    return " ".join(filter(None, (mark, escape_markdown(origin), format_code_span(message), repeats)))


def _write_sentence(text: str) -> str:
    """Return a sentence on one line, with its code spans; a command alone would become a block."""
    written = format_prose(wording.flatten_text(text))
    return format_code_span(text.strip("`")) if "\n" in written else written
