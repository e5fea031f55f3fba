"""Let the post-mortem lead with the conclusions of an author; what they replace stays under `automatic`."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping, Sequence
from copy import deepcopy
from typing import Literal

from pcmklog.report import facts, wording
from pcmklog.report.chart.inferences import drop_inferences
from pcmklog.report.code_blocks import join_texts, omit_code
from pcmklog.report.facts import Report
from pcmklog.report.postmortem import model_notes
from pcmklog.report.postmortem.anchors import is_foreign_reference
from pcmklog.report.postmortem.note_phrases import NAMED_NOTES, REJECTED_ELSEWHERE, UNNAMED_NOTES
from pcmklog.report.postmortem.note_types import CaseNotes, CheckedCitation, Conclusion
from pcmklog.report.postmortem.plan_parts import list_plan_steps
from pcmklog.report.postmortem.restatements import withdraw_chart_labels
from pcmklog.report.postmortem.scope import describe_open_errors
from pcmklog.report.postmortem.timeline import list_marked
from pcmklog.report.postmortem.timeline_edits import edit_timeline
from pcmklog.report.postmortem.types import (
    NOTES,
    Entry,
    Incident,
    Postmortem,
    Statement,
    TimelineEntry,
    list_entries,
    make_entry,
)
from pcmklog.report.quotations import format_message
from pcmklog.words import full_stop, list_first

MAX_WHOLE_MESSAGE = 200  # characters; of a longer one, only the quotation of the notes is shown
STEPS: dict[Literal["now", "fix", "prevention"], str] = {"now": "first steps", "fix": "fix", "prevention": "prevention"}
NOT_FOUND_BY_RULES = "The rules did not find the fault that the notes describe"
REPLACED = ("title", "grade", "cause", "not_established", "suspects", "timeline", "waterfall", "chart", *STEPS)


def lead_with_notes(report: Report, notes: CaseNotes) -> None:
    """Change the post-mortem of a report; a conclusion on no incident that is told in full stands before them."""
    postmortem: Postmortem = report["postmortem"]
    events = {row["id"]: row.get("event", row["sentence"]) for row in report["incidents"]}
    repeats = _list_rejected_repeats(postmortem, notes)
    _add_conclusions(report, notes, repeats, events)
    if _has_established_cause(report, notes) and postmortem["mood"] == "healthy":
        postmortem["result"], postmortem["mood"], postmortem["actions"] = NOT_FOUND_BY_RULES, "warned", []
    if notes.get("by_model"):  # its word withdraws nothing else that the rules found or ask for
        return
    _withdraw_from_repeats(postmortem, repeats, events)
    _recount_open_errors(report, notes)
    incidents = postmortem["incidents"]
    if incidents and all(one["title"]["basis"] == NOTES and one["grade"] == "cause" for one in incidents):
        postmortem["known_problems"] = [row for row in postmortem["known_problems"] if row["confirmed"]]
        postmortem["needed"], postmortem["requests"] = [], []


def _add_conclusions(report: Report, notes: CaseNotes, repeats: Container[str], events: Mapping[str, str]) -> None:
    """Put each conclusion into its incident, or into a statement of its own if the post-mortem lacks that incident."""
    postmortem: Postmortem = report["postmortem"]
    incidents = {incident["id"]: incident for incident in postmortem["incidents"]}
    source = NAMED_NOTES.format(notes["author"]) if notes["author"] else UNNAMED_NOTES
    postmortem["statements"] = []
    for conclusion in notes["conclusions"]:
        name = conclusion["incident"] or ""
        if notes.get("by_model"):
            _add_model_conclusion(postmortem, incidents.get(name), conclusion, source, events.get(name, ""))
            continue
        if name in repeats and not (conclusion["cause"] or conclusion["rejected"]):
            _conclude(incidents[name], conclusion | {"rejected": REJECTED_ELSEWHERE}, source, events[name])
        elif name in incidents:
            _conclude(incidents[name], conclusion, source, events[name])
        else:
            statement = _write_statement(conclusion, source, events.get(name, ""))
            if is_foreign_reference(report, conclusion["heading"]):
                statement["is_for_engineer"] = True
            postmortem["statements"].append(statement)
        _correct_overview(postmortem, conclusion, source)


def _has_established_cause(report: Report, notes: CaseNotes) -> bool:
    """Return whether the notes establish a cause.  An author's conclusions about other bundles do not count."""
    conclusions = notes["conclusions"]
    if not notes.get("by_model"):
        conclusions = [one for one in conclusions if not is_foreign_reference(report, one["heading"])]
    return any(one["cause"] and one["is_established"] for one in conclusions)


def _add_model_conclusion(
    postmortem: Postmortem, incident: Incident | None, conclusion: Conclusion, source: str, event: str
) -> None:
    if not conclusion["is_established"]:
        model_notes.add_unproven_answer(postmortem, incident, conclusion)
        return
    marked = model_notes.mark_conclusion(conclusion)
    if incident:
        ours = model_notes.describe_own_finding(incident)
        _conclude(incident, marked, source, event)
        incident["cause"].append(ours)
        model_notes.guard_steps(incident, marked)
    else:
        statement = _write_statement(marked, source, event)
        postmortem["statements"].append(statement | {"steps": model_notes.frame_steps(statement["steps"], marked)})
    _correct_overview(postmortem, marked, source)


def _list_rejected_repeats(postmortem: Postmortem, notes: CaseNotes) -> set[str]:
    """Return the incidents that have a cause which the notes reject for one of them."""
    rejected = {one["incident"] for one in notes["conclusions"] if one["rejected"]}
    rows = (row["ids"] for row in postmortem["overview"])
    return {name for ids in rows if not rejected.isdisjoint(ids) for name in ids}


def _withdraw_from_repeats(postmortem: Postmortem, twins: set[str], events: Mapping[str, str]) -> None:
    """Take a rejected cause from the other incidents that have it too."""
    for one in (*postmortem["incidents"], *postmortem.get("other_incidents", ())):
        if one["id"] in twins and "automatic" not in one:
            one["automatic"] = deepcopy({key: value for key, value in one.items() if key in REPLACED})
            one["title"], one["grade"] = one["title"] | {"text": events[one["id"]]}, "failure"
            one["title"].pop("for_customer", None)
            one["not_established"] = REJECTED_ELSEWHERE
            one["timeline"] = [row for row in one["timeline"] if row["kind"] not in ("cause", "repair")]
            one.update(
                {"cause": [], "grounds": [], "suspects": [], "actions": [], "now": [], "fix": [], "prevention": []}
            )
            one["plan"] = []
            _withdraw_from_chart(one)


def _withdraw_from_chart(incident: Incident) -> None:
    if chart := incident.get("chart"):
        incident["chart"] = drop_inferences(chart)


def _recount_open_errors(report: Report, notes: CaseNotes) -> None:
    """Write the entry on unexplained errors anew, without what the notes cite."""
    postmortem = report["postmortem"]
    cited = [row["line"] for conclusion in notes["conclusions"] for row in conclusion["evidence"] if row["line"]]
    limits = postmortem["not_covered"]
    if cited and (place := next((at for at, entry in enumerate(limits) if entry["lines"]), None)) is not None:
        entries = (entry for incident in postmortem["incidents"] for entry in list_entries(incident))
        quoted = [*cited, *(line for entry in (*entries, *postmortem["lines"]) for line in entry["lines"])]
        limits[place : place + 1] = describe_open_errors(report, quoted)


def _keep_precautions(incident: Incident, *, has_our_fix: bool) -> None:
    """Where notes replace the first steps, put the precautions back if one of our later steps needs them."""
    if incident["now"] == incident["automatic"]["now"]:
        return
    if not has_our_fix:
        incident["precautions"], incident["closing_steps"] = [], []
    before, after = (
        [step for step in steps if step not in incident["fix"]]
        for steps in (incident["precautions"], incident["closing_steps"])
    )
    incident["now"] = [*before, *incident["now"], *after]
    incident["required_steps"] = len(incident["now"]) if incident["precautions"] else 1


def _conclude(incident: Incident, conclusion: Conclusion, source: str, event: str) -> None:
    incident["automatic"] = deepcopy({key: value for key, value in incident.items() if key in REPLACED})
    is_overruled = bool(conclusion["rejected"] or conclusion["cause"])
    summary = omit_code(conclusion["summary"])
    title = summary or omit_code(conclusion["cause"]) * conclusion["is_established"]
    _replace_title(incident, conclusion, title, event, is_overruled=is_overruled)
    if impact := conclusion.get("impact"):
        incident["automatic"]["impact"], incident["impact"] = incident["impact"], [make_entry(impact, basis=NOTES)]
    cited = [*map(_write_citation, conclusion["evidence"])]
    if is_overruled:
        _replace_cause(incident, conclusion, cited)
    else:
        incident["evidence"] += cited
    _replace_steps(incident, conclusion, is_overruled=is_overruled)
    incident["done"] = [make_entry(text, basis=NOTES) for text in conclusion["actions"]]
    remarks = [conclusion["summary"]] * (summary != conclusion["summary"]) + conclusion["remarks"]  # with its code
    incident["remarks"] = [make_entry(text, basis=NOTES) for text in remarks]
    incident["withheld"] = conclusion.get("withheld", [])
    parts: dict[str, object] = {"headline": title, "cause": is_overruled, "cited lines": cited and not is_overruled}
    parts |= {"impact": impact} | {noun: conclusion[key] for key, noun in STEPS.items()}
    parts |= {"actions": conclusion["actions"], "remarks": remarks, "noted times": conclusion["timeline"]}
    parts["changes to the timeline"] = "hidden_entries" in conclusion or "reworded_entries" in conclusion
    named = list_first([noun for noun, value in parts.items() if value], len(parts))
    incident["attribution"] = f"From {source}: {named}. {_describe_check(conclusion['evidence'])}" if named else ""
    _merge_timeline(incident, conclusion)
    edit_timeline(incident, conclusion)
    withdraw_chart_labels(incident)


def _replace_title(incident: Incident, conclusion: Conclusion, title: str, event: str, *, is_overruled: bool) -> None:
    """Use the title from the notes, or only the event if the notes withdraw the automatic explanation."""
    if title and all(entry["finding"] != incident["title"]["finding"] for entry in incident["failure"]):
        incident["failure"].insert(0, incident["title"] | {"text": event})
    if title or conclusion["rejected"] or (is_overruled and not incident.get("not_established")):
        incident["title"] = incident["title"] | {
            "text": title.replace("`", "") or event,
            "basis": NOTES if title else None,
        }
        incident["title"].pop("for_customer", None)


def _replace_steps(incident: Incident, conclusion: Conclusion, *, is_overruled: bool) -> None:
    """Use the steps from the notes, and keep the automatic steps that still apply."""
    has_own_steps = is_overruled and (conclusion["now"] or conclusion["fix"])  # ours might work against them
    for key in STEPS:
        incident[key] = conclusion[key] or ([] if conclusion["rejected"] or has_own_steps else incident[key])
    _keep_precautions(incident, has_our_fix=bool(incident["fix"]) and not conclusion["fix"])
    incident["actions"] = [*incident["now"], *incident["fix"]]
    incident["plan"] = list_plan_steps(incident["now"], incident["fix"])


def _replace_cause(incident: Incident, conclusion: Conclusion, cited: Sequence[Entry]) -> None:
    entries = [make_entry(conclusion["cause"] or "Not established.", basis=NOTES), *cited]
    if conclusion["rejected"]:
        ours = [f"{own['text']} {own['quote']}".strip() for own in incident["cause"] if own.get("grade") == "cause"]
        proposed = f'The automatic analysis had named as the cause: "{ours[0]}" ' if ours else ""
        incident["ruled_out"].append(
            make_entry(join_texts(f"{proposed}Rejected in the notes:", conclusion["rejected"]), basis=NOTES)
        )
        incident["waterfall"] = incident["steps_of"] = None
    if conclusion["is_established"] and incident["grade"] != "cause":  # ours was about the symptom
        incident["prevention"] = []
    grade = "cause" if conclusion["is_established"] else "failure"
    incident["cause"] = [entry | {"grade": grade} for entry in entries]
    incident["grade"], incident["not_established"] = grade, "" if conclusion["is_established"] else entries[0]["text"]
    incident["suspects"] = []
    _withdraw_from_chart(incident)


def _write_citation(citation: CheckedCitation) -> Entry:
    remark = citation["remark"] and full_stop(citation["remark"])
    if citation["line"]:
        whole = format_message(citation["line"]["text"])
        is_fragment = citation["quote"] and citation["quote"] in whole and len(whole) <= MAX_WHOLE_MESSAGE
        message = whole if is_fragment else citation["quote"]
        return make_entry(remark, [citation["line"]], at=citation["at"], basis=NOTES) | {"message": message}
    text = f'Citation not verified: {citation["source"]} "{citation["quote"]}". {citation["problem"]} {remark}'
    return make_entry(text.strip(), basis=NOTES) | {"unverified": True}


def _describe_check(citations: Sequence[CheckedCitation]) -> str:
    if not (quoted := [citation for citation in citations if citation["quote"] or not citation["verified"]]):
        return "They have no quotation to check, and pcmklog does not check reasoning or commands."
    count = f"{sum(citation['verified'] for citation in quoted)} of {len(quoted)} verified"
    return f"pcmklog checked the quotations ({count}), not the reasoning or the commands."


def _merge_timeline(incident: Incident, conclusion: Conclusion) -> None:
    """Add the cited lines and the noted events, drop a cause that is rejected, and number all anew."""
    rows = incident["timeline"]
    if conclusion["rejected"] or (conclusion["cause"] and not conclusion["is_established"]):
        rows = [row for row in rows if row["kind"] not in ("cause", "repair") or row["findings"]]
        rows = [row | {"kind": "fault"} if row["kind"] == "cause" else row for row in rows]
    for new in _list_rows(conclusion):
        same = next((row for row in rows if new["source"] and row["source"] == new["source"]), None)
        if same is None:
            rows.append(new)
        elif not same["linked"]:
            same["kind"], same["linked"] = new["kind"], True
    rows.sort(key=lambda row: (not row["at"], row["at"] or ""))
    numbers = {row["number"]: number for number, row in enumerate(rows, 1) if row["number"]}
    incident["timeline"] = [row | {"number": number} for number, row in enumerate(rows, 1)]
    places = {row["source"]: row["number"] for row in incident["timeline"]}
    for entry in (*list_marked(incident), *incident["evidence"]):
        is_cited = entry["basis"] == NOTES and entry["lines"]
        place = facts.format_location(entry["lines"][0]) if is_cited else ""
        entry["mark"] = places.get(place) or numbers.get(entry["mark"] or 0)
    if picture := incident["picture"]:
        kept = (mark for mark in picture["marks"] if mark["number"] in numbers)
        picture["marks"] = [mark | {"number": numbers[mark["number"]]} for mark in kept]


def _list_rows(conclusion: Conclusion) -> Iterator[TimelineEntry]:
    row: TimelineEntry = {
        "number": 0, "at": None, "node": None, "kind": "noted", "linked": True, "text": "", "source": None,
        "findings": [],
    }  # fmt: skip
    yield from (row | {"at": event["at"], "text": event["text"]} for event in conclusion["timeline"])
    for citation in conclusion["evidence"]:
        if line := citation["line"]:
            text, source = citation["quote"] or line["text"], facts.format_location(line)
            yield row | {"at": citation["at"], "node": line["node"], "kind": "cited", "text": text, "source": source}


def _write_statement(conclusion: Conclusion, source: str, event: str) -> Statement:
    texts = (conclusion["summary"], conclusion["cause"] and join_texts("Cause:", conclusion["cause"]))
    events = [f"{wording.format_timestamp(row['at']).split('.')[0]} {row['text']}" for row in conclusion["timeline"]]
    labelled = {
        "Timeline": events, "Now": conclusion["now"], "Fix": conclusion["fix"],
        "Prevent": conclusion["prevention"], "Action": conclusion["actions"], "Remark": conclusion["remarks"],
        "Impact": [conclusion.get("impact", "")],
    }  # fmt: skip
    is_plain = not (conclusion["cause"] or conclusion["evidence"] or any(conclusion[key] for key in STEPS))
    statement: Statement = {
        "title": event or conclusion["heading"] or "Notes",
        "attribution": f"From {source}." + f" {_describe_check(conclusion['evidence'])}" * (not is_plain),
        "entries": [
            *(make_entry(text, basis=NOTES) for text in texts if text),
            *map(_write_citation, conclusion["evidence"]),
        ],
        "steps": [join_texts(f"{label}:", text) for label, own in labelled.items() for text in own if text],
    }
    rejected = [join_texts("Rejected:", conclusion["rejected"])] if conclusion["rejected"] else []
    if withheld := [*rejected, *conclusion.get("withheld", ())]:
        statement["withheld"] = withheld
    return statement


def _correct_overview(postmortem: Postmortem, conclusion: Conclusion, source: str) -> None:
    for row in postmortem["overview"] if conclusion["cause"] or conclusion["rejected"] else ():
        if (name := conclusion["incident"] or "") in row["ids"]:
            about = f", on incident {name}" * (len(row["ids"]) > 1)
            brief = omit_code(conclusion["summary"]) or omit_code(conclusion["cause"])
            row["cause"] = f"From {source}{about}: {brief if conclusion['is_established'] else 'not established'}"
            row["brief_cause"] = brief if conclusion["is_established"] else "not established"
