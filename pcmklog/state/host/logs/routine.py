"""Tell the lines that a node logs day after day without harm."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from pcmklog.parsers.timestamps.finder import DAY_S
from pcmklog.state.host.logs.records import LogLine
from pcmklog.store import Store

MIN_DAYS = 3


def find_routine(
    store: Store, lines: Sequence[LogLine], before: float, troubled: Iterable[tuple[float, float]]
) -> set[LogLine]:
    """Return the lines whose shape their node logged on several earlier days, none of them near a `troubled` time."""
    begins = (row.first_ts for row in store.table("source") if row.first_ts is not None)
    if not lines or before - min(begins, default=before) < MIN_DAYS * DAY_S:
        return set()
    from pcmklog.state.host.logs.shapes import read_histories  # noqa: PLC0415 - only for the logs of days

    # A row has the day of its first line, so the day before the trouble does not count either.
    spans = (*troubled, (before, before))
    bad_days = {
        day for since, until in spans for day in range(int(since // DAY_S) - 1, int(min(until, before) // DAY_S) + 1)
    }
    histories = zip(lines, read_histories(store, lines, before), strict=True)
    return {line for line, history in histories if len(history.days - bad_days) >= MIN_DAYS}
