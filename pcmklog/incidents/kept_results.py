"""Keep what is computed from the findings of a cached bundle, so that later commands do not compute it again."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from hashlib import sha256

from pcmklog.database.internal_errors import contain_errors, list_failed_parts
from pcmklog.database.results import pickle_value, unpickle_value
from pcmklog.incidents.causes.result import Diagnosis
from pcmklog.incidents.findings.saved import FINDINGS, INCIDENTS
from pcmklog.incidents.incident import Incident
from pcmklog.model import Finding
from pcmklog.store import Store


def is_cached_analysis(store: Store, findings: Sequence[Finding], incidents: Sequence[Incident]) -> bool:
    """Return whether these are the findings and incidents in the cache, before any baseline or time range."""
    results = store.results
    return FINDINGS in results and findings is results[FINDINGS] and incidents is results[INCIDENTS]


def load_or_compute[Value](
    store: Store, name: str, compute: Callable[[], Value], shared: Mapping[str, object] | None = None
) -> Value:
    """Return the result that the store has under a name, or else compute it and keep a copy.

    The name must identify all that the result depends on, apart from the bundle and the options of the cache's key.
    The objects in `shared` are not copied, so they keep their identity.  An incomplete analysis keeps nothing.
    """
    shared = shared or {}
    if name in store.results and not list_failed_parts(store):
        kept: Value = unpickle_value(store.results[name], shared)
        return kept
    value = compute()
    if FINDINGS in store.results and not list_failed_parts(store):
        names = {id(item): key for key, item in shared.items()}
        if pickled := pickle_value(value, names):
            store.results[name] = pickled
    return value


# ---------------------------------------------------------------------- diagnoses
# A diagnosis depends on the other findings and incidents, so it is reused only if these are the same.


def hash_context(incidents: Sequence[Incident], findings: Sequence[Finding]) -> str:
    """Return a digest of the findings and incidents on which a cached result depends."""
    context = (
        [finding.id for finding in findings],
        [(incident.id, incident.root, incident.findings) for incident in incidents],
    )
    return sha256(repr(context).encode()).hexdigest()


class Diagnoses:
    """The diagnoses of the incidents of one cluster, which may have been narrowed to a time range."""

    def __init__(self, store: Store, incidents: Sequence[Incident], findings: Sequence[Finding]) -> None:
        self._store, self._incidents, self._findings = store, incidents, findings
        self._context = hash_context(incidents, findings)
        self._ids = {id(finding): finding.id for finding in findings}
        self._shared = {finding.id: finding for finding in findings}  # the steps compare findings by identity

    def find(self, incident: Incident, by_id: Mapping[str, Finding], *, has_leads: bool) -> Diagnosis:
        """Return the cached diagnosis of an incident, or else make it.

        `has_leads` says whether the diagnosis may use the lists of `pcmklog evidence`. It becomes part of the cache key
        only if the diagnosis asks for those lists, because the result is otherwise the same with and without them.
        """
        results, name = self._store.results, f"diagnosis {incident.id} {self._context}"
        name_with_leads = f"{name} {has_leads}"
        if known := next((key for key in (name, name_with_leads) if key in results), None):
            kept: Diagnosis = unpickle_value(results[known], self._shared)
            return kept
        from pcmklog.incidents.causes.diagnose import diagnose_incident  # noqa: PLC0415 - it loads all moves
        from pcmklog.incidents.comparisons.collect import Leads, find_leads  # noqa: PLC0415

        def ask_for_leads() -> Leads | None:
            nonlocal name
            name = name_with_leads
            return find_leads(self._store, incident, self._findings, self._incidents) if has_leads else None

        diagnosis = Diagnosis()
        with contain_errors(self._store, "the diagnosis"):
            diagnosis = diagnose_incident(self._store, incident, by_id, ask_for_leads)
        if list_failed_parts(self._store):
            return replace(diagnosis, nothing_found=None, is_incomplete=True)
        if FINDINGS in results and (pickled := pickle_value(diagnosis, self._ids)):
            results[name] = pickled
        return diagnosis
