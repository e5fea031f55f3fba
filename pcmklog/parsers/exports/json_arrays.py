"""Parse a long JSON array of objects piece by piece: as a whole it would take seven times its size in memory.

It is cut where an object begins as the first one does.  A cut is right if the piece before it is valid JSON.
"""

from collections.abc import Iterable, Iterator
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.exports.objects import parse_json

PIECE_BYTES = 1 << 20
MIN_PIECE_BYTES = 1 << 18
FIRST_OBJECT = compile_lazily(rb'\s*\[(?:[ \t\r]*\n)?([ \t]*\{\s*"[^"\n]*")')


def split_array(blocks: Iterable[bytes], *, at_lines: bool) -> Iterator[tuple[bytes, list[Any] | None]]:
    """Yield the text in pieces, each with its objects; `at_lines` makes them whole lines.

    A short text, one that is no such array, and all from the first damage on come in blocks, with None.
    """
    blocks, text, opening = iter(blocks), b"", b""
    for block in blocks:
        text += block
        if len(text) < PIECE_BYTES + MIN_PIECE_BYTES:
            continue
        if not opening and (first := FIRST_OBJECT.match(text)):
            opening = b"\n" * at_lines + first[1]
        cut = text.rfind(opening, MIN_PIECE_BYTES, -MIN_PIECE_BYTES) if opening else -1
        objects = parse_piece(piece := text[: cut + at_lines]) if cut > 0 else None
        if objects is None:
            break
        yield piece, objects
        text = text[len(piece) :]
    else:
        if opening and (objects := parse_piece(text)) is not None:
            yield text, objects
            return
    yield text, None
    yield from ((block, None) for block in blocks)


def parse_piece(text: bytes) -> list[Any] | None:
    """Parse some consecutive objects of an array, with or without its brackets.

    >>> parse_piece(b'{"a": 1}, {"a": 2},'), parse_piece(b'{"a": 3}]'), parse_piece(b'{"a": [{"a": 1},')
    ([{'a': 1}, {'a': 2}], [{'a': 3}], None)
    """
    objects: list[Any] | None = parse_json(b"[%s]" % text.strip().removeprefix(b"[").removesuffix(b"]").rstrip(b","))
    return objects
