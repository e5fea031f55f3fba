"""Decompression, recognised by content, and the guards against data that expand without end.

Every byte that came before a cut or damage is handed on; the libraries' own file objects drop the last of them.
"""

import bz2
import lzma
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Protocol, cast

import zstandard
from isal import isal_zlib

from pcmklog.bundle.limits import Limits, UnpackBudget
from pcmklog.bundle.streams import CHUNK, BrokenError, LimitError, Stream

GZIP_WITH_HEADER = 31
# `xz -9` needs 65 MiB to decode; a header may ask for 4 GiB.
XZ_MEMORY = 256 << 20
# A block of zstd takes four bytes and may give 128 KiB, all at once: that many blocks fit into memory.
ZSTD_FEED = 1 << 10
FEED = 1 << 16

PROBE_BYTES = 1 << 16
LINE_BYTES = 128  # a longer line counts as several


class Decoder(Protocol):
    """An incremental decompressor with the interface of `bz2.BZ2Decompressor`."""

    @property
    def eof(self) -> bool: ...

    @property
    def needs_input(self) -> bool: ...

    @property
    def unused_data(self) -> bytes: ...

    def decompress(self, data: bytes, max_length: int, /) -> bytes: ...


class _Adapter:
    """Gives the decompressor of another library the interface of `Decoder`."""

    def __init__(self, decompressor: Any) -> None:
        self._decompressor = decompressor
        self.needs_input = True

    @property
    def eof(self) -> bool:
        return bool(self._decompressor.eof)

    @property
    def unused_data(self) -> bytes:
        return bytes(self._decompressor.unused_data)


class _Gzip(_Adapter):
    def __init__(self) -> None:
        super().__init__(isal_zlib.decompressobj(wbits=GZIP_WITH_HEADER))

    def decompress(self, data: bytes, max_length: int, /) -> bytes:
        out: bytes = self._decompressor.decompress(self._decompressor.unconsumed_tail + data, max_length)
        # With a full buffer there may be more to come, even if all input was taken.
        self.needs_input = not self._decompressor.unconsumed_tail and len(out) < max_length
        return out


class _Zstd(_Adapter):
    def __init__(self) -> None:
        super().__init__(zstandard.ZstdDecompressor().decompressobj())

    def decompress(self, data: bytes, _max_length: int, /) -> bytes:
        """Decompress all of the data: zstandard takes no maximum length, so `ZSTD_FEED` bounds the input."""
        out: bytes = self._decompressor.decompress(data)
        return out


@dataclass(frozen=True)
class Codec:
    """A compression format: its name, file suffix, magic bytes and decoder."""

    name: str
    suffix: str
    starts: tuple[bytes, ...]
    decoder: Callable[[], Decoder]
    feed: int = FEED


def _xz() -> Decoder:
    return lzma.LZMADecompressor(lzma.FORMAT_XZ, memlimit=XZ_MEMORY)


# Frames of which pzstd and others write a note to themselves.
ZSTD_SKIPPED = tuple(bytes([n, 0x2A, 0x4D, 0x18]) for n in range(0x50, 0x60))
CODECS = (
    Codec("gzip", ".gz", (b"\x1f\x8b\x08",), _Gzip),
    # The digits of pi begin a block, those of its root end a stream without any; `BZh` alone may be text.
    Codec(
        "bzip2",
        ".bz2",
        tuple(b"BZh%d" % n + d for n in range(1, 10) for d in (b"1AY&SY", b"\x17rE8P\x90")),
        bz2.BZ2Decompressor,
    ),
    Codec("xz", ".xz", (b"\xfd7zXZ\0",), _xz),
    Codec("zstd", ".zst", (b"\x28\xb5\x2f\xfd", *ZSTD_SKIPPED), _Zstd, ZSTD_FEED),
)
LONGEST_START = 10
ERRORS: tuple[type[Exception], ...] = (
    cast("type[Exception]", isal_zlib.error),
    lzma.LZMAError,
    zstandard.ZstdError,
    OSError,
    ValueError,
    EOFError,
)


def detect_codec(head: bytes) -> Codec | None:
    """Return the compression format that these first bytes indicate, or None."""
    return next((known for known in CODECS if head.startswith(known.starts)), None)


class DecompressingReader:
    """Reads compressed data, treating concatenated streams (as pbzip2 writes them) as one."""

    def __init__(self, known: Codec, source: Stream, budget: UnpackBudget, limits: Limits) -> None:
        self._codec = known
        self._source = source
        self._budget = budget
        self._limits = limits
        self._decoder = known.decoder()
        self._input = b""
        self._ready = b""
        self._ready_from = 0  # where what was not given yet begins
        self._taken = self._given = 0

    def pull(self, size: int) -> bytes:
        """Up to `size` bytes of content; raises BrokenError where they end too early."""
        while self._ready_from == len(self._ready):
            if self._budget.spent or (self._decoder.eof and not self._next_stream()):
                return b""
            self._ready, self._ready_from = self._allowed(self._decode()), 0
        part = self._ready[self._ready_from : self._ready_from + size]
        self._ready_from += len(part)
        return part

    def _decode(self) -> bytes:
        data, self._input = self._input, b""
        if self._decoder.needs_input and not data:
            data = self._source.read(self._codec.feed)
            self._taken += len(data)
            self._budget.count_packed(len(data))
            if not data:
                self._source.raise_read_error()
                raise BrokenError(f"The {self._codec.name} data are cut off.")
        try:
            return self._decoder.decompress(data, CHUNK)
        except ERRORS as error:
            raise BrokenError(f"The {self._codec.name} data are damaged: {str(error).rstrip('.')}.") from error

    def _next_stream(self) -> bool:
        rest = self._decoder.unused_data
        while len(rest := rest.lstrip(b"\0")) < LONGEST_START and (more := self._source.read(self._codec.feed)):
            rest += more
        if not rest:
            return False
        if not rest.startswith(self._codec.starts):
            raise BrokenError(f"There are other data after the {self._codec.name} data.")
        self._decoder, self._input = self._codec.decoder(), rest
        return True

    def _allowed(self, data: bytes) -> bytes:
        self._given += len(data)
        if self._given > max(self._limits.expansion_from, self._taken * self._limits.expansion):
            raise LimitError(
                f"It expands more than {self._limits.expansion} times (limit `expansion`); the rest was left out."
            )
        return data[: self._budget.grant(len(data))]


# Stop unpacking a file that repeats the same lines without end.
#
# The expansion ratio alone cannot tell such a file from a real message storm, which may also compress a thousand times.
# In a real log the clock advances, so new lines keep coming.


class RepetitionGuard:
    """Guards against decompression bombs: stops a highly compressed stream that repeats lines without end."""

    def __init__(self, source: Stream, limits: Limits, budget: UnpackBudget) -> None:
        self._source = source
        self._limits = limits
        self._budget = budget
        self._known_lines: set[bytes] = set()
        self._repeated_lines = self._repeated_bytes = 0
        self._packed_before = budget.packed_before

    def pull(self, size: int) -> bytes:
        """Return up to `size` bytes; raise LimitError at the limit `repeats`."""
        data = self._source.read(size)
        if not self._repeats_known_lines(data):
            self._repeated_lines = self._repeated_bytes = 0
            self._packed_before = self._budget.packed_before
            return data
        self._repeated_lines += max(data.count(b"\n"), len(data) // LINE_BYTES)
        self._repeated_bytes += len(data)
        packed = self._budget.packed - self._packed_before
        if self._repeated_lines > self._limits.repeats and self._repeated_bytes > packed * self._limits.expansion:
            raise LimitError(
                f"It unpacks to the same lines more than {self._limits.repeats:,} times in a row (limit `repeats`); "
                "the rest was left out."
            )
        return data

    def _repeats_known_lines(self, data: bytes) -> bool:
        """Return whether the data have whole lines, and none that is new."""
        end = data.rfind(b"\n")
        start = data.rfind(b"\n", 0, max(end, 0))
        # An ordinary log pays only for this search: its last line does not stand at the beginning too.
        if start < 0 or data.find(data[start : end + 1], 0, min(start + 1, PROBE_BYTES)) < 0:
            return False
        lines = set(data[data.find(b"\n") + 1 : end].split(b"\n"))
        if lines <= self._known_lines:
            return True
        self._known_lines = lines
        return False
