"""Recognise a timestamp near the start of a line by its shape, whichever program wrote it."""

from __future__ import annotations

import re
from datetime import UTC, datetime
from functools import lru_cache
from typing import NamedTuple

from pcmklog.lazy_regex import compile_lazily

MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
MONTH = f"(?P<month>{'|'.join(MONTHS)})"
WEEKDAY = r"(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),? )?"
TIME = r"(?P<hour>[01]?\d|2[0-3]):(?P<minute>[0-5]\d):(?P<second>[0-5]\d|60)(?:[.,](?P<fraction>\d{1,9}))?"
HALF_DAY = r"(?: (?P<half>[AP])M\b)?"
# The name of a zone is ambiguous, so any but UTC is taken for the node's own.
ZONE = r"(?:(?P<utc>Z| UTC| GMT)\b| ?(?P<offset>[+-][01]\d(?::?[0-5]\d)?)\b| (?:[A-Z]{1,2}[SD]T|[CEW]ET|MSK)\b)?"
SHAPES = tuple(
    compile_lazily(rf"(?<![\w.]){shape}")
    for shape in (
        rf"(?P<year>\d{{4}})[-/](?P<month>\d\d)[-/](?P<day>\d\d)(?:[T_]| {{1,2}}){TIME}{HALF_DAY}{ZONE}",
        rf"{WEEKDAY}(?P<day>\d\d?)[ /-]{MONTH}[ /-](?P<year>\d{{4}})[ :]{TIME}{ZONE}",
        rf"{WEEKDAY}{MONTH} +(?P<day>\d\d?),? (?P<year>\d{{4}}) {TIME}{HALF_DAY}{ZONE}",
        rf"{WEEKDAY}{MONTH} +(?P<day>\d\d?) {TIME}{ZONE}(?: (?P<year>(?:19|20)\d\d)\b)?",
        rf"^(?P<year>\d\d)(?P<month>[01]\d)(?P<day>[0-3]\d) +{TIME}",
        r"(?:^|(?<=[(\[]))(?P<epoch>[12]\d{9}\.\d{3,9})\b",
    )
)
MAX_PREFIX = 64  # characters in front of a timestamp
MAX_PREFIX_WORDS = 3  # a listing of files or logins has more
MAX_LENGTH = 48  # of a timestamp
DAY_S = 86400.0


class Timestamp(NamedTuple):
    """Where a timestamp stands in its line, and what it says.

    `face` is the date and time as written, in seconds since 1970; `utc_offset` is None if it names no zone.
    """

    start: int
    end: int
    face: float
    utc_offset: float | None


def find_timestamp(line: str, latest: float) -> Timestamp | None:
    """Return the timestamp near the start of a line; one without a year is the last such date up to `latest`.

    >>> find_timestamp("7:M 02 Jan 1970 00:00:01.500 * Ready", 0)
    Timestamp(start=4, end=28, face=86401.5, utc_offset=None)
    """
    best = None
    for shape in SHAPES:
        found = shape.search(line, 0, MAX_PREFIX + MAX_LENGTH)
        if found and (best is None or found.start() < best.start()):
            best = found
            if found.start() <= 1:
                break
    return _convert(best, latest) if best and _is_header(line[: best.start()]) else None


def _is_header(prefix: str) -> bool:
    """Return whether the text in front of a timestamp is that of a log, and not the columns of a listing."""
    words = prefix.strip("[( ")
    return len(prefix) <= MAX_PREFIX and len(words.split()) <= MAX_PREFIX_WORDS and "   " not in words


def _convert(found: re.Match[str], latest: float) -> Timestamp | None:
    parts = found.groupdict()
    if epoch := parts.get("epoch"):
        return Timestamp(*found.span(), float(epoch), 0.0)
    midnight = _find_midnight(parts["year"], parts["month"], int(parts["day"]), latest)
    if midnight is None:
        return None
    hour = int(parts["hour"])
    if half := parts.get("half"):
        hour = hour % 12 + 12 * (half == "P")
    seconds = hour * 3600 + int(parts["minute"]) * 60 + float(f"{parts['second']}.{parts['fraction'] or 0}")
    return Timestamp(*found.span(), midnight + seconds, 0.0 if parts.get("utc") else _parse_offset(parts.get("offset")))


@lru_cache(maxsize=256)
def _find_midnight(year: str | None, month: str, day: int, latest: float) -> float | None:
    """Return when a date begins; None if there is no such date."""
    number = int(month) if month.isdigit() else MONTHS.index(month) + 1
    last_year = datetime.fromtimestamp(latest, UTC).year
    for candidate in [int(year) + 2000 * (len(year) == 2)] if year else [last_year, last_year - 1]:
        try:
            midnight = datetime(candidate, number, day, tzinfo=UTC).timestamp()
        except ValueError:
            continue
        if (year or midnight <= latest) and 1970 <= candidate < 3000:
            return midnight
    return None


def _parse_offset(text: str | None) -> float | None:
    if not text:
        return None
    digits = text[1:].replace(":", "")
    return (-1.0 if text[0] == "-" else 1.0) * (int(digits[:2]) * 3600 + int(digits[2:] or 0) * 60)
