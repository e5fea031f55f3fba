"""Decide which of our steps an author's steps replace.  assets/draft-steps.js follows the same rules."""

from collections.abc import Collection, Mapping, Sequence

from pcmklog.report.narrative.keys.plan_parts import list_plan_steps
from pcmklog.report.narrative.keys.types import Incident, NotedParts
from pcmklog.report.notes.note_phrases import is_removal
from pcmklog.report.notes.note_types import STEP_PARTS, Conclusion


def read_steps(conclusion: Conclusion) -> dict[str, list[str]]:
    """Return an author's steps by kind.  The value `none` gives an empty list, and an empty field gives no key."""
    written = {"now": conclusion["now"], "fix": conclusion["fix"], "prevention": conclusion["prevention"]}
    return {kind: [step for step in steps if not is_removal(step)] for kind, steps in written.items() if steps}


def list_replaced_kinds(conclusion: Conclusion) -> list[str]:
    """Return the kinds of our steps that an author's replace.  Ours could work against a plan for another cause."""
    has_own_plan = conclusion["cause"] and (conclusion["now"] or conclusion["fix"])
    return [kind for kind in STEP_PARTS if conclusion[kind] or has_own_plan]


def list_noted_steps(parts: NotedParts) -> list[str]:
    """Return an author's steps in the order in which they are taken."""
    return [step for kind in STEP_PARTS for step in parts.get("steps", {}).get(kind, ())]


def replace_steps(incident: Incident, kinds: Collection[str]) -> None:
    """Replace our steps of some further kinds with those in `noted`.  The incident must have `automatic`.

    A reader cannot tell our fix from our preventive steps, so `Prevent` replaces both, unless data is at risk.
    """
    noted, ours = incident.setdefault("noted", {}), incident["automatic"]
    replaced = {*noted.get("replaced_steps", ()), *kinds}
    if "prevention" in kinds and not ours.get("precautions"):
        replaced.add("fix")
    noted["replaced_steps"] = [kind for kind in STEP_PARTS if kind in replaced]
    for kind in STEP_PARTS:
        if kind in replaced:
            incident[kind] = [*noted.get("steps", {}).get(kind, ())]
    if "now" in replaced:
        _keep_precautions(incident, has_our_fix="fix" not in replaced and bool(ours["fix"]))
    incident["actions"] = [*incident["now"], *incident["fix"]]
    incident["plan"] = list_plan_steps(incident["now"], incident["fix"])
    _correct_outline(incident, ours, replaces_first="now" in replaced)


def _keep_precautions(incident: Incident, *, has_our_fix: bool) -> None:
    """Put our precautions around the author's first steps, if one of our later steps needs them."""
    if not has_our_fix:
        incident["precautions"], incident["closing_steps"] = [], []
    before, after = (
        [step for step in steps if step not in incident["fix"]]
        for steps in (incident.get("precautions", ()), incident.get("closing_steps", ()))
    )
    incident["now"] = [*before, *incident["now"], *after]


def _correct_outline(incident: Incident, ours: Mapping[str, Sequence[str]], *, replaces_first: bool) -> None:
    """Remove what the incident says about steps that are gone: their summaries, their check and the remark on them."""
    left = [step for step in incident["actions"] if step in ours["now"] or step in ours["fix"]]
    incident["precautions"] = [step for step in incident.get("precautions", ()) if step in left]
    incident["closing_steps"] = [step for step in incident.get("closing_steps", ()) if step in left]
    incident["for_engineer"] = [step for step in incident.get("for_engineer", ()) if step in left]
    shown = (*left, *incident["prevention"])
    if replaces_first or any(key_step["step"] not in shown for key_step in incident.get("key_steps", ())):
        incident["key_steps"] = []
    if not left:
        incident["steps_remark"] = ""
    if replaces_first or not left:
        incident["steps_of"] = None
        incident["required_steps"] = len(incident["now"])
        incident.pop("same_steps_as", None)
