"""Let the post-mortem lead with the conclusions of an author; what they replace stays under `automatic`.

note_parts.py     a conclusion as parts, entries and statements
note_incident.py  what it replaces in an incident
note_case.py      what it replaces in the report as a whole
note_steps.py     which of our steps it replaces
model_notes.py    what differs for a language model
"""

from collections.abc import Mapping, Sequence
from copy import deepcopy
from typing import Any

from pcmklog.report import facts
from pcmklog.report.blocks.code_blocks import extract_opening
from pcmklog.report.data.postmortem.scope import describe_open_errors
from pcmklog.report.data.postmortem.types import Incident, Postmortem, list_entries
from pcmklog.report.data.types import Report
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
    entries = (entry for incident in postmortem["incidents"] for entry in list_entries(incident))
    quoted = [line for entry in (*entries, *postmortem["lines"]) for line in entry["lines"]]
    _add_conclusions(report, notes, events)
    if not postmortem["incidents"]:
        _revise_review(report, notes)
    if notes.get("by_model"):  # a model's conclusion withdraws nothing else that the rules found or ask for
        return
    explains_case = any(own.get("is_whole_case") and own["is_established"] for own in notes["conclusions"])
    _withdraw_causes(postmortem, notes, events, explains_case=explains_case)
    if explains_case:
        note_case.withdraw_interpretations(postmortem)
    note_case.withdraw_replaced(postmortem)
    _recount_open_errors(report, notes, quoted)
    are_causes_known = explains_case or all(map(_has_noted_cause, postmortem["incidents"]))
    if postmortem["incidents"] and are_causes_known:  # no further data is needed to find a cause
        postmortem["known_problems"] = [row for row in postmortem["known_problems"] if row["confirmed"]]
        postmortem["needed"], postmortem["requests"] = [], []


def _revise_review(report: Report, notes: CaseNotes) -> None:
    """Keep a report without incidents from calling the cluster healthy if the author has found a fault."""
    postmortem = report["postmortem"]
    if _has_established_cause(report, notes) and postmortem["mood"] == "healthy":
        postmortem["result"], postmortem["mood"] = NOT_FOUND_BY_RULES, "warned"
        note_case.keep_open_work(postmortem)
    note_case.withdraw_review_title(report)


def _withdraw_causes(
    postmortem: Postmortem, notes: CaseNotes, events: Mapping[str, str], *, explains_case: bool
) -> None:
    """Withdraw the automatic causes that the notes contradict, unless the author gave the incident a cause."""
    rejected = {conclusion["incident"] for conclusion in notes["conclusions"] if conclusion["rejected"]}
    # The incidents in one row of the overview have the same cause, so a rejection applies to all of them.
    repeats = {name for row in postmortem["overview"] if not rejected.isdisjoint(row["ids"]) for name in row["ids"]}
    for incident in (*postmortem["incidents"], *postmortem.get("other_incidents", ())):
        is_contradicted = explains_case or incident["id"] in repeats
        if is_contradicted and "cause" not in incident.get("noted", {}):
            withdraw_cause(incident, events[incident["id"]], "" if explains_case else REJECTED_ELSEWHERE)


def _has_noted_cause(incident: Incident) -> bool:
    return incident["grade"] == "cause" and "cause" in incident.get("noted", {})


def _add_conclusions(report: Report, notes: CaseNotes, events: Mapping[str, str]) -> None:
    """Put each conclusion into its incident, or into a statement of its own if the post-mortem lacks that incident."""
    postmortem: Postmortem = report["postmortem"]
    incidents = {incident["id"]: incident for incident in postmortem["incidents"]}
    source = NAMED_NOTES.format(notes["author"]) if notes["author"] else UNNAMED_NOTES
    by_model = notes.get("by_model")
    postmortem["statements"] = []
    for written in notes["conclusions"]:
        name = written["incident"] or ""
        incident, event = incidents.get(name), events.get(name, "")
        if by_model and not written["is_established"]:
            model_notes.add_unproven_answer(postmortem, incident, written)
            continue
        ours = list_own_events(incident) if incident else []
        if written.get("is_whole_case") and not incidents:
            ours = postmortem.get("other_events", [])
        conclusion = model_notes.mark_conclusion(written) if by_model else reword_cited_entries(ours, written)
        own_finding = model_notes.describe_own_finding(incident) if by_model and incident else None
        _add_conclusion(report, incident, conclusion, source, event)
        if incident and own_finding:
            model_notes.restore_findings(incident, own_finding)
            model_notes.guard_steps(incident, conclusion)
        elif by_model:
            model_notes.guard_case_steps(postmortem, conclusion)
        _correct_overview(postmortem, conclusion, source)


def _add_conclusion(report: Report, incident: Incident | None, conclusion: Conclusion, source: str, event: str) -> None:
    postmortem: Postmortem = report["postmortem"]
    if incident:
        conclude_incident(incident, conclusion, source, event)
        if conclusion.get("is_whole_case"):
            note_case.lift_from_incident(postmortem, incident)
        return
    statement = write_statement(conclusion, source, event)
    if conclusion.get("is_whole_case"):
        statement["is_whole_case"] = True
        note_case.conclude_case(postmortem, conclusion, statement, source)
    elif is_foreign_reference(report, conclusion["heading"]):
        statement["is_for_engineer"] = True
    postmortem["statements"].append(statement)


def _has_established_cause(report: Report, notes: CaseNotes) -> bool:
    """Return whether the notes establish a cause.  An author's conclusions about other bundles do not count."""
    established = (one for one in notes["conclusions"] if one["cause"] and one["is_established"])
    return any(notes.get("by_model") or not is_foreign_reference(report, one["heading"]) for one in established)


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


def reject_cause(report: Report, incident: str) -> Report:
    """Return a copy of a report, as if its notes also had the field `Rejected` for an incident."""
    conclusion: Conclusion = {
        "heading": incident, "incident": incident, "summary": "", "cause": "", "is_established": False, "rejected": "",
        "evidence": [], "timeline": [], "now": [], "fix": [], "prevention": [], "actions": [], "remarks": [],
    }  # fmt: skip
    written: Sequence[Conclusion] = facts.get_section(report, "case_notes").get("conclusions", ())
    conclusion = next((own for own in written if own["incident"] == incident), conclusion)
    before = report["postmortem"]
    # Only this incident and its repeats change, and a copy of all incidents would take long.
    changed = {incident, *(name for row in before["overview"] if incident in row["ids"] for name in row["ids"])}
    shared = {id(own): own for own in before["incidents"] if own["id"] not in changed and "noted" not in before}
    rejected = report.copy()
    rejected["postmortem"] = deepcopy(before, shared)
    conclusions = [conclusion | {"rejected": "The cause is wrong."}]
    lead_with_notes(rejected, {"author": "", "conclusions": conclusions, "warnings": []})
    rejected["postmortem"]["statements"] = before.get("statements", [])  # the other notes still apply
    return rejected
