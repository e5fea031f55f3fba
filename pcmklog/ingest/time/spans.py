"""From when to when the chunks of raw text go on the cluster clock, as `aligned.sql` has it for whole sources."""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.database.rows import coalesce, extended
from pcmklog.ingest.time.seasons import get_utc_offset
from pcmklog.ingest.time.years import face
from pcmklog.store import Query, Row, Store

UNSTEADY = Query(
    requires="event_shift",
    sql="""
select node, max(offset_s) - min(offset_s) as spread from event_shift x join event e on e.id = x.event group by node
""",
)


def spans(store: Store, slack: float) -> Iterator[Row]:
    """The chunks of logs with their clocks; one that was set or drifts, and a zone with seasons, widen the `slack`."""
    logs = {row.id: row for row in store.table("source") if row.role == "log" and row.same_as is None}
    zones = {row.node: (row.zone, row.utc_offset or 0.0) for row in store.table("node_zone")}
    clocks = {row.node: (row.zone_s, row.offset_s, row.given) for row in store.table("clock")}
    unsteady = dict(store.rows(UNSTEADY))
    for chunk in store.table("chunk"):
        if (log := logs.get(chunk.source)) is None or chunk.last_local is None:
            continue
        zone, east = zones.get(log.node, (None, 0.0))
        zone_s, offset_s, given = clocks.get(log.node, (0.0, 0.0, False))
        faces = [
            None if local is None else face(local, year, log.base_year)
            for local, year in ((chunk.first_local, chunk.first_year), (chunk.last_local, chunk.last_year))
        ]
        first, last = (
            None
            if shown is None
            else shown - coalesce(own, get_utc_offset(zone, shown) if zone else east) - zone_s - offset_s
            for shown, own in zip(faces, (chunk.first_zone, chunk.last_zone), strict=True)
        )
        wide = unsteady.get(log.node, 0.0) + _measure_repetition(zone, faces) + slack
        if ends := [end for end in (first, last) if end is not None]:
            yield extended(
                chunk, above=log.first_line - 1, path=log.path, format=log.format, node=log.node,
                base_year=log.base_year, zone=zone, utc_offset=east, zone_s=zone_s, offset_s=offset_s, given=given,
                unsteady=log.node in unsteady, slack=wide, first_face=coalesce(*faces), first_ts=first, last_ts=last,
                since=min(ends) - wide, until=max(ends) + wide,
            )  # fmt: skip


def _measure_repetition(zone: str | None, faces: list[float | None]) -> float:
    """Return by how many seconds the ends of a chunk are in doubt, because the clocks showed them twice."""
    if not zone:
        return 0.0
    known = (shown for shown in faces if shown is not None)
    return max((abs(get_utc_offset(zone, at) - get_utc_offset(zone, at, is_later=True)) for at in known), default=0.0)
