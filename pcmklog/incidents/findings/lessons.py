"""Look up what a rule's table says about a finding, and `lessons.toml` or a service's file about a class of causes."""

from functools import cache
from typing import Any

from pcmklog.common import packaged
from pcmklog.incidents.failures.reasons import list_service_reasons
from pcmklog.model import Finding
from pcmklog.rules.engine.tables import find_table
from pcmklog.words import PLACEHOLDER, fill_placeholders


@cache
def load_lessons() -> dict[str, Any]:
    """Return the table."""
    return packaged.table(__package__, "lessons.toml")


def find_lesson(finding: Finding, key: str) -> str:
    """Return an entry for a finding: that of its variant, else of its operation, else of its code."""
    lessons = find_table(finding.code).lessons
    variants = (*filter(None, (finding.variant, finding.operation)), "")
    values = (lesson.get(key, finding) for variant in variants for lesson in lessons if lesson.variant == variant)
    return str(next(filter(None, values), ""))


def describe_risk(finding: Finding) -> str:
    """Return a finding's `risk`; of several lines, those for whose placeholders it has values."""
    lines = find_lesson(finding, "risk").splitlines()
    known = (line for line in lines if len(lines) == 1 or all(map(finding.extra.get, PLACEHOLDER.findall(line))))
    return fill_placeholders(" ".join(known), finding.extra)


def find_reason_lesson(reason: str | None, key: str) -> str:
    """Return an entry for a class of causes."""
    own = (entry for entry in list_service_reasons() if entry["name"] == reason)
    return str((load_lessons()["reason"].get(reason) or next(own, {})).get(key, ""))
