"""Scan the raw lines of time ranges as columns, without splitting them: a block is about a megabyte of one file."""

from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache, partial
from math import inf
from typing import NamedTuple, Protocol

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.shapes.records import Record
from pcmklog.ingest.time.raw_lines import ChunkLines, find_chunks, unpack_chunk
from pcmklog.model import Line
from pcmklog.report.data.lines.applications import identify_application
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.service_logs import PAGE_LINES, ServiceLog, find_service_logs
from pcmklog.state.host.logs.system_logs import ROUTINE, SplitChunk
from pcmklog.store import Row, Store

VARIABLE = b"0123456789abcdefABCDEF"
PROGRAM = compile_lazily(rb"(?<!\S)[^\s\[:]++(?:\[\]|: )")  # in a line without its variable characters
NO_DIGITS = dict.fromkeys(b"0123456789")
MAX_HEADER = 160
BLOCK_PAGES = 64
DENSE_PAGE_S = 1.0  # the lines of a page that spans no more get their own times only if they are chosen
HELD_LINES = 100_000  # up to which blocks stay unpacked between scanning and reading


class LineMetrics(NamedTuple):
    """Log lines as columns of numbers: position in the block, time, seconds to the nearest finding, and bytes.

    Lines that differ only in numbers have the same `shape`, those of one program in one file the same `program`.
    """

    index: np.ndarray  # type: ignore[assignment]
    ts: np.ndarray
    distance: np.ndarray
    size: np.ndarray
    shape: np.ndarray
    program: np.ndarray


class LineTexts(NamedTuple):
    """The text, node and time of some lines of a block, with a function that splits a line into its fields."""

    texts: Sequence[str]
    nodes: np.ndarray | str | None
    ts: np.ndarray
    split: Callable[[int], LogLine]


class Block(Protocol):
    """Consecutive lines of one file, none of them earlier than `since` or later than `until`."""

    path: str
    first_line: int
    lines: int
    since: float
    until: float
    is_detail: bool  # of a log that only the daemons of the cluster write

    def scan(self, ranges: np.ndarray, moments: np.ndarray) -> LineMetrics:
        """Return the lines in the time ranges that are not empty."""

    def read(self, indices: np.ndarray, ts: np.ndarray) -> LineTexts:
        """Return the lines at these positions, to which the scan gave the times `ts`."""

    def find_applications(self, indices: np.ndarray) -> np.ndarray:
        """Return for each line at these positions whether an application wrote it."""


def find_blocks(store: Store, ranges: Sequence[Sequence[float]]) -> list[Block]:
    """Return the blocks of all logs that may have lines of the time ranges."""
    chunks = _find_chunks(store, ranges)
    hold = sum(chunk.lines for chunk in chunks) <= HELD_LINES
    blocks: list[Block] = [ChunkBlock(store, chunk, hold=hold) for chunk in chunks]
    for log in find_service_logs(store):
        blocks += (ServiceBlock(store, log, some, ranges) for some in _group_pages(_find_pages(store, log, ranges)))
    return blocks


def count_lines(store: Store, ranges: Sequence[Sequence[float]]) -> int:
    """Return how many lines the time ranges have at most, without reading them."""
    pages = sum(len(_find_pages(store, log, ranges)) for log in find_service_logs(store))
    return sum(int(chunk.lines) for chunk in _find_chunks(store, ranges)) + pages * PAGE_LINES


def _find_chunks(store: Store, ranges: Sequence[Sequence[float]]) -> list[Row]:
    begins, ends = np.array(ranges).T
    chunks = find_chunks(store, ranges[0][0], ranges[-1][1])
    return [chunk for chunk in chunks if begins[np.searchsorted(ends, chunk.since)] <= chunk.until]


def _find_pages(store: Store, log: ServiceLog, ranges: Sequence[Sequence[float]]) -> list[int]:
    return sorted({page for since, until in ranges for page in log.find_pages(store, since, until)})


def measure_distances(since: np.ndarray, until: np.ndarray, moments: np.ndarray) -> np.ndarray:
    """Return the seconds from each time range to the nearest of the sorted moments; 0 if one lies inside.

    >>> measure_distances(np.array([1.0, 9.0, 14.0]), np.array([2.0, 11.0, 17.0]), np.array([10.0, 20.0])).tolist()
    [8.0, 0.0, 3.0]
    """
    padded = np.concatenate(([-1e300], moments, [1e300]))
    after = np.searchsorted(moments, since) + 1
    to_previous, to_next = since - padded[after - 1], padded[after] - until
    to_nearest = np.minimum(to_previous, to_next)
    distances: np.ndarray = np.maximum(to_nearest, 0)
    return distances


def strip_variables(text: bytes) -> bytes:
    """Return a text without decimal and hexadecimal digits, which is far cheaper than finding its numbers."""
    return text.translate(None, VARIABLE)


class ChunkBlock:
    """A block of lines from a log whose format the scanner recognises."""

    def __init__(self, store: Store, chunk: Row, *, hold: bool) -> None:
        self._store, self._chunk, self._hold = store, chunk, hold
        self._held: ChunkLines | None = None
        self.path, self.first_line, self.lines = chunk.path, chunk.above + chunk.first_line, chunk.lines
        self.since, self.until = chunk.since, chunk.until
        self.is_detail = chunk.format in ROUTINE

    def scan(self, ranges: np.ndarray, moments: np.ndarray) -> LineMetrics:
        """Return the lines in the time ranges that are not empty."""
        lines = unpack_chunk(self._store, self._chunk)
        self._held = lines if self._hold else None
        sizes = lines.ends - lines.starts
        index = np.flatnonzero(_is_inside(lines.ts, lines.ts, ranges) & (sizes > 0))
        shapes = strip_variables(lines.readable).split(b"\n") if len(index) else []
        keys = np.fromiter(map(hash, shapes), np.int64, len(shapes))[index]
        _, firsts, kinds = np.unique(keys, return_index=True, return_inverse=True)
        found = (_find_program(shapes[number][:MAX_HEADER]) for number in index[firsts].tolist())
        programs = np.array([hash((self.path, name)) for name in found], np.int64)[kinds]
        ts = lines.ts[index]
        distances = measure_distances(ts, ts, moments).astype(np.float32)
        return LineMetrics(index.astype(np.int32), ts, distances, sizes[index].astype(np.int32), keys, programs)

    def read(self, indices: np.ndarray, ts: np.ndarray) -> LineTexts:
        """Return the lines at these positions."""
        lines = self._held or unpack_chunk(self._store, self._chunk)
        some = lines.quote(self._store, indices)
        return LineTexts(some.text.tolist(), some.node, ts, SplitChunk(lines).get_line)

    def find_applications(self, indices: np.ndarray) -> np.ndarray:
        """Return for each line at these positions whether an application wrote it."""
        found = self.read(indices, np.empty(0))
        is_application = np.ones(len(indices), bool)
        programs: dict[str, str] = {}  # by the header without its numbers
        for row, (index, text) in enumerate(zip(indices.tolist(), found.texts, strict=True)):
            header = text.partition(": ")[0].translate(NO_DIGITS)
            if (program := programs.get(header)) is None:
                line = found.split(index)
                program = line.program
                if not line.continues and program.translate(NO_DIGITS) in header:
                    programs[header] = program
            is_application[row] = identify_application(program, text) is not None
        return is_application


class ServiceBlock:
    """A block of consecutive pages from the log of a program outside the cluster stack."""

    is_detail = False

    def __init__(self, store: Store, log: ServiceLog, pages: range, ranges: Sequence[Sequence[float]]) -> None:
        self._store, self._log, self._pages = store, log, pages
        self._clock = log.clock
        self.path, self.lines = log.source.path, len(pages) * PAGE_LINES
        self.first_line = log.source.first_line + pages.start * PAGE_LINES
        self.since, self.until = (
            self._find_time(self._read_page(pages.start), ranges[0][0]),
            self._find_time(self._read_page(pages.stop), ranges[-1][1]),
        )

    def scan(self, ranges: np.ndarray, moments: np.ndarray) -> LineMetrics:
        """Return the lines in the time ranges that are not empty."""
        texts = self._read_texts()
        earliest, latest = self._bound_times(texts)
        sizes = np.fromiter(map(len, texts), np.int32, len(texts))
        index = np.flatnonzero(_is_inside(earliest, latest, ranges) & (sizes > 0))
        shapes = strip_variables("\n".join(texts).encode(errors="replace")).split(b"\n")
        keys = np.fromiter(map(hash, shapes), np.int64, len(shapes))[index] ^ hash(self._log.program)
        distances = measure_distances(earliest[index], latest[index], moments).astype(np.float32)
        programs = np.full(len(index), hash(self.path))
        return LineMetrics(index.astype(np.int32), earliest[index], distances, sizes[index], keys, programs)

    def read(self, indices: np.ndarray, ts: np.ndarray) -> LineTexts:
        """Return the lines at these positions, each with its own time."""
        texts = self._read_texts()
        chosen = [texts[index] for index in indices.tolist()]
        own = np.array([self._clock.read_time(text) for text in chosen], float)
        for row in np.flatnonzero(np.isnan(own)).tolist():
            own[row] = own[row - 1] if row and indices[row] == indices[row - 1] + 1 else ts[row]
        return LineTexts(chosen, self._log.source.node, own, partial(self._split, texts))

    def find_applications(self, indices: np.ndarray) -> np.ndarray:
        """Return that an application wrote all of the lines."""
        return np.ones(len(indices), bool)

    def _split(self, texts: Sequence[str], index: int) -> LogLine:
        source, stamped = self._log.source, self._log.split(texts[index])
        at, record = stamped or (0.0, Record(self._log.program, None, "", "").continue_with(texts[index]))
        proof = Line(source.id, self._pages.start * PAGE_LINES + index + 1)
        return LogLine(at, source.node, source.path, proof, *record)

    def _read_texts(self) -> list[str]:
        return [text for page in self._pages for text in self._read_page(page)]

    def _read_page(self, page: int) -> list[str]:
        return self._log.read_text(self._store, page) if page in self._log.pages else []

    def _find_time(self, texts: Sequence[str], default: float) -> float:
        return next((ts for ts in map(self._clock.read_time, texts) if ts is not None), default)

    def _bound_times(self, texts: Sequence[str]) -> tuple[np.ndarray, np.ndarray]:
        """Return the earliest and the latest time of each line; one without a timestamp has that of the one above."""
        earliest, latest = np.empty(len(texts)), np.empty(len(texts))
        last = self._find_time(self._read_page(self._pages.start - 1)[::-1], -inf)
        for start in range(0, len(texts), PAGE_LINES):
            page = texts[start : start + PAGE_LINES]
            first, final = self._find_time(page[:1], last), self._find_time(page[::-1], last)
            if 0 <= final - first <= DENSE_PAGE_S:
                earliest[start : start + PAGE_LINES], latest[start : start + PAGE_LINES] = first, final
            else:
                for index, ts in enumerate(map(self._clock.read_time, page), start):
                    earliest[index] = latest[index] = last = last if ts is None else ts
            last = final
        return earliest, latest


@lru_cache(4096)  # the blocks of a log have much the same shapes
def _find_program(header: bytes) -> bytes | None:
    found = PROGRAM.search(header)
    return found[0] if found else None


def _group_pages(pages: Sequence[int]) -> Iterator[range]:
    """Yield runs of consecutive pages, none longer than a block."""
    start = 0
    for end in range(1, len(pages) + 1):
        if end == len(pages) or pages[end] != pages[end - 1] + 1 or end - start == BLOCK_PAGES:
            yield range(pages[start], pages[end - 1] + 1)
            start = end


def _is_inside(earliest: np.ndarray, latest: np.ndarray, ranges: np.ndarray) -> np.ndarray:
    """Return for each line whether its time may lie in one of the sorted ranges."""
    begins = np.append(ranges[:, 0], inf)
    return np.asarray(begins[np.searchsorted(ranges[:, 1], earliest)] <= latest)
