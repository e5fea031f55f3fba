"""Read a time range of the logs that the scanner knows: syslog, the journal, and the files of the cluster's daemons."""

import re
from collections import OrderedDict
from collections.abc import Iterator, Sequence
from functools import cached_property

import numpy as np

from pcmklog.common.decoding import decode_part
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import group_rows
from pcmklog.ingest.files.markers import find_offsets
from pcmklog.ingest.identity.nodes import EMPTY_HOSTS
from pcmklog.ingest.shapes.records import Record, find_host, split_after_timestamp, split_cut_header, split_known_header
from pcmklog.ingest.time.raw_lines import ChunkLines, find_chunks, unpack_records
from pcmklog.parsers import clean_block
from pcmklog.parsers.timestamps.finder import find_timestamp
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.sieve import Sieve
from pcmklog.store import Row, Store, once

CACHED_BYTES = 16 << 20  # of text; its lines are kept as far as they were split
MAX_CONTINUED = 200  # lines above the first one of a range in which its record is sought

MAX_CHUNKS, MAX_DETAIL_CHUNKS = 16, 2  # that are read of a file, from the end of the time range
BUSY_LINES = 1000  # in a chunk of a detail log, from which on its routine lines are left out
ROUTINE = {
    "pacemaker2": (b"\tinfo: ", b"\tdebug: ", b"\ttrace: "),
    "pacemaker11": (b"  info: ", b" debug: ", b" trace: "),
    "corosync2": (b" debug   [", b" trace   ["),
}
"""The formats of detail logs, and what marks their routine lines."""
AGENT_OUTPUT = (b" output [", b":stdout [", b":stderr [")
LEADING_TIME = compile_lazily(rb"(?:[A-Z][a-z]{2} [ 0-3]\d |\d{4}-\d\d-\d\dT)\d\d:\d\d:\d\d(?:\.\d{1,6})?")
CATALOG_MARKS = (b"--", "░░".encode())
"""Begin each line of the general explanation that `journalctl --catalog` prints below a message."""
NO_RECORD = Record("", None, "", "")


class SplitChunk:
    """The lines of a chunk, each split when it is first asked for."""

    def __init__(self, lines: ChunkLines) -> None:
        self._lines, self.size = lines, len(lines.text)
        is_same = lines.readable is lines.text
        self._ends = lines.ends if is_same else np.flatnonzero(np.frombuffer(lines.readable, np.uint8) == ord("\n"))
        self._split: dict[int, LogLine] = {}
        self._records: dict[bytes, Record] = {}  # by the text behind the time, for a log repeats itself

    def select(self, node: str | None, since: float, until: float) -> list[int]:
        """Return the indices of the lines of a node in a time range."""
        lines = self._lines
        inside = (lines.ts >= since) & (lines.ts <= until) & (lines.match_nodes([node]) if node else True)
        if lines.chunk.format in ROUTINE and np.count_nonzero(inside) > BUSY_LINES:
            inside &= ~self._routine
        return [*np.flatnonzero(inside).tolist()]

    def sift(self, indices: Sequence[int], marks: Sequence[bytes], sieve: Sieve) -> Iterator[LogLine]:
        """Yield those of these lines that have one of the marks in any case, and pass the sieve."""
        marked = self._find_marked(marks, self._lines.readable.lower())
        return (self.get_line(index) for index in indices if marked[index] and sieve.admit(self._decode(index)))

    @cached_property
    def _routine(self) -> np.ndarray:
        text, routine = self._lines.readable, ROUTINE[self._lines.chunk.format]
        return np.asarray(self._find_marked(routine, text) & ~self._find_marked(AGENT_OUTPUT, text))

    def _find_marked(self, marks: Sequence[bytes], text: bytes) -> np.ndarray:
        """Return for each line whether it has one of the marks."""
        marked = np.zeros(len(self._ends), bool)
        marked[np.searchsorted(self._ends, [at for mark in marks for at in find_offsets(text, mark)])] = True
        return marked

    def get_line(self, index: int) -> LogLine:
        """Return the line with this index; its message may be empty."""
        if (line := self._split.get(index)) is None:
            lines, chunk, text = self._lines, self._lines.chunk, self._get_text(index)
            owner = -1 if lines.owners is None else lines.owners[index]
            node = chunk.node if owner < 0 else lines.nodes[owner]
            if node in EMPTY_HOSTS:  # no line of the cluster names the host
                node = find_host(text) or node
            record = NO_RECORD if self._is_catalog_text(index) else self._split_header(text)
            record = record or self._find_record_above(index).continue_with(self._decode(index))
            line = self._split[index] = LogLine(lines.ts.item(index), node, chunk.path, lines.get_proof(index), *record)
        return line

    def search(self, indices: Sequence[int], pattern: re.Pattern[bytes]) -> list[int]:
        """Return those of these lines in which a pattern is found."""
        if not indices:
            return []
        begin = self._ends.item(indices[0] - 1) + 1 if indices[0] else 0
        found = pattern.finditer(self._lines.readable, begin, self._ends.item(indices[-1]))
        return sorted({*self._ends.searchsorted([match.start() for match in found]).tolist()}.intersection(indices))

    def _get_text(self, index: int) -> bytes:
        return self._lines.readable[self._ends.item(index - 1) + 1 if index else 0 : self._ends.item(index)]

    def _decode(self, index: int) -> str:
        return decode_part(self._get_text(index))

    def _is_catalog_text(self, index: int) -> bool:
        """Return whether a line belongs to an explanation from systemd's catalog, which begins with its subject."""
        for above in range(index, max(index - MAX_CONTINUED, -1), -1):
            mark, _, rest = self._get_text(above).partition(b" ")
            if mark not in CATALOG_MARKS or rest.startswith((b"Boot ", b"Reboot ")):
                return False
            if rest.startswith(b"Subject: "):
                return True
        return False

    def _split_header(self, text: bytes) -> Record | None:
        time = LEADING_TIME.match(text)
        rest = text[time.end() :] if time else b""
        if record := self._records.get(rest):
            return record
        if record := split_known_header(text, self._lines.chunk.format):
            return self._records.setdefault(rest, record) if rest else record
        if record := split_known_header(clean_block(text + b"\n")[:-1]) or split_cut_header(text):
            return record
        stamp = find_timestamp(line := decode_part(text), self._lines.chunk.until)
        return split_after_timestamp(line, stamp, "") if stamp else None

    def _find_record_above(self, index: int) -> Record:
        for above in range(index - 1, max(index - MAX_CONTINUED, 0) - 1, -1):
            if line := self._split.get(above):
                return Record(line.program, line.pid, line.level, line.message)
            if record := self._split_header(self._get_text(above)):
                return record
        return NO_RECORD


def read_system_logs(  # noqa: PLR0913 - as `read_lines`
    store: Store,
    node: str | None,
    since: float,
    until: float,
    limit: int,
    *,
    skipped_formats: tuple[str, ...] = (),
    having: re.Pattern[bytes] | None = None,
) -> Iterator[LogLine]:
    """Yield the lines of a time range, file by file; of each the last `limit`, or those of them `having` a match."""
    for chunks in _group_chunks(store, node, since, until):
        if (chunks[0].format or "").startswith(skipped_formats):
            continue
        lines: list[LogLine] = []
        newest_first, left = chunks[::-1], limit
        if len(newest_first) > MAX_DETAIL_CHUNKS:  # the margins of a dense log would use up the limit
            newest_first = [chunk for chunk in newest_first if (chunk.first_ts or since) <= until] or newest_first
        for chunk in newest_first[: MAX_DETAIL_CHUNKS if newest_first[0].format in ROUTINE else MAX_CHUNKS]:
            if left > 0:
                split = _load_chunk(store, chunk)
                indices = split.select(node, since, until)[-left:]
                left -= len(indices)
                lines[:0] = map(split.get_line, split.search(indices, having) if having else indices)
        yield from lines


def sift_system_logs(
    store: Store, place: tuple[str | None, float, float], marks: Sequence[bytes], limit: int
) -> Iterator[LogLine]:
    """Yield the marked lines that say something new, of files with more than `limit` lines of a node and time range.

    Detail logs are left out: no service writes there.
    """
    for chunks in _group_chunks(store, *place):
        if not marks or chunks[0].format in ROUTINE or sum(chunk.lines for chunk in chunks) <= limit:
            continue
        if len(chunks) > MAX_CHUNKS or sum(len(_load_chunk(store, chunk).select(*place)) for chunk in chunks) > limit:
            sieve = Sieve()
            for split in (_load_chunk(store, chunk) for chunk in chunks):
                yield from split.sift(split.select(*place), marks, sieve)


def _group_chunks(store: Store, node: str | None, since: float, until: float) -> list[list[Row]]:
    """Return the chunks of a time range, file by file and in the order of the text."""
    chunks: dict[int, list[Row]] = group_rows(find_chunks(store, since, until, [node] if node else ()), "source")
    return [sorted(chunks[source], key=lambda chunk: chunk.first_line) for source in sorted(chunks)]


def _load_chunk(store: Store, chunk: Row) -> SplitChunk:
    return _get_cache(store).load(store, chunk)


class _ChunkCache:
    """The chunks that were used last.  Their size is limited, not their number: a time range spans many small logs."""

    def __init__(self) -> None:
        self._chunks: OrderedDict[int, SplitChunk] = OrderedDict()
        self._size = 0

    def load(self, store: Store, chunk: Row) -> SplitChunk:
        if (split := self._chunks.get(chunk.place)) is None:
            split = self._chunks[chunk.place] = SplitChunk(unpack_records(store, chunk))
            self._size += split.size
        self._chunks.move_to_end(chunk.place)
        while self._size > CACHED_BYTES and len(self._chunks) > 1:
            self._size -= self._chunks.popitem(last=False)[1].size
        return split


@once
def _get_cache(_store: Store) -> _ChunkCache:
    return _ChunkCache()
