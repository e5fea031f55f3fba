"""The JSON report: the dictionary itself, in the order the analyser gave it."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Mapping
from functools import lru_cache
from itertools import chain
from json.encoder import encode_basestring
from typing import Any

from pcmklog.report.wording import escape_json_controls

LONE_SURROGATE = re.compile("[\ud800-\udfff]")
"""What undecodable bytes become; it has no UTF-8 form."""

MANY_ROWS = 100
PAGE_ONLY = frozenset({"applications", "events", "origins", "raw_lines", "transitions"})
"""What a page browses; programs take all events from `pcmklog timeline --format json`."""


def render(report: Mapping[str, Any]) -> str:
    """Render the report as indented JSON that can be encoded as UTF-8; NaN and infinity become null."""
    return _dumped({key: value for key, value in report.items() if key not in PAGE_ONLY}, "\n") + "\n"


def _dumped(value: object, line: str) -> str:
    """Give what `json.dumps` does with `indent=2`, which takes three times as long; `line` begins a new line."""
    if isinstance(value, str):
        return _text(value)
    if value is None or (isinstance(value, float) and not math.isfinite(value)):
        return "null"
    if type(value) in (int, float):
        return repr(value)
    inner = f"{line}  "
    if isinstance(value, list) and len(value) > MANY_ROWS and _are_flat_rows(value):
        begin, end = "[", "]"
        parts = [_dump_flat_rows(value[at : at + MANY_ROWS], inner) for at in range(0, len(value), MANY_ROWS)]
    elif isinstance(value, (list, tuple)):
        (begin, end), parts = ("[", "]"), [_dumped(each, inner) for each in value]
    elif isinstance(value, (dict, Mapping)):
        begin, end = "{", "}"
        parts = [
            f"{_text(str(key))}: {'null' if each is None else each if type(each) is int else _dumped(each, inner)}"
            for key, each in value.items()
        ]
    else:
        return json.dumps(value)
    return f"{begin}{inner}{f',{inner}'.join(parts)}{line}{end}" if parts else begin + end


def _are_flat_rows(rows: list[Any]) -> bool:
    if {*map(type, rows)} != {dict} or not all(rows) or {*map(type, set().union(*rows))} != {str}:
        return False
    return {*map(type, chain.from_iterable(map(dict.values, rows)))} <= {str, int, bool, type(None)}


def _dump_flat_rows(rows: list[Any], line: str) -> str:
    """Return dictionaries of plain values, such as those of the files, from one call of `json`."""
    inner = f"{line}  "
    text = json.dumps(rows, ensure_ascii=False, check_circular=False, separators=(f",{inner}", ": "))[2:-2]
    return "{" + inner + _escape(text).replace(f"}},{inner}{{", f"{line}}},{line}{{{inner}") + line + "}"


@lru_cache(1024)
def _text(text: str) -> str:
    return _escape(encode_basestring(text))


def _escape(quoted: str) -> str:
    return (
        quoted
        if quoted.isascii() and "\x7f" not in quoted
        else escape_json_controls(LONE_SURROGATE.sub("\ufffd", quoted))
    )
