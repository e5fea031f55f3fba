"""Open the evidence with a brief summary, and remove from the lists what that summary already quotes."""

from collections.abc import Iterable, Iterator, Sequence

from pcmklog.query.evidence.text import LISTS
from pcmklog.query.evidence.types import EvidenceLists, UnrankedRow
from pcmklog.query.show.types import BundleFile
from pcmklog.report import facts
from pcmklog.report.blocks.model import Block, Document, Items, Listing, Paragraph, Section, spell_plainly
from pcmklog.report.blocks.quotations import condense_line
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.paths import list_short_paths
from pcmklog.report.data.postmortem.types import LeadRow
from pcmklog.report.data.types import Report
from pcmklog.report.document.brief import build_brief
from pcmklog.report.parts.account import list_accounts
from pcmklog.report.parts.actions import HEADING as ACTIONS
from pcmklog.report.text.document import render_document

UNWRAPPED = 100_000  # cells of a line, because wrapping only adds indentation
SHARE_WITH_CAUSE, SHARE_WITHOUT_CAUSE = 0.7, 0.6  # of the text; the lists matter more if the cause is unknown
ROUNDED_TO = 1_000  # bytes


def add_brief_summary(found: EvidenceLists, report: Report, size: int, files: Sequence[BundleFile]) -> EvidenceLists:
    """Return the evidence with a summary that leaves room for the lists in `size` bytes.

    A section is printed whole or not at all, so that no step appears without its warning.
    The recommended actions get their room before all other sections.
    """
    blocks = build_brief(report)
    has_cause = _has_established_cause(report)
    share = SHARE_WITH_CAUSE if has_cause else SHARE_WITHOUT_CAUSE
    room = int(size * share) - _measure(
        [block for block in blocks if not isinstance(block, Section) or block.is_inline]
    )
    actions = [block for block in blocks if isinstance(block, Section) and spell_plainly(block.heading) == ACTIONS]
    if (for_actions := _measure(actions)) <= room:  # a reader who lacks them has to call again
        room -= for_actions
    else:
        actions = []
    kept: list[Block] = []
    omitted: list[str] = []
    for block in blocks:
        if isinstance(block, Section) and not block.is_inline and block not in actions:
            if (needed := _measure([block])) > room:
                omitted.append(spell_plainly(block.heading))
                continue
            room -= needed
        kept.append(block)
    summary = _render(kept)
    if omitted:
        enough = (int(_measure(blocks) / share) // ROUNDED_TO + 1) * ROUNDED_TO
        summary += f"Omitted sections: {', '.join(omitted)}. To see them, use `--size {enough}`.\n"
    brief: EvidenceLists = {**found, "summary": summary, "has_cause": has_cause}
    quoted = set(_list_quoted_lines(kept))
    if unranked := found.get("unranked"):
        brief["unranked"] = {
            **unranked,
            "timeline": _shorten_paths(unranked["timeline"], files),
            "commands": _shorten_paths(unranked["commands"], files),
            "log": [] if has_cause else _shorten_paths(unranked["log"], files),
        }
        brief["afterwards"] = []  # the timeline and the list of commands have those that acted on the cluster
    for name in LISTS:
        rows = [row for row in found[name] if row["lines"] or row["source"] not in quoted]
        brief[name] = _condense_rows(rows, files)
    return brief


def _shorten_paths(rows: Sequence[UnrankedRow], files: Sequence[BundleFile]) -> list[UnrankedRow]:
    short = {found["path"]: found["short"] for found in list_short_paths(files, (row["file"] for row in rows))}
    return [{**row, "file": short.get(row["file"], row["file"])} for row in rows]


def _condense_rows(rows: Sequence[LeadRow], files: Sequence[BundleFile]) -> list[LeadRow]:
    """Return entries with short paths, and without the headers of the log lines below them."""
    paths = [line["file"] for row in rows for line in row["lines"]]
    paths += (row["source"].rpartition(":")[0] for row in rows if row["source"])
    short = {found["path"]: found["short"] for found in list_short_paths(files, paths)}
    condensed: list[LeadRow] = []
    for row in rows:
        path, colon, number = (row["source"] or "").rpartition(":")
        lines = [
            line | {"file": short.get(line["file"], line["file"]), "text": condense_line(line["text"])}
            for line in row["lines"]
        ]
        condensed.append({**row, "source": f"{short.get(path, path)}{colon}{number}" or None, "lines": lines})
    return condensed


def _render(blocks: Sequence[Block]) -> str:
    lines = (line for block in blocks for line in render_document(Document([], [block]), UNWRAPPED).splitlines())
    return "".join(f"{line}\n" for line in lines if line)


def _measure(blocks: Sequence[Block]) -> int:
    return len(_render(blocks).encode(errors="replace"))


def _has_established_cause(report: Report) -> bool:
    """Return whether the root cause of the most urgent incident is known."""
    return any(account.is_established for account in list_accounts(Writer(report, "engineer"))[:1])


def _list_quoted_lines(blocks: Iterable[Block]) -> Iterator[str]:
    """Yield `FILE:LINE` for each log line that a paragraph both quotes and cites."""
    for block in blocks:
        if isinstance(block, Section):
            yield from _list_quoted_lines(block.blocks)
        elif isinstance(block, Listing):
            yield from (facts.format_location(line.citation.line or {}) for line in block.lines)
        elif isinstance(block, Items):
            yield from _list_quoted_lines(part for item in block.items for part in item)
        elif isinstance(block, Paragraph):
            lines = [piece.line for piece in block.text if piece.line]
            has_quotation = any(piece.kind in ("quote", "command") for piece in block.text)
            if has_quotation and len(lines) == 1:
                yield f"{lines[0].get('file')}:{lines[0].get('line')}"
