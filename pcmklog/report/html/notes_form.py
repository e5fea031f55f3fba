"""What the page's editor of notes starts from: a section for each incident, with the notes of the report."""

from __future__ import annotations

from pcmklog.report import facts
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.anchors import write_heading


def build_notes_form(report: Report, limit: int) -> Row:
    """Return the author and the sections; the first is about the case, and `limit` omits none that has notes."""
    notes = facts.get_section(report, "case_notes")
    findings = {row.get("id"): row for row in facts.get_rows(report, "findings")}
    conclusions = notes.get("conclusions", ())
    noted = {one["incident"]: one for one in conclusions if one["incident"]}
    apart = {one["heading"]: one for one in conclusions if not one["incident"]}
    sections = [{"heading": "", "title": "The whole case", "notes": apart.pop("", None)}]
    for number, row in enumerate(facts.get_rows(report, "incidents"), 1):
        if number <= limit or row["id"] in noted:
            finding = findings.get(row["headline"])
            heading = write_heading(finding) if finding else row["id"]
            title = f"Incident {row['id']}: {row['title'][:120]}"
            sections.append({"heading": heading, "title": title, "incident": row["id"], "notes": noted.get(row["id"])})
    sections += ({"heading": heading, "title": heading, "notes": one} for heading, one in apart.items())
    header = {"caseNumber": notes["case"]} if "case" in notes else {}
    return {"author": notes.get("author", ""), **header, "sections": sections}
