"""Collect what a reader of the page looks up beside the story.  A part that fails is left out, with a warning."""

from collections.abc import Sequence

from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.explain import MAX_DETAILED
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Section
from pcmklog.query.examined import Examined
from pcmklog.query.page.citations import OTHER_KEYS, STORY_KEYS, find_rows, list_citations
from pcmklog.query.page.configuration import list_change_diffs, list_configurations
from pcmklog.query.page.files import FileCollector
from pcmklog.query.page.leads import collect_leads
from pcmklog.report.data.durations import collect_durations
from pcmklog.report.data.lines.selection import Place
from pcmklog.report.privacy.redactor import Redactor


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
            durations.append(collect_durations(store, report, incident, plans.get(incident["id"], ())))
        if not (is_excerpt(store) or told.is_abridged):
            with contain_errors(store, "the lists of evidence"):
                leads.append(collect_leads(done, told, reports, application_lines=application_lines))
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
    in_story = [*list_citations([report[key] for key in STORY_KEYS])]
    sources = [{"source": row["source"]} for row in documents]
    cited: dict[Place, str | None] = {}
    for place, text in (*in_story, *list_citations([sources, *(report[key] for key in OTHER_KEYS)])):
        cited[place] = cited.get(place) or text
    rows = find_rows(raw, cited)
    if clean:
        documents = [clean(row | {"lines": []}) | {"lines": clean.texts(row["lines"])} for row in documents]
    with contain_errors(done.store, "the reading of files for the page"):
        collector = FileCollector(done.store, clean, None if evidence is None else {*evidence})
        lacking = {place: text for place, text in cited.items() if place not in rows}
        documents += collector.collect(lacking, [place for place in dict(in_story) if place in lacking])
    return documents, [*rows.values()]
