"""Gather and mask what only the HTML page needs.  Helpers can do much of that while the rest of the report is made."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from typing import cast

from pcmklog.database.results import Results
from pcmklog.incidents.findings.evidence import build_finding_rows
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Section
from pcmklog.query.examined import Examined
from pcmklog.query.helper import compute_beside
from pcmklog.report.data.assemble import map_origins
from pcmklog.report.data.file_list import list_other_sources
from pcmklog.report.data.lines.applications import list_application_logs, list_evidence
from pcmklog.report.data.lines.event_log import build_event_log
from pcmklog.report.data.lines.selection import Place, collect_raw_lines
from pcmklog.report.data.lines.withheld import withhold_quotations
from pcmklog.report.data.sections import build_activity_keys
from pcmklog.report.data.settings_matrix import summarize_checks
from pcmklog.report.data.transitions import collect_transitions
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.words import shown_in

MIN_HELPED_LINES = 10_000  # of a bundle; with fewer, a fork costs what it saves
LINES, EVENTS = "lines of the page", "events of the page"  # their names among the results of a helper


class PageData:
    """The page's keys of one report.  There must be no helpers with stand-ins, which are numbered as they are used."""

    def __init__(self, done: Examined, clean: Redactor | None, *, application_lines: bool, with_helpers: bool) -> None:
        self._done, self._clean, self._application_lines = done, clean, application_lines
        self._is_helped = with_helpers and bool(done.incidents) and not done.parts
        self._is_helped &= sum(row.lines or 0 for row in done.store.sources) >= MIN_HELPED_LINES
        self._prepared = Results()  # what the helpers have made stays pickled, and so small, until it is needed

    def prepare_lines(self) -> AbstractContextManager[None]:
        """Let a helper choose and mask the raw lines, which does not depend on the diagnoses, while the block runs."""

        def prepare() -> tuple[Section | None, Section | None] | None:
            done = self._done
            summarize_checks([done.store])  # the store keeps what these two find, for the report
            build_activity_keys(done.store, done.findings)
            if not self._application_lines:  # then it does: their lines stay
                return None
            findings = build_finding_rows(done.store, done.findings, [])
            return self._collect_lines(_list_cited({"findings": findings, "incidents": []}))

        return self._prepare_beside(LINES, prepare)

    def prepare_events(self) -> AbstractContextManager[None]:
        """Let a helper collect the events and the transitions, while the block runs."""
        return self._prepare_beside(EVENTS, self._collect_events)

    def collect(self, report: Section, reports: Sequence[IncidentReport]) -> Section:
        """Return the keys for a report whose texts are not yet masked."""
        from pcmklog.query.page import charts, pane, tabs  # noqa: PLC0415 - only for a page

        store, evidence = self._done.store, None if self._application_lines else _list_cited(report)
        with shown_in(store.zone):
            cited = evidence or _list_cited({"findings": report["findings"], "incidents": []})
            masked_events, transitions = self._prepared.pop(EVENTS, None) or self._collect_events()
            data: Section = {"origins": map_origins(store, report["findings"]), "transitions": transitions}
            data |= pane.collect_incident_keys(self._done, report | data, reports, application_lines=evidence is None)
            data |= charts.collect_charts(self._done, report, reports, application_lines=evidence is None)
            data["tabs"] = tabs.collect_tabs(self._done, reports)
            if evidence is not None and data["tabs"]:
                withhold_quotations(store, frozenset(evidence), data["tabs"]["events"])
            # The lines come last, because the queries above need memory that the lines would still hold.
            store.release_memory()
            raw, masked_lines = self._prepared.pop(LINES, None) or self._collect_lines(cited)
            documents, cited_rows = pane.collect_documents(self._done, report | data, raw, self._clean, evidence)
            logs = list_application_logs(store, report, raw)
            data["other_sources"] = list_other_sources(store, self._done.bundle.links, report)
            data = self._mask(data | {"applications": {"only_evidence": evidence is not None, "logs": logs}})
        undated = {row["name"] for row in documents if row["group"] == "undated"}
        undated -= {row["file"] for row in data["applications"]["logs"]}
        data["applications"]["logs"] += ({"file": name, "programs": []} for name in sorted(undated))
        lines = masked_lines | {"cited": cited_rows} if masked_lines else None
        return dict(sorted((data | {"documents": documents, "events": masked_events, "raw_lines": lines}).items()))

    @contextmanager
    def _prepare_beside(self, name: str, prepare: Callable[[], object]) -> Iterator[None]:
        store = self._done.store
        if not self._is_helped:
            yield
            return
        with compute_beside(store, lambda: store.results.get(name, prepare)):
            yield
        store.results.move_pickled(name, self._prepared)

    def _mask[Value](self, value: Value) -> Value:
        return cast("Value", self._clean(value)) if self._clean else value

    def _collect_lines(self, cited: Sequence[Place]) -> tuple[Section | None, Section | None]:
        """Return the raw lines as they are, and masked."""
        done = self._done
        raw = collect_raw_lines(
            done.store, done.incidents, done.findings, cited, application_lines=self._application_lines
        )
        return raw, self._mask(raw)

    def _collect_events(self) -> tuple[Section, list[Section]]:
        """Return the masked events, and the transitions as they are."""
        done = self._done
        events = build_event_log(done.store, done.findings, application_lines=self._application_lines)
        return self._mask(events), collect_transitions(done.store, done.incidents, done.findings, done.parts)


def _list_cited(report: Section) -> list[Place]:
    return [(line["file"], line["line"]) for line in list_evidence(report)]
