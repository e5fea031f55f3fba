"""The chain of an incident, or of the last that hit a resource or node, as the post-mortem has it."""

from collections.abc import Collection, Mapping, Sequence
from math import inf

from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.explain import explain_incident
from pcmklog.incidents.findings.saved import FINDINGS, INCIDENTS
from pcmklog.incidents.grouping.incidents import find_incidents
from pcmklog.incidents.incident import Incident
from pcmklog.ingest.identity.cluster_stores import list_clusters
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.query.why.chains import Json
from pcmklog.report.data.postmortem.incident import write_incident
from pcmklog.report.narrative.build import write_narrative
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.plain import PlainNarrative
from pcmklog.report.narrative.types import WORDING
from pcmklog.store import Store
from pcmklog.words import shown_in

PARTS = ("trigger", "grade", "failure", "cause", "grounds", "not_established", "suspects")
STEPS = ("now", "fix", "prevention")


def describe_last_incident(
    store: Store, findings: Sequence[Finding], resources: Collection[str], node: str | None, until: float | None
) -> Json | None:
    """Return the last incident, up to a time, in which these resources failed or were down, or a node had a fault.

    Without names it is the last with an outage that has not ended.  A bundle of several clusters has none.
    """
    if not findings or list_clusters(store):
        return None
    is_kept = FINDINGS in store.results and findings is store.results[FINDINGS]
    incidents = store.results[INCIDENTS] if is_kept else find_incidents(store, findings)
    by_id = {finding.id: finding for finding in findings}
    begun = (one for one in incidents if until is None or (one.began or inf) <= until)
    own = [one for one in begun if _concerns(one, by_id, resources, node)]
    if not own:
        return None
    chain = describe_incident(store, findings, incidents, max(own, key=lambda one: one.began or inf))
    return chain if chain and (chain["trigger"] or chain["cause"]) else None


def describe_incident(
    store: Store, findings: Sequence[Finding], incidents: Sequence[Incident], incident: Incident
) -> Json | None:
    """Return the chain of one of the incidents; None in a bundle of several clusters."""
    if list_clusters(store):
        return None
    with shown_in(store.zone):
        report = explain_incident(store, incident, incidents, findings)
        case = IncidentContext(store, report, has_timeline=False)
        written = write_incident(report, PlainNarrative(case), 1, None)
    head = {"id": written["id"], "finding": report.headline.finding.id, "title": written["title"]["text"]}
    chain: Json = {**head, **{key: value for key, value in written.items() if key in (*PARTS, *STEPS)}}
    with contain_errors(store, WORDING), shown_in(store.zone), report.bind_day():
        chain["narrative"] = write_narrative(case)
    return chain


def _concerns(incident: Incident, by_id: Mapping[str, Finding], resources: Collection[str], node: str | None) -> bool:
    findings = [by_id[name] for name in incident.findings]
    if node:
        return any(finding.node == node for finding in findings)
    if not resources:
        return any(row.ended is None for row in incident.outages)
    failed = (strip_instance(name) for finding in findings for name in finding.resources)
    return not {*failed, *(row.resource for row in incident.outages)}.isdisjoint(resources)
