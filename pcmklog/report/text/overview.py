"""The incidents of a report for a terminal: a phrase each, in order of time."""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.report import facts, wording
from pcmklog.report.postmortem.tables import select_urgent
from pcmklog.report.postmortem.types import OverviewRow
from pcmklog.report.text.blocks import Line, StyledText
from pcmklog.report.text.paragraphs import INDENT, ParagraphWriter

MAX_ROWS = 25
MAX_CAUSE = 160  # characters; a longer one is left to its incident


def write_overview(out: ParagraphWriter) -> Iterator[Line]:
    """Yield the most urgent rows with their id, time, harm and cause.  Repeats have the id and time of the first."""
    if not (rows := select_urgent(out.report["postmortem"]["overview"], MAX_ROWS)):
        return
    count = len(facts.get_rows(out.report, "incidents"))
    yield from ((), *out.wrap(f"{count} incidents in chronological order; --incident ID shows one", style="head"))
    form = "%H:%M:%S" if wording.find_single_date(out.report) else "%m-%d %H:%M"
    times = [at.strftime(form) if (at := wording.parse_display_time(row["at"])) else "" for row in rows]
    of_id, of_time = max(len(row["ids"][0]) for row in rows), max(map(len, times))
    margin = of_id + of_time + 2
    indent = " " * margin if margin <= out.width // 3 else INDENT
    for row, time in zip(rows, times, strict=True):
        start = StyledText(row["ids"][0].ljust(of_id), row["severity"]), StyledText(f" {time:<{of_time}} ")
        harm, cause = _describe_harm(row), _describe_cause(row)
        lines = out.wrap(f"{harm}: {cause}" if cause else harm, *start, indent=indent)
        if cause and len(lines) > 1:  # where that costs no line, the cause begins one
            apart = [*out.wrap(f"{harm}:", *start, indent=indent), *out.wrap(cause, StyledText(indent), indent=indent)]
            lines = min(apart, lines, key=len)
        yield from lines
    if rest := count - sum(len(row["ids"]) for row in rows):
        yield from out.wrap(f"and {rest:,} more; choose with --around TIME or --service NAME", style="quiet")


def _describe_harm(row: OverviewRow) -> str:
    harm = row.get("brief", row["what"])
    return f"[{row['cluster']}] {harm}" if row["cluster"] else harm


def _describe_cause(row: OverviewRow) -> str:
    cause = row.get("brief_cause", row["cause"])
    if cause == row.get("harm"):
        return ""
    return cause if len(cause) <= MAX_CAUSE else f"--incident {row['ids'][0]} shows the cause"
