"""The timeline of one incident: `pcmklog timeline --story`."""

from collections.abc import Iterator, Sequence
from typing import TypedDict

from pcmklog.common.windows import RECENT_CHANGE_S
from pcmklog.incidents.incident import Incident
from pcmklog.model import PcmklogError
from pcmklog.query.examined import Examined
from pcmklog.query.incident_names import find_incident
from pcmklog.report.blocks.model import Document, end_sentence, make_paragraphs, make_section, plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.paths import list_short_paths
from pcmklog.report.data.postmortem.types import LeadRow, TimelineEntry
from pcmklog.report.data.types import Report
from pcmklog.report.facts import format_location
from pcmklog.report.narrative.entries import list_own_places
from pcmklog.report.narrative.prose import quote, unmarked
from pcmklog.report.narrative.types import EventLine
from pcmklog.report.parts.account import Account, list_accounts
from pcmklog.report.parts.answer import write_cause
from pcmklog.report.parts.events import write_event_table
from pcmklog.report.wording import get_zone_name, measure_seconds
from pcmklog.store import Row

UNLINKED = "The logs do not show that these events led to the incident."


class IncidentStory(TypedDict):
    """The timeline of an incident, with the keys that the post-mortem has for it."""

    id: str
    title: str
    date: str
    timeline: list[TimelineEntry]
    timeline_left_out: int


def tell_incident(report: Report, incident_id: str) -> IncidentStory:
    """Return the timeline of an incident as plain values."""
    incident = next(own for own in report["postmortem"]["incidents"] if own["id"] == incident_id)
    return {
        "id": incident_id,
        "title": incident["title"]["text"],
        "date": incident["date"],
        "timeline": incident["timeline"],
        "timeline_left_out": incident["timeline_left_out"],
    }


def choose_incident(done: Examined, name: str | None) -> Incident:
    """Return the incident that has this id or finding, or else the first; raise PcmklogError if there is none."""
    if not name:
        if not done.incidents:
            raise PcmklogError("The bundle has no incident; without --story all its events are shown.")
        return done.incidents[0]
    key = name.lower()
    if any(finding.id == key for finding in done.findings) and not any(key in one.findings for one in done.incidents):
        raise PcmklogError(f"{key} belongs to no incident; `--around {key}` shows what was logged around it.")
    return find_incident(done.incidents, name)


def build_story_document(report: Report, incident_id: str) -> Document:
    """Return the title, the cause and the timeline of an incident, and then the leads of that time."""
    writer = Writer(report, "engineer")
    account = next(own for own in list_accounts(writer) if own.incident["id"] == incident_id)
    date, events = account.incident["date"], account.list_events()
    when = f" on {date}" if date else ""
    blocks = make_paragraphs(plain(f"This is incident {incident_id}{when}. Times are in {get_zone_name()}."))
    blocks += write_cause(account)
    blocks += make_section("Timeline", [write_event_table(writer, events, date)] if events else [])
    if others := sorted(_list_other_events(account, events), key=lambda event: event["at"]):
        table = write_event_table(writer, others, date)
        blocks += make_section("Other events at that time", [*make_paragraphs(plain(UNLINKED)), table])
    return Document(end_sentence(account.title), blocks)


def _list_other_events(account: Account, events: Sequence[EventLine]) -> Iterator[EventLine]:
    """Yield the changes and the unusual messages of the incident's period that its timeline and evidence omit."""
    cited = {format_location(place) for event in events for place in list_own_places(event)}
    proofs = (part for text in account.narrative["evidence"] for part in text if not isinstance(part, str))
    cited.update(format_location(proof["line"]) for proof in proofs)
    leads = account.incident["leads"]
    for lead in (*leads.get("changed", ()), *leads.get("new", ())):
        if not events or lead["at"] is None or lead["source"] in cited:
            continue
        if lead["at"] <= events[-1]["at"] and (measure_seconds(lead["at"], events[0]["at"]) or 0.0) <= RECENT_CHANGE_S:
            cited.add(lead["source"] or "")
            yield _make_event(lead)


def _make_event(lead: LeadRow) -> EventLine:
    file, _, number = (lead["source"] or "").rpartition(":")
    return {
        "at": lead["at"] or "",
        "node": lead["node"],
        "text": quote(lead["text"]) if lead["kind"] == "line" else unmarked(lead["text"]),
        "line": {"node": lead["node"], "file": file, "line": int(number), "text": ""} if number.isdigit() else None,
        "is_milestone": False,
        "is_cause": False,
        "is_estimate": False,
    }


def add_story_paths(report: Report, sources: Sequence[Row]) -> None:
    """Add the short names of the files that only the leads cite.  The report must not be masked yet."""
    postmortem = report["postmortem"]
    known = postmortem.setdefault("short_paths", [])
    lists = (leads for incident in postmortem["incidents"] for leads in incident["leads"].values())
    files = ((lead["source"] or "").rpartition(":")[0] for leads in lists for lead in leads)
    known += [row for row in list_short_paths(sources, files) if row not in known]
