"""Decide the order of the numbers in ambiguous dates: 08/11/2026, 11/08 or 26/11/08."""

from collections.abc import Sequence
from datetime import UTC, date, datetime, timedelta

from pcmklog.parsers.timestamps.times import DAY_FIRST, MONTH_FIRST, YEAR_FIRST, Time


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
