"""The lines around a failure whose cause is open, for a terminal."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.report import wording
from pcmklog.report.postmortem.types import Entry
from pcmklog.report.quotations import format_message
from pcmklog.report.text.blocks import Line, StyledText
from pcmklog.report.text.paragraphs import INDENT, ParagraphWriter

HEADING = "Lines of that time (quoted; they may be unrelated)"
MAX_CHARS = 240  # of one line; `pcmklog show` has the rest
TIME_WIDTH, MIN_WIDTH_FOR_COLUMNS = 9, 40


def write_key_lines(out: ParagraphWriter, entries: Sequence[Entry]) -> list[Line]:
    """Return each entry behind its time, and before its place.  One of another day than the last has its date."""
    lines = out.wrap(HEADING, StyledText(INDENT), style="head")
    indent = INDENT + " " * TIME_WIDTH if out.width >= MIN_WIDTH_FOR_COLUMNS else INDENT
    last = wording.parse_display_time(entries[-1]["at"])
    for entry in entries:
        at = wording.parse_display_time(entry["at"])
        words = [f"on {at:%Y-%m-%d}:"] if at and last and at.date() != last.date() else []
        is_quoted = entry.get("needs_proof") or not entry["text"]
        quote = format_message(entry["lines"][0]["text"]) if is_quoted else ""
        words.append(wording.shorten(f"{entry['text']} {quote}".strip(), MAX_CHARS))
        for line in entry["lines"]:
            place, node = out.cite(line), line["node"] or ""
            words.append(f"({place})" if node in place else f"({node}, {place})")
        time = f"{at:%H:%M:%S}" if at else "-"
        lines += out.wrap(" ".join(words), StyledText(f"{INDENT}{time:<{TIME_WIDTH}}", "quiet"), indent=indent)
    return lines
