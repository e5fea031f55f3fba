"""In which order the numbers of dates stand that can mean two days: 08/11/2026, 11/08 or 26/11/08."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, date, datetime, timedelta

from pcmklog.parsers.timestamps.times import DAY_FIRST, MONTH_FIRST, YEAR_FIRST, Time

MONTHS = 12
Numbers = tuple[int, int, int]


def day(when: float | None) -> tuple[int, int, int]:
    """The day of a moment, in seconds since 1970; today without one."""
    moment = datetime.fromtimestamp(when, UTC) if when else datetime.now(UTC)
    return moment.year, moment.month, moment.day


def order(times: Sequence[Time], when: float | None) -> str:
    """The order that fits all dates, and among several the one by which the last is nearest to `when`, not after it.

    A clock with `PM` in capitals is American: there the month stands first.
    """
    dated = [time for time in times if time.numbers]
    if not dated:
        return DAY_FIRST
    fitting = [one for one in (DAY_FIRST, MONTH_FIRST, YEAR_FIRST) if all(_date(time, one, when) for time in dated)]
    last = date(*day(when)) + timedelta(days=1)
    past = [one for one in fitting if (found := _date(dated[-1], one, when)) and found <= last]
    if MONTH_FIRST in (past or fitting) and any(time.half for time in dated):
        return MONTH_FIRST
    if not past:
        return fitting[0] if fitting else DAY_FIRST
    return max(past, key=lambda one: _date(dated[-1], one, when) or date.min)


def doubt(times: Sequence[Time], when: float | None) -> str:
    """Which dates can mean several days and how they were read, in a sentence; empty where none can."""
    dated = [time for time in times if time.numbers]
    chosen = order(times, when)
    for one in (DAY_FIRST, MONTH_FIRST, YEAR_FIRST):
        if one != chosen and dated and all(_date(time, one, when) for time in dated):
            doubted = next((time for time in dated if _date(time, one, when) != _date(time, chosen, when)), None)
            if doubted and doubted.numbers:
                first, second, last = doubted.numbers
                shown = f"{first:02d}/{second:02d}" + (f"/{last:02d}" if last else "")
                return f"Its dates, such as {shown}, can mean two days: they were read as {chosen}."
    return ""


def _date(time: Time, one: str, when: float | None) -> date | None:
    """The day that a time names in that order; None where it names none."""
    assert time.numbers
    first, second, last = time.numbers
    if one == YEAR_FIRST:
        year, month, number = 2000 + first, second, last
    else:
        year = time.year if not last else 2000 + last
        month, number = (first, second) if one == MONTH_FIRST else (second, first)
    if not year:
        year = day(when)[0] - ((month, number) > day(when)[1:])
    if one == YEAR_FIRST and not last:
        return None
    try:
        return date(year, month, number)
    except ValueError:
        return None
