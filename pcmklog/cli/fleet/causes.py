"""Make the rows of an analysed bundle, with the causes of its incidents and with its new or archived notes."""

import json
import re
from collections.abc import Mapping, Sequence
from typing import Any, cast

from pcmklog.analyze import build_report
from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.cli.fleet.cited_lines import make_patterns
from pcmklog.cli.fleet.rows import Row, Tables, extract_rows
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import CommandRun, Found, ProgramLogged, RuleStates
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.pipeline import explain
from pcmklog.query.examined import Examined
from pcmklog.report import facts
from pcmklog.report.data.types import Report
from pcmklog.report.notes.anchors import ANCHOR, resolve_heading, write_heading
from pcmklog.report.notes.note_types import CaseNotes

UNMANAGED = (("MEM414", "in-maintenance"), ("MEM414", "unmanaged"))  # states that are their own cause, without a claim

KEPT_NOTES = """
select bundle, name, case_notes, notes_modified from bundles
where case_notes is not null and bundle in (select unnest($bundles::text[]))
"""
KEPT_FINDINGS = """
select bundle, f.id, f.incident, f.code, f.node, strftime(f.time, '%Y-%m-%dT%H:%M:%S') as "at"
from findings f join incidents i using (bundle)
where i.id = f.incident and bundle in (select unnest($bundles::text[]))
order by f.code = i.headline desc, f.code = i.root desc, f.time, f.id
"""


def build_tables_and_report(done: Examined) -> tuple[Tables, Report]:
    """Return the masked rows of a bundle, and the report that they are taken from."""
    done = explain(done)
    report = build_report(done, page=False, stories=False)
    tables = extract_rows(report)
    causes = {own.incident.id: list_cause_kinds(own) for own in done.reports or ()}
    for row in tables["incidents"]:
        row["causes"] = causes.get(row["id"])
    if "case_notes" in report:
        add_notes(tables, report["case_notes"], report)
    return tables, report


def describe_internal_errors(report: Mapping[str, Any]) -> str:
    """Return a sentence on the parts of pcmklog that failed during an analysis; nothing if none did."""
    return facts.describe_incompleteness(report) if facts.list_internal_errors(report) else ""


def list_cause_kinds(report: IncidentReport) -> list[str]:
    """Return the kinds of the claims on the cause, but for those that any line or command would have."""
    kinds = {"unmanaged"} if (report.root.code, report.root.variant) in UNMANAGED else set()
    for claim in report.select_graded("cause"):
        if isinstance(claim, Found | RuleStates):
            kinds.add(claim.finding.code if claim.finding else "")
        elif not isinstance(claim, ProgramLogged | CommandRun):
            name = re.sub(r"\B(?=[A-Z])", " ", claim.family).lower()
            kind = getattr(claim, "kind", None) or getattr(claim, "effect", None)
            if isinstance(claim, Concluded) and claim.is_derived:
                kind = claim.get_value("kind")
            kinds.add(f"{name} ({kind})" if kind else name)
    return sorted(kinds - {""})


def add_notes(tables: Tables, notes: CaseNotes, report: Report) -> None:
    """Put checked notes into the rows of a bundle and of its incidents."""
    tables["bundles"][0]["case_notes"] = json.dumps(notes)
    names = {node["name"] for node in report["nodes"]}
    names |= {service["resource"] for incident in report["incidents"] for service in incident["services"]}
    for row in tables["incidents"]:
        conclusions = [conclusion for conclusion in notes["conclusions"] if conclusion["incident"] == row["id"]]
        if conclusions:
            citations = (citation for conclusion in conclusions for citation in conclusion["evidence"])
            row["cause_rejected"] = any(conclusion["rejected"] for conclusion in conclusions)
            row["cited"] = make_patterns(citations, names)


def make_outline(report: Report) -> Report:
    """Return as much of a report as is needed to tie notes to it."""
    return cast("Report", {"nodes": report["nodes"], "incidents": report["incidents"], "findings": report["findings"]})


def restore_notes(archive: Archive, analyses: Mapping[str, tuple[Tables, Report]]) -> list[str]:
    """Put the kept notes of some bundles into their new rows; return warnings on those that lost their incident."""
    with archive.reading(tables=["bundles", "incidents", "findings"]) as database:
        kept = fetch_rows(database, KEPT_NOTES, {"bundles": [*analyses]})
        findings = fetch_rows(database, KEPT_FINDINGS, {"bundles": [*analyses]})
    warnings = []
    for row in kept:
        tables, outline = analyses[row["bundle"]]
        notes = json.loads(row["case_notes"])
        old_findings = [finding for finding in findings if finding["bundle"] == row["bundle"]]
        warnings += [
            f"{row['name']}: the new analysis lacks the former incident {name}; its notes stay with the whole case."
            for name in move_conclusions(notes, old_findings, outline)
        ]
        add_notes(tables, notes, outline)
        tables["bundles"][0]["notes_modified"] = row["notes_modified"]
    return warnings


def move_conclusions(notes: CaseNotes, old_findings: Sequence[Row], report: Report) -> list[str]:
    """Tie each conclusion to the incident of a report that has its former findings, of which the first count most.

    Returns the former incidents that have no successor.  Their headings get code, node and time, for a later analysis.
    """
    incidents, lost = {incident["id"] for incident in report["incidents"]}, []
    for conclusion in notes["conclusions"]:
        former, heading = conclusion["incident"], conclusion["heading"]
        anchors = [write_heading(finding) for finding in old_findings if finding["incident"] == former]
        if ANCHOR.search(heading):
            anchors.insert(0, heading)
        successors = (resolve_heading(report, anchor) for anchor in anchors)
        conclusion["incident"] = next((name for name in successors if name in incidents), None)
        if former and conclusion["incident"] is None:
            lost.append(former)
            if anchors and anchors[0] != heading:
                conclusion["heading"] = f"{heading} {anchors[0].partition(' ')[2]}".lstrip()
    return lost
