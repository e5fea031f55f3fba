"""The incidents as a key of the report: what happened, what was down, what began it and how it ended."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from pcmklog.findings.evidence import time
from pcmklog.findings.incidents import Incident
from pcmklog.findings.verdict import account
from pcmklog.model import Finding
from pcmklog.report.content.services import outage
from pcmklog.report_types import IncidentRow
from pcmklog.words import natural


def incidents(found: Sequence[Incident], findings: Sequence[Finding]) -> list[IncidentRow]:
    """The key `incidents`, in the order of telling."""
    by_id = {finding.id: finding for finding in findings}
    return [_incident(incident, by_id) for incident in found]


def _incident(incident: Incident, by_id: Mapping[str, Finding]) -> IncidentRow:
    title, *sentences = account(incident, by_id)
    _, *brief = account(incident, by_id, followed=False)
    return {
        "id": incident.id,
        "severity": incident.severity,
        "began": time(incident.began),
        "ended": time(incident.ended),
        "nodes": sorted(incident.nodes, key=natural),
        "title": title,
        "sentences": sentences,
        "brief": brief,
        "headline": incident.headline,
        "root": incident.root,
        "findings": list(incident.findings),
        "services": [outage(row) for row in incident.outages],
        "returned": [{"node": name, "at": time(at)} for name, at in sorted(incident.returned.items())],
    }
