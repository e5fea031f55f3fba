"""Compute the offset from UTC of times that name none, through changes of daylight saving time."""

from datetime import UTC, datetime, tzinfo

import numpy as np

from pcmklog.ingest.time.line_offsets import REPEATED_HOUR_CONTEXT_S, find_fall, measure_distances
from pcmklog.ingest.time.zone_rules import OffsetChange, list_changes
from pcmklog.ingest.time.zones import find_changes, find_local_span, get_rules
from pcmklog.store import Store, once

# The first and the last line of each run of lines with one offset.
RUN_ENDS = """
select line, utc_offset from zone_shift where source = ?
qualify lag(utc_offset) over (order by line) is distinct from utc_offset
  or lead(utc_offset) over (order by line) is distinct from utc_offset
order by line
"""
LOGGED_AROUND = f"""
select distinct logged from event join unnest(?::double[]) as change(ts)
  on abs(logged - change.ts) <= {REPEATED_HOUR_CONTEXT_S}
order by logged
"""  # noqa: S608 - constants


def compute_utc_offsets(store: Store, zone: str, source: int, lines: np.ndarray, local_times: np.ndarray) -> np.ndarray:
    """Return the seconds east of Greenwich for some lines of one node in one file.

    `local_times` is what its clock showed.
    """
    begin, end = np.clip([local_times.min(), local_times.max()], 0, 2.0**33)
    offsets = np.full(len(local_times), list_utc_readings(get_rules(zone), begin)[0])
    for change in find_changes(zone, *(datetime.fromtimestamp(at, UTC).year for at in (begin, end))):
        is_after = local_times >= change.local_time
        twice = np.flatnonzero(~is_after & (local_times >= change.set_to))
        if len(twice):
            is_after[twice] = _match_second_pass(store, change, source, lines[twice], local_times[twice])
        offsets[is_after] = change.after
    return offsets


def _match_second_pass(
    store: Store, change: OffsetChange, source: int, lines: np.ndarray, local_times: np.ndarray
) -> np.ndarray:
    """Return which lines of the repeated hour are after the change.

    Their order decides; else the events above and below them if these agree; else the nearest event of any log.
    """
    if (fall := find_fall(local_times)) is not None:
        return np.arange(len(lines)) >= fall
    logged = list_times_around_changes(store)
    early, late = (measure_distances(local_times - by, logged) for by in (change.before, change.after))
    is_after = late < early
    if ends := store.rows(RUN_ENDS, source):
        around = np.interp(lines, [row.line for row in ends], [row.utc_offset for row in ends])
        is_after = (around == change.after) | (is_after & (around != change.before))
    return np.asarray(is_after)


def list_utc_readings(rules: tzinfo, local_time: float) -> tuple[float, float]:
    """Return the offsets of a zone when clocks showed `local_time` for the first and for the last time."""
    shown = datetime.fromtimestamp(local_time, UTC).replace(tzinfo=rules)
    return round(local_time - shown.timestamp()), round(local_time - shown.replace(fold=1).timestamp())


def choose_utc_offset(rules: tzinfo, local_time: float, logged: np.ndarray) -> float:
    """Return the offset of a zone at a local time; of two, that which puts it nearer to one of the `logged` times."""
    first, last = list_utc_readings(rules, local_time)
    if first <= last:
        return first
    early, late = measure_distances(np.array([local_time - first, local_time - last]), logged)
    return last if late < early else first


def find_utc_offset(store: Store, zone: str, local_time: float) -> float:
    """Return the offset of a named zone for a time that a message or a status names."""
    return choose_utc_offset(get_rules(zone), local_time, list_times_around_changes(store))


@once
def list_times_around_changes(store: Store) -> np.ndarray:
    """Return when events were logged around the hours that the clocks of the nodes showed twice."""
    names, span = {row.zone for row in store.table("node_zone") if row.zone}, find_local_span(store)
    changes = [change for name in names for change in list_changes(get_rules(name), *span)] if span else []
    repeated = sorted({change.at for change in changes if change.after < change.before})
    return np.array([row.logged for row in store.rows(LOGGED_AROUND, repeated)] if repeated else [])
