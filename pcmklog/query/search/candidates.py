"""Find the lines that a sieve admits: those of the logs in order of time, and those without a time file by file."""

from collections.abc import Callable, Iterator, Sequence
from math import inf
from typing import NamedTuple

import numpy as np

from pcmklog.bundle.files import SCHEDULER_INPUT
from pcmklog.ingest.time.raw_lines import find_chunks
from pcmklog.query.search.chunk_texts import map_chunks
from pcmklog.query.search.found_lines import get_log_index, sort_lines
from pcmklog.query.search.log_search import Scope, search_logs
from pcmklog.query.search.sieve import Sieve
from pcmklog.state.host.logs.service_logs import PAGE_LINES, ServiceLog, find_service_logs
from pcmklog.store import Row, Store
from pcmklog.words import natural


class Candidate(NamedTuple):
    """A line by its source and its number in that, from 1."""

    source: int
    number: int
    node: str | None
    ts: float | None = None


class CandidateFinder:
    """Serves one search of some `nodes`, or of all; `checkpoint` is called for each chunk."""

    def __init__(self, store: Store, sieve: Sieve, nodes: Sequence[str], checkpoint: Callable[[], None]) -> None:
        self._store, self._sieve, self._nodes, self._checkpoint = store, sieve, nodes, checkpoint

    def find_timed(self, since: float, until: float) -> Iterator[Candidate]:
        """Yield the log lines of a time range."""
        store, index, scope = self._store, get_log_index(self._store), Scope(since, until, self._nodes)
        batches = search_logs(store, scope, self._sieve, with_text=False, checkpoint=self._checkpoint)
        for lines in sort_lines(store, batches):
            columns = (column.tolist() for column in (lines.file, lines.line, index.name_nodes(lines.node), lines.ts))
            for file, line, node, ts in zip(*columns, strict=True):
                source = index.files[file]
                yield Candidate(source.id, line - source.first_line + 1, node, ts)

    def find_untimed(self) -> Iterator[Candidate]:
        """Yield all other lines; those of the scheduler's inputs, which are many and alike, come last."""
        store = self._store
        sources = {row.id: row for row in store.table("source") if not self._nodes or row.node in self._nodes}
        logs = {(log.source.node, log.source.digest): log for log in find_service_logs(store)}
        ends = {row.id: self._find_first_record(logs.get((row.node, row.digest))) for row in sources.values()}
        timed = {(chunk.source, chunk.first_line) for chunk in find_chunks(store, -inf, inf)}
        chunks = [
            chunk
            for chunk in store.table("chunk")
            if chunk.first_line < ends.get(chunk.source, 0)
            and (sources[chunk.source].same_as or chunk.source, chunk.first_line) not in timed
        ]
        found = sorted(self._sift(chunks), key=lambda pair: _rank_chunk(sources[pair[0].source], pair[0]))
        for chunk, numbers in found:
            for number in numbers[numbers < ends[chunk.source]].tolist():
                yield Candidate(chunk.source, number, sources[chunk.source].node)

    def _sift(self, chunks: Sequence[Row]) -> Iterator[tuple[Row, np.ndarray]]:
        """Yield the chunks that have admitted lines, with the numbers of those lines."""
        for chunk, indices in zip(chunks, map_chunks(self._store, chunks, self._sieve.find_lines), strict=True):
            self._checkpoint()
            if indices is None:
                yield chunk, np.arange(chunk.lines) + chunk.first_line
            elif len(indices):
                yield chunk, indices + chunk.first_line

    def _find_first_record(self, log: ServiceLog | None) -> float:
        """Return the number of the first line that has a time."""
        if log is None:
            return inf
        lines = (
            page * PAGE_LINES + line[0] + 1 for page in log.pages for line in log.read_timed_text(self._store, page)
        )
        return next(lines, inf)


def _rank_chunk(source: Row, chunk: Row) -> tuple[object, ...]:
    return bool(SCHEDULER_INPUT.search(source.path)), natural(source.path), source.id, chunk.first_line
