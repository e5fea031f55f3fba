"""Read the writer, the message and the time of single lines, before year, zone and clock of their node are known."""

import re
from typing import Protocol

import numpy as np

from pcmklog.ingest.scanner.headers import HeaderFormat, classify_timestamps, find_timestamp_ends
from pcmklog.ingest.shapes.days import FoundTime, KnownDays, WrittenTime
from pcmklog.ingest.shapes.records import Record, split_after_timestamp, split_message
from pcmklog.parsers import formats
from pcmklog.parsers.cleanup.terminal import ESCAPE
from pcmklog.parsers.timestamps.finder import find_timestamp, remove_colours

YEAR_2000 = (946684800.0, 978307199.0)
"""Begin and end of the year into which timestamps without one are put."""
MAX_PRIORITY_BYTES = 7  # `<191>1 `


class Headers(Protocol):
    """The way in which the lines of a log begin."""

    def find_names(self, block: bytes, starts: np.ndarray, ends: np.ndarray) -> np.ndarray:
        """Return the offsets at which lines name their host and program."""

    def split(self, line: bytes) -> tuple[str, Record] | None:
        """Return the host and the record of a line; None unless it has a header with a time."""

    def read_time(self, line: bytes) -> WrittenTime | None:
        """Return the time of a line."""


class SystemHeaders:
    """The `Headers` of the formats that the scanner knows."""

    def __init__(self) -> None:
        self._formats = [HeaderFormat(form) for form in formats()]
        self._days = KnownDays(self._find_time)

    def find_names(self, block: bytes, starts: np.ndarray, ends: np.ndarray) -> np.ndarray:
        data = np.frombuffer(block, np.uint8)
        if (has_priority := data[starts] == ord("<")).any():
            heads = data.take(starts[:, None] + np.arange(MAX_PRIORITY_BYTES), mode="clip")
            behind = starts + (heads == ord(">")).argmax(1) + 1
            behind += 2 * (data.take(behind + 1, mode="clip") == ord(" "))
            starts = np.where(has_priority, np.minimum(behind, ends), starts)
        stops = find_timestamp_ends(data, starts, classify_timestamps(data, starts))
        return np.asarray(stops[(starts < stops) & (stops < ends)] + 1)

    def split(self, line: bytes) -> tuple[str, Record] | None:
        header = self._match(line)
        if header is None or not (groups := header.groupdict()).get("ts"):
            return None
        return (groups.get("host") or b"").decode(errors="replace"), split_message(line, header, self._formats[0].prog)

    def read_time(self, line: bytes) -> WrittenTime | None:
        return self._days.read_time(line)

    def _find_time(self, line: bytes) -> FoundTime | None:
        header = self._match(line)
        time = self._formats[0].parse_time(header) if header else None
        return (WrittenTime(time.local, time.zone), range(*header.span("ts"))) if header and time else None

    def _match(self, line: bytes) -> re.Match[bytes] | None:
        """Return the header of a line, and move its format to the front."""
        for position, form in enumerate(self._formats):
            if header := form.match(line):
                if position:
                    self._formats.insert(0, self._formats.pop(position))
                return header
        return None


class ServiceHeaders:
    """The `Headers` of any other log, whose path tells the program; `order` is that of day and month."""

    def __init__(self, order: str = "") -> None:
        self._order = order
        self._days = KnownDays(self._find_time)

    def find_names(self, block: bytes, starts: np.ndarray, ends: np.ndarray) -> np.ndarray:  # noqa: ARG002
        return starts[:0]

    def split(self, line: bytes) -> tuple[str, Record] | None:
        text = remove_colours(line.decode(errors="replace"))
        timestamp = find_timestamp(text, YEAR_2000[1], self._order)
        return ("", split_after_timestamp(text, timestamp, "")) if timestamp else None

    def read_time(self, line: bytes) -> WrittenTime | None:
        return self._days.read_time(line)

    def _find_time(self, line: bytes) -> FoundTime | None:
        found = find_timestamp(remove_colours(line.decode(errors="replace")), YEAR_2000[1], self._order)
        if found is None:
            return None
        span = range(found.start, found.end) if line.isascii() and ESCAPE not in line else range(0)
        return WrittenTime(found.local_time, found.utc_offset, found.zone_name), span
