"""Records that log stores answer or export as JSON: an object a line, or one document over any lines.

{"preview": false, "result": {"_raw": "Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1", "host": "a"}}

{"hits": {"hits": [
  {"_source": {"@timestamp": "2026-11-02T09:15:01Z", "host": {"name": "alpha"}, "message": "..."}}
]}}

Objects in objects become columns (`host.name`); rows without names get those of the list beside them, or numbers.  In
a document each record stands on the line of its message.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pcmklog.parsers.exports import columns
from pcmklog.parsers.exports.objects import DEEPEST, LABEL, as_text, flat, opened, pairs, parsed
from pcmklog.parsers.exports.tables import described
from pcmklog.parsers.records import Finder
from pcmklog.parsers.sampling import HINT, is_hinted, lines_worth_a_look
from pcmklog.parsers.transform import Context

LOOKED_AT = 100  # records
LONGEST = 128 << 20  # bytes of one document
PAIR = re.compile(rb'([\w.@-]{1,60})=("(?:[^"\\]|\\.)*"|[^\s"]*)(?:\s+|$)')
# Grafana's `logcli`: 2026-11-02T10:15:01+01:00 {host="alpha", unit="corosync.service"} [QUORUM] Members[1]: 1
LABELS = re.compile(rb'(?P<time>\S+ )?\{(?P<labels>(?:[\w.-]+="(?:[^"\\]|\\.)*"(?:, ?)?)+)\}[ \t]+(?P<line>.*\S)')
START = re.compile(rb"[ \t\r\n]*[\[{]")
OBJECT = re.compile(rb'\{(?=[ \t]*")')
BRACKET = re.compile(rb'"(?:[^"\\]|\\.)*"|[\[\]{}]')
LOCATED_BY = 60  # characters of a message
Row = dict[str, bytes]


def detect(head: bytes) -> bool:
    """Whether the text is JSON with messages of a cluster's daemons."""
    if not is_hinted(head) or b'"' not in head:
        return False
    if not START.match(head):
        lines = lines_worth_a_look(head)
        if sum(b'{"' in text or b'="' in text for text in lines) * 2 <= len(lines):
            return False
    return columns.find(_sample(head)) is not None


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Each record as a log line."""
    finder, found = Finder(), columns.find(_rows_by_line(context.sample.split(b"\n")[:LOOKED_AT]), context.when)
    waiting = b""
    for block in blocks:
        data = waiting + block
        lines = data.split(b"\n")[:-1]
        if found is None and _rows_by_line(lines[:LOOKED_AT]):
            found = columns.find(_rows_by_line(lines[:LOOKED_AT]), context.when)
        if found is None:
            waiting = data
            if len(waiting) > LONGEST:
                context.limits.append(f"It has JSON of more than {LONGEST >> 20} MiB, the limit for one document.")
                yield waiting
                waiting = b""
            continue
        waiting = b""
        yield b"".join(_line(text, found, finder) + b"\n" for text in lines)
    if waiting:
        yield _document(waiting, finder, context.when)


def describe(head: bytes, context: Context) -> str:
    """Which columns were read, in a sentence, and what is not certain about their dates."""
    rows = _sample(head)
    found = columns.find(rows, context.when)
    return described(found, rows, context.when) if found else ""


def fields(text: bytes) -> Row:
    """The record of a line: an object of JSON, perhaps with words before it, or `key=value` pairs; empty without."""
    brace = OBJECT.search(text)
    before = text[: brace.start()] if brace else b""
    data = parsed(text[len(before) :].rstrip(b"]), \t\r")) if brace else None
    if isinstance(data, dict):
        return {**{f"before.{n}": word for n, word in enumerate(before.split())}, **next(rows(data), {})}
    if labelled := LABELS.match(text):
        labels = {found[1].decode(): found[2] for found in LABEL.finditer(labelled["labels"])}
        return {"time": (labelled["time"] or b"").strip(), **labels, "line": labelled["line"]}
    if not PAIR.match(text):
        return {}
    pairs = {found[1].decode(): found[2].strip(b'"').replace(b'\\"', b'"') for found in PAIR.finditer(text)}
    return pairs if len(pairs) > 2 else {}


def rows(data: Any, context: Mapping[str, bytes] = {}, depth: int = 0) -> Iterator[Row]:
    """The records in a document: objects that hold no list of further ones."""
    if depth > DEEPEST:
        return
    if isinstance(data, list):
        for one in data:
            if isinstance(one, (dict, list)):
                yield from rows(one, context, depth + 1)
    if not isinstance(data, dict):
        return
    lists = {name: value for name, value in _lists(data) if _holds_records(value)}
    if not lists:
        yield opened({**context, **flat(data)})
        return
    own = {**context, **flat({name: value for name, value in data.items() if name not in lists})}
    yield from _listed(lists, own, depth)


def _listed(lists: Mapping[str, Any], own: Row, depth: int) -> Iterator[Row]:
    """The records in the lists of an object; `own` is what it says of all of them."""
    table = any(isinstance(value[0], list) for value in lists.values())
    for value in lists.values():
        if not isinstance(value[0], list):
            if not table:  # else it has the names of the columns
                yield from rows(value, own, depth + 1)
            continue
        names = _names(lists, len(value[0]))
        for cells in value:
            yield opened({**own, **{name: as_text(cell) for name, cell in zip(names, cells, strict=False)}})


def _lists(data: Mapping[str, Any], depth: int = 0) -> Iterator[tuple[str, Any]]:
    """The lists in an object and in the objects that it holds."""
    for name, value in data.items():
        if isinstance(value, list):
            yield name, value
        elif isinstance(value, dict) and depth < DEEPEST:
            yield from _lists(value, depth + 1)


def _holds_records(value: Any) -> bool:
    return (
        isinstance(value, list)
        and bool(value)
        and isinstance(value[0], (dict, list))
        and bool(value[0])
        and not pairs(value)
    )


def _names(lists: Mapping[str, Any], width: int) -> Sequence[str]:
    """The names of cells, from a list beside them with as many objects that have a name."""
    for value in lists.values():
        if len(value) == width and all(isinstance(one, dict) and isinstance(one.get("name"), str) for one in value):
            return [one["name"] for one in value]
    return [str(number) for number in range(width)]


def _rows_by_line(lines: Sequence[bytes]) -> list[Row]:
    """The record of each line, where most lines that may tell of the cluster have one; the last may be cut off."""
    found = [(fields(text), HINT.search(text) is not None) for text in lines if text.strip()]
    hinted = [bool(row) for row, hint in found if hint] or [bool(row) for row, _ in found]
    records = [row for row, _ in found if row]
    return records if len(records) > 1 and sum(hinted) * 5 >= len(hinted) * 4 else []


def _sample(head: bytes) -> list[Row]:
    """The first records, by the first lines: objects a line, or a document that may be cut off."""
    found = _rows_by_line(head.split(b"\n")[:LOOKED_AT])
    if not found:
        data = parsed(head)
        data = _begun(head) if data is None else data
        found = list(rows(_find_objects(head) if data is None else data))
    return [row for row in found if row][:LOOKED_AT]


def _find_objects(text: bytes) -> list[Any]:
    """Return the complete objects in a document from which lines were left out."""
    source, decoder = text.decode("utf-8", "replace"), json.JSONDecoder(strict=False)
    found, at = [], 0
    for _ in range(LOOKED_AT if START.match(text) else 0):
        if (at := source.find("{", at)) < 0:
            break
        try:
            value, at = decoder.raw_decode(source, at)
            found.append(value)
        except (ValueError, RecursionError):
            at += 1
    return found


def _begun(text: bytes) -> Any:
    """What a document says whose end is not there, up to the last list or object that is whole."""
    opened: list[bytes] = []
    end, missing = 0, b""
    for token in BRACKET.finditer(text):
        if token[0] in b"[{":
            opened.append(b"]" if token[0] == b"[" else b"}")
        elif token[0] in b"]}" and opened:
            opened.pop()
            end, missing = token.end(), b"".join(reversed(opened))
    return parsed(text[:end] + missing)


def _line(text: bytes, found: columns.Columns, finder: Finder) -> bytes:
    """The record of one line; a line that is none stays as it is."""
    row = fields(text)
    return columns.line(row, found, finder) if row else text


def _document(text: bytes, finder: Finder, when: float | None) -> bytes:
    """The lines of a document with each record on the line of its message."""
    data = parsed(text)
    records = list(rows(_begun(text) if data is None else data))
    found = columns.find(records, when) or columns.find(columns.select_cluster_rows(records), when)
    if found is None:
        return text
    lines = [b""] * text.count(b"\n")
    at = number = 0
    for record in records:
        place = _place(text, record.get(found.message, b""), at)
        number += text.count(b"\n", at, place)
        at = place
        if said := columns.line(record, found, finder):
            free = next((n for n in range(min(number, len(lines) - 1), len(lines)) if not lines[n]), None)
            if free is None:  # more records than lines below the first one
                free = next((n for n in reversed(range(len(lines))) if not lines[n]), len(lines) - 1)
            number = free
            lines[number] = said
    return b"".join(line + b"\n" for line in lines)


def _place(text: bytes, message: bytes, at: int) -> int:
    """Where a message stands behind a place, as JSON writes it; that place if it is not found."""
    words = message.decode("utf-8", "replace")[:LOCATED_BY]
    for ascii_only in (False, True):
        found = text.find(json.dumps(words, ensure_ascii=ascii_only)[1:-1].encode("utf-8", "replace"), at)
        if found >= 0:
            return found + 1
    return at
