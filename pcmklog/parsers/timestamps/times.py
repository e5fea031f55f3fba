"""Parse times as people, spreadsheets and log stores write them, and format them as log headers do.

2026-11-08T21:34:51.123+01:00    2026/11/08 21:34:51    20261108 21:34:51    20261108T213451Z    1794173691.123
Nov 8 21:34:51    Nov  8 2026 21:34:51    2026 Nov  8 21:34:51    Nov 8, 2026 @ 21:34:51.000    Sun Nov  8 21:34:51 2026
8 Nov 21:34:51    08-Nov-2026 21:34:51    08/Nov/2026:21:34:51 +0100    08/11/2026 21:34:51    11/8/2026 9:34:51 PM
8 de noviembre de 2026 21:34:51    8. November 2026 um 21:34:51 Uhr    2026-11-08 21:34    11-08 21:34:51    21:34:51

The Chinese, Japanese and Korean forms have characters behind the numbers, as in `tests/parsers/test_shapes.py`.
"""

import re
from collections.abc import Sequence
from datetime import UTC, date, datetime, timedelta
from functools import lru_cache
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.timestamps.month_names import NAMES, load_foreign_months
from pcmklog.parsers.timestamps.spellings import TIME
from pcmklog.parsers.timestamps.stamps import MONTHS, ZONES

FULL = b"january february march april may june july august september october november december".split()
DAY_FIRST, MONTH_FIRST, YEAR_FIRST = "day/month", "month/day", "year/month/day"

# What stands before minute and second, these, their fraction, and as much as may still belong to a time.
AROUND_MINUTES = compile_lazily(
    rb"(.{0,48}?\d:)([0-5]\d:[0-5]\d)(?![\d:])(?>(?:([.,])(\d{1,9}+))?)([^\[:]{0,24}+(?:\[|: |\Z)|.{0,24})", re.DOTALL
)
ANY_MINUTES = b"59:58"


class Time(NamedTuple):
    """A time as it was written: `year` is 0 and `month` is 0 where there is none.

    `numbers` are those of a date whose order the other lines tell, the last one 0 where the year has four digits or is
    missing; `half` is whether it ends with `PM` or `AM`, as Americans write it; `rough` whether it has no seconds.
    """

    year: int
    month: int
    day: int
    clock: bytes
    zone: bytes
    numbers: tuple[int, int, int] | None
    end: int
    half: bool = False
    rough: bool = False

    @property
    def hour(self) -> int:
        """The hour of the day."""
        return int(self.clock[:2])

    def text(self, today: tuple[int, int, int] | None = None) -> bytes:
        """The time as `2026-11-08T21:34:51+01:00`, or without a year as `Nov 08 21:34:51`."""
        year, month, day = today if today and not self.month else (self.year, self.month, self.day)
        if year:
            return b"%04d-%02d-%02dT%s%s" % (year, month, day, self.clock, self.zone)
        return self.short(today)

    def short(self, today: tuple[int, int, int] | None = None) -> bytes:
        """The time as `Nov 08 21:34:51`."""
        _, month, day = today if today and not self.month else (self.year, self.month, self.day)
        return b"%s %02d %s" % (NAMES[month - 1], day, self.clock)


def parse_time(text: bytes, at: int = 0, order: str = DAY_FIRST) -> Time | None:
    """Parse the time at an offset of a text, if there is one; `order` is that of a numeric date."""
    found = TIME.match(text, at)
    if found is None:
        return None
    if found["epoch"]:
        return _parse_epoch(found)
    if found["day"]:
        return _parse_compact(found)
    part = found.groupdict()
    rough = part["second"] is None
    date = _parse_date(part, order)
    pointed = b"." in text[found.start("hour") : found.start("minute")]
    if date is None or ((rough or pointed) and not date[1]):
        return None
    hour = int(part["hour"])
    if part["half"] or part["early"] or part["late"]:
        hour = hour % 12 + 12 * (part["late"] is not None or (part["half"] or b"A") in b"Pp")
    clock = b"%02d:%s:%s" % (hour, part["minute"], part["second"] or b"00")
    if part["fraction"]:
        clock += b"." + part["fraction"]
    year, month, day = date
    if hour > 23 or month > 12 or day > 31 or bool(month) != bool(day):
        return None
    numbers = (int(part["a"]), int(part["b"]), int(part["y6"] or 0) % 2000 % 1900) if part["a"] else None
    if numbers and len(part["y6"] or b"") == 4:
        numbers = (*numbers[:2], 0)
    american = (part["half"] or b"a") in b"AP" and found[0].rstrip().endswith(b"M")
    return Time(year, month, day, clock, _format_zone(part["zone"]), numbers, found.end(), american, rough)


def parse_column_time(text: bytes, order: str = DAY_FIRST) -> Time | None:
    """Return the same as `parse_time`, but parse the times of one hour only once: an export has millions.

    >>> parse_column_time(b"Nov 8, 2026 @ 21:34:51.120").text()
    b'2026-11-08T21:34:51.120'
    """
    if found := AROUND_MINUTES.match(text):
        before, minutes, point, fraction, after = found.groups(b"")
        if hour := _parse_hour(before, point, len(fraction), after, order):
            clock = hour[3][:3] + (minutes + b"." + fraction if fraction else minutes)
            return Time._make((*hour[:3], clock, *hour[4:]))
    return parse_time(text, 0, order)


@lru_cache(4096)
def _parse_hour(before: bytes, point: bytes, digits: int, after: bytes, order: str) -> Time | None:
    """Parse a time with made-up minutes and seconds; None if those are not part of its clock."""
    fraction = b"7" * digits
    time = parse_time(before + ANY_MINUTES + point + fraction + after, 0, order)
    return time if time and time.clock[3:] == ANY_MINUTES + b"." * bool(digits) + fraction else None


def _parse_date(part: dict[str, bytes], order: str) -> tuple[int, int, int] | None:
    """Return year, month and day, with 0 for what is missing; None if a word is no month."""
    year = next((int(part[name]) for name in ("y1", "y2", "y3", "y4", "y5", "y6", "y7", "y8") if part[name]), 0)
    if part["a"]:
        first, second, last = int(part["a"]), int(part["b"]), part["y6"] or b""
        if order == YEAR_FIRST and len(last) == 2:
            return 2000 + first, second, int(last)
        turned = (order == MONTH_FIRST and part["_2"] != b"." and first <= 12) or second > 12
        return year + 2000 * (0 < year < 100), *((first, second) if turned else (second, first))
    name = part["n2"] or part["n3"] or part["n4"]
    month = _parse_month(name) if name else int(part["m1"] or part["m8"] or 0)
    day = next((int(part[name]) for name in ("d1", "d2", "d3", "d4", "d8") if part[name]), 0)
    return None if name and not month else (year + 2000 * (0 < year < 100), month, day)


def _parse_compact(found: re.Match[bytes]) -> Time | None:
    """Parse a time such as `20261108213451`."""
    day, time = found["day"], found["time"]
    clock = b":".join((time[:2], time[2:4], time[4:]))
    if found["part"]:
        clock += b"." + found["part"]
    year, month, date = int(day[:4]), int(day[4:6]), int(day[6:])
    if not (0 < month <= 12 and 0 < date <= 31 and time < b"24"):
        return None
    return Time(year, month, date, clock, _format_zone(found["zone2"]), None, found.end())


def _parse_epoch(found: re.Match[bytes]) -> Time:
    moment = datetime.fromtimestamp(int(found["epoch"]), UTC)
    fraction = (found["finer"] or found["decimals"] or b"")[:6]
    clock = b"%02d:%02d:%02d" % (moment.hour, moment.minute, moment.second) + (b"." + fraction if fraction else b"")
    return Time(moment.year, moment.month, moment.day, clock, b"+00:00", None, found.end())


@lru_cache(64)
def _format_zone(zone: bytes | None) -> bytes:
    """Format a zone as an offset such as `+01:00`; empty without one."""
    if not zone:
        return b""
    if zone[:1] in b"+-":
        return zone[:3] + b":" + (zone[3:].lstrip(b":") or b"00")
    hours = ZONES[zone]
    return b"%s%02d:00" % (b"-" if hours < 0 else b"+", abs(hours))


@lru_cache(256)
def _parse_month(name: bytes) -> int:
    """Return the number of a month named in any language; 0 for another word."""
    if found := MONTHS.get(name[:1].upper() + name[1:].lower()):
        return found
    if name.lower() in FULL:
        return FULL.index(name.lower()) + 1
    short, whole = load_foreign_months(), load_foreign_months("whole")
    lower = name.decode(errors="surrogateescape").lower().encode(errors="surrogateescape")
    english = short.get(name) or short.get(name + b".") or whole.get(lower)
    if not english and name.isupper():  # as Oracle writes them
        english = short.get(lower) or short.get(lower + b".") or short.get(lower.capitalize())
    return MONTHS[english] if english else 0


def get_day(when: float | None) -> tuple[int, int, int]:
    """Return the UTC day of a time in seconds since 1970; today without one."""
    moment = datetime.fromtimestamp(when, UTC) if when else datetime.now(UTC)
    return moment.year, moment.month, moment.day


def choose_order(times: Sequence[Time], when: float | None) -> str:
    """Choose the order of day, month and year that fits all dates.

    Of several, choose the one whose last date is nearest before `when`.

    A clock with `PM` in capitals is American: there the month stands first.
    """
    dated = [time for time in times if time.numbers]
    if not dated:
        return DAY_FIRST
    fitting = _list_fitting_orders(dated, when)
    last = date(*get_day(when)) + timedelta(days=1)
    past = [one for one in fitting if (found := _make_date(dated[-1], one, when)) and found <= last]
    if MONTH_FIRST in (past or fitting) and any(time.half for time in dated):
        return MONTH_FIRST
    if not past:
        return fitting[0] if fitting else DAY_FIRST
    return max(past, key=lambda one: _make_date(dated[-1], one, when) or date.min)


def list_orders(dated: Sequence[Time], when: float | None) -> list[str]:
    """Return the orders of day, month and year that fit all numeric dates, that of `choose_order` first."""
    return [*dict.fromkeys([choose_order(dated, when), *_list_fitting_orders(dated, when)])]


def _list_fitting_orders(dated: Sequence[Time], when: float | None) -> list[str]:
    return [one for one in (DAY_FIRST, MONTH_FIRST, YEAR_FIRST) if all(_make_date(time, one, when) for time in dated)]


def describe_ambiguity(times: Sequence[Time], when: float | None) -> str:
    """Return a note on which dates are ambiguous and how they were read; empty if none is."""
    dated = [time for time in times if time.numbers]
    chosen = choose_order(times, when)
    for order in _list_fitting_orders(dated, when):
        for time in dated:
            if time.numbers and _make_date(time, order, when) != _make_date(time, chosen, when):
                first, second, last = time.numbers
                shown = f"{first:02d}/{second:02d}" + (f"/{last:02d}" if last else "")
                return f"Its dates, such as {shown}, can mean two days: they were read as {chosen}."
    return ""


def _make_date(time: Time, one: str, when: float | None) -> date | None:
    """Return the date that a time names in that order; None if it is invalid."""
    assert time.numbers
    first, second, last = time.numbers
    if one == YEAR_FIRST:
        year, month, number = 2000 + first, second, last
    else:
        year = time.year if not last else 2000 + last
        month, number = (first, second) if one == MONTH_FIRST else (second, first)
    if not year:
        year = get_day(when)[0] - ((month, number) > get_day(when)[1:])
    if one == YEAR_FIRST and not last:
        return None
    try:
        return date(year, month, number)
    except ValueError:
        return None
