"""Find the timestamp of a line, whichever program wrote it; `times.py` reads its date.

Lines of one hour share all but minutes and seconds, so the rest is parsed once and cached.
"""

import re
from datetime import UTC, datetime
from functools import lru_cache
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes
from pcmklog.parsers.named_fields import find_time_values
from pcmklog.parsers.timestamps.stamps import list_utc_offsets

if TYPE_CHECKING:
    from pcmklog.parsers.timestamps.times import Time

# Minutes and seconds, and what may belong to them.  Db2 parts them with points, and has its offset in minutes.
CLOCK = compile_lazily(
    r"(?:(?<=\d):|(?<=\d[ T_-]\d\d)\.|(?<=(?<!\d)20\d{6}[ :T_-]\d\d)|(?<=(?<![\w.])20\d{8}))"
    r"(?P<minute>[0-5]\d)[:.]?(?P<second>[0-5]\d|60)"
    r"(?:(?:[.,]|:(?=\d{3}\b))(?P<fraction>\d{1,9}))?(?!:?\d)"
    r"(?P<tail>(?: [AP]M\b)?(?:Z\b|(?: UTC| GMT| )?[+-]\d\d(?::?\d\d|\d)?\b)?(?: [A-Z][A-Zh][A-Z]{1,2}\b(?![.-]\w))?"
    r"(?: 20\d\d\b)?)"
)
TAIL = compile_lazily(
    r"(?P<half> [AP]M\b)?(?P<offset>Z|(?: UTC| GMT| )?(?P<sign>[+-])"
    r"(?:(?P<minutes>\d{3})\b|(?P<hours>\d\d):?(?P<rest>\d\d)?))?"
    r"(?: (?P<name>[A-Za-z]+))?(?P<year> \d+)?"
)
EPOCH = compile_lazily(r"(?:^|(?<=[(\[]))[12]\d{9}\.\d{3,9}\b|(?:^|(?<=^\[))1\d{9}(?=[\]:] )")
EPOCH_VALUE = compile_lazily(r"([12]\d{9})\.?(\d{0,9})\b")
# Dates that only single programs write, in front of the hour, and how the parser knows them.
RESPELLINGS = (
    (compile_lazily(r"^(\d\d)([01]\d)([0-3]\d) +(?=\d\d?$)"), r"20\1-\2-\3 "),  # MySQL 5.5
    (compile_lazily(r"^(\d{4}-\d\d-\d\d)-(?=\d\d$)"), r"\1 "),  # Db2
    (compile_lazily(r"(?<!\d)(20\d\d)([01]\d)([0-3]\d)[ :T_-]?(?=\d\d$)"), r"\1-\2-\3 "),  # Zabbix
)
PART_OF_DATE = compile_lazily(r"(?<!\d)\d{1,4}[-/.]$")
WEEKDAY = compile_lazily(r"\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),? $")
# Names that tzdata has dropped and older programs still write, such as SGT; they count as the node's zone.
OTHER_ZONE = compile_lazily(r"(?!CRIT|ALRT|BOOT|INIT|POST|TEST|EXIT|HINT|WAIT|GET|PUT|SET|NET|NOT|OUT)[A-Z]{2,3}T")
UTC_NAMES = ("UTC", "GMT")
MAX_PREFIX = 64  # characters in front of a timestamp
MAX_PREFIX_WORDS = 3  # a listing of files or logins has more
MAX_LENGTH = 56  # of a timestamp
MAX_WRITTEN_OFFSET_S = 14 * 3600  # a larger number after a timestamp is not the offset of a time zone


class Timestamp(NamedTuple):
    """Where a timestamp stands in its line, and what it says.

    `local_time` is the date and time as written, in seconds since 1970.  `utc_offset` is None unless it has an offset
    or says UTC; `zone_name` is the name that it has in place of an offset.  `date` is there if the order of its day and
    month is a matter of custom.
    """

    start: int
    end: int
    local_time: float
    utc_offset: float | None
    zone_name: str = ""
    date: Time | None = None


def remove_colours(line: str) -> str:
    """Return a line without colour codes and other terminal control sequences."""
    return strip_terminal_codes(line.encode(errors="replace")).decode() if "\x1b" in line else line


def find_timestamp(line: str, latest: float, order: str = "") -> Timestamp | None:
    """Return the timestamp near the start of a line without colours, or in one of its fields.

    One without a year is the last such date up to `latest`.  `order` is that of a date in numbers, as
    `times.py` names it; by default the day comes first where it can.

    >>> find_timestamp("7:M 02 Jan 1970 00:00:01.500 * Ready", 0)[:4]
    (4, 28, 86401.5, None)
    """
    if not line.startswith("{") and (timestamp := _find_leading(line, latest, order)):
        return timestamp
    for at in find_time_values(line):
        value = line[at : at + MAX_LENGTH]
        if epoch := EPOCH_VALUE.match(value):
            return Timestamp(at, at + epoch.end(), float(f"{epoch[1]}.{epoch[2]}"), 0.0)
        if timestamp := _find_leading(value.partition('"')[0], latest, order):
            return timestamp._replace(start=at + timestamp.start, end=at + timestamp.end)
    return _find_leading(line, latest, order) if line.startswith("{") else None


def _find_leading(line: str, latest: float, order: str) -> Timestamp | None:
    timestamp, position = None, 0
    while timestamp is None and (clock := CLOCK.search(line, position, MAX_PREFIX + MAX_LENGTH)):
        position = clock.start() + 1
        # No date has a bracket, and what stands before one, such as a client or a thread, would spoil the cache.
        at = max(line.rfind("[", 0, position), line.rfind("]", 0, position)) + 1
        hour = _parse_hour(line[at : clock.start()], clock["tail"], latest, order)
        if hour and _is_header(line[: at + hour.start]):
            seconds = int(clock["minute"]) * 60 + float(f"{clock['second']}.{clock['fraction'] or 0}")
            timestamp = Timestamp(at + hour.start, clock.start("tail") + hour.end, hour.local_time + seconds, *hour[3:])
    if timestamp is not None and timestamp.start <= 1:
        return timestamp
    epoch = EPOCH.search(line, 0, timestamp.start if timestamp else MAX_PREFIX + MAX_LENGTH)
    return Timestamp(*epoch.span(), float(epoch[0]), 0.0) if epoch and _is_header(line[: epoch.start()]) else timestamp


@lru_cache(maxsize=1024)
def _parse_hour(before: str, tail: str, latest: float, order: str) -> Timestamp | None:
    """Return the timestamp of the full hour that `before` ends with; its `end` counts from the start of `tail`."""
    parts = TAIL.match(tail)
    found = _find_date(before, parts["half"] or "", order) if parts else None
    if parts is None or found is None:
        return None
    start, time = found
    offset, name = _parse_offset(parts), parts["name"] or ""
    end = max(parts.end("half"), parts.end("offset") if offset is not None else 0, 0)
    if name and parts.start("name") == end + 1 and (list_utc_offsets(name) or OTHER_ZONE.fullmatch(name)):
        end = parts.end("name")
    else:
        name = ""
    year = time.year
    if not year and parts.start("year") == end:
        year, end = int(parts["year"]), parts.end("year")
    midnight = _find_midnight(year, time.month, time.day, latest)
    if midnight is None:
        return None
    if offset is not None:
        name = ""
    elif name in UTC_NAMES:
        offset = 0.0
    return Timestamp(start, end, midnight + time.hour * 3600, offset, name, time if time.numbers else None)


def _find_date(before: str, half: str, order: str) -> tuple[int, Time] | None:
    """Return where the date and hour begin that a text ends with, and what they say."""
    # Their expressions take longer to compile than a small bundle without such logs takes to read.
    from pcmklog.parsers.timestamps.spellings import ANCHOR  # noqa: PLC0415
    from pcmklog.parsers.timestamps.times import DAY_FIRST, parse_time  # noqa: PLC0415

    for pattern, spelling in RESPELLINGS:
        before = pattern.sub(spelling, before)
    text = f"{before}:00:00{half}".encode(errors="replace")
    times = ((found.start(), parse_time(text, found.start(), order or DAY_FIRST)) for found in ANCHOR.finditer(text))
    whole = [(at, time) for at, time in times if time and time.month and time.end == len(text)]
    if not whole:
        return None
    at, time = next(one for one in reversed(whole) if one[1] == whole[0][1])  # without a word in front of the date
    prefix = text[:at].decode(errors="ignore")
    return None if time.numbers and PART_OF_DATE.search(prefix) else (len(WEEKDAY.sub("", prefix)), time)


def _is_header(prefix: str) -> bool:
    """Return whether the text in front of a timestamp is that of a log, and not the columns of a listing."""
    words = prefix.strip("[( ")
    return len(prefix) <= MAX_PREFIX and len(words.split()) <= MAX_PREFIX_WORDS and "   " not in words


def _find_midnight(year: int, month: int, day: int, latest: float) -> float | None:
    """Return when a date begins; None if there is no such date."""
    last_year = datetime.fromtimestamp(latest, UTC).year
    for candidate in [year] if year else [last_year, last_year - 1]:
        try:
            midnight = datetime(candidate, month, day, tzinfo=UTC).timestamp()
        except ValueError:
            continue
        if (year or midnight <= latest) and candidate >= 1970:
            return midnight
    return None


def _parse_offset(parts: re.Match[str]) -> float | None:
    """Return the seconds east of Greenwich that a match of TAIL has; None without a possible offset."""
    if not parts["sign"]:
        return 0.0 if parts["offset"] else None
    seconds = int(parts["hours"] or 0) * 3600 + int(parts["minutes"] or parts["rest"] or 0) * 60
    return (
        None
        if seconds > MAX_WRITTEN_OFFSET_S or seconds % 900
        else float(-seconds if parts["sign"] == "-" else seconds)
    )
