"""Read a stream as blocks of whole lines."""

from collections.abc import Iterator
from typing import IO, Protocol

import numpy as np

from pcmklog.parsers.cleanup import nul_bytes

BLOCK_BYTES = 1 << 20
MAX_LINE_BYTES = 1 << 20
SHORT_BYTES = 1 << 12


class StreamCounts(Protocol):
    """What is counted while a stream is read."""

    bytes: int
    cut_lines: int


def read_blocks(stream: IO[bytes], summary: StreamCounts) -> Iterator[bytes]:
    """Yield whole lines in blocks of about BLOCK_BYTES; one beyond MAX_LINE_BYTES is cut, and counted."""
    tail = b""
    skipping = False
    while data := stream.read(BLOCK_BYTES):
        summary.bytes += len(data)
        if len(data) < BLOCK_BYTES and not data.endswith(b"\n"):  # a last line without a newline stays in its block
            more = stream.read(BLOCK_BYTES - len(data))
            summary.bytes += len(more)
            data += more or b"\n"
        data = nul_bytes.shorten_runs(data)
        if skipping:
            newline = data.find(b"\n")
            if newline < 0:
                continue
            data, skipping = data[newline:], False
        cut = data.rfind(b"\n")
        if cut < 0:
            tail += data
            if len(tail) > MAX_LINE_BYTES:
                tail, skipping = tail[:MAX_LINE_BYTES], True
                summary.cut_lines += 1
            continue
        yield b"".join((tail, memoryview(data)[: cut + 1]))
        tail = data[cut + 1 :]
    if tail:
        yield tail + b"\n"


def count_lines(block: bytes) -> int:
    """Return the number of line breaks; in a long text numpy takes a tenth of the time of `bytes.count`."""
    if len(block) < SHORT_BYTES:
        return block.count(b"\n")
    return int(np.count_nonzero(np.frombuffer(block, np.uint8) == ord("\n")))


def cut_texts(data: np.ndarray, starts: np.ndarray, size: int) -> np.ndarray:
    """Return so many bytes of a block from each offset on, as an array of strings; NUL follows the block's end."""
    if (lacking := int(starts.max(initial=0)) + size - len(data)) > 0:
        data = np.concatenate((data, np.zeros(lacking, np.uint8)))
    return np.asarray(np.ndarray(len(data) - size + 1, f"S{size}", data, strides=(1,))[starts])


def find_line_bounds(block: bytes) -> tuple[np.ndarray, np.ndarray]:
    """Return the offsets at which the lines of a block begin, and those of their line breaks."""
    ends = np.flatnonzero(np.frombuffer(block, np.uint8) == ord("\n"))
    return np.concatenate(([0], ends[:-1] + 1)), ends
