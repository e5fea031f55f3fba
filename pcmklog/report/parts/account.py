"""Decide what a document says about one incident: its narrative, with the parts that an author has replaced."""

import re
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property
from typing import Any

from pcmklog.report import facts, wording
from pcmklog.report.blocks.code_blocks import extract_opening
from pcmklog.report.blocks.model import (
    Block,
    ListedLine,
    Text,
    drop_full_stop,
    end_sentence,
    join_texts,
    make_paragraphs,
    plain,
    read_text,
    spell_plainly,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.types import NOTES, Entry, Incident, NotedParts, is_concluded
from pcmklog.report.facts import Row
from pcmklog.report.narrative.prose import unmarked
from pcmklog.report.narrative.types import NOT_FOUND, EventLine, Narrative, Outcome, Prose
from pcmklog.report.notes.restatements import EntryTraces, is_edited, restates_any, restates_elsewhere, trace_entry
from pcmklog.report.notes.timeline_edits import list_event_keys, locate_event, select_added_events
from pcmklog.report.parts.events import KeyedEvent, select_shown_rows

SMALL_OUTAGE_S = 60.0  # up to which an outage is small in comparison with the other incidents
MAX_SMALL_OUTAGES = 3  # more incidents with an outage need a table
NO_DETAILS = "This report does not give the details of the cause."


class Account:
    """The texts of one incident."""

    def __init__(self, writer: Writer, incident: Incident) -> None:
        self.writer, self.incident = writer, incident
        self.is_concluded = is_concluded(incident)
        self.noted: NotedParts = incident.get("noted", {})
        self.is_overruled = "cause" in self.noted  # also if the notes on another incident reject the same cause
        rows = facts.get_rows(writer.report, "incidents")
        self.row: Row = next((row for row in rows[incident["number"] - 1 :] if row["id"] == incident["id"]), {})
        self.narrative = incident.get("narrative") or write_fallback(incident, self.row, writer.findings)

    @property
    def is_established(self) -> bool:
        """Whether the root cause is known."""
        return self.incident["grade"] == "cause" if self.is_overruled else self.narrative["is_established"]

    def is_small(self, main: Account) -> bool:
        """Return whether one line is enough next to the main incident: it is over, and was much shorter."""
        if (
            self.narrative["fenced"]
            or self.row.get("open")
            or self.incident["severity"] == "critical"
            or (self.has_notes and not self.noted.get("is_only_title"))
        ):
            return False
        if not (self.narrative["downtime"] or self.row.get("services")):
            return True
        own, other = self.narrative["longest_outage_s"], main.narrative["longest_outage_s"]
        if own is None or own > SMALL_OUTAGE_S or not self.narrative["downtime"]:
            return False
        return other is None or bool(main.narrative["fenced"]) or own * 2 <= other

    @property
    def has_notes(self) -> bool:
        """Whether an author has written about it."""
        return "attribution" in self.incident

    @cached_property
    def title(self) -> Text:
        """The title, without a full stop."""
        if noted := self.noted.get("title"):
            return drop_full_stop(read_text(noted))
        title = drop_full_stop(self.writer.resolve(self.narrative["title"]))
        if "title" in self.noted or self.is_overruled or self.is_withdrawn(title):
            return drop_full_stop(self.writer.resolve(self.narrative["event"]))
        return title

    @property
    def impact(self) -> Text:
        """The first paragraph."""
        if self.has_noted_impact:
            return read_text(extract_opening(self.noted["impact"]))
        return self.writer.resolve(self.narrative["impact"])

    @property
    def has_noted_impact(self) -> bool:
        """Whether an author's description replaces our outages."""
        return "impact" in self.noted and not self.writer.is_by_model

    @property
    def cause(self) -> list[Block]:
        """The paragraphs of the part "Cause" or "What happened"."""
        if not self.is_overruled:
            first, *others = map(self.writer.resolve, self.narrative["cause_sentences"] or [[]])
            kept = [sentence for sentence in self.omit_withdrawn(others) if not self._repeats_title(sentence)]
            if self._repeats_title(first):
                first = []
            if self.is_withdrawn(first):
                first = self.plain_cause if self.narrative["is_established"] else []
            return make_paragraphs(join_texts(first, *kept))
        if not self.is_concluded and self.writer.reader == "engineer":
            return make_paragraphs(plain(self.incident["not_established"]))
        ours = (entry for entry in self.incident["cause"] if entry.get("basis") != NOTES)  # beside a language model's
        own_finding = (block for entry in ours for block in self.writer.write_entry(entry))
        return [*self.writer.write_note(self.noted["cause"]), *own_finding]

    def _repeats_title(self, sentence: Text) -> bool:
        """Return whether a sentence on an excerpt is its title, as happens when we can only quote a line."""
        if "paste" not in self.writer.postmortem:
            return False
        return spell_plainly(sentence).rstrip(".") == spell_plainly(self.title).rstrip(".")

    @property
    def plain_cause(self) -> Text:
        """What replaces our cause if that restates an edited entry.  It restates no entry itself."""
        if not self.narrative["is_established"]:
            return plain(NOT_FOUND)
        heading = end_sentence(self.writer.resolve(self.narrative["brief"]["cause_heading"]))
        entries = [*map(trace_entry, self.narrative["timeline"])]
        return heading if heading and not restates_any(heading, entries) else plain(NO_DETAILS)

    @cached_property
    def withdrawn_entries(self) -> list[EntryTraces]:
        """The entries that an author has hidden, reworded or rejected as the cause."""
        events = self.narrative["timeline"]
        return [trace_entry(event) for event in events if is_edited(event) or (event["is_cause"] and self._drops_cause)]

    def is_withdrawn(self, text: Text) -> bool:
        """Return whether the reader is a customer, and a text of ours restates a withdrawn entry."""
        if self.writer.reader != "customer":
            return False
        return restates_any(text, self.withdrawn_entries) or restates_elsewhere(text, self.writer.edited_entries)

    def omit_withdrawn(self, texts: Iterable[Text]) -> list[Text]:
        """Return those of our texts that the reader may see."""
        return [text for text in texts if not self.is_withdrawn(text)]

    @property
    def _drops_cause(self) -> bool:
        is_rejected = any(entry.get("basis") == NOTES for entry in self.incident["ruled_out"])
        return self.is_overruled and (is_rejected or not self.is_established)

    def list_evidence_lines(self) -> list[ListedLine]:
        """Return the lines that prove our cause, unless an author has replaced or removed them."""
        if self.is_overruled or "evidence" in self.noted.get("removed_parts", ()):
            return []
        spans = (part for text in self.narrative["evidence"] for part in text if not isinstance(part, str))
        lines = (self.writer.list_line(span["line"]) for span in spans)
        return [line for line in lines if not self.is_withdrawn([line.citation, *plain(f" {line.text}")])]

    def list_citations(self) -> list[Entry]:
        """Return the citations of an author."""
        return [entry for entry in (*self.incident["cause"], *self.incident["evidence"]) if _is_citation(entry)]

    def list_nearby_faults(self) -> list[Entry]:
        """Return a first fault that is not known to have led to the incident, with its own cause."""
        entries = (entry for entry in self.incident["nearby"] if entry["text"] or entry["quote"])
        return [entry for entry in entries if not self._is_entry_withdrawn(entry)]

    def _is_entry_withdrawn(self, entry: Entry) -> bool:
        return self.is_withdrawn(self.writer.cite(plain(f"{entry['text']} {entry['quote']}"), entry["lines"]))

    def list_unless_overruled(self, sentences: Sequence[Prose]) -> list[Text]:
        """Return sentences that hold only together with our diagnosis."""
        return [] if self.is_overruled else self.omit_withdrawn(map(self.writer.resolve, sentences))

    def list_events(self) -> list[EventLine]:
        """Return the timeline with an author's changes, and without a cause that the author has rejected."""
        return [apply_wording(one.event) for one in self.list_keyed_events() if not one.event.get("is_hidden")]

    def list_keyed_events(self) -> list[KeyedEvent]:
        """Return the same with the hidden entries and with our wording, for a reader who wants to edit it."""
        events = [] if "timeline" in self.noted.get("removed_parts", ()) else self.narrative["timeline"]
        rows = [*map(KeyedEvent, list_event_keys(events), events, strict=False)]
        if self._drops_cause:
            rows = [row for row in rows if not row.event["is_cause"] or "noted_text" in row.event]
        if self.is_overruled:  # the event stays in the record, but the chart must not mark it as the cause
            rows = [row._replace(event={**row.event, "is_cause": False}) for row in rows]
        rows = [*select_shown_rows(rows)]
        added = select_added_events([row.event for row in rows], self.incident.get("noted_events", ()))
        rows += (KeyedEvent(locate_event(event) if event["text"] else "", event) for event in added)
        return sorted(rows, key=lambda row: row.event["at"])


def apply_wording(event: EventLine) -> EventLine:
    """Return an event in the author's words, if it has any.  They are split only now, after they were masked."""
    if "noted_text" not in event:
        return event
    parts = enumerate(re.split(r"`([^`]+)`", wording.flatten_text(event["noted_text"])))
    text: Prose = [{"kind": "command", "text": part} if place % 2 else part for place, part in parts if part]
    reworded: EventLine = {**event, "text": text}
    return reworded


def _is_citation(entry: Entry) -> bool:
    return entry.get("basis") == NOTES and bool(entry["lines"] or entry.get("unverified"))


def list_accounts(writer: Writer) -> list[Account]:
    """Return the incidents that the report describes, the most urgent first."""
    incidents = (*writer.postmortem["incidents"], *writer.postmortem.get("other_incidents", ()))
    return [Account(writer, incident) for incident in sorted(incidents, key=lambda incident: incident["number"])]


def split_accounts(accounts: Sequence[Account]) -> tuple[list[Account], list[Account]]:
    """Return the incidents that need a full account, and the small ones that get one line."""
    small = [account for account in accounts[1:] if account.is_small(accounts[0])]
    if sum(bool(account.narrative["downtime"]) for account in small) > MAX_SMALL_OUTAGES:
        small = [account for account in small if not account.narrative["downtime"]]
    return [account for account in accounts if account not in small], small


# ---------------------------------------------------------------------- after an internal error
# Stand in for the narrative of an incident whose wording had an internal error.


def write_fallback(incident: Incident, row: Row, findings: Mapping[Any, Row]) -> Narrative:
    """Return a narrative with the title of the main finding in the place of the cause.

    `row` is the incident in the key `incidents`.  The impact and the final state stay if their plain keys were filled,
    because an outage must never be left out.
    """
    ours: Mapping[str, Any] = {**incident, **incident.get("automatic", {})}
    title = _join_entries([ours["title"]])
    finding = unmarked(wording.flatten_text(findings.get(row.get("headline"), {}).get("title", ""))) or title
    return {
        "title": title, "event": title, "impact": _join_entries(ours["impact"]), "consequences": [],
        "outages": [], "downtime": [], "longest_outage_s": None, "fenced": [], "is_established": False,
        "cause_sentences": [[NO_DETAILS], finding], "cause": finding, "error": [], "deciding_error": [],
        "leading_change": [], "factors": [], "settings": [], "evidence": [], "explanation": [], "usual_causes": [],
        "possible_causes": [], "doubts": [], "risks": [], "violations": [], "began_with_failback": False,
        "timeline": [], "final_state": _join_entries(ours["state"]),
        "brief": {
            "outcome": _read_outcome(row), "impact_heading": [], "cause_heading": [], "cause": finding, "line": None,
        },
    }  # fmt: skip


def _join_entries(entries: Sequence[Entry]) -> Prose:
    return unmarked(wording.flatten_text(" ".join(entry["text"] for entry in entries)))


def _read_outcome(row: Row) -> Outcome:
    if row.get("open"):
        return "open"
    return "recovered" if row.get("recovered") else "unknown"
