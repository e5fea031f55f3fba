"""The verdict: what happened and what it did to the services, what began it, what to do next, and what is not known."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from pcmklog.incidents.grouping.incidents import list_root_causes
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import UNREAD_CIB, Finding
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.next_step import find_first_safe_step, join_steps
from pcmklog.rules.advice.plan import Action, Stage, plan_actions
from pcmklog.rules.engine import causes
from pcmklog.words import day, full_stop, join_first, listing

Section = Mapping[str, Any]
UNKNOWN_END = FinalState()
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

    It has a sentence only for a fault that is no incident.  `report/data/verdict.py` adds all others.
    """
    roots = list_root_causes(findings, [report.incident for report in reports])
    if reports:
        words, step = [], reports[0].next_step
    else:
        words = [date_sentence(root, full_stop(root.title)) for root in roots[:1]]
        firsts = ((root, find_first_safe_step(root.steps)) for root in roots)
        plans = (plan_actions([Action(first, (root.node,), fault=root)], state) for root, first in firsts if first)
        step = next((join_steps(plan.select(*Stage)) for plan in plans if plan.actions), None)
    unknown = tuple(_list_unknown(findings, sections))
    return Verdict(tuple(words), tuple(root.id for root in roots), step.text if step else "", unknown)


def date_sentence(finding: Finding, sentence: str) -> str:
    """Return a sentence behind the date of a finding, because titles have at most the time of day."""
    return sentence if finding.at is None else f"{day(finding.at)}: {sentence}"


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
