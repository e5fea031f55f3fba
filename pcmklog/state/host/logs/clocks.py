"""Convert the times that a node wrote in any file to the cluster's clock."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime, tzinfo

from pcmklog.ingest.time.local_time import zone_of
from pcmklog.ingest.time.raw_lines import LEAST_PRECISE, LEAST_WHOLE
from pcmklog.parsers.timestamps.zone_names import list_utc_offsets
from pcmklog.state.host.logs.timestamps import DAY_S, Timestamp, find_timestamp, remove_colours
from pcmklog.store import Query, Store, once

SHIFTS = Query(
    requires="event_shift",
    sql="""
select e.node, min(e.ts + x.offset_s) as since, avg(x.offset_s) as offset_s
from event_shift x join event e on e.id = x.event where e.ts is not null
group by e.node, round(x.offset_s, 1) order by since
""",
)
YEARLESS_AHEAD_S = 31 * DAY_S  # by which another log may go on after the cluster's logs end


@dataclass(frozen=True)
class NodeClock:
    """The zone and the error of a node's clock.

    `zone` is None if the node's logs tell none.  The cluster's clock then follows the times as they are written, and
    so do those of other files, whatever zone they name.  `shifts` are the offsets of an unsteady clock, each with the
    time from which it holds.  `span` is the time of the cluster's logs.

    The clock of one log may also have the `order` of its dates and the offsets of the zones that it names, with notes
    on what was assumed for them (`readings.py`).
    """

    zone: tzinfo | None = UTC
    zone_s: float = 0.0
    offset_s: float = 0.0
    is_given: bool = False
    shifts: Sequence[tuple[float, float]] = ()
    span: tuple[float, float] = (0.0, 0.0)
    order: str = ""
    order_note: str = ""
    named_zones: Mapping[str, float] = field(default_factory=dict)
    zone_note: str = ""

    @property
    def latest(self) -> float:
        """The time that no line of the bundle is expected to be later than."""
        return self.span[1] + YEARLESS_AHEAD_S

    def get_utc_offset(self, face: float) -> float:
        """Return the offset of the node's zone when its clock showed a time; 0 if the zone is not known."""
        return round(face - datetime.fromtimestamp(face, UTC).replace(tzinfo=self.zone or UTC).timestamp())

    def place(self, stamp: Timestamp) -> float:
        """Return the cluster's time for a timestamp; the name of a zone means the node's own if it can."""
        offset = stamp.utc_offset
        if offset is None and (offsets := list_utc_offsets(stamp.zone_name)):
            chosen = self.named_zones.get(stamp.zone_name)
            if self.zone is None:
                return self.convert(stamp.face - (chosen or 0.0))
            if self.get_utc_offset(stamp.face) not in offsets:
                offset = offsets[0] if chosen is None else chosen
        return self.convert(stamp.face, offset)

    def convert(self, face: float, utc_offset: float | None = None) -> float:
        """Return the cluster's time for a time as written, with the offset from UTC that it names."""
        if self.zone is None or utc_offset is None:
            utc_offset = self.get_utc_offset(face)
        logged = face - round(utc_offset) - self.zone_s
        if self.shifts:
            return logged - self.shifts[max(bisect_right(self.shifts, (logged,)) - 1, 0)][1]
        least = LEAST_PRECISE if face % 1 else LEAST_WHOLE  # as for the lines of the cluster
        return logged - (self.offset_s if self.is_given or abs(self.offset_s) >= least else 0.0)

    def find_timestamp(self, line: str) -> Timestamp | None:
        """Return the timestamp near the start of a line of this node; its place is that without colours."""
        return find_timestamp(remove_colours(line), self.latest, self.order)

    def read_time(self, line: str) -> float | None:
        """Return the cluster's time for the timestamp near the start of a line."""
        stamp = self.find_timestamp(line)
        return self.place(stamp) if stamp else None


def get_clock(store: Store, node: str | None) -> NodeClock:
    """Return the clock of a node; for a file of no node, that of the reference node."""
    clocks = _read_clocks(store)
    return clocks.get(node) or clocks[None]


@once
def _read_clocks(store: Store) -> dict[str | None, NodeClock]:
    logs = [row for row in store.table("source") if row.role == "log" and row.last_ts is not None]
    last = min(max([0.0, *(row.last_ts for row in logs)]), 2.0**33)
    span = min([last, *(row.first_ts for row in logs if row.first_ts is not None)]), last
    zones = {row.node: zone_of(row.zone, row.utc_offset or 0.0) for row in store.table("node_zone")}
    errors = {row.node: (row.zone_s or 0.0, row.offset_s or 0.0, bool(row.given)) for row in store.table("clock")}
    without_zone = {row.node for row in logs if row.first_zone is None}
    shifts = store.rows(SHIFTS)
    clocks: dict[str | None, NodeClock] = {
        node: NodeClock(
            zones.get(node, None if node in without_zone else UTC),
            *errors.get(node, (0.0, 0.0, False)),
            [(row.since, row.offset_s) for row in shifts if row.node == node],
            span,
        )
        for node in (row.name for row in store.table("node"))
    }
    reference = next((row.reference for row in store.table("clock")), None) or next(iter(clocks), None)
    return clocks | {None: clocks.get(reference) or NodeClock(None, span=span)}
