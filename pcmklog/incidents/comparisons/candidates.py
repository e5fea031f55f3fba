"""Gather the lines that may be new: all around the moments of harm, and the first of each rare shape before them."""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Collection, Iterable, Iterator
from functools import lru_cache
from itertools import starmap
from operator import attrgetter
from typing import NamedTuple

from pcmklog.common.times import keep_dated_events
from pcmklog.common.windows import DAY_S
from pcmklog.database.once import once_per_bundle
from pcmklog.incidents.comparisons.busy_times import find_occasion
from pcmklog.incidents.comparisons.changes.needs import Relations
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import Limit
from pcmklog.incidents.comparisons.objects import load_lead_pattern
from pcmklog.incidents.comparisons.rarity import WHEN_ALL_WAS_WELL, Histories, Rarity, list_troubled_days
from pcmklog.incidents.failures.line_ties import is_of_cluster, unwrap
from pcmklog.incidents.failures.tied_lines import ERROR_LEVELS, reports_trouble
from pcmklog.ingest.shapes.records import DETAIL
from pcmklog.ingest.shapes.rows import DAEMON_FORMATS
from pcmklog.ingest.shapes.variables import identify_shape
from pcmklog.model import Line
from pcmklog.parsers import daemons
from pcmklog.state.host.logs.lines import read_line_at, read_lines
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.search import get_chunks
from pcmklog.state.host.logs.shapes import ShapeHistory, summarize_shapes
from pcmklog.store import Query, Store

MAX_NODES = 4  # of a larger cluster, whose lines are all read around a moment
MAX_LINES = 1000  # of a file around a moment; of the lines before them, only the first of each shape is read
RUN_PROGRAMS = ("executor", "fencer", "mcp")  # the roles of the daemons whose details tell why another program failed
MAX_CONTINUED = 4  # lines of a record
SMALL_LOG_BYTES = 1 << 20  # a log of no more is not counted against the limit
shape_of = lru_cache(1 << 14)(identify_shape)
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


class Candidate(NamedTuple):
    """A line with its rarity, and the lines that continue its record."""

    line: LogLine
    rarity: Rarity
    continued: tuple[LogLine, ...] = ()


class Candidates:
    """Reads the lines of a focus.  Of large logs, at most `blocks` of about a megabyte are read for older lines."""

    def __init__(self, store: Store, focus: Focus, relations: Relations, blocks: int) -> None:
        self._store, self._focus, self._relations, self._blocks = store, focus, relations, blocks
        self._opened: set[int] = set()
        self._unread = 0
        self._large = {row.id for row in store.sources if (row.bytes or 0) > SMALL_LOG_BYTES}
        self.histories = Histories(
            store, focus, summarize_shapes(store, focus.since, focus.until, list_troubled_days(focus))
        )

    @property
    def limits(self) -> list[Limit]:
        """The limits that were reached so far."""
        return [Limit("lines", self._unread)] if self._unread else []

    def list_all(self) -> list[Candidate]:
        """Return the candidates; a line that an agent printed is unwrapped."""
        near = [*self._list_near()]
        known = {(found.line.node, found.line.program, shape_of(found.line.message)) for found in near}
        of_daemons = starmap(Candidate, list_daemon_lines(self._store, self._focus))
        return [*near, *self._list_older(known), *of_daemons]

    def rate_line(self, proof: Line, ts: float, node: str | None) -> Rarity:
        """Return the rarity of the line at a place."""
        line = read_line_at(self._store, proof, ts, node)
        return self.histories.rate(node, line.program, shape_of(line.message)) if line else Rarity()

    def read_line(self, proof: Line, ts: float, node: str | None) -> LogLine | None:
        """Return the line at a place, unless that would exceed the limit."""
        chunks = get_chunks(self._store, proof.source)
        chunk = chunks[bisect_right(chunks, proof.line, key=lambda row: row.first_line) - 1]
        if proof.source in self._large and chunk.place not in self._opened:
            if len(self._opened) >= self._blocks:
                self._unread += 1
                return None
            self._opened.add(chunk.place)
        return read_line_at(self._store, proof, ts, node)

    def _list_near(self) -> Iterator[Candidate]:
        usual = {shape_of(line.message) for line in self._read_good_runs()}
        for lines in self._read_windows():
            for line, continued in _join_records(map(unwrap, lines), self._may_tell):
                rarity = self.histories.rate(line.node, line.program, shape := shape_of(line.message))
                value = min(rarity.value, WHEN_ALL_WAS_WELL) if shape in usual else rarity.value
                yield Candidate(line, rarity._replace(value=value), continued)

    def _read_windows(self) -> Iterator[list[LogLine]]:
        """Yield the lines around the moments; those of the cluster's own files only where something failed to run."""
        store, focus = self._store, self._focus
        is_large = focus.nodes and len(store.table("node")) > MAX_NODES
        involved = dict.fromkeys((*(moment.node for moment in focus.moments if moment.node), *sorted(focus.nodes)))
        for node in [*involved][:MAX_NODES] if is_large else [None]:
            for span in focus.windows:
                yield read_lines(store, node, *span, limit=MAX_LINES, skipped_formats=DAEMON_FORMATS)
        for subject in focus.subjects:
            yield read_lines(store, subject.finding.node, subject.since, subject.until)

    def _read_good_runs(self) -> Iterator[LogLine]:
        runs = {run for subject in self._focus.subjects for run in subject.good_runs}
        for node, began, ended in sorted(runs):
            lines = map(unwrap, read_lines(self._store, node, began - 1, ended, limit=MAX_LINES))
            yield from (line for line in lines if line.ts >= began or not reports_trouble(line))

    def _may_tell(self, line: LogLine) -> bool:
        """Return whether a line is of another program, or a detail in which the cluster passes on an error."""
        if line.level in ("debug", "trace"):
            return False
        if not is_of_cluster(line):
            return bool(line.program) or reports_trouble(line)
        is_detail = line.level == "info" and daemons.get_role(line.program) in RUN_PROGRAMS
        return is_detail and any(name in line.message for name in self._focus.resources) and reports_trouble(line)

    def _list_older(self, known: set[tuple[str | None, str, int]]) -> Iterator[Candidate]:
        rated = [
            (history, rarity)
            for history in self.histories.all
            if history.first_ts <= self._focus.last_symptom
            and (history.node, history.program, history.shape) not in known
            and not (rarity := self.histories.rate(history.node, history.program, history.shape)).is_routine
        ]
        for history, rarity in sorted(rated, key=lambda pair: -self._rate_unread(*pair)):
            if line := self.read_line(history.first_line, history.first_ts, history.node):
                yield Candidate(line, rarity)

    def _rate_unread(self, history: ShapeHistory, rarity: Rarity) -> float:
        """Return how much a line promises, by all but its text."""
        is_related = bool(self._relations.find(history.program))
        nearness = self._focus.rate_nearness(history.first_ts, history.node)
        return rarity.value * (nearness + is_related + (history.level in ERROR_LEVELS) / 2) + history.first_ts * 1e-12


def _join_records(
    lines: Iterable[LogLine], is_wanted: Callable[[LogLine], bool]
) -> Iterator[tuple[LogLine, tuple[LogLine, ...]]]:
    """Yield the wanted lines, each with the first and the last of those that continue it."""
    records: list[list[LogLine]] = []
    last: dict[str, list[LogLine]] = {}
    for line in lines:
        if line.continues and line.file in last:
            last[line.file] += () if is_of_cluster(line) else (line,)
        else:
            last[line.file] = [line]
            records += [last[line.file]] if is_wanted(line) else []
    half = MAX_CONTINUED // 2
    return ((first, (*rest[:half], *rest[half:][-half:])) for first, *rest in records)


# ---------------------------------------------------------------------- the lines of the cluster's daemons
# Choose the lines of Corosync and Pacemaker that may be new, from an index of their shapes that all incidents share.
#
# The shape of such a line is its template and its words without numbers.  Pacemaker's details (level info) and the
# daemons' records of their own reactions do not count.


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
