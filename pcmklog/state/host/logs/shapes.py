"""Count how often the host and the applications logged each shape, to show how usual a log line is.

The shape of a line is its text without numbers, dates and random tokens, so "retry 3 of 5" and "retry 4 of 5" have the
same shape.  Shape 0 stands for the rest of a flood of different lines.  The counts pass through these tables:

1. `raw_shape` has the counts of the large blocks, which were made while the logs were read.
2. `written_shape` adds the counts of the other blocks.  Its timestamps are still local, as they were written.
3. `placed_shape` has the same rows with their node, and with times on the cluster's clock.
4. `shape_count` leaves out the lines that several files have.  All questions are answered from this table.
"""

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from math import inf, isnan
from typing import NamedTuple

import numpy as np

from pcmklog.common.windows import DAY_S
from pcmklog.database.rawtext import read_texts
from pcmklog.database.rows import group_rows, sort_rows
from pcmklog.ingest.identity.nodes import EMPTY_HOSTS
from pcmklog.ingest.shapes.counter import make_counter
from pcmklog.ingest.shapes.headers import YEAR_2000
from pcmklog.ingest.shapes.rows import DAEMON_FORMATS, ShapeWriter
from pcmklog.ingest.shapes.variables import identify_shape
from pcmklog.ingest.time.node_clock import Timestamps, get_own_clock
from pcmklog.ingest.time.raw_lines import find_chunks, make_readable
from pcmklog.model import Line, ShapeRow
from pcmklog.parsers.chain import clean_if_marked
from pcmklog.parsers.timestamps.finder import Timestamp
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.search import get_chunks
from pcmklog.state.host.logs.service_logs import ServiceLog, find_service_logs
from pcmklog.store import Query, Row, Store, once

# The columns of `ShapeHistory`.  $1 and $2 are the time range, $3 the days with trouble, and $4 the shapes, if not all.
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
# The shapes are numbered, because their hashes would let a reader find a weak password in a line by guessing.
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

AHEAD_S = 335 * DAY_S  # a yearless date that is further ahead of its chunk's first line is from the year before
# The chunks that `written_shape` already covers.
COUNTED = Query(
    requires="raw_shape",
    sql="""
select c.place
from chunk c asof join (
  select source, line, max(last_line) over (partition by source order by line) as reached from written_shape
) w on w.source = c.source and w.line < c.first_line + c.lines
where w.reached >= c.first_line
""",
)
# The name of a zone counts only without an offset.
STAMPS = """
select line, last_line, first_local, last_local,
  coalesce(first_zone, 'nan'::double), coalesce(last_zone, 'nan'::double),
  if(first_zone is null, first_zone_name, ''), if(last_zone is null, last_zone_name, '')
from written_shape
"""
# The rows of each host name in each file.  `is_shared` says that some host name in the file is that of a known node.
WRITERS = """
select source, host, any_value(a.node) as node, list(w.rowid) as numbers,
  bool_or(any_value(a.node) is not null) over (partition by source) as is_shared
from written_shape w left join node_alias a using (host) group by source, host order by source, host
"""
# $1 and $2 are the node and the default program of each row of `WRITERS`.
PLACED = """
create temp table placed_shape as
select w.source, w.line, w.last_line, w.lines, w.level, w.shape, t.first_ts, t.last_ts,
  $1[t.writer + 1]::varchar as node, coalesce(nullif(w.program, ''), $2[t.writer + 1]::varchar) as program
from written_shape w join shape_times t on t.number = w.rowid
"""


class ShapeHistory(NamedTuple):
    """How often a program logged a shape on a node, seen from a time range.

    Of the `total` lines, `lines` came before the end of the range, and `earlier` before its start.  `quiet_days` counts
    the days up to its end that have such a line and no trouble.  `late_line` is the latest line with a stored position.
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
    histories = summarize_shapes(store, before, before, troubled_days, shapes)
    found = {(history.node, history.program, history.shape): history for history in histories}
    return {line: found[key] for line, key in keys.items() if key in found}


def summarize_shapes(
    store: Store, since: float, until: float, troubled_days: Iterable[int] = (), only: Iterable[int] = ()
) -> list[ShapeHistory]:
    """Return the history of each shape on each node, in the order of their first lines; days count from 1970."""
    _make_shape_table(store)
    rows = store.rows(SUMMARY, since, until, [*troubled_days], [*only])
    return [ShapeHistory._make((*row[:-2], Line(*row.first_place[1:]), Line(*row.last_place[1:]))) for row in rows]


def list_shape_rows(store: Store) -> Iterator[tuple[Row, str]]:
    """Yield the rows of the view `log_shapes` in the order of the text, each with the text of its line."""
    _make_shape_table(store)
    for row in store.rows(NUMBERED):
        yield row, store.raw_lines(row.source, row.line, row.line)[0]


@once
def _make_shape_table(store: Store) -> None:
    """Create the temporary table `shape_count`, which `database/sql/shapes.sql` describes."""
    if "shape_count" in store.temporary_tables:  # the table outlasts the results that `Store.use_zone` sets aside
        return
    chunks = sort_rows(find_chunks(store, -np.inf, np.inf), "first_line")
    systems = dict(group_rows(chunks, "source"))
    services = {log.source.id: log for log in find_service_logs(store)}
    _gather_rows(store, systems, services)
    stamps = store.arrays(STAMPS)
    times, owners = np.empty((len(stamps[0]), 2)), np.empty(len(stamps[0]), np.int64)
    nodes, programs = [], []
    for number, writer in enumerate(store.rows(WRITERS)):
        rows = np.array(writer.numbers)
        # The first and last lines of all rows are converted together.  These are the four columns for both: the line,
        # the local time, the UTC offset and the name of the zone.
        pairs = [np.append(first[rows], last[rows]) for first, last in zip(stamps[::2], stamps[1::2], strict=True)]
        order = np.argsort(pairs[0])  # the order of the lines decides where a clock showed a time twice
        written = Timestamps(*(column[order] for column in pairs[:3]))
        if log := services.get(writer.source):
            node = log.source.node
            placed = _place_service_lines(store, log, written, pairs[3][order])
        else:
            node = _name_node(writer, systems[writer.source][0].node)
            placed = _place_system_lines(store, systems[writer.source], writer.node, written)
        times[rows] = placed[np.argsort(order)].reshape(2, -1).T  # the first and the last time of each row again
        owners[rows] = number
        nodes.append(node or "")
        programs.append(log.program if log else "")
    first_ts, last_ts = times.min(axis=1), times.max(axis=1)
    columns = {"number": np.arange(len(owners)), "writer": owners, "first_ts": first_ts, "last_ts": last_ts}
    store.connection.register("shape_times", columns)
    store.execute(PLACED, [*nodes, ""], [*programs, ""])  # an empty list has no type
    store.connection.unregister("shape_times")
    store.execute("drop table written_shape")
    store.script("shapes")
    store.temporary_tables.add("shape_count")


def _gather_rows(store: Store, systems: Mapping[int, Sequence[Row]], services: Mapping[int, ServiceLog]) -> None:
    """Fill `written_shape` from `raw_shape`; count what that lacks, and logs whose dates can be read in two ways."""
    valid = [*systems, *(source for source, log in services.items() if not log.clock.order)]
    store.execute("create temp table written_shape as from raw_shape where source in (from unnest(?::int[]))", valid)
    writer = ShapeWriter(store, "written_shape")
    for block in store.results.get(__name__, lambda: [*_count_missing(store, systems, services)]):
        writer.add(*block)
    writer.flush()


def _count_missing(
    store: Store, systems: Mapping[int, Sequence[Row]], services: Mapping[int, ServiceLog]
) -> Iterator[tuple[int, int, Sequence[ShapeRow]]]:
    """Yield the source, the first line and the rows of each chunk that `written_shape` lacks."""
    counted, counter = {row.place for row in store.rows(COUNTED)}, make_counter(is_system_log=True)
    for source, chunks in systems.items():
        uncounted = (chunk for chunk in chunks if chunk.place not in counted)
        missing = [chunk for chunk in uncounted if not (chunk.format or "").startswith(DAEMON_FORMATS)]
        for chunk, text in read_texts(store.frames, missing):
            yield source, chunk.first_line, counter.count(clean_if_marked(make_readable(store, chunk, text)))
    for source, log in services.items():
        counter = make_counter(is_system_log=False, order=log.clock.order)
        missing = [chunk for chunk in get_chunks(store, source) if chunk.place not in counted]
        for chunk, text in read_texts(store.frames, missing):
            yield source, chunk.first_line, counter.count(text)


def _name_node(writer: Row, owner: str | None) -> str | None:
    """Return the node to which a host name belongs, in a file that was collected on the node `owner`."""
    # An unknown host name is taken for the owner, unless the file also has lines of a known node or has no owner.
    is_other = writer.host not in EMPTY_HOSTS and (writer.is_shared or owner is None or owner in EMPTY_HOSTS)
    return writer.node or (is_other and writer.host) or owner


def _place_system_lines(store: Store, chunks: Sequence[Row], node: str | None, written: Timestamps) -> np.ndarray:
    inside = np.maximum(np.searchsorted([chunk.first_line for chunk in chunks], written.lines, "right") - 1, 0)
    latest = np.array([chunk.first_local_time for chunk in chunks])[inside] + AHEAD_S
    dated = written._replace(local_times=_add_years(written.local_times, latest))
    return get_own_clock(store, node or chunks[0].node).convert_lines(store, chunks[0].source, dated)


def _place_service_lines(store: Store, log: ServiceLog, written: Timestamps, zone_names: np.ndarray) -> np.ndarray:
    clock = log.clock
    local_times = _add_years(written.local_times, np.array(clock.latest))
    if not any(zone_names):
        zones = written.utc_offsets if clock.zone else np.full(len(local_times), np.nan)
        return clock.convert_lines(store, log.source.id, Timestamps(written.lines, local_times, zones))
    stamps = zip(local_times.tolist(), written.utc_offsets.tolist(), zone_names, strict=True)
    return np.array(
        [clock.place(Timestamp(0, 0, at, None if isnan(zone) else zone, name)) for at, zone, name in stamps]
    )


def _add_years(local_times: np.ndarray, latest: np.ndarray) -> np.ndarray:
    """Move each yearless time, which was parsed as a time in 2000, to the last year in which it is up to `latest`."""
    months = local_times.astype("datetime64[s]").astype("datetime64[M]")
    years = latest.astype("datetime64[s]").astype("datetime64[Y]") - np.datetime64("2000")
    this_year, last_year = (
        local_times + ((months + step).astype("datetime64[s]") - months).astype(float)
        for step in (years, years - np.timedelta64(1, "Y"))
    )
    is_yearless = (local_times >= YEAR_2000[0]) & (local_times < YEAR_2000[1] + 1)
    return np.where(is_yearless, np.where(this_year <= latest, this_year, last_year), local_times)
