"""Read the attempts that are compared: the one that failed, and those that went well in other boots or shutdowns."""

from collections.abc import Iterable, Iterator
from itertools import islice
from math import inf

from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.suspects.ordering.needs import Attempt
from pcmklog.incidents.failures.subjects import find_beginning, load_results
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.unit_jobs import Phase, find_phase, read_unit_jobs, select_jobs
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.resources.failures import find_failures
from pcmklog.store import Store

MAX_GOOD = 5
FIRST_LINE_S = 5.0
MAX_RUNS = 50  # the nearest in time, among which those in a boot or shutdown are sought

Run = tuple[str, float, float]
"""Node, begin and end."""


def read_attempt(store: Store, phase: Phase, began: float, ended: float) -> Attempt:
    """Return an attempt with its jobs; where the end of a boot is not logged, only those that had begun are of it."""
    jobs = (one for one in read_unit_jobs(store, phase) if phase.is_exact or one.began <= ended)
    return Attempt(phase.kind, began, ended, {one.key: one for one in jobs})


def read_good_attempts(store: Store, failed: Phase, runs: Iterable[Run]) -> list[Attempt]:
    """Return those of some good runs that lay in another phase of the same kind, on any node."""
    nearest = sorted(runs, key=lambda run: (run[0] != failed.node, abs(run[1] - failed.since)))[:MAX_RUNS]
    others = (run for run in nearest if not (run[0] == failed.node and failed.since <= run[2] <= failed.until))
    placed = ((find_phase(store, node, began), began, ended) for node, began, ended in others)
    alike = {phase: (began, ended) for phase, began, ended in placed if phase and phase.kind == failed.kind}
    return [
        _add_early_jobs(store, phase, read_attempt(store, phase, *times))
        for phase, times in islice(alike.items(), MAX_GOOD)
    ]


def _add_early_jobs(store: Store, phase: Phase, attempt: Attempt) -> Attempt:
    """Add the units that ran after a boot without a logged start: they came up before the syslog daemon."""
    if phase.kind != "boot" or not phase.is_exact:
        return attempt
    later = (one.began for one in list_boot_spans(store, phase.node, phase.until) if one.began > phase.until)
    changes = read_unit_changes(store, phase.node, phase.until, min(later, default=inf), with_mounts=True)
    started = {one.key for one in select_jobs(changes, "boot")}
    stopped = (one for one in select_jobs(changes, "shutdown") if one.key not in started)
    early = {one.key: one._replace(began=phase.since, done=phase.since) for one in stopped}
    return attempt._replace(jobs={**early, **attempt.jobs})


def list_good_operations(store: Store, resource: str, task: str) -> Iterator[Run]:
    """Yield the runs of an operation that succeeded."""
    for (name, node), rows in load_results(store).by_place.items():
        own = [row for row in rows if row.ok and row.task == task] if strip_instance(name) == resource else []
        for row in own[-MAX_RUNS:]:
            yield node, find_beginning(store, resource, task, node, row.ts) or row.ts, row.ts


def list_pacemaker_starts(store: Store, node: str, since: float) -> Iterator[Run]:
    """Yield when the later boots of a node started Pacemaker, whose first line may come just after their end."""
    starts = [run.began for run in store.table("life") if (run.node, run.role) == (node, "mcp") and run.began]
    for boot in islice(list_boot_spans(store, node, since), MAX_RUNS):
        if own := [ts for ts in starts if boot.began <= ts <= boot.ended + FIRST_LINE_S]:
            at = min(*own, boot.ended)
            yield node, at, at


def list_failed_beginnings(failure: Failure) -> Iterator[float]:
    """Yield when each failed run of the same operation on the same node began."""
    store, key = failure.store, (failure.name, failure.operation, failure.node)
    for row in find_failures(store):
        if row.ts is not None and (strip_instance(row.rsc), row.task, row.node) == key:
            yield find_beginning(store, failure.name, failure.operation, failure.node, row.ts) or row.ts
