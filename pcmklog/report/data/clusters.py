"""Several clusters in one report: the key `clusters`, and the sections that tell what each cluster was and did."""

from collections.abc import Sequence

from pcmklog.incidents.grouping.clusters import Cluster
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import SEVERITIES, Section
from pcmklog.report.data.advice import keep_first_steps
from pcmklog.report.data.over_time import list_memberships
from pcmklog.report.data.result import decide_result, list_leading_traps
from pcmklog.report.data.settings_matrix import summarize_checks
from pcmklog.report.data.verdict import Verdict, complete_verdict, serialize_verdict, write_verdict
from pcmklog.report.facts import Row
from pcmklog.rules.advice.final_state import read_final_state
from pcmklog.state.unexplained import list_left_down
from pcmklog.words import listing


def merge_cluster_sections(clusters: Sequence[Cluster], activities: Sequence[Section]) -> Section:
    """Return the sections of several clusters as those of one report."""
    whole: Section = {"memberships": []}
    for cluster, doings in zip(clusters, activities, strict=True):
        for key, value in _renumbered(doings, whole).items():
            whole[key] = whole[key] + value if key in whole else value
        whole["memberships"] += list_memberships(cluster.store)
    whole["memberships"].sort(key=lambda row: row["at"] or "")
    return whole


def judge_clusters(
    whole: Section,
    clusters: Sequence[Cluster],
    reports: Sequence[IncidentReport],
    activities: Sequence[Section],
    works: Sequence[Sequence[Row]],
) -> tuple[list[Section], Verdict]:
    """Return the key `clusters` and the overall verdict; each cluster has its sections and its planned work."""
    rows: list[tuple[tuple[int, int], Section, Verdict]] = []
    for cluster, doings, work in zip(clusters, activities, works, strict=True):
        ids = {one.id for one in cluster.findings}
        own = [report for report in reports if report.root.id in ids]
        part = whole | doings | _select_rows(whole, cluster, ids)
        faults = keep_first_steps(cluster.store, cluster.localize_findings(), own)
        judged = write_verdict(faults, own, doings, read_final_state(cluster.store))
        result = decide_result(part, work)
        judged = complete_verdict(judged, part, result, work)
        first = next((at for at, report in enumerate(reports) if report.root.id in ids), len(reports))
        severities = [SEVERITIES.index(one.severity or "info") for one in cluster.findings]
        row = {
            "name": cluster.name,
            "nodes": list(cluster.nodes),
            "severity": SEVERITIES[max(severities)] if severities else None,
            "findings": [one.id for one in cluster.findings],
            "verdict": serialize_verdict(judged, result),
        }
        rows.append(((first, -max(severities, default=-1)), row, judged))
    rows.sort(key=lambda each: each[0])
    return [row for _, row, _ in rows], _of_all([(row["name"], judged) for _, row, judged in rows])


def _select_rows(whole: Section, cluster: Cluster, findings: set[str]) -> Section:
    """Return one cluster's share of the keys that decide the result."""
    return {
        "findings": [row for row in whole["findings"] if row["id"] in findings],
        "incidents": [row for row in whole["incidents"] if row["root"] in findings],
        "open_lines": [row for row in whole["open_lines"] if {*row["nodes"]} & {*cluster.nodes}],
        "present": {"left_down": list_left_down(cluster.store)},
        "checks": summarize_checks([cluster.store]) if list_leading_traps(whole) else None,
    }


def _of_all(judged: Sequence[tuple[str, Verdict]]) -> Verdict:
    """One verdict: what happened in each cluster, and what to do first."""
    sentences = [f"The logs are of {len(judged)} clusters: {listing(name for name, _ in judged)}."]
    sentences += [f"Cluster {name}: {' '.join(one.sentences)}" for name, one in judged]
    step = next((one.next_step for _, one in judged if one.next_step), "")
    return Verdict(
        tuple(sentences),
        tuple(root for _, one in judged for root in one.root_causes),
        step,
        tuple(text for _, one in judged for text in one.unknown),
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
