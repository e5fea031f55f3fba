"""Compute the offset from UTC of raw lines whose timestamps name none, through changes of daylight saving time."""

from __future__ import annotations

from datetime import UTC, datetime

import numpy as np

from pcmklog.ingest.time.zones import find_changes, get_rules
from pcmklog.store import Store

MIN_FALL_S = 1200.0  # by which timestamps go back where the clock was set back for the winter
LAST_EVENT_OFFSET = "select arg_max(utc_offset, line) as utc_offset from zone_shift where source = ? and line <= ?"


def compute_utc_offsets(store: Store, zone: str, source: int, lines: np.ndarray, local_times: np.ndarray) -> np.ndarray:
    """Return the seconds east of Greenwich for some lines of one node in one file.

    `local_times` is what its clock showed.
    """
    begin, end = np.clip([local_times.min(), local_times.max()], 0, 2.0**33)
    offsets = np.full(len(local_times), get_utc_offset(zone, begin))
    for change in find_changes(zone, *(datetime.fromtimestamp(at, UTC).year for at in (begin, end))):
        is_after = local_times >= change.local_time
        is_twice = ~is_after & (local_times >= change.local_time - (change.before - change.after))
        if is_twice.any():  # the order of the lines decides; without a fall among them, the last event above does
            falls = np.flatnonzero((local_times[:-1] - local_times[1:] > MIN_FALL_S) & is_twice[1:])
            if len(falls):
                is_after |= is_twice & (np.arange(len(local_times)) > falls[0])
            elif (above := store.one(LAST_EVENT_OFFSET, source, int(lines[is_twice][0]))) is not None:
                is_after |= is_twice & (above.utc_offset == change.after)
        offsets[is_after] = change.after
    return offsets


def get_utc_offset(zone: str, local_time: float, *, is_later: bool = False) -> float:
    """Return the offset of a named zone when clocks showed `local_time`.

    `is_later` chooses where they showed it twice.
    """
    shown = datetime.fromtimestamp(local_time, UTC).replace(tzinfo=get_rules(zone), fold=int(is_later))
    return round(local_time - shown.timestamp())
