"""From when to when the chunks of raw text go on the cluster clock, as `aligned.sql` has it for whole sources."""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.database.rows import coalesce, extended
from pcmklog.ingest.time.node_clock import get_own_clock
from pcmklog.ingest.time.years import face
from pcmklog.store import Row, Store


def spans(store: Store, slack: float) -> Iterator[Row]:
    """Yield the chunks of logs with their times; an unsteady clock and a repeated hour widen the `slack`."""
    logs = {row.id: row for row in store.table("source") if row.role == "log" and row.same_as is None}
    for chunk in store.table("chunk"):
        if (log := logs.get(chunk.source)) is None or chunk.last_local is None:
            continue
        clock = get_own_clock(store, log.node)
        faces = [
            None if local is None else face(local, year, log.base_year)
            for local, year in ((chunk.first_local, chunk.first_year), (chunk.last_local, chunk.last_year))
        ]
        first, last = (
            None if shown is None else clock.estimate(shown, own)
            for shown, own in zip(faces, (chunk.first_zone, chunk.last_zone), strict=True)
        )
        wide = clock.swing_s + max(clock.measure_ambiguity(shown) for shown in faces if shown is not None) + slack
        if ends := [end for end in (first, last) if end is not None]:
            yield extended(
                chunk, above=log.first_line - 1, path=log.path, format=log.format, node=log.node,
                base_year=log.base_year, slack=wide, first_face=coalesce(*faces), first_ts=first, last_ts=last,
                since=min(ends) - wide, until=max(ends) + wide,
            )  # fmt: skip
