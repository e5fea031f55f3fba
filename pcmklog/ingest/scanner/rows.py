"""Collect the rows of a block, give them their timestamps, and turn them into columns.

Years turn and lines without a timestamp take that of the line before, so times are seen in the order of the lines;
all else is made for all rows at once.
"""

import json
import re
from collections import Counter
from dataclasses import dataclass, field
from typing import Protocol

import numpy as np

from pcmklog.common.decoding import decode_part
from pcmklog.ingest.catalog import Template
from pcmklog.ingest.scanner.headers import Head, LineTime, parse_bsd_timestamps, parse_line_time
from pcmklog.model import COLUMNS, Columns

MAX_MESSAGE_BYTES = 4000
PLAIN_BYTES = bytes(set(range(33, 127)) - set(b'"\\'))
NO_TIME = (0, 0, None, None, -1)
TimeColumns = tuple[list[object], list[object], list[object], list[object]]  # the columns year, local, zone, digits
LineBounds = tuple[
    int, int, int, int, int
]  # of a line: its number in the block, start, end of its timestamp, end, and its style
Row = tuple[LineBounds, Head, int | None, str, int, str, str, str]  # up to the message and its fields, as COLUMNS says


@dataclass
class BlockRows:
    """The rows of one block, and what else was seen in it.

    `columns` are as COLUMNS says (none without rows), with lines counted from 0 in the block and years, where
    timestamps have none, in turns since its first timestamp; `first` and `last` are the first and the last time seen,
    if any; `impossible` is how many rows have a timestamp that no clock shows.
    """

    columns: Columns = field(default_factory=dict)
    formats: Counter[str] = field(default_factory=Counter)
    sampled: Counter[str] = field(default_factory=Counter)
    hosts: Counter[str] = field(default_factory=Counter)
    first: LineTime | None = None
    last: LineTime | None = None
    months: tuple[int, int] = (0, 0)
    turns: int = 0
    impossible: int = 0

    def add_time(self, line_time: LineTime | None) -> None:
        """Record the next timestamp."""
        if line_time is None:
            return
        if not line_time.year:
            first, last = self.months
            self.turns += count_year_turns(last, line_time.month)
            self.months = first or line_time.month, line_time.month
        self.last = line_time
        self.first = self.first or line_time


class BlockText(Protocol):
    """The block that rows were read from."""

    block: bytes
    data: np.ndarray

    def read_time(self, line: int) -> LineTime | None:
        """Return the timestamp of a line."""


def fill_columns(found: BlockRows, rows: list[Row], text: BlockText) -> None:
    """Turn rows, in the order of their lines, into the columns of `found`."""
    if not rows:
        return
    places, heads, pids, kinds, templates, levels, messages, fields = map(list, zip(*rows, strict=True))
    for head, count in Counter(heads).items():
        if head.known:
            found.formats[head.format] += count
        if head.host:
            found.hosts[head.host] += count
    columns = (
        [place[0] for place in places],
        *(_parse_timestamps_at_once(found, places, heads, text) or _parse_timestamps_singly(found, rows, text)),
        [head.host for head in heads], [head.daemon for head in heads], [head.subsystem for head in heads],
        pids, kinds, templates, levels, messages, fields,
    )  # fmt: skip
    found.columns = dict(zip(COLUMNS, columns, strict=True))


def _parse_timestamps_at_once(
    found: BlockRows, places: list[LineBounds], heads: list[Head], text: BlockText
) -> TimeColumns | None:
    """Parse the timestamps with numpy, if all are syslog timestamps of the current month."""
    if not all(head.style == "bsd" and head.usual for head in set(heads)):
        return None
    starts, stops = np.array([place[1] for place in places]), np.array([place[2] for place in places])
    month, local, digits = parse_bsd_timestamps(text.data, starts, stops)
    if not month or month != found.months[1]:
        return None
    found.add_time(LineTime(0, month, float(local[-1]), None, int(digits[-1])))
    return [found.turns] * len(places), local.tolist(), [None] * len(places), digits.tolist()


def _parse_timestamps_singly(found: BlockRows, rows: list[Row], text: BlockText) -> TimeColumns:
    timestamps = []
    looked_at = 0  # before this line no timestamp is looked for again
    for (line, start, stop, *_), head, *_ in rows:
        if not head.stamped:
            found.add_time(next((seen for at in range(line - 1, looked_at, -1) if (seen := text.read_time(at))), None))
            looked_at = line
            has_own = False
        else:
            own = parse_line_time(head.style, text.block[start:stop]) if head.usual else text.read_time(line)
            found.add_time(own)
            has_own = own is not None
            found.impossible += not has_own
        year, _, local, zone, digits = found.last or NO_TIME
        timestamps.append((year or found.turns, local, zone, digits if has_own else -1))
    years, locals_, zones, decimals = map(list, zip(*timestamps, strict=True))
    return years, locals_, zones, decimals


def count_year_turns(before: int, month: int) -> int:
    """Return by how many years a month follows that of the timestamp before it (0 without one).

    Lines of one file go back by hours at most, so two months back are a new year; a file that is not sorted may have a
    line of December behind the first ones of January.
    """
    step = month - before if before else 0
    return (step <= -2) - (step >= 10)


def decode_message(text: bytes, begin: int, end: int) -> str:
    """Decode a message as it is stored in a row."""
    return decode_part(text[begin : min(end, begin + MAX_MESSAGE_BYTES)]).strip()


def format_fields(template: Template, match: re.Match[bytes]) -> str:
    """Format the values of the fields as a JSON object; most are plain words, which need no escapes."""
    values = match.groups()
    if not values:
        return "{}"
    if None not in values:
        odd = b"".join(values).translate(None, PLAIN_BYTES)
        if not odd:
            return (template.object % values).decode()
        if not odd.strip(b" "):
            return (template.object % tuple([value.strip() for value in values])).decode()
    return json.dumps(
        {name: decode_part(value).strip() for name, value in match.groupdict().items() if value is not None}
    )
