"""What else ran each time?  Intersect the runs of scheduled jobs with the failures of an operation.

A job that coincides is the cause only if it is known to use the service; how it does harm is not asserted.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterator, Sequence
from heapq import nsmallest
from itertools import pairwise
from typing import NamedTuple

from pcmklog.database.rows import group_rows
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.claims.observed import observe
from pcmklog.incidents.diagnosis.catalogue import make_remedy
from pcmklog.incidents.diagnosis.failure import Failure
from pcmklog.incidents.diagnosis.questions import SLACK_S, Case
from pcmklog.incidents.diagnosis.rulings import POSSIBLE, PROVEN, Suspect
from pcmklog.incidents.diagnosis.timeouts import find_interval, find_timeout
from pcmklog.incidents.failures.line_ties import names_any
from pcmklog.incidents.failures.subjects import find_stems
from pcmklog.model import Finding
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.host.actions.job_effects import is_job_readable, list_job_lines, list_last_runs
from pcmklog.state.host.actions.job_run import JobRun
from pcmklog.state.host.actions.jobs import read_job_runs
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.tables import Run, list_runs
from pcmklog.words import listing

MAX_FAILURES = 50  # of more, the nearest are judged
MAX_CANDIDATES = 2
MARGIN_S = 1800.0  # before and after the failures, in which a job is looked for
WEEK_S = 8 * 86400.0  # before and after them, in which a harmless run refutes that it is the cause
SAME_FAILURE_S = 5.0
ASSUMED_RUN_S = 300.0  # of a job whose end is not logged
ASSUMED_TIMEOUT_S = 20.0  # Pacemaker's default


class FailedRun(NamedTuple):
    """The time in which a failure came about; an operation that `has_hung` was held up from its begin to its end."""

    began: float
    ended: float
    has_hung: bool


class Coincidence(NamedTuple):
    """A job that ran at each failure; `harmless` counts its other runs while the resource was active there.

    It `has_paused` if there was time for a monitor to pass between two of these runs.
    """

    runs: tuple[JobRun, ...]
    harmless: int
    has_paused: bool

    @property
    def is_proven(self) -> bool:
        """Whether separate runs met separate failures, and none passed without one."""
        return self.has_paused and not self.harmless


def intersect_jobs(
    failures: Sequence[FailedRun], runs: Sequence[JobRun], is_active: Callable[[float], bool]
) -> list[Coincidence]:
    """Return the jobs of one node that ran at every failure, and not more often without one.

    Some job is near any single failure; so that counts only if the job is known to have lasted through a hang.
    """
    found = []
    for own in group_rows(runs, "name").values():
        met = [run for failure in failures for run in [one for one in own if _meets(one, failure)][-1:]]
        if len(met) < len(failures) or (len(set(met)) == 1 and not (failures[0].has_hung and met[0].ended)):
            continue
        harmless = sum(is_active(run.began) and not _meets_any(run, failures) for run in own)
        pauses = (later.began - _find_end(earlier) for earlier, later in pairwise(own))
        has_paused = len(set(met)) > 1 and max(pauses) >= failures[0].ended - failures[0].began
        if len(failures) > harmless:
            found.append(Coincidence(tuple(met), harmless, has_paused))
    return found


def _find_end(run: JobRun) -> float:
    return run.began + ASSUMED_RUN_S if run.ended is None else run.ended


def _meets(run: JobRun, failure: FailedRun) -> bool:
    """Return whether a job ran in the time of a failure; to hold an operation up, it has to last through most of it."""
    ended = _find_end(run)
    if not failure.has_hung:
        return run.began <= failure.ended and ended >= failure.began
    overlap = min(ended, failure.ended) - max(run.began, failure.began)
    return overlap >= (failure.ended - failure.began) / 2 - SLACK_S


def _meets_any(run: JobRun, failures: Sequence[FailedRun]) -> bool:
    """Return whether a job ran in the time of one of these failures, which are in order and equally long."""
    first = bisect_left(failures, run.began - SLACK_S, key=lambda failure: failure.ended)
    last = bisect_right(failures, _find_end(run) + SLACK_S, key=lambda failure: failure.began)
    return any(_meets(run, failure) for failure in failures[first:last])


def list_jobs(failure: Failure) -> Iterator[Suspect]:
    """Yield the job that ran at each failure of a monitor or at each timeout, and unknown ones before a missed file."""
    yield from _list_coinciding(failure)
    yield from _list_unread(failure)


def _list_coinciding(failure: Failure) -> Iterator[Suspect]:
    case, finding, resource, node = failure.case, failure.finding, failure.name, failure.node
    all_failures = [*_list_failures(case, finding)] if failure.is_operation else []
    if not all_failures:
        return
    failures = sorted(nsmallest(MAX_FAILURES, all_failures, key=lambda failed: abs(failed.ended - failure.at)))
    known = [run for run in list_runs(case.store) if (run.resource, run.node) == (resource, node)]

    def intersect(margin_s: float) -> list[Coincidence]:
        ranges = _merge_ranges(failures, margin_s)
        runs = {run: None for span in ranges for run in read_job_runs(case.store, *span) if run.node == node}
        judged = [run for run in runs if _meets_any(run, failures) or not _meets_any(run, all_failures)]
        return intersect_jobs(failures, judged, lambda ts: _may_have_run(known, all_failures[0], ts))

    found = intersect(MARGIN_S)
    using = [one for one in found if _uses_service(failure, one.runs[0])]
    is_proven = len(found) == len(using) == 1 and found[0].is_proven and found[0] in intersect(WEEK_S)
    found = using if len(found) > MAX_CANDIDATES else sorted(found, key=lambda one: one not in using)
    if not found or len(found) > MAX_CANDIDATES or (failure.has_spoken and not is_proven):
        return
    claims = []
    for one in found:
        run = min(one.runs, key=lambda run: abs(run.began - (finding.at or 0.0)))
        claims.append(
            conclude(
                "JobCoincided",
                cite("inferred" if is_proven else "same time", run.proof, run.began, node),
                job=run.name,
                resource=resource,
                operation=finding.operation,
                failures=len(failures),
                unjudged=len(all_failures) - len(failures),
                seconds=None if run.ended is None or not run.is_end_certain else run.ended - run.began,
                total=len(all_failures),
            )
        )
    names = " or ".join(one.runs[0].name for one in found)
    values = {"job": names, "node": node or "", "place": _name_job_hosts(case, found, failures)}
    fix, test = (make_remedy(entry, finding, values) for entry in ("tame-job", "check-job"))
    yield Suspect(PROVEN if is_proven else POSSIBLE, claims, fix=[fix], test=[test])


def _name_job_hosts(case: Case, found: Sequence[Coincidence], failures: Sequence[FailedRun]) -> str:
    """Return all nodes on which the coinciding jobs ran around the time of the failures."""
    names = {one.runs[0].name for one in found}
    runs = (run for span in _merge_ranges(failures, MARGIN_S) for run in read_job_runs(case.store, *span))
    return listing(sorted({run.node for run in runs if run.node and run.name in names}))


def _uses_service(failure: Failure, run: JobRun) -> bool:
    """Return whether the name or a line of a job has the service, one of its programs, or a path or port of it."""
    needs = [need for need in failure.needs if need.part not in ("agent", "unit file")]
    stems = {stem for need in needs if need.part in ("package", "unit") for stem in find_stems(need.name)}
    stems = (stems | failure.subject.programs) - find_stems("resource-agents")
    places = {need.name for need in needs if need.name.count("/") > 1} | failure.subject.names
    text = "\n".join((run.name, *(line for _, line in list_job_lines(failure.store, run))))
    words = find_stems(text)
    return names_any(text, places) or any(word.startswith(tuple(stems)) for word in words)


def _list_unread(failure: Failure) -> Iterator[Suspect]:
    if failure.reason != "missing file" or (worked := failure.last_good_monitor) is None:
        return
    runs = list_last_runs(failure.store, failure.node, worked, failure.at)
    runs = [run for run in runs if run.began >= worked and not is_job_readable(failure.store, run)]
    if 0 < len(runs) <= MAX_CANDIDATES:
        claims = [
            observe("UnreadJobBegan", cite("same time", run.proof, run.began, run.node), job=run.name) for run in runs
        ]
        values = {"job": " or ".join(run.name for run in runs), "node": runs[0].node, "resource": failure.name}
        yield Suspect(POSSIBLE, claims, [make_remedy("check-job", "job", values)])


def _may_have_run(runs: Sequence[Run], failure: FailedRun, ts: float) -> bool:
    """Return whether a resource ran at a time, or may have: the start before its first failure may not be logged."""
    is_start_logged = any(run.since is not None and run.since <= failure.ended for run in runs)
    return not runs or any(run.covers(ts) for run in runs) or (ts < failure.ended and not is_start_logged)


def _list_failures(case: Case, finding: Finding) -> Iterator[FailedRun]:
    """Yield the failures of the same operation on the same node, if it is a monitor or timed out."""
    at, key = finding.at or 0.0, (strip_instance(finding.resources[0]), finding.operation, finding.node)
    own = [one for one in find_failures(case.store) if one.ts and (strip_instance(one.rsc), one.task, one.node) == key]
    this = min(own, key=lambda one: abs((one.ts or 0.0) - at), default=None)
    if this is None or abs((this.ts or 0.0) - at) > SAME_FAILURE_S or not (this.timed_out or key[1] == "monitor"):
        return
    alike = sorted(one.ts or 0.0 for one in own if one.timed_out == this.timed_out)
    if this.timed_out:
        length = timeout.seconds if (timeout := find_timeout(case, this)) else ASSUMED_TIMEOUT_S
    else:
        length = find_interval(case, this)
    yield from (FailedRun(ended - length, ended, this.timed_out) for ended in alike)


def _merge_ranges(failures: Sequence[FailedRun], margin_s: float) -> list[tuple[float, float]]:
    ranges: list[tuple[float, float]] = []
    for one in failures:
        if ranges and one.began - margin_s <= ranges[-1][1]:
            ranges[-1] = ranges[-1][0], one.ended + margin_s
        else:
            ranges.append((one.began - margin_s, one.ended + margin_s))
    return ranges
