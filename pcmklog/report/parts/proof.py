"""Write what supports the answer or leaves it open: "Timeline", "Evidence", "Not established" and "Ruled out"."""

from collections.abc import Sequence

from pcmklog.report import wording
from pcmklog.report.blocks.model import (
    Block,
    join_texts,
    list_texts,
    make_list,
    make_paragraphs,
    make_section,
    plain,
)
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.types import NOTES, Entry, NotedParts
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.types import EventLine
from pcmklog.report.notes import authored
from pcmklog.report.parts.account import Account, apply_wording
from pcmklog.report.parts.events import write_event_table

UNPROVEN = ("This may be the cause, but it is not proven:", "These may be causes, but none of them is proven:")
UNLINKED = "It is not known whether the following is related to the incident:"
CHANGES_BEFORE_OUTAGE = "Last changes before the interruption"
MAX_CHANGES = 4
OTHER_FENCINGS = "Other fencing operations"


def write_timeline(account: Account) -> list[Block]:
    """Return the timeline; nothing if no event has a time."""
    events = account.list_events()
    if not events:
        return []
    return make_section(headings.TIMELINE, [write_event_table(account.writer, events, account.incident["date"])])


def write_other_events(writer: Writer) -> list[Block]:
    """Return the timeline of a bundle without an incident, or else the episodes of fencing outside the incidents."""
    events = writer.postmortem.get("other_events", [])
    if writer.postmortem["incidents"]:
        return _write_events(writer, OTHER_FENCINGS, events)
    return _write_events(writer, headings.TIMELINE, [*events, *writer.noted.get("events", ())])


def write_changes_before_outage(writer: Writer) -> list[Block]:
    """Return the last commands and changes before the latest outage, unless planned work explains all outages."""
    postmortem = writer.postmortem
    events = postmortem.get("other_events", [])
    stops = (entry for entry in (*postmortem["planned"], *postmortem["other_stops"]) if not entry.get("is_of_work"))
    latest = max((entry["at"] or "" for entry in stops), default="")
    outages = (place for place, event in enumerate(events) if event.get("kind") == "service-down")
    place = next((place for place in outages if events[place]["at"] >= latest), None)
    if not latest or place is None or authored.explains_case(writer):
        return []
    changes = [event for event in events[:place] if event.get("subject") == "administration"][-MAX_CHANGES:]
    return _write_events(writer, CHANGES_BEFORE_OUTAGE, [*changes, events[place]]) if changes else []


def write_other_fencings(writer: Writer) -> list[Block]:
    """Return the fencing operations outside the incidents, without the events around them."""
    events = [event for event in writer.postmortem.get("other_events", ()) if event["is_milestone"]]
    return _write_events(writer, OTHER_FENCINGS, events)


def _write_events(writer: Writer, heading: str, events: Sequence[EventLine]) -> list[Block]:
    if not events:
        return []
    worded = sorted(map(apply_wording, events), key=lambda event: event["at"]) if writer.noted else events
    return make_section(heading, [write_event_table(writer, worded, wording.find_single_date(writer.report) or "")])


def write_case_proof(writer: Writer) -> list[Block]:
    """Return the timeline and the evidence that an author gives for several incidents together."""
    return [*_write_events(writer, headings.TIMELINE, writer.noted.get("events", ())), *write_case_evidence(writer)]


def write_case_evidence(writer: Writer) -> list[Block]:
    """Return the part "Evidence" of notes that are not about a single incident."""
    return make_section(headings.EVIDENCE, authored.write_citations(writer, writer.noted.get("evidence", ())))


def write_evidence(account: Account) -> list[Block]:
    """Return the part "Evidence": our lines, and then an author's citations."""
    blocks = authored.write_citations(account.writer, account.list_citations(), account.list_evidence_lines())
    return make_section(headings.EVIDENCE, blocks)


def write_doubts(account: Account, *further: Block) -> list[Block]:
    """Return the part "Not established", which ends with some `further` blocks on what the bundle lacks."""
    writer, narrative = account.writer, account.narrative
    suspects = account.list_unless_overruled(narrative["possible_causes"])
    blocks = [*make_paragraphs(plain(UNPROVEN[len(suspects) > 1])), *list_texts(suspects)] if suspects else []
    if nearby := make_list(writer.write_entry(entry) for entry in account.list_nearby_faults()):
        blocks += [*make_paragraphs(plain(UNLINKED)), *nearby]
    blocks += make_paragraphs(join_texts(*account.list_unless_overruled(narrative["doubts"])))
    blocks += further
    return _choose_doubts(writer, account.noted, blocks)


def write_case_doubts(writer: Writer, *ours: Block) -> list[Block]:
    """Return the part "Not established" of a report with several incidents, or with none."""
    return _choose_doubts(writer, writer.noted, ours)


def _choose_doubts(writer: Writer, noted: NotedParts, ours: Sequence[Block]) -> list[Block]:
    heading = headings.OPEN_QUESTIONS if "doubts" in noted else headings.NOT_ESTABLISHED
    return make_section(heading, authored.choose_part(writer, noted, "doubts", ours))


def write_notes_on(account: Account) -> list[Block]:
    """Return what an author has recorded as done, and the author's remarks."""
    return authored.write_remarks(account.writer, account.incident)


def write_related(account: Account, entries: Sequence[Entry]) -> list[Block]:
    """Return the other findings of an incident, for an engineer."""
    writer = account.writer
    texts = (writer.refer(writer.mark(entry["text"]), entry["finding"]) for entry in entries)
    return make_section("Related events", list_texts(texts))


def write_ruled_out(account: Account, *, has_ours: bool = True) -> list[Block]:
    """Return the causes that an author has rejected, and with `has_ours` those that pcmklog has ruled out."""
    if account.writer.reader == "customer":
        return []
    entries = (entry for entry in account.incident["ruled_out"] if has_ours or entry.get("basis") == NOTES)
    return make_section(headings.RULED_OUT, make_list(map(account.writer.write_entry, entries)))
