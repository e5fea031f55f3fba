"""Gather the lines that may be new: all around the moments of harm, and the first of each rare shape before them."""

from bisect import bisect_right
from collections.abc import Callable, Iterable, Iterator
from functools import lru_cache
from itertools import starmap
from typing import NamedTuple

from pcmklog.incidents.comparisons.changes.needs import Relations
from pcmklog.incidents.comparisons.daemon_lines import list_daemon_lines
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import Limit
from pcmklog.incidents.comparisons.rarity import WHEN_ALL_WAS_WELL, Histories, Rarity, list_troubled_days
from pcmklog.incidents.failures.line_ties import is_of_cluster, unwrap
from pcmklog.incidents.failures.tied_lines import ERROR_LEVELS, reports_trouble
from pcmklog.ingest.shapes.rows import DAEMON_FORMATS
from pcmklog.ingest.shapes.variables import identify_shape
from pcmklog.model import Line
from pcmklog.parsers import daemons
from pcmklog.state.host.logs.lines import LogLine, read_line_at, read_lines
from pcmklog.state.host.logs.search import get_chunks
from pcmklog.state.host.logs.shapes import ShapeHistory, summarize_shapes
from pcmklog.store import Store

MAX_NODES = 4  # of a larger cluster, whose lines are all read around a moment
MAX_LINES = 1000  # of a file around a moment; of the lines before them, only the first of each shape is read
RUN_PROGRAMS = ("executor", "fencer", "mcp")  # the roles of the daemons whose details tell why another program failed
MAX_CONTINUED = 4  # lines of a record
SMALL_LOG_BYTES = 1 << 20  # a log of no more is not counted against the limit
shape_of = lru_cache(1 << 14)(identify_shape)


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
