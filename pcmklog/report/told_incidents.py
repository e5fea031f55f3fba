"""The incidents as a summary tells them: one line each, and those alike as one where there are too many."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace

from pcmklog.model import SEVERITIES
from pcmklog.report import facts, order, wording
from pcmklog.report.diagnoses import DiagnosisRow, find_fix, list_rows
from pcmklog.report.facts import Report, Row


@dataclass(frozen=True)
class Told:
    """An incident, or several that are alike: their numbers, and what the first of them was."""

    numbers: tuple[int, ...]
    severity: str
    code: str
    title: str
    local: str = ""  # the local time of the nodes, where another one is shown
    impact: tuple[str, ...] = ()
    findings: frozenset[str] = frozenset()
    headline: str = ""  # the finding that the title is from
    diagnosis: tuple[DiagnosisRow, ...] = ()
    fix: str = ""

    @property
    def label(self) -> str:
        """The numbers as people write them: `3`, `3-5, 9`."""
        parts: list[list[int]] = []
        for number in self.numbers:
            if parts and parts[-1][-1] == number - 1:
                parts[-1] = [parts[-1][0], number]
            else:
                parts.append([number])
        return ", ".join("-".join(map(str, part)) for part in parts)


def has_incidents(report: Report) -> bool:
    """Whether the findings are parted into incidents; remarks alone make none."""
    findings = facts.rows(report, "findings")
    return bool(facts.rows(report, "incidents")) or all(facts.severity(finding) == "info" for finding in findings)


def told_incidents(report: Report, most: int) -> list[Told]:
    """All incidents in the order of their numbers; with more than `most`, those of one sort together."""
    by_id = {str(finding.get("id")): finding for finding in facts.rows(report, "findings")}
    rows = facts.rows(report, "incidents")
    if has_incidents(report):
        told = [_told(report, number, row, by_id) for number, row in enumerate(rows, 1)]
    else:
        told = [_story(number, story) for number, story in enumerate(order.stories(report), 1)]
    if len(told) > most:
        told = _together(told, lambda one: one.severity != "critical")
    return _together(told, lambda _: True) if len(told) > most else told


def remarks(report: Report) -> list[Row]:
    """The findings that belong to no incident: remarks about configuration, versions, clocks and logs."""
    told = {name for row in facts.rows(report, "incidents") for name in row.get("findings") or ()}
    return [
        entry.finding
        for story in order.stories(report)
        for entry in story.entries
        if entry.finding.get("id") not in told
    ]


def _together(told: Sequence[Told], chosen: Callable[[Told], bool]) -> list[Told]:
    """Those that are chosen and have one severity and code as one, in the place of the first."""
    found: dict[object, Told] = {}
    for one in told:
        key = (one.severity, one.code) if chosen(one) else one.numbers
        first = found.get(key)
        found[key] = replace(first, numbers=(*first.numbers, *one.numbers)) if first else one
    return [_several(one) for one in found.values()]


def _several(one: Told) -> Told:
    times = len(one.numbers)
    return one if times == 1 or "×" in one.title[:20] else replace(one, title=f"{one.code} {times:,}×: {one.title}")  # noqa: RUF001 - meant


def _told(report: Report, number: int, row: Row, by_id: dict[str, Row]) -> Told:
    headline = by_id.get(str(row.get("headline"))) or {}
    return Told(
        (number,),
        str(row.get("severity") or "info"),
        str(headline.get("code") or ""),
        wording.dated(report, row.get("title") or headline.get("title")),
        wording.other_clock(headline.get("at"), headline.get("local")),
        tuple(map(str, row.get("brief") or row.get("sentences") or ())),
        frozenset(map(str, row.get("findings") or ())),
        str(row.get("headline")),
        tuple(list_rows(row)),
        find_fix(row),
    )


def _story(number: int, story: order.Story) -> Told:
    """Findings of a report without incidents: a root cause with all that followed."""
    return Told(
        (number,),
        _worst(entry.finding for entry in story.entries),
        str(story.root.get("code") or ""),
        str(story.root.get("title") or ""),
        findings=frozenset(str(entry.finding.get("id")) for entry in story.entries),
        headline=str(story.root.get("id")),
    )


def _worst(findings: Iterable[Row]) -> str:
    known: Sequence[str] = [*SEVERITIES]
    return max((facts.severity(finding) for finding in findings), key=known.index)
