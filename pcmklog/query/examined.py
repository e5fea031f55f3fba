"""The result of the pipeline, and the filters that reduce its findings to those that a report is about."""

from collections.abc import Sequence
from dataclasses import replace
from time import time
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.database.internal_errors import contain_errors
from pcmklog.incidents.comparisons.collect import find_leads
from pcmklog.incidents.explain import explain_incidents
from pcmklog.incidents.grouping import baseline
from pcmklog.incidents.grouping.clusters import Cluster
from pcmklog.incidents.incident import Incident
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.window import Window, find_with_causes, narrow_to_window
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.model import Bundle, Finding
from pcmklog.query import result_tables as tables
from pcmklog.query.chronicle.table import write_timeline_table
from pcmklog.query.outage_tables import write_outage_tables
from pcmklog.query.result_tables import write_diagnoses
from pcmklog.report.data.leads import write_lead_lists
from pcmklog.report.data.postmortem.types import LeadRow
from pcmklog.rule import Rule
from pcmklog.store import Store
from pcmklog.words import Zone, shown_in

if TYPE_CHECKING:
    from pcmklog.query.notes.parse import Section


class Examined(NamedTuple):
    """An analysed bundle: its tables, the rules that were applied (`checks`), and what they found.

    `parts` are its clusters if it has several.  Findings keep their ids when some are filtered out.  `reports` are
    those of the incidents, once `pipeline.explain` has run.  `notes` are the sections of an author's notes.
    `whole` is the analysis before it was narrowed to its `window`.  `typed_zone` is the zone of the times in notes that
    state none, if it differs from the display zone.
    """

    store: Store
    bundle: Bundle
    checks: list[Rule]
    findings: list[Finding]
    parts: tuple[Cluster, ...] = ()
    incidents: Sequence[Incident] = ()
    window: Window | None = None
    accepted: Sequence[tuple[Finding, baseline.Accepted]] = ()
    reports: Sequence[IncidentReport] | None = None
    notes: Sequence[Section] = ()
    whole: Examined | None = None
    typed_zone: Zone | None = None

    def write_tables(self) -> Examined:
        """Put the timeline, findings, incidents, diagnoses and changes into the store, for SQL and for saved databases.

        Returns the same analysis with the reports that were made for that.
        """
        with shown_in(self.store.zone):
            write_timeline_table(self.store, [part.store for part in self.parts])
            if "diagnosis" in self.store.relations and tables.has_finding_tables(
                self.store, self.findings, self.incidents
            ):
                return self
            reports = explain_incidents(self.store, self.incidents, self.findings, self.parts)
            titles = {report.incident.id: self.write_title(report) for report in reports}
            clusters = [part.name for part in self.parts]
            tables.write_finding_tables(self.store, self.findings, self.incidents, titles, clusters)
            write_diagnoses(self.store, reports)
            write_outage_tables(self.store, reports, [part.store for part in self.parts])
            return self._replace(reports=reports)

    def write_title(self, report: IncidentReport) -> str:
        """Return the title that every output gives an incident, in the bound time zone."""
        from pcmklog.report.narrative.context import IncidentContext  # noqa: PLC0415 - only an incident needs it
        from pcmklog.report.narrative.title import write_plain_title  # noqa: PLC0415

        return write_plain_title(IncidentContext(self.find_store(report), report))

    def map_nearest_titles(self) -> dict[str, str]:
        """Return the titles of the incidents that are nearest to a time range without any, by their ids."""
        whole, nearest = self.whole or self, self.window.nearest if self.window else ()
        if not nearest:
            return {}
        reports = explain_incidents(self.store, nearest, whole.findings, whole.parts, among=whole.incidents)
        return {report.incident.id: whole.write_title(report) for report in reports}

    def find_store(self, report: IncidentReport) -> Store:
        """Return the tables of the cluster that an incident belongs to."""
        return next((part.store for part in self.parts if part.name == report.cluster), self.store)

    def find_best_leads(self, report: IncidentReport, *, application_lines: bool = True) -> dict[str, list[LeadRow]]:
        """Return the best leads of an incident; without `application_lines`, only those that quote no application."""
        whole = self.whole or self
        store, findings = whole.find_cluster(report.incident.root)
        own = {finding.id for finding in findings}
        incidents = [one for one in whole.incidents if one.root in own]
        with contain_errors(store, "the leads"), report.bind_day():
            if not is_excerpt(store) and (leads := find_leads(store, report.incident, findings, incidents)):
                lists = write_lead_lists(store, leads.select_best(), application_lines=application_lines)
                return {name: rows for name, rows in lists.items() if rows}
        return {}

    def find_cluster(self, finding: str) -> tuple[Store, Sequence[Finding]]:
        """Return the tables and the findings of the cluster that has the finding with this id."""
        part = next((one for one in self.parts if any(own.id == finding for own in one.findings)), None)
        return (part.store, part.localize_findings()) if part else (self.store, self.findings)

    def keep_incident(self, incident: Incident) -> Examined:
        """Leave out the other incidents, but for those of their findings that led to this one."""
        others = {name for one in self.incidents if one is not incident for name in one.findings}
        others -= find_with_causes(incident.findings, {finding.id: finding for finding in self.findings})
        findings = [finding for finding in self.findings if finding.id not in others]
        return _keep_findings(self, findings)._replace(incidents=[incident], whole=self.whole or self)

    def apply_baseline(self, entries: Sequence[baseline.Accepted]) -> Examined:
        """Move the findings that a baseline accepts to `accepted`."""
        findings, incidents, accepted = baseline.split_accepted(self.findings, self.incidents, entries, time())
        return _keep_findings(self, findings)._replace(incidents=incidents, accepted=accepted)

    def copy_baseline(self, other: Examined) -> Examined:
        """Accept the same findings as another analysis of the same tables."""
        entries = {finding.id: entry for finding, entry in other.accepted}
        kept = {incident.id for incident in (other.whole or other).incidents}
        return _keep_findings(self, [finding for finding in self.findings if finding.id not in entries])._replace(
            incidents=[incident for incident in self.incidents if incident.id in kept],
            accepted=[(finding, entries[finding.id]) for finding in self.findings if finding.id in entries],
        )

    def keep_span(self, since: float, until: float) -> Examined:
        """Keep the findings between two times, and earlier ones that caused them."""
        return self.keep_window(Window(since, until))

    def keep_window(self, window: Window) -> Examined:
        """Keep the findings and incidents that a window is about, and earlier findings that caused them."""
        findings, incidents, window = narrow_to_window(self.findings, self.incidents, window)
        return _keep_findings(self, findings)._replace(incidents=incidents, window=window, whole=self.whole or self)

    def explain(self, max_diagnosed: int) -> Examined:
        """Add the reports of the incidents.  Their causes are sought in the whole bundle, and are kept with them."""
        whole = self.whole or self
        with shown_in(self.store.zone):
            reports = explain_incidents(
                self.store, self.incidents, whole.findings, whole.parts, max_diagnosed, among=whole.incidents
            )
        cited = {one.finding.id for report in reports for one in report.list_reasons() if one.finding}
        kept = {finding.id for finding in self.findings}
        if not (older := find_with_causes(cited, {one.id: one for one in whole.findings}) - kept):
            return self._replace(reports=reports)
        wider, window = _keep_findings(whole, [one for one in whole.findings if one.id in kept | older]), self.window
        if window:
            outside = tuple(one for one in window.outside if one.id not in older)
            window = window._replace(causes=window.causes | older, outside=outside)
        return self._replace(findings=wider.findings, parts=wider.parts, window=window, reports=reports)


def _keep_findings(done: Examined, findings: list[Finding]) -> Examined:
    ids = {finding.id for finding in findings}
    parts = (replace(part, findings=tuple(f for f in part.findings if f.id in ids)) for part in done.parts)
    return done._replace(findings=findings, parts=tuple(parts), reports=None)
