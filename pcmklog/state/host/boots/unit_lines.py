"""Attribute log lines to the systemd units whose programs wrote them.

A text log has the name and the process id of a program, but not its unit.  A program belongs to a unit if it has the
unit's name or the unit's file runs it.  Otherwise the position of its lines decides, because a unit's last message
directly precedes the end of its job, and its first message follows the beginning.
"""

from __future__ import annotations

import re
from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from math import floor, inf
from operator import attrgetter

from pcmklog.parsers import daemons
from pcmklog.state.host.boots.unit_jobs import UnitJob
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.store import Store

ADJACENT_S = 1.0  # between a message and the line of systemd that it belongs to
NEAR_S = 30.0  # between the failure of a unit and the time of its finding
EARLIER_S = 60.0  # before a start, in which other processes are seen
COMM_LENGTH = 15  # characters of a program's name that the kernel keeps
OF_SYSTEM = re.compile(r"(?i)systemd.*|kernel|sudo|su|cron|crond|sshd.*|rsyslogd|dbus.*|ansible.*|\(.*\)")
SHARED_PROGRAMS = re.compile(r"(?:ba|da)?sh|python[\d.]*|perl|env|ip|u?mount|sleep|root|logger")
"""Programs that many units run, so that only the process id identifies the writer."""

Process = tuple[str, int | None]


def attribute_lines(
    lines: Sequence[LogLine], jobs: Sequence[UnitJob], programs: Mapping[str, Collection[str]]
) -> dict[str, list[LogLine]]:
    """Return the lines of each unit by its key.  `programs` has the names that are known to belong to each unit."""
    messages = [line for line in lines if not (line.continues or _is_of_system_or_cluster(line.program))]
    owners = _map_named_programs(programs)
    owners |= _map_similar_programs({line.program for line in messages} - owners.keys(), jobs)
    unowned = [line for line in messages if line.program not in owners]
    by_position = _map_processes(unowned, jobs)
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
    """Return the unit of each program whose name is that of one unit with a `d`, as in `tokend` and "Token store"."""
    units: dict[str, set[str]] = defaultdict(set)
    for job in jobs:
        name = job.step.unit.rpartition(".")[0] or job.step.description.partition(" ")[0]
        units[name.lower().removesuffix("d")].add(job.key)
    similar = {program: units.get(program.lower().removesuffix("d"), set()) for program in programs}
    return {program: min(keys) for program, keys in similar.items() if len(keys) == 1}


def _map_processes(lines: Sequence[LogLine], jobs: Sequence[UnitJob]) -> dict[Process, str]:
    """Return the unit of each process whose lines are adjacent to the jobs of exactly one unit."""
    first_times: dict[Process, float] = {}
    for line in lines:
        first_times.setdefault((line.program, line.pid), line.ts)
    at_end: dict[Process, set[str]] = defaultdict(set)
    at_beginning: dict[Process, set[str]] = defaultdict(set)
    for job in jobs:
        if job.began < job.done < inf and (last := _find_last_message(lines, job)):
            is_stop = job.step.action in ("stopping", "stopped")
            if is_stop or first_times[last.program, last.pid] >= floor(job.began):
                at_end[last.program, last.pid].add(job.key)
        if job.step.action in ("starting", "started", "finished"):
            for process in _list_new_processes(lines, job, first_times):
                at_beginning[process].add(job.key)
    candidates = {process: _narrow(at_beginning[process], at_end[process]) for process in first_times}
    return {process: keys.pop() for process, keys in candidates.items() if len(keys) == 1}


def _narrow(at_beginning: set[str], at_end: set[str]) -> set[str]:
    return (at_beginning & at_end) or at_end or at_beginning


def _find_last_message(lines: Sequence[LogLine], job: UnitJob) -> LogLine | None:
    """Return the message that directly precedes the end of a job."""
    until = job.done if job.done % 1 else job.done + ADJACENT_S  # another log may have fractions of a second
    near = _select_between(lines, floor(max(job.began, job.done - ADJACENT_S)), until)
    end = job.step.proof
    is_end_cited = job.step.ts == job.done
    earlier = [line for line in near if not (is_end_cited and line.proof.source == end.source and line.proof > end)]
    return earlier[-1] if earlier else None


def _list_new_processes(
    lines: Sequence[LogLine], job: UnitJob, first_times: Mapping[Process, float]
) -> Iterator[Process]:
    """Yield the processes whose first message directly follows the beginning of a job."""
    for line in _select_between(lines, job.began, job.began + ADJACENT_S):
        if line.pid and first_times[line.program, line.pid] == line.ts:
            yield line.program, line.pid


def _select_between(lines: Sequence[LogLine], since: float, until: float) -> Sequence[LogLine]:
    get_time = attrgetter("ts")
    return lines[bisect_left(lines, since, key=get_time) : bisect_right(lines, until, key=get_time)]


def read_failed_start(store: Store, node: str, unit: str, at: float) -> list[LogLine]:
    """Return what was logged for a unit just before the start that failed nearest to a time, the last line first.

    These are systemd's own lines about the unit, and the lines of the processes that appeared during that start.
    """
    steps = [step for step in read_unit_changes(store, node, at - NEAR_S, at + NEAR_S) if step.unit == unit]
    failed = min((step.ts for step in steps if step.action == "failed"), key=lambda ts: abs(ts - at), default=None)
    if failed is None:
        return []
    began = max(
        (step.ts for step in steps if step.action in ("starting", "started") and step.ts <= failed), default=failed
    )
    lines = read_lines(store, node, began - EARLIER_S, failed)
    since = floor(max(began, failed - ADJACENT_S))  # another log may have whole seconds
    older = {(line.program, line.pid) for line in lines if line.ts < floor(began)}
    last = [line for line in lines if line.ts >= since]
    return [line for line in reversed(last) if line.message.startswith(f"{unit}: ") or _is_new_output(line, older)]


def _is_new_output(line: LogLine, older: Collection[Process]) -> bool:
    return not OF_SYSTEM.fullmatch(line.program) and (line.program, line.pid) not in older
