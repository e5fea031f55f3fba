"""The short list of outages for a customer, `--format outages`."""

from pcmklog.report.data.types import Report
from pcmklog.report.document.postmortem import build_outage_list
from pcmklog.report.markdown.document import render_document


def render(report: Report) -> str:
    """Render the totals, the final state and the table of outages as Markdown."""
    return render_document(build_outage_list(report))
