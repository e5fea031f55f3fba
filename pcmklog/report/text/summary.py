"""Render the summary for a terminal."""

from pcmklog.report.data.types import Report
from pcmklog.report.document import summary
from pcmklog.report.text.document import render_document

WIDTH = 80


def render_summary(report: Report, width: int = WIDTH, *, colour: bool = False) -> str:
    """Return the summary that `pcmklog analyze` prints while it writes the reports."""
    return render_document(summary.build_summary(report), width, colour=colour)
