"""The summary for a terminal."""

from pcmklog.report.document.full_text import build_summary
from pcmklog.report.facts import Report
from pcmklog.report.text.document import render_document

WIDTH = 80


def render(report: Report, colour: bool = False, width: int = WIDTH, *, details: bool = False) -> str:  # noqa: FBT001, FBT002 - the views' common face
    """Return the summary in lines of `width` cells, except for long commands; ANSI sequences only with `colour`.

    `details` is for readers without the HTML report: they also get related events and what was not covered.
    """
    return render_document(build_summary(report, details=details), width, colour=colour)
