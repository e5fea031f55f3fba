"""Steps for a reader who does not have pcmklog.

A step that runs one of our commands is left out.  A reference to one is resolved like a link, and the sentence with its
conditions stays whole.  If a guide or runbook fits the cluster, the reference points to its text, which `list_guides`
provides for the end of the post-mortem.  Any other reference promises nothing.  A bare pointer to a guide that is only
further reading is left out.  Apart from that, only code in backticks is looked at.  Notes are never changed.
"""

import re
from collections.abc import Collection, Iterable
from dataclasses import replace
from functools import cache, partial
from typing import Any, Final, NamedTuple, cast

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.data.postmortem.types import Incident, Postmortem, list_plan_steps
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.rules.advice.environment import ANY_RELEASE, FACTS, Environment, stack_environment
from pcmklog.rules.advice.guard import refer_to_guides
from pcmklog.rules.advice.render import render_steps, state_goals
from pcmklog.rules.advice.runbook import load_guides
from pcmklog.words import version_key

OWN_COMMAND = compile_lazily(r"(?m)^ *`pcmklog (?!explain )[^`\n]+`$")
REFERENCE = compile_lazily(r"`pcmklog (?:explain (?P<page>[\w-]+)|(?P<command>check|explain|why))`")
STEP_KEYS: Final = "now", "fix", "prevention"


class Guide(NamedTuple):
    """A procedure for the end of a post-mortem.

    The `conditions` are sentences that must be true before it is followed.  The `steps` have the form of those of a
    plan, and may refer to each other by number, so they must be numbered from 1.  `tested` says how the steps were
    tested, and is empty if they were not.
    """

    title: str
    conditions: str
    steps: list[str]
    tested: str


@cache
def _load_words() -> dict[str, Any]:
    words = packaged.table(__package__, "customer_steps.toml")
    guides = load_guides()
    return words | {"titles": words["titles"] | {name: guide["title"] for name, guide in guides.items()}}


def adapt_steps(steps: Iterable[str], report: Report | None = None) -> list[str]:
    """Return the steps that a customer can take.  Without a report, no reference points to a printed guide."""
    kept = [step for step in steps if not OWN_COMMAND.search(step)]
    printed = _list_fitting_pages(kept, report) if report else []
    return [_resolve_references(_drop_further_reading(step), printed) for step in kept]


def _drop_further_reading(step: str) -> str:
    """Return a step without the pointers to guides that the step does not need."""
    for page in _load_words()["further-reading"]:
        step = step.replace(f" {refer_to_guides([page])}", "")
    return step


def list_guides(steps: Iterable[str], report: Report) -> list[Guide]:
    """Return the procedures that `adapt_steps` announces for some steps, which must not have been adapted yet."""
    printed = _list_fitting_pages((step for step in steps if not OWN_COMMAND.search(step)), report)
    guides = []
    for name in printed:
        guide = _write_guide(name, _read_environment(report))
        own_steps = [_resolve_references(step, printed, is_in_guide=True) for step in guide.steps]
        conditions = _resolve_references(guide.conditions, printed, is_in_guide=True)
        guides.append(guide._replace(conditions=conditions, steps=own_steps))
    return guides


def _list_fitting_pages(steps: Iterable[str], report: Report) -> list[str]:
    """Return the guides that some steps refer to, and that are known to fit the cluster."""
    pages = dict.fromkeys(found["page"] for step in steps for found in REFERENCE.finditer(step) if found["page"])
    return [page for page in pages if _fits(page, _read_environment(report))]


def _fits(page: str, environment: Environment) -> bool:
    """Return whether a page recovers data and suits the cluster.  The steps have the commands for everything else."""
    return page in _load_words()["printed"] and bool(environment.satisfies(load_guides()[page]["needs"]))


def _read_environment(report: Report) -> Environment:
    """Return the stack and the versions of Pacemaker that a report shows; nothing is known of a mixed stack."""
    stacks = {node["stack"] for node in report["nodes"] if node["stack"]}
    if len(stacks) != 1 or not stacks <= {*FACTS["stack"]}:
        return Environment()
    (stack,) = stacks
    versions = [key[:3] for node in report["nodes"] if (key := version_key(node["versions"].get("pacemaker")))]
    environment = stack_environment(stack, pacemaker=stack != "heartbeat" or bool(versions))
    bounds = (min(versions), max(versions)) if versions else environment.releases.get("pacemaker", ANY_RELEASE)
    return replace(environment, releases={**environment.releases, "pacemaker": bounds})


def _write_guide(name: str, environment: Environment) -> Guide:
    guide = load_guides()[name]
    return Guide(guide["title"], guide["safe_if"], _render(guide["steps"], environment), guide.get("tested", ""))


def _render(template: str, environment: Environment) -> list[str]:
    texts = (state_goals(step).text for step in render_steps(template, environment))
    return ["\n".join(line.strip() for line in text.strip().splitlines()) for text in texts]


def _resolve_references(text: str, printed: Collection[str], *, is_in_guide: bool = False) -> str:
    return REFERENCE.sub(partial(_resolve_reference, printed=printed, is_in_guide=is_in_guide), text)


def _resolve_reference(reference: re.Match[str], printed: Collection[str], *, is_in_guide: bool) -> str:
    words, page = _load_words(), reference["page"]
    if not page:
        return str(words["commands"][reference["command"]])
    title = words["titles"].get(page)
    if title is None:
        return str(words["untitled"])
    if page in printed:
        return str(words["other-guide" if is_in_guide else "guide"].format(title=title))
    return str(words["unprinted"].format(task=title[0].lower() + title[1:]))


def adapt_report(report: Report) -> Report:
    """Return a copy of the report whose post-mortem has the steps for a customer."""
    postmortem: Postmortem = report["postmortem"]
    adapted: dict[str, Any] = {
        "actions": adapt_steps(postmortem["actions"], report),
        "traps": postmortem["traps"][:-1] if postmortem.get("traps_left_out") else postmortem["traps"],
        "traps_left_out": 0,
        "incidents": [_adapt_incident(incident, report) for incident in postmortem["incidents"]],
        "other_incidents": [_adapt_incident(incident, report) for incident in postmortem.get("other_incidents", ())],
        "planned_work": [
            work | {"actions": adapt_steps(work["actions"])} for work in postmortem.get("planned_work", ())
        ],
    }
    summary = [entry for entry in postmortem["summary"] if not entry.get("is_for_engineer")]
    return {**report, "postmortem": cast("Postmortem", {**postmortem, **adapted, "summary": summary})}


def _adapt_incident(incident: Incident, report: Report) -> Incident:
    adapted = incident.copy()
    automatic: Row = incident.get("automatic", incident)
    ours = {step for key in STEP_KEYS for step in automatic[key]}
    preventive = ours.difference(automatic["now"], automatic["fix"])  # the post-mortem prints no guide for these

    def adapt(steps: Iterable[str]) -> list[str]:
        return [new for step in steps for new in adapt_steps([step], None if step in preventive else report)]

    def adapt_ours(steps: Iterable[str]) -> list[str]:
        return [new for step in steps for new in (adapt([step]) if step in ours else [step])]

    adapted["actions"] = adapt_ours(incident["actions"])
    for key in STEP_KEYS:
        adapted[key] = adapt_ours(incident[key])
    adapted["precautions"] = adapt_ours(incident.get("precautions", ()))
    adapted["closing_steps"] = adapt_ours(incident.get("closing_steps", ()))
    adapted["plan"] = list_plan_steps(adapted["now"], adapted["fix"])
    if "automatic" in incident:
        adapted["automatic"] = incident["automatic"] | {key: adapt(automatic[key]) for key in STEP_KEYS}
    adapted["suspects"] = [
        suspect | {"test": "".join(adapt_steps([suspect.get("test", "")]))} for suspect in incident["suspects"]
    ]
    return adapted
