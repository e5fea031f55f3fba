"""Gather and mask what only the HTML page needs.  Helpers can do most of that while the rest of the report is made."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from typing import Any

from pcmklog.incidents.findings.evidence import build_finding_rows
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Section
from pcmklog.query.examined import Examined
from pcmklog.query.helper import compute_beside
from pcmklog.report.data.assemble import map_origins
from pcmklog.report.data.checks import summarize_checks
from pcmklog.report.data.incidents import build_incident_row
from pcmklog.report.data.lines.applications import list_application_logs, list_evidence
from pcmklog.report.data.lines.event_log import build_event_log
from pcmklog.report.data.lines.selection import Place, collect_raw_lines
from pcmklog.report.data.sections import build_activity_keys
from pcmklog.report.data.transitions import collect_transitions
from pcmklog.report.privacy.redactor import Redactor
from pcmklog.words import shown_in

MIN_HELPED_LINES = 10_000  # of a bundle; with fewer, a fork costs what it saves


class PageData:
    """The page's keys of one report.  There must be no helpers with stand-ins, which are numbered as they are used."""

    def __init__(self, done: Examined, clean: Redactor | None, *, application_lines: bool, with_helpers: bool) -> None:
        self._done, self._clean, self._application_lines = done, clean, application_lines
        self._is_helped = with_helpers and bool(done.incidents) and not done.parts
        self._is_helped &= sum(row.lines or 0 for row in done.store.sources) >= MIN_HELPED_LINES
        self._prepared: dict[str, Any] = {}

    def prepare_masks(self) -> AbstractContextManager[None]:
        """Let a helper mask the raw lines, which does not depend on the diagnoses, while the block runs."""

        def prepare() -> Section:
            done = self._done
            summarize_checks([done.store])  # the store keeps what these two find, for the report
            build_activity_keys(done.store, done.findings)
            if not self._clean:
                return {}
            raw = self._collect_lines([])  # what the report cites changes their order, and adds few
            texts = [*dict.fromkeys(raw["texts"])] if raw else []
            return {"masked": dict(zip(texts, self._clean.texts(texts), strict=True))}

        return self._prepare_beside(prepare)

    def prepare_lines(self, reports: Sequence[IncidentReport]) -> AbstractContextManager[None]:
        """Let a helper choose the raw lines and the events, while the block runs."""

        def prepare() -> Section:
            findings = build_finding_rows(self._done.store, self._done.findings, [])
            cited = _list_cited({"findings": findings, "incidents": [*map(build_incident_row, reports)]})
            events = self._clean(self._collect_events()) if self._clean else self._collect_events()
            return {"cited": cited, "raw_lines": self._collect_lines(cited), "events": events}

        return self._prepare_beside(prepare)

    def collect(self, report: Section) -> Section:
        """Return the keys for a report whose texts are not yet masked."""
        store, prepared, cited = self._done.store, self._prepared, _list_cited(report)
        with shown_in(store.zone):
            raw = prepared["raw_lines"] if prepared.get("cited") == cited else self._collect_lines(cited)
            logs = list_application_logs(store, report, raw)
            data = {
                "applications": {"only_evidence": not self._application_lines, "logs": logs},
                "origins": map_origins(store, report["findings"]),
                "raw_lines": raw,
                **({} if "events" in prepared else self._collect_events()),
            }
        if self._clean:
            self._clean.masked_ahead = prepared.get("masked", {})
            data = self._clean(dict(sorted(data.items())))
        return dict(sorted((data | prepared.get("events", {})).items()))

    @contextmanager
    def _prepare_beside(self, prepare: Callable[[], Section]) -> Iterator[None]:
        store = self._done.store
        if not self._is_helped:
            yield
            return
        with compute_beside(store, lambda: store.results.get(__name__, prepare)):
            yield
        self._prepared |= store.results.pop(__name__, {})

    def _collect_lines(self, cited: Sequence[Place]) -> Section | None:
        done = self._done
        return collect_raw_lines(
            done.store, done.incidents, done.findings, cited, application_lines=self._application_lines
        )

    def _collect_events(self) -> Section:
        done = self._done
        return {
            "events": build_event_log(done.store, done.findings, application_lines=self._application_lines),
            "transitions": collect_transitions(done.store, done.incidents, done.findings, done.parts),
        }


def _list_cited(report: Section) -> list[Place]:
    return [(line["file"], line["line"]) for line in list_evidence(report)]
