"""Apply an author's changes to the timeline of an incident: added, hidden, reworded and kept entries.

Notes identify an entry by its key, which does not depend on our wording.  The key is the entry's citation, or else its
time.  If several entries share that, the second has the suffix `#2`, and so on.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from pcmklog.report import facts
from pcmklog.report.data.postmortem.timeline import list_marked
from pcmklog.report.data.postmortem.types import NOTES, Incident, TimelineEntry
from pcmklog.report.narrative.entries import list_own_places, spell_prose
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


# ---------------------------------------------------------------------- the plain key `timeline`
# Bring the plain key `timeline` of an incident into line with an author's edits.


def merge_plain_timeline(incident: Incident, conclusion: Conclusion) -> None:
    """Apply the edits to the plain key `timeline`, drop a cause that is rejected, and number all rows anew."""
    is_removed = "timeline" in conclusion.get("removed_parts", ())
    rows = [] if is_removed else [*_edit_plain_rows(incident)]
    if conclusion["rejected"] or (conclusion["cause"] and not conclusion["is_established"]):
        rows = [row for row in rows if row["kind"] not in ("cause", "repair") or row["findings"]]
        rows = [row | {"kind": "fault"} if row["kind"] == "cause" else row for row in rows]
    for new in _list_added_rows(incident["noted_events"]):
        same = next((row for row in rows if new["kind"] == "cited" and row["source"] == new["source"]), None)
        if same is None:
            rows.append(new)
        elif not same["linked"]:
            same["kind"], same["linked"] = new["kind"], True
    _renumber_rows(incident, sorted(rows, key=lambda row: row["at"] or ""))


def _edit_plain_rows(incident: Incident) -> Iterator[TimelineEntry]:
    for row, event in zip(incident["timeline"], list_own_events(incident), strict=False):
        if not event.get("is_hidden"):
            edited = row | {"is_detail": event.get("is_omitted", False)}
            yield edited | {"text": event["noted_text"], "kind": "noted"} if "noted_text" in event else edited


def _list_added_rows(events: Sequence[EventLine]) -> Iterator[TimelineEntry]:
    for event in (event for event in events if not event.get("is_hidden")):
        yield {
            "number": 0, "at": event["at"], "node": event["node"], "kind": "cited" if event["text"] else "noted",
            "linked": True, "text": event.get("noted_text") or spell_prose(event["text"]),
            "source": locate_event(event) or None, "findings": [],
        }  # fmt: skip


def _renumber_rows(incident: Incident, rows: Sequence[TimelineEntry]) -> None:
    numbers = {row["number"]: number for number, row in enumerate(rows, 1) if row["number"]}
    incident["timeline"] = [row | {"number": number} for number, row in enumerate(rows, 1)]
    places = {row["source"]: row["number"] for row in incident["timeline"]}
    for entry in (*list_marked(incident), *incident["evidence"]):
        is_cited = entry["basis"] == NOTES and entry["lines"]
        place = facts.format_location(entry["lines"][0]) if is_cited else ""
        entry["mark"] = places.get(place) or numbers.get(entry["mark"] or 0)
    if picture := incident["picture"]:
        kept = (mark for mark in picture["marks"] if mark["number"] in numbers)
        picture["marks"] = [mark | {"number": numbers[mark["number"]]} for mark in kept]
