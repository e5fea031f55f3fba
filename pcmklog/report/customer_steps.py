"""Steps for a reader who does not have pcmklog.

A step that runs one of our commands is left out.  A reference to one is resolved like a link: the name of a page
gives its title, and the sentence with its conditions stays whole.  Only code in backticks is looked at, never the
words around it.  Notes are never changed.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import cache
from typing import Any, Final, cast

from pcmklog import packaged
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.plan_parts import list_plan_steps
from pcmklog.report.postmortem.types import Incident, Postmortem
from pcmklog.rules.advice.runbook import load_guides

OWN_COMMAND = re.compile(r"(?m)^ *`pcmklog (?!explain )[^`\n]+`$")
REFERENCE = re.compile(r"`pcmklog (?:explain (?P<page>[\w-]+)|(?P<command>check|explain|why))`")
STEP_KEYS: Final = "now", "fix", "prevention"


@cache
def _load_words() -> dict[str, Any]:
    words = packaged.table(__package__, "customer_steps.toml")
    guides = load_guides()
    return words | {"titles": words["titles"] | {name: guide["title"] for name, guide in guides.items()}}


def adapt_steps(steps: Iterable[str]) -> list[str]:
    """Return the steps that a customer can take, with titles in the place of references to our commands."""
    return [REFERENCE.sub(_resolve_reference, step) for step in steps if not OWN_COMMAND.search(step)]


def _resolve_reference(reference: re.Match[str]) -> str:
    words = _load_words()
    if page := reference["page"]:
        return str(words["guide"].format(title=words["titles"].get(page, page)))
    return str(words["commands"][reference["command"]])


def adapt_report(report: Report) -> Report:
    """Return a copy of the report whose post-mortem has the steps for a customer."""
    postmortem: Postmortem = report["postmortem"]
    adapted: dict[str, Any] = {
        "actions": adapt_steps(postmortem["actions"]),
        "traps": postmortem["traps"][:-1] if postmortem.get("traps_left_out") else postmortem["traps"],
        "traps_left_out": 0,
        "incidents": [*map(_adapt_incident, postmortem["incidents"])],
        "other_incidents": [*map(_adapt_incident, postmortem.get("other_incidents", ()))],
        "planned_work": [
            work | {"actions": adapt_steps(work["actions"])} for work in postmortem.get("planned_work", ())
        ],
    }
    summary = [entry for entry in postmortem["summary"] if not entry.get("is_for_engineer")]
    return {**report, "postmortem": cast("Postmortem", {**postmortem, **adapted, "summary": summary})}


def _adapt_incident(incident: Incident) -> Incident:
    adapted = incident.copy()
    automatic: Row = incident.get("automatic", incident)
    ours = {step for key in STEP_KEYS for step in automatic[key]}

    def adapt_ours(steps: Iterable[str]) -> list[str]:
        return [new for step in steps for new in (adapt_steps([step]) if step in ours else [step])]

    adapted["actions"] = adapt_ours(incident["actions"])
    for key in STEP_KEYS:
        adapted[key] = adapt_ours(incident[key])
    adapted["plan"] = list_plan_steps(adapted["now"], adapted["fix"])
    if "automatic" in incident:
        adapted["automatic"] = incident["automatic"] | {key: adapt_steps(automatic[key]) for key in STEP_KEYS}
    adapted["suspects"] = [
        suspect | {"test": "".join(adapt_steps([suspect.get("test", "")]))} for suspect in incident["suspects"]
    ]
    return adapted
