"""Diagnose the incidents that are about to be reported from the files that `analyze --local` reads.

The recent lines show that something has failed.  Its cause may be in any other line, or in a rotated log.
"""

from collections.abc import Iterable, Sequence
from pathlib import Path

from pcmklog import analyze, pipeline
from pcmklog.analyze import Examined, Options
from pcmklog.bundle.machine import select_machine_files
from pcmklog.cli.watch.analysis import (
    AnalysisOutcome,
    Details,
    LogExcerpt,
    describe_incident,
    examine_files,
    is_in_title,
    mark_finding,
)
from pcmklog.cli.watch.history import UPDATE, IncidentEvent, is_near
from pcmklog.database.internal_errors import list_failed_parts
from pcmklog.incidents.explain import explain_incident
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Finding
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.words import shown_in

MAX_MACHINE_BYTES = 64 << 20
DIAGNOSIS_KEYS = ("sentences", "brief", "services", "diagnosis", "grade", "open_question", "next")
HEADLINE_KEYS = ("title", "log")


def diagnose_events(
    events: Sequence[IncidentEvent], logs: Sequence[LogExcerpt], options: Options, root: Path
) -> AnalysisOutcome[IncidentEvent]:
    """Return the events with the diagnoses of the machine's files; the recent `logs` replace files that are too large.

    An event whose incident the files do not show is returned as it is.
    """
    files, is_complete = select_machine_files(root, MAX_MACHINE_BYTES)
    names = {f"/{file.name}" for file in files}
    done = examine_files([] if is_complete else [log for log in logs if log.name not in names], files, options, root)
    clean = analyze.make_redactor(done, secrets=options.get("secrets", False), redact=None)
    diagnosed = []
    cases: dict[str, IncidentContext] = {}  # an incident has an event for each of its fencings
    with shown_in(done.store.zone):
        for event in events:
            if incident := _match_incident(event, done):
                if incident.id not in cases:
                    report = _explain(incident, done)
                    cases[incident.id] = IncidentContext(done.find_store(report), report)
                details = _select_details(event, cases[incident.id])
                details["read"] = "all files" if is_complete else "newest files"
                diagnosed.append(event._replace(details=event.details | (clean(details) if clean else details)))
            else:
                diagnosed.append(event)
    return AnalysisOutcome(diagnosed, list_failed_parts(done.store))


def _match_incident(event: IncidentEvent, done: Examined) -> Incident | None:
    """Return the incident that shares the most findings with the event, if any shares one."""
    by_id = {finding.id: finding for finding in done.findings}

    def count(incident: Incident) -> int:
        return _count_shared(event, (by_id[name] for name in incident.findings if name in by_id))

    return max(filter(count, done.incidents), key=count, default=None)


def _count_shared(event: IncidentEvent, findings: Iterable[Finding]) -> int:
    marks = map(mark_finding, findings)
    return sum(any(mark.code == own.code and is_near(mark, own) for own in event.marks) for mark in marks)


def _explain(incident: Incident, done: Examined) -> IncidentReport:
    if done.parts:  # each cluster has a store of its own
        return next(report for report in pipeline.explain(done).reports or () if report.incident.id == incident.id)
    return explain_incident(done.store, incident, done.incidents, done.findings)


def _select_details(event: IncidentEvent, case: IncidentContext) -> Details:
    """Return the report's diagnosis, and its headline unless the event is about another loss or moment."""
    details, headline = describe_incident(case), mark_finding(case.report.headline.finding)
    is_own = all(is_in_title(case, loss) for loss in event.losses)
    has_headline = event.what != UPDATE and is_own and any(is_near(headline, own) for own in event.marks)
    return {key: details[key] for key in (*DIAGNOSIS_KEYS, *(HEADLINE_KEYS if has_headline else ()))}
