"""What the page's editor of notes starts from: a section for each incident, with the notes of the report."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pcmklog.report import facts, wording
from pcmklog.report.chart.marks import MAX_MARKS
from pcmklog.report.document.account import Account
from pcmklog.report.document.model import drop_full_stop, spell_plainly
from pcmklog.report.facts import Report, Row
from pcmklog.report.html.secret_signs import list_secret_signs
from pcmklog.report.narrative.types import NOT_FOUND
from pcmklog.report.postmortem import note_phrases
from pcmklog.report.postmortem.anchors import is_foreign_reference, write_heading
from pcmklog.report.postmortem.timeline_edits import QUOTATION_OPENING
from pcmklog.report.postmortem.types import list_closing_checks

MAX_TITLE = 120  # characters
WORDS = {
    "noCause": NOT_FOUND,
    "rejectedElsewhere": note_phrases.REJECTED_ELSEWHERE,
    "namedNotes": f"Parts of this account are from {note_phrases.NAMED_NOTES}.",
    "unnamedNotes": f"Parts of this account are from {note_phrases.UNNAMED_NOTES}.",
    "quotation": QUOTATION_OPENING,
}
"""Our words around a draft, so that the scripts have none of their own."""
PHRASES = {
    "open": note_phrases.OPEN,
    "denial": note_phrases.DENIAL,
    "agreement": note_phrases.AGREEMENT,
    "misplaced": note_phrases.MISPLACED_LABEL,
}


def build_notes_form(report: Report, accounts: Mapping[str, Account], limit: int) -> Row:
    """Return the author and the sections.  The first is about the case, and each described incident has one."""
    notes = facts.get_section(report, "case_notes")
    findings = {row.get("id"): row for row in facts.get_rows(report, "findings")}
    conclusions = notes.get("conclusions", ())
    noted = {one["incident"]: one for one in conclusions if one["incident"]}
    apart = {one["heading"]: one for one in conclusions if not one["incident"]}
    sections = [{"heading": "", "title": "The whole case", "notes": apart.pop("", None)}]
    groups = {name: row["ids"][0] for row in report["postmortem"]["overview"] for name in row["ids"]}
    for number, row in enumerate(facts.get_rows(report, "incidents"), 1):
        if number <= limit or row["id"] in noted or row["id"] in accounts:
            finding = findings.get(row["headline"])
            heading = write_heading(finding) if finding else row["id"]
            title = f"Incident {row['id']}: {row['title'][:MAX_TITLE]}"
            section = {"heading": heading, "title": title, "incident": row["id"], "notes": noted.get(row["id"])}
            section |= {"event": row.get("event", row["sentence"]), "causeGroup": groups.get(row["id"])}
            sections.append(section | (_describe_incident(accounts[row["id"]]) if row["id"] in accounts else {}))
    for heading, one in apart.items():
        is_for_engineer = is_foreign_reference(report, heading)
        sections.append({"heading": heading, "title": heading, "notes": one, "isForEngineer": is_for_engineer})
    header = {"caseNumber": notes["case"]} if "case" in notes else {}
    phrases = {name: pattern.pattern for name, pattern in PHRASES.items()}
    rules = {"words": WORDS, "phrases": phrases, "maxMarks": MAX_MARKS, "secretSigns": list_secret_signs()}
    return {"author": notes.get("author", ""), **header, "sections": sections, **rules}


def _describe_incident(account: Account) -> dict[str, Any]:
    """Return when an incident began, its title without our cause, whether we found a cause, and our last step."""
    event = spell_plainly(drop_full_stop(account.writer.resolve(account.narrative["event"])))
    grade = account.incident.get("automatic", account.incident)["grade"]
    checks = list_closing_checks(account.incident)
    return {
        "title": f"Incident {account.incident['id']}: {wording.shorten(event, MAX_TITLE)}",
        "began": account.row.get("began"),
        "event": event,
        "hasOwnCause": grade == "cause",
        "chainRestsOnCause": account.narrative["is_established"],
        "checks": checks,
        "plainCause": "".join(
            f"`{piece.text}`" if piece.kind == "name" else piece.text for piece in account.plain_cause
        ),
    }
