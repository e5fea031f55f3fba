r"""Parse JSON, and flatten its objects into columns, also objects that stand in a cell of a table.

{"host": {"name": "alpha"}, "labels": "{\"job\": \"journal\"}"}         host.name, labels.job
{host="alpha", unit="corosync.service"}                               the labels of a stream, as Loki writes them
"""

import json
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily

MAX_DEPTH = 12
LABEL = compile_lazily(rb'([\w.-]+)="((?:[^"\\]|\\.)*)"')
ARROW = compile_lazily(rb'"=>(?=["\[{\d])')
PAIRED = [(name, said) for name in ("name", "key") for said in ("value", "content")]
DECODER = json.JSONDecoder(strict=False)  # a tab may have lost its escape
Row = dict[str, bytes]

PIECE_BYTES = 1 << 20
MIN_PIECE_BYTES = 1 << 18
FIRST_OBJECT = compile_lazily(rb'\s*\[(?:[ \t\r]*\n)?([ \t]*\{\s*"[^"\n]*")')


def expand_cells(row: Mapping[str, bytes]) -> Row:
    """Return the columns of a row, with those of the objects in its cells."""
    found = dict(row)
    if b"{" not in b"".join(row.values()):
        return found
    inner = [(name, cell) for name, cell in row.items() if cell[:1] == b"{" and cell.rstrip()[-1:] == b"}"]
    for name, cell in inner:
        data = parse_json(cell)
        if isinstance(data, dict):
            found |= flatten_object(data, f"{name}.")
        else:
            found |= {f"{name}.{label.decode()}": value for label, value in LABEL.findall(cell)}
    return found


def flatten_object(data: Mapping[str, Any], prefix: str = "", depth: int = 0) -> Row:
    """Flatten an object into columns with dotted names."""
    row: Row = {}
    for name, said in data.items():
        if isinstance(said, str):
            row[prefix + name] = said.encode("utf-8", "surrogatepass")
            continue
        value = (isinstance(said, list) and collect_pairs(said)) or said
        if isinstance(value, dict) and depth < MAX_DEPTH:
            row |= flatten_object(value, f"{prefix}{name}.", depth + 1)
        else:
            row[prefix + name] = format_value(value)
    return row


def format_value(value: Any) -> bytes:
    """Format a value as text; of a list, its first item."""
    if isinstance(value, list):
        value = value[0] if value else ""
    if value is None or isinstance(value, (dict, list)):
        return b""
    return str(value).encode("utf-8", "surrogatepass")


def parse_json(text: bytes) -> Any:
    """Parse JSON or return None; a trailing comma and Ruby's `=>` are accepted."""
    if text.startswith(b'{"'):  # `json.loads` would guess the encoding and make a decoder for each line
        with suppress(ValueError, RecursionError):
            return DECODER.decode(text.decode("utf-8", "surrogatepass"))
    for form in (text, ARROW.sub(b'": ', text) if b'"=>' in text else b""):
        try:
            return json.loads(form.strip().rstrip(b","), strict=False)
        except ValueError, RecursionError:
            continue
    return None


def collect_pairs(value: Any) -> dict[str, Any]:
    """Convert a list such as `[{"name": "host", "content": "alpha"}]` to columns."""
    if not isinstance(value, list) or not all(isinstance(one, dict) and len(one) == 2 for one in value):
        return {}
    for name, said in PAIRED:
        if all(isinstance(one.get(name), str) and said in one for one in value):
            return {one[name]: _unwrap_typed_value(one[said]) for one in value}
    return {}


def _unwrap_typed_value(value: Any) -> Any:
    """Return the value of an object that only names its type: `{"stringValue": "alpha"}`."""
    return next(iter(value.values())) if isinstance(value, dict) and len(value) == 1 else value


# Parse a long JSON array of objects piece by piece: as a whole it would take seven times its size in memory.
#
# It is cut where an object begins as the first one does.  A cut is right if the piece before it is valid JSON.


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
