"""What differs when a language model wrote the notes: each text is marked, and our finding and precautions stay."""

from collections.abc import Sequence

from pcmklog.report.blocks.code_blocks import fence_code, join_texts, omit_code, split_code
from pcmklog.report.data.postmortem.types import NOTES, Entry, Incident, Postmortem, list_plan_steps, make_entry
from pcmklog.report.notes.note_steps import list_noted_steps
from pcmklog.report.notes.note_types import TEXT_PARTS, Conclusion
from pcmklog.report.wording import describe_open_question, flatten_text
from pcmklog.words import full_stop

SAID, UNCHECKED = "Language model:", "Language model, unchecked:"
CAUTION = "Check each step of the language model first, and back up any data that it could change."
MAX_REMARK = 600


def mark_conclusion(conclusion: Conclusion) -> Conclusion:
    """Return a conclusion whose texts name their origin, so that no view can show one without it."""
    marked = conclusion.copy()
    marked["heading"] = "" if conclusion.get("is_whole_case") else "The answer of a language model"
    for key in ("summary", "cause", "rejected"):
        marked[key] = _mark_text(conclusion[key])
    for part in TEXT_PARTS:
        if part in conclusion:
            marked[part] = _mark_text(conclusion[part])
    for steps in ("now", "fix", "prevention", "actions", "remarks"):
        marked[steps] = [_mark_paragraphs(UNCHECKED, text) for text in conclusion[steps]]
    marked["withheld"] = [join_texts(UNCHECKED, text) for text in conclusion.get("withheld", ())]
    marked["timeline"] = [event | {"text": _mark_text(event["text"])} for event in conclusion["timeline"]]
    marked["evidence"] = [cited | {"remark": _mark_text(cited["remark"])} for cited in conclusion["evidence"]]
    return marked


def _mark_text(text: str) -> str:
    return text and _mark_paragraphs(UNCHECKED if "`" in text else SAID, text)


def _mark_paragraphs(label: str, text: str) -> str:
    pieces = (fence_code(own, kind) if kind else own.replace("\n\n", f"\n\n{label} ") for own, kind in split_code(text))
    return join_texts(label, "\n".join(filter(None, pieces)))


def add_unproven_answer(postmortem: Postmortem, incident: Incident | None, conclusion: Conclusion) -> None:
    """Mention an answer that may not lead, without its steps; all that the rules found stays."""
    if not (said := flatten_text(omit_code(conclusion["cause"] or conclusion["summary"]))):
        return
    said = said if len(said) <= MAX_REMARK else "(too long; see its notes)"  # a cut could hide a secret from the mask
    text = f"Language model, unchecked and without a verified cause: {said}"
    if incident:
        incident["remarks"] = [make_entry(text, basis=NOTES)]
    else:
        postmortem["notes"].append({"severity": "info", "text": text, "finding": None, "incident": None})


def describe_own_finding(incident: Incident) -> Entry:
    """Return the headline and cause of the rules, to stand beside the model's."""
    sentences = ("pcmklog's own finding:", full_stop(incident["title"]["text"]), _describe_own_cause(incident))
    return make_entry(" ".join(filter(None, sentences))) | {"grade": "cause"}


def _describe_own_cause(incident: Incident) -> str:
    if incident["grade"] != "cause":
        return f"{describe_open_question(incident['open_question'])}."
    if incident["not_established"]:
        return incident["not_established"]
    for entry in incident["cause"]:
        if entry["grade"] == "cause":
            return f'{entry["text"]} "{entry["quote"]}"' if entry["quote"] else entry["text"]
    return ""


def restore_findings(incident: Incident, own_finding: Entry) -> None:
    """Put our finding after the cause of a model, and our impact and final state before its texts on them."""
    incident["cause"].append(own_finding)
    for key in ("impact", "state"):
        incident[key] = [*incident["automatic"][key], *(entry for entry in incident[key] if entry["basis"] == NOTES)]


def guard_case_steps(postmortem: Postmortem, conclusion: Conclusion) -> None:
    """Put the safeguards around the steps of a conclusion that is about no incident, which is the last statement."""
    statement = postmortem["statements"][-1]
    statement["steps"] = frame_steps(statement["steps"], conclusion)
    if conclusion.get("is_whole_case") and "steps" in (parts := postmortem["noted"]):
        parts["steps"], parts["replaced_steps"] = {"now": frame_steps(list_noted_steps(parts), conclusion)}, []


def frame_steps(steps: Sequence[str], conclusion: Conclusion) -> list[str]:
    """Return steps between the safeguards of a conclusion; any step of a model counts as risky."""
    before, after = conclusion.get("precautions", []), conclusion.get("closing_steps", [])
    has_steps = conclusion["now"] or conclusion["fix"] or conclusion["prevention"]
    own = [step for step in steps if step not in (*before, *after)]
    return [*before, *([CAUTION] if has_steps else []), *own, *after]


def guard_steps(incident: Incident, conclusion: Conclusion) -> None:
    """Put the precautions before the steps of a model; where copies of data may differ, before all of them."""
    if precautions := conclusion.get("precautions"):
        steps = frame_steps([*incident["now"], *incident["fix"], *conclusion["prevention"]], conclusion)
        incident.update({"now": steps, "fix": [], "prevention": [], "required_steps": len(steps)})
        incident.update({"precautions": precautions, "closing_steps": conclusion["closing_steps"]})
    elif conclusion["now"] or conclusion["fix"] or conclusion["prevention"]:
        incident.update({"now": frame_steps(incident["now"], conclusion), "required_steps": 2})
    incident["actions"] = [*incident["now"], *incident["fix"]]
    incident["plan"] = list_plan_steps(incident["now"], incident["fix"])
