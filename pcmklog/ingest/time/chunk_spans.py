"""Compute the time that each chunk of raw text covers on the cluster's clock, as `aligned.sql` does for sources."""

from collections.abc import Iterator

from pcmklog.database.rows import add_columns, coalesce
from pcmklog.ingest.files.excerpts import may_be_unordered
from pcmklog.ingest.time.node_clock import get_own_clock
from pcmklog.ingest.time.years import compute_local_time
from pcmklog.store import Row, Store


def list_chunk_spans(store: Store, slack: float) -> Iterator[Row]:
    """Yield the chunks of logs with their times; an unsteady clock and a repeated hour widen the `slack`."""
    logs = {row.id: row for row in store.sources if row.role == "log" and row.same_as is None}
    for chunk in store.chunks:
        if (log := logs.get(chunk.source)) is None or chunk.last_local is None:
            continue
        clock = get_own_clock(store, log.node)
        local_times = [
            None if local is None else compute_local_time(local, year, log.base_year)
            for local, year in ((chunk.first_local, chunk.first_year), (chunk.last_local, chunk.last_year))
        ]
        first, last = (
            None if shown is None else clock.estimate(shown, own)
            for shown, own in zip(local_times, (chunk.first_zone, chunk.last_zone), strict=True)
        )
        if ends := [end for end in (first, last) if end is not None]:
            if chunk.lines == log.lines and log.first_ts is not None and may_be_unordered(store):
                ends += [log.first_ts, log.last_ts]
            wide = clock.swing_s + max(clock.measure_ambiguity(one) for one in local_times if one is not None) + slack
            yield add_columns(
                chunk, above=log.first_line - 1, path=log.path, format=log.format, node=log.node,
                base_year=log.base_year, slack=wide, first_local_time=coalesce(*local_times),
                first_ts=first, last_ts=last, since=min(ends) - wide, until=max(ends) + wide,
            )  # fmt: skip
