"""Read the lines that any program of a node logged in a time range, split into program, level and message."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pcmklog.clock.raw_lines import RawLine, between
from pcmklog.model import Line
from pcmklog.parsers import formats
from pcmklog.store import Store, once

MAX_LINES = 20_000
"""Of a time range with more lines, the last ones are returned."""
SAME_LINE_S = 2.0  # within which the same message in another file is the same line
LEVEL = re.compile(
    r"\s*(?:\[\s*\d+\.\d+\]\s*)?[<\[]?(?P<level>(?i:emerg|alert|crit(?:ical)?|fatal|panic|err(?:or)?|warn(?:ing)?"
    r"|notice|note|info|debug|trace))[\]>:]+\s+"
)
LEVELS = {"critical": "crit", "fatal": "crit", "panic": "crit", "err": "error", "warn": "warning", "note": "notice"}


class LogLine(NamedTuple):
    """A line on the cluster's clock; `level` is one of `Event.level`, or empty."""

    ts: float
    node: str | None
    file: str
    proof: Line
    program: str
    pid: int | None
    level: str
    message: str


def read_lines(store: Store, node: str | None, since: float, until: float) -> list[LogLine]:
    """Return the lines of a node, or of all, in order of time; a line that several files have comes once."""
    raw = [*between(store, since, until, [node] if node else ())][-MAX_LINES:]
    return [*_drop_copies(_split(store, line) for line in raw if line.text.strip())]


def _drop_copies(lines: Iterable[LogLine]) -> Iterator[LogLine]:
    seen: dict[tuple[str | None, str], LogLine] = {}
    for line in lines:
        earlier = seen.get(key := (line.node, line.message))
        if earlier is None or earlier.file == line.file or line.ts - earlier.ts > SAME_LINE_S:
            seen[key] = line
            yield line


def _split(store: Store, line: RawLine) -> LogLine:
    data = line.text.encode()
    header = next((found for form in formats() if (found := form.HEADER.match(data))), None)
    fields = (
        {key: value.decode(errors="replace") for key, value in header.groupdict().items() if value} if header else {}
    )
    message = data[header.end() :].decode(errors="replace") if header else line.text
    level = fields.get("sev", "")
    if stated := LEVEL.match(message):
        level, message = stated["level"], message[stated.end() :]
    source, first_line = _sources(store)[line.file]
    return LogLine(
        line.ts,
        line.node,
        line.file,
        Line(source, line.line - first_line + 1),
        fields.get("prog", ""),
        int(pid) if (pid := fields.get("pid", "")).isdigit() else None,
        LEVELS.get(level.lower(), level.lower()),
        message.strip(),
    )


@once
def _sources(store: Store) -> dict[str, tuple[int, int]]:
    return {row.path: (row.id, row.first_line) for row in store.table("source")}
