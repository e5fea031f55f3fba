"""Arrange the report for a ticket: the post-mortem for an engineer, and then the details.

A ticket has a size limit, so both documents can be built in shorter forms.
"""

from collections.abc import Iterator

from pcmklog.common.text_fit import shorten
from pcmklog.report.blocks.model import Block, Document, make_paragraphs, plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.types import PasteLine
from pcmklog.report.data.types import Report
from pcmklog.report.document.postmortem import build_postmortem
from pcmklog.report.narrative import headings
from pcmklog.report.parts import details, guidance, nodes
from pcmklog.report.parts.findings import LINE_LENGTH, FindingList

DETAILED = (10, 3, 1, 0)  # the numbers of incidents with a section of their own


def list_analyses(report: Report) -> Iterator[Document]:
    """Yield shorter and shorter forms of the post-mortem.  The details of the less urgent incidents go first."""
    counts = DETAILED if report["postmortem"]["overview"] else DETAILED[:1]
    for count in counts:
        yield build_postmortem(report, "engineer", count)
    if "paste" in report["postmortem"]:
        yield build_postmortem(_shorten_excerpt(report), "engineer", counts[-1])


def _shorten_excerpt(report: Report) -> Report:
    """Return a report in which only the key line of an excerpt has its full length."""

    def shorten_row(row: PasteLine) -> PasteLine:
        line = {**row["evidence"], "text": shorten(row["evidence"]["text"] or "", LINE_LENGTH)}
        return row if row["is_gravest"] else {**row, "evidence": line}

    postmortem = report["postmortem"]
    paste = postmortem["paste"].copy()
    paste["quoted"] = [*map(shorten_row, paste["quoted"])]
    shortened = postmortem.copy()
    shortened["paste"] = paste
    return {**report, "postmortem": shortened}


def close_cut_analysis(report: Report) -> list[Block]:
    """Return the end of a post-mortem whose shortest form had to be cut."""
    return guidance.write_hint(Writer(report, "engineer"), guidance.REST_OF_ANALYSIS)


class Details:
    """The second half of a ticket, of which only the list of findings can be shortened."""

    def __init__(self, report: Report) -> None:
        writer = Writer(report, "engineer")
        self.findings = FindingList(writer)
        self._opening = [
            *details.write_bundle_facts(report),
            *nodes.write_cluster_table(report),
            *nodes.write_node_table(report),
            *make_paragraphs(nodes.describe_node_clocks(report)),
        ]
        self._closing = [
            *details.write_status(report),
            *details.write_cluster_actions(report),
            *details.write_failed_sequences(report),
            *details.write_unrecognised_errors(report),
            *details.write_skipped(report),
            *guidance.write_hint(writer, guidance.REST_OF_DETAILS),
        ]

    def build(self, max_codes: int) -> Document:
        """Return the details with the findings of at most `max_codes` codes."""
        findings = self.findings.write_sections(max_codes)
        return Document(plain(headings.DETAILS), [*self._opening, *findings, *self._closing])
