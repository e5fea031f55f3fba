"""Streams as blocks of whole lines, plain as the scanner wants them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import IO, Protocol

from pcmklog.parsers.cleanup.terminal import plain

__all__ = ["BLOCK", "LONGEST_LINE", "Counts", "blocks", "plain"]

BLOCK = 1 << 20
LONGEST_LINE = 1 << 20


class Counts(Protocol):
    """What is counted while a stream is read."""

    bytes: int
    cut_lines: int


def blocks(stream: IO[bytes], summary: Counts) -> Iterator[bytes]:
    """Whole lines in blocks of about BLOCK bytes; a line beyond LONGEST_LINE is cut, and counted in `cut_lines`."""
    tail = b""
    skipping = False
    while data := stream.read(BLOCK):
        summary.bytes += len(data)
        if skipping:
            newline = data.find(b"\n")
            if newline < 0:
                continue
            data, skipping = data[newline:], False
        cut = data.rfind(b"\n")
        if cut < 0:
            tail += data
            if len(tail) > LONGEST_LINE:
                tail, skipping = tail[:LONGEST_LINE], True
                summary.cut_lines += 1
            continue
        yield b"".join((tail, memoryview(data)[: cut + 1]))
        tail = data[cut + 1 :]
    if tail:
        yield tail + b"\n"
