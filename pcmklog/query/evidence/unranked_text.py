"""Print the timeline, the commands on the cluster and the log before a failure, as far as they fit into a text."""

from collections.abc import Iterable, Iterator, Sequence

from pcmklog.query.evidence.types import UnrankedLists, UnrankedRow
from pcmklog.report.wording import flatten_text, format_timestamp, shorten

TIMELINE_SHARE, COMMANDS_SHARE, LOG_SHARE = 0.22, 0.08, 0.16  # of the text
HEADINGS_SIZE = 320  # bytes
MAX_TEXT = 200  # characters


def fit_unranked(lists: UnrankedLists, at: str | None, room: int, size: int) -> UnrankedLists:
    """Return the rows that fit into `room` bytes of a text of `size` bytes.

    The timeline keeps its key entries first, and the other lists keep the rows that are nearest to the failure `at`.
    """
    room -= HEADINGS_SIZE
    timeline, commands, log = lists["timeline"], lists["commands"], lists["log"]
    by_importance = sorted(range(len(timeline)), key=lambda place: not timeline[place].get("is_key"))
    timeline = _keep_rows(timeline, by_importance, at, min(room, int(size * TIMELINE_SHARE)))
    room -= sum(_measure_row(row, at) for row in timeline)
    earlier = sum((row["at"] or "") <= (at or "") for row in commands)
    by_nearness = sorted(range(len(commands)), key=lambda place: abs(place - earlier + 0.5))
    commands = _keep_rows(commands, by_nearness, at, min(room, int(size * COMMANDS_SHARE)))
    room -= sum(_measure_row(row, at) for row in commands)
    log = _keep_rows(log, reversed(range(len(log))), at, min(room, int(size * LOG_SHARE)))
    return {**lists, "timeline": timeline, "commands": commands, "log": log}


def write_unranked(lists: UnrankedLists, at: str | None) -> Iterator[str]:
    """Yield the lines of the lists.  `at` is the time whose day needs no date."""
    timeline, commands = lists["timeline"], lists["commands"]
    if lists["timeline_count"]:
        yield from ("", f"# Timeline ({_describe_extent(len(timeline), lists['timeline_count'])})")
        yield from (_write_row(row, at) for row in timeline)
    if lists["command_count"]:
        extent = _describe_extent(len(commands), lists["command_count"])
        yield from ("", f"# Other commands and changes on the cluster ({extent}, from a day before)")
        yield from (_write_row(row, at) for row in commands)
    if len(timeline) < lists["timeline_count"] or len(commands) < lists["command_count"]:
        yield "To see all entries, run `pcmklog timeline`."
    if log := lists["log"]:
        yield from ("", "# The last log lines up to the first failure (all programs except Pacemaker)")
        yield from (_write_row(row, at) for row in log)


def _describe_extent(shown: int, count: int) -> str:
    return f"all {count}" if shown == count else f"{shown} of {count}"


def _keep_rows(rows: Sequence[UnrankedRow], priorities: Iterable[int], at: str | None, room: int) -> list[UnrankedRow]:
    """Return the rows that fit, in their order.  `priorities` are their places, the most important first."""
    kept: list[int] = []
    for place in priorities:
        room -= _measure_row(rows[place], at)
        if room < 0:
            break
        kept.append(place)
    return [rows[place] for place in sorted(kept)]


def _measure_row(row: UnrankedRow, at: str | None) -> int:
    return len(_write_row(row, at).encode(errors="replace")) + 1


def _write_row(row: UnrankedRow, at: str | None) -> str:
    time = format_timestamp(row["at"], at).partition(".")[0] if row["at"] else "undated"
    citation = f"{row['file']}:{row['line']}"
    if row["node"] and not citation.startswith(f"{row['node']}/"):
        citation = f"{row['node']} {citation}"
    return flatten_text(f"{time} {citation} {shorten(row['text'], MAX_TEXT)}")
