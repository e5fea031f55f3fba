"""Find the error with which a daemon of the cluster gave up, whether or not its wording is known.

It is among the last lines of the process that exited, before the first one that only announces the end.  An error that
this process or a good run of the daemon has survived does not count.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import takewhile
from typing import NamedTuple

from pcmklog.incidents.failures.line_ties import load_vocabulary, unwrap
from pcmklog.incidents.failures.subjects import GOOD_RUNS, LOOK_BACK_S
from pcmklog.incidents.failures.tied_lines import ERROR_LEVELS, VARIABLE, reports_trouble
from pcmklog.model import Event, Finding
from pcmklog.rules.engine.patterns import UNRECOGNISED
from pcmklog.rules.engine.suppress import explain_harmless
from pcmklog.rules.forks._ending import find_daemon_by_unit, parse_leading_number
from pcmklog.rules.known.lines import resolve_proof
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.logs.lines import LogLine, read_lines
from pcmklog.state.sequences.daemon_run import parse_int, read_runs
from pcmklog.store import Store

GIVING_UP_S = 3.0  # from a fatal error to the report of the exit
ROUNDING_S = 1.0  # timestamps of whole seconds
STARTUP_S = 10.0  # a run that lasts longer has survived the errors of its startup
MAX_LINES = 100  # the last ones before the end
AFTER_REASON = (7, 8)  # Corosync exits with these directly after logging why (3.1.7: exec/main.c)
OWN_REPORTS = (
    "corosync.failed",
    "corosync.start_failed",
    "daemon.start_failed",
    "controller.errors",
    "heartbeat.config_error",
)


class DaemonExit(NamedTuple):
    """The exit of a daemon with an error.  systemd names its `unit`, but not its pid."""

    daemon: str
    pid: int | None
    at: float
    unit: str = ""
    status: int | None = None


def find_exit(store: Store, finding: Finding) -> DaemonExit | None:
    """Return the first exit with an error among the evidence of a finding; the later ones may follow from it."""
    events = store.known({proof for proof in finding.evidence if isinstance(proof, int)}).values()
    own = sorted((event for event in events if event.node == finding.node), key=lambda event: event.id)
    return min(filter(None, map(_read_exit, own)), key=lambda end: end.at, default=None)


def list_fatal_errors(store: Store, finding: Finding) -> list[LogLine]:
    """Return the errors with which the daemon of a finding gave up, in their order."""
    if finding.resources or (end := find_exit(store, finding)) is None:
        return []
    boots = list_boot_spans(store, finding.node or "", end.at - LOOK_BACK_S)
    since = max([end.at - LOOK_BACK_S, *(boot.began for boot in boots if boot.began < end.at - ROUNDING_S)])
    own = _select_process(read_lines(store, finding.node, since, end.at + ROUNDING_S), end)
    last = [line for line in own if line.ts >= end.at - GIVING_UP_S]
    before = [*takewhile(lambda line: not load_vocabulary("closing").search(line.message), last)]
    errors = _select_errors([_add_level(store, line) for line in before[-MAX_LINES:]])
    if not errors and end.daemon == "corosync" and end.status in AFTER_REASON:
        errors = [line for line in before[-1:] if not line.level and _is_unknown(store, line)]
    if not errors:
        return []
    earlier = (line for line in own if line.ts < end.at - GIVING_UP_S)
    survived = {VARIABLE.sub("0", line.message) for line in (*earlier, *_read_good_startups(store, end))}
    return [line for line in errors if not _is_survivable(store, line, survived)]


def list_later_errors(store: Store, finding: Finding) -> Iterator[LogLine]:
    """Yield the errors of a daemon that directly follow its failure to connect to the cluster layer."""
    for event in store.known({proof for proof in finding.evidence[:1] if isinstance(proof, int)}).values():
        if event.kind == "messaging.connect_failed" and event.ts is not None:
            lines = read_lines(store, event.node, event.ts, event.ts + ROUNDING_S)
            own = _select_process(lines, DaemonExit(event.daemon, event.pid, event.ts))
            yield from (line for line in own if line.level in ERROR_LEVELS)


def _read_exit(event: Event) -> DaemonExit | None:
    if event.ts is None:
        return None
    fields = event.fields
    status = parse_leading_number(fields.get("status") or fields.get("rc"))
    if event.kind in OWN_REPORTS:
        return DaemonExit(event.daemon, event.pid, event.ts, status=status)
    if event.kind == "child.fatal" or (event.kind in ("child.exited", "heartbeat.child_exited") and status):
        return DaemonExit(fields.get("child", ""), parse_int(fields.get("pid")), event.ts)
    if event.kind in ("unit.main_exited", "unit.control_exited") and status and fields.get("code") == "exited":
        daemon = find_daemon_by_unit(fields.get("unit", ""))
        return DaemonExit(daemon, None, event.ts, fields["unit"], status) if daemon else None
    return None


def _select_process(lines: Sequence[LogLine], end: DaemonExit) -> list[LogLine]:
    """Return the lines of the process that exited; if no report has its pid, that is the last one that logged."""
    named = [line for line in lines if line.program == end.daemon or _is_failed_spawn(line, end.unit)]
    until = end.at + ROUNDING_S * (end.at % 1 == 0)
    pid = end.pid or next((line.pid for line in reversed(named) if line.ts <= until), None)
    own = (line for line in (lines if pid else named) if line.pid == pid)
    return [line for line in own if unwrap(line) == line]  # not what it passes on for an agent


def _is_failed_spawn(line: LogLine, unit: str) -> bool:
    """Return whether the process that systemd forked for a unit says why it cannot run the program."""
    return bool(unit) and line.pid not in (None, 1) and line.message.startswith(f"{unit}: Failed ")


def _select_errors(lines: Sequence[LogLine]) -> list[LogLine]:
    """Return the lines with the level of an error, and those without a level that report trouble up to the end."""
    unbroken = {*takewhile(reports_trouble, reversed(lines))}
    return [line for line in lines if line.level in ERROR_LEVELS or (not line.level and line in unbroken)]


def _read_good_startups(store: Store, end: DaemonExit) -> Iterator[LogLine]:
    """Yield the first lines of the nearest runs of the daemon that stayed up, on any node."""
    runs = (run for run in read_runs(store) if run.daemon == end.daemon and run.how in ("running", "stopped"))
    good = [(run.began, run) for run in runs if run.began and run.last and run.last - run.began > STARTUP_S]
    for began, run in sorted(good, key=lambda pair: abs(pair[0] - end.at))[:GOOD_RUNS]:
        lines = read_lines(store, run.node, began - ROUNDING_S, began + GIVING_UP_S)
        yield from (line for line in lines if line.pid == run.pid)


def _is_survivable(store: Store, line: LogLine, survived: Collection[str]) -> bool:
    if VARIABLE.sub("0", line.message) in survived or load_vocabulary("survivable").search(line.message):
        return True
    event = _find_event(store, line)
    return bool(event and explain_harmless(store, event))


def _add_level(store: Store, line: LogLine) -> LogLine:
    """Return a line with the level that its copy in another log has."""
    event = None if line.level else _find_event(store, line)
    return line._replace(level=event.level) if event and event.level else line


def _is_unknown(store: Store, line: LogLine) -> bool:
    event = _find_event(store, line)
    return event is None or event.kind == UNRECOGNISED


def _find_event(store: Store, line: LogLine) -> Event | None:
    proof = resolve_proof(store, line.proof)
    return store.known([proof]).get(proof) if isinstance(proof, int) else None
