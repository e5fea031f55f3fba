"""Apply an author's changes to the timeline of an incident: added, hidden and reworded entries.

Notes identify an entry by its key, which does not depend on our wording.  The key is the entry's citation, or else its
time.  If several entries share that, the second has the suffix `#2`, and so on.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from pcmklog.report import facts
from pcmklog.report.narrative.types import EventLine, Place, Prose
from pcmklog.report.postmortem.note_types import CheckedCitation, Conclusion
from pcmklog.report.postmortem.types import Incident

QUOTATION_OPENING = "The log contains "
SUDDEN_ENDS = ("host-down", "host-silent")


def list_event_keys(events: Sequence[EventLine]) -> list[str]:
    """Return the key of each event."""
    seen: Counter[str] = Counter()
    keys = []
    for event in events:
        line = _choose_key_line(event)
        key = facts.format_location(line) if line else f"{event['at'][:19]}Z"
        seen[key] += 1
        keys.append(key if seen[key] == 1 else f"{key}#{seen[key]}")
    return keys


def _choose_key_line(event: EventLine) -> Place | None:
    """Return the citation of an event.  A crash shares its first line with the outages, and is known by its last."""
    if event.get("kind") in SUDDEN_ENDS:
        return [event["line"], *event["further_lines"]][-1]
    return event["line"]


def list_own_events(incident: Incident) -> list[EventLine]:
    """Return the entries that pcmklog has written."""
    return incident["narrative"]["timeline"] if "narrative" in incident else []


def list_pinned_events(citations: Sequence[CheckedCitation]) -> list[EventLine]:
    """Return an entry for each line with a time that the notes cite."""
    events: dict[str, EventLine] = {}
    for citation in citations:
        if (line := citation["line"]) and (at := citation["at"]):
            text: Prose = [QUOTATION_OPENING, {"kind": "quote", "text": citation["quote"] or line["text"]}, "."]
            place = {"node": line["node"], "file": line["file"], "line": line["line"]}
            events.setdefault(facts.format_location(line), _make_event(at, text, place))
    return [*events.values()]


def _make_event(at: str, text: Prose, line: Place | None = None) -> EventLine:
    return {
        "at": at, "node": line["node"] if line else None, "text": text, "line": line,
        "is_milestone": False, "is_cause": False, "is_estimate": False, "is_noted": True,
    }  # fmt: skip


def edit_timeline(incident: Incident, conclusion: Conclusion) -> None:
    """Add the author's entries to an incident, and mark the entries that the author has hidden or reworded."""
    pinned = list_pinned_events(conclusion["evidence"])
    hidden = set(conclusion.get("hidden_entries", ()))
    reworded = {one["entry"]: one["text"] for one in conclusion.get("reworded_entries", ())}
    for events in (list_own_events(incident), pinned):
        for key, event in zip(list_event_keys(events), events, strict=True):
            if key in hidden:
                event["is_hidden"] = True
            if key in reworded:
                event["noted_text"] = reworded[key]
    incident["noted_events"] = [*_list_written_events(conclusion), *pinned]


def _list_written_events(conclusion: Conclusion) -> Iterator[EventLine]:
    for event in conclusion["timeline"]:
        if event["at"]:
            yield _make_event(event["at"], []) | {"noted_text": event["text"]}
