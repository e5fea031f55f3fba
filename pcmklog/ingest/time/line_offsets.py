"""Give each line its offset from UTC, where the logs of a named zone reach over a change of daylight saving time.

In the hour that a clock shows twice, a log has turned to the second pass where its timestamps fall back.  A log that
was quiet at the change, or was begun after it, has no such fall: its lines go where they are nearest to the lines of
other logs whose time is certain.
"""

from collections.abc import Sequence

import numpy as np

from pcmklog.database.rows import group_rows
from pcmklog.ingest.time.zone_rules import MIN_WINTER_FALL_S, OffsetChange
from pcmklog.store import Store

# Before and after a change, in which other lines help to place those of the repeated hour.
REPEATED_HOUR_CONTEXT_S = 7200.0
SILENCE_COST = 4.0  # of an hour without a line in the middle of a log; as much as one line a minute from all others
# The events of nodes, and the first and last timestamp of their files, as if these stood above and below all lines.
STAMPED = """
select l.source, l.line, l.node, l.zone,
  case when l.year < 1000 then epoch(make_timestamp((l.local * 1000000)::bigint)
    + to_years((s.base_year + l.year - 2000)::integer)) else l.local end as local_time
from (
  select r.source, r.line, coalesce(a.node, s.node) as node, r.year, r.local, r.zone
  from raw_event r join source s on s.id = r.source left join node_alias a on a.host = r.host
  union all select id, 0, node, first_year, first_local, first_zone from source
  union all select id, lines + 1, node, last_year, last_local, last_zone from source
) l join source s on s.id = l.source
where l.node is not null and l.local is not null and (l.year >= 1000 or s.base_year is not null)
"""
LINES = f"""
create temp table zoned as
select source, line, node, local_time, ?::double as utc_offset from ({STAMPED})
where zone is null and node in (select unnest(?::varchar[]))
"""  # noqa: S608 - constants
CHANGED = "update zoned set utc_offset = ? where local_time >= ?"
REPEATED = "select source, node, line, local_time from zoned where local_time >= ? and local_time < ? order by all"
CERTAIN = f"""
select distinct ts from (
  select local_time - zone as ts from ({STAMPED}) where zone is not null
  union all select epoch from epoch_line
  union all select local_time - utc_offset from zoned where local_time < $1 or local_time >= $2
) where abs(ts - $3) <= {REPEATED_HOUR_CONTEXT_S}
"""  # noqa: S608 - constants
TURNED = """
update zoned set utc_offset = $1
from (select unnest($2::integer[]) as source, unnest($3::varchar[]) as node, unnest($4::bigint[]) as line) t
where t.source = zoned.source and t.node = zoned.node and zoned.line >= t.line and local_time >= $5 and local_time < $6
"""
LAST = "select arg_max(utc_offset, local_time - utc_offset) as by, count(distinct utc_offset) as n from zoned"
SHIFTS = "insert into zone_shift select source, line, any_value(utc_offset) from zoned group by all"
ENDS = """
insert into zone_end
select z.source, arg_min(utc_offset, line), arg_max(utc_offset, line)
from zoned z join source s on s.id = z.source and s.node = z.node group by z.source
"""


def save_line_offsets(store: Store, nodes: Sequence[str], changes: Sequence[OffsetChange]) -> float | None:
    """Fill `zone_shift` for the nodes of one zone, unless one offset is plain; return the last, None without lines."""
    if not changes:
        return None
    store.execute(LINES, changes[0].before, [*nodes])
    has_repeated = False
    for change in changes:
        store.execute(CHANGED, change.after, change.local_time)
        has_repeated |= change.after < change.before and _place_repeated_hour(store, change)
    last = store.rows(LAST)[0]
    if last.n > 1 or has_repeated:
        store.execute(SHIFTS)
        store.execute(ENDS)
    store.execute("drop table zoned")
    return None if last.by is None else float(last.by)


def _place_repeated_hour(store: Store, change: OffsetChange) -> bool:
    """Give the lines of the second pass their offset; return whether the hour has any lines."""
    hour = change.set_to, change.local_time
    logs = group_rows(store.rows(REPEATED, *hour), "source", "node")
    if not logs:
        return False
    times = {log: np.array([row.local_time for row in rows]) for log, rows in logs.items()}
    turns = {log: turn for log, own in times.items() if (turn := find_fall(own)) is not None}
    certain = [np.array([row.ts for row in store.rows(CERTAIN, *hour, change.at)])]
    for log, turn in turns.items():
        certain += times[log][:turn] - change.before, times[log][turn:] - change.after
    known = np.sort(np.concatenate(certain))
    turns |= {log: choose_turn(own, change, known) for log, own in times.items() if log not in turns}
    if firsts := [(*log, logs[log][turn].line) for log, turn in turns.items() if turn < len(logs[log])]:
        store.execute(TURNED, change.after, *map(list, zip(*firsts, strict=True)), *hour)
    return True


def find_fall(local_times: np.ndarray) -> int | None:
    """Return the index of the first time that lies far before the one above it."""
    falls = np.flatnonzero(np.diff(local_times) < -MIN_WINTER_FALL_S)
    return int(falls[0]) + 1 if len(falls) else None


def choose_turn(local_times: np.ndarray, change: OffsetChange, known: np.ndarray) -> int:
    """Return how many of a log's times in the repeated hour are before the change; all, if nothing tells."""
    first, second = (np.log1p(measure_distances(local_times - by, known)) for by in (change.before, change.after))
    costs = np.concatenate(([0.0], np.cumsum(first - second)))
    costs[1:-1] += SILENCE_COST
    return len(local_times) - int(np.argmin(costs[::-1]))


def measure_distances(times: np.ndarray, known: np.ndarray) -> np.ndarray:
    """Return how far each time is from the nearest of some sorted ones; 0 if there are none."""
    if not len(known):
        return np.zeros(len(times))
    places = np.searchsorted(known, times)
    below, above = known[np.maximum(places - 1, 0)], known[np.minimum(places, len(known) - 1)]
    return np.asarray(np.minimum(abs(times - below), abs(times - above)))
