"""Turn a conclusion into the parts, entries and statements that the reports print."""

from collections.abc import Sequence
from itertools import filterfalse

from pcmklog.report import facts, wording
from pcmklog.report.blocks.code_blocks import extract_opening, join_texts, omit_code
from pcmklog.report.blocks.quotations import format_message
from pcmklog.report.data.postmortem.types import MAX_WHOLE_MESSAGE, NOTES, Entry, NotedParts, Statement, make_entry
from pcmklog.report.notes.note_phrases import is_removal
from pcmklog.report.notes.note_types import STEP_PARTS, TEXT_PARTS, CheckedCitation, Conclusion, NotedEvent
from pcmklog.words import full_stop, list_first


def write_parts(conclusion: Conclusion) -> NotedParts:
    """Return the texts and the steps of a conclusion.  An established cause is also the title, if there is no other."""
    parts: NotedParts = {}
    if summary := omit_code(conclusion["summary"]):
        parts["title"] = "" if is_removal(summary) else summary
    elif conclusion["is_established"] and (opening := extract_opening(conclusion["cause"])):
        parts["title"] = opening
    if cause := conclusion["cause"]:
        parts["cause"] = "" if is_removal(cause) else cause
    for key in TEXT_PARTS:
        if key in conclusion and (text := conclusion[key]):
            parts[key] = "" if is_removal(text) else text
    steps = {kind: [*filterfalse(is_removal, conclusion[kind])] for kind in STEP_PARTS if conclusion[kind]}
    if steps:  # the value `none` gives an empty list, and an empty field gives no key
        parts["steps"], parts["replaced_steps"] = steps, [*steps]
    if "removed_parts" in conclusion:
        parts["removed_parts"] = conclusion["removed_parts"]
    return parts


def write_entries(*texts: str) -> list[Entry]:
    """Return an entry for each of an author's texts that is not empty."""
    return [make_entry(text, basis=NOTES) for text in texts if text]


def write_remarks(conclusion: Conclusion) -> list[Entry]:
    """Return the remarks, and before them a summary with code, which a title cannot show."""
    summary = conclusion["summary"]
    return write_entries("" if omit_code(summary) == summary else summary, *conclusion["remarks"])


def write_citation(citation: CheckedCitation) -> Entry:
    """Return the entry for a citation.  Only an engineer sees one that is not verified."""
    remark = citation["remark"] and full_stop(citation["remark"])
    if citation["line"]:
        whole = format_message(citation["line"]["text"])
        is_fragment = citation["quote"] and citation["quote"] in whole and len(whole) <= MAX_WHOLE_MESSAGE
        message = whole if is_fragment else citation["quote"]
        return make_entry(remark, [citation["line"]], at=citation["at"], basis=NOTES) | {"message": message}
    text = f'Citation not verified: {citation["source"]} "{citation["quote"]}". {citation["problem"]} {remark}'
    return make_entry(text.strip(), basis=NOTES) | {"unverified": True}


def write_attribution(conclusion: Conclusion, source: str) -> str:
    """Return the sentences that tell an engineer which parts are the author's, and what was checked."""
    parts, removed = write_parts(conclusion), conclusion.get("removed_parts", ())
    is_overruled = bool(conclusion["rejected"] or conclusion["cause"])
    is_written = {
        "title": "title" in parts,
        "question": "question" in parts,
        "cause": is_overruled,
        "evidence": bool(conclusion["evidence"]) or "evidence" in removed,
        "impact": "impact" in parts,
        "final state": "state" in parts,
        "risks": "risks" in parts,
        "steps": "steps" in parts,
        "open questions": "doubts" in parts,
        "actions": bool(conclusion["actions"]),
        "remarks": bool(write_remarks(conclusion)),
        "changes to the timeline": bool(conclusion["timeline"])
        or "timeline" in removed
        or not conclusion.keys().isdisjoint(("hidden_entries", "reworded_entries", "kept_entries")),
    }
    named = list_first([noun for noun in is_written if is_written[noun]], len(is_written))
    return f"From {source}: {named}. {_describe_check(conclusion['evidence'])}" if named else ""


def _describe_check(citations: Sequence[CheckedCitation]) -> str:
    if not (quoted := [citation for citation in citations if citation["quote"] or not citation["verified"]]):
        return "They have no quotation to check, and pcmklog does not check reasoning or commands."
    count = f"{sum(citation['verified'] for citation in quoted)} of {len(quoted)} verified"
    return f"pcmklog checked the quotations ({count}), not the reasoning or the commands."


def write_statement(conclusion: Conclusion, source: str, event: str) -> Statement:
    """Return a conclusion as a section of its own, with the labels of the notes."""
    labelled = {
        "Question": [conclusion.get("question", "")], "Timeline": [*map(_spell_event, conclusion["timeline"])],
        "Now": conclusion["now"], "Fix": conclusion["fix"], "Prevent": conclusion["prevention"],
        "Action": conclusion["actions"], "Remark": conclusion["remarks"], "Impact": [conclusion.get("impact", "")],
        "Final state": [conclusion.get("state", "")], "Still at risk": [conclusion.get("risks", "")],
        "Open questions": [conclusion.get("doubts", "")],
    }  # fmt: skip
    attribution = f"From {source}."
    if conclusion["cause"] or conclusion["evidence"] or any(conclusion[key] for key in STEP_PARTS):
        attribution += f" {_describe_check(conclusion['evidence'])}"
    cause = conclusion["cause"] and join_texts("Cause:", conclusion["cause"])
    statement: Statement = {
        "title": event or conclusion["heading"] or "Notes",
        "attribution": attribution,
        "entries": [*write_entries(conclusion["summary"], cause), *map(write_citation, conclusion["evidence"])],
        "steps": [join_texts(f"{label}:", text) for label, own in labelled.items() for text in own if text],
    }
    rejected = [join_texts("Rejected:", conclusion["rejected"])] if conclusion["rejected"] else []
    if withheld := [*rejected, *conclusion.get("withheld", ())]:
        statement["withheld"] = withheld
    return statement


def _spell_event(event: NotedEvent) -> str:
    source = f" (`{facts.format_location(event['line'])}`)" if "line" in event else ""
    return f"{wording.format_second(event['at'])} {event['text']}{source}"
