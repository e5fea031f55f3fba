"""Render the short summary and the complete text report for a terminal."""

from pcmklog.report.document import full_text, summary
from pcmklog.report.facts import Report
from pcmklog.report.text.document import render_document

WIDTH = 80


def render(report: Report, colour: bool = False, width: int = WIDTH, *, details: bool = False) -> str:  # noqa: FBT001, FBT002 - the views' common face
    """Return the complete text in lines of `width` cells, except for long commands; ANSI sequences only with `colour`.

    `details` is for readers without the HTML report: they also get related events and what was not covered.
    """
    return render_document(full_text.build_full_text(report, details=details), width, colour=colour)


def render_short(report: Report, width: int = WIDTH, *, colour: bool = False) -> str:
    """Return the summary that `pcmklog analyze` prints while it writes the reports."""
    return render_document(summary.build_summary(report), width, colour=colour)
