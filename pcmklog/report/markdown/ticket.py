"""The report for a ticket, `--format md`: the longest form of `document/ticket.py` that a tracker accepts."""

from bisect import bisect_right

from pcmklog.report.data.types import Report
from pcmklog.report.document.ticket import Details, close_cut_analysis, list_analyses
from pcmklog.report.markdown.document import cut_document, render_document

LONGEST = 30_000
"""Characters: a field of Jira takes 32,767, a comment on GitHub 65,536."""


def render(report: Report) -> str:
    """Render the report as Markdown (CommonMark with tables) of at most `LONGEST` characters."""
    analysis = _fit_analysis(report, LONGEST * 2 // 3) + "\n"
    return analysis + _fit_details(Details(report), LONGEST - len(analysis))


def _fit_analysis(report: Report, room: int) -> str:
    for document in list_analyses(report):
        text = render_document(document)
        if len(text) < room:
            return text
    return cut_document(document, room, close_cut_analysis(report))


def _fit_details(details: Details, room: int) -> str:
    def render_codes(count: int) -> str:
        return render_document(details.build(count))

    count = details.findings.count_codes()
    whole = render_codes(count)
    if len(whole) <= room:
        return whole
    fitting = bisect_right(range(1, count), room, key=lambda own: len(render_codes(own)))
    return render_codes(fitting)
