"""Add the narratives to the post-mortem of a report."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from pcmklog.database.internal_errors import contain_errors
from pcmklog.database.rows import group_rows
from pcmklog.incidents.explain import MAX_DETAILED
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.report.data.planned import Stops
from pcmklog.report.narrative.brief import write_brief
from pcmklog.report.narrative.cause import (
    list_factors,
    list_possible_causes,
    write_cause,
    write_error,
    write_explanation,
)
from pcmklog.report.narrative.chain import began_with_failback, write_chain
from pcmklog.report.narrative.changes import (
    describe_leading_change,
    list_change_lines,
    write_changes,
)
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.events import list_incident_rows
from pcmklog.report.narrative.evidence import list_evidence, quote_deciding_error
from pcmklog.report.narrative.final_state import is_restored, write_final_state
from pcmklog.report.narrative.impact import has_unexplained_range, list_consequences, write_impact
from pcmklog.report.narrative.lengths import measure_outage
from pcmklog.report.narrative.outages import list_interruptions, list_outage_lines
from pcmklog.report.narrative.prose import join_sentences, say
from pcmklog.report.narrative.title import write_title
from pcmklog.report.narrative.totals import (
    list_interruption_rows,
    summarize_downtime,
    summarize_incidents,
    summarize_other_outages,
)
from pcmklog.report.narrative.types import WORDING, ClusterNarrative, Fencing, Narrative
from pcmklog.report.postmortem.timeline import add_timeline
from pcmklog.report.postmortem.types import Postmortem, Waterfall
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.store import Store


def add_narratives(
    postmortem: Postmortem,
    stores: Mapping[str | None, Store],
    reports: Sequence[IncidentReport],
    stops: Sequence[Stops],
) -> None:
    """Add the narrative of each incident, and that of all together.  `stores` are those of the clusters by name."""
    by_id = {report.incident.id: report for report in reports}
    for place, incident in enumerate((*postmortem["incidents"], *postmortem["other_incidents"])):
        report = by_id[incident["id"]]
        case = IncidentContext(stores[report.cluster], report, has_timeline=place < MAX_DETAILED)
        with contain_errors(case.store, WORDING), report.bind_day():
            incident["narrative"] = write_narrative(case, incident["waterfall"])
            add_timeline(incident)
    with contain_errors(stores[reports[0].cluster], "the wording of the final state"), reports[0].bind_day():
        postmortem["narrative"] = _write_cluster_narrative(stores, reports, stops)


def write_narrative(case: IncidentContext, waterfall: Waterfall | None = None) -> Narrative:
    """Return the account of one incident.  The caller binds its day."""
    title, event = write_title(case)
    return {
        "title": title,
        "event": event,
        "impact": write_impact(case),
        "consequences": list_consequences(case),
        "has_range": has_unexplained_range(case),
        "chain": join_sentences([write_chain(case), describe_leading_change(case, has_link=True)]),
        "outages": list_outage_lines(case),
        "downtime": summarize_downtime(case),
        "longest_outage_s": _measure_longest(case),
        "fenced": case.fencing_operations,
        "is_established": case.cause is not None,
        "cause": write_cause(case),
        "deciding_error": quote_deciding_error(case),
        "error": write_error(case),
        "leading_change": describe_leading_change(case, has_link=False),
        "explanation": write_explanation(case),
        "changes": write_changes(case),
        "evidence": list_evidence(case, waterfall),
        "possible_causes": list_possible_causes(case, list_change_lines(case)),
        "factors": list_factors(case),
        "began_with_failback": began_with_failback(case),
        "timeline": [row.line for row in list_incident_rows(case)] if case.has_timeline else [],
        "final_state": write_final_state(case.store, [case.report]),
        "brief": write_brief(case),
    }


def _measure_longest(case: IncidentContext) -> float | None:
    lengths = [measure_outage(claim.outage)[1] for claim in case.report.outages]
    return None if None in lengths else max(filter(None, lengths), default=0.0)


def _write_cluster_narrative(
    stores: Mapping[str | None, Store], reports: Sequence[IncidentReport], stops: Sequence[Stops]
) -> ClusterNarrative:
    by_cluster = group_rows(reports, "cluster")
    states = []
    for name, own in by_cluster.items():
        states += [say("This is the state of cluster `<name>`", name=name)] if name else []
        states.append(write_final_state(stores[name], own))
    interruptions, summary = list_interruptions(stops)
    return {
        "fencing": _describe_fencing(stores[None]) if None in stores else None,
        "totals": summarize_incidents([IncidentContext(stores[report.cluster], report) for report in reports]),
        "interruptions": interruptions,
        "interruptions_summary": summary,
        "interruption_rows": list_interruption_rows(stops),
        "interruption_totals": summarize_other_outages(stops),
        "final_state": join_sentences(states),
        "is_restored": all(is_restored(stores[name], own) for name, own in by_cluster.items()),
    }


def _describe_fencing(store: Store) -> Fencing:
    final = read_final_state(store)
    resources = final.placement.cib.resources.values() if final.placement else ()
    devices = [resource.id for resource in resources if resource.is_fence_device]
    if not final.environment.may_fence:
        return {"is_enabled": False, "devices": devices}
    is_enabled = final.placement.cib.is_fencing_enabled if final.placement else None
    return {"is_enabled": is_enabled, "devices": devices}
