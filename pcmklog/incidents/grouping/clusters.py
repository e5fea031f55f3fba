"""Findings of a bundle with several clusters: each cluster is examined alone, and then all are numbered together."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from pcmklog.common.times import unknown_last
from pcmklog.incidents.grouping.incidents import assign_ids, find_incidents, order_incidents, replace_ids
from pcmklog.incidents.incident import Incident
from pcmklog.ingest.identity.cluster_stores import map_event_ids
from pcmklog.model import Finding
from pcmklog.rules.engine import causes
from pcmklog.state.disruptions import find_disruptions
from pcmklog.store import Store


@dataclass(frozen=True)
class Cluster:
    """One cluster of several: its name, its nodes, the store with its tables alone, and its findings.

    The evidence of the findings has the ids of the whole bundle's events; `event_ids` gives those in `store` for them.
    """

    name: str
    nodes: tuple[str, ...]
    store: Store
    findings: tuple[Finding, ...]
    event_ids: Mapping[int, int] = field(default_factory=dict)

    def localize_findings(self) -> list[Finding]:
        """Return the findings with the ids that their events have in the cluster's own store."""
        return [_replace_events(finding, self.event_ids) for finding in self.findings]


def link_cluster_findings(clusters: Sequence[Cluster]) -> list[Cluster]:
    """Give the findings of all clusters ids and causes; a fault of one cluster causes none in another."""
    ids = [_map_events(cluster) for cluster in clusters]
    owners = [(_replace_events(one, ids[n]), n) for n, cluster in enumerate(clusters) for one in cluster.findings]
    marked = [replace(finding, extra={**finding.extra, "cluster": str(n)}) for finding, n in owners]
    told = causes.number_findings(marked)
    linked = []
    for n, cluster in enumerate(clusters):
        own = [one for one in told if one.extra["cluster"] == str(n)]
        findings = tuple(causes.link_findings(own, find_disruptions(cluster.store)))
        linked.append(replace(cluster, findings=findings, event_ids={whole: mine for mine, whole in ids[n].items()}))
    return linked


def collect_incidents(clusters: Sequence[Cluster]) -> tuple[tuple[Cluster, ...], list[Incident]]:
    """Return the clusters with their findings renumbered by incident, and the incidents in order of urgency."""
    findings = list_all_findings(clusters)
    found = (incident for one in clusters for incident in find_incidents(one.store, one.findings))
    incidents = order_incidents(found, findings)
    names = assign_ids(findings, incidents)
    told = (replace(one, findings=tuple(replace_ids(finding, names) for finding in one.findings)) for one in clusters)
    return tuple(told), [incident.renamed(names) for incident in incidents]


def list_all_findings(clusters: Sequence[Cluster]) -> list[Finding]:
    """Return the findings of all clusters in order of time."""
    found = (one for cluster in clusters for one in cluster.findings)
    return sorted(found, key=lambda one: (unknown_last(one.at), int(one.id[1:])))


def _map_events(cluster: Cluster) -> Mapping[int, int]:
    """Return the ids that the events of a cluster's findings have in the store of the whole bundle."""
    events = {proof for one in cluster.findings for proof in one.evidence if isinstance(proof, int)}
    return map_event_ids(cluster.store, sorted(events))


def _replace_events(finding: Finding, ids: Mapping[int, int]) -> Finding:
    evidence = (ids.get(proof, proof) if isinstance(proof, int) else proof for proof in finding.evidence)
    return replace(finding, evidence=tuple(evidence))
