"""Read the timestamps of a block of log lines as columns.

Only lines that begin with no usual timestamp are parsed one by one, by the expressions of the formats.
"""

from functools import lru_cache
from typing import NamedTuple

import numpy as np

from pcmklog.common.windows import DAY_S
from pcmklog.parsers import formats
from pcmklog.parsers.logs import blackbox
from pcmklog.parsers.timestamps.stamps import FACES, MONTHS, Stamp

LEVEL_WIDTH = len("warning ")
PLACE_VALUES = np.array([1000, 100, 10, 1])
CLOCK_VALUES_S = np.array([36000, 3600, 0, 600, 60, 0, 10, 1])  # of the characters of `10:15:01`
MONTH_CODES = np.zeros(1 << 16, np.int64)  # by the second and third letter of the name
for _name, _number in MONTHS.items():
    MONTH_CODES[_name[1] << 8 | _name[2]] = _number


class BlockStart(NamedTuple):
    """The first timestamp of a block, and the year and month from which timestamps without a year continue."""

    local_time: float
    utc_offset: float | None
    year: int
    month: int


def read_timestamps(
    text: bytes, starts: np.ndarray, ends: np.ndarray, first: BlockStart
) -> tuple[np.ndarray, np.ndarray]:
    """Return the local time of each line and the offset from UTC that it names, nan for none.

    A line without a timestamp has that of the line before.
    """
    block, year, month = np.frombuffer(text, np.uint8), first.year, first.month
    first_zone = np.nan if first.utc_offset is None else float(first.utc_offset)
    local_times, zones = np.full(len(starts), np.nan), np.full(len(starts), first_zone)
    room = ends - starts > 18  # so that a timestamp is inside the line
    at = starts[room]
    if _match_level_column(text, starts[len(starts) // 2] if len(starts) else 0):
        at = at + LEVEL_WIDTH * np.array([_match_level_column(text, start) for start in at.tolist()], int)
    columns = block[at + np.arange(19)[:, None]].astype(np.int64)
    times = _read_bsd(columns, year, month)
    is_iso = np.isnan(times)
    fraction, behind = _read_fraction(block, at + np.where(is_iso, 19, 15), ends[room])
    if is_iso.any():
        times = np.where(is_iso, _read_iso(columns), times)
        zones[room] = np.where(is_iso, _read_zones(block, behind, ends[room], first_zone), first_zone)
    local_times[room] = times + fraction
    for index in np.flatnonzero(np.isnan(local_times) & (ends > starts)).tolist():
        local_times[index], zones[index] = _parse_header(text, (int(starts[index]), int(ends[index])), year, month)
    before = np.maximum.accumulate(np.where(np.isnan(local_times), -1, np.arange(len(local_times))))
    return np.where(before >= 0, local_times[before], first.local_time), np.where(
        before >= 0, zones[before], first_zone
    )


def _match_level_column(text: bytes, start: int) -> bool:
    """Return whether a line is one of a blackbox, whose timestamp stands behind the level."""
    found = blackbox.HEADER.match(text, start)
    return found is not None and found.start("ts") == start + LEVEL_WIDTH


def _read_zones(block: np.ndarray, at: np.ndarray, ends: np.ndarray, default: float) -> np.ndarray:
    """Return the seconds east of Greenwich that stand at these places as `Z`, `+02:00` or `+0200`."""
    c = np.stack([block[np.minimum(at + n, ends)] for n in range(6)]).astype(np.int64)
    digits = np.stack([c[1], c[2], *np.where(c[3] == ord(":"), c[4:6], c[3:5])])
    fits = ((c[0] == ord("+")) | (c[0] == ord("-"))) & ((digits >= ord("0")) & (digits <= ord("9"))).all(axis=0)
    east = (_read_number(digits[:2]) * 3600 + _read_number(digits[2:]) * 60) * np.where(c[0] == ord("-"), -1, 1)
    offsets: np.ndarray = np.where(fits, east, np.where(c[0] == ord("Z"), 0.0, default))
    return offsets


def _read_bsd(c: np.ndarray, year: int, month: int) -> np.ndarray:
    """`Nov  2 10:15:01`: local seconds; nan for other lines.  A month far from the chunk's first is of another year."""
    fits = (c[3] == 32) & (c[6] == 32) & (c[9] == 58) & (c[12] == 58)
    months = MONTH_CODES[np.where(fits, c[1] << 8 | c[2], 0)]
    fits &= months > 0
    step = months - month
    years = year + (step <= -2).astype(np.int64) - (step >= 10)
    days = np.where(c[4] == 32, 0, c[4] - 48) * 10 + c[5] - 48
    return np.where(fits, _to_seconds(years, months, days, _read_time_of_day(c[7:15])), np.nan)


def _read_iso(c: np.ndarray) -> np.ndarray:
    """`2026-11-02T10:15:01`: local seconds; nan for other lines."""
    fits = (c[4] == 45) & (c[7] == 45) & (c[13] == 58) & (c[16] == 58)
    years = _read_number(c[0:4])
    return np.where(
        fits, _to_seconds(years, _read_number(c[5:7]), _read_number(c[8:10]), _read_time_of_day(c[11:19])), np.nan
    )


def _read_number(digits: np.ndarray) -> np.ndarray:
    return np.asarray(PLACE_VALUES[-len(digits) :] @ (digits - 48))


def _read_time_of_day(c: np.ndarray) -> np.ndarray:
    return np.asarray(CLOCK_VALUES_S @ (c - 48))


def _to_seconds(years: np.ndarray, months: np.ndarray, days: np.ndarray, clock: np.ndarray) -> np.ndarray:
    firsts = ((years - 1970) * 12 + months - 1).astype("datetime64[M]").astype("datetime64[D]").astype(np.int64)
    return np.asarray((firsts + days - 1) * DAY_S + clock, dtype=float)


def _read_fraction(block: np.ndarray, at: np.ndarray, ends: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the value of `.123` or `,123456` at these places, and the places behind it."""
    value = np.zeros(len(at))
    dot = block[at]
    more = (dot == ord(".")) | (dot == ord(","))
    behind = at + more
    for n in range(1, 10):
        if not more.any():
            break
        digit = block[np.minimum(at + n, ends)].astype(np.int64) - 48
        more &= (digit >= 0) & (digit <= 9)
        value += np.where(more, digit * 10.0**-n, 0)
        behind += more
    return value, behind


def _parse_header(text: bytes, span: tuple[int, int], year: int, month: int) -> tuple[float, float]:
    """Return local time and zone of a line that begins with no usual timestamp."""
    for form in formats():
        found = form.HEADER.match(text, *span)
        if found and (stamp := found.groupdict().get("ts")) and (read := FACES[form.STAMP](stamp)):
            return _to_local_time(read, year, month), np.nan if read.offset is None else read.offset
        if found:
            break
    return np.nan, np.nan


def _to_local_time(stamp: Stamp, year: int, month: int) -> float:
    step = stamp.month - month
    turned = year + (step <= -2) - (step >= 10)
    return float((_count_days(stamp.year or turned, stamp.month) + stamp.day - 1) * DAY_S + stamp.seconds)


@lru_cache(64)
def _count_days(year: int, month: int) -> int:
    return int(np.datetime64(f"{year:04d}-{month:02d}-01", "D").astype(int))
