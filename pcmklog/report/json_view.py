"""The JSON report: the dictionary itself, in the order the analyser gave it."""

import json
import math
from collections.abc import Mapping, Sequence
from functools import lru_cache
from itertools import chain
from json.encoder import encode_basestring
from typing import Any

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report.wording import escape_json_controls

LONE_SURROGATE = compile_lazily("[\ud800-\udfff]")
"""What undecodable bytes become; it has no UTF-8 form."""

MANY_ROWS = 100
PAGE_ONLY = frozenset(
    {"applications", "documents", "durations", "events", "leads", "origins", "raw_lines", "transitions"}
    | {"bundle_chart", "cluster_chart", "other_sources", "sequence_charts", "step_tables", "tabs", "written_notes"}
)
"""What a page browses; programs take all events from `pcmklog timeline --raw --format json`."""


def render(report: Mapping[str, Any]) -> str:
    """Render the report as indented JSON that can be encoded as UTF-8; NaN and infinity become null."""
    pieces: list[str] = []
    _dump({key: value for key, value in report.items() if key not in PAGE_ONLY}, "", "\n", pieces)
    pieces.append("\n")
    return "".join(pieces)


def _dump(value: object, lead: str, line: str, pieces: list[str]) -> None:
    """Append `lead` and what `json.dumps` gives with `indent=2` in three times as long; `line` begins a new line."""
    if isinstance(value, str):
        pieces.append(lead + _text(value))
    elif value is None or (isinstance(value, float) and not math.isfinite(value)):
        pieces.append(f"{lead}null")
    elif type(value) in (int, float):
        pieces.append(f"{lead}{value!r}")
    elif isinstance(value, (list, tuple)):
        _dump_list(value, lead, line, pieces)
    elif isinstance(value, (dict, Mapping)):
        inner, before = f"{line}  ", lead + "{"
        for key, each in value.items():
            _dump(each, f"{before}{inner}{_text(str(key))}: ", inner, pieces)
            before = ","
        pieces.append((line if value else before) + "}")
    else:
        pieces.append(lead + json.dumps(value))


def _dump_list(values: Sequence[object], lead: str, line: str, pieces: list[str]) -> None:
    inner, before = f"{line}  ", f"{lead}["
    if isinstance(values, list) and len(values) > MANY_ROWS and _are_flat_rows(values):
        for at in range(0, len(values), MANY_ROWS):
            pieces.append(before + inner + _dump_flat_rows(values[at : at + MANY_ROWS], inner))
            before = ","
    else:
        for each in values:
            _dump(each, before + inner, inner, pieces)
            before = ","
    pieces.append((line if values else before) + "]")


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
    return escape_json_controls(quoted if quoted.isascii() else LONE_SURROGATE.sub("\ufffd", quoted))
