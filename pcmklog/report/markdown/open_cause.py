"""What a post-mortem can state of an incident for which the diagnosis has no cause."""

from __future__ import annotations

from collections.abc import Iterable

from pcmklog.report import facts
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.types import NOTES, Entry, Incident, make_entry, select_entries
from pcmklog.report.quotations import format_message

MAX_EFFECTS, MAX_LINES = 2, 5


def _index_findings(report: Report) -> dict[str, Row]:
    return {row["id"]: row for row in facts.get_rows(report, "findings")}


def restate_headline(report: Report, incident: Incident) -> list[Entry]:
    """Return the finding of the headline with the place of its line, which need not name the fault."""
    finding = _index_findings(report).get(incident["title"]["finding"] or "")
    if finding is None:
        return []
    lines = [line for entry in incident["evidence"] if entry["basis"] != NOTES for line in entry["lines"]]
    return [make_entry(finding["title"], lines[:1], at=finding["at"], finding=finding["id"])]


def find_first_failure(report: Report, incident: Incident) -> Entry | None:
    """Return the failure at the root of an incident, unless it is told as the trigger."""
    root = next((row["root"] for row in facts.get_rows(report, "incidents") if row["id"] == incident["id"]), None)
    if root is None or any(entry["finding"] == root for entry in incident["trigger"]):
        return None
    failures = [entry for entry in incident["cause"] if entry.get("grade") == "failure"]
    return next((entry for entry in (*failures, *restate_headline(report, incident)) if entry["finding"] == root), None)


def list_effects(report: Report, incident: Incident, first: Entry) -> list[str]:
    """Return the titles of the main faults that a failure led to, without those that another paragraph has."""
    findings = _index_findings(report)
    others = (first, *incident["worse"], *incident["trigger"], *incident.get("failure", ()))
    shown = {entry["finding"] for entry in others if entry is first or not entry.get("is_omitted")}
    rows = (row for row in incident["timeline"] if row["kind"] == "fault" and not row.get("is_detail"))
    keys = dict.fromkeys(key for row in rows for key in row["findings"][:1] if key not in shown)
    return [findings[key]["title"] for key in keys if first["finding"] in _find_ancestors(findings, key)][:MAX_EFFECTS]


def _find_ancestors(findings: dict[str, Row], key: str) -> set[str]:
    ancestors: set[str] = set()
    pending = [key]
    while pending:
        parents = set(findings.get(pending.pop(), {}).get("caused_by", ())) - ancestors
        ancestors |= parents
        pending.extend(parents)
    return ancestors


def quote_key_lines(incident: Incident, shown: Iterable[Entry]) -> list[Entry]:
    """Return the logged key lines whose messages the `shown` entries do not quote."""
    quotes = [entry["quote"] for entry in shown if entry["quote"]]
    entries = []
    for entry in select_entries(incident, "key_lines"):
        if entry["text"] or not entry["lines"]:
            continue
        message = format_message(entry["lines"][0]["text"])
        if not any(quote in message for quote in quotes):
            entries.append(make_entry("", entry["lines"], quote=message, at=entry["at"]))
    return entries[:MAX_LINES]
