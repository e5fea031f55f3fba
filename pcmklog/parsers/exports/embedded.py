"""Take the records or the log lines out of a parsed JSON or XML document."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from pcmklog.parsers.exports.columns import detect_columns, select_cluster_rows
from pcmklog.parsers.exports.json_records import SAMPLED_RECORDS, walk_rows
from pcmklog.parsers.sampling import HINT, RECORD


def convert_document(document: Any, most: int | None = None) -> bytes | None:
    """Return the records as JSON lines, unless the text had `most` lines for them, or else its log strings."""
    if document is None:
        return None
    strings = find_log_strings(document)
    logs = sum(_holds_a_log(text) for text in strings) * 2 > len(strings)
    records = [] if logs else list(walk_rows(document))
    if len(records) > 1 and (detect_columns(records[:SAMPLED_RECORDS]) or detect_columns(select_cluster_rows(records))):
        if most is not None and most >= len(records):
            return None
        texts = ({name: value.decode("utf-8", "replace") for name, value in record.items()} for record in records)
        return b"".join(json.dumps(text, ensure_ascii=False).encode("utf-8", "replace") + b"\n" for text in texts)
    return "".join(text + "\n" for text in strings).encode("utf-8", "replace") or None


def find_log_strings(document: Any) -> list[str]:
    """Return the multi-line strings of a document that may tell of a cluster."""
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
