"""Convert the times that a node wrote in any file to the cluster's clock."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, tzinfo
from functools import cached_property
from typing import NamedTuple
from zoneinfo import ZoneInfo

import numpy as np

from pcmklog.common.windows import CLOCK_NOISE_S, DAY_S, ROUNDING_S
from pcmklog.ingest.time.daylight_saving import (
    choose_utc_offset,
    compute_utc_offsets,
    list_times_around_changes,
    list_utc_readings,
)
from pcmklog.ingest.time.local_time import make_zone
from pcmklog.ingest.time.sync.clock_models import MIN_STEP_S
from pcmklog.parsers.timestamps.finder import Timestamp, find_timestamp, remove_colours
from pcmklog.parsers.timestamps.stamps import list_utc_offsets
from pcmklog.store import Query, Row, Store, once

YEARLESS_AHEAD_S = 31 * DAY_S  # by which another log may go on after the cluster's logs end

EVENTS = Query(
    requires="event_shift",
    sql="""
select node, list(id order by logged, id) as ids, list(logged order by logged, id) as logged,
  list(offset_s order by logged, id) as offsets
from event_shift x join event e on e.id = x.event group by node
""",
)
STEPS = Query(
    requires="clock_step",
    sql="""
select s.node, s.logged as first_after, e.logged as last_before, s.before_s, s.after_s
from clock_step s join event e on e.id = s.last_event order by s.logged - s.after_s
""",
)
WITNESSES = """
select w.line, w.event from witness w join event_shift x using (event) join event e on e.id = w.event
where w.source = ? and e.node = ? order by w.line
"""


class Timestamps(NamedTuple):
    """The numbers of lines in one file, their local times, and the offsets from UTC that they name (nan for none)."""

    lines: np.ndarray
    local_times: np.ndarray
    utc_offsets: np.ndarray

    def select(self, mask: np.ndarray) -> Timestamps:
        """Return those of some lines."""
        return Timestamps(*(column[mask] for column in self))


@dataclass(frozen=True)
class NodeClock:
    """The zone and the error of a node's clock.

    `zone` is None if the node's logs tell none.  The cluster's clock then follows the times as they are written, and
    so do those of other files, whatever zone they name.  `utc_offset_s` is the zone's last offset, and `zone_s` what
    the comparison of the logs adds to it.  `span` is the time of the cluster's logs, and `logged_around_changes` when
    they have events near an hour that clocks showed twice.

    The clock of one log may also have the `order` of its dates and the offsets of the zones that it names, with notes
    on what was assumed for them (`state/host/logs/service_logs.py`).
    """

    zone: tzinfo | None = UTC
    utc_offset_s: float = 0.0
    zone_s: float = 0.0
    offset_s: float = 0.0
    is_given: bool = False
    unsteady: UnsteadyClock | None = None
    span: tuple[float, float] = (0.0, 0.0)
    logged_around_changes: np.ndarray = field(default_factory=lambda: np.empty(0), compare=False)
    order: str = ""
    order_note: str = ""
    named_zones: Mapping[str, float] = field(default_factory=dict)
    zone_note: str = ""

    @property
    def latest(self) -> float:
        """The time that no line of the bundle is expected to be later than."""
        return self.span[1] + YEARLESS_AHEAD_S

    @cached_property
    def swing_s(self) -> float:
        """By how much the offset changed within the logs."""
        return float(np.ptp(self.unsteady.offsets)) if self.unsteady else 0.0

    @cached_property
    def corrects_only_fractions(self) -> bool:
        """Whether the clock was wrong by so little that timestamps of whole seconds stay as they are."""
        if self.unsteady:
            return bool(np.abs(self.unsteady.offsets).max() < ROUNDING_S)
        return not self.is_given and CLOCK_NOISE_S <= abs(self.offset_s) < ROUNDING_S

    def get_utc_offset(self, local_time: float) -> float:
        """Return the offset of the node's zone at a local time; in a repeated hour, the nearest event decides."""
        if not isinstance(self.zone, ZoneInfo):
            return self.utc_offset_s
        return choose_utc_offset(self.zone, local_time, self.logged_around_changes)

    def measure_ambiguity(self, local_time: float) -> float:
        """Return by how many seconds a local time is in doubt, because clocks showed it twice."""
        first, last = list_utc_readings(self.zone, local_time) if isinstance(self.zone, ZoneInfo) else (0.0, 0.0)
        return abs(first - last)

    def estimate(self, local_time: float, utc_offset: float | None) -> float:
        """Return the cluster's time for a time in the node's logs, to within `swing_s`."""
        return (
            local_time
            - (self.get_utc_offset(local_time) if utc_offset is None else utc_offset)
            - self.zone_s
            - self.offset_s
        )

    def place(self, timestamp: Timestamp) -> float:
        """Return the cluster's time for a timestamp; the name of a zone means the node's own if it can."""
        offset = timestamp.utc_offset
        if offset is None and (offsets := list_utc_offsets(timestamp.zone_name)):
            chosen = self.named_zones.get(timestamp.zone_name)
            if self.zone is None:
                return self.convert(timestamp.local_time - (chosen or 0.0))
            if self.get_utc_offset(timestamp.local_time) not in offsets:
                offset = offsets[0] if chosen is None else chosen
        return self.convert(timestamp.local_time, offset)

    def convert(self, local_time: float, utc_offset: float | None = None) -> float:
        """Return the cluster's time for a time as written, with the offset from UTC that it names."""
        if self.zone is None or utc_offset is None:
            utc_offset = self.get_utc_offset(local_time)
        logged = local_time - round(utc_offset)
        if self.corrects_only_fractions and not local_time % 1:
            return logged - self.zone_s
        if self.unsteady:
            return logged - self.unsteady.compute_offset(logged) - self.zone_s
        return logged - self.zone_s - self._get_steady_offset()

    def convert_lines(self, store: Store, source: int, written: Timestamps) -> np.ndarray:
        """Return the cluster's time for lines of one of the node's logs; their order decides where times repeat."""
        lines, local_times, utc_offsets = written
        if (is_bare := np.isnan(utc_offsets)).any():
            name = self.zone.key if isinstance(self.zone, ZoneInfo) else None
            own = compute_utc_offsets(store, name, source, lines, local_times) if name else self.utc_offset_s
            utc_offsets = np.where(is_bare, own, utc_offsets)
        logged = local_times - utc_offsets
        if self.corrects_only_fractions and not (logged % 1).any():
            return np.asarray(logged - self.zone_s)
        if self.unsteady:
            return np.asarray(logged - self.unsteady.compute_offsets(store, source, lines, logged) - self.zone_s)
        return np.asarray(logged - self.zone_s - self._get_steady_offset())

    def _get_steady_offset(self) -> float:
        return self.offset_s if self.is_given or abs(self.offset_s) >= CLOCK_NOISE_S else 0.0

    def find_timestamp(self, line: str) -> Timestamp | None:
        """Return the timestamp near the start of a line of this node; its place is that without colours."""
        return find_timestamp(remove_colours(line), self.latest, self.order)

    def read_time(self, line: str) -> float | None:
        """Return the cluster's time for the timestamp near the start of a line."""
        timestamp = self.find_timestamp(line)
        return self.place(timestamp) if timestamp else None


def get_clock(store: Store, node: str | None) -> NodeClock:
    """Return the clock of a node; for a file of no node, that of the reference node."""
    clocks = _read_clocks(store)
    return clocks.get(node) or clocks[None]


def get_own_clock(store: Store, node: str | None) -> NodeClock:
    """Return the clock of a node; for lines of no node, one that leaves their times as they are, like their events."""
    return (_read_clocks(store).get(node) if node else None) or NodeClock(None)


@once
def _read_clocks(store: Store) -> dict[str | None, NodeClock]:
    logs = [row for row in store.sources if row.role == "log" and row.last_ts is not None]
    last = min(max([0.0, *(row.last_ts for row in logs)]), 2.0**33)
    span = min([last, *(row.first_ts for row in logs if row.first_ts is not None)]), last
    zones = {row.node: (row.zone, row.utc_offset or 0.0) for row in store.table("node_zone")}
    errors = {row.node: (row.zone_s or 0.0, row.offset_s or 0.0, bool(row.given)) for row in store.table("clock")}
    without_zone = {row.node for row in logs if row.first_zone is None}
    named = {row.node for row in (*store.table("node_alias"), *store.sources)} - {None}
    clocks: dict[str | None, NodeClock] = {
        node: NodeClock(
            make_zone(*zones[node]) if node in zones else None if node in without_zone else UTC,
            zones[node][1] if node in zones else 0.0,
            *errors.get(node, (0.0, 0.0, False)),
            _load_unsteady_clocks(store).get(node),
            span,
            list_times_around_changes(store),
        )
        for node in (*sorted(errors), *sorted(named), *zones)
    }
    reference = next((row.reference for row in store.table("clock")), None) or next(iter(clocks), None)
    return clocks | {None: clocks.get(reference) or NodeClock(None, span=span)}


# ----------------------------------------------------------------------
# Compute the offset of a clock that drifts or was set, for any line of its node.
#
# The offset depends on the node and the timestamp, not on the file, so a line has one time wherever it stands.  Only
# where a clock was set back and showed a time twice does the place in the file decide.


class UnsteadyClock(NamedTuple):
    """The events of a node in the order of their timestamps; a period is the time between two steps of the clock."""

    node: str
    steps: Sequence[Row]
    logged: np.ndarray
    offsets: np.ndarray
    periods: dict[int, tuple[np.ndarray, np.ndarray]]  # `logged` and `offsets` of those that have events
    period_of_event: dict[int, int]

    def compute_offset(self, logged: float) -> float:
        """Return how many seconds the clock was ahead at a timestamp; of one that it showed twice, the first time."""
        period = sum(logged > _find_step_time(step) for step in self.steps)
        return float(np.interp(logged, *self.periods.get(period, (self.logged, self.offsets))))

    def compute_offsets(self, store: Store, source: int, lines: np.ndarray, logged: np.ndarray) -> np.ndarray:
        """Return how many seconds the clock was ahead at some lines of this node in one file, given in its order."""
        periods = np.zeros(len(logged), int)
        for step in self.steps:
            periods += _is_after(step, logged)
        witnesses = store.rows(WITNESSES, source, self.node) if any(map(_went_back, self.steps)) else []
        if witnesses:  # a line belongs to the period of the events around it
            places = np.array([row.line for row in witnesses])
            known = np.array([0, *(self.period_of_event[row.event] for row in witnesses), len(self.steps)])
            above, below = known[np.searchsorted(places, lines, "right")], known[np.searchsorted(places, lines) + 1]
            periods = np.clip(periods, np.minimum(above, below), np.maximum(above, below))
        offsets = np.interp(logged, self.logged, self.offsets)
        for period, events in self.periods.items() if self.steps else ():
            offsets[periods == period] = np.interp(logged[periods == period], *events)
        return np.asarray(offsets)


@once
def _load_unsteady_clocks(store: Store) -> dict[str, UnsteadyClock]:
    """Return the clocks that have no single offset, by node."""
    clocks = {}
    for row in store.rows(EVENTS):
        steps = [step for step in store.rows(STEPS) if step.node == row.node]
        logged, offsets = np.array(row.logged), np.array(row.offsets)
        periods = np.zeros(len(logged), int)
        for step in steps:
            later = (logged - offsets) - (step.first_after - step.after_s)
            has_new_offset = abs(offsets - step.after_s) < abs(offsets - step.before_s)
            periods += np.where(abs(later) <= abs(step.after_s - step.before_s), has_new_offset, later > 0)
        by_event = dict(zip(row.ids, periods.tolist(), strict=True))
        by_period = {n: (logged[periods == n], offsets[periods == n]) for n in set(by_event.values())}
        clocks[row.node] = UnsteadyClock(row.node, steps, logged, offsets, by_period, by_event)
    return clocks


def _went_back(step: Row) -> bool:
    return bool(step.after_s < step.before_s)


def _is_after(step: Row, logged: np.ndarray) -> np.ndarray:
    """Return for each timestamp of a file whether it was written after a step."""
    jump = step.after_s - step.before_s
    if jump < 0:  # where timestamps fall back into the time that the clock showed twice
        was, now = logged[:-1], logged[1:]
        low, high = sorted((step.last_before, step.first_after))
        is_near = (low <= was) & (was <= high - jump) & (low + jump <= now) & (now <= high)
        falls = np.flatnonzero((was - now >= ROUNDING_S) & is_near)
        if len(falls):
            return np.arange(len(logged)) > int(falls[np.argmax((was - now)[falls])])
    return np.asarray(logged > _find_step_time(step))


def _find_step_time(step: Row) -> float:
    """Return the last timestamp that counts as written before a step."""
    # The first lines after a step need not be events.  With the old offset they would come after the first event.
    return float(max(step.first_after - max(step.after_s - step.before_s, MIN_STEP_S), step.last_before))
