"""Read the writer, the message and the time of single lines, before year, zone and clock of their node are known."""

import re
from collections.abc import Callable
from typing import NamedTuple, Protocol

import numpy as np

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.ingest.scanner.headers import HeaderFormat, classify_timestamps, find_timestamp_ends
from pcmklog.ingest.shapes.records import Record, split_after_timestamp, split_message
from pcmklog.parsers import formats
from pcmklog.parsers.cleanup.terminal import ESCAPE
from pcmklog.parsers.timestamps.finder import find_timestamp, remove_colours

YEAR_2000 = (946684800.0, 978307199.0)
"""Begin and end of the year into which timestamps without one are put."""
MAX_PRIORITY_BYTES = 7  # `<191>1 `

# A time of day from its first colon on, and all behind it that may belong to the timestamp: AM or PM, zone and year.
TIME_OF_DAY = compile_lazily(
    rb":(?<=(?<!\d)([01]\d|2[0-3]):)([0-5]\d):([0-5]\d)(?:[.,](\d{1,9}))?(?![.,:]?\d)"
    rb"((?:Z| ?(?:UTC|GMT)?[+-]\d[\d:]*| [A-Z][A-Zh][A-Z]{0,2}\b[.-]?| 20\d\d\b)*)"
)
MAX_DAYS = 4096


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


class WrittenTime(NamedTuple):
    """A time in seconds since 1970 by the writer's clock, with the offset from UTC or the zone that it names."""

    local: float
    zone: float | None
    zone_name: str = ""


FoundTime = tuple[WrittenTime, range]
"""The time of a line, and the offsets of its timestamp if they are known."""


class KnownDays:
    """Gives the results of `find_time`, but asks it only about the first line of a day."""

    def __init__(self, find_time: Callable[[bytes], FoundTime | None]) -> None:
        self._find_time = find_time
        self._midnights: dict[tuple[bytes, bytes], WrittenTime] = {}  # by the texts around the time of day
        self._date_bytes = 0  # from the start of the last timestamp to its first colon

    def read_time(self, line: bytes) -> WrittenTime | None:
        """Return the time of a line."""
        if (clock := TIME_OF_DAY.search(line)) is None:
            return found[0] if (found := self._find_time(line)) else None
        (hour, minute, second, fraction, tail), colon = clock.groups(b"0"), clock.start()
        seconds = int(hour) * 3600 + int(minute) * 60 + int(second)
        if midnight := self._midnights.get((line[colon - self._date_bytes : colon - 2], tail)):
            return WrittenTime(midnight.local + seconds + float(b"." + fraction), midnight.zone, midnight.zone_name)
        if (found := self._find_time(line)) is None:
            return None
        time, span = found
        begin, is_24_hours = time.local // 1 - seconds, not tail.startswith((b" AM", b" PM"))
        if is_24_hours and span.start < colon - 2 < span.stop <= clock.end() and begin % DAY_S == 0:
            if len(self._midnights) >= MAX_DAYS:
                self._midnights.clear()
            self._date_bytes = colon - span.start
            self._midnights[line[span.start : colon - 2], tail] = time._replace(local=begin)
        return time
