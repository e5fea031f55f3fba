"""Merge the steps that an author wrote in notes with the steps that pcmklog recommends ("our" steps).

There are three kinds of steps: `now`, `fix` and `prevention`.  An incident keeps our original steps in `automatic` and
the author's in `noted`.  This module rebuilds the lists that reports print from both.  Our steps of a kind are dropped
if the author replaces that kind or gives another cause, but steps that protect data are kept as long as possible.
"""

from collections.abc import Collection

from pcmklog.report.data.postmortem.types import NOTES, Incident, NotedParts, Postmortem, list_plan_steps
from pcmklog.report.facts import Row
from pcmklog.report.notes.note_types import STEP_PARTS


def list_noted_steps(parts: NotedParts) -> list[str]:
    """Return an author's steps in the order in which they are taken."""
    return [step for kind in STEP_PARTS for step in parts.get("steps", {}).get(kind, ())]


def replace_steps(incident: Incident, kinds: Collection[str] = ()) -> None:
    """Mark our steps of these `kinds` as replaced too, and rebuild the incident's steps.  It must have `automatic`.

    A reader cannot tell our fix from our preventive steps, so `Prevent` replaces both, unless data is at risk.
    """
    noted, ours = incident.setdefault("noted", {}), incident["automatic"]
    replaced = {*noted.get("replaced_steps", ()), *kinds}
    if "prevention" in kinds and not ours.get("precautions"):
        replaced.add("fix")
    noted["replaced_steps"] = [kind for kind in STEP_PARTS if kind in replaced]
    kept = _select_kept_steps(incident, replaced)
    for kind in STEP_PARTS:
        authored_steps = noted.get("steps", {}).get(kind, [])
        our_steps = [step for step in ours[kind] if step in kept]
        # The author's steps come before ours, but after our warnings.
        warnings = [step for step in our_steps if authored_steps and step in ours.get("precautions", ())]
        incident[kind] = [*dict.fromkeys((*warnings, *authored_steps, *our_steps))]
    incident["actions"] = [*incident["now"], *incident["fix"]]
    incident["plan"] = list_plan_steps(incident["now"], incident["fix"])
    for key in ("precautions", "closing_steps", "essential_steps", "repair_steps", "for_engineer"):
        incident[key] = [step for step in ours.get(key, ()) if step in kept]
    _drop_outdated_references(incident, kept)


def _drop_outdated_references(incident: Incident, kept: set[str]) -> None:
    """Remove the outline of our plan, and the remarks about that plan, if they no longer match the steps."""
    ours = incident["automatic"]
    has_lost_all_actions = kept.isdisjoint(ours["actions"])
    has_new_start = incident["now"] != ours["now"] or has_lost_all_actions
    if has_new_start or any(key_step["step"] not in kept for key_step in incident.get("key_steps", ())):
        incident["key_steps"] = []
    if has_lost_all_actions:
        incident["steps_remark"] = ""
    if has_new_start:
        incident["steps_of"], incident["required_steps"] = None, len(incident["now"])
        incident.pop("same_steps_as", None)


def _select_kept_steps(incident: Incident, replaced: Collection[str]) -> set[str]:
    """Return those of our steps that stay.  Only `Now` removes a step that protects data or restores the service."""
    ours, has_our_cause = incident["automatic"], "cause" not in incident["noted"]
    kept = {step for kind in STEP_PARTS if has_our_cause and kind not in replaced for step in ours[kind]}
    if "now" not in replaced:
        kept.update(ours.get("essential_steps", ()))
    elif not kept.isdisjoint(ours["fix"]):  # our fix is not safe without its warnings
        kept.update(ours.get("precautions", ()), ours.get("closing_steps", ()))
    is_rejected = any(entry.get("basis") == NOTES for entry in incident["ruled_out"])
    is_our_cause_replaced = not has_our_cause and ours["grade"] == "cause"
    # Our cause counts as wrong only if the author rejects it, or says that no cause is established.
    if is_our_cause_replaced and (is_rejected or incident["grade"] != "cause"):
        kept.difference_update(ours.get("repair_steps", ()))  # the repair of a wrong cause restores nothing
    return kept


def list_dropped_steps(postmortem: Postmortem) -> list[str]:
    """Return those of our steps that the notes have removed from the whole report."""
    owners: list[Row] = [postmortem, *postmortem["incidents"], *postmortem.get("other_incidents", ())]
    keys = "actions", "prevention"
    ours = (step for owner in owners for key in keys for step in owner.get("automatic", {}).get(key, ()))
    left = {step for owner in owners for key in keys for step in owner.get(key, ())}
    return [step for step in dict.fromkeys(ours) if step not in left]
