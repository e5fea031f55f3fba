"""The incidents as a key of the report: what happened, what was down, what began it and how it ended."""

from typing import TYPE_CHECKING, cast

from pcmklog.incidents.claims.concluded import date_statement
from pcmklog.incidents.claims.observed import PrimaryLost
from pcmklog.incidents.findings.evidence import build_evidence_row
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.data.services import list_incident_outages
from pcmklog.report.data.types import DiagnosisRow, EvidenceRow, IncidentRow, OperationSpanRow, OutageRow, TakeoverRow
from pcmklog.report.data.verdict import date_sentence
from pcmklog.report.narrative.clauses.claims import describe_claim
from pcmklog.state.spans import OperationSpan
from pcmklog.words import format_iso, natural

if TYPE_CHECKING:
    from pcmklog.report.narrative.plain import PlainNarrative


def build_incident_row(narrative: PlainNarrative) -> IncidentRow:
    """Convert one incident to an element of the key `incidents`."""
    report = narrative.case.report
    incident = report.incident
    with report.bind_day():
        diagnosis = _describe_diagnosis(report)
    return {
        "id": incident.id,
        "severity": incident.severity,
        "began": format_iso(incident.began),
        "ended": format_iso(incident.ended),
        "recovered": format_iso(incident.recovered),
        "open": incident.is_open,
        "nodes": sorted(incident.nodes, key=natural),
        "title": date_sentence(report.headline.finding, narrative.title),
        "sentence": narrative.title,
        "event": describe_claim(report.headline),
        "sentences": [*narrative.sentences],
        "brief": [*narrative.brief],
        "headline": incident.headline,
        "root": incident.root,
        "findings": list(incident.findings),
        "follows": list(incident.follows),
        "services": cast("list[OutageRow]", list_incident_outages(report)),
        "returned": [{"node": name, "at": format_iso(at)} for name, at in sorted(incident.returned.items())],
        "diagnosis": diagnosis,
        "takeovers": [_describe_takeover(claim) for claim in report.takeovers],
        "operations": [*map(_describe_operation, report.operations)],
    }


def _describe_operation(span: OperationSpan) -> OperationSpanRow:
    return {
        "kind": span.kind,
        "name": span.name,
        "action": span.task,
        "node": span.node,
        "began": format_iso(span.began),
        "ended": format_iso(span.ended),
        "outcome": span.outcome,
    }


def _describe_takeover(claim: PrimaryLost) -> TakeoverRow:
    takeover = claim.takeover
    return {
        "resource": takeover.outage.resource,
        "at": format_iso(takeover.outage.began),
        "from_node": takeover.outage.source,
        "to_node": takeover.successor,
        "data_lost": takeover.data_lost,
        "in_sync_until": format_iso(takeover.in_sync_until),
    }


def _describe_diagnosis(report: IncidentReport) -> DiagnosisRow | None:
    if (diagnosis := report.diagnosis) is None:
        return None
    return {
        "statements": [
            {
                "role": claim.role,
                "grade": grade,
                "basis": claim.basis,
                "at": format_iso(date_statement(claim)),
                "node": claim.node,
                "text": describe_claim(claim),
                "evidence": [cast("EvidenceRow", build_evidence_row(line))]
                if (line := report.find_line(claim))
                else [],
            }
            for claim, grade in zip(diagnosis.claims, report.statement_grades, strict=True)
        ],
        "reason": diagnosis.reason,
        "searched": found.node if (found := diagnosis.nothing_found) and found.has_logs else None,
        "ruled_out": [*map(describe_claim, diagnosis.ruled_out)],
        "not_covered": [*diagnosis.not_covered],
        "fix": report.next_step.text if report.next_step else None,
    }
