"""Look up a finding in the tables: its role in an incident, its impact, and the lessons of its rule."""

from collections.abc import Sequence
from functools import cache
from math import inf
from typing import Any

from pcmklog.common import packaged
from pcmklog.incidents.failures.reasons import list_service_reasons
from pcmklog.model import EFFECT_AT, Finding
from pcmklog.rules.engine.causes import load_graph
from pcmklog.rules.engine.tables import Impact, find_table
from pcmklog.words import PLACEHOLDER, fill_placeholders

NOT_DONE = ("pending", "lost-race")  # the variants of a fencing operation that is not known to have been carried out


def get_impact(code: str) -> Impact:
    """Return the impact of a rule's findings."""
    return find_table(code).impact


def get_time_of_effect(finding: Finding) -> float | None:
    """Return when a finding took effect; some things, such as fencing, are done only when they end."""
    if EFFECT_AT in finding.extra:
        return float(finding.extra[EFFECT_AT])
    return finding.until if get_impact(finding.code).at_end and finding.until is not None else finding.at


def find_failed_refencings(findings: Sequence[Finding]) -> dict[str, Finding]:
    """Return by node the fencing operation that failed after the node's last successful one.

    Such a node must not be called fenced, because it can still be running its services.
    """
    graph = load_graph()
    fenced: dict[str, float] = {}
    for finding in findings:
        at = get_time_of_effect(finding)
        if finding.code in graph.fencings and finding.variant not in NOT_DONE and finding.node and at is not None:
            fenced[finding.node] = max(at, fenced.get(finding.node, at))
    # The less severe findings of these rules are about unfencing, or about an operation that is still pending.
    failures = (
        failure for failure in findings if failure.code in graph.failed_fencings and failure.severity == "critical"
    )
    return {
        failure.node: failure
        for failure in failures
        if failure.node and failure.at is not None and failure.at > fenced.get(failure.node, inf)
    }


@cache
def load_finding_roles() -> dict[str, Any]:
    """Return `roles.toml`."""
    return packaged.table(__package__, "roles.toml")


# ---------------------------------------------------------------------- lessons


@cache
def load_lessons() -> dict[str, Any]:
    """Return `lessons.toml`."""
    return packaged.table(__package__, "lessons.toml")


def find_lesson(finding: Finding, key: str) -> str:
    """Return a key, such as `repair`, of a rule's lessons: for the finding's variant, its operation, or any case."""
    lessons = find_table(finding.code).lessons
    variants = (*filter(None, (finding.variant, finding.operation)), "")
    values = (lesson.get(key, finding) for variant in variants for lesson in lessons if lesson.variant == variant)
    return str(next(filter(None, values), ""))


def describe_risk(finding: Finding) -> str:
    """Return a finding's `risk`.  Of several lines, only those are used whose placeholders the finding can fill."""
    lines = find_lesson(finding, "risk").splitlines()
    known = (line for line in lines if len(lines) == 1 or all(map(finding.extra.get, PLACEHOLDER.findall(line))))
    return fill_placeholders(" ".join(known), finding.extra)


def find_reason_lesson(reason: str | None, key: str) -> str:
    """Return a key of the lesson for a class of causes, from `lessons.toml` or else from a service file."""
    of_services = (entry for entry in list_service_reasons() if entry["name"] == reason)
    return str((load_lessons()["reason"].get(reason) or next(of_services, {})).get(key, ""))
