"""The timeline of one incident: `pcmklog timeline --story`."""

from __future__ import annotations

from typing import TypedDict

from pcmklog.incidents.explain import explain_incidents
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.sentences import describe_claim
from pcmklog.model import PcmklogError
from pcmklog.query.examined import Examined
from pcmklog.query.incident_names import find_incident
from pcmklog.report import json_view
from pcmklog.report.markdown.markup import escape_markdown
from pcmklog.report.markdown.timeline import write_timeline_blocks
from pcmklog.report.postmortem.timeline import write_timeline
from pcmklog.report.postmortem.types import TimelineEntry
from pcmklog.report.text.cells import wrap_words
from pcmklog.report.text.story import write_timeline_lines
from pcmklog.report.wording import flatten_text, get_zone_name
from pcmklog.words import day


class IncidentStory(TypedDict):
    """The timeline of an incident, with the keys that the post-mortem has for it."""

    id: str
    title: str
    date: str
    timeline: list[TimelineEntry]
    timeline_left_out: int


def tell_incident(done: Examined, name: str | None) -> IncidentStory:
    """Return the timeline of the incident with this id or finding, or of the gravest, in the bound time zone."""
    incident = _choose_incident(done, name)
    ordered = [incident, *(one for one in done.incidents if one is not incident)]
    report = explain_incidents(done.store, ordered, done.findings, done.parts, 1)[0]
    story = done.build_story(report)
    return {
        "id": incident.id,
        "title": describe_claim(report.headline),
        "date": "" if incident.began is None else day(incident.began),
        "timeline": write_timeline(story),
        "timeline_left_out": story.left_out,
    }


def _choose_incident(done: Examined, name: str | None) -> Incident:
    """Return the incident that has this id or finding, or else the first; raise PcmklogError if there is none."""
    if not name:
        if not done.incidents:
            raise PcmklogError("The bundle has no incident; without --story all its events are shown.")
        return done.incidents[0]
    key = name.lower()
    if any(finding.id == key for finding in done.findings) and not any(key in one.findings for one in done.incidents):
        raise PcmklogError(f"{key} belongs to no incident; `--around {key}` shows what was logged around it.")
    return find_incident(done.incidents, name)


def render_story(story: IncidentStory, fmt: str, width: int) -> str:
    """Render the timeline as `text`, `md` or `json`, in the bound time zone."""
    if fmt == "json":
        return json_view.render(story)
    when = f" ({story['date']}, {get_zone_name()})" if story["date"] else ""
    title = flatten_text(f"Incident {story['id']}{when}: {story['title']}")
    table = story["timeline"], story["timeline_left_out"], story["date"]
    if fmt == "md":
        return "\n\n".join((f"## {escape_markdown(title)}", *write_timeline_blocks(*table))) + "\n"
    return "\n".join((*wrap_words(title.split(), width, width), "", *write_timeline_lines(*table, width))) + "\n"
