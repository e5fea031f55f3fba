"""The raw text of a bundle: zstd frames one behind the other, in an unlinked temporary file or in a kept database.

It stands beside the tables and not in them while a bundle is read: DuckDB writes large values anew with every
checkpoint (a GB of frames took 26 CPU-seconds and 2.8 GB of memory, as pages at the end 2 and 0.3).
"""

import os
import tempfile
import weakref
from bisect import bisect_right
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from threading import Lock, local
from typing import Any, Protocol

import duckdb
import numpy as np
import zstandard

from pcmklog.common.decoding import decode_part
from pcmklog.common.write_errors import describe_temporary_error
from pcmklog.model import PcmklogError
from pcmklog.parsers.cleanup import nul_bytes

PAGE = 1 << 13
"""Bytes of a page; those of a row group are written, and read, together, and make up 16 MB."""
PAGES = 2048
IN_MEMORY = 1 << 24
PENDING_BYTES = 1 << 16
FRAMES_PER_QUERY = 32
LARGEST_FRAME = 1 << 26  # a block of lines is some MB; whoever made the file, a frame may not unpack without end

MAX_KEPT_BYTES = 24 << 20  # of raw text at hand while reports are written


class FrameSource(Protocol):
    """A source of the zstd frames that hold the raw text of a bundle."""

    def read(self, place: int, size: int) -> bytes: ...

    def expect(self, wanted: Sequence[tuple[int, int]]) -> None:  # noqa: ARG002 - see `SavedFrames`
        """Says which frames, by place and size, will be read next.  Only a saved database makes use of that."""
        return


class FrameSpool(FrameSource):
    """Collects zstd frames in memory, and in a temporary file once there are many."""

    def __init__(self) -> None:
        self._file = tempfile.SpooledTemporaryFile(IN_MEMORY, prefix="pcmklog-")  # noqa: SIM115 - it lives as long as the store
        weakref.finalize(self, self._file.close)
        self.size = 0
        self._pending = bytearray()
        self._reading = Lock()  # the cache is written in a thread

    def append(self, frame: bytes) -> int:
        """Adds a frame; gives its place."""
        place, self.size = self.size, self.size + len(frame)
        self._pending += frame
        if len(self._pending) >= PENDING_BYTES:
            self.flush()
        return place

    def flush(self) -> None:
        """Write the frames that were held back."""
        if not self._pending:
            return
        try:
            self._file.seek(self.size - len(self._pending))
            self._file.write(self._pending)
            self._file.flush()
        except OSError as error:
            raise PcmklogError(
                f"The text of the bundle cannot be stored: {describe_temporary_error(error)}."
            ) from error
        self._pending.clear()

    def read(self, place: int, size: int) -> bytes:
        with self._reading:
            self.flush()
            if self.size > IN_MEMORY:  # a forked helper shares the position in the file
                return os.pread(self._file.fileno(), size, place)
            self._file.seek(place)
            return self._file.read(size)


class FrameFile(FrameSource):
    """Reads zstd frames from a file, which may be deleted meanwhile."""

    def __init__(self, path: Path) -> None:
        self._descriptor = os.open(path, os.O_RDONLY)
        weakref.finalize(self, os.close, self._descriptor)

    def read(self, place: int, size: int) -> bytes:
        return os.pread(self._descriptor, size, place)


class SavedFrames(FrameSource):
    """Reads zstd frames from the table `page` of a saved database."""

    def __init__(self, connection: duckdb.DuckDBPyConnection, database: str) -> None:
        self._connection = connection
        self._query = f"select number, bytes from {database}.page where number between ? and ?"
        self._several = f"select number, bytes from {database}.page where number in (select unnest(?::integer[]))"
        self._expected: dict[int, bytes] = {}

    def read(self, place: int, size: int) -> bytes:
        first, last = place // PAGE, (place + size - 1) // PAGE
        begin = place - first * PAGE
        found = [self._expected.get(number) for number in range(first, last + 1)]
        if None in found:
            rows = self._connection.execute(self._query, [first, last]).fetchall()
            found = [row[1] for row in sorted(rows)]
        return b"".join(filter(None, found))[begin : begin + size]

    def expect(self, wanted: Sequence[tuple[int, int]]) -> None:
        """Reads all of them at once: a query for each frame takes longer than to unpack it."""
        numbers = {number for place, size in wanted for number in range(place // PAGE, (place + size - 1) // PAGE + 1)}
        self._expected = dict(self._connection.execute(self._several, [sorted(numbers)]).fetchall()) if numbers else {}


def split_into_pages(frames: FrameSource, size: int) -> Iterator[tuple[int, list[bytes]]]:
    """Yield the compressed text in batches of fixed-size pages, each with the number of its first page."""
    for begin in range(0, size, PAGE * PAGES):
        data = frames.read(begin, min(PAGE * PAGES, size - begin))
        yield begin // PAGE, [data[place : place + PAGE] for place in range(0, len(data), PAGE)]


def read_texts(frames: FrameSource, chunks: Sequence[Any]) -> Iterator[tuple[Any, bytes]]:
    """Yield each row of the table `chunk` with its text; the frames of several are fetched at once."""
    for begin in range(0, len(chunks), FRAMES_PER_QUERY):
        batch = chunks[begin : begin + FRAMES_PER_QUERY]
        frames.expect([(chunk.place, chunk.size) for chunk in batch])
        for chunk in batch:
            yield chunk, read_chunk_text(frames, chunk)


def read_chunk_text(frames: FrameSource, chunk: Any) -> bytes:
    """Return the text of a row of the table `chunk`."""
    return decompress_frame(frames.read(chunk.place, chunk.size))


def decompress_frame(frame: bytes) -> bytes:
    """Return the text of a frame for reading and quoting, that is, without runs of NUL."""
    return nul_bytes.replace_runs(decompress_original(frame))


class _ThreadState(local):
    """A decompressor serves one thread, and to make it takes longer than to unpack a short frame."""

    def __init__(self) -> None:
        self.decompressor = zstandard.ZstdDecompressor()


_thread = _ThreadState()


def decompress_original(frame: bytes) -> bytes:
    """Decompress a zstd frame; raise zstandard.ZstdError if it is damaged or implausibly large."""
    if not 0 <= zstandard.frame_content_size(frame) <= LARGEST_FRAME:
        raise zstandard.ZstdError("frame of an unlikely size")
    return _thread.decompressor.decompress(frame)


class LineReader:
    """Reads lines of the raw text by source and number, caching the chunks that were last decompressed."""

    def __init__(self, chunks: Iterable[Any]) -> None:
        self._read: dict[int, tuple[bytes, np.ndarray]] = {}
        self._kept_bytes = 0
        self._index: dict[int, tuple[list[Any], list[int]]] = {}  # the chunks of each source, and their first lines
        self.add_chunks(chunks)

    def has_source(self, source: int) -> bool:
        """Return whether the chunks of a source were added."""
        return source in self._index

    def add_chunks(self, chunks: Iterable[Any]) -> None:
        """Add all chunks of further sources."""
        for chunk in sorted(chunks, key=lambda chunk: chunk.first_line):
            own, begins = self._index.setdefault(chunk.source, ([], []))
            own.append(chunk)
            begins.append(chunk.first_line)

    def lines(self, frames: FrameSource, source: int, first: int, last: int) -> list[str]:
        """The lines `first` to `last` of a source."""
        found: list[str] = []
        chunks, begins = self._index.get(source, ([], []))
        for chunk in chunks[max(0, bisect_right(begins, first) - 1) : bisect_right(begins, last)]:
            text, ends = self._chunk(frames, chunk)
            begin, end = max(first - chunk.first_line, 0), min(last + 1 - chunk.first_line, len(ends))
            if end > begin:
                inside = text[ends[begin - 1] + 1 if begin else 0 : ends[end - 1]]
                found.extend(decode_part(line).rstrip("\r") for line in inside.split(b"\n"))
        return found

    def forget_text(self) -> None:
        """Free the chunks that were decompressed."""
        self._read.clear()
        self._kept_bytes = 0

    def _chunk(self, frames: FrameSource, chunk: Any) -> tuple[bytes, np.ndarray]:
        """The text of a chunk, and where its lines end: to cut all of them apart takes longer than to unpack them."""
        if chunk.place not in self._read:
            while self._kept_bytes >= MAX_KEPT_BYTES:
                self._kept_bytes -= len(self._read.pop(next(iter(self._read)))[0])
            text = read_chunk_text(frames, chunk)
            self._kept_bytes += len(text)
            self._read[chunk.place] = text, np.flatnonzero(np.frombuffer(text, np.uint8) == ord("\n"))
        return self._read[chunk.place]
