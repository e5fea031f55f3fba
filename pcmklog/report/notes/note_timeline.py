"""Bring the plain key `timeline` of an incident into line with an author's edits."""

from collections.abc import Iterator, Sequence

from pcmklog.report import facts
from pcmklog.report.data.postmortem.timeline import list_marked
from pcmklog.report.data.postmortem.types import NOTES, Incident, TimelineEntry
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.report.narrative.types import EventLine
from pcmklog.report.notes.note_types import Conclusion
from pcmklog.report.notes.timeline_edits import list_own_events, locate_event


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
