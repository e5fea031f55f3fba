"""Replace the parts of an incident with an author's conclusion.  What is replaced stays under `automatic`."""

from collections.abc import Collection, Sequence
from copy import deepcopy
from typing import Final

from pcmklog.report.blocks.code_blocks import join_texts
from pcmklog.report.chart.types import Chart, Lane, Row
from pcmklog.report.data.postmortem.types import NOTES, Entry, Incident, NotedParts, make_entry
from pcmklog.report.narrative.types import NOT_ESTABLISHED
from pcmklog.report.notes import note_parts
from pcmklog.report.notes.note_steps import replace_steps
from pcmklog.report.notes.note_types import STEP_PARTS, Conclusion
from pcmklog.report.notes.restatements import withdraw_chart_labels
from pcmklog.report.notes.timeline_edits import edit_timeline, list_own_events, merge_plain_timeline

DIAGNOSIS: Final = "cause", "trigger", "grounds", "reactions", "suspects", "evidence", "key_lines", "nearby", "worse"
ABOUT_STEPS: Final = "key_steps", "precautions", "closing_steps", "essential_steps", "repair_steps", "for_engineer"
REPLACED = frozenset(
    {"title", "impact", "state", "grade", "not_established", "changes_since", "timeline", "waterfall", "chart"}
    | {"step_table", *DIAGNOSIS, *STEP_PARTS, *ABOUT_STEPS, "actions", "verification", "steps_remark"}
)


def conclude_incident(incident: Incident, conclusion: Conclusion, source: str, event: str) -> None:
    """Apply a conclusion.  `source` names the notes, and `event` is the title without our cause."""
    _keep_automatic(incident)
    incident["noted"] = parts = note_parts.write_parts(conclusion)
    if {key for key, value in conclusion.items() if value} == {"heading", "incident", "summary"}:
        parts["is_only_title"] = True
    for key in ("impact", "state"):
        if key in parts:
            incident[key] = note_parts.write_entries(parts[key])
    cited = [*map(note_parts.write_citation, conclusion["evidence"])]
    if conclusion["rejected"] or conclusion["cause"]:
        _replace_cause(incident, conclusion, parts, cited)
    else:
        is_removed = "evidence" in parts.get("removed_parts", ())
        incident["evidence"] = cited if is_removed else [*incident["evidence"], *cited]
    _replace_title(incident, parts, event)
    if "cause" in parts or "steps" in parts:
        replace_steps(incident, parts.get("steps", ()))
    incident["done"] = note_parts.write_entries(*conclusion["actions"])
    incident["remarks"] = note_parts.write_remarks(conclusion)
    incident["withheld"] = conclusion.get("withheld", [])
    incident["attribution"] = note_parts.write_attribution(conclusion, source)
    incident["noted_events"] = edit_timeline(list_own_events(incident), conclusion)
    merge_plain_timeline(incident, conclusion)
    withdraw_chart_labels(incident)


def withdraw_cause(incident: Incident, event: str, reason: str = "") -> None:
    """Take our cause from an incident, for a `reason` or because the author explains the whole case."""
    _keep_automatic(incident)
    noted = incident.setdefault("noted", {})
    noted["cause"], incident["not_established"] = NOT_ESTABLISHED if reason else "", reason
    _replace_title(incident, noted, event)
    if reason:
        incident["grade"] = "failure"
        incident["timeline"] = [row for row in incident["timeline"] if row["kind"] not in ("cause", "repair")]
    _clear_diagnosis(incident)
    replace_steps(incident)


def withdraw_steps(incident: Incident, kinds: Collection[str]) -> None:
    """Take from an incident those of our steps that the steps for the whole case replace."""
    _keep_automatic(incident)
    noted = incident.setdefault("noted", {})
    noted["steps"] = {kind: [] for kind in kinds} | noted.get("steps", {})
    replace_steps(incident, kinds)


def _keep_automatic(incident: Incident) -> None:
    if "automatic" not in incident:
        incident["automatic"] = deepcopy({key: value for key, value in incident.items() if key in REPLACED})


def _replace_title(incident: Incident, parts: NotedParts, event: str) -> None:
    """Use the title from the notes, or only the event if the notes withdraw our title or our explanation."""
    title = parts.get("title", "").replace("`", "")
    if title and all(entry["finding"] != incident["title"]["finding"] for entry in incident["failure"]):
        incident["failure"].insert(0, incident["title"] | {"text": event})
    if "title" in parts or "cause" in parts:
        incident["title"] = incident["title"] | {"text": title or event, "basis": NOTES if title else None}


def _replace_cause(incident: Incident, conclusion: Conclusion, parts: NotedParts, cited: Sequence[Entry]) -> None:
    cause = parts.setdefault("cause", NOT_ESTABLISHED)
    if conclusion["rejected"]:
        ours = [f"{own['text']} {own['quote']}".strip() for own in incident["cause"] if own.get("grade") == "cause"]
        proposed = f'The automatic analysis had named as the cause: "{ours[0]}" ' if ours else ""
        rejection = join_texts(f"{proposed}Rejected in the notes:", conclusion["rejected"])
        incident["ruled_out"].append(make_entry(rejection, basis=NOTES))
    _clear_diagnosis(incident)
    incident["grade"] = grade = "cause" if conclusion["is_established"] else "failure"
    entries = [make_entry(cause or NOT_ESTABLISHED, basis=NOTES), *cited]
    incident["cause"] = [entry | {"grade": grade} for entry in entries]
    incident["not_established"] = "" if conclusion["is_established"] else entries[0]["text"]


def _clear_diagnosis(incident: Incident) -> None:
    """Remove our interpretations.  An author's cause and a rejection remove the same parts."""
    incident["waterfall"] = incident["step_table"] = None
    for key in DIAGNOSIS:
        incident[key] = []
    incident.pop("changes_since", None)
    if chart := incident.get("chart"):
        incident["chart"] = drop_inferences(chart)


def drop_inferences(chart: Chart) -> Chart:
    """Return a chart for an author's cause: without arrows, the good run and the suspected units."""
    lanes: list[Lane] = [
        {**lane, "rows": _drop_units(lane["rows"])} for lane in chart["lanes"] if lane["kind"] != "comparison"
    ]
    return {**chart, "lanes": lanes, "arrows": []}


def _drop_units(rows: list[Row]) -> list[Row]:
    return [row for row in rows if row["kind"] != "unit"]
