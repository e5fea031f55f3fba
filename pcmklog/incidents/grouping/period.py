"""Find the period of the timeline that an incident covers.

The period runs from the change or trigger that the incident cites to its last recovery.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from math import floor, inf
from typing import NamedTuple

from pcmklog.common.windows import (
    COMMAND_EFFECT_S,
    RECENT_CHANGE_S,
    SAME_MOMENT_S,
    SHUTDOWN_S,
)
from pcmklog.incidents.findings.tables import get_time_of_effect
from pcmklog.incidents.grouping.cited_events import list_cited_events
from pcmklog.incidents.impact.planned_work import list_absences_at_begin
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.rules.engine.causes import is_setting
from pcmklog.state.nodes.absences import Absence, read_absences
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry, load_kinds

MAX_TAIL_S = 900.0  # after the last fault of an incident that does not end
COMMAND_LEAD_S = 10.0  # by which a command usually precedes the first event of another incident
SHORT_GAP_S = 600.0  # between a cited event and the period
PRECEDING_REBOOT_S = 90.0  # from the return of a rebooted node to the period
MAX_REBOOT_ENTRIES = 25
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
        later = select_between(timeline, until + 1, until + MAX_TAIL_S)
        others = (entry for entry in later if is_fault(entry) or load_kinds()[entry.kind].milestone == "down")
        until = next((entry.ts - COMMAND_LEAD_S for entry in others), until + MAX_TAIL_S)
        return Period(since, max(until, ended + SAME_MOMENT_S), began)
    # The allowance for late lines must not take in the beginning of the next outage.
    last_second = select_between(timeline, until, until)
    if any(load_kinds()[entry.kind].milestone == "down" for entry in last_second):
        until -= 1
    return Period(since, until, began)


def is_fault(entry: Entry) -> bool:
    """Return whether an entry shows that something failed."""
    return load_kinds()[entry.kind].is_fault and not entry.is_routine


def find_places(timeline: Sequence[Entry], since: float, until: float) -> range:
    """Return the places of the entries in the whole seconds of a time range, because only those are sorted."""
    first = bisect_left(timeline, floor(since), key=_get_second)
    return range(first, bisect_right(timeline, until, key=_get_second))


def _get_second(entry: Entry) -> int:
    return floor(entry.ts)


def select_between(timeline: Sequence[Entry], since: float, until: float) -> list[Entry]:
    """Return the entries in the whole seconds of a time range."""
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
    earlier = reversed(select_between(timeline, absence.left - SHUTDOWN_S, absence.left))
    return next(
        (entry.ts for entry in earlier if (entry.kind, entry.node) == ("software-stopping", absence.node)), None
    )


def select_preceding_reboot(store: Store, period: Period) -> list[Entry]:
    """Return the entries from the shutdown of a node that was rebooted just before a period, up to that period.

    They are context and no part of the incident, so nothing is returned if anything failed during that time.
    If the period has a boot of its own, only the shutdown before that boot is returned.
    """
    timeline = read_timeline(store)
    has_boot = any(entry.kind == "booted" for entry in select_between(timeline, period.since, period.until))
    for absence in read_absences(store):
        if not _is_preceding_reboot(absence, period, has_boot=has_boot):
            continue
        since = _find_beginning(timeline, _date_shutdown(timeline, absence) or absence.left, ())
        entries = [entry for entry in select_between(timeline, since, period.since - 1) if not entry.is_routine]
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
    earlier = select_between(timeline, began - RECENT_CHANGE_S, began - SAME_MOMENT_S - 1)
    last_fault = max((entry.ts for entry in earlier if is_fault(entry)), default=began - RECENT_CHANGE_S)
    since = min([began, *(at for at in cited_times if last_fault <= at + SAME_MOMENT_S)])
    for entry in reversed(select_between(timeline, since - COMMAND_LEAD_S, since)):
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
    first = next((entry for entry in select_between(timeline, since, since + 1) if not entry.is_routine), None)
    if first is None or first.kind not in SHUTDOWNS:
        return since
    earlier = [entry for entry in select_between(timeline, since - COMMAND_EFFECT_S, since - 1) if not entry.is_routine]
    return earlier[-1].ts if earlier and earlier[-1].kind in ("command", "task") else since
