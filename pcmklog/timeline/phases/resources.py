"""The phases of resources and systemd units on a node: their runs and their operations."""

from collections.abc import Collection, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.common.windows import JOB_SEARCH_S, SAME_MOMENT_S, SAME_RESULT_S
from pcmklog.database.near import TimeIndex
from pcmklog.database.rows import coalesce, make_row
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.units import pair_unit_changes, read_unit_changes
from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.resources.operation_spans import list_operation_spans
from pcmklog.state.resources.operations import CHANGING_TASKS
from pcmklog.state.resources.service_outages import was_cut_off
from pcmklog.state.resources.tables import NO_WRITES, Outage, Run, list_outages, list_runs
from pcmklog.state.spans import OperationSpan
from pcmklog.store import Store, once
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import Entry
from pcmklog.timeline.phases.daemons import cite_any_daemon
from pcmklog.timeline.phases.lookup import find_extent, find_logged, index_sequences
from pcmklog.timeline.phases.model import Frame, Phase, SpanIndex

FAILURES = ("operation-failed", "monitor-failed")


class _DatedRun(NamedTuple):
    """A run with the time range for which the logs show it, even if its start or its end is not logged."""

    run: Run
    since: float
    until: float


class _DatedOperation(NamedTuple):
    """An operation with its end.  If it has no result, `until` is the last time at which one could have been logged."""

    span: OperationSpan
    until: float


def list_runs_of(store: Store, node: str, resource: str, frame: Frame, role: str = "started") -> Iterator[Phase]:
    """Yield the times in which a resource had a role on a node, as far as a line shows them."""
    for run, since, until in _index_runs(store).select((resource, node, role), frame):
        proof = coalesce(run.since_event, run.until_event, run.stopped_event)
        if proof is None and run.until is None:
            # Only the CIB shows this run.  The evidence is the node's log, which has no operation for the resource.
            proof = cite_any_daemon(store, node, Frame(since, until))
        if proof is not None:
            yield Phase("promoted" if role == "promoted" else "running", since, until, proof, node)


@once
def _index_runs(store: Store) -> SpanIndex[_DatedRun]:
    """Return the runs by resource, node and role."""
    dated = []
    ends: dict[tuple[str, str, str], float] = {}  # a run cannot begin before the previous one has ended
    for run in list_runs(store):
        key = run.resource, run.node, run.role
        since = max(_find_first_sign(store, run), ends.get(key, -inf)) if run.since is None else run.since
        ends[key] = coalesce(run.until, find_extent(store).until)
        dated.append(_DatedRun(run, since, ends[key]))
    return SpanIndex(dated, lambda item: ((item.run.resource, item.run.node, item.run.role), item.since, item.until))


def _find_first_sign(store: Store, run: Run) -> float:
    """Return since when a resource ran whose start is not logged.

    That is the beginning of the node's log.  After a startup or an outage, it is only when the resource was first seen.
    """
    logged = find_logged(store, run.node, run.first_seen)
    earlier = Frame(logged.since, run.first_seen)
    outages = (row for row in _index_outages(store).select(run.resource, earlier) if row.began < run.first_seen)
    has_startup = any(sequence.kind == "startup" for sequence in index_sequences(store).select(run.node, earlier))
    is_after_outage = any(coalesce(run.until, inf) > outage.latest for outage in outages)
    return run.first_seen if has_startup or is_after_outage else logged.since


@once
def _index_outages(store: Store) -> SpanIndex[Outage]:
    return SpanIndex(
        list_outages(store), lambda row: (row.resource, coalesce(row.earliest, row.began), coalesce(row.ended, inf))
    )


def list_uncertain_phases(store: Store, node: str, resource: str, frame: Frame) -> Iterator[Phase]:
    """Yield the time before each outage in which the node's log does not simply show that the resource ran."""
    for outage in _index_outages(store).select(resource, frame):
        earliest, proof = outage.earliest, coalesce(outage.began_proof, outage.ended_proof)
        if outage.source != node or outage.cause == NO_WRITES or earliest is None or proof is None:
            continue
        is_range = outage.role == "started" and outage.latest - earliest > SAME_MOMENT_S
        if outage.cause == "paused":
            yield Phase("paused-with-node", earliest, coalesce(outage.ended, outage.latest), proof, node)
        elif was_cut_off(outage):
            yield Phase("running-cut-off", earliest, outage.began, proof, node)
        elif outage.cause == "node lost" or is_range:
            yield Phase("stop-not-logged", earliest, outage.latest, proof, node)


def list_operations(store: Store, node: str, resource: str, frame: Frame) -> Iterator[Phase]:
    """Yield the operations of a resource.  Those that failed are the failures that the timeline lists."""
    failures = _index_failures(store)
    unmatched = dict.fromkeys(failures.select((resource, node), frame))
    for span, until in _index_operations(store).select((resource, node), frame):
        near = failures.select((resource, node), Frame(span.first, span.last).widen(SAME_RESULT_S))
        if entry := _find_failure(span, near):
            unmatched.pop(entry, None)
            began = None if span.began is None else min(span.began, entry.ts)
            yield _make_operation(span._replace(began=began, ended=entry.ts, proof=entry.proofs[0]), entry.ts)
        elif span.outcome != "cancelled" and span.proof is not None and span.task in CHANGING_TASKS:
            yield _make_operation(span._replace(outcome=None), until)
    for entry in unmatched:
        task = "monitor" if entry.kind == "monitor-failed" else entry.details.operation or "operation"
        yield Phase("failure", entry.ts, entry.ts, entry.proofs[0], node, task)


def select_operations(store: Store, node: str, frame: Frame) -> list[OperationSpan]:
    """Return the operations on a node that changed a resource or failed, in the order of their beginnings."""
    return _index_operations_by_node(store).select(node, frame)


def find_usual_length(store: Store, span: OperationSpan) -> float | None:
    """Return how long the same operation of a resource took when it last succeeded before, on any node."""
    earlier = _index_successes(store).last(f"{span.name} {span.task}", span.first)
    return earlier.seconds if earlier else None


@once
def _index_successes(store: Store) -> TimeIndex:
    spans = (span for span in list_notable_operations(store) if span.outcome == "ok" and span.seconds)
    return TimeIndex(make_row(id=0, node=f"{row.name} {row.task}", ts=row.last, seconds=row.seconds) for row in spans)


@once
def list_notable_operations(store: Store) -> list[OperationSpan]:
    """Return the operations that changed a resource or failed."""
    return [span for span in list_operation_spans(store) if span.task in CHANGING_TASKS or span.outcome == "failed"]


@once
def _index_operations_by_node(store: Store) -> SpanIndex[OperationSpan]:
    return SpanIndex(list_notable_operations(store), lambda span: (span.node, span.first, span.last))


@once
def _index_operations(store: Store) -> SpanIndex[_DatedOperation]:
    """Return the operations by resource and node.  An operation without a result lasts at most until the next one."""
    following: dict[tuple[str, str], float] = {}
    found = []
    for span in sorted(list_notable_operations(store), key=lambda span: -span.first):
        until = span.ended or min(following.get((span.name, span.node), inf), _find_last_chance(store, span))
        following[span.name, span.node] = span.first
        found.append(_DatedOperation(span, until))
    return SpanIndex(reversed(found), lambda item: ((item.span.name, item.span.node), item.span.first, item.until))


def _find_last_chance(store: Store, span: OperationSpan) -> float:
    """Return until when a node could have logged the result of an operation."""
    absences = (absence for absence in read_absences(store) if absence.node == span.node)
    left = next((absence.left for absence in absences if span.first <= coalesce(absence.rejoined, inf)), inf)
    return max(min(left, find_logged(store, span.node, span.first).until), span.first)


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


def _make_operation(span: OperationSpan, until: float) -> Phase:
    """Return an operation of a resource or a unit.  If it has no result, it lasts `until` that time."""
    phase = Phase("operation", span.first, span.last, span.proof, span.node, span.task)
    if span.outcome == "failed":
        return phase._replace(kind="failure" if span.began is None else "operation-failed")
    if span.ended is not None:
        return phase
    if until > span.first:
        return phase._replace(kind="operation-pending", ended=until)
    return phase._replace(kind="operation-requested")


def list_unit_phases(
    store: Store, node: str, names: Collection[str], frame: Frame, host_off: Collection[Frame]
) -> Iterator[Phase]:
    """Yield the runs and jobs of a unit, which is logged by any of its `names`."""
    changes = read_unit_changes(store, node, *frame.widen(JOB_SEARCH_S), with_mounts=True)
    jobs = sorted(pair_unit_changes(change for change in changes if change.name in names), key=lambda job: job.first)
    if not jobs:
        return
    following = [*(job.first for job in jobs[1:]), find_logged(store, node, jobs[-1].last).until]
    operations = []
    for job, next_job in zip(jobs, following, strict=True):
        until = min([next_job, *(off.since for off in host_off if off.since >= job.last)])
        if (job.task, job.outcome) == ("start", "ok"):
            yield Phase("running", job.last, until, job.proof, node)
        # The system log often ends during a shutdown, so a stop without a result does not show a wait.
        operations.append(_make_operation(job, job.last if job.task == "stop" else until))
    if (first := jobs[0]).task == "stop":  # so the unit was running before
        boots = (off.until for off in host_off if off.until <= first.first)
        since = max(find_logged(store, node, first.first).since, first.first - JOB_SEARCH_S, *boots)
        yield Phase("running", since, first.first, first.proof, node)
    yield from operations
