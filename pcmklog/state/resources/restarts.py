"""Find the resources that an operator restarted or cleaned up although the cluster had recorded no failure.

An operator usually has a reason for such a command, and the last messages of the resource's program may show it.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DYING_S, RECENT_ACTIVITY_S, SLOW_EFFECT_S
from pcmklog.database.rows import coalesce
from pcmklog.model import Line
from pcmklog.parsers.cib.model import Resource
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.state.config.changes import WORD
from pcmklog.state.host.actions.activities import Activity, read_administration
from pcmklog.state.host.boots.unit_lines import COMM_LENGTH, SHARED_PROGRAMS
from pcmklog.state.host.boots.unit_survey import list_unit_programs, read_unit_settings
from pcmklog.state.host.commands.kinds import is_command_of_kind
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.state.resources.failures import find_failures
from pcmklog.state.resources.last_words import SHUTDOWN, STARTUP, list_programs
from pcmklog.state.resources.outside.units import find_unmanaged_deaths, index_unit_steps, map_units
from pcmklog.state.resources.service_lines import CLUSTER_FORMATS
from pcmklog.state.resources.tables import Run, list_runs
from pcmklog.store import Store, once

MAX_COMMANDS = 10  # the latest are examined, because each needs a search of the logs
MAX_DYING_LINES = 100
MAX_LINES = 3
FATAL = compile_lazily(
    r"\b(?:fatal|panic|segfault|segmentation fault|sigsegv|sigabrt|dumped core|core dumped)\b"
    r"|\b(?:unhandled|uncaught) (?:exception|error)|\bassertion\b.*\bfailed"
    r"|\b(?:error|crit(?:ical)?|emerg|exception|out of memory)\b.*\b(?:exiting|terminating|aborting)\b",
    re.IGNORECASE,
)
"""Errors that end a program, such as "segfault", "uncaught exception" or "error: disk full, exiting"."""
SURVIVABLE = compile_lazily(r"FATAL:  |(?i:\bno[nt][- ]?fatal|\bPHP Fatal|\bchild\b|\bworker (?:process|pid)|\bretry)")
"""Errors that end only one session, request or child process.  PostgreSQL writes two spaces after the level."""
FATAL_ERROR, UNTRACKED, NO_ERROR = "unnoticed-error", "untracked-program", "no-fatal-error"
"""The variants of the findings about a restart.  With the second, the unit hides the death of its program."""
TRUE_VALUES = ("1", "yes", "true", "on")


class ManualRestart(NamedTuple):
    """A command that restarted or cleaned up a running resource, and what the resource's program logged before it.

    `unit` is empty if systemd does not run the program.  `hiding_settings` are the lines of the unit's file that keep
    the unit active after its program has died.
    """

    command: Activity
    resource: str
    node: str
    unit: str
    last_lines: tuple[LogLine, ...]
    fatal_error: LogLine | None
    hiding_settings: tuple[Line, ...]

    @property
    def is_cleanup(self) -> bool:
        """Whether the command only made Pacemaker probe the resource again."""
        return is_command_of_kind(self.command.subject, "clears_failures")

    @property
    def bypasses_cluster(self) -> bool:
        """Whether the command restarted the unit directly."""
        return is_command_of_kind(self.command.subject, "restarts_unit")


@once
def list_manual_restarts(store: Store) -> list[ManualRestart]:
    """Return the restarts and cleanups for which the cluster's own records show no reason, in order of time."""
    kinds = ("restarts_resource", "restarts_unit", "clears_failures")
    commands = [command for command in read_administration(store) if is_command_of_kind(command.subject, *kinds)]
    targets = [(command, run) for command in commands for run in _list_targets(store, command)]
    latest = [*dict.fromkeys(command for command, _ in targets)][-MAX_COMMANDS:]
    return [_examine(store, command, run) for command, run in targets if command in latest]


def _list_targets(store: Store, command: Activity) -> Iterator[Run]:
    """Yield the running instances that a command names, unless the cluster knew that they had failed."""
    words = set(WORD.findall(command.subject))
    is_of_unit = is_command_of_kind(command.subject, "restarts_unit")
    running = (run for run in list_runs(store) if coalesce(run.since, -inf) < command.ts <= coalesce(run.until, inf))
    for run in {(run.resource, run.node): run for run in running}.values():
        if is_of_unit:
            units = map_units(store).get(run.resource, ())
            names = {*units, *(unit.removesuffix(".service") for unit in units)} if run.node == command.node else set()
        else:
            names = _list_names(store, run.resource)
        if not words.isdisjoint(names) and not _has_recorded_failure(store, run, command):
            yield run


def _list_names(store: Store, resource: str) -> set[str]:
    """Return the name of a resource, and those of its group and clone."""
    config = _find_resource(store, resource)
    return {resource, *(_list_names(store, config.parent) if config and config.parent else ())}


def _find_resource(store: Store, name: str) -> Resource | None:
    cib = load_latest_cib(store)
    return cib.resources.get(name) if cib else None


def _has_recorded_failure(store: Store, run: Run, command: Activity) -> bool:
    since, until = coalesce(run.since, -inf), command.ts + SLOW_EFFECT_S
    instance = run.resource, run.node
    times = [failure.ts for failure in find_failures(store) if (strip_instance(failure.rsc), failure.node) == instance]
    times += (death.failed.ts for death in find_unmanaged_deaths(store) if death.resource == run.resource)
    return any(at is None or since <= at <= until for at in times)


def _examine(store: Store, command: Activity, run: Run) -> ManualRestart:
    unit = next(iter(map_units(store).get(run.resource, ())), "")
    since = max(_date_start(store, run, unit, command.ts), command.ts - RECENT_ACTIVITY_S)
    programs = _list_own_programs(store, run, unit)
    lines = read_lines(store, run.node, since, command.ts + SLOW_EFFECT_S, skipped_formats=CLUSTER_FORMATS)
    of_program = [line for line in lines if line.node == run.node and line.program.lower() in programs]
    before = [line for line in of_program if line.ts < command.ts]
    fatal_error = _find_fatal_error(store, before, of_program[len(before) :])
    settings = _list_hiding_settings(store, run.node, unit)
    return ManualRestart(command, run.resource, run.node, unit, tuple(before[-MAX_LINES:]), fatal_error, settings)


def _date_start(store: Store, run: Run, unit: str, until: float) -> float:
    """Return when a resource's program was last started.  Earlier lines are those of another process."""
    confirmed: float = coalesce(run.since, -inf)
    steps = index_unit_steps(store).between([run.node], confirmed - SLOW_EFFECT_S, until)
    of_unit = sorted((step for step in steps if step.unit == unit), key=attrgetter("ts", "id"))
    if not of_unit or of_unit[-1].kind != "unit.started":
        return confirmed
    # The program can already die while its unit is starting.
    began: float = of_unit[-2].ts if len(of_unit) > 1 and of_unit[-2].kind == "unit.starting" else of_unit[-1].ts
    return began


def _list_own_programs(store: Store, run: Run, unit: str) -> Collection[str]:
    """Return the names under which the programs of a resource log, in lower case."""
    config = _find_resource(store, run.resource)
    names = {
        run.resource,
        *list_programs([config.agent_type] if config else []),
        *list_unit_programs(store, run.node, unit),
    }
    specific = {name.lower() for name in names if not SHARED_PROGRAMS.fullmatch(name)}
    return specific | {name[:COMM_LENGTH] for name in specific}


def reports_fatal_error(text: str) -> bool:
    """Return whether a log line says that its program cannot continue."""
    return FATAL.search(text) is not None and SURVIVABLE.search(text) is None


def _is_fatal(store: Store, line: LogLine) -> bool:
    """Check the raw line, because the parsed message omits a level such as `FATAL`, and `crit` need not be fatal."""
    return any(map(reports_fatal_error, store.raw_lines(line.proof.source, line.proof.line, line.proof.line)))


def _find_fatal_error(store: Store, before: Sequence[LogLine], after: Sequence[LogLine]) -> LogLine | None:
    """Return the error with which a program ended before a command; None if the program's other lines show it alive."""
    last = [line for line in before[-MAX_DYING_LINES:] if line.ts >= before[-1].ts - DYING_S]
    error = next((line for line in last if _is_fatal(store, line)), None)
    if error is None:
        return None
    following = last[last.index(error) + 1 :]
    if any(STARTUP.search(line.message) and not _is_fatal(store, line) for line in following):
        return None
    # Only a living program logs again under the same process ID, or answers the stop with an orderly shutdown.
    has_logged_again = error.pid is not None and any(line.pid == error.pid for line in after)
    has_shut_down = any(SHUTDOWN.search(line.message) for line in after if line.program == error.program)
    return None if has_logged_again or has_shut_down else error


def _list_hiding_settings(store: Store, node: str, unit: str) -> tuple[Line, ...]:
    """Return the lines with `Type=oneshot` and `RemainAfterExit=yes`, if a unit has both.  The last value counts."""
    settings = {key: (value, proof) for key, value, proof in read_unit_settings(store, node, unit)}
    if "Type" not in settings or "RemainAfterExit" not in settings:
        return ()
    (kind, kind_line), (remains, remains_line) = settings["Type"], settings["RemainAfterExit"]
    return (kind_line, remains_line) if kind == "oneshot" and remains.lower() in TRUE_VALUES else ()
