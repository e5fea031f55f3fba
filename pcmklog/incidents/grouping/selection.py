"""Select the entries of the timeline that the views of an incident show, and match them with its diagnosis.

The selection has every entry of the incident's period except routine ones, and the entries that the diagnosis cites.
It therefore also has the events of another incident that overlaps this one, and says which rows are unrelated.
A *place* is the index of an entry in the timeline.
"""

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from heapq import merge
from itertools import pairwise
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.windows import (
    CIB_COMMAND_S,
    PEER_DISCOVERY_S,
    RECENT_CHANGE_S,
    ROUNDING_S,
    SAME_MOMENT_S,
)
from pcmklog.incidents.claims.observed import Found
from pcmklog.incidents.grouping.cited_events import CitedEvent, cite_finding, is_same_event, list_cited_events
from pcmklog.incidents.grouping.concern import Concern
from pcmklog.incidents.grouping.period import (
    SHORT_GAP_S,
    Period,
    find_period,
    find_places,
    is_fault,
    select_between,
    select_preceding_reboot,
)
from pcmklog.incidents.impact.outage_bounds import date_entries
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.model import Finding
from pcmklog.rules.engine.limit import MAX_EVIDENCE
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.commands import PACKAGE_TOOL, PACKAGE_TOOL_S
from pcmklog.timeline.entry import Entry, load_kinds
from pcmklog.timeline.selection import FoldedEntry, fold_repeats
from pcmklog.timeline.software import SAME_SOFTWARE_FAILURE_S

CLAIM_TO_ENTRY_S = 60.0  # by which a claim and an entry that cite the same line can be dated apart
MAX_GAP_ENTRIES = 12  # a short gap with so few entries is shown
MODE_BEGINNINGS = {"maintenance-ended": "maintenance-began", "resource-managed": "resource-unmanaged"}


class ShownEntry(NamedTuple):
    """A row of an incident's timeline, with the cited events and the findings that are about the same thing."""

    folded: FoldedEntry
    events: Sequence[CitedEvent]
    findings: Sequence[Finding]
    is_related: bool  # otherwise it only happened during the incident, and documents leave it out


class Selection:
    """What the timeline and the chart of an incident show."""

    def __init__(self, store: Store, report: IncidentReport) -> None:
        self._store, self._report, self._cited = store, report, list_cited_events(report)
        self.period = find_period(store, report)

    @cached_property
    def entries(self) -> list[Entry]:
        """The entries of the incident in their order, with the times that its causes give to its outages."""
        timeline, report = read_timeline(self._store), self._report
        places = _select_period(timeline, self.period, self._cited) if self.period else set()
        for event in (event for event in self._cited if event.is_of_cause):
            matching = _find_matches(timeline, event)
            if matching and places.isdisjoint(matching):  # the event is routine, or lies outside the period
                # An entry that is not routine is preferred, and then the nearest.
                best = min(matching, key=lambda at: (timeline[at].is_routine, round(abs(timeline[at].ts - event.at))))
                places.add(best)
        places.update([*_find_package_commands(timeline, places)])
        entries = [timeline[place] for place in sorted(places)]
        return date_entries(entries, report.incident.outages, (claim.outage for claim in report.outages))

    @cached_property
    def rows(self) -> list[ShownEntry]:
        """The rows for the entries and for a reboot just before them, with repeats folded."""
        events: dict[Entry | None, list[CitedEvent]] = {}
        for event in self._cited:
            events.setdefault(_find_entry(self._listed, event), []).append(event)
        findings: dict[Entry | None, list[Finding]] = {}
        for finding in self._report.findings:
            if (claim := cite_finding(finding)).at is not None:
                event = CitedEvent(claim.at, claim.node, "fault", claim, tuple(finding.evidence[:MAX_EVIDENCE]))
                findings.setdefault(_find_entry(self._listed, event), []).append(finding)
        concern, rows = Concern(self._store, self._report, self._cited), []
        for folded in fold_repeats(self._listed):
            members = (folded.entry, *folded.repeats)
            cited = [event for member in members for event in events.get(member, ())]
            found = [finding for member in members for finding in findings.get(member, ())]
            rows.append(ShownEntry(folded, cited, found, bool(cited or found) or any(map(concern.includes, members))))
        return rows

    @cached_property
    def unmatched(self) -> list[CitedEvent]:
        """The cited events that no entry shows."""
        return [event for event in self._cited if _find_entry(self._listed, event) is None]

    @cached_property
    def _listed(self) -> list[Entry]:
        reboot = select_preceding_reboot(self._store, self.period) if self.period else []
        known = {(entry.kind, entry.proofs) for entry in self.entries}
        added = [entry for entry in reboot if (entry.kind, entry.proofs) not in known]
        return [*merge(self.entries, added, key=attrgetter("ts"))]

    def count_skipped(self, since: float, until: float) -> int:
        """Return how many events lie between two rows, of which one was cited from far outside the period."""
        if self.period is None or (self.period.since - ROUNDING_S <= since and until <= self.period.until + ROUNDING_S):
            return 0
        margin = SAME_MOMENT_S + ROUNDING_S  # the events of the same moment belong to the rows themselves
        between = select_between(read_timeline(self._store), since + margin, until - margin)
        return sum(not entry.is_routine for entry in between)


def _select_period(timeline: Sequence[Entry], period: Period, cited: Sequence[CitedEvent]) -> set[int]:
    """Return the places of the entries of a period, and of those just outside it that complete them."""
    in_period = find_places(timeline, period.since, period.until)
    places = {place for place in in_period if not timeline[place].is_routine}
    places.update(_find_fruitless_starts(timeline, in_period))
    places.update(_find_mode_beginnings(timeline, period))
    places.update(_fill_short_gaps(timeline, period, cited))
    places.update(_find_late_start_commands(timeline, period))
    return places.difference(_find_failed_starts(timeline, in_period))  # these need only the entry of their failure


def _find_matches(entries: Sequence[Entry], event: CitedEvent) -> list[int]:
    """Return the places of the entries that show a cited event."""
    near = find_places(entries, event.at - CLAIM_TO_ENTRY_S, event.at + CLAIM_TO_ENTRY_S)
    return [place for place in near if is_same_event(event, entries[place])]


def _find_entry(entries: Sequence[Entry], event: CitedEvent) -> Entry | None:
    """Return the entry that shows an event best: the failure itself, that of its first line, or the nearest."""
    matching = [entries[place] for place in _find_matches(entries, event)]

    def measure_distance(entry: Entry) -> tuple[bool, bool, float]:
        # The first line of a finding can be a later one that proves it, such as the boot after a crash.
        is_the_failure = (
            isinstance(event.subject, Found) and is_fault(entry) and abs(entry.ts - event.at) <= SAME_MOMENT_S
        )
        has_first_line = any(proof in entry.proofs for proof in event.proofs[:1])
        return not is_the_failure, not has_first_line, abs(entry.ts - event.at)

    return min(matching, key=measure_distance, default=None)


def _find_package_commands(timeline: Sequence[Entry], places: Iterable[int]) -> Iterator[int]:
    """Yield the place of the package manager's command for each change of a package at one of these places."""
    for change in (timeline[place] for place in places if timeline[place].kind == "package-changed"):
        for place in reversed(find_places(timeline, change.ts - PACKAGE_TOOL_S, change.ts)):
            if timeline[place].node == change.node and PACKAGE_TOOL.match(timeline[place].details.command):
                yield place
                break


def _find_late_start_commands(timeline: Sequence[Entry], period: Period) -> Iterator[int]:
    """Yield the places of the commands that directly follow the period and start the cluster on a returned node."""
    ending = select_between(timeline, period.until - PEER_DISCOVERY_S, period.until)
    returned = {entry.node for entry in ending if entry.kind == "node-rejoined"}
    for place in find_places(timeline, period.until + 1, period.until + PEER_DISCOVERY_S):
        entry = timeline[place]
        if entry.node in returned and is_command_of_kind(entry.details.command, "starts_cluster"):
            yield place
        elif not entry.is_routine:
            return


def _find_mode_beginnings(timeline: Sequence[Entry], period: Period) -> Iterator[int]:
    """Yield where each maintenance mode or unmanaged state began that ended during the incident.

    If that beginning is a routine entry and a command preceded it, the place is that of the command.
    """
    for end in select_between(timeline, period.since, period.until):
        if end.kind not in MODE_BEGINNINGS:
            continue
        earlier = reversed(find_places(timeline, end.ts - RECENT_CHANGE_S, end.ts))
        wanted = (MODE_BEGINNINGS[end.kind], end.details)
        began = next((place for place in earlier if (timeline[place].kind, timeline[place].details) == wanted), None)
        if began is None:
            continue
        recent = range(find_places(timeline, timeline[began].ts - CIB_COMMAND_S, end.ts).start, began)
        commands = [place for place in recent if timeline[place].kind == "command"]
        yield commands[-1] if commands and timeline[began].is_routine else began


def _fill_short_gaps(timeline: Sequence[Entry], period: Period, events: Sequence[CitedEvent]) -> Iterator[int]:
    """Yield the places of the few entries that lie between the period and a cited event shortly before or after it."""
    times = [event.at for event in events if event.is_of_cause]
    before = sorted([period.since, *(at for at in times if at < period.since)])
    after = sorted([period.until, *(at for at in times if at > period.until)])
    for since, until in (*pairwise(before), *pairwise(after)):
        if until - since <= SHORT_GAP_S:
            between = [place for place in find_places(timeline, since, until) if not timeline[place].is_routine]
            if len(between) <= MAX_GAP_ENTRIES:
                yield from between


def _find_fruitless_starts(timeline: Sequence[Entry], places: range) -> Iterator[int]:
    """Yield the places of the starts of the cluster software after which it failed, or the node did not join."""
    went_well: dict[str | None, bool] = {}
    for place in reversed(places):
        entry = timeline[place]
        if entry.kind in ("node-joined", "node-rejoined"):
            went_well.setdefault(entry.node, not entry.details.program)
        elif is_fault(entry) and load_kinds()[entry.kind].subject == "software":
            went_well[entry.node] = False
        elif entry.kind == "booted":
            went_well.pop(entry.node, None)
        elif entry.kind == "software-started" and not went_well.get(entry.node, _joins_soon(timeline, entry)):
            yield place


def _find_failed_starts(timeline: Sequence[Entry], places: range) -> Iterator[int]:
    """Yield the places of the starts of the cluster software that the next entry about it reports as failed."""
    starts: dict[tuple[str | None, str], int] = {}
    for place in places:
        entry = timeline[place]
        software = entry.node, entry.details.program
        if entry.kind == "software-started":
            starts[software] = place
            continue
        start = starts.pop(software, None)
        is_failure = entry.kind == "start-failed"
        if is_failure and start is not None and entry.ts - timeline[start].ts <= SAME_SOFTWARE_FAILURE_S:
            yield start


def _joins_soon(timeline: Sequence[Entry], start: Entry) -> bool:
    near = select_between(timeline, start.ts - PEER_DISCOVERY_S, start.ts + PEER_DISCOVERY_S)
    return any(entry.kind in ("node-joined", "node-rejoined") and entry.node == start.node for entry in near)
