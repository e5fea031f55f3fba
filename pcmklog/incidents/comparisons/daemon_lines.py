"""Choose the lines of Corosync and Pacemaker that may be new, from an index of their shapes that all incidents share.

The shape of such a line is its template and its words without numbers.  Pacemaker's details (level info) and the
daemons' records of their own reactions do not count.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterator
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.times import keep_dated_events
from pcmklog.common.windows import DAY_S
from pcmklog.database.once import once_per_bundle
from pcmklog.incidents.comparisons.busy_times import find_occasion
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.objects import load_lead_pattern
from pcmklog.incidents.comparisons.rarity import Histories, Rarity, list_troubled_days
from pcmklog.incidents.failures.line_ties import unwrap
from pcmklog.incidents.failures.tied_lines import reports_trouble
from pcmklog.ingest.shapes.records import DETAIL
from pcmklog.model import Line
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.shapes import ShapeHistory
from pcmklog.store import Query, Store

MAX_REPEATS = 20  # lines of a shape around the moments of harm
SHAPES = Query(
    requires="event",
    sql=r"""
select ts, node, source, line, daemon, pid, level, text, shape, times, ids from event join (
  select hash(template, level, regexp_replace(text, '\d+', '', 'g')) as shape,
    min(id) as id, list(ts) as times, list(id) as ids
  from event
  where ts is not null and level not in ('debug', 'trace') and role <> '' and (level <> 'info' or role = 'messaging')
    and daemon in (select name from daemon where family in ('pacemaker', 'corosync'))
  group by node, daemon, shape
) using (id) order by id
""",
)


class DaemonShape(NamedTuple):
    """The events of one shape on a node in order of time, and the `days` since 1970 on which they came.

    Its first line `is_telling` long before a harm too if it reports trouble, or is new at a startup.
    """

    first: LogLine
    key: int
    times: tuple[float, ...]
    ids: tuple[int, ...]
    days: tuple[int, ...]
    is_telling: bool


def list_daemon_lines(store: Store, focus: Focus) -> Iterator[tuple[LogLine, Rarity]]:
    """Yield of each shape that is no routine its first line, and those around the moments of harm."""
    known = [shape for shape in _index_shapes(store) if shape.times[0] <= focus.until]
    shapes = [shape for shape in known if shape.is_telling or _list_near_events(shape, focus)]
    keys, troubled_days = {shape.key for shape in shapes}, {*list_troubled_days(focus)}
    alike = (_make_history(shape, focus, troubled_days) for shape in known if shape.key in keys)
    histories = Histories(store, focus, alike)
    near: dict[int, tuple[LogLine, Rarity]] = {}
    for shape in shapes:
        first = shape.first
        if not (rarity := histories.rate(first.node, first.program, shape.key)).value:
            continue
        if shape.is_telling and first.ts < focus.since:
            yield unwrap(first), rarity
        if unwrap(first) is first:  # what an agent printed at that time is read with the other lines
            near |= dict.fromkeys(_list_near_events(shape, focus), (first, rarity))
    for event in sorted(keep_dated_events(store.known(near).values()), key=attrgetter("id")):
        first, rarity = near[event.id]
        place, message = Line(event.source, event.line), event.text.partition(DETAIL)[0]
        yield LogLine(event.ts, first.node, "", place, first.program, event.pid, first.level, message), rarity


def _list_near_events(shape: DaemonShape, focus: Focus) -> tuple[int, ...]:
    start, end = bisect_left(shape.times, focus.since), bisect_right(shape.times, focus.last_symptom)
    return shape.ids[start : min(end, start + MAX_REPEATS)]


def _make_history(shape: DaemonShape, focus: Focus, troubled_days: Collection[int]) -> ShapeHistory:
    first, times = shape.first, shape.times
    lines, earlier = bisect_right(times, focus.until), bisect_left(times, focus.since)
    last = times[lines - 1]
    quiet_days = sum(day * DAY_S <= last and day not in troubled_days for day in shape.days)
    counts, places = (lines, earlier, quiet_days, lines), (first.proof, first.proof)
    return ShapeHistory(first.node, first.program, shape.key, first.level, *counts, times[0], last, *places)


@once_per_bundle
def _index_shapes(store: Store) -> list[DaemonShape]:
    shapes = []
    for row in store.rows(SHAPES):
        message = row.text.partition(DETAIL)[0]
        first = LogLine(row.ts, row.node, "", Line(row.source, row.line), row.daemon, row.pid, row.level, message)
        if not load_lead_pattern("bookkeeping").search(message) or unwrap(first) is not first:
            times, ids = zip(*sorted(zip(row.times, row.ids, strict=True)), strict=True)
            days = tuple({int(ts // DAY_S) for ts in times})
            shapes.append(DaemonShape(first, row.shape, times, ids, days, _is_telling(store, first)))
    return shapes


def _is_telling(store: Store, line: LogLine) -> bool:
    is_trouble = line.level == "warning" or reports_trouble(line)
    return is_trouble or find_occasion(store, line.node, line.ts) == "later startup"
