"""Find the lines that a sieve admits: those of the logs in order of time, and those without a time file by file."""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from math import inf
from operator import attrgetter
from typing import NamedTuple

from pcmklog.bundle.files import SCHEDULER_INPUT
from pcmklog.common.decoding import decode_part
from pcmklog.database.rawtext import decompress_frame, read_texts
from pcmklog.ingest.time.raw_lines import find_chunks, iterate_rows
from pcmklog.query.search.sieve import Sieve
from pcmklog.state.host.logs.all_lines import read_all_lines
from pcmklog.state.host.logs.service_logs import PAGE_LINES, ServiceLog, find_service_logs
from pcmklog.store import Row, Store
from pcmklog.words import natural

FIRST_LINE = attrgetter("first_line")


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
        self._admitted: dict[int, bool] = {}  # by the place of a chunk
        self._chunks: dict[int, list[Row]] = defaultdict(list)
        for chunk in sorted(store.table("chunk"), key=FIRST_LINE):
            self._chunks[chunk.source].append(chunk)

    def find_timed(self, since: float, until: float) -> Iterator[Candidate]:
        """Yield the log lines of a time range."""
        sources = {row.path: row for row in self._store.table("source")}
        for batch in read_all_lines(self._store, since, until, self._nodes, self._admit_span):
            for line in iterate_rows(batch, self._store.zone):
                if "\ufffd" in line.text or self._sieve.admit(line.text):  # what is no UTF-8 is shown as Latin-1
                    source = sources[line.file]
                    yield Candidate(source.id, line.line - source.first_line + 1, line.node, line.ts)

    def find_untimed(self) -> Iterator[Candidate]:
        """Yield all other lines; those of the scheduler's inputs, which are many and alike, come last."""
        store = self._store
        logs = {(log.source.node, log.source.digest): log for log in find_service_logs(store)}
        timed = {(chunk.source, chunk.first_line) for chunk in find_chunks(store, -inf, inf)}
        rows = [row for row in store.table("source") if not self._nodes or row.node in self._nodes]
        rows.sort(key=lambda row: (bool(SCHEDULER_INPUT.search(row.path)), natural(row.path)))
        sources = {row.id: row for row in rows}
        ends = {row.id: self._find_first_record(logs.get((row.node, row.digest))) for row in rows}
        chunks = [
            chunk
            for row in rows
            for chunk in self._chunks[row.id]
            if (row.same_as or row.id, chunk.first_line) not in timed and chunk.first_line < ends[row.id]
        ]
        for chunk, data in read_texts(store.frames, chunks):
            for number, line in enumerate(self._sift(chunk, data).split("\n")[:-1], chunk.first_line):
                if number < ends[chunk.source] and self._sieve.admit(line):
                    yield Candidate(chunk.source, number, sources[chunk.source].node)

    def _find_first_record(self, log: ServiceLog | None) -> float:
        """Return the number of the first line that has a time."""
        if log is None:
            return inf
        lines = (
            page * PAGE_LINES + line[0] + 1 for page in log.pages for line in log.read_timed_text(self._store, page)
        )
        return next(lines, inf)

    def _admit_span(self, source: int, first: int, last: int) -> bool:
        chunks = self._chunks[source]
        begin, end = (bisect_right(chunks, number, key=FIRST_LINE) for number in (first, last))
        return any(map(self._admit_chunk, chunks[max(begin - 1, 0) : end]))

    def _admit_chunk(self, chunk: Row) -> bool:
        if chunk.place not in self._admitted:
            data = decompress_frame(self._store.frames.read(chunk.place, chunk.size))
            self._admitted[chunk.place] = bool(self._sift(chunk, data))
        return self._admitted[chunk.place]

    def _sift(self, chunk: Row, data: bytes) -> str:
        """Return the text of a chunk as it is quoted, or nothing if the sieve rules it out."""
        self._checkpoint()
        text = decode_part(data)
        if self._store.is_binary_journal(chunk.source):
            text = "\n".join(self._store.quote_texts(chunk.source, text.split("\n")))
        return text if self._sieve.admit(text) else ""
