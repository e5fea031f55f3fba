"""Write the timeline of an incident, and give the statements of its post-mortem the numbers of their entries."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from pcmklog.incidents.claims.base import Claim
from pcmklog.incidents.claims.concluded import Concluded, ParameterChanged
from pcmklog.incidents.claims.observed import NoPlace, ProgramLogged
from pcmklog.incidents.grades import ACTS
from pcmklog.incidents.main_cause import name_cause
from pcmklog.incidents.sentences import capitalize_clause
from pcmklog.incidents.story.choose import Story
from pcmklog.incidents.story.entry import StoryEntry, WentDown
from pcmklog.incidents.story.wording import describe_entry
from pcmklog.report import facts
from pcmklog.report.leads import write_lead_rows
from pcmklog.report.postmortem.types import Entry, Incident, TimelineEntry
from pcmklog.report.quotations import format_quote
from pcmklog.words import NOBODY, format_iso, full_stop

SAME_EVENT_S = 1.0
RESULTS = ("good", "down", "up", "booted")  # kinds of entries that never stand for a cause


def write_timeline(story: Story) -> list[TimelineEntry]:
    """Return the entries in words, numbered from 1."""
    rows: list[TimelineEntry] = [
        {
            "number": number,
            "at": format_iso(entry.at),
            "node": None if entry.node == NOBODY else entry.node,
            "kind": entry.kind,
            "linked": entry.is_linked,
            "text": describe_entry(entry),
            "source": facts.format_location(line._asdict()) if line else None,
            "findings": [*entry.findings],
            "is_estimate": isinstance(entry.subject, WentDown) and entry.subject.is_estimate,
            "is_detail": entry.is_detail,
            "is_response": entry.is_response,
        }
        for number, (entry, line) in enumerate(zip(story.entries, story.lines, strict=True), 1)
    ]
    for place in _find_events_of_cause(story):
        rows[place]["is_detail"], rows[place]["for_customer"] = False, _describe_event(story.entries[place])
    return rows


def add_timeline(incident: Incident, story: Story) -> None:
    """Put the timeline into the post-mortem of an incident, unless it would only repeat it."""
    if story.is_redundant:
        return
    incident["timeline"], incident["timeline_left_out"] = write_timeline(story), story.left_out
    for statement in list_marked(incident):
        statement["mark"] = _find_number(statement, incident["timeline"])


def _find_events_of_cause(story: Story) -> Iterator[int]:
    """Yield the places of the details that a customer has to see: the events of the cause that no other row has."""
    linked = {place: entry for place, entry in enumerate(story.entries) if entry.is_linked and entry.at is not None}
    shown = [entry for entry in linked.values() if not entry.is_detail]
    details = [(place, entry) for claim in story.reasons for place, entry in linked.items() if entry.subject is claim]
    for place, entry in sorted(details, key=lambda pair: pair[1].kind == "fault"):
        if entry.is_detail and not entry.findings and is_new_event(entry, shown):
            shown.append(entry)
            yield place


def is_new_event(entry: StoryEntry, shown: Sequence[StoryEntry]) -> bool:
    """Return whether a conclusion or a quoted line tells of something that happened, and that is not `shown` yet."""
    at, claim = entry.at, entry.subject
    if at is None or all(at > (other.at or 0.0) + SAME_EVENT_S for other in shown):
        return False  # a state, or what was seen only afterwards
    others = [other for other in shown if other.kind not in RESULTS]
    causes = [other for other in others if other.kind == "cause"]
    if isinstance(claim, ProgramLogged):
        is_quoted = any(
            isinstance(other.subject, ProgramLogged) or claim.quote in describe_entry(other) for other in others
        )
        return not is_quoted and not any(entry.kind == "fault" or cause.proof == entry.proof for cause in causes)
    if isinstance(claim, ParameterChanged) and any(isinstance(cause.subject, ACTS) for cause in causes):
        return False
    if entry.kind in ("trigger", "exposure"):  # its effects may follow at once, and only an act stands for it
        others = [other for other in others if other.kind in (entry.kind, "left") or isinstance(other.subject, ACTS)]
    near = (other for other in others if abs(at - (other.at or 0.0)) <= SAME_EVENT_S)
    return not any(entry.node is None or other.node in (None, entry.node) for other in near)


def _describe_event(entry: StoryEntry) -> str:
    """Return an event without the reasoning, which stands under the cause."""
    claim = entry.subject
    if isinstance(claim, ProgramLogged):
        return f"{claim.program or 'A program'} logged: {format_quote(claim.quote)}"
    clause = name_cause(claim) if isinstance(claim, Claim) and claim.role == "cause" else ""
    if clause and isinstance(claim, Concluded | NoPlace):  # it may be a condition, which is older than its line
        return full_stop(f"The cause showed in the logs: {clause}")
    return full_stop(capitalize_clause(clause) if clause else describe_entry(entry))


def add_leads(incident: Incident, story: Story) -> None:
    """Put the best of what changed, differs and is new into the post-mortem of an incident."""
    incident["leads"] = {name: write_lead_rows(leads, story.lead_lines) for name, leads in story.leads.items() if leads}


def list_marked(incident: Incident) -> list[Entry]:
    """Return the statements that may be entries of the timeline, the most important first."""
    parts: Final = "trigger", "cause", "failure", "suspects", "nearby", "worse", "related"
    return [incident["title"], *(statement for part in parts for statement in incident[part])]


def _find_number(statement: Entry, timeline: Sequence[TimelineEntry]) -> int | None:
    """Return the number of the entry with the same finding, else with the same time and, if it has one, line."""
    if statement["finding"]:
        same = [entry for entry in timeline if statement["finding"] in entry["findings"]]
    elif sources := [*map(facts.format_location, statement["lines"])]:
        same = [entry for entry in timeline if entry["at"] == statement["at"] and entry["source"] in sources]
    else:
        same = [entry for entry in timeline if entry["at"] and entry["at"] == statement["at"] and entry["linked"]]
    return same[0]["number"] if same else None
