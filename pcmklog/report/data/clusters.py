"""Several clusters in one report: the key `clusters`, and the sections that tell what each cluster was and did."""

from __future__ import annotations

from collections.abc import Sequence

from pcmklog.database.internal_errors import list_failed_parts
from pcmklog.incidents.findings.clusters import Cluster
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.verdict import Verdict, write_verdict
from pcmklog.model import SEVERITIES, Section
from pcmklog.report.data.chart import list_memberships
from pcmklog.report.data.sections import build_activity_keys
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.state.unexplained import list_left_down
from pcmklog.words import listing


def serialize_verdict(judged: Verdict) -> Section:
    """Convert a verdict to its dictionary in the report."""
    return {
        "summary": judged.summary,
        "root_causes": list(judged.root_causes),
        "sentences": list(judged.sentences),
        "next": judged.next_step or None,
        "unknown": list(judged.unknown),
    }


def merge_cluster_sections(
    clusters: Sequence[Cluster], reports: Sequence[IncidentReport], unread_logs: str = ""
) -> tuple[Section, list[Section], Verdict]:
    """Return the merged sections of several clusters, the key `clusters`, and the overall verdict."""
    whole: Section = {"memberships": []}
    rows: list[tuple[tuple[int, int], Section, Verdict]] = []
    for cluster in clusters:
        doings = build_activity_keys(cluster.store, cluster.findings)
        ids = {one.id for one in cluster.findings}
        own = [report for report in reports if report.root.id in ids]
        caveats = {
            "left_down": list_left_down(cluster.store),
            "unread_logs": unread_logs,
            "failed_parts": list_failed_parts(cluster.store),
        }
        judged = write_verdict(cluster.findings, own, doings | caveats, state=read_final_state(cluster.store))
        doings["services"] = [row | {"cluster": cluster.name} for row in doings.get("services", ())]
        _add(whole, _renumbered(doings, whole))
        whole["memberships"] += list_memberships(cluster.store)
        first = next((at for at, report in enumerate(reports) if report.root.id in ids), len(reports))
        severities = [SEVERITIES.index(one.severity or "info") for one in cluster.findings]
        row = {
            "name": cluster.name,
            "nodes": list(cluster.nodes),
            "severity": SEVERITIES[max(severities)] if severities else None,
            "findings": [one.id for one in cluster.findings],
            "verdict": serialize_verdict(judged),
        }
        rows.append(((first, -max(severities, default=-1)), row, judged))
    rows.sort(key=lambda each: each[0])
    whole["memberships"].sort(key=lambda row: row["at"] or "")
    return whole, [row for _, row, _ in rows], _of_all([(row["name"], judged) for _, row, judged in rows])


def _of_all(judged: Sequence[tuple[str, Verdict]]) -> Verdict:
    """One verdict: what happened in each cluster, and what to do first."""
    sentences = [f"The logs are of {len(judged)} clusters: {listing(name for name, _ in judged)}."]
    sentences += [f"Cluster {name}: {' '.join(one.sentences)}" for name, one in judged]
    step = next((one.next_step for _, one in judged if one.next_step), "")
    return Verdict(
        " ".join([*sentences, *([f"Next: {step}"] if step else [])]),
        tuple(root for _, one in judged for root in one.root_causes),
        step,
        tuple(text for _, one in judged for text in one.unknown),
        tuple(sentences),
    )


def _renumbered(doings: Section, whole: Section) -> Section:
    """The sections of a further cluster, with ids that no other has."""
    fencing, operations = len(whole.get("fencing", ())), len(whole.get("operations", ()))
    return doings | {
        "fencing": [row | {"id": row["id"] + fencing} for row in doings["fencing"]],
        "operations": [
            row | {"id": row["id"] + operations, "fencing": row["fencing"] and row["fencing"] + fencing}
            for row in doings["operations"]
        ],
    }


def _add(whole: Section, more: Section) -> None:
    for key, value in more.items():
        whole[key] = whole[key] + value if key in whole else value
