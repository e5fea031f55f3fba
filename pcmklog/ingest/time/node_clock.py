"""Convert the times that a node wrote in any file to the cluster's clock."""

from collections.abc import Mapping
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
from pcmklog.ingest.time.unsteady_offsets import UnsteadyClock, load_unsteady_clocks
from pcmklog.parsers.timestamps.finder import Timestamp, find_timestamp, remove_colours
from pcmklog.parsers.timestamps.zone_names import list_utc_offsets
from pcmklog.store import Store, once

YEARLESS_AHEAD_S = 31 * DAY_S  # by which another log may go on after the cluster's logs end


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
    on what was assumed for them (`state/host/logs/readings.py`).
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
            load_unsteady_clocks(store).get(node),
            span,
            list_times_around_changes(store),
        )
        for node in (*sorted(errors), *sorted(named), *zones)
    }
    reference = next((row.reference for row in store.table("clock")), None) or next(iter(clocks), None)
    return clocks | {None: clocks.get(reference) or NodeClock(None, span=span)}
