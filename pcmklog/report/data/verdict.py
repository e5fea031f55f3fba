"""Write the report's key `verdict`: what happened, what to do next, and what is not known.

`write_verdict` drafts it from the findings.  Once the rest of the report exists, `complete_verdict` adds the sentences
about the first incident or, if there is no incident, the overall result and the facts that support it.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from pcmklog.incidents.grouping.incidents import list_root_causes
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import GRAVE, UNREAD_CIB, Finding, Section
from pcmklog.report import facts, wording
from pcmklog.report.data.result import Result, list_leading_traps
from pcmklog.report.facts import Row
from pcmklog.rules.advice.final_state import FinalState
from pcmklog.rules.advice.next_step import find_first_safe_step, join_steps
from pcmklog.rules.advice.plan import Action, Stage, plan_actions
from pcmklog.rules.engine import causes
from pcmklog.words import day, full_stop, join_first, list_first, listing

MAX_SERVICES, MAX_REMARKS, MAX_OTHER_INCIDENTS = 4, 2, 2
UNKNOWN_END = FinalState()
MAX_UNKNOWNS = 4
MAX_CASES = 2  # of one open question that are named


def complete_verdict(verdict: Verdict, report: Row, result: Result, work: Sequence[Row] = ()) -> Verdict:
    """Add what could not be read, and the first incident.  Without one, add the result and the work that is left."""
    sentences, step = verdict.sentences, verdict.next_step
    if incidents := facts.get_rows(report, "incidents"):
        sentences = (incidents[0]["title"], *incidents[0]["sentences"], *_name_other_incidents(incidents[1:]))
    else:
        sentences = (f"{result.text}.", *(sentences or _list_particulars(report, result)))
        step = next((action for entry in work for action in entry["actions"]), step)
    if unread := facts.describe_incompleteness(report):
        sentences = (unread, *sentences)
    return replace(verdict, sentences=sentences, next_step=step)


def _name_other_incidents(incidents: Sequence[Row]) -> Iterator[str]:
    """Yield the titles of the next severe incidents, and count the rest."""
    titles = [row["sentence"] for row in incidents if row["severity"] in GRAVE]
    yield from (f"A separate incident: {title}" for title in titles[:MAX_OTHER_INCIDENTS])
    if rest := titles[MAX_OTHER_INCIDENTS:]:
        yield f"The report has {wording.format_count(len(rest), 'further severe incident')}."


def _list_particulars(report: Row, result: Result) -> Iterator[str]:
    """Yield the facts that support the result of a report without a fault."""
    if left := facts.get_section(report, "present").get("left_down"):
        yield f"{list_first(left, MAX_SERVICES)} stopped, and no later start is seen."
    for line in facts.get_rows(report, "open_lines")[:1]:
        where = f" on {listing(line['nodes'])}" if line["nodes"] else ""
        when = f" at {at:%H:%M:%S}" if (at := wording.parse_display_time(line["at"])) else ""
        yield f"{line['daemon']}{where}{when}: {full_stop(line['text'])}"
    if list_leading_traps(report):
        yield f"Configuration: {report['checks']['summary']}."
    if facts.has_no_logs(report):  # the input is only the output of a command
        yield from (row["title"] for row in facts.get_rows(report, "findings")[:MAX_REMARKS])
    found = [row["status"] for row in facts.get_rows(report, "invariants")]
    if "holds" in found and result.mood == "healthy" and not facts.is_excerpt(report):
        checks = f"{found.count('holds')} of {len(found)} consistency checks"
        yield f"{checks} across all nodes (membership, DC, fencing, quorum, resources) were possible, and all passed."


def serialize_verdict(judged: Verdict, result: Result) -> Section:
    """Convert a verdict to its dictionary in the report."""
    return {
        "status": result.status,
        "summary": judged.summary,
        "root_causes": list(judged.root_causes),
        "sentences": list(judged.sentences),
        "next": judged.next_step or None,
        "unknown": list(judged.unknown),
    }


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
    findings: Sequence[Finding], reports: Sequence[IncidentReport], sections: Row, state: FinalState = UNKNOWN_END
) -> Verdict:
    """Return the verdict on the faults of a cluster; `sections` has `questions` and `unread`.

    It has a sentence only for a fault that is no incident.  `complete_verdict` adds all others.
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


def _list_unknown(findings: Sequence[Finding], sections: Row) -> Iterator[str]:
    """Yield what the bundle lacks, and the questions that its logs cannot answer."""
    for finding in findings:
        if causes.is_about_bundle(finding):
            yield _get_lead(finding)
    for note in sections.get("unread") or ():
        if note["code"] == UNREAD_CIB:
            yield f"what the CIB in {note['path']} says, because it could not be read"
    cases: dict[str, list[str]] = {}
    for case in sections.get("questions") or ():
        # An unknown answer with evidence is not an open question.  For example, the logs may end before the recovery.
        unanswered = (row for row in case["answers"] if row["verdict"] == "unknown" and not row.get("evidence"))
        lacking = [row["indirect"] for row in unanswered]
        if lacking:
            cases.setdefault(listing(lacking), []).append(case["title"])
    for asked, titles in cases.items():
        yield f"{asked} ({join_first(titles, MAX_CASES, '; ')})"
