"""The jobs that ran on the nodes in a time range: those of cron and anacron, and systemd's one-shot units."""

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

MARKS = (b") CMD", b") END (", b"(cron:session)", b"(crond:session)", b"anacron[", b"run-parts")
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
MAX_OVERLAPPING = 16  # runs of one job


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
    hits = find_in_system_logs(store, [*{chunk.place: chunk for chunk in chunks}.values()], MARKS)
    for node, own in group_rows(
        (hit for hit in hits if since - JOB_MARGIN_S <= hit.ts <= until + JOB_MARGIN_S), "node"
    ).items():
        yield from parse_cron_runs(node, own) if node else ()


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
    """The begin or end of a job or session; `topic` is a key of `PATTERNS`."""

    topic: str
    begins: bool
    name: str
    user: str
    pid: int
    hit: Hit


Span = tuple[_Step, float | None]
"""A begin, and the time of its end."""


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
    seen: dict[tuple[object, ...], Hit] = {}
    for step in steps:
        earlier = seen.get(step[:-1])
        if earlier is None or earlier.proof.source == step.hit.proof.source or step.hit.ts - earlier.ts > COPY_DELAY_S:
            seen[step[:-1]] = step.hit
            yield step


def _pair_steps(steps: Iterable[_Step]) -> list[Span]:
    """Give each end to the open begin of that name and user with the nearest process id."""
    spans: list[Span] = []
    running: dict[tuple[object, ...], list[int]] = defaultdict(list)
    for step in steps:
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
    """Yield the jobs of a group; one without an end takes that of the oldest session that may be its parent."""
    parents: list[float | None] = []
    is_certain = True
    for span in sorted(group, key=lambda span: (span[0].pid, span[0].topic != "session")):
        if span[0].topic == "session":
            is_certain = is_certain or not parents
            parents.append(span[1])
            is_certain = is_certain and _are_close(parents[0], span[1])
            continue
        run, end = _make_run(node, span), parents.pop(0) if parents else None
        if run.ended is None and end is not None:
            run = run._replace(ended=max(end, run.began), is_end_certain=is_certain)
        yield run


def _are_close(one: float | None, other: float | None) -> bool:
    return one == other if one is None or other is None else abs(one - other) <= COPY_DELAY_S


def _make_run(node: str, span: Span) -> JobRun:
    step, ended = span
    kind: JobKind = "anacron" if step.topic == "anacron" else "cron"
    return JobRun(node, kind, step.name, step.user, step.hit.ts, ended, step.hit.proof)
