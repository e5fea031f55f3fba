"""The rows of resources on a node: when they ran there, and their operations."""

from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.report.chart.content.daemons import cite_any_daemon
from pcmklog.report.chart.content.history import SpanIndex, find_extent, find_logged, index_sequences
from pcmklog.report.chart.content.tracks import (
    Frame,
    Period,
    Track,
    group_alike,
    intersect_periods,
    label,
    merge_tracks,
    name_all,
    stack_periods,
)
from pcmklog.report.chart.types import BarKind
from pcmklog.report.narrative.lengths import has_exact_begin
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.resources.failures import SAME_FAILURE_S
from pcmklog.state.resources.operation_spans import list_operation_spans
from pcmklog.state.resources.operations import CHANGING_TASKS
from pcmklog.state.resources.tables import NO_WRITES, Outage, Run, list_outages, list_runs
from pcmklog.state.spans import OperationSpan
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry

MAX_ROWS = 3  # for each node
FAILURES = ("operation-failed", "monitor-failed")
TASK_NAMES = {"migrate_to": "Migration", "migrate_from": "Migration", "migrate": "Migration", "run": "Unit"}


class Subject(NamedTuple):
    """A resource, or a group with its members."""

    name: str
    resources: tuple[str, ...]


class _Stay(NamedTuple):
    """A run of a resource, with the time for which the logs show it."""

    run: Run
    since: float
    until: float


def build_resource_tracks(store: Store, node: str, subjects: Iterable[Subject], frame: Frame) -> list[Track]:
    """Return the rows of the subjects that ran or had an operation on a node.  Those with one course share a row."""
    tracks = (_build_track(store, node, subject, frame) for subject in subjects)
    groups = group_alike(track for track in tracks if track.periods)
    return [merge_tracks(group, frame) for group in groups[:MAX_ROWS]]


def _build_track(store: Store, node: str, subject: Subject, frame: Frame) -> Track:
    promoted = (
        one._replace(kind="state", labels=label("Promoted"))
        for resource in subject.resources
        for one in list_running(store, node, [resource], frame, "promoted")
    )
    operations = [
        period
        for resource in subject.resources
        for period in _list_operations(store, node, resource, frame, is_member=len(subject.resources) > 1)
    ]
    operations.sort(key=lambda one: (one.shows_fault, one.kind != "waiting"))
    unknown = (one for resource in subject.resources for one in _list_unknown(store, node, resource, frame))
    periods = stack_periods(frame, list_running(store, node, subject.resources, frame), promoted, unknown, operations)
    return Track("resource", name_all([subject.name]), periods, (subject.name,), members=subject.resources)


def list_running(
    store: Store, node: str, resources: Sequence[str], frame: Frame, role: str = "started"
) -> list[Period]:
    """Return the periods in which all of some resources had a role on a node."""
    common: list[Period] | None = None
    for resource in resources:
        stays = _index_stays(store).select((resource, node, role), frame)
        periods = (_draw_stay(store, stay) for stay in stays)
        own = stack_periods(frame, (period for period in periods if period.proof is not None))
        common = own if common is None else [*intersect_periods(own, [Frame(one.began, one.ended) for one in common])]
    return common or []


def _draw_stay(store: Store, stay: _Stay) -> Period:
    """Return a run.  If only the CIB shows it, the evidence is the log of its node, which has no operation for it."""
    proof = coalesce(stay.run.since_event, stay.run.until_event, stay.run.stopped_event)
    if proof is None and stay.run.until is None:
        proof = cite_any_daemon(store, stay.run.node, Frame(stay.since, stay.until))
    return Period("running", stay.since, stay.until, label("Running"), proof, stay.run.node)


@once
def _index_stays(store: Store) -> SpanIndex[_Stay]:
    stays, ends = [], dict[tuple[str, str, str], float]()
    for run in list_runs(store):
        key = run.resource, run.node, run.role
        since = max(_find_first_sign(store, run), ends.get(key, -inf)) if run.since is None else run.since
        ends[key] = coalesce(run.until, find_extent(store).until)
        stays.append(_Stay(run, since, ends[key]))
    return SpanIndex(stays, lambda one: ((one.run.resource, one.run.node, one.run.role), one.since, one.until))


def _find_first_sign(store: Store, run: Run) -> float:
    """Return since when a resource ran whose start is not logged.  A probe shows only the moment."""
    logged = find_logged(store, run.node, run.first_seen)
    earlier = Frame(logged.since, run.first_seen)
    outages = (one for one in index_outages(store).select(run.resource, earlier) if one.began < run.first_seen)
    has_startup = any(one.kind == "startup" for one in index_sequences(store).select(run.node, earlier))
    is_after_outage = any(coalesce(run.until, inf) > one.latest for one in outages)
    return run.first_seen if has_startup or is_after_outage else logged.since


@once
def index_outages(store: Store) -> SpanIndex[Outage]:
    """Return the outages by resource."""
    return SpanIndex(
        list_outages(store), lambda one: (one.resource, coalesce(one.earliest, one.began), coalesce(one.ended, inf))
    )


def _list_unknown(store: Store, node: str, resource: str, frame: Frame) -> Iterator[Period]:
    """Yield the time in which a resource went down, if no line shows the moment, and that in which it was paused."""
    for outage in index_outages(store).select(resource, frame):
        if outage.source != node or outage.earliest is None or outage.cause == NO_WRITES:
            continue
        proof = coalesce(outage.began_proof, outage.ended_proof)
        if proof is None:
            continue
        if outage.cause == "paused":
            ended = coalesce(outage.ended, outage.latest)
            yield Period("silent", outage.earliest, ended, label("Paused with its node", "Paused"), proof, node)
        elif outage.cause == "node lost" or (outage.role == "started" and not has_exact_begin(outage)):
            labels = label("The logs do not show when it stopped", "Unknown")
            yield Period("silent", outage.earliest, outage.latest, labels, proof, node)


@once
def _index_operations(store: Store) -> SpanIndex[tuple[OperationSpan, float]]:
    """Return the operations by resource and node, each with the time until which a missing result is known to lack."""
    shown = (one for one in list_operation_spans(store) if one.task in CHANGING_TASKS or one.outcome == "failed")
    following: dict[tuple[str, str], float] = {}
    found = []
    for span in sorted(shown, key=lambda one: -one.first):
        until = span.ended or min(following.get((span.name, span.node), inf), _find_last_chance(store, span))
        following[span.name, span.node] = span.first
        found.append((span, until))
    return SpanIndex(reversed(found), lambda pair: ((pair[0].name, pair[0].node), pair[0].first, pair[1]))


def _find_last_chance(store: Store, span: OperationSpan) -> float:
    """Return until when a node could have logged the result of an operation."""
    logged = find_logged(store, span.node, span.first)
    left = (
        one.left for one in read_absences(store) if one.node == span.node and span.first <= coalesce(one.rejoined, inf)
    )
    return max(min(next(left, inf), logged.until), span.first)


def _list_operations(store: Store, node: str, resource: str, frame: Frame, *, is_member: bool) -> Iterator[Period]:
    """Yield the operations of a resource.  Those that failed are the failures that the timeline lists."""
    failures = _index_failures(store)
    unmatched = dict.fromkeys(failures.select((resource, node), frame))
    periods = []
    for span, until in _index_operations(store).select((resource, node), frame):
        around = Frame(span.first - SAME_FAILURE_S, span.last + SAME_FAILURE_S)
        if entry := _find_failure(span, failures.select((resource, node), around)):
            unmatched.pop(entry, None)
            periods.append(_draw_failure(entry, span))
        elif span.outcome != "cancelled" and span.proof is not None and span.task in CHANGING_TASKS:
            periods.append(draw_operation(span._replace(outcome=None), until))
    periods += (_draw_failure(entry, None) for entry in unmatched)
    for period in periods:
        named = label("`<name>`: <what>", name=resource, what=period.labels[0]) if is_member else []
        yield period._replace(labels=[*named, *period.labels])


@once
def _index_failures(store: Store) -> SpanIndex[Entry]:
    """Return the failures by resource and node, without the scheduler's reminders of failures at unknown times."""
    entries = (entry for entry in read_timeline(store) if entry.kind in FAILURES and not entry.bounds)
    return SpanIndex(entries, lambda entry: ((strip_instance(entry.details.resource), entry.node), entry.ts, entry.ts))


def _find_failure(span: OperationSpan, near: Sequence[Entry]) -> Entry | None:
    """Return the entry of an operation that failed."""
    if span.outcome != "failed":
        return None
    matching = (entry for entry in near if span.task.startswith(entry.details.operation))
    return min(matching, key=lambda entry: (span.proof not in entry.proofs, abs(entry.ts - span.last)), default=None)


def _draw_failure(entry: Entry, span: OperationSpan | None) -> Period:
    """Return a failed operation, from its request if that is logged."""
    task = "monitor" if entry.kind == "monitor-failed" else entry.details.operation or "operation"
    began = None
    if span:
        task, began = span.task, None if span.began is None else min(span.began, entry.ts)
    failed = OperationSpan("resource", "", task, entry.node or "", began, entry.ts, "failed", entry.proofs[0])
    return draw_operation(failed, entry.ts)


def draw_operation(span: OperationSpan, until: float) -> Period:
    """Return an operation of a resource or a unit.  If it has no result, it is drawn `until` that time."""
    task = TASK_NAMES.get(span.task, span.task.capitalize())
    period = Period("operation", span.first, span.last, label("<task>", task=task), span.proof, span.node)
    if span.outcome == "failed":
        kind: BarKind = "event" if span.began is None else "fault"
        return period._replace(kind=kind, labels=label("<task> failed", "Failed", task=task), is_fault=True)
    if span.ended is None and until > span.first:
        return period._replace(
            kind="waiting", ended=until, labels=label("<task> without a result", "<task>", task=task)
        )
    if span.ended is None:
        return period._replace(labels=label("<task> requested", task=task))
    return period
