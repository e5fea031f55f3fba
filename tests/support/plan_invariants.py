"""What holds for the plan of every incident: no prohibition is left standing, and the parts match the steps."""

import re

POSTPONEMENT = re.compile(r"\b[Dd]o not\b[^.]*\byet\b")
PROHIBITION = re.compile(r"\b[Dd]o not\b")
LIFT = re.compile(r"\b(?:[Uu]ntil|[Uu]nless|[Oo]nly when|[Dd]ecide|pcmklog explain)")
"""The words with which a step says what ends a prohibition, or which decision it leaves to the reader."""


def list_plan_faults(report):
    """Return a sentence for each plan that leaves its reader with a prohibition, or whose parts are muddled."""
    postmortem = report.get("postmortem", {})
    incidents = (*postmortem.get("incidents", ()), *postmortem.get("other_incidents", ()))
    ours = (incident for incident in incidents if "automatic" not in incident)
    return [f"{incident['id']}: {text}" for incident in ours for text in _check_plan(incident)]


def _check_plan(incident):
    steps, warnings = incident["actions"], incident.get("precautions", ())
    for place, step in enumerate(steps):
        is_safeguard = step in warnings or step in incident.get("closing_steps", ())
        forbids = (PROHIBITION if is_safeguard else POSTPONEMENT).search(step)
        if forbids and not any(map(LIFT.search, steps[place:])):
            yield f"nothing lifts the step: {step}"
    parts = [*(("restore", step) for step in incident["now"]), *(("prevent", step) for step in incident["fix"])]
    if "plan" in incident and [(step["part"], step["text"]) for step in incident["plan"]] != parts:
        yield "`plan` differs from `now` and `fix`"
