"""Answer how usual the lines of the host and the applications are, from the table `shape_count`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from pcmklog.ingest.shapes.counter import RARE_LINES
from pcmklog.ingest.shapes.variables import identify_shape
from pcmklog.model import Line
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.shape_table import make_shape_table
from pcmklog.store import Row, Store

HISTORY = """
select node, program, shape, sum(count_earlier(lines, first_ts, last_ts, $1)) as lines,
  list(distinct floor(first_ts / 86400)::integer) as days
from shape_count where first_ts < $1 and shape in (from unnest($2::bigint[])) group by all
"""
RARE = """
with counted as (
  select *, sum(count_earlier(lines, first_ts, last_ts, $1)) over (partition by node, program, shape) as earlier,
    sum(count_earlier(lines, first_ts, last_ts, $1)) over (partition by program, shape) as everywhere
  from shape_count where first_ts <= $2 and shape <> 0
)
select first_ts, node, program, level, source, line, earlier, everywhere - earlier as on_peers
from counted where first_ts >= $1 and earlier <= $3 and coalesce(node = $4, true)
qualify row_number() over (partition by node, program, shape order by first_ts, source, line) = 1
order by first_ts, source, line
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


class History(NamedTuple):
    """How many lines of a shape a node logged, and on which days since 1970."""

    lines: int = 0
    days: frozenset[int] = frozenset()


class RareLine(NamedTuple):
    """The first line of a shape in a time range, and how often its node and the others logged it before the range."""

    ts: float
    node: str | None
    program: str
    level: str
    proof: Line
    earlier: int
    on_peers: int


def read_histories(store: Store, lines: Sequence[LogLine], before: float) -> list[History]:
    """Return for each line how often its program logged that shape on its node before a time.

    "Never" is exact.  The lines of Corosync and Pacemaker, and those that continue a record, have no history.
    """
    make_shape_table(store)
    shapes = [identify_shape(line.message) for line in lines]
    found = {row[:3]: History(row.lines, frozenset(row.days)) for row in store.rows(HISTORY, before, [*{*shapes}])}
    return [found.get((line.node, line.program, shape), History()) for line, shape in zip(lines, shapes, strict=True)]


def find_rare_lines(
    store: Store, node: str | None, since: float, until: float, most: int = RARE_LINES
) -> list[RareLine]:
    """Return the lines of a node, or of all, whose shape it logged at `most` times before a time range.

    A shape that began shortly before the range and goes on in it may be missing: only its first line has a place.
    """
    make_shape_table(store)
    return [
        RareLine(row.first_ts, row.node, row.program, row.level, Line(row.source, row.line), row.earlier, row.on_peers)
        for row in store.rows(RARE, since, until, most, node)
    ]


def list_shape_rows(store: Store) -> Iterator[tuple[Row, str]]:
    """Yield the rows of the view `log_shapes` in the order of the text, each with the text of its line."""
    make_shape_table(store)
    for row in store.rows(NUMBERED):
        yield row, store.raw_lines(row.source, row.line, row.line)[0]
