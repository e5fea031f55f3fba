"""The verdict: what happened and what it did to the services, what began it, what to do next, and what is not known."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from pcmklog.incidents.claims import AnyClaim
from pcmklog.incidents.claims.observed import Found
from pcmklog.incidents.grouping import list_root_causes
from pcmklog.incidents.headline import Headline, write_headline
from pcmklog.incidents.impact import describe_effect, get_impact, get_time_of_effect
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.outage_sentences import describe_outages
from pcmklog.incidents.sentences import describe_claim, describe_returns, state_claim
from pcmklog.model import UNREAD_CIB, Finding
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.next_step import find_first_safe_step, join_steps
from pcmklog.rules.advice.plan import Action, Stage, plan_actions
from pcmklog.rules.engine import causes
from pcmklog.words import day, full_stop, join_first, listing

Section = Mapping[str, Any]
UNKNOWN_END = FinalState()
MAX_EFFECTS = 4  # consequences that are named; the rest is counted
MAX_OTHER_INCIDENTS = 2
MAX_UNKNOWNS = 4
MAX_CASES = 2  # of one open question that are named


@dataclass(frozen=True)
class Verdict:
    """What happened, the ids of the root causes (the most likely first), what to do next, and what is not known."""

    sentences: tuple[str, ...]
    root_causes: tuple[str, ...]
    next_step: str
    unknown: tuple[str, ...]

    @property
    def summary(self) -> str:
        """All of it as one paragraph."""
        parts = [*self.sentences]
        if self.next_step:
            parts.append(f"Next: {' '.join(self.next_step.split())}")
        if self.unknown:
            parts.append(f"Not known: {join_first(self.unknown, MAX_UNKNOWNS, '; ')}.")
        return " ".join(parts)


def write_verdict(
    findings: Sequence[Finding], reports: Sequence[IncidentReport], sections: Section, state: FinalState = UNKNOWN_END
) -> Verdict:
    """Return the verdict on the faults of a cluster; `sections` has `questions` and `unread`.

    Without a fault it has no sentences: what that means is decided in `report/data/result.py`.
    """
    roots = list_root_causes(findings, [report.incident for report in reports])
    if reports:
        title, step = write_headline(reports[0]), reports[0].next_step
        words = [date_headline(reports[0], title), *narrate_incident(reports[0], title)]
        words += _name_other_incidents(reports[1:])
    else:
        words = [f"{_format_date(root)}{full_stop(root.title)}" for root in roots[:1]]
        firsts = ((root, find_first_safe_step(root.steps)) for root in roots)
        plans = (plan_actions([Action(first, (root.node,), fault=root)], state) for root, first in firsts if first)
        step = next((join_steps(plan.select(*Stage)) for plan in plans if plan.actions), None)
    unknown = tuple(_list_unknown(findings, sections))
    return Verdict(tuple(words), tuple(root.id for root in roots), step.text if step else "", unknown)


def date_headline(report: IncidentReport, title: Headline) -> str:
    """Return a headline behind its date."""
    return f"{_format_date(report.headline.finding)}{title.text}"


def narrate_incident(report: IncidentReport, title: Headline, *, with_effects: bool = True) -> list[str]:
    """Return what follows a headline: what was down, trigger and cause, what else happened, and who came back."""
    with report.bind_day():
        return [*_list_sentences(report, title, with_effects=with_effects)]


def _list_sentences(report: IncidentReport, title: Headline, *, with_effects: bool) -> Iterator[str]:
    headline = report.headline
    yield from describe_outages(report.outages)
    if headline not in title.events:
        yield describe_claim(headline)
    yield from filter(None, map(describe_claim, report.takeovers))
    causes_, nearby = ([claim for claim in part if claim.role == "cause"] for part in (report.cause, report.nearby))
    nearby += (claim for claim in causes_ if _is_unlinked(claim))
    if report.first_triggers:
        yield " ".join(["Trigger:", *map(state_claim, report.first_triggers)])
    for grade in ("failure", "cause"):
        if linked := [claim for claim in report.select_graded(grade) if claim in causes_ and not _is_unlinked(claim)]:
            yield " ".join([f"{grade.capitalize()}:", *map(state_claim, linked)])
    if report.exposures:
        yield " ".join(["Exposed by:", *map(state_claim, report.exposures)])
    if nearby:
        yield " ".join(["Around the same time:", *map(state_claim, nearby)])
    named = {finding.id for finding in (report.root, headline.finding, *headline.also_on)}
    if with_effects:
        yield from _describe_effects([finding for finding in report.findings if finding.id not in named])
    yield from describe_returns(report.returns)


def _is_unlinked(claim: AnyClaim) -> bool:
    return isinstance(claim, Found) and claim.basis == "same time"


def _format_date(finding: Finding) -> str:
    """The date, for titles have the time of day only."""
    return f"{day(finding.at)}: " if finding.at is not None else ""


def _describe_effects(below: Sequence[Finding]) -> Iterator[str]:
    """One phrase for each code: those that matter most for the service, in order of time; the rest is counted."""
    by_code: dict[str, list[Finding]] = {}
    for finding in below:
        if finding.severity != "info":
            by_code.setdefault(finding.code, []).append(finding)
    ranked = sorted(by_code, key=lambda code: get_impact(code).rank)
    named = sorted(
        ranked[:MAX_EFFECTS],
        key=lambda code: (get_time_of_effect(by_code[code][0]) is None, get_time_of_effect(by_code[code][0])),
    )
    said = [describe_effect(by_code[code]) for code in named]
    left = sum(len(by_code[code]) for code in ranked[MAX_EFFECTS:])
    said += [f"{left} more {'finding' if left == 1 else 'findings'}"] if left else []
    if said:
        yield f"This also happened: {listing(said)}."


def _name_other_incidents(reports: Sequence[IncidentReport]) -> Iterator[str]:
    """The other incidents that were grave, in a phrase each."""
    others = [report.headline.finding for report in reports if report.incident.severity in ("critical", "error")]
    if others:
        yield f"Separately: {join_first([*map(_get_lead, others)], MAX_OTHER_INCIDENTS, '; ')}."


def _get_lead(finding: Finding) -> str:
    """The title without its detail and its full stop."""
    return (finding.lead or finding.title).removesuffix(".")


def _list_unknown(findings: Sequence[Finding], sections: Section) -> Iterator[str]:
    """What the bundle lacks for a whole account."""
    for finding in findings:
        if causes.is_about_bundle(finding):
            yield _get_lead(finding)
    for note in sections.get("unread") or ():
        if note["code"] == UNREAD_CIB:
            yield f"what the CIB in {note['path']} says, because it could not be read"
    cases: dict[str, list[str]] = {}
    for case in sections.get("questions") or ():
        # An answer with lines is known as far as the logs go: that they end before the recovery is no open question.
        open_ = (row for row in case["answers"] if row["verdict"] == "unknown" and not row.get("evidence"))
        lacking = [row["indirect"] for row in open_]
        if lacking:
            cases.setdefault(listing(lacking), []).append(case["title"])
    for asked, titles in cases.items():
        yield f"{asked} ({join_first(titles, MAX_CASES, '; ')})"
