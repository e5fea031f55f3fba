"""Headers with parts missing or in another spelling become usual ones.

Nov 8 21:34:51 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.
Nov 08 21:34:51 corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.
08/11/2026 21:34:51 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.
21:34:51 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.

Lines that have a time and no date count as of the day on which the file was written last.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date, timedelta
from itertools import pairwise

from pcmklog.parsers.pasted.host_hints import told_host
from pcmklog.parsers.records import NOBODY, Finder
from pcmklog.parsers.sampling import chunks, lines_worth_a_look
from pcmklog.parsers.timestamps.days import day, doubt, order
from pcmklog.parsers.timestamps.times import Time, read
from pcmklog.parsers.transform import Context

HALF_A_DAY = 12
LOOKED_AT = 400  # lines


def detect(head: bytes) -> bool:
    """Whether a good part of the records has a header that no format knows as it stands."""
    finder = Finder(day(None))
    found = [(text, record) for text in lines_worth_a_look(head) if (record := finder.find(text))]
    return sum(record.text != text for text, record in found) * 4 > len(found) > 0


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """The lines with usual headers; `when` is when the file was written, in seconds since 1970."""
    finder, hour, undated = None, None, False
    for block in chunks(blocks):
        lines = block.split(b"\n")[:-1]
        if finder is None:
            finder = _finder(lines, context.when)
            undated = any(not time.month for time in _times(lines))
        texts = []
        for text in lines:
            if undated and (time := read(text)) and not time.month:
                finder.today = _next(finder.today, hour, time.hour)
                hour = time.hour
            record = finder.find(text)
            texts.append(record.text if record and not record.start else text)
        yield b"".join(text + b"\n" for text in texts)


def describe(head: bytes, context: Context) -> str:
    """What is not certain about the times, in a sentence."""
    times = _times(head.split(b"\n"))
    if times and not any(time.month for time in times):
        first = _first_day(times, context.when)
        return f"Its lines have a time but no date: {first.isoformat()} was assumed, from the time of the file."
    return doubt(times, context.when)


def _finder(lines: Sequence[bytes], when: float | None) -> Finder:
    times = _times(lines)
    first = _first_day(times, when)
    host = told_host(b"\n".join(lines[:LOOKED_AT])) or NOBODY
    return Finder((first.year, first.month, first.day), order(times, when), host)


def _times(lines: Sequence[bytes]) -> list[Time]:
    return [time for text in lines if (time := read(text))]


def _first_day(times: Sequence[Time], when: float | None) -> date:
    """The day of the first line, if the last one is of the day on which the file was written."""
    turns = sum(_turn(before.hour, after.hour) for before, after in pairwise(time for time in times if not time.month))
    return date(*day(when)) - timedelta(days=max(0, turns))


def _turn(before: int, hour: int) -> int:
    """By how many days a time goes on from the one before it."""
    return (before - hour > HALF_A_DAY) - (hour - before > HALF_A_DAY)


def _next(today: tuple[int, int, int] | None, before: int | None, hour: int) -> tuple[int, int, int] | None:
    if today is None or before is None or not (turn := _turn(before, hour)):
        return today
    next_day = date(*today) + timedelta(days=turn)
    return next_day.year, next_day.month, next_day.day
