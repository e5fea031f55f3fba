"""The marks of the findings in the chart of a whole bundle.  Their numbers are those of the report's text."""

from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.common.text_fit import shorten
from pcmklog.model import GRAVE
from pcmklog.report import facts, wording
from pcmklog.report.data import finding_order as order
from pcmklog.report.data.types import Report

MAX_TEXT = 600  # characters of a title or a log line in a tooltip
FOCUS_MARGIN, MIN_FOCUS_MARGIN_MS = 0.15, 20_000


class FindingMark(NamedTuple):
    """A finding that has a time.  Times are milliseconds since 1970, and `node` is None for the whole cluster."""

    id: str
    number: int
    node: str | None
    nodes: list[str]
    at: int
    until: int
    severity: str
    family: str
    code: str
    title: str
    where: str
    rank: int  # among the first faults, or 0
    message: str
    place: str


def list_finding_marks(report: Report) -> list[FindingMark]:
    """Return the marks of all findings that have a time, the most severe first."""
    chains = order.list_causal_chains(report)
    ranks = {str(chain.root.get("id")): chain.rank for chain in chains}
    marks = []
    for row in facts.get_rows(report, "findings"):
        key, at = str(row.get("id")), wording.parse_epoch_ms(row.get("at"))
        if at is None:
            continue
        code, proof = _shorten(row.get("code")), facts.get_first_evidence(row)
        marks.append(
            FindingMark(
                id=key,
                number=order.read_finding_number(row),
                node=str(row["node"]) if row.get("node") else None,
                nodes=[*map(str, row.get("nodes") or ())],
                at=at,
                until=wording.parse_epoch_ms(row.get("until")) or at,
                severity=facts.get_severity(row),
                family=code.rstrip("0123456789") or "?",
                code=code,
                title=_shorten(row.get("title")),
                where=wording.flatten_text(facts.format_finding_nodes(row)),
                rank=ranks.get(key, 0),
                message=_shorten(proof.get("text")) if proof else "",
                place=wording.escape_controls(facts.format_location(proof)) if proof else "",
            )
        )
    return sorted(marks, key=lambda mark: (facts.rank_severity(mark.severity), mark.number))


def find_focus_range(marks: Sequence[FindingMark]) -> tuple[int, int] | None:
    """Return a time range around the error and critical findings, or else around all findings."""
    times = [mark.at for mark in marks if mark.severity in GRAVE] or [mark.at for mark in marks]
    if not times:
        return None
    margin = max(round((max(times) - min(times)) * FOCUS_MARGIN), MIN_FOCUS_MARGIN_MS)
    return min(times) - 2 * margin, max(times) + margin


def _shorten(text: object) -> str:
    return shorten(wording.flatten_text(str(text or "")), MAX_TEXT)
