"""Look up what `lessons.toml` says about a finding or a class of causes."""

from __future__ import annotations

from functools import cache
from typing import Any

from pcmklog import packaged
from pcmklog.report.facts import Row


@cache
def load_lessons() -> dict[str, Any]:
    """Return the table."""
    return packaged.table(__package__, "lessons.toml")


def find_lesson(finding: Row, key: str) -> str:
    """Return an entry for a finding: that of its variant, else of its operation, else of its code."""
    table, code = load_lessons()["finding"], finding.get("code")
    names = (f"{code} {finding.get('variant')}", f"{code} {finding.get('operation')}", code)
    return next((str(table[name][key]) for name in names if key in table.get(name, ())), "")


def find_reason_lesson(reason: str | None, key: str) -> str:
    """Return an entry for a class of causes."""
    return str(load_lessons()["reason"].get(reason, {}).get(key, ""))
