"""Lines of the raw text by their numbers; what was unpacked last is kept."""

from bisect import bisect_right
from collections.abc import Iterable
from typing import Any

import numpy as np

from pcmklog.common.decoding import decode_part
from pcmklog.database.rawtext import FrameSource, read_chunk_text

MAX_KEPT_BYTES = 24 << 20  # of raw text at hand while reports are written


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
