"""Check what a user's rule yields while a mistake still costs only that rule; later stages trust each field."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from functools import partial
from operator import index
from typing import Any

from pcmklog.model import SEVERITIES, EntryName, Finding, Line, Link, PcmklogError

MIN_TIME, MAX_TIME = -1e10, 1e11  # the years 1653 and 5138; a time in milliseconds is later
MAX_PID = 2**31 - 1
DEFAULTS = Finding(None, "")


def check_finding(found: object) -> Finding:
    """Return a finding with the declared types: a list may stand for a tuple, and None for a default.

    Raises PcmklogError for anything else.  It quotes no value, because that may be a secret from the bundle.
    """
    if not isinstance(found, Finding):
        raise PcmklogError(f"it yields {type(found).__name__}, not Finding")
    values: dict[str, Any] = {}
    for names, convert, expected in FIELDS:
        for name in names:
            value = getattr(found, name)
            try:
                values[name] = getattr(DEFAULTS, name) if value is None and name != "title" else convert(value)
            except (TypeError, ValueError, OverflowError) as error:
                raise PcmklogError(f"`{name}` of a finding must be {expected}") from error
    return replace(found, **values, caused_by=())  # a rule cannot know the ids, which the engine gives later


def _require[Value](kind: type[Value], value: object) -> Value:
    if not isinstance(value, kind):
        raise TypeError
    return value


def _convert_each[Value](convert: Callable[[Any], Value], values: Iterable[object]) -> tuple[Value, ...]:
    if isinstance(values, str | bytes | Line):  # one value, without the comma that makes a tuple
        raise TypeError
    return tuple(convert(value) for value in values if value is not None)


def _convert_number(value: float) -> float:
    if not MIN_TIME < value < MAX_TIME:
        raise ValueError
    return float(value)


def _convert_proof(proof: int | Line) -> int | Line:
    return Line(index(proof.source), index(proof.line)) if isinstance(proof, Line) else index(proof)


def _convert_pid(pid: int | str) -> int:
    if abs(int(pid)) > MAX_PID:
        raise ValueError
    return int(pid)


def _convert_severity(severity: str) -> str:
    if severity not in ("", *SEVERITIES):
        raise ValueError
    return severity


def _convert_entry(entry: object) -> EntryName:
    kind, node, ts = _require(EntryName, entry)
    return EntryName(_require(str, kind), None if node is None else _require(str, node), _convert_number(ts))


def _convert_extra(extra: Mapping[object, object]) -> dict[str, str]:
    return {_require(str, name): str(value) for name, value in dict(extra).items() if value is not None}


_require_text = partial(_require, str)
FIELDS: tuple[tuple[tuple[str, ...], Callable[[Any], object], str], ...] = (
    (("title", "explanation", "advice", "quote", "lead"), _require_text, "a string"),
    (("node", "operation", "daemon", "variant"), _require_text, "a string"),
    (("at", "until"), _convert_number, "a number of seconds since 1970"),
    (("confidence",), _convert_number, "a number"),
    (("severity",), _convert_severity, f"one of {', '.join(SEVERITIES)}"),
    (("evidence",), partial(_convert_each, _convert_proof), "a tuple of event ids or Line addresses"),
    (("nodes", "resources", "spared"), partial(_convert_each, _require_text), "a tuple of strings"),
    (("pid",), _convert_pid, "a process id"),
    (("other_pids",), partial(_convert_each, _convert_pid), "a tuple of process ids"),
    (("extra",), _convert_extra, "a mapping of names to values"),
    (("names_end",), bool, "True or False"),
    (("entry",), _convert_entry, "the result of `name_entry`"),
    (("link",), partial(_require, Link), "left to the engine"),
)
"""The fields that the engine does not overwrite, what converts each, and what a user is told if that fails."""
