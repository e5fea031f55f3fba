r"""Flatten JSON objects into columns, also objects that stand in a cell of a table.

{"host": {"name": "alpha"}, "labels": "{\"job\": \"journal\"}"}         host.name, labels.job
{host="alpha", unit="corosync.service"}                               the labels of a stream, as Loki writes them
"""

import json
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily

MAX_DEPTH = 12
LABEL = compile_lazily(rb'([\w.-]+)="((?:[^"\\]|\\.)*)"')
ARROW = compile_lazily(rb'"=>(?=["\[{\d])')
PAIRED = [(name, said) for name in ("name", "key") for said in ("value", "content")]
DECODER = json.JSONDecoder(strict=False)  # a tab may have lost its escape
Row = dict[str, bytes]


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
