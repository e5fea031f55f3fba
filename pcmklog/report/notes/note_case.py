"""Replace the parts that a report has only once.  What is replaced stays under `postmortem.automatic`."""

from copy import deepcopy

from pcmklog.report.data.postmortem.types import Incident, NotedParts, Postmortem, Statement, has_disputing_part
from pcmklog.report.data.types import Report
from pcmklog.report.facts import format_cluster_name
from pcmklog.report.notes import note_parts
from pcmklog.report.notes.note_incident import withdraw_steps
from pcmklog.report.notes.note_types import Conclusion
from pcmklog.report.notes.timeline_edits import edit_timeline, select_added_events

REPLACED = ("title", "result", "mood", "summary", "actions", "other_events", "paste", "reactions", "narrative")


def lift_from_incident(postmortem: Postmortem, main: Incident) -> None:
    """Make the final state and the risks that an author gives for the main incident those of the whole report."""
    _keep_automatic(postmortem)
    postmortem["noted"] = parts = NotedParts()
    for key in ("state", "risks"):
        if key in main["noted"]:
            parts[key] = main["noted"].pop(key)
    if "steps" in main["noted"]:  # they also replace our steps for the small incidents
        parts["steps"] = {kind: [] for kind in main["noted"]["steps"]}
        parts["replaced_steps"] = [*parts["steps"]]
    if "timeline" in main["noted"].get("removed_parts", ()):
        postmortem["other_events"] = []


def conclude_case(postmortem: Postmortem, conclusion: Conclusion, statement: Statement, source: str) -> None:
    """Apply a conclusion about the whole of a report that has several incidents, or none."""
    _keep_automatic(postmortem)
    postmortem["noted"] = parts = note_parts.write_parts(conclusion)
    if conclusion["heading"] and not conclusion["summary"]:
        parts["title"] = conclusion["heading"]
    parts["evidence"] = [*map(note_parts.write_citation, conclusion["evidence"])]
    parts["done"] = note_parts.write_entries(*conclusion["actions"])
    parts["remarks"] = note_parts.write_remarks(conclusion)
    parts["withheld"] = statement.get("withheld", [])
    parts["attribution"] = note_parts.write_attribution(conclusion, source)
    ours = [] if postmortem["incidents"] else postmortem["automatic"].get("other_events", [])
    added = edit_timeline(ours, conclusion)
    if "timeline" in conclusion.get("removed_parts", ()):
        postmortem["other_events"] = ours = []
    elif ours:
        shown = (event for event in ours if not (event.get("is_hidden") or event.get("is_omitted")))
        postmortem["other_events"] = [event | {"text": []} if "noted_text" in event else event for event in shown]
    parts["events"] = [event for event in select_added_events(ours, added) if not event.get("is_hidden")]


def withdraw_review_title(report: Report) -> None:
    """Put the cluster's name in the place of a result that notes could contradict."""
    postmortem: Postmortem = report["postmortem"]
    has_statement = any(not statement.get("is_whole_case") for statement in postmortem["statements"])
    if has_statement or has_disputing_part(postmortem.get("noted", {})):
        postmortem["title"] = format_cluster_name(report)


def keep_open_work(postmortem: Postmortem) -> None:
    """Remove the steps that belong to no incident, except those that finish planned work."""
    open_work = {step for entry in postmortem.get("planned_work", ()) for step in entry["actions"]}
    postmortem["actions"] = [step for step in postmortem["actions"] if step in open_work]


def withdraw_interpretations(postmortem: Postmortem) -> None:
    """Keep only the record of what happened outside the incidents, because an author explains the whole case."""
    keep_open_work(postmortem)
    postmortem["reactions"] = []
    if narrative := postmortem.get("narrative"):
        narrative["interruption_totals"] = []
        for line in narrative["interruptions"]:
            line["reason"] = []
        for row in narrative.get("interruption_rows", ()):
            row["reason"], row["is_planned"] = [], False


def withdraw_replaced(postmortem: Postmortem) -> None:
    """Remove from the plain keys what an author's parts replace, which includes steps of all incidents."""
    parts = postmortem.get("noted", {})
    if title := parts.get("title", "").replace("`", "").removesuffix("."):
        postmortem["title"] = postmortem["result"] = title
    if "state" in parts:
        postmortem["summary"] = []
    kinds = parts.get("replaced_steps", ())
    if "now" in kinds:  # the steps that belong to no incident are of this kind
        postmortem["actions"] = []
        if paste := postmortem.get("paste"):
            paste["step"] = ""
    for incident in (*postmortem["incidents"], *postmortem.get("other_incidents", ())) if kinds else ():
        withdraw_steps(incident, kinds)


def _keep_automatic(postmortem: Postmortem) -> None:
    postmortem["automatic"] = deepcopy({key: value for key, value in postmortem.items() if key in REPLACED})
