"""Read the other attempts of a failed operation: those that failed too, and those in later boots or shutdowns."""

from collections.abc import Iterable, Iterator
from itertools import islice
from math import inf

from pcmklog.common.times import keep_dated_findings
from pcmklog.common.windows import SYSLOG_START_S
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.failures.subjects import find_beginning, load_results
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.unit_jobs import Phase, find_phase, read_unit_jobs, select_jobs
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.sequences.good_runs import list_good_corosync_starts
from pcmklog.store import Store

MAX_RUNS = 50  # successful runs that are examined

Run = tuple[str, float, float]
"""Node, begin and end."""


def was_in_order_later(failure: Failure, unit: str, phase: Phase) -> bool:
    """Return whether the `unit` was available in time in a later boot or shutdown of the same node.

    The order may then have been repaired without a trace in the logs, or it may have been right by chance.
    """
    store, finding = failure.store, failure.finding
    recurrences = (
        found.at
        for found in keep_dated_findings(failure.case.by_id.values())
        if (found.code, found.node) == (finding.code, finding.node)
    )
    since = max([phase.until, *recurrences])
    runs: Iterable[Run]
    if not failure.is_operation:
        runs = list_good_corosync_starts(store, phase.node)
    elif phase.kind == "boot":
        runs = _list_pacemaker_starts(store, phase.node, since)
    else:
        runs = _list_good_operations(store, failure.name, finding.operation)
    later = sorted((began, ended) for node, began, ended in runs if node == phase.node and began > since)
    for began, ended in later[:MAX_RUNS]:
        other = find_phase(store, phase.node, began)
        if other and other.kind == phase.kind and _was_available(store, unit, other, began, ended):
            return True
    return False


def _was_available(store: Store, unit: str, phase: Phase, began: float, ended: float) -> bool:
    """Return whether a unit was available throughout a time range in a boot or a shutdown."""
    job = next((job for job in read_unit_jobs(store, phase) if job.key == unit), None)
    if phase.kind == "shutdown":
        return job is not None and job.done > ended
    if job is not None:
        return job.done <= began
    return phase.is_exact and _has_run_since_boot(store, unit, phase)


def _has_run_since_boot(store: Store, unit: str, boot: Phase) -> bool:
    """Return whether a unit was stopped after a boot without a logged start, so it came up before the syslog daemon."""
    later = (span.began for span in list_boot_spans(store, boot.node, boot.until) if span.began > boot.until)
    changes = read_unit_changes(store, boot.node, boot.until, min(later, default=inf), with_mounts=True)
    was_started = any(job.key == unit for job in select_jobs(changes, "boot"))
    return not was_started and any(job.key == unit for job in select_jobs(changes, "shutdown"))


def _list_good_operations(store: Store, resource: str, task: str) -> Iterator[Run]:
    """Yield the runs of an operation that succeeded."""
    for (name, node), rows in load_results(store).by_place.items():
        successes = [row for row in rows if row.ok and row.task == task] if strip_instance(name) == resource else []
        for row in successes[-MAX_RUNS:]:
            yield node, find_beginning(store, resource, task, node, row.ts) or row.ts, row.ts


def _list_pacemaker_starts(store: Store, node: str, since: float) -> Iterator[Run]:
    """Yield when the later boots of a node started Pacemaker, whose first line may come just after their end."""
    starts = [run.began for run in store.table("life") if (run.node, run.role) == (node, "mcp") and run.began]
    for boot in islice(list_boot_spans(store, node, since), MAX_RUNS):
        if in_boot := [ts for ts in starts if boot.began <= ts <= boot.ended + SYSLOG_START_S]:
            at = min(*in_boot, boot.ended)
            yield node, at, at


def list_failed_beginnings(failure: Failure) -> Iterator[float]:
    """Yield when each failed run of the same operation on the same node began."""
    store, key = failure.store, (failure.name, failure.operation, failure.node)
    for row in find_failures(store):
        if row.ts is not None and (strip_instance(row.rsc), row.task, row.node) == key:
            yield find_beginning(store, failure.name, failure.operation, failure.node, row.ts) or row.ts
