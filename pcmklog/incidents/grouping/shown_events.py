"""Combine the entries of an incident's period with the events that its diagnosis cites."""

from collections.abc import Iterator, Sequence
from heapq import merge
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.windows import SAME_MOMENT_S
from pcmklog.incidents.claims.observed import Found
from pcmklog.incidents.grouping.cited_events import CitedEvent, cite_finding, is_same_event, list_cited_events
from pcmklog.incidents.grouping.period import (
    CLAIM_TO_ENTRY_S,
    find_period,
    find_places,
    is_fault,
    select_entries,
    select_preceding_reboot,
)
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Finding
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.store import Store
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.selection import FoldedEntry, fold_repeats


class ShownEntry(NamedTuple):
    """A row of an incident's timeline, with the cited events and the findings that are about the same thing."""

    folded: FoldedEntry
    events: Sequence[CitedEvent]
    findings: Sequence[Finding]


class ShownEvents(NamedTuple):
    """The rows for the entries of an incident, and the cited events that no entry shows."""

    entries: Sequence[ShownEntry]
    unmatched: Sequence[CitedEvent]


def list_shown_events(store: Store, report: IncidentReport) -> ShownEvents:
    """Return what the timeline of an incident shows, with repeats folded."""
    entries = _add_preceding_reboot(store, report, select_entries(store, report))
    events: dict[Entry, list[CitedEvent]] = {}
    unmatched = []
    for event in list_cited_events(report):
        if entry := _find_entry(entries, event):
            events.setdefault(entry, []).append(event)
        else:
            unmatched.append(event)
    findings: dict[Entry, list[Finding]] = {}
    for finding, entry in _match_findings(entries, report):
        findings.setdefault(entry, []).append(finding)
    shown = []
    for folded in fold_repeats(entries):
        members = (folded.entry, *folded.repeats)
        own_events = [event for member in members for event in events.get(member, ())]
        own_findings = [finding for member in members for finding in findings.get(member, ())]
        shown.append(ShownEntry(folded, own_events, own_findings))
    return ShownEvents(shown, unmatched)


def _add_preceding_reboot(store: Store, report: IncidentReport, entries: Sequence[Entry]) -> Sequence[Entry]:
    """Return the entries of an incident together with those of a planned reboot that ended just before it."""
    period = find_period(store, report)
    reboot = select_preceding_reboot(store, period) if period else []
    shown = {(entry.kind, entry.proofs) for entry in entries}
    added = [entry for entry in reboot if (entry.kind, entry.proofs) not in shown]
    return [*merge(entries, added, key=attrgetter("ts"))]


def _find_entry(entries: Sequence[Entry], event: CitedEvent) -> Entry | None:
    """Return the entry that shows an event best: the failure itself, that of its first line, or the nearest."""
    near = (entries[place] for place in find_places(entries, event.at - CLAIM_TO_ENTRY_S, event.at + CLAIM_TO_ENTRY_S))
    matching = [entry for entry in near if is_same_event(event, entry)]

    def measure_distance(entry: Entry) -> tuple[bool, bool, float]:
        # The first line of a finding can be a later one that proves it, such as the boot after a crash.
        is_the_failure = (
            isinstance(event.subject, Found) and is_fault(entry) and abs(entry.ts - event.at) <= SAME_MOMENT_S
        )
        has_first_line = any(proof in entry.proofs for proof in event.proofs[:1])
        return not is_the_failure, not has_first_line, abs(entry.ts - event.at)

    return min(matching, key=measure_distance, default=None)


def _match_findings(entries: Sequence[Entry], report: IncidentReport) -> Iterator[tuple[Finding, Entry]]:
    for finding in report.findings:
        claim = cite_finding(finding)
        if claim.at is not None:
            event = CitedEvent(claim.at, claim.node, "fault", claim, tuple(finding.evidence[:MAX_EVIDENCE]))
            if entry := _find_entry(entries, event):
                yield finding, entry
