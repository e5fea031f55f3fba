"""Keep the sentences that restate a hidden or reworded entry of the timeline out of the customer's copy.

The downtime, the final state, the steps and the author's own texts always stay.
"""

from collections.abc import Iterable, Sequence

from pcmklog.report import facts
from pcmklog.report.blocks.model import Text, spell_plainly
from pcmklog.report.data.postmortem.types import Postmortem
from pcmklog.report.notes.restatements import EntryTraces, is_edited, trace_entry
from pcmklog.report.notes.timeline_edits import list_own_events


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
