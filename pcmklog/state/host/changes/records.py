"""Find the records that have certain words, in the logs of the system and of other programs.

Only the chunks that the scanner marked are unpacked, one at a time.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from math import inf

import numpy as np

from pcmklog.common.decoding import decode_part
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rawtext import read_chunk_text
from pcmklog.ingest.files.blocks import find_line_bounds
from pcmklog.ingest.files.markers import Marker
from pcmklog.ingest.shapes.records import MAX_HEADER
from pcmklog.ingest.time.node_clock import get_clock
from pcmklog.ingest.time.raw_lines import find_chunks, unpack_chunk, unpack_records
from pcmklog.model import Line
from pcmklog.parsers import formats
from pcmklog.parsers.cleanup import nul_bytes
from pcmklog.parsers.timestamps.finder import remove_colours
from pcmklog.state.host.logs.search import Hit, find_marks
from pcmklog.state.host.logs.service_logs import NO_SERVICE_LOG
from pcmklog.store import Row, Store

ESCAPED_CONTROL = compile_lazily(r"#0(?:11|12|15|35)")  # as rsyslog writes them
INDENTED_LINES = compile_lazily(rb"(?:\n {16}.*)*")  # journalctl aligns the further lines of a message with its first


Place = tuple[int, int]
"""A chunk, by its source and its first line."""


def find_records(
    store: Store, marker: Marker, words: Sequence[bytes], is_wanted: Callable[[str], bool] = bool
) -> Iterator[Hit]:
    """Yield the records that have one of the words, file by file; `is_wanted` is asked before their times are read.

    They are those of the chunks with a marker, and of the next chunk, in which what one of them began may end.
    """
    return read_records(store, list_marked_places(store, marker), words, is_wanted)


def list_marked_places(store: Store, marker: Marker) -> set[Place]:
    """Return the chunks with a marker, and the next of each."""
    bits = int(marker)  # to combine flags is slow
    marked = (chunk for chunk in store.chunks if chunk.signs & bits)
    return {(chunk.source, chunk.first_line + step) for chunk in marked for step in (0, chunk.lines)}


def read_records(
    store: Store, places: Collection[Place], words: Sequence[bytes], is_wanted: Callable[[str], bool] = bool
) -> Iterator[Hit]:
    """Yield the records of some chunks that have one of the words."""
    if not places:
        return
    logs = (chunk for chunk in find_chunks(store, -inf, inf) if get_place(chunk) in places)
    yield from search_logs(store, logs, words, is_wanted)
    texts = {source.id: source for source in store.sources if source.role == "text"}
    for chunk in sorted((chunk for chunk in store.chunks if get_place(chunk) in places), key=get_place):
        if (source := texts.get(chunk.source)) and not NO_SERVICE_LOG.search(source.path):
            records = _cut_records(read_chunk_text(store.frames, chunk), words, is_wanted)
            yield from _add_times(store, source, chunk, records)


def search_logs(
    store: Store, chunks: Iterable[Row], words: Sequence[bytes], is_wanted: Callable[[str], bool] = bool
) -> Iterator[Hit]:
    """Yield the records that have one of the words, from chunks as `find_chunks` returns them."""
    for chunk in sorted(chunks, key=get_place):
        text = read_chunk_text(store.frames, chunk)
        if not any(word in text for word in words):
            continue
        lines = unpack_records(store, chunk) if chunk.signs & Marker.RESET else unpack_chunk(store, chunk, text)
        records = _cut_records(lines.readable, words, is_wanted)
        found = lines.select(np.array([*records], int))
        for (index, record), ts, node in zip(records.items(), found.ts.tolist(), found.node, strict=True):
            yield Hit(ts, node, record, lines.get_proof(index))


def _add_times(store: Store, source: Row, chunk: Row, records: Mapping[int, str]) -> Iterator[Hit]:
    clock = get_clock(store, source.node)
    for index, line in records.items():
        for record in nul_bytes.split_records(remove_colours(line)):
            if (ts := clock.read_time(record)) is not None:
                yield Hit(ts, source.node, record, Line(source.id, chunk.first_line + index))


def _cut_records(text: bytes, words: Sequence[bytes], is_wanted: Callable[[str], bool]) -> dict[int, str]:
    """Return the records with one of the words by the index of their first line, with their line breaks."""
    starts, ends = find_line_bounds(text)
    records = {}
    for index in sorted({*ends.searchsorted(find_marks(words, text)).tolist()}):
        record = decode_part(text[starts.item(index) : ends.item(index)]).rstrip("\r")
        if " - " in record[:MAX_HEADER]:
            record = _respell_header(record)
        if not is_wanted(record):
            continue
        if not record[:1].isspace() and (further := INDENTED_LINES.match(text, ends.item(index))):
            record = "\n".join([record, *map(str.strip, decode_part(further[0]).split("\n")[1:])])
        records[index] = ESCAPED_CONTROL.sub(lambda found: chr(int(found[0][1:], 8)), record)
    return records


def _respell_header(record: str) -> str:
    """Return a record of RFC 5424, the form that exports get too, with `program[pid]:` before its message."""
    line = record.encode()
    header = next(filter(None, (form.HEADER.match(line) for form in formats())), None)
    if header is None or not header.groupdict().get("prog") or header[0].rstrip().endswith(b":"):
        return record
    pid = header.groupdict().get("pid") or b""
    tag = header["prog"] + (b"[%s]" % pid if pid.isdigit() else b"")
    return decode_part(b"%s%s: %s" % (line[: header.start("prog")], tag, line[header.end() :].lstrip()))


def get_place(chunk: Row) -> Place:
    """Return what a chunk is known by."""
    return chunk.source, chunk.first_line
