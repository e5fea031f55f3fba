"""Text as UTF-8 with line feeds, which is all that the parsers know.

PowerShell and the Windows Event Viewer write UTF-16, Notepad puts a byte order mark in front of UTF-8, old Macs and
some spreadsheets end lines with a carriage return, notes and web pages with a line separator of Unicode, Word with a
vertical tab, printed pages begin with a form feed, and a file that was open when the node lost power, or that logrotate
truncated under a daemon, begins with zeros.
"""

from collections.abc import Iterator
from functools import partial
from typing import NamedTuple

from pcmklog.bundle.files import is_text
from pcmklog.bundle.streams import CHUNK, Stream, open_pieces
from pcmklog.common.decoding import make_decoder, name_marked_encoding
from pcmklog.common.lazy_regex import compile_lazily

SHOWN = {"utf-8": "UTF-8 with a byte order mark", "utf-16le": "UTF-16", "utf-16be": "UTF-16"}
# Line and paragraph separator, vertical tab; a form feed ends no line.
SEPARATED_BY = (b"\x0b", b"\x0c", b"\xe2\x80\xa8", b"\xe2\x80\xa9")
SEPARATORS = compile_lazily(rb"(?:\xe2\x80[\xa8\xa9]|\x0b)(?:\r?\n)?|\x0c")
BEGUN = compile_lazily(rb"(?:(?:\xe2\x80[\xa8\xa9]|\x0b)\r?|\xe2\x80?)\Z")
LONGEST_BEGUN = 4  # bytes


class Utf8Stream(NamedTuple):
    """A stream converted to UTF-8, its original encoding ("" if unchanged) and the leading NUL bytes skipped."""

    stream: Stream
    encoding: str = ""
    zeros: int = 0


def convert_to_utf8(stream: Stream, head: int) -> Utf8Stream:
    """Convert a stream to UTF-8 with line feeds, judging its line endings by its first `head` bytes.

    A stream without a byte order mark is not decoded, because it may be binary and the scanner works on bytes.
    """
    zeros = _skip_zeros(stream, head)
    if encoding := name_marked_encoding(stream.head(head)):
        stream = open_pieces(_decode(stream))
    first = stream.head(head)
    if b"\r" in first and b"\n" not in first and b"\0" not in first:
        stream = open_pieces(data.replace(b"\r", b"\n") for data in _read_pieces(stream))
    if any(mark in first for mark in SEPARATED_BY) and b"\0" not in first and is_text(first):
        stream = open_pieces(map(_replace_separators, _cut_between_separators(stream)))
    return Utf8Stream(stream, SHOWN.get(encoding, ""), zeros)


def _skip_zeros(stream: Stream, size: int) -> int:
    """Leaves out the zeros at the beginning; gives how many."""
    skipped = 0
    while (head := stream.head(size)).startswith(b"\0\0"):
        count = len(head) - len(head.lstrip(b"\0"))
        stream.read(count)
        skipped += count
        if stream.file is not None and count == len(head):
            skipped += stream.skip_hole()
    return skipped


def _read_pieces(stream: Stream) -> Iterator[bytes]:
    return iter(partial(stream.read, CHUNK), b"")


def _decode(stream: Stream) -> Iterator[bytes]:
    decoder = make_decoder()
    for data in _read_pieces(stream):
        yield decoder.decode(data).encode()
    yield decoder.decode(b"", final=True).encode()


def _cut_between_separators(stream: Stream) -> Iterator[bytes]:
    """Yield pieces of which none ends within a line separator."""
    rest = b""
    for more in _read_pieces(stream):
        data = rest + more
        found = BEGUN.search(data, max(0, len(data) - LONGEST_BEGUN))
        cut = found.start() if found else len(data)
        rest = data[cut:]
        yield data[:cut]
    yield rest


def _replace_separators(data: bytes) -> bytes:
    return SEPARATORS.sub(lambda found: b"" if found[0] == b"\x0c" else b"\n", data)
