"""Print the log lines of `pcmklog lines` briefly, up to a limit, or as JSON or CSV.  There can be millions of them."""

import json
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, islice

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import shorten
from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.query.data_formats import format_csv
from pcmklog.query.line_copies import CopyCounter
from pcmklog.query.timeline.counts import LineCounts
from pcmklog.report.blocks.quotations import condense_line
from pcmklog.report.wording import escape_json_controls, flatten_text
from pcmklog.words import format_iso, local

BRIEF_LIMIT = 20  # lines, unless the user sets another limit
MAX_MESSAGE = 240  # characters; `pcmklog show` has the whole line
LEVEL = compile_lazily(r"(?<=: )(?:crit|error|warning): ")

SCHEMA = "pcmklog.lines/1"
PIECE_ROWS = 500
Rows = Iterator[Sequence[object]]


def condense_lines(lines: Iterable[RawLine]) -> Iterator[RawLine]:
    """Yield each message once and without its header, which differs between syslog and Pacemaker's own log."""
    counter = CopyCounter()
    for line in lines:
        text = condense_line(line.text)
        if counter.add(line.file, line.node, line.ts, LEVEL.sub("", text, count=1)):
            yield line._replace(text=text)


def render_briefly(lines: Iterable[RawLine]) -> Iterator[str]:
    """Yield condensed lines as text.  The date and the time zone head the lines of each day."""
    day = None
    for line in lines:
        time = local(line.ts, line.zone)
        if time.date() != day:
            day = time.date()
            yield f"{day} ({line.zone.name})\n"
        citation = f"{line.file}:{line.line}"
        if line.node and not line.file.startswith(f"{line.node}/"):
            citation = f"{line.node} {citation}"
        yield flatten_text(f"{time:%H:%M:%S} {citation} {shorten(line.text, MAX_MESSAGE)}") + "\n"


class LineLimit:
    """Passes on the first lines.  It reads only one line more, because a bundle can have millions."""

    def __init__(self, count: int | None) -> None:
        self._count = count
        self._next: RawLine | None = None

    def apply(self, lines: Iterable[RawLine]) -> Iterator[RawLine]:
        """Yield the lines up to the limit."""
        rest = iter(lines)
        yield from islice(rest, self._count)
        self._next = next(rest, None)

    def describe_rest(self) -> str:
        """Return a line of advice if `apply` has left out any lines, and otherwise nothing."""
        if self._next is None:
            return ""
        time = local(self._next.ts, self._next.zone).isoformat(timespec="milliseconds").replace("+00:00", "Z")
        return (
            f"More lines match, starting at {time}. "
            f"To see them, raise `--limit {self._count}`, or narrow the selection.\n"
        )


def render_line_table(lines: Iterable[RawLine], fmt: str) -> Iterator[str]:
    """Yield the lines as `json` or `csv`."""
    rows = ((format_iso(line.ts), line.node, line.file, line.line, line.text, line.origin or None) for line in lines)
    return _write_table(fmt, "lines", ["at", "node", "file", "line", "text", "origin"], rows)


def render_count_table(counted: LineCounts, fmt: str) -> Iterator[str]:
    """Yield how many lines each node has in each interval, as `json` or `csv`."""
    rows = ((format_iso(at), node, count) for (at, node), count in sorted(counted.counts.items()))
    return _write_table(fmt, "counts", ["at", "node", "count"], rows)


def _write_table(fmt: str, key: str, heads: Sequence[str], rows: Rows) -> Iterator[str]:
    return _write_json(key, heads, rows) if fmt == "json" else _write_csv(chain([heads], rows))


def _write_json(key: str, heads: Sequence[str], rows: Rows) -> Iterator[str]:
    yield f'{{"schema": "{SCHEMA}", "{key}": ['
    separator = "\n "
    while piece := [*islice(rows, PIECE_ROWS)]:
        objects = (json.dumps(dict(zip(heads, row, strict=True)), ensure_ascii=False) for row in piece)
        yield separator + escape_json_controls(",\n ".join(objects))
        separator = ",\n "
    yield "\n]}\n"


def _write_csv(rows: Rows) -> Iterator[str]:
    while piece := [*islice(rows, PIECE_ROWS)]:
        yield format_csv(piece)
