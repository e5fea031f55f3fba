"""Diagnose an incident of a cached bundle only once for the same findings and incidents beside it."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from hashlib import sha256

from pcmklog.database.internal_errors import contain_errors, list_failed_parts
from pcmklog.database.results import pickle_value, unpickle_value
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.findings.saved import FINDINGS
from pcmklog.incidents.incident import Incident
from pcmklog.model import Finding
from pcmklog.store import Store


def hash_context(incidents: Sequence[Incident], findings: Sequence[Finding]) -> str:
    """Return a digest of the findings and incidents beside which a kept result was made."""
    context = [finding.id for finding in findings], [(one.id, one.root, one.findings) for one in incidents]
    return sha256(repr(context).encode()).hexdigest()


class Diagnoses:
    """The diagnoses of the incidents of one cluster, which may have been narrowed to a time range."""

    def __init__(self, store: Store, incidents: Sequence[Incident], findings: Sequence[Finding]) -> None:
        self._store, self._incidents, self._findings = store, incidents, findings
        self._context = hash_context(incidents, findings)
        self._ids = {id(finding): finding.id for finding in findings}
        self._shared = {finding.id: finding for finding in findings}  # the steps compare findings by identity

    def find(self, incident: Incident, by_id: Mapping[str, Finding], *, has_leads: bool) -> Diagnosis:
        """Return the diagnosis that the store has kept, or else make it; one that needed no leads holds either way."""
        results, name = self._store.results, f"diagnosis {incident.id} {self._context}"
        by_leads = f"{name} {has_leads}"
        if known := next((one for one in (name, by_leads) if one in results), None):
            kept: Diagnosis = unpickle_value(results[known], self._shared)
            return kept
        from pcmklog.incidents.causes.diagnose import diagnose_incident  # noqa: PLC0415 - it loads all moves
        from pcmklog.incidents.comparisons.collect import Leads, find_leads  # noqa: PLC0415

        def ask_for_leads() -> Leads | None:
            nonlocal name
            name = by_leads
            return find_leads(self._store, incident, self._findings, self._incidents) if has_leads else None

        diagnosis = Diagnosis()
        with contain_errors(self._store, "the diagnosis"):
            diagnosis = diagnose_incident(self._store, incident, by_id, ask_for_leads)
        if list_failed_parts(self._store):
            return replace(diagnosis, nothing_found=None, is_incomplete=True)
        if FINDINGS in results and (pickled := pickle_value(diagnosis, self._ids)):
            results[name] = pickled
        return diagnosis
