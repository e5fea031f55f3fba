"""The post-mortem for the customer, `--format postmortem`."""

from __future__ import annotations

from pcmklog.report.document.postmortem import build_postmortem
from pcmklog.report.facts import Report
from pcmklog.report.markdown.document import render_document


def render(report: Report) -> str:
    """Render the post-mortem as Markdown; logs without an incident get a review."""
    return render_document(build_postmortem(report))
