"""Tell the lines that a node logs day after day without harm."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from math import inf

from pcmklog.ingest.files.excerpts import is_excerpt
from pcmklog.parsers.timestamps.finder import DAY_S
from pcmklog.state.host.logs.records import LogLine
from pcmklog.store import Store, once

MIN_DAYS = 3


def find_routine(store: Store, lines: Sequence[LogLine], before: float, troubled: Iterable[float]) -> set[LogLine]:
    """Return the lines whose shape their node logged on several earlier days, none of them near a `troubled` time."""
    if not lines or before - _find_begin(store) < MIN_DAYS * DAY_S or is_excerpt(store):
        return set()
    bad_days = {int(at // DAY_S) for at in (*troubled, before)}
    bad_days |= {day - 1 for day in bad_days}  # a row has the day of its first line, and may reach into the next
    quiet_days = {*range(int(_find_begin(store) // DAY_S), int(before // DAY_S))} - bad_days
    if len(quiet_days) < MIN_DAYS:
        return set()
    from pcmklog.state.host.logs.shapes import read_histories  # noqa: PLC0415 - only for the logs of days

    histories = zip(lines, read_histories(store, lines, before), strict=True)
    return {line for line, history in histories if len(history.days & quiet_days) >= MIN_DAYS}


@once
def _find_begin(store: Store) -> float:
    return min((row.first_ts for row in store.table("source") if row.first_ts is not None), default=inf)
