"""Render the complete text report for a terminal."""

from pcmklog.report.data.types import Report
from pcmklog.report.document.full_text import build_full_text
from pcmklog.report.text.document import render_document
from pcmklog.report.text.summary import WIDTH


def render(report: Report, colour: bool = False, width: int = WIDTH, *, details: bool = False) -> str:  # noqa: FBT001, FBT002 - the views' common face
    """Return the complete text in lines of `width` cells, except for long commands; ANSI sequences only with `colour`.

    `details` is for readers without the HTML report: they also get related events and what was not covered.
    """
    return render_document(build_full_text(report, details=details), width, colour=colour)
