"""Findings of a bundle with several clusters: each cluster is examined alone, and then all are numbered together."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from pcmklog.incidents.grouping import Incident, known_incidents, numbers, renamed
from pcmklog.ingest.identity.cluster_stores import map_event_ids
from pcmklog.model import SEVERITIES, Finding
from pcmklog.rules.engine import causes
from pcmklog.store import Store


@dataclass(frozen=True)
class Cluster:
    """One cluster of several: its name, its nodes, the store with its tables alone, and its findings."""

    name: str
    nodes: tuple[str, ...]
    store: Store
    findings: tuple[Finding, ...]


def numbered(clusters: Sequence[Cluster]) -> list[Cluster]:
    """The clusters with findings that have ids and causes; a fault of one cluster causes none in another."""
    owners = [(finding, n) for n, cluster in enumerate(clusters) for finding in _of_the_whole(cluster)]
    marked = [replace(finding, extra={**finding.extra, "cluster": str(n)}) for finding, n in owners]
    told = causes.number(marked)
    return [
        replace(cluster, findings=tuple(causes.link([one for one in told if one.extra["cluster"] == str(n)])))
        for n, cluster in enumerate(clusters)
    ]


def together(clusters: Sequence[Cluster]) -> tuple[tuple[Cluster, ...], list[Incident]]:
    """The incidents of all clusters, the gravest first, and the clusters with findings that are numbered after them."""
    known = [(incident, one) for one in clusters for incident in known_incidents(one.store, one.findings)]
    known.sort(key=lambda each: (-SEVERITIES.index(each[0].severity), -(each[0].began or 0.0)))
    incidents = [replace(incident, id=f"i{number}") for number, (incident, _) in enumerate(known, 1)]
    names = numbers(all_findings(clusters), incidents)
    told = (replace(one, findings=tuple(renamed(finding, names) for finding in one.findings)) for one in clusters)
    return tuple(told), [incident.renamed(names) for incident in incidents]


def all_findings(clusters: Sequence[Cluster]) -> list[Finding]:
    """The findings of all clusters in order of time."""
    found = (one for cluster in clusters for one in cluster.findings)
    return sorted(found, key=lambda one: (one.at is None, one.at or 0.0, int(one.id[1:])))


def _of_the_whole(cluster: Cluster) -> list[Finding]:
    """The findings with the ids that their events have in the store of the whole bundle."""
    events = {proof for one in cluster.findings for proof in one.evidence if isinstance(proof, int)}
    known: Mapping[int, int] = map_event_ids(cluster.store, sorted(events))
    return [
        replace(
            one, evidence=tuple(known.get(proof, proof) if isinstance(proof, int) else proof for proof in one.evidence)
        )
        for one in cluster.findings
    ]
