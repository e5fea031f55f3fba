"""Find the output of a command on a node, or the copy of one of its files, whichever collector saved it.

sos names a file after the command, with `_` for blanks and `.` for slashes, and appends `.tailed` if it kept only the
end.  The sections of supportconfig get such names when they are read.  crm_report and `crm report` write several
outputs into sysstats.txt.  An output shows the time of its collection, not that of a fault.

Source: sos 4.12.0 sos/report/plugins/__init__.py; pacemaker 3.0.2 tools/report.collector.in; crmsh 5.0.0
crmsh/report/collect.py.
"""

import re
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.once import once_per_arguments
from pcmklog.database.rawtext import read_chunk_text
from pcmklog.model import Line
from pcmklog.state.host.logs.search import get_chunks
from pcmklog.state.host.logs.service_logs import MAX_UNNAMED, find_service_logs
from pcmklog.store import Row, Store, once

# Not what went through grep, or is of another network namespace.
FILE_NAME = r"(?:^|[/!])(?![^/!]*(?:grep|netns))(?:{})(?:[_. -][^/!]*)?$"
SYSSTATS = r"sysstats\.txt"
MAX_LINES = 300_000  # of one output; `systemctl show` has some hundred for each unit
MAX_LINE_LENGTH = 2000
LONG_LOG_BYTES = 1 << 18

NumberedLines = list[tuple[Line, str]]

STORED = compile_lazily(r"(?:^|[/!])((?:etc|usr|opt|srv|var/spool/cron)/[^!]+)$")
"""Files that somebody put on a node, unlike logs, state and the output of commands."""
NO_SETTING = compile_lazily(
    r"/logs?/|[._]log(?:[.-]\w+)*$|/\.?[^/]*(?:\.lock|\.cache|\.pid|~|-)$|/(?:sos_commands|crm_report)/"
)


class CommandOutput(NamedTuple):
    """How to recognise a saved output: by its path.  One with a `mark` must have that in its first megabyte."""

    path: re.Pattern[str]
    mark: bytes = b""

    @classmethod
    def named(cls, *commands: str) -> CommandOutput:
        """Create it from expressions for how the command line begins; a blank stands for any separator."""
        return cls(compile_lazily(FILE_NAME.format("|".join(commands).replace(" ", "[_ -]+"))))

    @classmethod
    def copied(cls, path: str) -> CommandOutput:
        """Create it for the copy of a file."""
        return cls(compile_lazily(rf"(?:^|[/!]){re.escape(path.lstrip('/'))}$"))


def find_outputs(store: Store, output: CommandOutput) -> Iterator[Row]:
    """Yield the files that hold an output; in a small bundle, one with a mark may have any name."""
    return iter(_search_outputs(store, output))


def read_outputs(store: Store, output: CommandOutput) -> Iterator[tuple[Row, list[str]]]:
    """Yield the files of all nodes that hold an output, each with its lines."""
    return ((row, store.raw_lines(row.id, 1, row.lines)) for row in find_outputs(store, output))


def read_node_outputs(store: Store, node: str | None, output: CommandOutput) -> Iterator[NumberedLines]:
    """Yield the lines of each file of a node that holds an output."""
    return (number_lines(store, row) for row in find_outputs(store, output) if row.node == node)


def number_lines(store: Store, source: Row, max_length: int | None = MAX_LINE_LENGTH) -> NumberedLines:
    """Return the lines of a file with their addresses."""
    lines = store.raw_lines(source.id, 1, min(source.lines, MAX_LINES))
    return [(Line(source.id, number), text[:max_length]) for number, text in enumerate(lines, 1)]


@once_per_arguments
def _search_outputs(store: Store, output: CommandOutput) -> list[Row]:
    named = [row for row in store.find_sources(output.path) if row.role != "binary"]
    if not output.mark:
        return named
    if len(files := _list_stored_texts(store)) <= MAX_UNNAMED:  # then only a long log needs the name
        logs = {log.source.digest for log in find_service_logs(store) if log.source.bytes > LONG_LOG_BYTES}
        candidates = [row for row in files if row.digest not in logs or output.path.search(row.path)]
    else:
        candidates = [row for row in named if row.role in ("text", "config") and get_chunks(store, row.id)]
    return [row for row in candidates if output.mark in _read_head(store, row)]


@once
def _list_stored_texts(store: Store) -> list[Row]:
    stored = {chunk.source for chunk in store.chunks}
    return [row for row in store.sources if row.role in ("text", "config") and row.id in stored]


def _read_head(store: Store, source: Row) -> bytes:
    chunk = get_chunks(store, source.id)[0]
    return read_chunk_text(store.frames, chunk)


@once
def map_node_files(store: Store) -> Mapping[str, Mapping[str, Row]]:
    """Return the source of each file by its path and its node."""
    copies: dict[str, dict[str, Row]] = {}
    for row in store.find_sources(STORED):
        if row.node and row.role != "log" and (found := STORED.search(row.path)) and not NO_SETTING.search(found[1]):
            copies.setdefault(f"/{found[1]}", {}).setdefault(row.node, row)
    return copies
