"""Take the records or the log lines out of a parsed JSON or XML document."""

import json
from collections.abc import Iterator, Sequence
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.exports.columns import Row, detect_columns, select_cluster_rows
from pcmklog.parsers.exports.json_records import SAMPLED_RECORDS, parse_fields, walk_rows
from pcmklog.parsers.exports.objects import PIECE_BYTES, split_array
from pcmklog.parsers.sampling import HEAD, HINT, RECORD, find_cluster_record

ENCODER = json.JSONEncoder(ensure_ascii=False)
FIRST_IN_LIST = compile_lazily(rb'\[ *(\{ *"[^"\n]*")')


def convert_document(document: Any, most: int | None = None) -> bytes | None:
    """Return the records as JSON lines, unless the text had `most` lines for them, or else its log strings."""
    if document is None:
        return None
    strings = find_log_strings(document)
    records = [] if _are_logs(strings) else list(walk_rows(document))
    if _has_columns(records):
        return None if most is not None and most >= len(records) else _format_records(records)
    return "".join(text + "\n" for text in strings).encode("utf-8", "replace") or None


def convert_long_array(text: bytes) -> list[bytes] | None:
    """Convert a long JSON array of records to JSON lines, piece by piece; None for any other text."""
    blocks = (text[at : at + PIECE_BYTES] for at in range(0, len(text), PIECE_BYTES))
    lines, has_columns = [], False
    for piece, objects in split_array(blocks, at_lines=False):
        if objects is None or (not has_columns and _are_logs(find_log_strings(objects))):
            return None
        records = list(walk_rows(objects))
        has_columns = has_columns or _has_columns(records)
        if has_columns and piece.count(b"\n") >= len(records):
            return [text]
        lines.append(_format_records(records))
    return lines if has_columns else None


def divide_damaged_json(text: bytes) -> bytes | None:
    """Give a line to each record of JSON that is cut off or damaged; None if they have one, or it is no export.

    A record is an object that begins as the first one in a list does.  No text is dropped.
    """
    first = FIRST_IN_LIST.search(text, 0, HEAD)
    if first is None or text.count(first[1]) <= 2 * text.count(b"\n"):
        return None
    divided = text.replace(first[1], b"\n" + first[1])
    begin = divided.rfind(b"\n", 0, find_cluster_record(divided) or 0) + 1
    lines = divided[begin : begin + PIECE_BYTES].split(b"\n")[:SAMPLED_RECORDS]
    return divided if _has_columns([*filter(None, map(parse_fields, lines))]) else None


def _are_logs(strings: Sequence[str]) -> bool:
    return sum(map(_holds_a_log, strings)) * 2 > len(strings)


def _has_columns(records: Sequence[Row]) -> bool:
    return len(records) > 1 and bool(
        detect_columns(records[:SAMPLED_RECORDS]) or detect_columns(select_cluster_rows(records))
    )


def _format_records(records: Sequence[Row]) -> bytes:
    texts = ({name: value.decode("utf-8", "replace") for name, value in record.items()} for record in records)
    return b"".join(ENCODER.encode(text).encode("utf-8", "replace") + b"\n" for text in texts)


def find_log_strings(document: Any) -> list[str]:
    """Return the multi-line strings of a document that may contain cluster logs."""
    found = (text for text in _walk_strings(document) if "\n" in text and HINT.search(text.encode("utf-8", "replace")))
    # Ansible has a text once more as a list of its lines.
    return list(dict.fromkeys("\n".join(text.strip("\r\n").splitlines()) for text in found))


def _holds_a_log(text: str) -> bool:
    """Return whether a string has several log lines with their own timestamps."""
    return len(RECORD.findall(("\r" + text.replace("\n", "\r")).encode("utf-8", "replace"))) > 1


def _walk_strings(value: Any) -> Iterator[str]:
    """Yield all strings of a document, whose depth the parser has limited."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, list) and value and all(isinstance(one, str) for one in value):
        yield "\n".join(value)
    elif isinstance(value, (list, dict)):
        for one in value.values() if isinstance(value, dict) else value:
            yield from _walk_strings(one)
