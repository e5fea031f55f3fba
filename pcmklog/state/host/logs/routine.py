"""Decide whether a line is routine: whether it is also logged when all is well."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import pairwise
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.windows import AFTERMATH_S, DAY_S, LONGEST_BOOT_S, SAME_MOMENT_S
from pcmklog.database.near import has_time_between
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.state.fact import UNKNOWN, Fact
from pcmklog.state.host.boots.boot_spans import BootSpan, list_boot_spans
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.logs.records import LogLine
from pcmklog.store import Row, Store, once

if TYPE_CHECKING:
    from pcmklog.state.host.logs.shapes import ShapeHistory

MIN_REPEATS = 3  # days, runs or lines
MIN_STEADY_LINES_S = 45.0  # the shortest time in which lines can come steadily
MIN_JOB_PAUSE_S = 30.0  # between the runs of a job; systemd restarts a unit faster
LATE_INTERVALS = 5  # after the begin of its log, from which on a shape has a begin of its own
BEFORE_FAULT_S = 10.0  # before a fault, in which a line may belong to the fault
ERRORS = """
select e.id, e.node, e.ts, e.daemon || regexp_replace(left(e.text, 400), '0x[0-9a-fA-F]+|[0-9]+', '#', 'g') as words
from event e join daemon d on d.name = e.daemon
where e.kind = 'log.unexplained' and e.level in ('crit', 'error') and d.family = 'system'
  and e.ts is not null and e.node is not null
"""


class Routine(NamedTuple):
    """What a line is compared with.  An answer is unknown if that is too little to tell."""

    since: float = inf  # the begin of the log
    until: float = -inf  # the time in question
    faults: Sequence[float] = ()  # their times, in order
    good: Collection[str] = ()  # the shapes of the lines of good runs
    programs: Collection[str] = ()  # that logged in those runs
    quiet: Collection[str] = ()  # the shapes of the quiet time before, or of the peers

    def is_daily(self, quiet_days: int, history: ShapeHistory | None = None) -> Fact:
        """Answer whether it came on several days without harm, and did not begin long after its log."""
        return self._answer(MIN_REPEATS * DAY_S, is_shown=quiet_days >= MIN_REPEATS and not self._begins_late(history))

    def is_steady(self, history: ShapeHistory) -> Fact:
        """Answer whether a shape has come again and again since its log began."""
        is_lasting = history.lines >= MIN_REPEATS and self.until - history.first_ts >= MIN_STEADY_LINES_S
        is_unbroken = MIN_STEADY_LINES_S <= history.last_ts - history.first_ts < (history.quiet_days + 1.5) * DAY_S
        return self._answer(MIN_STEADY_LINES_S, is_shown=is_lasting and is_unbroken and not self._begins_late(history))

    def is_recurring(self, times: Sequence[float]) -> Fact:
        """Answer whether it came in several separate runs, and did not begin to at the time of a fault."""
        if has_time_between(self.faults, times[0] - AFTERMATH_S, times[0] + BEFORE_FAULT_S):
            return Fact.no()
        runs = 1 + sum(later - earlier >= MIN_JOB_PAUSE_S for earlier, later in pairwise(times))
        return self._answer(MIN_REPEATS * MIN_JOB_PAUSE_S, is_shown=runs >= MIN_REPEATS)

    def is_common(self, lines: int, nodes: int) -> Fact:
        """Answer whether a shape came more than a few times, or on several nodes."""
        return self._answer(MIN_STEADY_LINES_S, is_shown=lines > MIN_REPEATS or nodes > 1)

    def is_usual_at_boot(self, complete: Collection[tuple[float, float]]) -> Fact:
        """Answer whether it came in several complete boots or shutdowns, or in one that no fault followed."""
        went_well = (not has_time_between(self.faults, since, until + AFTERMATH_S) for since, until in complete)
        return Fact.yes() if len(complete) > 1 or any(went_well) else UNKNOWN

    def is_in_good_runs(self, shape: str, program: str) -> Fact:
        return Fact.yes() if shape in self.good else Fact.no() if program in self.programs else UNKNOWN

    def is_in_quiet_times(self, shape: str) -> Fact:
        return Fact.yes() if shape in self.quiet else Fact.no() if self.quiet else UNKNOWN

    def _answer(self, needed_s: float, *, is_shown: bool) -> Fact:
        return Fact.yes() if is_shown else Fact.no() if self.until - self.since >= needed_s else UNKNOWN

    def _begins_late(self, history: ShapeHistory | None) -> bool:
        least_s = MIN_REPEATS * DAY_S if history and history.quiet_days >= MIN_REPEATS else 0
        return history is not None and history.first_ts - self.since > max(LATE_INTERVALS * history.interval, least_s)


def find_routine(store: Store, lines: Sequence[LogLine], before: float, troubled: Iterable[float]) -> set[LogLine]:
    """Return the lines whose shape their node logged on several earlier days, none of them near a `troubled` time."""
    if not lines or (routine := Routine(_find_begin(store), before)).is_daily(0).is_unknown or is_excerpt(store):
        return set()
    bad_days = {int(at // DAY_S) for at in (*troubled, before)}
    bad_days |= {day - 1 for day in bad_days}  # a row has the day of its first line, and may reach into the next
    if not routine.is_daily(len({*range(int(routine.since // DAY_S), int(before // DAY_S))} - bad_days)).is_yes:
        return set()
    from pcmklog.state.host.logs.shapes import read_histories  # noqa: PLC0415 - only for the logs of days

    histories = read_histories(store, lines, before, bad_days)
    return {line for line, history in histories.items() if routine.is_daily(history.quiet_days).is_yes}


@once
def _find_begin(store: Store) -> float:
    return min((row.first_ts for row in store.sources if row.first_ts is not None), default=inf)


class _Phase(NamedTuple):
    """A boot or shutdown; it `is_complete` if the startup or shutdown of the cluster software in it was."""

    kind: str
    node: str
    until: float
    is_complete: bool


def find_boot_routine(store: Store, routine: Routine) -> Iterator[int]:
    """Yield the unrecognised errors that machines log whenever they boot or shut down; not those of a running node."""
    if not store.has("kernel.booted", "system.booted", "system.shutting_down") or is_excerpt(store):
        return
    sequences = group_rows((row for row in store.table("sequence") if row.began is not None), "node")
    found: dict[tuple[str, str], list[tuple[Row, _Phase]]] = defaultdict(list)
    for error in store.rows(ERRORS):
        own = sequences[error.node]
        if phase := _find_boot(store, error, own) or _find_shutdown(store, error, own):
            found[phase.kind, error.words].append((error, phase))
    for alike in found.values():
        complete = {phase: (error.ts - SAME_MOMENT_S, phase.until) for error, phase in alike if phase.is_complete}
        if routine.is_usual_at_boot(complete.values()).is_yes:
            yield from (error.id for error, _ in alike)


def _find_boot(store: Store, error: Row, sequences: Sequence[Row]) -> _Phase | None:
    """Return the boot in which an error came before the start of the cluster software."""
    spans = list_boot_spans(store, error.node, error.ts - LONGEST_BOOT_S, error.ts + LONGEST_BOOT_S)
    began = max((one.began for one in spans if one.began - SAME_MOMENT_S <= error.ts <= one.ended), default=None)
    if began is None:
        return None
    startups = (row for row in sequences if row.kind == "startup" and began <= row.began <= began + LONGEST_BOOT_S)
    startup = min(startups, key=lambda row: row.began, default=None)
    if startup is None or _has_boot_between(spans, error.ts + SAME_MOMENT_S, startup.began):
        return _Phase("boot", error.node, error.ts, is_complete=False)
    if startup.began < error.ts:
        return None
    return _Phase("boot", error.node, startup.ended or startup.began, startup.outcome == "complete")


def _has_boot_between(spans: Sequence[BootSpan], since: float, until: float) -> bool:
    return any(since < one.began < until for one in spans)


def _find_shutdown(store: Store, error: Row, sequences: Sequence[Row]) -> _Phase | None:
    """Return the shutdown of the machine in which an error came; the cluster software may have been stopped before."""
    host = find_host_shutdown(store, error.node, error.ts)
    if host is None:
        return None
    last = max((row for row in sequences if row.began < host.until), key=lambda row: row.began, default=None)
    is_complete = last is not None and (last.kind, last.outcome) == ("shutdown", "complete")
    return _Phase("shutdown", error.node, host.until, is_complete)
