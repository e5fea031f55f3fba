"""The timeline of one incident: `pcmklog timeline --story`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TypedDict

from pcmklog.incidents.explain import explain_incidents
from pcmklog.incidents.grouping import Incident
from pcmklog.model import PcmklogError
from pcmklog.query.examined import Examined
from pcmklog.query.incident_names import find_incident
from pcmklog.report.document.account import list_accounts
from pcmklog.report.document.events import write_event_table
from pcmklog.report.document.model import Document, end_sentence, make_paragraphs, make_section, plain
from pcmklog.report.document.writer import Writer
from pcmklog.report.facts import Report, format_location
from pcmklog.report.narrative.prose import unmarked
from pcmklog.report.narrative.types import EventLine
from pcmklog.report.paths import list_short_paths
from pcmklog.report.postmortem.timeline import write_timeline
from pcmklog.report.postmortem.types import TimelineEntry
from pcmklog.report.wording import get_zone_name
from pcmklog.store import Row
from pcmklog.words import day

UNLINKED = "The logs do not show that these events led to the incident."


class IncidentStory(TypedDict):
    """The timeline of an incident, with the keys that the post-mortem has for it."""

    id: str
    title: str
    date: str
    timeline: list[TimelineEntry]
    timeline_left_out: int


def tell_incident(done: Examined, name: str | None) -> IncidentStory:
    """Return the timeline of the incident with this id or finding, or of the gravest, in the bound time zone."""
    incident = choose_incident(done, name)
    ordered = [incident, *(one for one in done.incidents if one is not incident)]
    report = explain_incidents(done.store, ordered, done.findings, done.parts, 1)[0]
    story = done.build_story(report)
    return {
        "id": incident.id,
        "title": done.write_title(report),
        "date": "" if incident.began is None else day(incident.began),
        "timeline": write_timeline(story),
        "timeline_left_out": story.left_out,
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
    """Return the title, the chain and the timeline of an incident, and then the other events of that time."""
    writer = Writer(report, "engineer")
    account = next(own for own in list_accounts(writer) if own.incident["id"] == incident_id)
    date, events = account.incident["date"], account.list_events()
    when = f" on {date}" if date else ""
    blocks = make_paragraphs(plain(f"This is incident {incident_id}{when}. Times are in {get_zone_name()}."))
    blocks += make_section("Explanation", make_paragraphs(account.chain))
    blocks += make_section("Timeline", [write_event_table(writer, events, date)] if events else [])
    cited = {format_location(event["line"]) for event in events if event["line"]}
    unlinked = (row for row in account.incident["timeline"] if not row["linked"] and row["at"])
    if others := [_make_event(row) for row in unlinked if row["source"] not in cited]:
        table = write_event_table(writer, others, date)
        blocks += make_section("Other events at that time", [*make_paragraphs(plain(UNLINKED)), table])
    if account.incident["timeline_left_out"]:
        hint = f"Less important events are omitted. To see all events, run `pcmklog timeline <bundle> {incident_id}`."
        blocks += make_paragraphs(writer.read_markup(hint), tone="quiet")
    return Document(end_sentence(account.title), blocks)


def _make_event(row: TimelineEntry) -> EventLine:
    file, _, number = (row["source"] or "").rpartition(":")
    return {
        "at": row["at"] or "",
        "node": row["node"],
        "text": [{"kind": "quote", "text": row["text"]}] if row["kind"] == "line" else unmarked(row["text"]),
        "line": {"node": row["node"], "file": file, "line": int(number), "text": ""} if number.isdigit() else None,
        "is_milestone": False,
        "is_cause": False,
        "is_estimate": row.get("is_estimate", False),
    }


def add_story_paths(report: Report, sources: Sequence[Row]) -> None:
    """Add the short names of the files that only the timelines cite.  The report must not be masked yet."""
    postmortem = report["postmortem"]
    known = postmortem.setdefault("short_paths", [])
    cited = (row["source"] or "" for incident in postmortem["incidents"] for row in incident["timeline"])
    known += [row for row in list_short_paths(sources, (own.rpartition(":")[0] for own in cited)) if row not in known]
