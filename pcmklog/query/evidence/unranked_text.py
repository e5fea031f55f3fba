"""Print the logged commands and the log before a failure, as far as they fit into a brief text."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from pcmklog.query.evidence.types import UnrankedLists, UnrankedRow
from pcmklog.report.wording import flatten_text, format_timestamp, shorten

COMMANDS_SHARE, LOG_SHARE = 0.16, 0.2  # of the text
HEADINGS_SIZE = 240  # bytes
MAX_TEXT = 200  # characters


def fit_unranked(lists: UnrankedLists, at: str | None, room: int, size: int) -> UnrankedLists:
    """Return the latest rows that fit into `room` bytes of a text of `size` bytes."""
    room -= HEADINGS_SIZE
    commands = _keep_latest(lists["commands"], at, min(room, int(size * COMMANDS_SHARE)))
    room -= sum(_measure_row(row, at) for row in commands)
    return {**lists, "commands": commands, "log": _keep_latest(lists["log"], at, min(room, int(size * LOG_SHARE)))}


def write_unranked(lists: UnrankedLists, at: str | None) -> Iterator[str]:
    """Yield the lines of both lists.  `at` is the time whose day needs no date."""
    if commands := lists["commands"]:
        count = lists["command_count"]
        extent = f"all {count}" if len(commands) == count else f"the last {len(commands)} of {count}"
        yield from ("", f"# Logged commands ({extent}, from a day before the incident to 10 minutes after)")
        yield from (_write_row(row, at) for row in commands)
    if log := lists["log"]:
        yield from ("", "# The last log lines up to the first failure (all programs except Pacemaker)")
        yield from (_write_row(row, at) for row in log)


def _keep_latest(rows: Sequence[UnrankedRow], at: str | None, room: int) -> list[UnrankedRow]:
    kept: list[UnrankedRow] = []
    for row in reversed(rows):
        room -= _measure_row(row, at)
        if room < 0:
            break
        kept.append(row)
    return kept[::-1]


def _measure_row(row: UnrankedRow, at: str | None) -> int:
    return len(_write_row(row, at).encode(errors="replace")) + 1


def _write_row(row: UnrankedRow, at: str | None) -> str:
    time = format_timestamp(row["at"], at).partition(".")[0] if row["at"] else "undated"
    citation = f"{row['file']}:{row['line']}"
    if row["node"] and not citation.startswith(f"{row['node']}/"):
        citation = f"{row['node']} {citation}"
    return flatten_text(f"{time} {citation} {shorten(row['text'], MAX_TEXT)}")
