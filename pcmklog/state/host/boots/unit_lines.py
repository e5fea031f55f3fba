"""Attribute log lines to the systemd units whose programs wrote them.

A text log has the name and the process id of a program, but not its unit.  A program belongs to a unit if it has the
unit's name or the unit's file runs it.  Otherwise the position of its lines decides, because a unit's last message
directly precedes the end of its job, and its first message follows the beginning.
"""

from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from math import floor, inf
from operator import attrgetter

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import ROUNDING_S
from pcmklog.model import Line
from pcmklog.parsers import daemons
from pcmklog.state.host.boots.unit_jobs import UnitJob
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.logs.lines import LogLine, read_line_at, read_lines
from pcmklog.store import Store

UNIT_TO_FINDING_S = 30.0  # between the failure of a unit and the time of its finding
OTHER_PROCESSES_S = 60.0  # before a start, in which other processes are seen
AT_BEGINNING, BEFORE_END, DIRECTLY_BEFORE_END = 1, 2, 6  # points for the position of a message
COMM_LENGTH = 15  # characters of a program's name that the kernel keeps
OF_SYSTEM = compile_lazily(r"(?i)systemd.*|kernel|sudo|su|cron|crond|sshd.*|rsyslogd|dbus.*|ansible.*|\(.*\)")
SHARED_PROGRAMS = compile_lazily(r"(?:ba|da)?sh|python[\d.]*|perl|env|ip|u?mount|sleep|root|logger")
"""Programs that many units run, so that only the process id identifies the writer."""

Process = tuple[str, int | None]


def attribute_lines(
    store: Store, lines: Sequence[LogLine], jobs: Sequence[UnitJob], programs: Mapping[str, Collection[str]]
) -> dict[str, list[LogLine]]:
    """Return the lines of each unit by its key.  `programs` has the names that are known to belong to each unit."""
    messages = [line for line in lines if not (line.continues or _is_of_system_or_cluster(line.program))]
    owners = _map_named_programs(programs)
    owners |= _map_similar_programs({line.program for line in messages} - owners.keys(), jobs)
    unowned = [line for line in messages if line.program not in owners]
    by_position = _map_processes(store, unowned, jobs)
    units_by_program: dict[str, set[str]] = defaultdict(set)
    for (program, _), key in by_position.items():
        units_by_program[program].add(key)
    for program, keys in units_by_program.items():
        if len(keys) == 1 and not SHARED_PROGRAMS.fullmatch(program):
            owners[program] = keys.pop()
    found: dict[str, list[LogLine]] = defaultdict(list)
    for line in messages:
        if key := owners.get(line.program) or by_position.get((line.program, line.pid), ""):
            found[key].append(line)
    return found


def _is_of_system_or_cluster(program: str) -> bool:
    return bool(OF_SYSTEM.fullmatch(program) or daemons.get_role(program))


def _map_named_programs(programs: Mapping[str, Collection[str]]) -> dict[str, str]:
    """Return the unit of each program that only one unit runs."""
    units: dict[str, set[str]] = defaultdict(set)
    for key, names in programs.items():
        for name in names:
            units[name].add(key)
            units[name[:COMM_LENGTH]].add(key)
    return {name: keys.pop() for name, keys in units.items() if len(keys) == 1 and not SHARED_PROGRAMS.fullmatch(name)}


def _map_similar_programs(programs: Collection[str], jobs: Sequence[UnitJob]) -> dict[str, str]:
    """Return the unit of each program whose name is the first word of one unit, as with `tokend` and "Token store"."""
    units: dict[str, set[str]] = defaultdict(set)
    for job in jobs:
        name = job.step.unit.rpartition(".")[0] or job.step.description.partition(" ")[0]
        units[name.lower().partition("-")[0].removesuffix("d")].add(job.key)
    similar = {program: units.get(program.lower().removesuffix("d"), set()) for program in programs}
    return {program: min(keys) for program, keys in similar.items() if len(keys) == 1}


def _map_processes(store: Store, lines: Sequence[LogLine], jobs: Sequence[UnitJob]) -> dict[Process, str]:
    """Return the unit of each process whose lines are closer to the jobs of one unit than to those of any other."""
    first_times: dict[Process, float] = {}
    for line in lines:
        first_times.setdefault((line.program, line.pid), line.ts)
    points: dict[Process, Counter[str]] = defaultdict(Counter)
    ends = {job.step.proof: job.done for job in jobs if not job.step.is_base_system}
    for job in jobs:
        is_stop = job.step.action in ("stopping", "stopped")
        last = _find_last_message(lines, job) if job.done < inf else None
        if last and (is_stop or first_times[last.program, last.pid] >= floor(job.began)):
            points[last.program, last.pid][job.key] += BEFORE_END
        if (writer := _find_preceding_writer(store, job, ends)) and first_times.get(writer, -inf) >= floor(job.began):
            points[writer][job.key] += DIRECTLY_BEFORE_END
        for process in () if is_stop else _list_new_processes(lines, job, first_times):
            points[process][job.key] += AT_BEGINNING
    ranked = {process: counts.most_common(2) for process, counts in points.items()}
    return {process: best[0] for process, (best, *second) in ranked.items() if best[1] > sum(dict(second).values())}


def _find_preceding_writer(store: Store, job: UnitJob, ends: Mapping[Line, float]) -> Process | None:
    """Return who wrote the line before the end of a start in the same file.  Many jobs can end in the same second.

    If several starts end in a row, their order says nothing about the writer, so the line precedes each of them.
    """
    end = job.step
    if end.action not in ("started", "finished"):
        return None
    above = end.proof._replace(line=end.proof.line - 1)
    while not end.is_base_system and end.ts - ends.get(above, -inf) < ROUNDING_S:
        above = above._replace(line=above.line - 1)
    line = read_line_at(store, above, end.ts, end.node) if above.line > 0 else None
    return (line.program, line.pid) if line else None


def _find_last_message(lines: Sequence[LogLine], job: UnitJob) -> LogLine | None:
    """Return the message that directly precedes the end of a job."""
    until = job.done if job.done % 1 else job.done + ROUNDING_S  # another log may have fractions of a second
    near = _select_between(lines, floor(max(job.began, job.done - ROUNDING_S)), until)
    end = job.step.proof
    is_end_cited = job.step.ts == job.done
    earlier = [line for line in near if not (is_end_cited and line.proof.source == end.source and line.proof > end)]
    return earlier[-1] if earlier else None


def _list_new_processes(
    lines: Sequence[LogLine], job: UnitJob, first_times: Mapping[Process, float]
) -> Iterator[Process]:
    """Yield the processes whose first message directly follows the beginning of a job."""
    for line in _select_between(lines, job.began, job.began + ROUNDING_S):
        if line.pid and first_times[line.program, line.pid] == line.ts:
            yield line.program, line.pid


def _select_between(lines: Sequence[LogLine], since: float, until: float) -> Sequence[LogLine]:
    get_time = attrgetter("ts")
    return lines[bisect_left(lines, since, key=get_time) : bisect_right(lines, until, key=get_time)]


def read_failed_start(store: Store, node: str, unit: str, at: float) -> list[LogLine]:
    """Return what was logged for a unit just before the start that failed nearest to a time, the last line first.

    These are systemd's own lines about the unit, and the lines of the processes that appeared during that start.
    """
    steps = [
        step
        for step in read_unit_changes(store, node, at - UNIT_TO_FINDING_S, at + UNIT_TO_FINDING_S)
        if step.unit == unit
    ]
    failed = min((step.ts for step in steps if step.action == "failed"), key=lambda ts: abs(ts - at), default=None)
    if failed is None:
        return []
    began = max(
        (step.ts for step in steps if step.action in ("starting", "started") and step.ts <= failed), default=failed
    )
    lines = read_lines(store, node, began - OTHER_PROCESSES_S, failed)
    since = floor(max(began, failed - ROUNDING_S))  # another log may have whole seconds
    older = {(line.program, line.pid) for line in lines if line.ts < floor(began)}
    last = [line for line in lines if line.ts >= since]
    return [line for line in reversed(last) if line.message.startswith(f"{unit}: ") or _is_new_output(line, older)]


def _is_new_output(line: LogLine, older: Collection[Process]) -> bool:
    return not OF_SYSTEM.fullmatch(line.program) and (line.program, line.pid) not in older
