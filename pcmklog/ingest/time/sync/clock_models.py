"""Model clocks that are not steady: one that was set in the middle of the log, or that drifts.

The sync points prove how far a clock was ahead at each of them.  Where that changes, they lie on a line, or the log of
the node shows a jump: a timestamp that goes back, a start of the machine or of Corosync, or a silence as long as the
jump.  Where it is neither, the clock is followed from one sync point to the next (it was slewed, or it drifted and only
two sync points tell).
"""

from bisect import bisect_right
from itertools import pairwise
from math import inf
from statistics import median
from typing import NamedTuple

import numpy as np

from pcmklog.common.windows import BOOT_TO_CLUSTER_S, MICROSECOND_S, ROUNDING_S
from pcmklog.ingest.identity.routine import read_skipped_times
from pcmklog.ingest.time.sync.sync_points import MAX_DRIFT_RATE, SyncPoint, count_distinct_times, group_by_time
from pcmklog.store import Row, Store

MIN_STEP_S = 2.0  # seconds; less may be a line that was written late
MIN_SILENT_STEP_S = 5.0  # the smallest step of a clock that is assumed without a line about it
MIN_TIMES = 3  # sync points that make a line
MAX_OUTLIER_SHARE = 0.25  # part of the sync points that may lie beside it
STARTS = ("corosync.started", "kernel.booted", "system.booted")
BOOTS = ("kernel.booted", "system.booted", "syslog.started")
EVENTS = """
select id, source, line, logged, kind, role from event where node = ? and logged is not null order by source, line
"""


class ClockStep(NamedTuple):
    """A jump of a clock: the first event after it, the last before it, and its line in each source."""

    event: int
    last_event: int
    logged: float
    before: float
    after: float
    lines: dict[int, int]
    bound: float  # by timestamps alone: what is later than this was written after it


class SteppedClock(NamedTuple):
    """A clock that was set, and its drift before, between and after the jumps."""

    steps: list[ClockStep]
    pieces: list[LinearDrift]


class LinearDrift(NamedTuple):
    """The offset of a clock at one time, and the seconds that it gains in one within `reach` of that.

    It is `proved` where sync points enough lie on the line.
    """

    since: float
    ahead: float
    rate: float
    reach: float = inf
    proved: bool = True

    def compute_offset(self, logged: float) -> float:
        """Return how many seconds the clock was ahead when it showed this time."""
        return self.ahead + self.rate * min(max(logged - self.since, -self.reach), self.reach)


class EventOffset(NamedTuple):
    """How many seconds ahead the clock was at an event."""

    event: int
    source: int
    line: int
    ahead: float


class PiecewiseDrift(NamedTuple):
    """The offset of a clock at some times; between them it changed evenly, beyond them at most as long again."""

    knots: list[tuple[float, float]]

    def compute_offset(self, logged: float) -> float:
        """Return how many seconds the clock was ahead when it showed this time."""
        first, last = self.knots[0][0], self.knots[-1][0]
        if first <= logged <= last:
            return self._interpolate(logged)
        length = last - first
        logged = min(max(logged, first - length), last + length)
        edge = min(max(logged, first), last)
        known = self._interpolate(edge)
        # Two close knots give a rate that is mostly jitter: it changes no more than in as long a time before the edge.
        change, most = self._interpolate(logged) - known, abs(known - self._interpolate(2 * edge - logged))
        return known + min(max(change, -most), most)

    def _interpolate(self, logged: float) -> float:
        n = min(max(bisect_right(self.knots, (logged,)), 1), len(self.knots) - 1)
        (a, ahead_a), (b, ahead_b) = self.knots[n - 1], self.knots[n]
        return ahead_a + (ahead_b - ahead_a) * (logged - a) / (b - a)


def fit_linear_drift(points: list[SyncPoint], noise: float) -> LinearDrift | None:
    """Fit a straight line to three or more sync points; None if more than a few lie beside it."""
    first = _fit_line(points)
    if first is None:
        return None
    apart = sorted(points, key=lambda point: abs(point.ahead - first.compute_offset(point.logged)))
    kept = apart[: len(apart) - int(len(apart) * MAX_OUTLIER_SHARE)]
    line = _fit_line(kept)
    if line is None or count_distinct_times(kept) < MIN_TIMES:
        return None
    change = max(p.ahead for p in points) - min(p.ahead for p in points)
    worst = max(abs(p.ahead - line.compute_offset(p.logged)) for p in kept)
    return line if abs(line.rate) <= MAX_DRIFT_RATE and worst <= max(noise, change * 0.1) else None


def _fit_line(points: list[SyncPoint]) -> LinearDrift | None:
    """Return the line that comes nearest to the points."""
    n = len(points)
    if n < MIN_TIMES:
        return None
    mean_x, mean_y = sum(p.logged for p in points) / n, sum(p.ahead for p in points) / n
    spread = sum((p.logged - mean_x) ** 2 for p in points)
    if spread == 0:
        return None
    rate = sum((p.logged - mean_x) * (p.ahead - mean_y) for p in points) / spread
    return LinearDrift(mean_x, mean_y, rate)


def fit_piecewise_drift(points: list[SyncPoint]) -> PiecewiseDrift | None:
    """Connect the sync points one to the next; None if no clock runs so fast."""
    knots = group_by_time(points)
    found = [(median(p.logged for p in knot), median(p.ahead for p in knot)) for knot in knots]
    if len(found) < 2 or any(abs(b[1] - a[1]) > MAX_DRIFT_RATE * (b[0] - a[0]) for a, b in pairwise(found)):
        return None
    return PiecewiseDrift(found)


def find_clock_steps(store: Store, node: str, peer: str, points: list[SyncPoint]) -> list[ClockStep] | None:
    """Return the jumps between the points; None when the log of the node does not show them."""
    rows = store.rows(EVENTS, node)
    found: list[ClockStep] = []
    for a, b in pairwise(sorted(points, key=lambda point: point.logged - point.ahead)):
        jump = b.ahead - a.ahead
        if abs(jump) < MIN_STEP_S:
            continue
        begin, end = a.logged - a.ahead, b.logged - b.ahead
        others = store.rows(EVENTS, peer)
        if jump > 0 and _find_falls(others, begin, end, jump):
            return None
        restarted = _has_started(others, begin, end) and not _has_started(rows, a.logged, b.logged)
        if restarted and not _find_falls(rows, a.logged, b.logged - jump, -jump):
            return None
        step = _find_step(rows, a, b, read_skipped_times(store, node))
        if step is None:
            return None
        found.append(step)
    return found


def _find_step(rows: list[Row], a: SyncPoint, b: SyncPoint, skipped: np.ndarray) -> ClockStep | None:
    """Return the step between two points; at the times `skipped` the node logged routine that is not in `rows`."""
    jump = b.ahead - a.ahead
    if lines := _find_falls(rows, a.logged, b.logged - jump, -jump) or _find_excursion(rows, a.logged, b.logged, jump):
        after = [row for row in rows if row.source in lines and row.line >= lines[row.source]]
        before = [row for row in rows if row.source in lines and row.line < lines[row.source]]
        after = [row for row in after if jump < 0 or row.line == lines[row.source]]
        first, last = min(after, key=lambda row: row.logged), max(before, key=lambda row: row.logged)
        return ClockStep(first.id, last.id, first.logged, a.ahead, b.ahead, lines, max(last.logged, first.logged - 1))
    between = sorted((row for row in rows if a.logged <= row.logged <= b.logged), key=lambda row: (row.logged, row.id))
    if not between:
        return None
    starts = [row for row in between if row.kind in STARTS and row.logged > a.logged]
    first = _find_boot(between, starts[-1], jump) if starts else None
    if first is None and jump >= MIN_SILENT_STEP_S:
        silences = [
            (late.logged - early.logged, late.id, late)
            for early, late in pairwise(between)
            if skipped.searchsorted(early.logged, "right") >= skipped.searchsorted(late.logged)
        ]
        longest = max(silences, default=(0.0, 0, None))
        first = longest[2] if longest[0] >= jump * 0.9 else None
    if first is None:
        return None
    before = [row for row in between if row.logged < first.logged]
    last_event = before[-1].id if before else a.event
    return ClockStep(first.id, last_event, first.logged, a.ahead, b.ahead, {}, first.logged - MICROSECOND_S)


def _find_boot(rows: list[Row], start: Row, jump: float) -> Row:
    """Return the first line of the boot that led to a start, where the new clock begins; else the start itself."""
    first = start
    for before, row in reversed([*pairwise(rows[: rows.index(start) + 1])]):
        ran_before = row.role in ("messaging", "controller") and start.logged - row.logged > MIN_STEP_S
        if ran_before or row.kind == "syslog.stopped" or start.logged - row.logged > BOOT_TO_CLUSTER_S:
            break
        if row.kind in BOOTS and row.logged - before.logged > max(jump, 0.0):
            first = row
        if row.kind == "kernel.booted" and first is row:
            break
    return first


def _has_started(rows: list[Row], begin: float, end: float) -> bool:
    return any(row.kind in STARTS and begin < row.logged <= end for row in rows)


def _find_excursion(rows: list[Row], begin: float, end: float, jump: float) -> dict[int, int]:
    """Return the line of each source at which a clock leapt ahead, if it was set back before that time had come."""
    if jump < MIN_SILENT_STEP_S or not _find_falls(rows, end, end + jump, jump):
        return {}
    steps = ((early, late) for early, late in pairwise(rows) if early.source == late.source and late.logged > begin)
    leaps = (late for early, late in steps if early.logged < end and late.logged - early.logged >= jump * 0.9)
    return {row.source: row.line for row in leaps if row.logged <= end + jump}


def _find_falls(rows: list[Row], begin: float, end: float, jump: float) -> dict[int, int]:
    """Return the line of each source at which the timestamps fall back, if the clock was set back there."""
    if jump <= 0:
        return {}
    found: dict[int, int] = {}
    latest: dict[int, float] = {}
    for row in rows:
        before = latest.get(row.source)
        if before is not None and before - row.logged >= ROUNDING_S and begin - 1 <= before <= end + 1:
            found.setdefault(row.source, row.line)
        latest[row.source] = row.logged if before is None or row.source in found else max(before, row.logged)
    return found


def compute_event_offsets(
    store: Store, node: str, model: LinearDrift | PiecewiseDrift | SteppedClock
) -> list[EventOffset]:
    """Return how far ahead the clock of the node was at each of its events."""
    rows = store.rows(EVENTS, node)
    if isinstance(model, LinearDrift | PiecewiseDrift):
        return [EventOffset(row.id, row.source, row.line, model.compute_offset(row.logged)) for row in rows]
    result = []
    for row in rows:
        passed = sum(row.logged > step.bound for step in model.steps)
        for n, step in enumerate(model.steps):
            if row.source in step.lines:
                passed = max(passed, n + 1) if row.line >= step.lines[row.source] else min(passed, n)
        result.append(EventOffset(row.id, row.source, row.line, model.pieces[passed].compute_offset(row.logged)))
    return result
