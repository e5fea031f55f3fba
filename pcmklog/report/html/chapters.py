"""The findings of a page: by incident, those that repeat folded, and what belongs to no incident at the end."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from typing import NamedTuple

from markupsafe import Markup

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import join_texts, plain
from pcmklog.report.data import finding_order as order
from pcmklog.report.data.finding_order import CausalChain
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.html import repeats
from pcmklog.report.html.accounts import PageAccounts
from pcmklog.report.html.document import format_text
from pcmklog.report.html.repeats import FoldedChain, RepeatedFinding
from pcmklog.words import natural

MANY = 30
"""More findings than this on a page: those of one kind are folded whatever node they are of."""

WHOLE = 8
"""Findings of an incident that stand open where there are many; the others are one click away."""


class IncidentSection(NamedTuple):
    """The section of the page for one incident and its findings; `incident` is None for all other findings."""

    incident: Row | None
    number: int
    anchor: str
    chapters: tuple[FoldedChain, ...]
    findings: tuple[Row, ...]

    @property
    def worst(self) -> str:
        """The severity of the gravest finding."""
        return min((facts.get_severity(row) for row in self.findings), key=facts.rank_severity, default="info")


def group_by_incident(report: Report, told: Iterable[CausalChain]) -> list[IncidentSection]:
    """Group causal chains into one section for each incident, in report order."""
    stories = list(told)
    many = sum(len(story.entries) for story in stories) > MANY
    groups = order.map_findings_to_incidents(report)
    known = {str(row.get("id")): (number, row) for number, row in enumerate(facts.get_rows(report, "incidents"), 1)}
    found: dict[str, list[CausalChain]] = {}
    for name, some in groupby(stories, key=lambda story: groups.get(str(story.root.get("id")), "")):
        found.setdefault(name, []).extend(some)
    return [_part(known.get(name), some, many=many) for name, some in sorted(found.items(), key=lambda one: not one[0])]


def _part(known: tuple[int, Row] | None, stories: Sequence[CausalChain], *, many: bool) -> IncidentSection:
    number, incident = known or (0, None)
    rows = tuple(entry.finding for story in stories for entry in story.entries)
    anchor = f"incident-{number}" if number else "other-findings"
    return IncidentSection(incident, number, anchor, tuple(repeats.fold_repeats(stories, anywhere=many)), rows)


def format_title(document: PageAccounts, part: IncidentSection) -> Markup | str:
    """Return the heading of an incident's section."""
    if part.incident:
        return name_incident(document, part.incident)
    return "Other findings" if part.findings else ""


def name_incident(document: PageAccounts, incident: Row) -> Markup | str:
    """Return the headline of an incident, behind its date if the logs are of several days."""
    report, account = document.writer.report, document.accounts.get(incident["id"])
    has_date = not wording.find_single_date(report)
    if account is None:  # only so many incidents have a narrative
        return wording.flatten_text(facts.get_incident_title(report, incident, has_date=has_date))
    date = account.incident["date"] if has_date else ""
    return format_text(join_texts(plain(date), account.title, separator=": "))


def describe_repeats(fold: RepeatedFinding) -> str:
    """Describe how often and where a finding repeats: `7 more on pcmk-2, pcmk-3: CODE`."""
    where = sorted({facts.format_finding_nodes(each.finding) for each in fold.repeats}, key=natural)
    return f"{len(fold.repeats):,} more on {facts.join_names(where)}: {fold.entry.finding.get('code')}"


def count_findings(chapters: Iterable[FoldedChain]) -> int:
    """Count the findings in some chains, including repeats."""
    return sum(1 + len(fold.repeats) for chapter in chapters for fold in chapter.folds)


def format_codes(chapters: Iterable[FoldedChain]) -> str:
    """List the distinct rule codes of the findings in some chains."""
    named = dict.fromkeys(str(fold.entry.finding.get("code")) for chapter in chapters for fold in chapter.folds)
    return facts.join_names(named)


def split_visible_chains(part: IncidentSection, *, many: bool) -> tuple[list[FoldedChain], list[FoldedChain]]:
    """Split the chains of a section into those that are visible and those that are collapsed."""
    if not many:
        return [*part.chapters], []
    return [*_until(part.chapters, 0, WHOLE)], [*_until(part.chapters, WHOLE, len(part.findings))]


def _until(chapters: Iterable[FoldedChain], first: int, last: int) -> Iterator[FoldedChain]:
    """Give what lies between two places, counted in folds."""
    at = 0
    for chapter in chapters:
        folds = chapter.folds[max(first - at, 0) : max(last - at, 0)]
        if folds:
            yield FoldedChain(chapter.rank, folds)
        at += len(chapter.folds)
