"""Open the evidence with a brief summary, and remove from the lists what that summary already quotes."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.query.evidence.text import LISTS
from pcmklog.query.evidence.types import EvidenceLists
from pcmklog.report.document.actions import HEADING as ACTIONS
from pcmklog.report.document.brief import build_brief, has_established_cause, list_quoted_lines
from pcmklog.report.document.model import Block, Document, Section, spell_plainly
from pcmklog.report.facts import Report
from pcmklog.report.text.document import render_document

UNWRAPPED = 100_000  # cells of a line, because wrapping only adds indentation
SHARE_WITH_CAUSE, SHARE_WITHOUT_CAUSE = 0.7, 0.6  # of the text; the lists matter more if the cause is unknown
ROUNDED_TO = 1_000  # bytes


def add_brief_summary(found: EvidenceLists, report: Report, size: int) -> EvidenceLists:
    """Return the evidence with a summary that leaves room for the lists in `size` bytes.

    A section is printed whole or not at all, so that no step appears without its warning.
    The recommended actions get their room before all other sections.
    """
    blocks = build_brief(report)
    share = SHARE_WITH_CAUSE if has_established_cause(report) else SHARE_WITHOUT_CAUSE
    room = int(size * share) - _measure([block for block in blocks if not isinstance(block, Section)])
    actions = [block for block in blocks if isinstance(block, Section) and spell_plainly(block.heading) == ACTIONS]
    if (for_actions := _measure(actions)) <= room:  # a reader who lacks them has to call again
        room -= for_actions
    else:
        actions = []
    kept: list[Block] = []
    omitted: list[str] = []
    for block in blocks:
        if isinstance(block, Section) and block not in actions:
            if (needed := _measure([block])) > room:
                omitted.append(spell_plainly(block.heading))
                continue
            room -= needed
        kept.append(block)
    summary = _render(kept)
    if omitted:
        enough = (int(_measure(blocks) / share) // ROUNDED_TO + 1) * ROUNDED_TO
        summary += f"Omitted sections: {', '.join(omitted)}. To see them, use `--size {enough}`.\n"
    brief: EvidenceLists = {**found, "summary": summary}
    quoted = set(list_quoted_lines(kept))
    for name in LISTS:
        brief[name] = [row for row in found[name] if row["lines"] or row["source"] not in quoted]
    return brief


def _render(blocks: Sequence[Block]) -> str:
    lines = (line for block in blocks for line in render_document(Document([], [block]), UNWRAPPED).splitlines())
    return "".join(f"{line}\n" for line in lines if line)


def _measure(blocks: Sequence[Block]) -> int:
    return len(_render(blocks).encode(errors="replace"))
