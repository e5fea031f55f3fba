"""Order rotated files (`pacemaker.log.2.gz`, `messages-20261101.xz`), and infer their years from that.

Files that logrotate made of one log are one log in their order: none goes on beyond the first line of the next newer.
"""

from calendar import isleap
from collections import defaultdict
from collections.abc import Iterable, Iterator
from datetime import UTC, datetime, timedelta
from itertools import pairwise
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DATE_TOLERANCE_S
from pcmklog.store import Row, Store

YEARLESS = 1000  # below, `last_year` counts the turns of the year
MIN_FILE_TIME_S, MAX_FILE_TIME_S = 86400 * 366.0, 4102444800.0  # times of files before 1971 or after 2099 are none
MAX_ROTATION_GAP_S = 90 * 86400.0  # a log goes on within that time where it was rotated
LEAP_CYCLE_YEARS = 8  # years without a 29 February are seven at most
# `.txt` is what supportconfig makes of the suffix of a compression.
ROTATED = compile_lazily(
    r"(?P<stem>.+?)(?:\.(?P<number>\d{1,3})|[-.](?P<date>(?:19|20)\d\d-?[01]\d-?[0-3]\d)(?:[-_T]?\d{2,6})?)"
    r"(?:\.(?:gz|bz2|xz|zst|txt))?$"
)
HALF_YEAR_S = 183 * 86400.0  # a log that seems further from its neighbour belongs to another year
NEIGHBOURS = """
with stamp as not materialized (
  select source, line, year, local from raw_event where local is not null
  union all select id, 0, first_year, first_local from source where first_local is not null
  union all select id, lines + 1, last_year, last_local from source where last_local is not null
), pair as (
  select source, line, year, local, lag(year) over lines as year_before, lag(local) over lines as local_before
  from stamp
  where source in (select source from stamp group by source having min(year) < $1 and max(year) >= $1)
  window lines as (partition by source order by line)
)
select distinct on (source) source, least(year, year_before) as turns, greatest(year, year_before) as year,
  if(pair.year < $1, local, local_before) as bare, if(pair.year < $1, local_before, local) as dated
from pair where (pair.year < $1) <> (year_before < $1) order by source, line
"""
"""For each source that has timestamps with and without a year: the first two that follow each other."""


class Rotation(NamedTuple):
    """Two files of one log: the older ends where the newer begins, unless files between them are missing."""

    older: int
    newer: int
    missing: int


class _Part(NamedTuple):
    """A file of a log: how many came after it (None if its name has a date instead)."""

    source: Row
    number: int | None
    date: datetime | None


def find_rotations(sources: Iterable[Row]) -> list[Rotation]:
    """Return the neighbours among rotated files; only numbered names show that one between them is missing."""
    return [
        Rotation(older.source.id, newer.source.id, _count_missing(newer.number, older.number))
        for newer, older in _pair_neighbours(sources)
    ]


def estimate_base_years(sources: list[Row]) -> dict[int, int]:
    """Return the year of the first line of each source whose timestamps have none.

    The last line cannot be younger than the file, than the date in its name, nor than the next newer part of the same
    log; where the archive has no times, not younger than the youngest timestamp with a year in the bundle.
    """
    dated = [s.last_local for s in sources if s.last_year is not None and s.last_year >= YEARLESS]
    times = {s.id: s.mtime for s in sources if s.mtime and MIN_FILE_TIME_S < s.mtime < MAX_FILE_TIME_S}
    youngest = max(dated or times.values(), default=None)
    limits = {s.id: times.get(s.id, youngest) for s in sources}
    for log in _group_by_log(sources):
        for part in log:
            if part.date is not None:
                limits[part.source.id] = _least(limits[part.source.id], (part.date + timedelta(days=1)).timestamp())
    years = {s.id: _estimate_base_year(s, limits[s.id]) for s in sources}
    for newer, older in _pair_neighbours(sources):
        begin = _get_line_time(newer.source, "first", years[newer.source.id])
        if begin is not None:
            year = _estimate_base_year(older.source, _least(limits[older.source.id], begin))
            end = _get_line_time(older.source, "last", year)
            # A copy under such a name, and the file of another node, have the same time as the newer one.
            if end is not None and begin - end < MAX_ROTATION_GAP_S:
                years[older.source.id] = year
    return {source: year for source, year in years.items() if year is not None}


def infer_years_from_neighbours(store: Store) -> dict[int, int]:
    """Return the first line's year for sources in which only some timestamps have one.

    A timestamp gets the year that puts it nearest to its neighbour, because copied lines may be in any order.
    """
    years: dict[int, int] = {}
    for row in store.rows(NEIGHBOURS, YEARLESS):
        ahead_s = (row.bare - _find_new_year(2000)) - (row.dated - _find_new_year(row.year))
        year = row.year
        if ahead_s > HALF_YEAR_S:
            year -= 1
        elif ahead_s < -HALF_YEAR_S:
            year += 1
        years[row.source] = int(year - row.turns)
    return years


def read_date_in_name(path: str) -> float | None:
    """Return the day that logrotate put into the name of a file, as seconds since 1970."""
    match = ROTATED.fullmatch(path)
    date = _parse_date(match["date"]) if match and match["date"] else None
    return date.timestamp() if date else None


def _find_new_year(year: int) -> float:
    return datetime(year, 1, 1, tzinfo=UTC).timestamp()


def _pair_neighbours(sources: Iterable[Row]) -> Iterator[tuple[_Part, _Part]]:
    """Yield each file with the next older one of its log, the newest first."""
    for log in _group_by_log(sources):
        yield from pairwise(log)


def _group_by_log(sources: Iterable[Row]) -> list[list[_Part]]:
    """Return the files of each log that was rotated, the newest first."""
    logs: dict[tuple[str, str | None], list[_Part]] = defaultdict(list)
    for source in sources:
        if source.role == "log" and source.first_local is not None:
            match = ROTATED.fullmatch(source.path)
            number = int(match["number"]) if match and match["number"] else None
            date = _parse_date(match["date"]) if match and match["date"] else None
            stem = match["stem"] if match and (number is not None or date) else source.path
            logs[stem, source.host].append(_Part(source, 0 if number is None and date is None else number, date))
    newest_first = (sorted(log, key=_age) for log in logs.values() if len(log) > 1 or log[0].date is not None)
    return list(newest_first)


def _age(part: _Part) -> tuple[float, int]:
    return (-part.date.timestamp() if part.date else float("-inf"), part.number or 0)


def _parse_date(text: str) -> datetime | None:
    try:
        return datetime.strptime(text.replace("-", ""), "%Y%m%d").replace(tzinfo=UTC)
    except ValueError:
        return None


def _least(one: float | None, other: float) -> float:
    return other if one is None else min(one, other)


def _count_missing(newer: int | None, older: int | None) -> int:
    return max(0, older - newer - 1) if newer is not None and older is not None else 0


def _get_line_time(source: Row, which: str, base: int | None) -> float | None:
    """Return when the `first` or `last` line was written, by the clock of the node."""
    year, local = getattr(source, f"{which}_year"), getattr(source, f"{which}_local")
    if year >= YEARLESS:
        return float(local)
    return _move_to_year(local, base + year) if base is not None else None


def _move_to_year(local: float, year: int) -> float | None:
    """Return the time of a timestamp that was put into the leap year 2000; None for 29 February of another year."""
    at = datetime.fromtimestamp(local, UTC)
    if (at.month, at.day) == (2, 29) and not isleap(year):
        return None
    return at.replace(year=year).timestamp()


def _estimate_base_year(source: Row, limit: float | None) -> int | None:
    """Return the first line's latest year that does not put the last line behind the limit."""
    if source.last_year is None or limit is None:
        return None
    if source.last_year >= YEARLESS:  # a first line without a year is not behind it
        first = _move_to_year(source.first_local, source.last_year) if source.first_year < YEARLESS else None
        return None if first is None else int(source.last_year - (first > source.last_local + DATE_TOLERANCE_S))
    latest = datetime.fromtimestamp(limit + DATE_TOLERANCE_S, UTC).year
    for year in range(latest, latest - LEAP_CYCLE_YEARS - 1, -1):
        last = _move_to_year(source.last_local, year)
        if last is not None and last <= limit + DATE_TOLERANCE_S:
            return int(year - source.last_year)
    return None
