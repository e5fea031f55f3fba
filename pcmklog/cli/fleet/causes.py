"""The rows of an analysed bundle, with the causes of its incidents and what its notes say about them."""

import json
import re
from collections.abc import Mapping
from typing import Any

from pcmklog.analyze import build_report
from pcmklog.cli.fleet.cited_lines import make_patterns
from pcmklog.cli.fleet.rows import Tables, extract_rows
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import CommandRun, Found, ProgramLogged, RuleStates
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.pipeline import explain
from pcmklog.query.examined import Examined
from pcmklog.report import facts
from pcmklog.report.data.types import Report
from pcmklog.report.notes.note_types import CaseNotes

UNMANAGED = (("MEM414", "in-maintenance"), ("MEM414", "unmanaged"))  # states that are their own cause, without a claim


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
