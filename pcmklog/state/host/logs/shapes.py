"""Answer how usual the lines of the host and the applications are, from the table `shape_count`."""

from collections.abc import Hashable, Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

from pcmklog.ingest.shapes.variables import identify_shape
from pcmklog.model import Line
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.shape_table import make_shape_table
from pcmklog.store import Row, Store

SUMMARY = """
select node, program, shape, max(level) as level, sum(count_earlier(lines, first_ts, last_ts, $2))::bigint as lines,
  sum(count_earlier(lines, first_ts, last_ts, $1))::bigint as earlier,
  count(distinct floor(first_ts / 86400))
    filter (first_ts < $2 and not list_contains($3::integer[], floor(first_ts / 86400)::integer)) as quiet_days,
  sum(lines)::bigint as total, min(first_ts) as first_ts, max(last_ts) as last_ts,
  min((first_ts, source, line)) as first_place, max((first_ts, source, line)) as last_place
from shape_count where shape <> 0 and (len($4::bigint[]) = 0 or shape in (from unnest($4::bigint[])))
group by all order by first_place, node, program, shape
"""
# The hash is not shown: a weak password could be found by trying.
NUMBERED = """
select c.first_ts, c.last_ts, c.node, c.program, c.level,
  case when c.shape <> 0 then dense_rank() over (order by c.origin) end as shape, c.lines,
  sum(c.lines) over (partition by c.node, c.program, c.shape order by c.first_ts, c.source, c.line)
    - c.lines as earlier,
  s.path, s.first_line - 1 as above, c.source, c.line
from (select *, min((first_ts, source, line)) over (partition by program, shape) as origin from shape_count) c
join source s on s.id = c.source
order by c.source, c.line
"""


class ShapeHistory(NamedTuple):
    """How often a program logged a shape on a node, seen from a time range.

    Of the `total` lines, `lines` came before the end of the range, and `earlier` before its begin.  `quiet_days` are
    the days until its end that have such a line and no trouble.  `late_line` is the last that has its own place.
    """

    node: str | None
    program: str
    shape: Hashable
    level: str
    lines: int
    earlier: int
    quiet_days: int
    total: int
    first_ts: float
    last_ts: float
    first_line: Line
    late_line: Line

    @property
    def interval(self) -> float:
        """The average seconds between two lines."""
        return (self.last_ts - self.first_ts) / (self.total - 1) if self.total > 1 else inf


def read_histories(
    store: Store, lines: Sequence[LogLine], before: float, troubled_days: Iterable[int] = ()
) -> dict[LogLine, ShapeHistory]:
    """Return the history of each line up to a time.  The cluster's lines, and continued records, have none."""
    keys = {line: (line.node, line.program, identify_shape(line.message)) for line in lines}
    shapes = {shape for _, _, shape in keys.values()}
    found = {one[:3]: one for one in summarize_shapes(store, before, before, troubled_days, shapes)}
    return {line: found[key] for line, key in keys.items() if key in found}


def summarize_shapes(
    store: Store, since: float, until: float, troubled_days: Iterable[int] = (), only: Iterable[int] = ()
) -> list[ShapeHistory]:
    """Return the history of each shape on each node, in the order of their first lines; days count from 1970."""
    make_shape_table(store)
    rows = store.rows(SUMMARY, since, until, [*troubled_days], [*only])
    return [ShapeHistory._make((*row[:-2], Line(*row.first_place[1:]), Line(*row.last_place[1:]))) for row in rows]


def list_shape_rows(store: Store) -> Iterator[tuple[Row, str]]:
    """Yield the rows of the view `log_shapes` in the order of the text, each with the text of its line."""
    make_shape_table(store)
    for row in store.rows(NUMBERED):
        yield row, store.raw_lines(row.source, row.line, row.line)[0]
