"""Write the timeline of an incident, and give the statements of its post-mortem the numbers of their entries."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from pcmklog.incidents.story.choose import Story
from pcmklog.incidents.story.entry import WentDown
from pcmklog.incidents.story.wording import describe_entry
from pcmklog.report import facts
from pcmklog.report.leads import write_lead_rows
from pcmklog.report.postmortem.types import Entry, Incident, TimelineEntry
from pcmklog.words import NOBODY, format_iso


def write_timeline(story: Story) -> list[TimelineEntry]:
    """Return the entries in words, numbered from 1."""
    return [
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


def add_timeline(incident: Incident, story: Story) -> None:
    """Put the timeline into the post-mortem of an incident, unless it would only repeat it."""
    if story.is_redundant:
        return
    incident["timeline"], incident["timeline_left_out"] = write_timeline(story), story.left_out
    for statement in list_marked(incident):
        statement["mark"] = _find_number(statement, incident["timeline"])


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
