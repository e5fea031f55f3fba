"""Durations for labels, which have little room.  They are rounded like those in the sentences of the report."""

from pcmklog.report.narrative.lengths import measure_outage
from pcmklog.state.resources.tables import Outage
from pcmklog.words import MINUTES_FROM_S, duration

SIGNS = {"up to less than ": "< ", "less than ": "< ", "up to ": "≤ ", "at least ": "≥ ", "about ": "~", " to ": "-"}


def abbreviate(seconds: float) -> str:
    """Return a duration in whole seconds or larger units.

    >>> [abbreviate(seconds) for seconds in (0.2, 7.4, 208)]
    ['less than 1 s', '7 s', '3 min 28 s']
    """
    whole = round(seconds)
    if whole < 1:
        return "less than 1 s"
    return f"{whole} s" if whole < MINUTES_FROM_S else duration(whole)


def compress(length: str) -> str:
    """Return the length of an outage with signs in place of its words.

    >>> [compress(length) for length in ("up to 3 s", "8 to 32 s", "about 4 s")]
    ['≤ 3 s', '8-32 s', '~4 s']
    """
    for words, sign in SIGNS.items():
        length = length.replace(words, sign)
    return length


def abbreviate_outage(outage: Outage) -> str:
    """Return the length of an outage that is over, or its bounds; empty if the logs give none."""
    least, most = measure_outage(outage)
    if most is None:
        return f"at least {abbreviate(least)}" if least >= 1 else ""
    if least == most:
        return f"about {abbreviate(most)}" if least >= 1 and outage.basis != "seen" else abbreviate(most)
    if least < 1:
        return f"up to {abbreviate(most)}"
    return f"{round(least) if most < MINUTES_FROM_S else abbreviate(least)} to {abbreviate(most)}"
