"""What the page's editor of notes starts from: a section for each incident, with the notes of the report."""

from typing import Any

from pcmklog.report import facts, wording
from pcmklog.report.blocks.model import drop_full_stop, spell_plainly
from pcmklog.report.chart.marks import MAX_MARKS
from pcmklog.report.facts import Row
from pcmklog.report.html.accounts import PageAccounts
from pcmklog.report.html.secret_signs import list_secret_signs
from pcmklog.report.narrative import headings
from pcmklog.report.narrative.parts import actions
from pcmklog.report.narrative.parts.account import Account
from pcmklog.report.narrative.types import NOT_ESTABLISHED, NOT_FOUND
from pcmklog.report.notes import authored, note_phrases
from pcmklog.report.notes.anchors import is_foreign_reference, write_heading
from pcmklog.report.notes.timeline_edits import QUOTATION_OPENING

MAX_TITLE = 120  # characters
WORDS = {
    "cause": headings.CAUSE,
    "noCause": NOT_FOUND,
    "rejectedElsewhere": note_phrases.REJECTED_ELSEWHERE,
    "notEstablished": NOT_ESTABLISHED,
    "concluded": authored.CONCLUDED,
    "concludedSome": authored.CONCLUDED_SOME,
    "edited": authored.EDITED,
    "quotation": QUOTATION_OPENING,
    "openWork": actions.OPEN_WORK,
    "lateWork": actions.LATE_WORK,
}
"""Our words around a draft, so that the scripts have none of their own."""
PHRASES = {
    "open": note_phrases.OPEN,
    "denial": note_phrases.DENIAL,
    "agreement": note_phrases.AGREEMENT,
    "misplaced": note_phrases.MISPLACED_LABEL,
}


def build_notes_form(document: PageAccounts, limit: int) -> Row:
    """Return the author and the sections.  The first is about the case, and each described incident has one."""
    report, accounts = document.writer.report, document.accounts
    notes = facts.get_section(report, "case_notes")
    findings = {row.get("id"): row for row in facts.get_rows(report, "findings")}
    conclusions = notes.get("conclusions", ())
    noted = {one["incident"]: one for one in conclusions if one["incident"]}
    apart = {one["heading"]: one for one in conclusions if not one["incident"]}
    end = (facts.get_section(report, "bundle").get("span") or (None, None))[1]
    heading = next((heading for heading, one in apart.items() if one.get("is_whole_case")), "")
    sections = [{"heading": heading, "title": "The whole case", "began": end, "notes": apart.pop(heading, None)}]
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
    return {"author": notes.get("author", ""), **header, "sections": sections, **rules, **_describe_case(document)}


def _describe_case(document: PageAccounts) -> Row:
    writer = document.writer
    return {
        "mainIncident": document.main_incident,
        "isByModel": writer.is_by_model,
        "disputedTitle": "" if document.accounts else facts.format_cluster_name(writer.report),
        "shortPaths": {row["path"]: row["short"] for row in writer.postmortem.get("short_paths", ())},
    }


def _describe_incident(account: Account) -> dict[str, Any]:
    """Return when an incident began, its title without our cause, and whether we found a cause."""
    event = spell_plainly(drop_full_stop(account.writer.resolve(account.narrative["event"])))
    grade = account.incident.get("automatic", account.incident)["grade"]
    return {
        "title": f"Incident {account.incident['id']}: {wording.shorten(event, MAX_TITLE)}",
        "began": account.row.get("began"),
        "event": event,
        "hasOwnCause": grade == "cause",
        "plainCause": "".join(
            f"`{piece.text}`" if piece.kind == "name" else piece.text for piece in account.plain_cause
        ),
    }
