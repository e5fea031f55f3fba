"""Convert the cluster's time back to what the clock of a node showed, with its offset and its zone."""

from collections.abc import Sequence
from datetime import UTC, datetime, timedelta, timezone, tzinfo
from zoneinfo import ZoneInfo

from pcmklog.common.windows import DAY_S
from pcmklog.database.rows import make_row
from pcmklog.store import Row, Store

# How far the clock was ahead at the event that is nearest to each time; of two equally near that before it.
NEAREST = """
with asked as (select unnest(?::bigint[]) as n, unnest(?::varchar[]) as node, unnest(?::double[]) as ts),
needed as (select node, max(ts) as since from event where ts <= (select min(ts) from asked) group by node),
shown as (
  select node, ts, arg_min(logged - ts, id) as ahead from event left join needed using (node)
  where ts >= coalesce(since, ts) group by node, ts
)
select a.n, case when abs(s.ts - a.ts) < abs(a.ts - b.ts) or b.ts is null then s.ahead else b.ahead end as ahead
from asked a asof left join shown b on b.node = a.node and b.ts <= a.ts
asof left join shown s on s.node = a.node and s.ts >= a.ts
where b.ts is not null or s.ts is not null
"""


class LocalTimes:
    """The local times of the nodes whose zone is known."""

    def __init__(self, store: Store) -> None:
        self.store = store
        zones = {row.node: (row.zone, row.utc_offset or 0.0) for row in store.table("node_zone")}
        apart = {row.node: row.zone_s for row in store.table("clock") if row.zone_s}
        self.nodes: dict[str | None, Row] = {}
        for node in (row.name for row in store.table("node") if row.name in zones or row.name in apart):
            (zone, east), zone_s = zones.get(node, (None, 0.0)), apart.get(node, 0.0)
            if abs(east + zone_s) >= DAY_S:  # no zone has this offset, so the clock was wrong
                zone_s = 0.0
            self.nodes[node] = make_row(node=node, zone=None if zone_s else zone, zone_s=zone_s, east=east + zone_s)

    def format_times(self, times: Sequence[tuple[str | None, float | None]]) -> list[str | None]:
        """Return what the nodes would have written, as ISO 8601 with the offset from UTC; None if not known.

        A time is a node and seconds since 1970 UTC on the cluster's clock.
        """
        known = [(n, node, ts) for n, (node, ts) in enumerate(times) if node in self.nodes and ts is not None]
        rows = self.store.rows(NEAREST, *map(list, zip(*known, strict=True))) if known else ()
        ahead = {row.n: row.ahead for row in rows}
        if not self.store.has("event"):  # without logs no clock was corrected
            ahead = {n: 0.0 for n, _, _ in known}
        shown: list[str | None] = [None] * len(times)
        for n, node, ts in known:
            if n in ahead:
                row = self.nodes[node]
                local_time = datetime.fromtimestamp(round(ts + ahead[n] - row.zone_s, 3), UTC)
                shown[n] = local_time.astimezone(make_zone(row.zone, row.east)).isoformat(timespec="milliseconds")
        return shown


def make_zone(name: str | None, east: float) -> tzinfo:
    """Return the zone of a name; without one that this machine knows, that of an offset from UTC."""
    try:
        return ZoneInfo(name) if name else timezone(timedelta(seconds=round(east)))
    except ValueError, OSError, KeyError:
        return timezone(timedelta(seconds=round(east)))
