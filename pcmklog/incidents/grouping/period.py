"""Find the period of the timeline that an incident covers, and select the entries that its views show.

The period runs from the change or trigger that the incident cites to its last recovery.  A view shows every entry of
that period except routine ones, so it also has the events of another incident that overlaps this one.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from math import floor, inf
from typing import NamedTuple

from pcmklog.common.windows import (
    CIB_COMMAND_S,
    COMMAND_EFFECT_S,
    PEER_DISCOVERY_S,
    RECENT_CHANGE_S,
    SAME_MOMENT_S,
    SHUTDOWN_S,
)
from pcmklog.incidents.findings.effects import get_time_of_effect
from pcmklog.incidents.grouping.cited_events import CitedEvent, is_same_event, list_cited_events
from pcmklog.incidents.impact.outage_bounds import date_entries
from pcmklog.incidents.impact.planned_work import list_absences_at_begin
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.rules.engine.causes import is_setting
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.commands import PACKAGE_TOOL, PACKAGE_TOOL_S
from pcmklog.timeline.entry import Entry, load_kinds
from pcmklog.timeline.software import SAME_FAILURE_S

MAX_TAIL_S = 900.0  # after the last fault of an incident that does not end
COMMAND_LEAD_S = 10.0  # by which a command usually precedes the first event of another incident
CLAIM_TO_ENTRY_S = 60.0  # by which a claim and an entry that cite the same line can be dated apart
SHORT_GAP_S = 600.0  # between a cited event and the period
MAX_GAP_ENTRIES = 12  # a short gap with so few entries is shown
PRECEDING_REBOOT_S = 90.0  # from the return of a rebooted node to the period
MAX_REBOOT_ENTRIES = 25
MODE_BEGINNINGS = {"maintenance-ended": "maintenance-began", "resource-managed": "resource-unmanaged"}
SHUTDOWNS = ("host-shutdown", "software-stopping")
PREPARATIONS = frozenset({*SHUTDOWNS, "software-stopped", "software-started", "booted"})
"""The kinds of entries that lead up to an event on their node, as commands do."""


class Period(NamedTuple):
    """The time range of an incident.  Its first fault or outage `began` within that range."""

    since: float
    until: float
    began: float


def find_period(store: Store, report: IncidentReport) -> Period | None:
    """Return the period of an incident; None if the logs give it no time."""
    times = [*_list_own_times(store, report)]
    if not times:
        return None
    timeline = read_timeline(store)
    began, ended = min(times), max(times)
    cited_times = [event.at for event in list_cited_events(report)]
    since = _find_beginning(timeline, began, cited_times)
    until = max([ended, *(at for at in cited_times if at <= ended + MAX_TAIL_S)]) + SAME_MOMENT_S
    if report.incident.is_open:  # the attempts to repair it belong to it, but not the next fault or outage
        later = _select_between(timeline, until + 1, until + MAX_TAIL_S)
        others = (entry for entry in later if is_fault(entry) or load_kinds()[entry.kind].milestone == "down")
        until = next((entry.ts - COMMAND_LEAD_S for entry in others), until + MAX_TAIL_S)
        return Period(since, max(until, ended + SAME_MOMENT_S), began)
    # The allowance for late lines must not take in the beginning of the next outage.
    last_second = _select_between(timeline, until, until)
    if any(load_kinds()[entry.kind].milestone == "down" for entry in last_second):
        until -= 1
    return Period(since, until, began)


def select_entries(store: Store, report: IncidentReport) -> list[Entry]:
    """Return the entries of an incident in their order: those of its period, and earlier or later ones that it cites.

    A routine entry is selected only if the cause cites it, or if it is a start after which its node failed.
    A start that failed at once has only the entry of that failure.
    """
    timeline, period = read_timeline(store), find_period(store, report)
    places: set[int] = set()
    if period:
        in_period = find_places(timeline, period.since, period.until)
        places.update(place for place in in_period if not timeline[place].is_routine)
        places.update(_find_fruitless_starts(timeline, in_period))
        places.update(_find_mode_beginnings(timeline, period))
        places.update(_fill_short_gaps(timeline, period, list_cited_events(report)))
        places.update(_find_late_start_commands(timeline, period))
        places.difference_update(_find_failed_starts(timeline, in_period))
    for event in list_cited_events(report):
        matching = find_entries_of(timeline, event)
        if event.is_of_cause and places.isdisjoint(matching):
            usual = [place for place in matching if not timeline[place].is_routine]
            places.update((usual or matching)[:1])
    places.update([*_find_package_commands(timeline, places)])
    entries = [timeline[place] for place in sorted(places)]
    return date_entries(entries, report.incident.outages, (claim.outage for claim in report.outages))


def _find_package_commands(timeline: Sequence[Entry], places: Iterable[int]) -> Iterator[int]:
    """Yield the place of the package manager's command for each change of a package at one of these places."""
    for change in (timeline[place] for place in places if timeline[place].kind == "package-changed"):
        for place in reversed(find_places(timeline, change.ts - PACKAGE_TOOL_S, change.ts)):
            if timeline[place].node == change.node and PACKAGE_TOOL.match(timeline[place].details.command):
                yield place
                break


def _find_late_start_commands(timeline: Sequence[Entry], period: Period) -> Iterator[int]:
    """Yield the places of the commands that directly follow the period and start the cluster on a returned node."""
    ending = _select_between(timeline, period.until - PEER_DISCOVERY_S, period.until)
    returned = {entry.node for entry in ending if entry.kind == "node-rejoined"}
    for place in find_places(timeline, period.until + 1, period.until + PEER_DISCOVERY_S):
        entry = timeline[place]
        if entry.node in returned and is_command_of_kind(entry.details.command, "starts_cluster"):
            yield place
        elif not entry.is_routine:
            return


def _find_mode_beginnings(timeline: Sequence[Entry], period: Period) -> Iterator[int]:
    """Yield the places at which the unmanaged states began that ended in the period of the incident.

    If a command began such a state, the place is that of the command.
    """
    for end in _select_between(timeline, period.since, period.until):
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
    """Yield the places of the starts of the cluster software that led to its failure, or not to the node's return."""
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
        if start is not None and entry.kind == "start-failed" and entry.ts - timeline[start].ts <= SAME_FAILURE_S:
            yield start


def _joins_soon(timeline: Sequence[Entry], start: Entry) -> bool:
    near = _select_between(timeline, start.ts - PEER_DISCOVERY_S, start.ts + PEER_DISCOVERY_S)
    return any(entry.kind in ("node-joined", "node-rejoined") and entry.node == start.node for entry in near)


def find_entries_of(timeline: Sequence[Entry], event: CitedEvent) -> list[int]:
    """Return the places of the entries that show a cited event, the nearest in time first."""
    near = find_places(timeline, event.at - CLAIM_TO_ENTRY_S, event.at + CLAIM_TO_ENTRY_S)
    matching = [place for place in near if is_same_event(event, timeline[place])]
    return sorted(matching, key=lambda place: round(abs(timeline[place].ts - event.at)))


def is_fault(entry: Entry) -> bool:
    """Return whether an entry shows that something failed."""
    return load_kinds()[entry.kind].is_fault and not entry.is_routine


def find_places(timeline: Sequence[Entry], since: float, until: float) -> range:
    """Return the places of the entries in the whole seconds of a time range, because only those are sorted."""
    first = bisect_left(timeline, floor(since), key=_get_second)
    return range(first, bisect_right(timeline, until, key=_get_second))


def _get_second(entry: Entry) -> int:
    return floor(entry.ts)


def _select_between(timeline: Sequence[Entry], since: float, until: float) -> list[Entry]:
    return [timeline[place] for place in find_places(timeline, since, until)]


def _list_own_times(store: Store, report: IncidentReport) -> Iterator[float]:
    """Yield the times of the incident's faults, outages, absences of nodes and recovery."""
    incident = report.incident
    times = [incident.began, incident.recovered]
    for finding in report.findings:
        if not is_setting(finding) and incident.covers(finding.at):
            times += [finding.at, get_time_of_effect(finding)]
    for outage in (*incident.outages, *(claim.outage for claim in report.outages)):
        times += [outage.began, outage.ended]
    for absence in (*incident.absences, *(claim.absence for claim in report.returns)):
        times += [absence.noticed, absence.fenced, absence.booted, absence.rejoined]
    for absence in (*incident.absences, *list_absences_at_begin(store, incident)):
        if absence.is_planned:
            times += [absence.left, _date_shutdown(read_timeline(store), absence)]
    if incident.recovered is None:
        times.append(incident.ended)
    return (at for at in times if at is not None and at < inf)


def _date_shutdown(timeline: Sequence[Entry], absence: Absence) -> float | None:
    earlier = reversed(_select_between(timeline, absence.left - SHUTDOWN_S, absence.left))
    return next(
        (entry.ts for entry in earlier if (entry.kind, entry.node) == ("software-stopping", absence.node)), None
    )


def select_preceding_reboot(store: Store, period: Period) -> list[Entry]:
    """Return the entries from the shutdown of a node that was rebooted just before a period, up to that period.

    They are context and no part of the incident, so nothing is returned if anything failed during that time.
    If the period has a boot of its own, only the shutdown before that boot is returned.
    """
    timeline = read_timeline(store)
    has_boot = any(entry.kind == "booted" for entry in _select_between(timeline, period.since, period.until))
    for absence in read_absences(store):
        if not _is_preceding_reboot(absence, period, has_boot=has_boot):
            continue
        since = _find_beginning(timeline, _date_shutdown(timeline, absence) or absence.left, ())
        entries = [entry for entry in _select_between(timeline, since, period.since - 1) if not entry.is_routine]
        if len(entries) <= MAX_REBOOT_ENTRIES and not any(map(is_fault, entries)):
            return entries
    return []


def _is_preceding_reboot(absence: Absence, period: Period, *, has_boot: bool) -> bool:
    if not absence.is_planned or absence.booted is None:
        return False
    if has_boot:
        is_own_boot = period.since - SAME_MOMENT_S <= absence.booted <= period.until
        return is_own_boot and 0 < period.since - absence.left <= SHORT_GAP_S
    return absence.rejoined is not None and 0 <= period.since - absence.rejoined <= PRECEDING_REBOOT_S


def _find_beginning(timeline: Sequence[Entry], began: float, cited_times: Sequence[float]) -> float:
    """Return the time of the earliest cited event that is not separated from the incident by another fault."""
    earlier = _select_between(timeline, began - RECENT_CHANGE_S, began - SAME_MOMENT_S - 1)
    last_fault = max((entry.ts for entry in earlier if is_fault(entry)), default=began - RECENT_CHANGE_S)
    since = min([began, *(at for at in cited_times if last_fault <= at + SAME_MOMENT_S)])
    for entry in reversed(_select_between(timeline, since - COMMAND_LEAD_S, since)):
        is_preparation = entry.kind in PREPARATIONS or load_kinds()[entry.kind].subject == "administration"
        if entry.ts < since - SAME_MOMENT_S and not (is_preparation or entry.is_routine):
            break
        if not entry.is_routine:
            since = min(since, entry.ts)
    return _date_shutdown_command(timeline, since)


def _date_shutdown_command(timeline: Sequence[Entry], since: float) -> float:
    """Return the time of the command that directly precedes a shutdown at `since`, or else `since` itself.

    A command such as `pcs cluster stop --all` contacts every node before the first one begins to shut down.
    """
    first = next((entry for entry in _select_between(timeline, since, since + 1) if not entry.is_routine), None)
    if first is None or first.kind not in SHUTDOWNS:
        return since
    earlier = [
        entry for entry in _select_between(timeline, since - COMMAND_EFFECT_S, since - 1) if not entry.is_routine
    ]
    return earlier[-1].ts if earlier and earlier[-1].kind in ("command", "task") else since
