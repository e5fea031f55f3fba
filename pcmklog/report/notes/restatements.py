"""Find the texts and the bars of a chart that restate an edited entry of the timeline, and withdraw them.

The customer must not read elsewhere what an author has hidden or reworded in the timeline.  Where the test is in
doubt, it says yes, because a missing passage does less harm than a published one.
"""

import re
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import Text, spell_plainly
from pcmklog.report.blocks.quotations import format_message, strip_message_prefix
from pcmklog.report.chart.types import list_rows
from pcmklog.report.data.postmortem.types import Incident, Postmortem
from pcmklog.report.narrative.types import EventLine, Prose, Span
from pcmklog.report.notes.timeline_edits import list_own_events

MAX_WORDS = 8  # of a phrase, because another passage may shorten a long command or quotation
SAME_MOMENT_MS = 1000


class EntryTraces(NamedTuple):
    """What shows that a passage is about an entry: its log line, its time, or one of its phrases."""

    place: str
    at_ms: int | None
    clock: str
    phrases: Sequence[str]

    def has_phrase_in(self, text: str) -> bool:
        """Return whether a text has the words of the entry, or its command or quotation."""
        words = f" {' '.join(_split_words(text))} "
        return any(f" {phrase} " in words for phrase in self.phrases)


def trace_entry(event: EventLine) -> EntryTraces:
    """Return the traces of an entry in our own words."""
    spans = [part for part in event["text"] if not isinstance(part, str)]
    literals = [_spell([span]) for span in spans if span["kind"] in ("command", "quote") or _is_long_name(span["text"])]
    literals += [strip_message_prefix(span["text"]) for span in spans if span["kind"] == "quote" and "line" not in span]
    phrases = (" ".join(_split_words(text)[:MAX_WORDS]) for text in (_spell(event["text"]), *literals))
    return EntryTraces(
        place=facts.format_location(event["line"]) if event["line"] else "",
        at_ms=wording.parse_epoch_ms(event["at"]),
        clock=wording.format_timestamp(event["at"])[11:19],
        phrases=[*dict.fromkeys(filter(None, phrases))],
    )


def is_edited(event: EventLine) -> bool:
    """Return whether an author has hidden or reworded one of our entries."""
    return event.get("is_hidden", False) or "noted_text" in event


def withdraw_chart_labels(incident: Incident) -> None:
    """Remove the labels of the bars that restate an edited entry.  The bars themselves stay."""
    edited = [trace_entry(event) for event in list_own_events(incident) if is_edited(event)]
    if not edited or not (chart := incident.get("chart")):
        return
    for lane in chart["lanes"]:
        for bar in (bar for row in list_rows(lane["rows"]) for bar in row["bars"]):
            place = facts.format_location(bar["line"]) if bar["line"] else ""
            edges = [wording.require_epoch_ms(at) for at in (bar["began"], bar["ended"])]
            labels = [*map(_spell, bar["labels"])]
            if any(_is_shown_by_bar(one, lane["kind"], place, edges, labels) for one in edited):
                bar["labels"] = []


def _is_shown_by_bar(entry: EntryTraces, lane: str, place: str, edges_ms: Sequence[int], labels: Sequence[str]) -> bool:
    """Return whether the labels of a bar restate an entry.  The lane of a service has the impact, which stays."""
    is_at_edge = entry.at_ms is not None and any(abs(edge - entry.at_ms) < SAME_MOMENT_MS for edge in edges_ms)
    has_line = bool(place) and place == entry.place
    return (lane != "service" and has_line and is_at_edge) or any(map(entry.has_phrase_in, labels))


def _is_long_name(text: str) -> bool:
    """Return whether a span is as distinctive as a command, like the description of a changed setting."""
    return len(_split_words(text)) > MAX_WORDS


def _spell(prose: Prose) -> str:
    return "".join(part if isinstance(part, str) else _spell_span(part) for part in prose)


def _spell_span(span: Span) -> str:
    is_whole_line = span["kind"] == "quote" and "line" in span
    return format_message(span["line"]["text"]) if is_whole_line else span["text"]


def _split_words(text: str) -> list[str]:
    return re.findall(r"\w+", text.lower())


# Keep the sentences that restate a hidden or reworded entry of the timeline out of the customer's copy.
#
# The downtime, the final state, the steps and the author's own texts always stay.


def trace_edited_entries(postmortem: Postmortem) -> list[EntryTraces]:
    """Return the entries that an author has hidden or reworded in any timeline of a report."""
    events = [event for incident in postmortem["incidents"] for event in list_own_events(incident)]
    events += postmortem.get("automatic", {}).get("other_events", ())
    return [trace_entry(event) for event in events if is_edited(event)]


def restates_any(text: Text, entries: Sequence[EntryTraces]) -> bool:
    """Return whether a text has the line, the time or the words of an entry."""
    words, places = spell_plainly(text), _list_places(text)
    return any(entry.place in places or entry.clock in words or entry.has_phrase_in(words) for entry in entries)


def restates_elsewhere(text: Text, entries: Sequence[EntryTraces]) -> bool:
    """Return the same for a text about another incident, where a time or some words alone may mean another event."""
    words, places = spell_plainly(text), _list_places(text)
    return any(entry.place in places or (entry.clock in words and entry.has_phrase_in(words)) for entry in entries)


def omit_restatements(texts: Iterable[Text], entries: Sequence[EntryTraces]) -> list[Text]:
    """Return the texts that restate none of some entries."""
    return [text for text in texts if not restates_any(text, entries)]


def _list_places(text: Text) -> set[str]:
    return {facts.format_location(piece.line) for piece in text if piece.line}
