"""Collect what a reader of the page looks up beside the story.  A part that fails is left out, with a warning."""

from collections.abc import Collection, Iterator, Mapping, Sequence

import numpy as np

from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.comparisons.collect import find_leads
from pcmklog.incidents.comparisons.lead import Lead
from pcmklog.incidents.explain import MAX_DETAILED
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Section
from pcmklog.query.examined import Examined
from pcmklog.query.page.configuration import list_change_diffs, list_configurations
from pcmklog.query.page.files import FileCollector
from pcmklog.report.chart.durations import collect_durations
from pcmklog.report.data.leads import write_lead_lists
from pcmklog.report.data.lines.meanings import number_places
from pcmklog.report.data.lines.selection import Place
from pcmklog.report.privacy.redactor import Redactor

STORY_KEYS = ("postmortem", "findings", "leads", "durations")
"""The keys of the report whose cited lines come with their neighbours."""
OTHER_KEYS = (
    "sequences", "marks", "memberships", "state", "fencing", "tabs", "questions", "invariants", "changes",
    "open_lines", "snapshots", "sequence_charts", "step_tables", "bundle_chart",
)  # fmt: skip

MAX_LEADS = 12  # of each list


def collect_incident_keys(
    done: Examined, report: Section, reports: Sequence[IncidentReport], *, application_lines: bool
) -> Section:
    """Return `leads` and `durations` for the detailed incidents; unmasked."""
    by_id = {one.incident.id: one for one in reports}
    plans = {row["incident"]: row["plans"] for row in report["transitions"]}
    leads, durations = [], []
    for incident in _list_detailed(report):
        told = by_id[incident["id"]]
        store, _ = done.find_cluster(told.incident.root)
        with contain_errors(store, "the chart of durations"):
            durations.append(collect_durations(store, report, incident, told, plans.get(incident["id"], ())))
        if not (is_excerpt(store) or told.is_abridged):
            with contain_errors(store, "the lists of evidence"):
                leads.append(_collect_leads(done, told, reports, application_lines=application_lines))
    return {"leads": [*filter(None, leads)], "durations": [*filter(None, durations)]}


def _list_detailed(report: Section) -> list[Section]:
    """Return the incidents of the post-mortem for which the page has more than their text."""
    diagnosed = {row["id"] for row in report["incidents"][:MAX_DETAILED] if row["diagnosis"]}
    others = (one for one in report["postmortem"]["other_incidents"] if one["id"] in diagnosed)
    return [*report["postmortem"]["incidents"], *others]


def collect_documents(
    done: Examined, report: Section, raw: Section | None, clean: Redactor | None, evidence: Sequence[Place] | None
) -> tuple[list[Section], list[int]]:
    """Return the masked key `documents`, and the rows of the raw lines that the page cites.

    `evidence` are the only lines of applications that may be shown; None allows all.
    """
    told = [incident["id"] for incident in _list_detailed(report)]
    documents: list[Section] = []
    with contain_errors(done.store, "the listing of the configuration"):
        documents += list_configurations(done, told, secrets=clean is None)
        documents += list_change_diffs(
            done.store, [one.began for one in done.incidents if one.id in told and one.began]
        )
    in_story = [*_list_citations([report[key] for key in STORY_KEYS])]
    sources = [{"source": row["source"]} for row in documents]
    cited: dict[Place, str | None] = {}
    for place, text in (*in_story, *_list_citations([sources, *(report[key] for key in OTHER_KEYS)])):
        cited[place] = cited.get(place) or text
    rows = _find_rows(raw, cited)
    if clean:
        documents = [clean(row | {"lines": []}) | {"lines": clean.texts(row["lines"])} for row in documents]
    with contain_errors(done.store, "the reading of files for the page"):
        collector = FileCollector(done.store, clean, None if evidence is None else {*evidence})
        lacking = {place: text for place, text in cited.items() if place not in rows}
        documents += collector.collect(lacking, [place for place in dict(in_story) if place in lacking])
    return documents, [*rows.values()]


def _list_citations(part: object) -> Iterator[tuple[Place, str | None]]:
    """Yield the places that stand anywhere in a part of a report, each with its text if that stands there too."""
    pending = [part]
    for value in pending:
        if isinstance(value, dict):
            if isinstance(value.get("file"), str) and isinstance(value.get("line"), int):
                yield (value["file"], value["line"]), value.get("text")
            elif isinstance(value.get("source"), str):
                file, _, line = value["source"].rpartition(":")
                if line.isdecimal():
                    yield (file, int(line)), None
            pending += [inner for inner in value.values() if isinstance(inner, (dict, list))]
        elif isinstance(value, list):
            pending += value


def _find_rows(raw: Section | None, places: Mapping[Place, object]) -> dict[Place, int]:
    """Return the rows of those places that the key `raw_lines` has."""
    if not raw:
        return {}
    files = {path: number for number, path in enumerate(raw["files"])}
    wanted = number_places([files.get(path, -1) for path, _ in places], [line for _, line in places])
    rows = np.flatnonzero(np.isin(number_places(raw["file"], raw["line"]), wanted)).tolist()
    return {(raw["files"][raw["file"][row]], raw["line"][row]): row for row in rows}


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


def _collect_leads(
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
