"""Read time, level and message of a record whose fields have names: JSON, `key=value` pairs, or a csvlog."""

import csv
import json
from collections.abc import Iterator
from typing import Any, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily

TIME_KEY = r"(?i:@?timestamp|time|ts|t|\$?date|datetime|asctime|time_local|time_iso8601|@t)"
JSON_TIME = compile_lazily(rf'"{TIME_KEY}" ?: ?"?')
PAIR_TIME = compile_lazily(rf'(?:^| ){TIME_KEY}="?')
PAIR = compile_lazily(r'(?:^| )([\w.@]{1,40})=(?:"((?>(?:[^"\\]|\\.)*))"|(\S*))')
PAIRS = compile_lazily(r"\w+=")
LEVEL_KEYS = ("level", "severity", "error_severity", "levelname", "log.level", "@level", "loglevel", "lvl", "s")
MESSAGE_KEYS = ("msg", "message", "@message", "log", "event", "text")
REASON_KEYS = ("error", "err", "exception", "reason", "detail", "attr")
# PostgreSQL's csvlog has no heading; its time and session id mark it (postgres: src/backend/utils/error/csvlog.c).
CSVLOG = compile_lazily(r'[\d-]{10} [\d:.]{12} [\w+:-]+,(?:(?:"[^"]*")?,){2}\d*,(?:"[^"]*")?,[0-9a-f]+\.[0-9a-f]+,')
CSVLOG_COLUMNS = {"pid": 3, "error_severity": 11, "message": 13, "detail": 14}


class Fields(NamedTuple):
    """The level, message and pid of a JSON or `key=value` record.

    The level is as it was written; the message includes the error that another field has.
    """

    level: str
    message: str
    pid: int | None


def find_time_values(line: str) -> Iterator[int]:
    """Yield where the values of the fields begin that are named like a time."""
    if line.startswith("{") or PAIRS.match(line):
        yield from (found.end() for found in (JSON_TIME if line[0] == "{" else PAIR_TIME).finditer(line))


def split_fields(line: str) -> Fields | None:
    """Parse a line that consists of named fields; if none is the message, the whole line is.

    >>> split_fields('{"level":"warn","msg":"cannot listen","error":"address in use"}')
    Fields(level='warn', message='cannot listen: address in use', pid=None)
    """
    fields = {key.lower(): value for key, value in _parse_record(line).items()}
    if not fields:
        return None
    level = next((fields[key] for key in LEVEL_KEYS if isinstance(fields.get(key), str)), "")
    message = next((fields[key] for key in MESSAGE_KEYS if isinstance(fields.get(key), str)), None)
    parts = [line] if message is None else [message, *(fields[key] for key in REASON_KEYS if fields.get(key))]
    pid = fields.get("pid")
    return Fields(level, ": ".join(map(_write_value, parts)), pid if type(pid) is int and 0 < pid < 1 << 31 else None)


def _parse_record(line: str) -> dict[str, Any]:
    if PAIRS.match(line) and PAIR_TIME.search(line):
        return {key: quoted.replace('\\"', '"') or bare for key, quoted, bare in PAIR.findall(line)}
    if CSVLOG.match(line):
        return _parse_csvlog(line)
    try:
        return dict(json.loads(line)) if line.startswith("{") else {}
    except ValueError, RecursionError:
        return {}


def _parse_csvlog(line: str) -> dict[str, Any]:
    try:
        row = next(csv.reader([line]))
    except csv.Error:
        return {}
    fields: dict[str, Any] = {key: row[column] for key, column in CSVLOG_COLUMNS.items() if column < len(row)}
    return fields | {"pid": int(row[3][:10] or 0)}


def _write_value(value: Any) -> str:
    """Return a value on one line, and without the halves of characters that JSON can hold."""
    text = value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
    return " ".join(text.encode(errors="replace").decode().split())
