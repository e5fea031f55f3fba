"""Let the post-mortem lead with the conclusions of an author; what they replace stays under `automatic`.

note_parts.py     a conclusion as parts, entries and statements
note_incident.py  what it replaces in an incident
note_case.py      what it replaces in the report as a whole
note_steps.py     which of our steps it replaces
model_notes.py    what differs for a language model
"""

from collections.abc import Mapping, Sequence
from typing import Any

from pcmklog.report.code_blocks import extract_opening
from pcmklog.report.facts import Report
from pcmklog.report.narrative.keys.scope import describe_open_errors
from pcmklog.report.narrative.keys.types import Incident, Postmortem, list_entries
from pcmklog.report.notes import model_notes, note_case
from pcmklog.report.notes.anchors import is_foreign_reference
from pcmklog.report.notes.note_incident import conclude_incident, withdraw_cause
from pcmklog.report.notes.note_parts import write_parts, write_statement
from pcmklog.report.notes.note_phrases import NAMED_NOTES, REJECTED_ELSEWHERE, UNNAMED_NOTES
from pcmklog.report.notes.note_types import CaseNotes, Conclusion
from pcmklog.report.notes.timeline_edits import list_own_events, reword_cited_entries

NOT_FOUND_BY_RULES = "The rules did not find the fault that the notes describe"


def lead_with_notes(report: Report, notes: CaseNotes) -> None:
    """Change the post-mortem of a report."""
    postmortem: Postmortem = report["postmortem"]
    events = {row["id"]: row.get("event", row["sentence"]) for row in report["incidents"]}
    repeats = _list_rejected_repeats(postmortem, notes)
    entries = (entry for incident in postmortem["incidents"] for entry in list_entries(incident))
    quoted = [line for entry in (*entries, *postmortem["lines"]) for line in entry["lines"]]
    _add_conclusions(report, notes, repeats, events)
    if not postmortem["incidents"]:
        if _has_established_cause(report, notes) and postmortem["mood"] == "healthy":
            postmortem["result"], postmortem["mood"] = NOT_FOUND_BY_RULES, "warned"
            note_case.keep_open_work(postmortem)
        note_case.withdraw_review_title(report)
    if notes.get("by_model"):  # its word withdraws nothing else that the rules found or ask for
        return
    explains_case = any(one.get("is_whole_case") and one["is_established"] for one in notes["conclusions"])
    for incident in (*postmortem["incidents"], *postmortem.get("other_incidents", ())):
        if "cause" not in incident.get("noted", {}) and (explains_case or incident["id"] in repeats):
            withdraw_cause(incident, events[incident["id"]], "" if explains_case else REJECTED_ELSEWHERE)
    if explains_case:
        note_case.withdraw_interpretations(postmortem)
    note_case.withdraw_replaced(postmortem)
    _recount_open_errors(report, notes, quoted)
    is_settled = (one["grade"] == "cause" and "cause" in one.get("noted", {}) for one in postmortem["incidents"])
    if postmortem["incidents"] and (explains_case or all(is_settled)):  # no further data is needed to find a cause
        postmortem["known_problems"] = [row for row in postmortem["known_problems"] if row["confirmed"]]
        postmortem["needed"], postmortem["requests"] = [], []


def _add_conclusions(report: Report, notes: CaseNotes, repeats: set[str], events: Mapping[str, str]) -> None:
    """Put each conclusion into its incident, or into a statement of its own if the post-mortem lacks that incident."""
    postmortem: Postmortem = report["postmortem"]
    incidents = {incident["id"]: incident for incident in postmortem["incidents"]}
    source = NAMED_NOTES.format(notes["author"]) if notes["author"] else UNNAMED_NOTES
    postmortem["statements"] = []
    for written in notes["conclusions"]:
        name = written["incident"] or ""
        incident, event = incidents.get(name), events.get(name, "")
        if notes.get("by_model"):
            _add_model_conclusion(report, incident, written, source, event)
            continue
        ours = list_own_events(incident) if incident else []
        if written.get("is_whole_case") and not incidents:
            ours = postmortem.get("other_events", [])
        conclusion = reword_cited_entries(ours, written)
        if incident and name in repeats and not (conclusion["cause"] or conclusion["rejected"]):
            conclusion = conclusion | {"rejected": REJECTED_ELSEWHERE}
        _add_conclusion(report, incident, conclusion, source, event)
        _correct_overview(postmortem, written, source)


def _add_conclusion(report: Report, incident: Incident | None, conclusion: Conclusion, source: str, event: str) -> None:
    postmortem: Postmortem = report["postmortem"]
    if incident:
        conclude_incident(incident, conclusion, source, event)
        if conclusion.get("is_whole_case"):
            note_case.lift_from_incident(postmortem, incident, conclusion)
        return
    statement = write_statement(conclusion, source, event)
    if conclusion.get("is_whole_case"):
        statement["is_whole_case"] = True
        note_case.conclude_case(postmortem, conclusion, statement, source)
    elif is_foreign_reference(report, conclusion["heading"]):
        statement["is_for_engineer"] = True
    postmortem["statements"].append(statement)


def _add_model_conclusion(
    report: Report, incident: Incident | None, conclusion: Conclusion, source: str, event: str
) -> None:
    postmortem: Postmortem = report["postmortem"]
    if not conclusion["is_established"]:
        model_notes.add_unproven_answer(postmortem, incident, conclusion)
        return
    marked = model_notes.mark_conclusion(conclusion)
    if incident:
        ours = model_notes.describe_own_finding(incident)
        _add_conclusion(report, incident, marked, source, event)
        model_notes.restore_findings(incident, ours)
        model_notes.guard_steps(incident, marked)
    else:
        _add_conclusion(report, None, marked, source, event)
        model_notes.guard_case_steps(postmortem, marked)
    _correct_overview(postmortem, marked, source)


def _has_established_cause(report: Report, notes: CaseNotes) -> bool:
    """Return whether the notes establish a cause.  An author's conclusions about other bundles do not count."""
    conclusions = notes["conclusions"]
    if not notes.get("by_model"):
        conclusions = [one for one in conclusions if not is_foreign_reference(report, one["heading"])]
    return any(one["cause"] and one["is_established"] for one in conclusions)


def _list_rejected_repeats(postmortem: Postmortem, notes: CaseNotes) -> set[str]:
    """Return the incidents that have a cause which the notes reject for one of them."""
    rejected = {one["incident"] for one in notes["conclusions"] if one["rejected"]}
    rows = (row["ids"] for row in postmortem["overview"])
    return {name for ids in rows if not rejected.isdisjoint(ids) for name in ids}


def _recount_open_errors(report: Report, notes: CaseNotes, quoted: Sequence[dict[str, Any]]) -> None:
    """Write the entry on unexplained errors anew, without what the notes cite and what the rules have `quoted`."""
    cited = [row["line"] for conclusion in notes["conclusions"] for row in conclusion["evidence"] if row["line"]]
    limits = report["postmortem"]["not_covered"]
    if cited and (place := next((at for at, entry in enumerate(limits) if entry["lines"]), None)) is not None:
        limits[place : place + 1] = describe_open_errors(report, [*cited, *quoted])


def _correct_overview(postmortem: Postmortem, conclusion: Conclusion, source: str) -> None:
    if not (conclusion["cause"] or conclusion["rejected"]):
        return
    name, brief = conclusion["incident"] or "", "not established"
    if conclusion["is_established"]:
        brief = write_parts(conclusion).get("title") or extract_opening(conclusion["cause"])
    for row in postmortem["overview"]:
        if name in row["ids"]:
            about = f", on incident {name}" if row["ids"][1:] else ""
            row["cause"], row["brief_cause"] = f"From {source}{about}: {brief}", brief
