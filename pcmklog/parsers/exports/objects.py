r"""Objects of JSON as the columns of a table, also those that stand in a cell of one.

{"host": {"name": "alpha"}, "labels": "{\"job\": \"journal\"}"}         host.name, labels.job
{host="alpha", unit="corosync.service"}                               the labels of a stream, as Loki writes them
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any

DEEPEST = 12
LABEL = re.compile(rb'([\w.-]+)="((?:[^"\\]|\\.)*)"')
ARROW = re.compile(rb'"=>(?=["\[{\d])')
PAIRED = [(name, said) for name in ("name", "key") for said in ("value", "content")]
Row = dict[str, bytes]


def opened(row: Mapping[str, bytes]) -> Row:
    """The columns of a row, and those that its cells hold."""
    inner = [(name, cell) for name, cell in row.items() if cell[:1] == b"{" and cell.rstrip()[-1:] == b"}"]
    found = dict(row)
    for name, cell in inner:
        data = parsed(cell)
        if isinstance(data, dict):
            found |= flat(data, f"{name}.")
        else:
            found |= {f"{name}.{label.decode()}": value for label, value in LABEL.findall(cell)}
    return found


def flat(data: Mapping[str, Any], prefix: str = "", depth: int = 0) -> Row:
    """An object as columns."""
    row: Row = {}
    for name, said in data.items():
        value = pairs(said) or said
        if isinstance(value, dict) and depth < DEEPEST:
            row |= flat(value, f"{prefix}{name}.", depth + 1)
        else:
            row[prefix + name] = as_text(value)
    return row


def as_text(value: Any) -> bytes:
    """A value as text; of a list the first one."""
    if isinstance(value, list):
        value = value[0] if value else ""
    if value is None or isinstance(value, (dict, list)):
        return b""
    return str(value).encode("utf-8", "surrogatepass")


def parsed(text: bytes) -> Any:
    """What the text says in JSON, or None; a comma may stand behind it, and Ruby writes `=>` for the colon."""
    for form in (text, ARROW.sub(b'": ', text) if b'"=>' in text else b""):
        try:
            return json.loads(form.strip().rstrip(b","), strict=False)  # a tab may have lost its escape
        except (ValueError, RecursionError):
            continue
    return None


def pairs(value: Any) -> dict[str, Any]:
    """The columns that a list has as objects of a name and a value: `[{"name": "host", "content": "alpha"}]`."""
    if not isinstance(value, list) or not all(isinstance(one, dict) and len(one) == 2 for one in value):
        return {}
    for name, said in PAIRED:
        if all(isinstance(one.get(name), str) and said in one for one in value):
            return {one[name]: _only(one[said]) for one in value}
    return {}


def _only(value: Any) -> Any:
    """The value in an object that names just its type: `{"stringValue": "alpha"}`."""
    return next(iter(value.values())) if isinstance(value, dict) and len(value) == 1 else value
