"""Spell out durations for sentences."""

from collections.abc import Sequence

from pcmklog.common.windows import DAY_S, HOUR_S, MINUTE_S, SAME_MOMENT_S
from pcmklog.state.resources.tables import Outage
from pcmklog.words import DAYS_FROM_S, MINUTES_FROM_S


def spell_duration(seconds: float) -> str:
    """Return a duration in words, with at most two units.

    >>> [spell_duration(seconds) for seconds in (0.2, 1, 119, 208, 7200, 200_000)]
    ['less than a second', '1 second', '119 seconds', '3 minutes 28 seconds', '2 hours', '2 days 7 hours']
    """
    whole = round(seconds)
    if whole < 1:
        return "less than a second"
    if whole < MINUTES_FROM_S:
        units = [(whole, "second")]
    elif whole < 2 * HOUR_S:
        units = [(whole // MINUTE_S, "minute"), (whole % MINUTE_S, "second")]
    elif whole < DAYS_FROM_S:
        units = [(whole // HOUR_S, "hour"), (whole % HOUR_S // MINUTE_S, "minute")]
    else:
        units = [(whole // DAY_S, "day"), (whole % DAY_S // HOUR_S, "hour")]
    return " ".join(f"{number} {unit}{'' if number == 1 else 's'}" for number, unit in units if number)


def spell_range(least: float, most: float | None) -> str:
    """Return the bounds of a duration; empty if they say nothing.

    >>> [spell_range(*bounds) for bounds in ((8, 32), (0, 3), (12, None), (7, 7), (0, None))]
    ['8 to 32 seconds', 'up to 3 seconds', 'at least 12 seconds', '7 seconds', '']
    """
    if most is None:
        return f"at least {spell_duration(least)}" if least >= 1 else ""
    if round(least) == round(most):
        return spell_duration(most)
    if least < 1:
        return f"up to {spell_duration(most)}"
    return f"{round(least) if round(most) < MINUTES_FROM_S else spell_duration(least)} to {spell_duration(most)}"


def count_seconds(since: float, until: float) -> int:
    """Return the difference that a reader calculates from two printed times."""
    return int(round(until, 3)) - int(round(since, 3))


def has_exact_begin(outage: Outage) -> bool:
    """Return whether the logs show when a service went down, and not only a range."""
    return outage.earliest is not None and outage.latest - outage.earliest <= SAME_MOMENT_S


def measure_outage(outage: Outage) -> tuple[float, float | None]:
    """Return the shortest and the longest that an outage can have lasted; the longest is None without a bound."""
    if outage.ended is None:
        return 0.0, None
    if has_exact_begin(outage) and outage.is_end_seen:
        seconds = count_seconds(outage.began, outage.ended)
        return seconds, seconds
    least = count_seconds(outage.latest, outage.ended) if outage.is_end_seen else 0
    return max(least, 0), None if outage.earliest is None else count_seconds(outage.earliest, outage.ended)


def spell_outage(outage: Outage) -> str:
    """Return the length of an outage that is over; empty if the logs give no bound."""
    least, most = measure_outage(outage)
    is_estimate = least == most and least >= 1 and outage.basis != "seen"
    return f"about {spell_duration(least)}" if is_estimate else spell_range(least, most)


def measure_total(outages: Sequence[Outage]) -> tuple[float, float | None]:
    """Return the bounds of the sum of some outages, as a reader adds up their printed lengths."""
    bounds = [*map(measure_outage, outages)]
    longest = [most for _, most in bounds if most is not None]
    return sum(least for least, _ in bounds), sum(longest) if len(longest) == len(bounds) else None


def spell_total(outages: Sequence[Outage]) -> str:
    """Return that sum; empty if an outage is not over, or the logs give no bound."""
    return "" if any(row.ended is None for row in outages) else spell_range(*measure_total(outages))
