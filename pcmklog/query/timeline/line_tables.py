"""Write log lines, or their counts, as JSON or CSV, in pieces, since there can be millions."""

import json
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, islice

from pcmklog.ingest.time.raw_lines import RawLine
from pcmklog.query.data_formats import format_csv
from pcmklog.query.timeline.counts import LineCounts
from pcmklog.report.wording import escape_json_controls
from pcmklog.words import format_iso

SCHEMA = "pcmklog.lines/1"
PIECE_ROWS = 500
Rows = Iterator[Sequence[object]]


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
