"""Read the times of many lines of a log quickly: the date and the zone of each day are parsed once."""

from collections.abc import Callable
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S

# A time of day from its first colon on, and all behind it that may belong to the timestamp: AM or PM, zone and year.
TIME_OF_DAY = compile_lazily(
    rb":(?<=(?<!\d)([01]\d|2[0-3]):)([0-5]\d):([0-5]\d)(?:[.,](\d{1,9}))?(?![.,:]?\d)"
    rb"((?:Z| ?(?:UTC|GMT)?[+-]\d[\d:]*| [A-Z][A-Zh][A-Z]{0,2}\b[.-]?| 20\d\d\b)*)"
)
MAX_DAYS = 4096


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
