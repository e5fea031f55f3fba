"""Collect the supporting material of the HTML report: leads, charts of durations, configuration and cited files.

A *lead* is a fact that may help to find a cause, such as a recent change or a difference between the nodes.  If an
internal error occurs in one part, that part is left out with a warning.
"""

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
    by_id = {explained.incident.id: explained for explained in reports}
    plans = {row["incident"]: row["plans"] for row in report["transitions"]}
    leads, durations = [], []
    for incident in _list_detailed(report):
        explained = by_id[incident["id"]]
        store, _ = done.find_cluster(explained.incident.root)
        with contain_errors(store, "the chart of durations"):
            durations.append(collect_durations(store, report, incident, explained, plans.get(incident["id"], ())))
        if not (is_excerpt(store) or explained.is_abridged):
            with contain_errors(store, "the lists of evidence"):
                leads.append(_collect_leads(done, explained, reports, application_lines=application_lines))
    return {"leads": [*filter(None, leads)], "durations": [*filter(None, durations)]}


def _list_detailed(report: Section) -> list[Section]:
    """Return the incidents of the post-mortem for which the page has more than their text."""
    diagnosed = {row["id"] for row in report["incidents"][:MAX_DETAILED] if row["diagnosis"]}
    others = (other for other in report["postmortem"]["other_incidents"] if other["id"] in diagnosed)
    return [*report["postmortem"]["incidents"], *others]


def collect_documents(
    done: Examined, report: Section, raw: Section | None, clean: Redactor | None, evidence: Sequence[Place] | None
) -> tuple[list[Section], list[int]]:
    """Return the masked key `documents`, and the rows of the raw lines that the page cites.

    `evidence` are the only lines of applications that may be shown; None allows all.
    """
    detailed_ids = [incident["id"] for incident in _list_detailed(report)]
    documents: list[Section] = []
    with contain_errors(done.store, "the listing of the configuration"):
        documents += list_configurations(done, detailed_ids, secrets=clean is None)
        beginnings = [incident.began for incident in done.incidents if incident.id in detailed_ids and incident.began]
        documents += list_change_diffs(done.store, beginnings)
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
    """Yield the file and line of each citation in a part of a report, with the quoted text if the citation has one."""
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
    """Return the best of the changes that may have caused an incident.

    `own` are the lines that the incident cites, and `foreign` are the lines that any incident cites as its cause.  A
    change is unproven if it has no time and the incident does not cite it.  An unproven change is left out if it caused
    another incident.  Otherwise it comes last, unless it mentions what failed or what an error message refers to.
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
    finding_ids = {finding.id for finding in findings}
    leads = find_leads(store, incident, findings, [other for other in whole.incidents if other.root in finding_ids])
    if leads is None:
        return None
    unrelated = [finding for finding in findings if finding.id not in incident.findings]
    stands = leads.list_stands(unrelated, report.state)
    cited = {proof for claim in (*report.cause, *report.nearby) for proof in claim.evidence}
    claims = (claim for explained in reports for claim in explained.cause)
    causes = {proof for claim in claims if claim.role == "cause" for proof in claim.evidence}
    changed = arrange_changes(leads.changed, cited, causes)
    lists = {"changed": changed, "differs": leads.differs, "new": leads.new, "stands": stands}
    best = {name: found[:MAX_LEADS] for name, found in lists.items()}
    with report.bind_day():
        return {"incident": incident.id, **write_lead_lists(store, best, application_lines=application_lines)}
