"""Decompress chunks of the cached text in threads, since zstd and hyperscan release Python's global lock."""

import os
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from functools import cached_property

import numpy as np

from pcmklog.database.rawtext import FRAMES_PER_QUERY, decompress_frame
from pcmklog.ingest.files.blocks import find_line_bounds
from pcmklog.store import Row, Store

THREADS = min(os.cpu_count() or 1, 4)


class LineBlock:
    """Whole lines of text.  Their bounds are computed on first use, because most blocks have no match."""

    def __init__(self, text: bytes) -> None:
        self.text = text

    @cached_property
    def bounds(self) -> tuple[np.ndarray, np.ndarray]:
        """Return the offsets at which the lines begin, and those of their line breaks."""
        return find_line_bounds(self.text)

    def cut_lines(self, indices: np.ndarray) -> list[bytes]:
        """Return the lines with these indices, each with its line break."""
        starts, ends = self.bounds
        bounds = zip(starts[indices].tolist(), ends[indices].tolist(), strict=True)
        return [self.text[start : end + 1] for start, end in bounds]


def map_chunks[Result](
    store: Store, chunks: Sequence[Row], work: Callable[[Row, LineBlock], Result]
) -> Iterator[Result]:
    """Yield the result of `work` for each chunk, in order.  It may run in a thread, so it must not use `store`."""

    def read_frames(batch: Sequence[Row]) -> list[tuple[Row, bytes]]:
        store.frames.expect([(chunk.place, chunk.size) for chunk in batch])
        return [(chunk, store.frames.read(chunk.place, chunk.size)) for chunk in batch]

    def work_on(frames: Sequence[tuple[Row, bytes]]) -> list[Result]:
        return [work(chunk, LineBlock(decompress_frame(frame))) for chunk, frame in frames]

    if len(chunks) <= FRAMES_PER_QUERY:
        yield from work_on(read_frames(chunks))
        return
    pool = ThreadPoolExecutor(THREADS)
    pending: deque[Future[list[Result]]] = deque()
    try:
        for begin in range(0, len(chunks), FRAMES_PER_QUERY):
            pending.append(pool.submit(work_on, read_frames(chunks[begin : begin + FRAMES_PER_QUERY])))
            if len(pending) > THREADS:
                yield from pending.popleft().result()
        while pending:
            yield from pending.popleft().result()
    finally:
        # If the reader has stopped early, the garbage collector may get here in one of the pool's own threads.
        pool.shutdown(wait=not pending, cancel_futures=True)
