"""List the entries of a timeline that are only of the same time: commands, changes, jobs, units and new lines."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.incidents.diagnosis.ranking import is_foreign
from pcmklog.incidents.diagnosis.subjects import describe_subject, is_operation
from pcmklog.incidents.incident_report import IncidentReport
from pcmklog.incidents.story.entry import StoryEntry, UnitsChanged
from pcmklog.incidents.story.new_lines import NewLine, Span, find_new_lines
from pcmklog.state.config.changes import read_changes
from pcmklog.state.host.activities import read_activities
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.commands.logged import READING
from pcmklog.state.host.jobs import read_job_runs
from pcmklog.state.host.logs.routine import find_routine
from pcmklog.store import Store

# Weights.
CHANGED_LINE, COMMAND, CHANGE, HOST, JOB, UNIT, TROUBLE = 80, 75, 70, 70, 65, 65, 65
OTHER_LINE, CLUSTER_ERROR, LOGIN, READING_COMMAND = 45, 45, 45, 40
EXPLAINED = -15  # for lines, where a line is known to be the cause
BEFORE_S, AFTER_S = 60.0, 3.0  # around a fault, in which lines are read
SAME_STEP_S = 3.0  # within which units share an entry
UNENDED_JOB_S = 240.0  # for which a job counts as running if its end is not logged
SETTLING_S = 5.0  # after the last good start, in which what a service logs is usual
MAX_SPANS, MAX_SPAN_S = 3, 300.0


class Period(NamedTuple):
    """The time of an incident's timeline, the times of its faults in order, and when the last `good` start ended.

    `troubled` are the times of the incidents just before it, `all_trouble` the begins and ends of all incidents.
    """

    since: float
    until: float
    faults: Sequence[float]
    good: float = -inf
    troubled: Sequence[Span] = ()
    all_trouble: Sequence[float] = ()


def list_context(store: Store, report: IncidentReport, period: Period) -> Iterator[StoryEntry]:
    """Yield what else happened in the period, weighted by its kind alone."""
    yield from _list_activities(store, period)
    for change in read_changes(store):
        if change.by_hand and period.since <= change.ts <= period.until:
            yield StoryEntry(change.ts, change.node, "change", change, change.proof, CHANGE)
    yield from _list_jobs(store, period)
    units = read_unit_changes(store, None, period.since, period.until)
    yield from group_unit_changes(units)
    proofs = {one.proof for one in units}
    yield from (entry for entry in _list_lines(store, report, period) if entry.proof not in proofs)


def _list_jobs(store: Store, period: Period) -> Iterator[StoryEntry]:
    """Yield the jobs that ran at a fault or in the minute before."""
    for run in read_job_runs(store, period.since, period.faults[-1] + AFTER_S):
        following = period.faults[bisect_left(period.faults, run.began - AFTER_S) :][:1]
        ended = run.ended or run.began + UNENDED_JOB_S
        if following and following[0] <= ended + BEFORE_S and ended > period.good:
            yield StoryEntry(run.began, run.node, "job", run, run.proof, JOB, run.name)


def group_unit_changes(changes: Iterable[UnitChange]) -> Iterator[StoryEntry]:
    """Yield the stops, failures and reloads of units, each at its first line; of the base system only failures."""
    steps: list[UnitChange] = []
    stopping: dict[tuple[str, str], int] = {}
    for one in changes:
        if one.action == "stopped" and (place := stopping.pop((one.node, one.name), None)) is not None:
            steps[place] = steps[place]._replace(action="stopped")
        elif one.action == "failed" or (one.action in ("stopping", "stopped", "reloading") and not one.is_base_system):
            stopping |= {(one.node, one.name): len(steps)} if one.action == "stopping" else {}
            steps.append(one)
    groups: list[list[UnitChange]] = []
    latest: dict[tuple[str, str], list[UnitChange]] = {}
    for one in steps:
        if (key := (one.node, one.action)) not in latest or one.ts - latest[key][0].ts > SAME_STEP_S:
            latest[key] = []
            groups.append(latest[key])
        latest[key].append(one)
    for group in groups:
        first, names = group[0], tuple(dict.fromkeys(one.name for one in group))
        yield StoryEntry(first.ts, first.node, "unit", UnitsChanged(names, first.action), first.proof, UNIT, first.name)


def _list_activities(store: Store, period: Period) -> Iterator[StoryEntry]:
    for one in read_activities(store, period.since, period.until):
        if one.kind == "command":
            weight = READING_COMMAND if READING.search(f" {one.subject} ") else COMMAND
            yield StoryEntry(one.ts, one.node, "command", one, one.proof, weight, one.subject)
        elif one.kind != "boot":  # the return of a node tells it
            yield StoryEntry(one.ts, one.node, "host", one, one.proof, LOGIN if one.kind == "login" else HOST, one.kind)


def _list_lines(store: Store, report: IncidentReport, period: Period) -> Iterator[StoryEntry]:
    failed = [one for one in report.findings if is_operation(one)][:MAX_SPANS]
    subjects = filter(None, (describe_subject(store, finding) for finding in failed))
    good_runs = {run: None for subject in subjects for run in subject.good_runs}
    is_explained = any(claim.role == "cause" and claim.finding is None for claim in report.cause)
    named = (report.root.node, *(one.node for one in report.findings), *report.incident.nodes)
    nodes = [*dict.fromkeys(filter(None, named))]
    found = [*find_new_lines(store, nodes, _surround_faults(period), good_runs, period.troubled)]
    routine = find_routine(
        store, [new.line for new in found if not new.old_addresses], period.since, period.all_trouble
    )
    for new in (new for new in found if new.old_addresses or new.line not in routine):
        line = new.line
        yield StoryEntry(
            line.ts, line.node, "line", new, line.proof, _weigh(new) + EXPLAINED * is_explained, line.program
        )


def _weigh(new: NewLine) -> int:
    if new.old_addresses:
        return CHANGED_LINE
    return CLUSTER_ERROR if not is_foreign(new.line) else TROUBLE if new.is_trouble else OTHER_LINE


def _surround_faults(period: Period) -> list[Span]:
    """Return the time ranges around the first faults."""
    spans: list[Span] = []
    for at in period.faults:
        since = max(
            at - BEFORE_S, spans[-1][1] if spans else max(period.since, min(period.good + SETTLING_S, at - AFTER_S))
        )
        if spans and since == spans[-1][1] and at - spans[-1][0] <= MAX_SPAN_S:
            since, _ = spans.pop()
        spans.append((since, at + AFTER_S))
    return spans[:MAX_SPANS]
