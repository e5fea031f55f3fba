"""The incidents as a key of the report: what happened, what was down, what began it and how it ended."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from pcmklog.incidents.diagnosis.diagnose import Diagnosis
from pcmklog.incidents.evidence import shown
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.verdict import account
from pcmklog.model import Finding, Section
from pcmklog.report.data.services import list_outages
from pcmklog.report.data.types import IncidentRow
from pcmklog.store import Store
from pcmklog.words import NOBODY, clock, format_iso, full_stop, natural


def incidents(
    store: Store, found: Sequence[Incident], findings: Sequence[Finding], diagnoses: Mapping[str, Diagnosis]
) -> list[IncidentRow]:
    """The key `incidents`, in the order of telling."""
    by_id = {finding.id: finding for finding in findings}
    return [_incident(store, incident, by_id, diagnoses.get(incident.id)) for incident in found]


def _incident(
    store: Store, incident: Incident, by_id: Mapping[str, Finding], diagnosis: Diagnosis | None
) -> IncidentRow:
    title, *sentences = account(incident, by_id, describe_causes(diagnosis))
    _, *brief = account(incident, by_id, describe_causes(diagnosis), followed=False)
    return {
        "id": incident.id,
        "severity": incident.severity,
        "began": format_iso(incident.began),
        "ended": format_iso(incident.ended),
        "nodes": sorted(incident.nodes, key=natural),
        "title": title,
        "sentences": sentences,
        "brief": brief,
        "headline": incident.headline,
        "root": incident.root,
        "findings": list(incident.findings),
        "services": list_outages(incident.outages),
        "returned": [{"node": name, "at": format_iso(at)} for name, at in sorted(incident.returned.items())],
        "diagnosis": _describe_diagnosis(store, diagnosis) if diagnosis else None,
    }


def describe_causes(diagnosis: Diagnosis | None) -> list[str]:
    """Return a sentence for each cause in a diagnosis, with its node and time."""
    sentences = []
    for one in (one for one in diagnosis.statements if one.role == "cause") if diagnosis else ():
        when = "" if one.at is None else f"at {clock(one.at)}"
        place = f"On {one.node} {when}".strip() if one.node and one.node != NOBODY else when.replace("at", "At", 1)
        sentences.append(full_stop(f"{place}, {one.text}" if place else one.text))
    return sentences


def _describe_diagnosis(store: Store, diagnosis: Diagnosis) -> Section:
    proofs = [one.proof for one in diagnosis.statements if one.proof is not None]
    lines = dict(zip(proofs, store.evidences(proofs, most=1), strict=True))
    return {
        "statements": [
            {
                "role": one.role,
                "basis": one.basis,
                "at": format_iso(one.at),
                "node": one.node,
                "text": one.text,
                "evidence": [shown(line) for line in lines[one.proof]] if one.proof is not None else [],
            }
            for one in diagnosis.statements
        ],
        "reason": diagnosis.reason,
        "searched": diagnosis.searched,
        "ruled_out": [*diagnosis.ruled_out],
        "not_covered": [*diagnosis.not_covered],
        "fix": diagnosis.fix or None,
    }
