"""From when to when the chunks of raw text go on the cluster clock, as `aligned.sql` has it for whole sources."""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.database.rows import coalesce, extended
from pcmklog.dating.years import face
from pcmklog.store import Query, Row, Store

UNSTEADY = Query(
    requires="event_shift",
    sql="""
select node, max(offset_s) - min(offset_s) as spread from event_shift x join event e on e.id = x.event group by node
""",
)
SEASONS = Query(
    requires="zone_shift",
    sql="""
select x.source, max(abs(x.utc_offset - coalesce(z.utc_offset, 0))) as spread
from zone_shift x join source s on s.id = x.source left join node_zone z on z.node = s.node group by x.source
""",
)


def spans(store: Store, slack: float) -> Iterator[Row]:
    """The chunks of logs with their clocks; one that was set or drifts, and a zone with seasons, widen the `slack`."""
    logs = {row.id: row for row in store.table("source") if row.role == "log" and row.same_as is None}
    zones = {row.node: row.utc_offset for row in store.table("node_zone")}
    clocks = {row.node: (row.zone_s, row.offset_s, row.given) for row in store.table("clock")}
    unsteady, seasons = dict(store.rows(UNSTEADY)), dict(store.rows(SEASONS))
    for chunk in store.table("chunk"):
        if (log := logs.get(chunk.source)) is None or chunk.last_local is None:
            continue
        east = zones.get(log.node) or 0.0
        zone_s, offset_s, given = clocks.get(log.node, (0.0, 0.0, False))
        first, last = (
            None
            if local is None or (shown := face(local, year, log.base_year)) is None
            else shown - coalesce(zone, east) - zone_s - offset_s
            for local, year, zone in (
                (chunk.first_local, chunk.first_year, chunk.first_zone),
                (chunk.last_local, chunk.last_year, chunk.last_zone),
            )
        )
        wide = unsteady.get(log.node, 0.0) + seasons.get(log.id, 0.0) + slack
        if ends := [end for end in (first, last) if end is not None]:
            yield extended(
                chunk, above=log.first_line - 1, path=log.path, format=log.format, node=log.node,
                base_year=log.base_year, utc_offset=east, zone_s=zone_s, offset_s=offset_s, given=given,
                unsteady=log.node in unsteady, seasons=log.id in seasons, slack=wide, first_ts=first, last_ts=last,
                since=min(ends) - wide, until=max(ends) + wide,
            )  # fmt: skip
