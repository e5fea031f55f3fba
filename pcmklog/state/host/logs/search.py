"""Find lines by the bytes that they contain, without splitting the lines around them."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import groupby
from typing import NamedTuple

import numpy as np

from pcmklog.common.decoding import decode_part
from pcmklog.common.windows import DAY_S
from pcmklog.database.rawtext import read_chunk_text
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.command_lines import KnownLines
from pcmklog.ingest.files.markers import Marker, find_offsets
from pcmklog.ingest.scanner.matcher import Matcher
from pcmklog.ingest.shapes.rows import DAEMON_FORMATS
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.ingest.time.raw_lines import (
    FEW_PARTS,
    ChunkLines,
    cut_parts,
    find_chunks,
    is_usual,
    unpack_chunk,
    unpack_records,
)
from pcmklog.model import Line
from pcmklog.parsers.cleanup import nul_bytes
from pcmklog.parsers.sorting import STAMPED
from pcmklog.state.host.logs.service_logs import PAGE_LINES, ServiceLog
from pcmklog.store import Row, Store, once

MAX_LINE_BYTES = 1 << 13  # of a longer line, the start is returned
REPEATED_S = 1800  # the least slack of a chunk in a time that daylight saving repeats
AUTOMATON_BYTES = 1 << 20  # of the text times the number of marks, from which an automaton is worth building

_build_finder = lru_cache(16)(Matcher)

MAX_CHUNKS = 32  # of about a megabyte: so much of each file is searched
Marks = tuple[bytes, ...]


class Hit(NamedTuple):
    """A line as it stands in its file, with its time on the cluster's clock."""

    ts: float
    node: str | None
    text: str
    proof: Line


def search_system_logs(
    store: Store, chunks: Iterable[Row], marks: Sequence[bytes], known: KnownLines | None = None
) -> Iterator[Hit]:
    """Yield the lines that have one of the marks, from chunks as `find_chunks` returns them.

    A chunk whose lines with these marks are `known` is seldom unpacked.
    """
    ordered = sorted(chunks, key=lambda chunk: (chunk.source, chunk.first_line))
    for _, run in groupby(ordered, lambda chunk: (chunk.source, chunk.first_local_time // DAY_S, chunk.first_zone)):
        found = ((chunk, _get_dated_lines(chunk, known or {})) for chunk in run)
        for is_known, some in groupby(found, lambda pair: pair[1] is not None):
            if is_known:
                yield from _date_lines(store, [(chunk, lines) for chunk, lines in some if lines])
            else:
                yield from (hit for chunk, _ in some for hit in _search_chunk(store, chunk, marks))


def _get_dated_lines(chunk: Row, known: KnownLines) -> Mapping[int, bytes] | None:
    """Return the known lines of a chunk, unless their times depend on the lines around them."""
    lines = known.get((chunk.source, chunk.first_line))
    if lines is None or chunk.signs & Marker.RESET.value or not is_usual(chunk) or chunk.slack >= REPEATED_S:
        return None
    return lines if all(map(STAMPED.match, lines.values())) else None


def _date_lines(store: Store, found: Sequence[tuple[Row, Mapping[int, bytes]]]) -> Iterator[Hit]:
    """Yield some lines of neighbouring chunks, whose times are read together."""
    if found:
        first, text = found[0][0], b"".join(line for _, lines in found for line in lines.values())
        indices = [chunk.first_line - first.first_line + index for chunk, lines in found for index in lines]
        yield from _list_hits(unpack_chunk(store, first, text, indices=indices), np.arange(len(indices)))


def _search_chunk(store: Store, chunk: Row, marks: Sequence[bytes]) -> Iterator[Hit]:
    text = read_chunk_text(store.frames, chunk)
    spans = [*_find_lines(marks, text)]
    if spans and chunk.signs & Marker.RESET:
        lines = unpack_records(store, chunk)
        starts = [start for start, _ in _find_lines(marks, lines.text)]
        yield from _list_hits(lines, np.searchsorted(lines.ends, starts))
    elif len(spans) > FEW_PARTS:
        lines = unpack_chunk(store, chunk, text, spans)
        yield from _list_hits(lines, np.searchsorted(lines.ends, [start for start, _ in spans]))
    elif spans:
        for lines in cut_parts(store, chunk, text, spans):
            yield from _list_hits(lines, np.zeros(1, int))


def _list_hits(lines: ChunkLines, indices: np.ndarray) -> Iterator[Hit]:
    found = lines.select(indices)
    for index, ts, node, text in zip(indices.tolist(), found.ts.tolist(), found.node, found.text, strict=True):
        yield Hit(ts, node, text[:MAX_LINE_BYTES], lines.get_proof(index))


def search_text(store: Store, source: Row, chunks: Iterable[Row], marks: Sequence[bytes]) -> Iterator[Hit]:
    """Yield the lines that have one of the marks and a timestamp, from chunks of a file of another program."""
    clock = get_clock(store, source.node)
    for chunk in chunks:
        text = read_chunk_text(store.frames, chunk)
        number, counted = chunk.first_line, 0
        for start, end in _find_lines(marks, text):
            number, counted = number + text.count(b"\n", counted, start), start
            line = decode_part(text[start : min(end, start + MAX_LINE_BYTES)]).rstrip("\r")
            for record in nul_bytes.split_records(line):
                is_marked = record == line or any(mark in record.encode() for mark in marks)
                if is_marked and (ts := clock.read_time(record)) is not None:
                    yield Hit(ts, source.node, record, Line(source.id, number))


def get_chunks(store: Store, source: int) -> Sequence[Row]:
    """Return the rows of the table `chunk` that hold a source, in the order of its text."""
    return _group_chunks(store).get(source, ())


@once
def _group_chunks(store: Store) -> dict[int, list[Row]]:
    return dict(group_rows(sorted(store.chunks, key=lambda chunk: chunk.first_line), "source"))


def _find_lines(marks: Sequence[bytes], text: bytes) -> Iterator[tuple[int, int]]:
    """Yield where the lines with a mark begin and end, each line once."""
    end = -1
    for place in find_marks(marks, text):
        if place > end:
            end = found if (found := text.find(b"\n", place)) >= 0 else len(text)
            yield text.rfind(b"\n", 0, place) + 1, end


def find_marks(marks: Sequence[bytes], text: bytes) -> list[int]:
    """Return the offsets at which the marks begin, in order."""
    if len(marks) < 2 or len(marks) * len(text) < AUTOMATON_BYTES or not all(marks):
        return sorted(place for mark in marks for place in find_offsets(text, mark))
    numbers, ends = _build_finder(tuple(marks)).find_hits(text)
    return sorted((ends - np.array([*map(len, marks)])[numbers]).tolist())


def select_system_chunks(
    store: Store, since: float, until: float, nodes: Sequence[str] = (), most: int = MAX_CHUNKS
) -> list[Row]:
    """Return the chunks of a time range in syslog and the journal; of each file the last `most`, or with 0 all."""
    chunks = (
        one for one in find_chunks(store, since, until, nodes) if not (one.format or "").startswith(DAEMON_FORMATS)
    )
    return [chunk for own in group_rows(chunks, "source").values() for chunk in own[-most:]]


def find_in_system_logs(store: Store, chunks: Sequence[Row], marks: Marks) -> Iterator[Hit]:
    """Yield the lines of these chunks that have one of the marks."""
    known = _get_cache(store)
    for chunk in chunks:
        if (chunk.place, marks) not in known:
            known[chunk.place, marks] = [*search_system_logs(store, [chunk], marks)]
        yield from known[chunk.place, marks]


def find_in_service_log(
    store: Store, log: ServiceLog, span: tuple[float, float], marks: Marks, most: int = MAX_CHUNKS
) -> Iterator[Hit]:
    """Yield the lines that have one of the marks, from the last `most` chunks that a log has of a time range."""
    pages, known = log.find_pages(store, *span), _get_cache(store)
    first, last = pages.start * PAGE_LINES, pages.stop * PAGE_LINES
    inside = [one for one in get_chunks(store, log.source.id) if first - one.lines < one.first_line <= last]
    for chunk in inside[-most:]:
        if (chunk.place, marks) not in known:
            known[chunk.place, marks] = [*search_text(store, log.source, [chunk], marks)]
        yield from known[chunk.place, marks]


@once
def _get_cache(_store: Store) -> dict[tuple[int, Marks], list[Hit]]:
    return {}
