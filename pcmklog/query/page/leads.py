"""The four lists of `pcmklog evidence` for an incident of the page, from what its diagnosis has already read."""

from collections.abc import Collection, Sequence

from pcmklog.incidents.comparisons.collect import find_leads
from pcmklog.incidents.comparisons.lead import Lead
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Section
from pcmklog.query.examined import Examined
from pcmklog.report.data.leads import write_lead_lists

MAX_LEADS = 12  # of each list


def arrange_changes(leads: Sequence[Lead], own: Collection[object], foreign: Collection[object]) -> list[Lead]:
    """Return the best changes.  One without a time comes last, unless it names what failed or is the `own` evidence.

    It is left out if it is `foreign`, which means that it is the cause of another incident.
    """

    def is_unproven(lead: Lead) -> bool:
        return lead.at is None and lead.proof not in own

    def is_weak(lead: Lead) -> bool:
        return is_unproven(lead) and all(relation.kind not in ("failed", "error") for relation in lead.relations)

    kept = [lead for lead in leads if not (is_unproven(lead) and lead.proof in foreign)]
    return sorted(kept[:MAX_LEADS], key=is_weak)


def collect_leads(
    done: Examined, report: IncidentReport, reports: Sequence[IncidentReport], *, application_lines: bool
) -> Section | None:
    """Return the best entries of each list for one of the `reports`; None if the incident has no time."""
    whole, incident = done.whole or done, report.incident
    store, findings = whole.find_cluster(incident.root)
    own = {finding.id for finding in findings}
    leads = find_leads(store, incident, findings, [one for one in whole.incidents if one.root in own])
    if leads is None:
        return None
    stands = leads.list_stands([one for one in findings if one.id not in incident.findings], report.state)
    cited = {proof for claim in (*report.cause, *report.nearby) for proof in claim.evidence}
    causes = {proof for one in reports for claim in one.cause if claim.role == "cause" for proof in claim.evidence}
    changed = arrange_changes(leads.changed, cited, causes)
    lists = {"changed": changed, "differs": leads.differs, "new": leads.new, "stands": stands}
    best = {name: found[:MAX_LEADS] for name, found in lists.items()}
    with report.bind_day():
        return {"incident": incident.id, **write_lead_lists(store, best, application_lines=application_lines)}
