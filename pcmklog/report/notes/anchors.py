"""The heading of an incident in notes.  Numbers change when logs are added, so it also has code, node and time."""

import re

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report import wording
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row

ANCHOR = compile_lazily(r"\[(?P<code>[A-Z]+\d+)(?: on (?P<node>[^\s\]]+))?(?: at (?P<at>\d{4}-[\d:T-]{14}Z))?\]")
NUMBER = compile_lazily(r"(?i)(?:(?:incident|finding) )?([fi]\d+)\b|incident (\d+)\b")
SAME_FINDING_S = 120.0  # further logs may move the common clock, or date a finding better


def write_heading(finding: Row) -> str:
    """Return `f1 [CODE on a1 at 2026-03-01T14:02:11Z]`."""
    node = f" on {finding['node']}" if re.fullmatch(r"[\w.:-]+", finding["node"] or "") else ""
    at = f" at {finding['at'][:19]}Z" if finding["at"] else ""
    return f"{finding['id']} [{finding['code']}{node}{at}]"


def is_reference(heading: str) -> bool:
    """Return whether a heading names a finding or an incident, and is no mere title."""
    return bool(ANCHOR.search(heading) or NUMBER.match(heading))


def is_anchor(line: str) -> bool:
    """Return whether a line is only the name of an incident, or begins with a draft's whole heading."""
    line = line.replace("\\", "")
    number = NUMBER.match(line)
    rest = line[number.end() :].lstrip() if number else line
    if anchor := ANCHOR.match(rest):
        return bool(number or anchor["at"]) if anchor[0] == rest else bool(number and anchor["at"])
    return bool(number) and not rest


def has_title(heading: str) -> bool:
    """Return whether a heading has words beside the name of an incident."""
    return bool(re.search(r"\w", NUMBER.sub("", ANCHOR.sub("", heading.replace("\\", "")))))


def resolve_heading(report: Report, heading: str) -> str | None:
    """Return the id of the incident that a heading means, or of a finding that is in none."""
    if anchor := ANCHOR.search(heading.replace("\\", "")):
        name = _find_anchored(report, anchor)
    else:
        name = (number[1] or f"i{number[2]}").lower() if (number := NUMBER.match(heading)) else None
    incidents = (row["id"] for row in report["incidents"] if name in (row["id"], *row["findings"]))
    return next(incidents, None) or next((row["id"] for row in report["findings"] if row["id"] == name), None)


def _find_anchored(report: Report, anchor: re.Match[str]) -> str | None:
    """Return the nearest finding of that kind, or else the only incident that the node had at that time."""

    def measure(row: Row) -> float:
        seconds = wording.measure_seconds(anchor["at"], row["at"])
        return abs(seconds) if seconds is not None else SAME_FINDING_S + (anchor["at"] != row["at"])

    node = (anchor["node"] or "").lower()
    near = [
        row
        for row in report["findings"]
        if measure(row) <= SAME_FINDING_S
        and node in ("", *(str(name).lower() for name in (row["node"], *row["nodes"])))
    ]
    if alike := [row for row in near if row["code"] == anchor["code"]]:
        return str(min(alike, key=measure)["id"])
    names = {row["id"] for row in near if row["at"]}
    incidents = [row["id"] for row in report["incidents"] if not names.isdisjoint(row["findings"])]
    return incidents[0] if len(incidents) == 1 else None


def is_foreign_reference(report: Report, heading: str) -> bool:
    """Return whether a heading refers to an incident that the report lacks, for example because of its time range."""
    return is_reference(heading) and resolve_heading(report, heading) is None
