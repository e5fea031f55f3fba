"""Apply an author's changes to the timeline of an incident: added, hidden, reworded and kept entries.

Notes identify an entry by its key, which does not depend on our wording.  The key is the entry's citation, or else its
time.  If several entries share that, the second has the suffix `#2`, and so on.
"""

from collections import Counter
from collections.abc import Sequence

from pcmklog.report import facts
from pcmklog.report.data.postmortem.types import Incident
from pcmklog.report.narrative.entries import list_own_places
from pcmklog.report.narrative.types import EventLine, Place, Prose
from pcmklog.report.notes.note_types import CheckedCitation, Conclusion

QUOTATION_OPENING = "The log contains "
SUDDEN_ENDS = ("host-down", "host-silent")


def list_event_keys(events: Sequence[EventLine]) -> list[str]:
    """Return the key of each event."""
    seen: Counter[str] = Counter()
    keys = []
    for event in events:
        # A crash shares its first line with the outages, and is known by its last.
        line = [event["line"], *event["further_lines"]][-1] if event.get("kind") in SUDDEN_ENDS else event["line"]
        key = facts.format_location(line) if line else f"{event['at'][:19]}Z"
        seen[key] += 1
        keys.append(key if seen[key] == 1 else f"{key}#{seen[key]}")
    return keys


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


def edit_timeline(ours: Sequence[EventLine], conclusion: Conclusion) -> list[EventLine]:
    """Mark the entries that an author has hidden, reworded or not kept, and return the entries that the author adds."""
    pinned = list_pinned_events(conclusion["evidence"])
    if "timeline" in conclusion.get("removed_parts", ()):
        ours, pinned = [], []
    hidden, kept = set(conclusion.get("hidden_entries", ())), conclusion.get("kept_entries")
    reworded = {one["entry"]: one["text"] for one in conclusion.get("reworded_entries", ())}
    named = {*reworded, *(kept or ())}
    if kept is not None:  # the author chooses the rows, so evidence adds none
        pinned = [event for event in pinned if locate_event(event) in named]
    cited = {*map(locate_event, pinned)}
    for key, event in zip([*list_event_keys(ours), *list_event_keys(pinned)], [*ours, *pinned], strict=True):
        if key in hidden:
            event["is_hidden"] = True
        if key in reworded:
            event["noted_text"] = reworded[key]
        if key in named or not cited.isdisjoint(map(facts.format_location, list_own_places(event))):
            event.pop("is_omitted", None)
        elif kept is not None:
            event["is_omitted"] = True
    written: list[EventLine] = [
        _make_event(at, [], event.get("line")) | {"noted_text": event["text"]}
        for event in conclusion["timeline"]
        if (at := event["at"])
    ]
    places = {locate_event(event) for event in written}
    return [*written, *(event for event in pinned if locate_event(event) not in places)]


def reword_cited_entries(ours: Sequence[EventLine], conclusion: Conclusion) -> Conclusion:
    """Return a conclusion in which an entry that cites the line of one of our entries is a new wording of ours."""
    if "timeline" in conclusion.get("removed_parts", ()):
        return conclusion
    reworded = [*conclusion.get("reworded_entries", ())]
    unedited = {*list_event_keys(ours)} - {*conclusion.get("hidden_entries", ()), *(one["entry"] for one in reworded)}
    added = []
    for event in conclusion["timeline"]:
        key = facts.format_location(event["line"]) if "line" in event else ""
        if key in unedited:
            unedited.remove(key)
            reworded.append({"entry": key, "text": event["text"]})
        else:
            added.append(event)
    return conclusion | {"timeline": added, "reworded_entries": reworded} if reworded else conclusion


def locate_event(event: EventLine) -> str:
    """Return the citation of an event; nothing if it has none."""
    return facts.format_location(event["line"]) if event["line"] else ""


def select_added_events(ours: Sequence[EventLine], added: Sequence[EventLine]) -> list[EventLine]:
    """Return an author's entries without those that only quote a line which one of our entries cites."""
    cited = {facts.format_location(line) for event in ours for line in list_own_places(event)}
    return [event for event in added if not (event["text"] and locate_event(event) in cited)]
