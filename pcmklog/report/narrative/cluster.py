"""Write what a report says once about the cluster: totals, other interruptions, the final state and risks."""

from collections.abc import Iterator, Mapping, Sequence

from pcmklog.database.rows import group_rows
from pcmklog.incidents.impact.stops import Stops
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window
from pcmklog.report.narrative import interruptions
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.final_state import is_restored, write_final_state
from pcmklog.report.narrative.outages import list_interruptions
from pcmklog.report.narrative.prose import join_sentences, say
from pcmklog.report.narrative.risks import list_cluster_risks
from pcmklog.report.narrative.totals import list_interruption_rows, summarize_incidents, summarize_other_outages
from pcmklog.report.narrative.types import ClusterNarrative, Fencing, Prose
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.selection import select_period


def write_cluster_narrative(
    stores: Mapping[str | None, Store], cases: Sequence[IncidentContext], stops: Sequence[Stops], window: Window | None
) -> ClusterNarrative:
    """Return the narrative.  `stores` are those of the clusters by name, and `cases` are all incidents."""
    by_cluster: Mapping[str | None, Sequence[IncidentReport]] = group_rows((case.report for case in cases), "cluster")
    clusters = {name: by_cluster.get(name, ()) for name in by_cluster or stores}
    states = {name: [write_final_state(stores[name], reports)] for name, reports in clusters.items()}
    risks = {name: list_cluster_risks(stores[name], reports) for name, reports in clusters.items()}
    entries = [] if cases else _select_entries(stores, window)
    lines, summary = list_interruptions(stops)
    narrative: ClusterNarrative = {
        "fencing": _describe_fencing(stores[None]) if None in stores else None,
        "title": interruptions.name_review(entries) if entries else [],
        "requests": [*interruptions.describe_requests(entries)],
        "other_impact": [*interruptions.describe_fencings(entries), *interruptions.describe_link_outages(entries)],
        "totals": summarize_incidents(cases),
        "interruptions": lines,
        "interruptions_summary": summary,
        "interruption_rows": list_interruption_rows(stops),
        "interruption_totals": summarize_other_outages(stops),
        "final_state": join_sentences(_introduce_clusters(states)),
        "risks": [*_introduce_clusters(risks)],
        "is_restored": not any(risks.values())
        and all(is_restored(stores[name], own) for name, own in clusters.items()),
    }
    if (all_totals := summarize_incidents(cases, limit=None)) != narrative["totals"]:
        narrative["all_totals"] = all_totals
    return narrative


def _select_entries(stores: Mapping[str | None, Store], window: Window | None) -> Sequence[Entry]:
    """Return the timeline of the report; nothing if the bundle has several clusters, whose events are unrelated."""
    entries = read_timeline(stores[None]) if None in stores else []
    return select_period(entries, window.since, window.until) if window else entries


def _introduce_clusters(sentences: Mapping[str | None, Sequence[Prose]]) -> Iterator[Prose]:
    for name, own in sentences.items():
        if name and any(own):
            yield say("The following applies to cluster `<name>`", name=name)
        yield from own


def _describe_fencing(store: Store) -> Fencing:
    final = read_final_state(store)
    resources = final.placement.cib.resources.values() if final.placement else ()
    devices = [resource.id for resource in resources if resource.is_fence_device]
    if not final.environment.may_fence:
        return {"is_enabled": False, "devices": devices}
    is_enabled = final.placement.cib.is_fencing_enabled if final.placement else None
    return {"is_enabled": is_enabled, "devices": devices}
