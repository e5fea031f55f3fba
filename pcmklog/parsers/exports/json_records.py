"""Convert the JSON of log stores: one object a line, or one document over many lines.

{"preview": false, "result": {"_raw": "Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1", "host": "a"}}

{"hits": {"hits": [
  {"_source": {"@timestamp": "2026-11-02T09:15:01Z", "host": {"name": "alpha"}, "message": "..."}}
]}}

Objects in objects become columns (`host.name`); rows without names get those of the list beside them, or numbers.  In
a document each record stands on the line of its message.
"""

import json
from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import chain
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.exports import columns
from pcmklog.parsers.exports.objects import (
    LABEL,
    MAX_DEPTH,
    MIN_PIECE_BYTES,
    collect_pairs,
    expand_cells,
    flatten_object,
    format_value,
    parse_json,
    parse_piece,
    split_array,
)
from pcmklog.parsers.exports.tables import describe_columns
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import HINT, has_cluster_hint, sample_cluster_lines
from pcmklog.parsers.transform import Context

SAMPLED_RECORDS = 100  # records
MAX_DOCUMENT_BYTES = 128 << 20  # bytes of one document
PAIR = compile_lazily(rb'([\w.@-]{1,60})=("(?:[^"\\]|\\.)*"|[^\s"]*)(?:\s+|$)')
# Grafana's `logcli`: 2026-11-02T10:15:01+01:00 {host="alpha", unit="corosync.service"} [QUORUM] Members[1]: 1
LABELS = compile_lazily(rb'(?P<time>\S+ )?\{(?P<labels>(?:[\w.-]+="(?:[^"\\]|\\.)*"(?:, ?)?)+)\}[ \t]+(?P<line>.*\S)')
START = compile_lazily(rb"[ \t\r\n]*[\[{]")
OBJECT = compile_lazily(rb'\{(?=[ \t]*")')
BRACKET = compile_lazily(rb'"(?:[^"\\]|\\.)*"|[\[\]{}]')
LOCATED_BY = 60  # characters of a message
Row = dict[str, bytes]


def detect(head: bytes) -> bool:
    """Return whether the text is JSON with messages of cluster daemons."""
    if not has_cluster_hint(head) or b'"' not in head:
        return False
    if not START.match(head):
        lines = sample_cluster_lines(head)
        if sum(b'{"' in text or b'="' in text for text in lines) * 2 <= len(lines):
            return False
    return columns.detect_columns(_sample_rows(head)) is not None


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield each record as a log line."""
    head, found = b"", _detect_columns_by_line(context.sample, context.when)
    for block in blocks:
        head += block
        found = found or _detect_columns_by_line(head, context.when)
        if found or head.count(b"\n") >= SAMPLED_RECORDS:
            break
    if found is None:
        yield from _convert_document(chain([head], blocks), context)
        return
    finder = Finder()
    for block in chain([head], blocks):
        yield b"".join(_convert_line(text, found, finder) + b"\n" for text in block.split(b"\n")[:-1])


def describe(head: bytes, context: Context) -> str:
    """Return a note on which columns were read, and on ambiguous dates."""
    rows = _sample_rows(head)
    found = columns.detect_columns(rows, context.when)
    return describe_columns(found, rows, context.when) if found else ""


def parse_fields(text: bytes) -> Row:
    """Parse a line as a JSON object, perhaps behind other words, or as `key=value` pairs; empty if neither."""
    brace = OBJECT.search(text)
    before = text[: brace.start()] if brace else b""
    data = parse_json(text[len(before) :].rstrip(b"]), \t\r")) if brace else None
    if isinstance(data, dict):
        row = next(walk_rows(data), {})
        return {f"before.{n}": word for n, word in enumerate(before.split())} | row if before else row
    if labelled := LABELS.match(text):
        labels = {found[1].decode(): found[2] for found in LABEL.finditer(labelled["labels"])}
        return {"time": (labelled["time"] or b"").strip(), **labels, "line": labelled["line"]}
    if not PAIR.match(text):
        return {}
    pairs = {found[1].decode(): found[2].strip(b'"').replace(b'\\"', b'"') for found in PAIR.finditer(text)}
    return pairs if len(pairs) > 2 else {}


def walk_rows(data: Any, context: Mapping[str, bytes] = {}, depth: int = 0) -> Iterator[Row]:
    """Yield the records of a document: the objects that hold no list of further records."""
    if depth > MAX_DEPTH:
        return
    if isinstance(data, list):
        for one in data:
            if isinstance(one, (dict, list)):
                yield from walk_rows(one, context, depth + 1)
    if not isinstance(data, dict):
        return
    lists = {name: value for name, value in _find_lists(data) if _holds_records(value)}
    if not lists:
        yield expand_cells({**context, **flatten_object(data)})
        return
    own = {**context, **flatten_object({name: value for name, value in data.items() if name not in lists})}
    yield from _walk_lists(lists, own, depth)


def _walk_lists(lists: Mapping[str, Any], own: Row, depth: int) -> Iterator[Row]:
    """Yield the records in the lists of an object; `own` are its fields, which they all get."""
    table = any(isinstance(value[0], list) for value in lists.values())
    for value in lists.values():
        if not isinstance(value[0], list):
            if not table:  # else it has the names of the columns
                yield from walk_rows(value, own, depth + 1)
            continue
        names = _name_cells(lists, len(value[0]))
        for cells in value:
            yield expand_cells({**own, **{name: format_value(cell) for name, cell in zip(names, cells, strict=False)}})


def _find_lists(data: Mapping[str, Any], depth: int = 0) -> Iterator[tuple[str, Any]]:
    """Yield the lists in an object and in its nested objects."""
    for name, value in data.items():
        if isinstance(value, str):
            continue
        if isinstance(value, list):
            yield name, value
        elif isinstance(value, dict) and depth < MAX_DEPTH:
            yield from _find_lists(value, depth + 1)


def _holds_records(value: Any) -> bool:
    return (
        isinstance(value, list)
        and bool(value)
        and isinstance(value[0], (dict, list))
        and bool(value[0])
        and not collect_pairs(value)
    )


def _name_cells(lists: Mapping[str, Any], width: int) -> Sequence[str]:
    """Return the column names from a sibling list of as many named objects, or else numbers."""
    for value in lists.values():
        if len(value) == width and all(isinstance(one, dict) and isinstance(one.get("name"), str) for one in value):
            return [one["name"] for one in value]
    return [str(number) for number in range(width)]


@lru_cache(2)  # each stored chunk of a file is converted with the same sample
def _detect_columns_by_line(text: bytes, when: float | None) -> columns.Columns | None:
    """Detect the columns by the first lines, if each is a record."""
    lines = text.split(b"\n", SAMPLED_RECORDS)[:-1]
    return columns.detect_columns(_parse_rows_by_line(lines), when)


def _parse_rows_by_line(lines: Sequence[bytes]) -> list[Row]:
    """Parse a record from each line, if most lines that may tell of a cluster have one."""
    found = [(parse_fields(text), HINT.search(text) is not None) for text in lines if text.strip()]
    hinted = [bool(row) for row, hint in found if hint] or [bool(row) for row, _ in found]
    records = [row for row, _ in found if row]
    return records if len(records) > 1 and sum(hinted) * 5 >= len(hinted) * 4 else []


def _sample_rows(head: bytes) -> list[Row]:
    """Return the first records of JSON lines, or of a document that may be cut off."""
    found = _parse_rows_by_line(head.split(b"\n")[:SAMPLED_RECORDS])
    if not found:
        data = parse_json(head)
        data = _parse_truncated(head) if data is None else data
        found = list(walk_rows(_find_objects(head) if data is None else data))
    return [row for row in found if row][:SAMPLED_RECORDS]


def _find_objects(text: bytes) -> list[Any]:
    """Return the complete objects in a document from which lines were left out."""
    source, decoder = text.decode("utf-8", "replace"), json.JSONDecoder(strict=False)
    found, at = [], 0
    for _ in range(SAMPLED_RECORDS if START.match(text) else 0):
        if (at := source.find("{", at)) < 0:
            break
        try:
            value, at = decoder.raw_decode(source, at)
            found.append(value)
        except ValueError, RecursionError:
            at += 1
    return found


def _parse_truncated(text: bytes) -> Any:
    """Parse a document whose end is missing, up to its last complete list or object."""
    opened: list[bytes] = []
    end, missing = 0, b""
    for token in BRACKET.finditer(text):
        if token[0] in b"[{":
            opened.append(b"]" if token[0] == b"[" else b"}")
        elif token[0] in b"]}" and opened:
            opened.pop()
            end, missing = token.end(), b"".join(reversed(opened))
    return parse_json(text[:end] + missing)


def _convert_line(text: bytes, found: columns.Columns, finder: Finder) -> bytes:
    """Convert the record on a line; leave any other line as it is."""
    row = parse_fields(text)
    return columns.format_row(row, found, finder) if row else text


def _convert_document(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Convert a document; a long array piece by piece, as soon as one of them shows the columns."""
    finder, found, lines = Finder(), None, 0
    waiting: list[tuple[bytes, list[Row]]] = []
    for text, objects in _parse_pieces(blocks, context):
        waiting.append((text, records := list(walk_rows(objects))))
        found = found or columns.detect_columns(records, context.when)
        found = found or columns.detect_columns(columns.select_cluster_rows(records), context.when)
        if lines and objects is None and not context.limits:
            context.limits.append(f"Its JSON is damaged below line {lines}; the records from there on were not read.")
        lines += text.count(b"\n")
        if found:
            yield from (_place_records(*piece, found, finder) for piece in waiting)
            waiting = []
    yield from (text for text, _ in waiting)


def _parse_pieces(blocks: Iterator[bytes], context: Context) -> Iterator[tuple[bytes, Any]]:
    """Yield the pieces of an array, or else the whole document, each with what it holds; None if it is damaged."""
    rest, is_cut = bytearray(), False
    for piece, objects in split_array(blocks, at_lines=True):
        if objects is not None:
            is_cut = True
            yield piece, objects
            continue
        rest += piece
        if len(rest) > MAX_DOCUMENT_BYTES:
            context.limits.append(
                f"It has JSON of more than {MAX_DOCUMENT_BYTES >> 20} MiB, the limit for one document."
            )
            yield bytes(rest), []
            rest.clear()
    if text := bytes(rest):
        rest.clear()
        data = parse_json(text)
        if (
            data is None and len(text) >= MIN_PIECE_BYTES
        ):  # a stored piece is converted again for the times of its lines
            data = parse_piece(text)
        yield text, _parse_truncated(b"[" * is_cut + text) if data is None else data


def _place_records(text: bytes, records: Sequence[Row], found: columns.Columns, finder: Finder) -> bytes:
    """Return the log lines of a text, each record on the line of its message; the text itself if it has none."""
    if not records or b"\n" not in text:  # a sample may end within its first line
        return text
    lines = [b""] * text.count(b"\n")
    at = number = 0
    for record in records:
        place = _locate_message(text, record.get(found.message, b""), at)
        number += text.count(b"\n", at, place)
        at = place
        if said := columns.format_row(record, found, finder):
            free = next((n for n in range(min(number, len(lines) - 1), len(lines)) if not lines[n]), None)
            if free is None:  # more records than lines below the first one
                free = next((n for n in reversed(range(len(lines))) if not lines[n]), len(lines) - 1)
            number = free
            lines[number] = said
    return b"".join(line + b"\n" for line in lines)


def _locate_message(text: bytes, message: bytes, at: int) -> int:
    """Return the offset of a JSON-encoded message from `at` on; `at` itself if it is not found."""
    words = message.decode("utf-8", "replace")[:LOCATED_BY]
    for ascii_only in (False, True):
        found = text.find(json.dumps(words, ensure_ascii=ascii_only)[1:-1].encode("utf-8", "replace"), at)
        if found >= 0:
            return found + 1
    return at
