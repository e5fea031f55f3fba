"""Fill the plain key `timeline` of an incident from the rows of its narrative, and mark its statements with them."""

from collections.abc import Sequence
from typing import Final

from pcmklog.report import facts
from pcmklog.report.data.postmortem.types import Entry, Incident, TimelineEntry
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.report.narrative.types import EventLine
from pcmklog.timeline.entry import load_kinds

PLAIN_KINDS = {
    "booted": "booted", "node-rejoined": "up", "node-joined": "up", "link-up": "up", "quorum-gained": "up",
    "software-started": "start", "daemon-respawned": "start", "host-shutdown": "left", "software-stopping": "left",
    "software-stopped": "left", "node-left": "left", "command": "command", "task": "command",
    "package-changed": "host",
}  # fmt: skip
"""The plain kinds of those entries for which neither the subject nor the milestone decides it."""
UNLINKED_KINDS = ("command", "change", "host")


def write_timeline(events: Sequence[EventLine]) -> list[TimelineEntry]:
    """Return the rows as plain text, numbered from 1."""
    return [
        {
            "number": number,
            "at": event["at"],
            "node": event["node"],
            "kind": (kind := _choose_kind(event)),
            "linked": kind not in UNLINKED_KINDS or "role" in event,
            "text": spell_prose(event["text"]),
            "source": facts.format_location(event["line"]) if event["line"] else None,
            "findings": [*event.get("findings", ())],
            "is_estimate": event["is_estimate"],
            "is_detail": event.get("is_omitted", False),
            "is_response": event.get("role") == "repair",
        }
        for number, event in enumerate(events, 1)
    ]


def count_left_out(events: Sequence[EventLine]) -> int:
    """Return how many events between the rows are not listed."""
    return sum(event.get("left_out_before", 0) for event in events)


def _choose_kind(event: EventLine) -> str:
    name = event.get("kind")
    if not name:
        return event.get("role", "fault")
    kind = load_kinds()[name]
    if kind.milestone in ("down", "up"):
        return kind.milestone
    if kind.subject == "administration":
        return event.get("role") or PLAIN_KINDS.get(name, "change")
    return "fault" if kind.is_fault else PLAIN_KINDS.get(name, "consequence")


def add_timeline(incident: Incident) -> None:
    """Add the plain timeline to an incident that has a narrative."""
    events = incident["narrative"]["timeline"]
    incident["timeline"], incident["timeline_left_out"] = write_timeline(events), count_left_out(events)
    for statement in list_marked(incident):
        statement["mark"] = _find_number(statement, incident["timeline"])


def list_marked(incident: Incident) -> list[Entry]:
    """Return the statements that may be entries of the timeline, the most important first."""
    parts: Final = "trigger", "cause", "failure", "suspects", "nearby", "worse", "related"
    return [incident["title"], *(statement for part in parts for statement in incident[part])]


def _find_number(statement: Entry, timeline: Sequence[TimelineEntry]) -> int | None:
    """Return the number of the entry with the same finding, else with the same line, else with the same time."""
    if statement["finding"]:
        same = [entry for entry in timeline if statement["finding"] in entry["findings"]]
    elif sources := [*map(facts.format_location, statement["lines"])]:
        same = [entry for entry in timeline if entry["source"] in sources]
    else:
        same = [entry for entry in timeline if entry["at"] == statement["at"] and entry["linked"]]
    return same[0]["number"] if same else None
