"""Read the lines of all nodes in a time range, known messages or not, in the order of the cluster's time.

The chunks say from when to when they are, so few are unpacked.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise, repeat
from operator import attrgetter
from typing import NamedTuple

import numpy as np

from pcmklog.common.decoding import decode_part
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rawtext import read_chunk_text, read_texts
from pcmklog.database.rows import add_columns, coalesce, group_rows, sort_rows
from pcmklog.ingest.files.blocks import count_lines, find_line_bounds
from pcmklog.ingest.files.excerpts import may_be_unordered
from pcmklog.ingest.files.markers import Marker
from pcmklog.ingest.time.node_clock import Timestamps, get_own_clock
from pcmklog.ingest.time.rotation import YEARLESS
from pcmklog.ingest.time.shared_logs import map_hosts_to_nodes, measure_clock_spread, read_line_hosts
from pcmklog.ingest.time.years import compute_local_time
from pcmklog.model import Line
from pcmklog.parsers import Layout, apply_layout, formats, unwrap_blocks
from pcmklog.parsers.chain import read_layout
from pcmklog.parsers.cleanup import nul_bytes
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.parsers.timestamps.columns import BlockStart, read_timestamps
from pcmklog.parsers.transform import Context
from pcmklog.store import Row, Store, once
from pcmklog.words import IN_UTC, Zone

MAX_DISORDER_S = 5.0  # seconds by which a line may stand behind later ones; syslog writes late what a busy daemon said
CHUNKS_PER_SLICE = 6  # that begin in one slice of time: what is at hand at once
FEW_PARTS = 8  # of a chunk, whose times are read one by one; those of all its lines take as long
MAX_TIMED_CHUNKS = 128  # whose times are kept; 24 bytes a line
MONTHS_BEFORE_FULL_DATE = 5  # gives a timestamp without a year the year that puts it nearest to the date
COMMON_FORMATS = frozenset(("corosync2", "pacemaker11", "pacemaker2", "syslog", "syslog-iso"))
"""Formats that most logs have: they are known without a look at all, which takes as long as to read 100,000 lines."""


FindRanges = Callable[[bytes], Iterable[tuple[int, int]]]

EXPORTS = ("table", "json-records", "journal-json", "journal-export")
NEXT_JOURNAL_RECORD = b"\n\n__CURSOR="
Span = tuple[int, int]


class RawLine(NamedTuple):
    """A line as it stands in the bundle; one without a timestamp has the time of the line before it.

    `origin` is where its message comes from, if that was asked for; `zone` is the one in which `ts` is shown.
    If a line `is_coarse`, the logs have only its second, and `ts` is its earliest possible time.
    """

    ts: float
    node: str | None
    file: str
    line: int
    text: str
    origin: str = ""
    zone: Zone = IN_UTC
    is_coarse: bool = False


class LineColumns(NamedTuple):
    """Lines as `RawLine` has them, column by column."""

    ts: np.ndarray
    node: np.ndarray
    file: np.ndarray
    line: np.ndarray
    text: np.ndarray


@dataclass(frozen=True)
class ChunkLines:
    """An unpacked chunk: where each line begins and ends, and its time.

    In a log of several nodes, `owners` has for each line the place of its own in `nodes`.  `readable` is the text as
    the scanner saw it, line for line: without colours and wrappers, each record on one line.  `indices` are
    the places of the lines in the chunk, where some were divided.
    """

    chunk: Row
    text: bytes
    starts: np.ndarray
    ends: np.ndarray
    ts: np.ndarray
    nodes: Sequence[str] = ()
    owners: np.ndarray | None = None
    readable: bytes = b""
    indices: Sequence[int] = ()

    def get_proof(self, index: int) -> Line:
        """Return the address of the line with this index."""
        return Line(self.chunk.source, self.chunk.first_line + (self.indices[index] if self.indices else index))

    def match_nodes(self, nodes: Sequence[str]) -> np.ndarray:
        """Return for each line whether it is of one of these nodes."""
        wanted = np.array([node in nodes for node in (*self.nodes, self.chunk.node)])
        return np.asarray(wanted[np.full(len(self.starts), -1) if self.owners is None else self.owners])

    def get_line(self, index: int) -> RawLine:
        """Return the line with this index."""
        return next(iterate_rows(self.select(np.array([index])), IN_UTC))

    def quote(self, store: Store, indices: np.ndarray) -> LineColumns:
        """Return the lines with these indices as they are shown to a reader."""
        some = self.select(indices)
        if store.is_binary_journal(self.chunk.source):
            some.text[:] = store.quote_texts(self.chunk.source, some.text.tolist())
        return some

    def select(self, indices: np.ndarray) -> LineColumns:
        """Return the lines with these indices."""
        chunk, names = self.chunk, np.array([*self.nodes, self.chunk.node], object)  # the last for lines of nobody else
        count = len(indices)
        nodes = names[np.full(count, -1) if self.owners is None else self.owners[indices]]
        numbers = indices + (chunk.above + chunk.first_line)
        places = zip(self.starts[indices].tolist(), self.ends[indices].tolist(), strict=True)
        if count > len(self.starts) // 8 and self.text.isascii():
            text = self.text.decode("ascii")
            decoded = [text[start:end] for start, end in places]
        else:
            decoded = [decode_part(self.text[start:end]) for start, end in places]
        texts = np.empty(count, object)
        texts[:] = [line.rstrip("\r") for line in decoded] if b"\r" in self.text else decoded
        return LineColumns(self.ts[indices], nodes, np.full(count, chunk.path, object), numbers, texts)


def read_raw_lines(store: Store, since: float, until: float, nodes: Sequence[str] = ()) -> Iterator[RawLine]:
    """Yield the lines of some nodes, or of all, from `since` to `until` on the cluster's clock.

    Lines come as they are found: the first ones at once, however many follow.
    """
    for some in read_line_batches(store, since, until, nodes):
        yield from iterate_rows(some, store.zone)


def read_line_batches(store: Store, since: float, until: float, nodes: Sequence[str] = ()) -> Iterator[LineColumns]:
    """Yield the same lines as `read_raw_lines` in columns, some thousand at a time."""
    chunks = find_chunks(store, since, until, nodes)
    begins = [
        since,
        *(chunk.since for chunk in chunks[CHUNKS_PER_SLICE::CHUNKS_PER_SLICE] if chunk.since > since),
        np.nextafter(until, np.inf),
    ]
    at_hand: dict[int, ChunkLines] = {}
    for begin, end in pairwise(begins):
        inside = [chunk for chunk in chunks if chunk.since < end and chunk.until >= begin]
        store.frames.expect([(chunk.place, chunk.size) for chunk in inside if chunk.place not in at_hand])
        at_hand = {c.place: at_hand.get(c.place) or unpack_chunk(store, c) for c in inside}
        if some := _merge_range(store, [*at_hand.values()], begin, end, nodes):
            yield some


def iterate_rows(some: LineColumns, zone: Zone) -> Iterator[RawLine]:
    """Return the lines of a batch one by one."""
    return map(RawLine, *(column.tolist() for column in some), repeat(""), repeat(zone))


def find_first_and_last(
    store: Store, pattern: re.Pattern[bytes], nodes: Sequence[str] = ()
) -> tuple[RawLine, RawLine] | None:
    """Return the first and the last line that match a pattern in the logs of these nodes, or None."""
    chunks = find_chunks(store, -np.inf, np.inf, nodes)
    first: RawLine | None = None
    for chunk, text in read_texts(store.frames, chunks):
        if first and chunk.since > first.ts:
            break
        found = _find_matches(store, chunk, text, pattern, nodes)
        first = min(filter(None, (first, *found[:1])), default=None, key=attrgetter("ts"))
    last = first
    for chunk, text in read_texts(store.frames, sorted(chunks, key=lambda chunk: -chunk.until) if first else ()):
        if last and last is not first and chunk.until < last.ts:
            break
        found = _find_matches(store, chunk, text, pattern, nodes)
        last = max(filter(None, (last, *found[-1:])), default=None, key=attrgetter("ts"))
    return (first, last) if first and last else None


def read_marked_parts(store: Store, marker: Marker, parts: FindRanges) -> Iterator[ChunkLines]:
    """Yield the parts of all chunks that have a marker, source by source in the order of the text.

    `parts` says from where to where the lines of a chunk are wanted: times are read of these only.
    """
    return read_parts(store, (chunk for chunk in find_chunks(store, -np.inf, np.inf) if chunk.signs & marker), parts)


def read_parts(store: Store, chunks: Iterable[Row], parts: FindRanges) -> Iterator[ChunkLines]:
    """Yield the parts of some of the chunks that `find_chunks` returns, in the order of the text."""
    for chunk, text in read_texts(store.frames, sorted(chunks, key=lambda chunk: (chunk.source, chunk.first_line))):
        if wanted := [*parts(text)]:
            yield from cut_parts(store, chunk, text, wanted)


def cut_parts(store: Store, chunk: Row, text: bytes, wanted: list[tuple[int, int]]) -> Iterator[ChunkLines]:
    """Yield the whole lines around some ranges of the text of a chunk."""
    whole = unpack_chunk(store, chunk, text, wanted) if len(wanted) > FEW_PARTS or not is_usual(chunk) else None
    before = counted = 0
    for begin, end in wanted:
        first, stop = text.rfind(b"\n", 0, begin) + 1, text.find(b"\n", end) + 1 or len(text)
        before, counted = before + text.count(b"\n", counted, first), first
        part = chunk._replace(first_line=chunk.first_line + before)
        if whole is None:
            yield unpack_chunk(store, part, text[first:stop])
        else:
            there = slice(before, before + text.count(b"\n", first, stop))
            owners = None if whole.owners is None else whole.owners[there]
            yield ChunkLines(part, text, whole.starts[there], whole.ends[there], whole.ts[there], whole.nodes, owners)


def find_chunks(store: Store, since: float, until: float, nodes: Sequence[str] = ()) -> list[Row]:
    """Return the chunks that may have lines of that time, and of these nodes."""
    shared = map_hosts_to_nodes(store)
    of_them = {source for source, known in shared.items() if any(node in nodes for node in known.values())}
    found = (chunk for chunk in _get_spans(store) if chunk.until >= since and chunk.since <= until)
    return [chunk for chunk in found if not nodes or chunk.node in nodes or chunk.source in of_them]


def _find_matches(
    store: Store, chunk: Row, text: bytes, pattern: re.Pattern[bytes], nodes: Sequence[str]
) -> list[RawLine]:
    """Return the earliest and the latest line of a chunk with the pattern; times are read only where there is one."""
    places = [found.start() for found in pattern.finditer(text)]
    if not places:
        return []
    lines = unpack_chunk(store, chunk, text)
    indices = np.searchsorted(lines.starts, places, "right") - 1
    if nodes and not len(indices := indices[lines.match_nodes(nodes)[indices]]):
        return []
    times = lines.ts[indices]
    return [
        lines.get_line(int(indices[np.argmin(times)])),
        lines.get_line(int(indices[len(times) - 1 - np.argmax(times[::-1])])),
    ]


def _merge_range(
    store: Store, parts: Sequence[ChunkLines], begin: float, end: float, nodes: Sequence[str]
) -> LineColumns | None:
    """Return the lines of a time range in its order, if there are any."""
    inside = (
        (part, np.flatnonzero((part.ts >= begin) & (part.ts < end) & (part.match_nodes(nodes) if nodes else True)))
        for part in parts
    )
    chosen = [part.quote(store, indices) for part, indices in inside if len(indices)]
    return merge_columns(chosen) if chosen else None


def merge_columns(chosen: Sequence[LineColumns]) -> LineColumns:
    """Return the lines of several batches in order of time; those of one time keep their order."""
    order = np.argsort(np.concatenate([some.ts for some in chosen]), kind="stable")
    return LineColumns(*(np.concatenate(column)[order] for column in zip(*chosen, strict=True)))


def is_usual(chunk: Row) -> bool:
    """Return whether nothing stands around its lines."""
    return chunk.format in COMMON_FORMATS or any(chunk.format == known.NAME for known in formats())


def unpack_records(store: Store, chunk: Row) -> ChunkLines:
    """Return the lines of a chunk, with those divided that have a record on each side of a run of NUL."""
    if not chunk.signs & Marker.RESET:
        return unpack_chunk(store, chunk)
    text, indices = nul_bytes.divide_lines(read_chunk_text(store.frames, chunk))
    return unpack_chunk(store, chunk, text, indices=indices)


def unpack_chunk(
    store: Store, chunk: Row, text: bytes = b"", wanted: Sequence[Span] = (), indices: Sequence[int] = ()
) -> ChunkLines:
    """Return the lines of a chunk with their times; `text` is the part of it that is unpacked already.

    If `wanted` has ranges of its bytes, only their lines are sure to have their own times.
    """
    if text:
        return _read_times(store, chunk, text, wanted, indices)
    text, known = read_chunk_text(store.frames, chunk), _get_unpacked(store)
    if chunk.place in known:
        return replace(known[chunk.place], text=text, readable=text)
    lines = _read_times(store, chunk, text, wanted, indices)
    if lines.readable is text and not wanted and len(known) < MAX_TIMED_CHUNKS:
        known[chunk.place] = replace(lines, text=b"", readable=b"")
    return lines


@once
def _get_unpacked(_store: Store) -> dict[int, ChunkLines]:
    """Return the bounds and times of the lines of chunks that were read before, which cost more than their text."""
    return {}


def make_readable(store: Store, chunk: Row, text: bytes, wanted: Sequence[Span] = ()) -> bytes:
    """Return the text of a chunk as the scanner saw it, line for line."""
    shown = b"" if is_usual(chunk) else _unwrap_chunk(store, chunk, text, wanted)
    return shown if shown and count_lines(shown) == count_lines(text) else strip_terminal_codes(text)


def _read_times(store: Store, chunk: Row, text: bytes, wanted: Sequence[Span], indices: Sequence[int]) -> ChunkLines:
    starts, ends = find_line_bounds(text)
    shown = make_readable(store, chunk, text, wanted)
    grid = (starts, ends) if shown is text else find_line_bounds(shown)
    written = Timestamps(
        (np.array(indices) if indices else np.arange(len(ends))) + chunk.first_line,
        *read_timestamps(shown, *grid, _get_block_start(chunk)),
    )
    ts = get_own_clock(store, chunk.node).convert_lines(store, chunk.source, written)
    known = map_hosts_to_nodes(store).get(chunk.source)
    if known is None:
        return ChunkLines(chunk, text, starts, ends, ts, readable=shown, indices=indices)
    names, owners = read_line_hosts(shown, *grid)
    for number, name in enumerate(names):
        if name in known:  # else its clock is not known
            mine = owners == number
            ts[mine] = get_own_clock(store, known[name]).convert_lines(store, chunk.source, written.select(mine))
    nodes = [known.get(name, name) for name in names]
    return ChunkLines(chunk, text, starts, ends, ts, nodes, owners, shown, indices)


def _get_block_start(chunk: Row) -> BlockStart:
    """Return what completes the timestamps of a chunk.

    Timestamps without a year are read as following the month that is returned. If the chunk begins with a full date,
    they come from another log and may be older, so that month lies before the date.
    """
    month = np.datetime64(int(chunk.first_local), "s").astype("datetime64[M]").astype(int)
    if chunk.first_year < YEARLESS:
        year = (chunk.base_year or 2000) + chunk.first_year
    else:
        month -= MONTHS_BEFORE_FULL_DATE
        year = 1970 + int(month // 12)
    return BlockStart(chunk.first_local_time, chunk.first_zone, year, int(month % 12) + 1)


@once_per_bundle
def _get_spans(store: Store) -> list[Row]:
    return sort_rows(
        _list_chunk_spans(store, MAX_DISORDER_S + measure_clock_spread(store)), "since", "source", "first_line"
    )


# ----------------------------------------------------------------------
# Convert a stored chunk of a text with a layout (an export, a mail) to log lines again, line for line.
#
# A chunk from the middle of an export lacks the names of its columns, so it is converted as the beginning of its file
# says.  That takes five times as long as to read a log, so callers name the parts that they need.


def _unwrap_chunk(store: Store, chunk: Row, text: bytes, wanted: Sequence[Span] = ()) -> bytes:
    """Return the log lines of a chunk; if `wanted` has ranges of its bytes, in order, other lines may be empty."""
    known = _get_layouts(store)
    if chunk.source not in known:
        known[chunk.source] = _detect_export(store, chunk)
    if (export := known[chunk.source]) is None:
        return b"".join(readable for _, readable in unwrap_blocks([text], strip_terminal_codes))
    layout, when = export

    def convert(lines: bytes) -> bytes:
        return b"".join(readable for _, readable in apply_layout(layout, [lines], strip_terminal_codes, Context(when)))

    is_document = chunk.format == "json-records" and not text.partition(b"\n")[0].rstrip(b", \r").endswith(b"}")
    if not wanted or len(layout.steps) > 1 or is_document:
        return convert(text)
    records = [*_widen_to_records(chunk.format, text, wanted)]
    converted = iter(convert(b"".join(text[begin:end] for begin, end in records)).split(b"\n"))
    lines: list[bytes] = []
    done = 0
    for begin, end in records:
        lines += [b""] * text.count(b"\n", done, begin)
        lines += [next(converted) for _ in range(text.count(b"\n", begin, end))]
        done = end
    return b"\n".join(lines) + b"\n" * (text.count(b"\n", done) + 1)


@once
def _get_layouts(_store: Store) -> dict[int, tuple[Layout, float | None] | None]:
    """Return the results of `_detect_export` by source, as far as they were needed."""
    return {}


def _detect_export(store: Store, chunk: Row) -> tuple[Layout, float | None] | None:
    """Return the layout of an export of several chunks, and when it was written; None for any other source."""
    chunks = group_rows(store.chunks, "source")[chunk.source] if chunk.format in EXPORTS else []
    if len(chunks) < 2:
        return None
    texts = (read_chunk_text(store.frames, one) for one in sort_rows(chunks, "first_line"))
    when = next(source.mtime for source in store.sources if source.id == chunk.source)
    layout, head = read_layout(texts, strip_terminal_codes, when)
    if layout.names[:1] != [chunk.format]:
        return None
    first, *others = layout.steps
    return Layout((first._replace(sample=first.sample or strip_terminal_codes(head[0])), *others)), when


def _widen_to_records(form: str, text: bytes, wanted: Sequence[Span]) -> Iterator[Span]:
    """Yield the ranges of the whole records that the wanted ones touch, without overlap."""
    done = 0
    for begin, end in wanted:
        if end < done:
            continue
        if form == "journal-export":
            own = text.rfind(NEXT_JOURNAL_RECORD, done, begin + 1)
            above = text.rfind(
                NEXT_JOURNAL_RECORD, done, max(own, 0)
            )  # fields before MESSAGE have the time of that one
            first = above + 2 if above >= 0 else done
            stop = at + 2 if (at := text.find(NEXT_JOURNAL_RECORD, end)) >= 0 else len(text)
        else:
            first, stop = max(text.rfind(b"\n", 0, begin) + 1, done), text.find(b"\n", end) + 1 or len(text)
        if form == "table":  # a quoted cell may have several lines
            first = done if text.count(b'"', done, first) % 2 else first
            is_open = text.count(b'"', first, stop) % 2
            while is_open and stop < len(text):
                start, stop = stop, text.find(b"\n", stop) + 1 or len(text)
                is_open ^= text.count(b'"', start, stop) % 2
        yield first, stop
        done = stop


def _list_chunk_spans(store: Store, slack: float) -> Iterator[Row]:
    """Yield the chunks of logs with their times; an unsteady clock and a repeated hour widen the `slack`."""
    logs = {row.id: row for row in store.sources if row.role == "log" and row.same_as is None}
    for chunk in store.chunks:
        if (log := logs.get(chunk.source)) is None or chunk.last_local is None:
            continue
        clock = get_own_clock(store, log.node)
        local_times = [
            None if local is None else compute_local_time(local, year, log.base_year)
            for local, year in ((chunk.first_local, chunk.first_year), (chunk.last_local, chunk.last_year))
        ]
        first, last = (
            None if shown is None else clock.estimate(shown, own)
            for shown, own in zip(local_times, (chunk.first_zone, chunk.last_zone), strict=True)
        )
        if ends := [end for end in (first, last) if end is not None]:
            if chunk.lines == log.lines and log.first_ts is not None and may_be_unordered(store):
                ends += [log.first_ts, log.last_ts]
            wide = clock.swing_s + max(clock.measure_ambiguity(one) for one in local_times if one is not None) + slack
            yield add_columns(
                chunk, above=log.first_line - 1, path=log.path, format=log.format, node=log.node,
                base_year=log.base_year, slack=wide, first_local_time=coalesce(*local_times),
                first_ts=first, last_ts=last, since=min(ends) - wide, until=max(ends) + wide,
            )  # fmt: skip
