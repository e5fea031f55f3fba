"""Several clusters in one report: the key `clusters`, and the sections that tell what each cluster was and did."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from pcmklog.incidents.clusters import Cluster
from pcmklog.incidents.diagnosis.diagnose import Diagnosis
from pcmklog.incidents.grouping import Incident
from pcmklog.incidents.verdict import Verdict, summarize, verdict
from pcmklog.model import SEVERITIES, Section
from pcmklog.report.data.chart import memberships
from pcmklog.report.data.incidents import describe_causes
from pcmklog.report.data.sections import sections
from pcmklog.words import listing

GRAVE = ("critical", "error")


def verdict_rows(judged: Verdict) -> Section:
    """A verdict as the report has it."""
    return {
        "summary": judged.summary,
        "root_causes": list(judged.root_causes),
        "sentences": list(judged.sentences),
        "next": judged.next_step or None,
        "unknown": list(judged.unknown),
    }


def with_fix(judged: Verdict, incidents: Sequence[Incident], diagnoses: Mapping[str, Diagnosis]) -> Verdict:
    """Return the verdict with the next step that follows from the diagnosis of its first incident."""
    diagnosis = diagnoses.get(incidents[0].id) if incidents else None
    if diagnosis is None or not diagnosis.fix:
        return judged
    return replace(judged, next_step=diagnosis.fix, summary=summarize(judged.sentences, diagnosis.fix, judged.unknown))


def side_by_side(
    clusters: Sequence[Cluster], known: Sequence[Incident], diagnoses: Mapping[str, Diagnosis]
) -> tuple[Section, list[Section], Verdict]:
    """The sections of all clusters in one, the key `clusters`, and the verdict on all, in the order of incidents."""
    whole: Section = {"memberships": []}
    rows: list[tuple[tuple[int, int], Section, Verdict]] = []
    for cluster in clusters:
        doings = sections(cluster.store, cluster.findings)
        own = {one.id for one in cluster.findings}
        incidents = [incident for incident in known if incident.root in own]
        diagnosed = describe_causes(diagnoses.get(incidents[0].id) if incidents else None)
        judged = with_fix(verdict(cluster.findings, doings, incidents, diagnosed=diagnosed), incidents, diagnoses)
        doings["services"] = [row | {"cluster": cluster.name} for row in doings.get("services", ())]
        _add(whole, _renumbered(doings, whole))
        whole["memberships"] += memberships(cluster.store)
        first = next((at for at, incident in enumerate(known) if incident.root in own), len(known))
        severities = [SEVERITIES.index(one.severity or "info") for one in cluster.findings]
        row = {
            "name": cluster.name,
            "nodes": list(cluster.nodes),
            "severity": SEVERITIES[max(severities)] if severities else None,
            "findings": [one.id for one in cluster.findings],
            "verdict": verdict_rows(judged),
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
