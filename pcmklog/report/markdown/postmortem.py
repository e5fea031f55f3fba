"""The post-mortem for the customer, `--format postmortem`."""

import os
from itertools import takewhile
from urllib.parse import quote

from pcmklog.report.blocks.model import Block, Section, spell_plainly
from pcmklog.report.data.types import Report
from pcmklog.report.document.postmortem import build_postmortem
from pcmklog.report.editing.edits import build_edited_postmortem, get_edits
from pcmklog.report.markdown.document import list_blocks, render_document
from pcmklog.report.markdown.markup import escape_markdown
from pcmklog.report.narrative import headings


def render(report: Report, image: str | None = None) -> str:
    """Render the post-mortem as Markdown; logs without an incident get a review.

    `image` is the name of a file with the report's main picture.  If that is a chart, it follows the short answer.
    """
    if get_edits(report):  # the image would show what the author has removed
        return render_document(build_edited_postmortem(report))
    document = build_postmortem(report)
    link = _link_chart(report, image) if image else None
    if link is None:
        return render_document(document)
    blocks = list_blocks(document)
    opening = [*takewhile(_is_of_opening, document.blocks)]
    blocks.insert(len(list_blocks(document._replace(blocks=opening))), link)
    return "\n\n".join(blocks) + "\n"


def _is_of_opening(block: Block) -> bool:
    return not isinstance(block, Section) or block.is_inline or spell_plainly(block.heading) == headings.SUMMARY


def _link_chart(report: Report, image: str) -> str | None:
    from pcmklog.report.picture.chart import find_charted_incident  # noqa: PLC0415 - only with an image

    if account := find_charted_incident(report):
        return f"![Chart: {escape_markdown(spell_plainly(account.title))}]({quote(os.fsencode(image))})"
    return None
