"""Find the whole-second lines that the order of a startup or shutdown puts late in their second.

Views of log lines use these times, so that they show the steps in the same order as the sequence does.
"""

from typing import NamedTuple

from pcmklog.store import Query, Store, once

# If `corosync-cfgtool -H` stopped Corosync, its request is the first line of that stop.
LATE_LINES = Query(
    requires="step",
    sql="""
with placed as (
  select event, ts from step union all select stopping_event, stopping from life
), late as (
  select e.id, e.node, e.ts as second, p.ts from placed p join event e on e.id = p.event
  where e.digits = 0 and p.ts > e.ts
), with_requests as (
  select id, second, ts from late
  union all
  select r.id, l.second, l.ts from late l
  join life m on m.stopping_event = l.id and m.role = 'messaging'
  join event r on r.node = l.node and r.ts = l.second and r.kind = 'corosync.stopped_by_admin'
)
select w.source, s.path, w.line, l.second, max(l.ts) + 1e-6 as earliest
from with_requests l join witness w on w.event = l.id join source s on s.id = w.source
group by all order by w.source, w.line
""",
)


class LateLine(NamedTuple):
    """A line whose timestamp is `second` on the cluster clock, and which was not written before `earliest`."""

    source: int
    path: str
    line: int
    second: float
    earliest: float


@once
def list_late_lines(store: Store) -> list[LateLine]:
    """Return these lines of all nodes.  The lines below them in their files are no earlier."""
    return [LateLine._make(row) for row in store.rows(LATE_LINES)]


@once
def map_earliest_times(store: Store) -> dict[str, dict[int, float]]:
    """Return the earliest time of each of these lines by its path and line number."""
    times: dict[str, dict[int, float]] = {}
    for late in list_late_lines(store):
        times.setdefault(late.path, {})[late.line] = late.earliest
    return times
