"""Read the times of some lines of a chunk, with the same result as if the whole chunk were read.

A line that begins with a usual timestamp rarely depends on its neighbours.  Such lines are cut out and read together
with those of other chunks, which costs far less than to read every chunk that has a match.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import datetime
from itertools import groupby
from typing import NamedTuple
from zoneinfo import ZoneInfo

import numpy as np

from pcmklog.common.arrays import sort_distinct
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.ingest.files.blocks import cut_texts
from pcmklog.ingest.time.message_order import MAX_CLOCK_END, LoggedLines, find_coarse_lines
from pcmklog.ingest.time.node_clock import NodeClock, get_own_clock
from pcmklog.ingest.time.raw_lines import ChunkLines, is_usual, unpack_chunk
from pcmklog.ingest.time.shared_logs import map_hosts_to_nodes
from pcmklog.parsers.cleanup.terminal import ESCAPE
from pcmklog.parsers.timestamps.columns import MONTH_CODES
from pcmklog.parsers.timestamps.stamps import MONTHS
from pcmklog.query.search.chunk_texts import LineBlock
from pcmklog.query.search.found_lines import FoundLines, get_log_index, join_lines
from pcmklog.state.host.logs.service_logs import PAGE_LINES
from pcmklog.store import Row, Store

STAMP_BYTES = 21  # `2026-11-02T10:15:01.5`
USUAL_STAMP = compile_lazily(rb"(?=.{%d})(?:(?:%s) .. ..:..:|\d{4}-..-.{5}:..:)" % (STAMP_BYTES, b"|".join(MONTHS)))
OTHER_STAMP, WHOLE_SECONDS, FRACTIONS = 0, 1, 2
MAX_CUT_SHARE = 0.25  # of a chunk's lines; more are read faster in place
MAX_CUT_SPAN_S = 20 * DAY_S  # a longer chunk could contain two changes of the zone's offset
TimeTest = Callable[[np.ndarray], np.ndarray]


class Selection(NamedTuple):
    """Some lines of a chunk by their indices.  `text` has only these lines if it `is_cut`, and otherwise all lines."""

    chunk: Row
    indices: np.ndarray
    text: bytes
    is_cut: bool


def classify_stamps(text: bytes, starts: np.ndarray, ends: np.ndarray) -> np.ndarray:
    """Return for each line whether it begins with a usual timestamp that has WHOLE_SECONDS or FRACTIONS."""
    column = cut_texts(np.frombuffer(text, np.uint8), starts, STAMP_BYTES).view(np.uint8).reshape(-1, STAMP_BYTES).T
    blank, colon, dash = b" :-"
    is_bsd = (column[3] == blank) & (column[6] == blank) & (column[9] == colon) & (column[12] == colon)
    is_bsd &= MONTH_CODES[column[1].astype(np.int64) << 8 | column[2]] > 0
    is_iso = (column[4] == dash) & (column[7] == dash) & (column[13] == colon) & (column[16] == colon)
    separator, digit = np.where(is_bsd, column[15:17], column[19:21])
    has_separator = (separator == ord(".")) | (separator == ord(",")) | (separator == colon)
    has_fraction = has_separator & (digit >= ord("0")) & (digit <= ord("9"))
    is_usual_stamp = (is_bsd | is_iso) & (ends - starts >= STAMP_BYTES)
    kinds: np.ndarray = np.where(is_usual_stamp, np.where(has_fraction, FRACTIONS, WHOLE_SECONDS), OTHER_STAMP)
    return kinds


class TimeReader:
    """Gives selected lines their times, and keeps those of some `nodes`, or of all.

    Without `with_text`, their text is None.  With `within_spans`, a line whose time is outside the span of its chunk
    is dropped, so that the lines of a time range do not depend on which other chunks are read.
    """

    def __init__(
        self, store: Store, nodes: Sequence[str] = (), *, with_text: bool = True, within_spans: bool = False
    ) -> None:
        self._store, self._nodes, self._with_text, self._within_spans = store, nodes, with_text, within_spans
        self._index, shared = get_log_index(store), map_hosts_to_nodes(store)
        logs = (row for row in self._index.files if row.role == "log" and row.id not in shared)
        self._clocks = {row.id: get_own_clock(store, row.node) for row in logs}

    def select(self, chunk: Row, block: LineBlock, indices: np.ndarray | None) -> Selection:
        """Return the lines of a chunk with these indices, or all lines.  Any thread may call this method."""
        if indices is None:
            return Selection(chunk, np.arange(chunk.lines), block.text, is_cut=False)
        if not len(indices):
            return Selection(chunk, indices, b"", is_cut=True)
        if len(indices) <= MAX_CUT_SHARE * chunk.lines and self._has_independent_lines(chunk, block):
            lines = block.cut_lines(indices)
            if all(map(USUAL_STAMP.match, lines)):
                return Selection(chunk, indices, b"".join(lines), is_cut=True)
        return Selection(chunk, indices, block.text, is_cut=False)

    def read(self, selections: Iterable[Selection], is_wanted: TimeTest) -> FoundLines:
        """Return the selected lines whose times are wanted."""
        parts: list[FoundLines] = []
        cut: list[Selection] = []
        for selection in selections:
            if not len(selection.indices):
                continue
            if selection.is_cut:
                cut.append(selection)
            elif selection.chunk.source in self._index.services:
                parts += self._read_service_pages(selection, is_wanted)
            else:
                parts.append(self._read_whole(selection, is_wanted))
        cut.sort(key=lambda selection: (selection.chunk.source, selection.chunk.first_line))
        parts += (self._read_cut([*alike], is_wanted) for _, alike in groupby(cut, _describe_start))
        return join_lines(parts)

    def _has_independent_lines(self, chunk: Row, block: LineBlock) -> bool:
        """Return whether the time of a line with a usual timestamp can be read without the rest of its chunk."""
        clock = self._clocks.get(chunk.source)
        if clock is None or not is_usual(chunk) or ESCAPE in block.text or _may_repeat_an_hour(clock, chunk):
            return False
        # Such a small offset is corrected only if some line of the chunk has a fraction of a second.
        if clock.corrects_only_fractions:
            return bool((classify_stamps(block.text, *block.bounds) == WHOLE_SECONDS).all())
        return True

    def _read_whole(self, selection: Selection, is_wanted: TimeTest) -> FoundLines:
        chunk, indices = selection.chunk, selection.indices
        lines = unpack_chunk(self._store, chunk, selection.text)
        indices = indices[indices < len(lines.ts)]
        is_kept = self._test_times(lines.ts[indices], is_wanted, chunk.since, chunk.until)
        if self._nodes:
            is_kept &= lines.match_nodes(self._nodes)[indices]
        return self._make_columns(lines, indices[is_kept], indices[is_kept] + chunk.first_line)

    def _read_cut(self, selections: Sequence[Selection], is_wanted: TimeTest) -> FoundLines:
        first = selections[0].chunk
        numbers = np.concatenate([selection.indices + selection.chunk.first_line for selection in selections])
        text = b"".join(selection.text for selection in selections)
        lines = unpack_chunk(self._store, first, text, indices=(numbers - first.first_line).tolist())
        spans = [(selection.chunk.since, selection.chunk.until) for selection in selections]
        since, until = np.repeat(spans, [len(selection.indices) for selection in selections], axis=0).T
        kept = np.flatnonzero(self._test_times(lines.ts, is_wanted, since, until))
        return self._make_columns(lines, kept, numbers[kept])

    def _test_times(
        self, times: np.ndarray, is_wanted: TimeTest, since: float | np.ndarray, until: float | np.ndarray
    ) -> np.ndarray:
        if self._within_spans:
            return np.asarray(is_wanted(times) & (times >= since) & (times <= until))
        return is_wanted(times)

    def _make_columns(self, lines: ChunkLines, indices: np.ndarray, numbers: np.ndarray) -> FoundLines:
        chunk, count = lines.chunk, len(indices)
        nodes = self._index.number_nodes((*lines.nodes, chunk.node))  # the last is for lines that name no host
        return FoundLines(
            lines.ts[indices],
            np.full(count, self._index.file_numbers[chunk.source]),
            np.full(count, nodes[-1]) if lines.owners is None else nodes[lines.owners[indices]],
            numbers + chunk.above,
            lines.quote(self._store, indices).text if self._with_text else np.full(count, None),
            _find_whole_seconds(lines, indices),
            np.zeros(count, np.int64),
        )

    def _read_service_pages(self, selection: Selection, is_wanted: TimeTest) -> Iterator[FoundLines]:
        log = self._index.services[selection.chunk.source]
        file, (node,) = self._index.file_numbers[log.source.id], self._index.number_nodes([log.source.node])
        wanted = selection.indices + (selection.chunk.first_line - 1)
        for page in sort_distinct(wanted // PAGE_LINES).tolist():
            if not (rows := log.read_timed_text(self._store, page)):
                continue
            indices, times, texts = zip(*rows, strict=True)
            places, ts, zeros = np.array(indices) + page * PAGE_LINES, np.array(times), np.zeros(len(rows), np.int64)
            is_coarse = find_coarse_lines(LoggedLines(zeros, places, ts), texts)
            numbers = places + log.source.first_line
            lines = FoundLines(ts, zeros + file, zeros + node, numbers, np.array(texts, object), is_coarse, zeros)
            yield lines.select(np.isin(places, wanted) & is_wanted(ts))


def _describe_start(selection: Selection) -> tuple[object, ...]:
    """Return what completes the timestamps of a chunk, so that chunks with the same result can be read together."""
    chunk = selection.chunk
    return chunk.source, chunk.first_year, chunk.first_zone, chunk.first_local // DAY_S


def _may_repeat_an_hour(clock: NodeClock, chunk: Row) -> bool:
    """Return whether the zone's offset may change near a chunk, in which case the order of its lines matters."""
    if not isinstance(clock.zone, ZoneInfo):
        return False
    if not 0 <= chunk.since <= chunk.until <= min(chunk.since + MAX_CUT_SPAN_S, 2.0**33):
        return True
    before, after = (datetime.fromtimestamp(at, clock.zone) for at in (chunk.since - DAY_S, chunk.until + DAY_S))
    return before.utcoffset() != after.utcoffset()


def _find_whole_seconds(lines: ChunkLines, indices: np.ndarray) -> np.ndarray:
    """Return for some lines whether their timestamp has whole seconds."""
    stamps = classify_stamps(lines.text, lines.starts[indices], lines.ends[indices])
    is_coarse: np.ndarray = stamps == WHOLE_SECONDS
    if (is_other := stamps == OTHER_STAMP).any():
        rows = np.flatnonzero(np.isin(lines.ts, lines.ts[indices[is_other]]))
        stops = np.minimum(lines.ends[rows], lines.starts[rows] + MAX_CLOCK_END)
        bounds = zip(lines.starts[rows].tolist(), stops.tolist(), strict=True)
        heads = [lines.text[start:stop].decode("ascii", "replace") for start, stop in bounds]
        by_row = find_coarse_lines(LoggedLines(np.zeros_like(rows), rows, lines.ts[rows]), heads)
        is_coarse[is_other] = by_row[np.searchsorted(rows, indices[is_other])]
    return is_coarse
