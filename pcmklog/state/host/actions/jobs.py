"""The jobs that ran on the nodes in a time range: those of cron and anacron, and systemd's one-shot units."""

from collections import Counter
from collections.abc import Container, Iterator, Sequence
from operator import attrgetter

from pcmklog.database.near import index_by_time
from pcmklog.database.rows import group_rows
from pcmklog.state.host.actions import cron
from pcmklog.state.host.actions.job_run import JobKind, JobRun
from pcmklog.state.host.boots.unit_names import NAMED_EVENTS, list_name_columns
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.logs.marked_lines import find_in_system_logs, select_system_chunks
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Query, Store, once

__all__ = ["JobRun", "read_job_runs"]

JOB_MARGIN_S = 7200.0  # around the range, in which the begins and ends of its jobs are sought
MARGIN_CHUNKS = 4  # of each file on either side
ASSUMED_RUN_S = 600.0  # so long a job without a known end counts as running
MIN_REPEAT_S = 2.0  # a unit that starts again sooner is a dependency of several other units
CACHED_RANGES = 256
TIMERS = Query(
    requires="unit.started | unit.stopped",
    sql=f"""
select distinct replace(unit, '.timer', '.service') as unit from {NAMED_EVENTS}
where kind in ('unit.started', 'unit.stopped') and ends_with(unit, '.timer')
""",  # noqa: S608 - of constants
)
BOOTS = Query(
    requires="kernel.booted | system.booted | syslog.started | corosync.started",
    sql="""
select id, node, ts from event
where kind in ('kernel.booted', 'syslog.started', 'corosync.started') or kind = 'system.booted' and coalesce(pid, 1) = 1
""",
)
_index_boots = index_by_time(BOOTS)


def read_job_runs(store: Store, since: float, until: float) -> list[JobRun]:
    """Return the runs of all nodes that overlap a time range, in the order in which they began."""
    answers = _get_answers(store)
    if (since, until) not in answers:
        if len(answers) >= CACHED_RANGES:
            del answers[next(iter(answers))]
        answers[since, until] = _read_runs(store, since, until)
    return [*answers[since, until]]


@once
def _get_answers(_store: Store) -> dict[tuple[float, float], list[JobRun]]:
    """Return the latest answers by their range: each of many like failures asks about the times of all."""
    return {}


def _read_runs(store: Store, since: float, until: float) -> list[JobRun]:
    runs = [*_read_cron_runs(store, since, until), *_read_unit_runs(store, since - JOB_MARGIN_S, until + JOB_MARGIN_S)]
    inside = (run for run in runs if run.began <= until and (run.ended or run.began + ASSUMED_RUN_S) >= since)
    return sorted(inside, key=attrgetter("began", "proof"))


def _read_cron_runs(store: Store, since: float, until: float) -> Iterator[JobRun]:
    later = group_rows(select_system_chunks(store, until, until + JOB_MARGIN_S, most=0), "source")
    chunks = [
        *select_system_chunks(store, since - JOB_MARGIN_S, since, most=MARGIN_CHUNKS),
        *select_system_chunks(store, since, until),
        *(chunk for own in later.values() for chunk in own[:MARGIN_CHUNKS]),
    ]
    hits = find_in_system_logs(store, [*{chunk.place: chunk for chunk in chunks}.values()], cron.MARKS)
    for node, own in group_rows(
        (hit for hit in hits if since - JOB_MARGIN_S <= hit.ts <= until + JOB_MARGIN_S), "node"
    ).items():
        yield from cron.parse_cron_runs(node, own) if node else ()


def _read_unit_runs(store: Store, since: float, until: float) -> Iterator[JobRun]:
    changes = read_unit_changes(store, None, since, until)
    resources = {unit for units in map_units(store).values() for unit in units} if changes else set()
    for (node, name), own in group_rows(changes, "node", "name").items():
        if name not in resources:
            has_booted = _index_boots(store).has(node, since, until)
            yield from list_unit_runs(own, _list_timed_units(store), has_booted=has_booted)


def list_unit_runs(changes: Sequence[UnitChange], timed: Container[str], *, has_booted: bool) -> list[JobRun]:
    """Return the runs in the changes of one unit, if it is a job; `timed` are the units that have a timer.

    A one-shot unit that is stopped later stands for a service, and is no job.
    Where systemd does not log `Finished`, a job shows in that it starts again without a stop, a failure or a boot.
    """
    first, counts = changes[0], Counter(change.action for change in changes)
    kind: JobKind = "timer" if first.unit in timed or first.is_scheduled else "oneshot"
    repeats = (
        _starts_again_later(changes) and not has_booted and counts.keys() <= {"starting", "started", "deactivated"}
    )
    is_oneshot = (counts["finished"] > 0 or repeats) and not counts["stopped"] and not first.is_base_system
    if not (kind == "timer" or is_oneshot) or first.unit.endswith((".timer", ".scope", ".slice")):
        return []
    runs: list[JobRun] = []
    ends_by_itself = counts["deactivated"] > 0 and not counts["starting"]  # of Type=simple
    for change in changes:
        if change.action == ("started" if ends_by_itself else "starting"):
            runs.append(JobRun(change.node, kind, change.name, "", change.ts, None, change.proof))
        elif runs and runs[-1].ended is None and change.action in ("started", "finished", "failed", "deactivated"):
            runs[-1] = runs[-1]._replace(ended=change.ts)
    return runs


def _starts_again_later(changes: Sequence[UnitChange]) -> bool:
    starts = [change.ts for change in changes if change.action == "starting"]
    return bool(starts) and max(starts) - min(starts) >= MIN_REPEAT_S


@once
def _list_timed_units(store: Store) -> frozenset[str]:
    return frozenset(row.unit for row in store.rows(TIMERS, *list_name_columns(store)))
