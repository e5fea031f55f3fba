"""Find the scheduled jobs that ran on the nodes in a time range.

There are two sources.  `parse_cron_runs` pairs the lines in which cron, anacron and run-parts log the start and the end
of a job.  `list_unit_runs` finds the systemd units that a timer starts, or that run once and exit (one-shot units).
"""

from collections import Counter, defaultdict
from collections.abc import Container, Iterable, Iterator, Sequence
from functools import lru_cache
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import COPY_DELAY_S
from pcmklog.database.near import index_by_time
from pcmklog.database.rows import group_rows
from pcmklog.state.host.actions.job_run import JobKind, JobRun
from pcmklog.state.host.boots.unit_names import NAMED_EVENTS, list_name_columns
from pcmklog.state.host.boots.units import UnitChange, read_unit_changes
from pcmklog.state.host.logs.search import Hit, find_in_system_logs, select_system_chunks
from pcmklog.state.resources.outside.units import map_units
from pcmklog.store import Query, Store, once

__all__ = ["JobRun", "read_job_runs"]

JOB_MARGIN_S = 7200.0  # the starts and ends of jobs are searched this far before and after the time range
MARGIN_CHUNKS = 4  # at most this many chunks of each log file are read in each margin
ASSUMED_RUN_S = 600.0  # a job without a known end counts as running for this long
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

MARKS = (b") CMD", b") END (", b"(cron:session)", b"(crond:session)", b"anacron[", b"run-parts")
"""Only the lines with one of these texts are matched against `PATTERNS`.  There are example lines above `_Step`."""
PROGRAM = r"(?i:crond?)(?:\[(?P<pid>\d{1,9})\])?: +"
PATTERNS = {
    "cron": compile_lazily(
        PROGRAM + r"\((?P<user>[^\s)]+)\) (?:(?P<begins>CMD)|CMDEND|END) \((?:\[\d+\] )? *(?P<name>.*?)\)?$"
    ),
    "session": compile_lazily(
        PROGRAM + r"pam_unix\(crond?:session\): session (?:(?P<begins>opened)|closed) for user (?P<user>[^\s(]+)"
    ),
    "anacron": compile_lazily(
        r"anacron\[(?P<pid>\d{1,9})\]: Job [`'](?P<name>[^']+)' (?:(?P<begins>started)|terminated)"
    ),
    "script": compile_lazily(
        r"run-parts(?:\[\d+\]: )?\((?P<folder>/[^\s)]*)\)?(?:\[\d+\]?)?:? "
        r"(?:(?P<begins>starting)|finished) (?P<name>\S+)$"
    ),
}
MAX_OVERLAPPING = 16  # limits the unfinished runs of one job that are remembered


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
    """Return the cache of runs by time range.  Each of many similar failures asks about the times of all of them."""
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
        *(chunk for of_file in later.values() for chunk in of_file[:MARGIN_CHUNKS]),
    ]
    hits = find_in_system_logs(store, [*{chunk.place: chunk for chunk in chunks}.values()], MARKS)
    in_range = (hit for hit in hits if since - JOB_MARGIN_S <= hit.ts <= until + JOB_MARGIN_S)
    for node, of_node in group_rows(in_range, "node").items():
        if node:
            yield from parse_cron_runs(node, of_node)


def _read_unit_runs(store: Store, since: float, until: float) -> Iterator[JobRun]:
    changes = read_unit_changes(store, None, since, until)
    resources = {unit for units in map_units(store).values() for unit in units} if changes else set()
    for (node, name), of_unit in group_rows(changes, "node", "name").items():
        if name not in resources:
            has_booted = _index_boots(store).has(node, since, until)
            yield from list_unit_runs(of_unit, _list_timed_units(store), has_booted=has_booted)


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


# Put the lines of cron, anacron and run-parts together into runs.
#
#     CRON[938]: pam_unix(cron:session): session opened for user root(uid=0) by root(uid=0)
#     CRON[940]: (root) CMD (/usr/bin/report)
#     CROND[938]: (root) CMDEND (/usr/bin/report)
#     CRON[938]: pam_unix(cron:session): session closed for user root
#     anacron[30728]: Job `cron.daily' started
#     run-parts(/etc/cron.daily)[351]: finished logrotate
#     run-parts[351]: (/etc/cron.daily) finished logrotate
#
# The command is logged by a child of the process that has the session.
#
# Source: src/do_command.c and anacron/runjob.c of cronie, run-parts of crontabs.


class _Step(NamedTuple):
    """A line that reports the start or the end of a job or session.  `topic` is a key of `PATTERNS`."""

    topic: str
    begins: bool
    name: str
    user: str
    pid: int
    hit: Hit


Span = tuple[_Step, float | None]
"""The step that starts a job or session, and the time of its end if a line shows it."""


def parse_cron_runs(node: str, hits: Iterable[Hit]) -> list[JobRun]:
    """Return the runs that the lines of one node show; they may come from several files, and more than once."""
    steps = sorted(filter(None, map(_parse_step, hits)), key=lambda step: (step.hit.ts, step.hit.proof))
    spans = _pair_steps(_drop_copies(steps))
    runs = [_make_run(node, span) for span in spans if span[0].topic in ("anacron", "script")]
    for group in _group_simultaneous(span for span in spans if span[0].topic in ("cron", "session")):
        runs += _end_with_sessions(node, group)
    return runs


@lru_cache(1 << 12)  # the ranges of neighbouring incidents overlap
def _parse_step(hit: Hit) -> _Step | None:
    for topic, pattern in PATTERNS.items():
        if found := pattern.search(hit.text):
            parts = found.groupdict("")
            name = f"{parts['folder']}/{parts['name']}" if "folder" in parts else parts.get("name", "").strip()
            return _Step(topic, bool(parts["begins"]), name, parts.get("user", ""), int(parts.get("pid") or 0), hit)
    return None


def _drop_copies(steps: Iterable[_Step]) -> Iterator[_Step]:
    """Yield the steps without the copies of a message that other log files have at almost the same time."""
    seen: dict[tuple[object, ...], Hit] = {}
    for step in steps:
        message = step.topic, step.begins, step.name, step.user, step.pid
        earlier = seen.get(message)
        is_in_other_file = earlier is not None and earlier.proof.source != step.hit.proof.source
        is_simultaneous = earlier is not None and step.hit.ts - earlier.ts <= COPY_DELAY_S
        if not (is_in_other_file and is_simultaneous):
            seen[message] = step.hit
            yield step


def _pair_steps(steps: Iterable[_Step]) -> list[Span]:
    """Pair each end with the unfinished start that has the same name and user, and the nearest PID."""
    spans: list[Span] = []
    running: dict[tuple[object, ...], list[int]] = defaultdict(list)  # the indexes of the unfinished spans
    for step in steps:
        # One process opens and closes a session, whereas two processes can log the start and the end of a job.
        places = running[step.topic, step.name, step.user, step.pid if step.topic == "session" else 0]
        if step.begins:
            places[:] = [*places[-MAX_OVERLAPPING:], len(spans)]
            spans.append((step, None))
        elif places:
            place = min(reversed(places), key=lambda place: abs(spans[place][0].pid - step.pid))
            places.remove(place)
            spans[place] = spans[place][0], step.hit.ts
    return spans


def _group_simultaneous(spans: Iterable[Span]) -> list[list[Span]]:
    """Group the jobs and sessions of one user that began together."""
    groups: list[list[Span]] = []
    last: dict[str, list[Span]] = {}
    for span in spans:
        step = span[0]
        if step.user not in last or step.hit.ts - last[step.user][-1][0].hit.ts > COPY_DELAY_S:
            groups.append([])
            last[step.user] = groups[-1]
        last[step.user].append(span)
    return groups


def _end_with_sessions(node: str, group: Sequence[Span]) -> Iterator[JobRun]:
    """Yield the jobs of a group.  A job without a logged end gets the end of the session that ran it.

    A job is a child of its session's process, so it has a higher PID.  For example, sessions 938 and 939 are assumed to
    have run jobs 940 and 941 in that order.  The ends are certain only if both sessions closed at about the same time.
    """
    session_ends: list[float | None] = []  # of the sessions that have no job yet
    is_certain = True
    for step, ended in sorted(group, key=lambda span: (span[0].pid, span[0].topic != "session")):
        if step.topic == "session":
            if not session_ends:
                is_certain = True
            elif not _are_close(session_ends[0], ended):
                is_certain = False
            session_ends.append(ended)
            continue
        run = _make_run(node, (step, ended))
        session_end = session_ends.pop(0) if session_ends else None
        if run.ended is None and session_end is not None:
            run = run._replace(ended=max(session_end, run.began), is_end_certain=is_certain)
        yield run


def _are_close(first: float | None, second: float | None) -> bool:
    return first == second if first is None or second is None else abs(first - second) <= COPY_DELAY_S


def _make_run(node: str, span: Span) -> JobRun:
    step, ended = span
    kind: JobKind = "anacron" if step.topic == "anacron" else "cron"
    return JobRun(node, kind, step.name, step.user, step.hit.ts, ended, step.hit.proof)
