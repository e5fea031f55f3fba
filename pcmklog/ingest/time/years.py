"""Find the year of timestamps that have none, where something proves more than the names and times of the files.

epoch     lines of the file in which a daemon tells the seconds since 1970
stamps    other files of the node, or of its peers, or the dates of failed operations tell the year of the same days
text      a full date in a paste is of the same days, or is that of the mail
mail      the log is no younger than a mail that was written long after it
near      the other files of the node, or of all nodes, are of that year; this one was copied long after
part      the same log, rotated, goes on in a file whose year is proved
written   the file was last written, or has a date in its name, within days of its last line
files     nothing but that it is no younger than the file (`rotation.py`)

`mail`, `near` and `files` are assumptions.
"""

from calendar import isleap
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import UTC, datetime
from functools import lru_cache
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DATE_TOLERANCE_S, DAY_S, MAX_UTC_OFFSET_S
from pcmklog.database.wrapped_lines import MAX_PASTE_LINES
from pcmklog.ingest.time.rotation import YEARLESS, read_date_in_name
from pcmklog.model import Note
from pcmklog.store import Query, Row, Store

MAX_COLLECTION_DELAY_S = 7 * 86400.0  # from the last line of a log to the time of a file that still proves its year
MAX_FAILURE_AGE_S = 31 * 86400.0  # a failure that is repeated later proves no year
COPIED_AFTER_S = 330 * 86400.0  # a file that is so much newer than its lines was copied, so its time proves no year
MAX_PASTE_FILES = 8
SOURCES = """
select id, node, path, mtime, base_year, first_year, first_local, last_year, last_local from source
where last_local is not null order by id
"""
DATES = Query(
    requires="setting:clock | setting:cib.xml | setting:scheduler input | snapshot",
    sql="""
select node, try_cast(value as timestamp) as at from setting where file = 'clock' and path = 'date'
union all
select node, try_strptime(value, '%a %b %d %H:%M:%S %Y') from setting
where file in ('cib.xml', 'scheduler input') and path = 'cib.cib-last-written'
union all
select node, make_timestamp((try_cast(value as double) * 1000000)::bigint) from setting
where file = 'scheduler input' and path = 'execution_date'
union all   -- the last operation in the history of the resources
select node, max(make_timestamp((try_cast(value as bigint) * 1000000))) from setting
where file = 'cib.xml' and starts_with(path, 'lrm_rsc_op[') and ends_with(path, '.last-rc-change')
  and try_cast(value as bigint) > 100000000
group by node, source
union all   -- when nodes were told to shut down
select node, make_timestamp((try_cast(value as bigint) * 1000000)) from setting
where file = 'cib.xml' and starts_with(path, 'node_state[') and ends_with(path, '.attribute.shutdown')
  and try_cast(value as bigint) > 100000000
union all   -- when somebody looked at the cluster
select f.node, make_timestamp((s.local * 1000000)::bigint) from snapshot s join source f on f.id = s.source
where s.local is not null
union all   -- when a unit failed or began to stop; systemctl prints its last lines below
select f.node, make_timestamp((u.local * 1000000)::bigint) from snapshot_fact u
join snapshot s on s.id = u.snapshot join source f on f.id = s.source
where u.subject = 'unit' and u.state <> 'active' and u.local is not null
""",
)
LEAP_DAYS = """
select s.path, min(s.base_year + r.year) as year
from raw_event r join source s on s.id = r.source
where r.year < 1000 and r.local >= epoch(timestamp '2000-02-29') and r.local < epoch(timestamp '2000-03-01')
group by s.id, s.path order by s.id
"""
# The scheduler names the time of a failure with its year, and repeats it for as long as the failure is kept.
FAILURES = r"""
with failure as (
  select source, local,
    try_strptime(regexp_extract(fields->>'at', '\w+ +\d+ [\d:]+ \d{4}'), '%b %d %H:%M:%S %Y') as named
  from raw_event where kind in ('resource.failure_recorded', 'resource.unrecoverable') and year < 1000
    and local is not null
)
select s.node, epoch(max(named)) as named, arg_max(local, (named, local)) as local
from failure join source s on s.id = failure.source
where year(named) between 2000 and 2200 group by s.id, s.node order by s.id
"""
EPOCHS = "select node, min(epoch) as first, max(epoch) as last from epoch_line group by node"

MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
MONTH = rf"(?P<name>(?i:{'|'.join(MONTHS)}))[a-z]{{0,6}}\.?"
YEAR = r"(?P<year>(?:19|20)\d\d)(?!\d|\.\d)"
DAY = r"(?P<day>[0-3]?\d)(?:st|nd|rd|th)?"
ANY_YEAR = compile_lazily(r"(?<!\d)(?:19|20)\d\d(?!\d)|wrote:")
SPELLINGS = (
    compile_lazily(r"(?<![\d.])(?P<year>(?:19|20)\d\d)(?P<mark>[-/.])(?P<month>[01]\d)(?P=mark)(?P<day>[0-3]\d)(?!\d)"),
    compile_lazily(rf"\b{MONTH} +{DAY},?(?: +\d\d:\d\d:\d\d(?: [A-Z]{{2,5}}){{0,2}})? +{YEAR}"),
    compile_lazily(rf"(?<![\d:]){DAY}\.?[ /-]{MONTH},?[ /-]{YEAR}"),
    compile_lazily(rf"(?<![\d./])(?P<day>[0-3]?\d)[./-](?P<month>[01]?\d)[./-]{YEAR}"),
    compile_lazily(rf"(?<![\d./])(?P<month>[01]?\d)/(?P<day>[0-3]?\d)/{YEAR}"),
    compile_lazily(r"\bOn (?P<month>[01]?\d)/(?P<day>[0-3]?\d)/(?P<year>\d\d)[, ]"),
    compile_lazily(r"\bOn (?P<day>[0-3]?\d)/(?P<month>[01]?\d)/(?P<year>\d\d)[, ]"),
)
UNRELATED = compile_lazily(
    r"(?i)\bbuil[dt]\b|compiled|#\d+\S* SMP|version|release|copyright|expir|not ?(?:after|before)|valid (?:until|from)"
)
LATER = compile_lazily(
    r"^[>\s*]*(?:(?:Date|Sent|Posted|Reported|Created|Datum|Gesendet)\b|On |Am |Le )|wrote:|Last updated"
)
EARLIER = compile_lazily(r"last-rc-change|last-failure|last-failed| returned '| could not be executed ")


def resolve_years(store: Store, given: int | None) -> None:
    """Fill `source.base_year`, the year of the first line, and `year_proof`."""
    sources = store.rows(SOURCES)
    yearless = [s for s in sources if s.last_year < YEARLESS]
    votes = _count_votes(store)
    dated_times = _list_dated_times(store, [s for s in sources if s.last_year >= YEARLESS])
    repeats = _date_repeated_failures(store) if yearless and not dated_times else []
    dated_times += [(node, at) for node, at, age in repeats if age <= MAX_FAILURE_AGE_S]
    found: dict[int, tuple[int, str, int]] = {}
    for source in yearless:
        year = _choose_year(source, votes.get(source.id, Counter()), dated_times)
        if (
            repeats and not dated_times and not (year and _is_fresh(source, year[0]))
        ):  # the first year after the failure
            year = _find_latest_year(source, max(at for _, at, _ in repeats) + COPIED_AFTER_S), "near", 1
        if year is not None:
            found[source.id] = year
    unproved = [s for s in yearless if s.id not in found or found[s.id][1] in ("files", "near")]
    dates = _read_written_dates(store) if unproved and given is None else []
    found |= {s.id: year for s in unproved if (year := _choose_written_year(s, dates))}
    _spread_to_parts(store, found)
    written = [s.id for s in yearless if s.id in found and found[s.id][1] == "files" and _is_fresh(s, found[s.id][0])]
    found |= {source: (found[source][0], "written", 1) for source in written}
    _spread_to_parts(store, found)
    if given is not None:
        newest = max((found[s.id][0] + s.last_year for s in yearless if s.id in found), default=given)
        first = {s.id: found[s.id][0] + given - newest if s.id in found else given - s.last_year for s in yearless}
        found = {source: (year, "given", 0) for source, year in first.items()}
    _save_years(store, found)
    _note_impossible_dates(store)


def _read_written_dates(store: Store) -> list[WrittenDate]:
    """Return the full dates in the short texts of a paste."""
    sources = store.sources
    short = [row for row in sources if row.role in ("log", "text") and row.lines <= MAX_PASTE_LINES]
    if len(sources) > MAX_PASTE_FILES:
        return []
    return [date for row in short for date in find_written_dates(store.raw_lines(row.id, 1, row.lines))]


def _choose_written_year(source: Row, dates: list[WrittenDate]) -> tuple[int, str, int] | None:
    """Return the year that most of these dates prove, else the last one before a mail; no date is after the file."""
    dates = [date for date in dates if not source.mtime or date.at <= source.mtime + DATE_TOLERANCE_S]
    fitting: Counter[int] = Counter()
    for date in dates if source.first_local is not None else ():
        middle = datetime.fromtimestamp(date.at, UTC).year
        fitting.update(
            year
            for year in range(middle - 1 - source.last_year, middle + 2)
            if date.fits(
                move_to_year(source.first_local, year), move_to_year(source.last_local, year + source.last_year)
            )
        )
    if fitting:
        year = max(fitting, key=lambda year: (fitting[year], year))
        return year, "text", fitting[year]
    limit = max((date.at for date in dates if date.is_limit), default=None)
    is_fresh = source.base_year is not None and _is_fresh(source, source.base_year)
    return None if limit is None or is_fresh else (_find_latest_year(source, limit), "mail", 1)


def _is_fresh(source: Row, first_year: int) -> bool:
    """Return whether the time of a file or the date in its name lies just behind its last line."""
    last = move_to_year(source.last_local, first_year + source.last_year)
    return any(
        at and -DATE_TOLERANCE_S <= at - last <= MAX_COLLECTION_DELAY_S
        for at in (source.mtime, read_date_in_name(source.path))
    )


def _note_impossible_dates(store: Store) -> None:
    """Tell of timestamps that cannot be right: 29 February in a year that has none."""
    rows = store.rows(LEAP_DAYS)
    text = (
        "Timestamps of 29 February fall in {}, which is not a leap year: the year or the clock was wrong. "
        "They are read as 28 February."
    )
    store.add_notes(
        [Note("", row.path, text.format(row.year)) for row in rows if row.year is not None and row.year % 4]
    )


def _save_years(store: Store, found: dict[int, tuple[int, str, int]]) -> None:
    if not found:
        return
    nodes = {source.id: source.node for source in store.sources}
    store.insert(
        "year_proof",
        {
            "source": [*found],
            "node": [nodes[source] for source in found],
            "proof": [proof for _, proof, _ in found.values()],
            "n": [n for _, _, n in found.values()],
        },
    )
    store.execute(
        "update source set base_year = g.year from (select unnest(?::integer[]) as id, unnest(?::integer[]) as year) g "
        "where g.id = source.id",
        [*found], [year for year, _, _ in found.values()],
    )  # fmt: skip


def _choose_year(
    source: Row, votes: Counter[int], dated_times: list[tuple[str | None, float]]
) -> tuple[int, str, int] | None:
    """Return the year of the first line, the kind of its proof and how many lines tell it."""
    if votes:
        (first, n), *_ = votes.most_common(1)
        return first, "epoch", n
    if source.first_year >= YEARLESS and source.base_year is not None:
        return source.base_year, "stamps", 1
    own = [at for node, at in dated_times if node == source.node]
    for peers in (own, [at for _, at in dated_times]):
        fitting = Counter(year for at in peers if (year := _find_last_year(source, at)) is not None)
        if fitting:
            (last, n), *_ = fitting.most_common(1)
            return last - source.last_year, "stamps", n
    # Files of a node, and of a bundle, are of one time: a file that seems years younger than the others was copied.
    known = own or [at for _, at in dated_times]
    if known and source.mtime and source.mtime - max(known) > COPIED_AFTER_S:
        return _find_latest_year(source, max(known)), "near", 1
    return None if source.base_year is None else (source.base_year, "files", 1)


def _spread_to_parts(store: Store, found: dict[int, tuple[int, str, int]]) -> None:
    """Return what is proved of one part of a log holds for its other parts, which keep their distance in years."""
    before = {row.id: row.base_year for row in store.sources if row.base_year is not None}
    pairs = [(row.older, row.newer) for row in store.table("rotation")]
    for near, far in [*pairs, *((newer, older) for older, newer in pairs)]:
        proof = found.get(near, (0, "files"))[1]
        if proof != "files" and found.get(far, (0, ""))[1] in ("files", "near"):
            by = before.get(far, found[far][0]) - before.get(near, found[near][0])
            found[far] = (found[near][0] + by, proof if proof in ("near", "mail") else "part", 1)


def _count_votes(store: Store) -> dict[int, Counter[int]]:
    """Return for each source without years: how many of its lines tell which year for the first."""
    found: dict[int, Counter[int]] = {}
    for row in store.rows("select source, year, local, epoch from epoch_line where year < ? and not history", YEARLESS):
        middle = datetime.fromtimestamp(row.epoch, UTC).year
        for year in (middle - 1, middle, middle + 1):
            if abs(move_to_year(row.local, year) - row.epoch) <= MAX_UTC_OFFSET_S:
                found.setdefault(row.source, Counter())[year - row.year] += 1
    return found


def _list_dated_times(store: Store, dated: list[Row]) -> list[tuple[str | None, float]]:
    """Return times with a year: ends of files that have it, epochs in lines, output of `date`, changes of a CIB."""
    dated_times = [(s.node, at) for s in dated for at in (s.first_local, s.last_local)]
    dated_times += [(row.node, at) for row in store.rows(EPOCHS) for at in (row.first, row.last)]
    dated_times += [(row.node, row.at.replace(tzinfo=UTC).timestamp()) for row in store.rows(DATES) if row.at]
    return dated_times


def _date_repeated_failures(store: Store) -> list[tuple[str | None, float, float]]:
    """Return node, earliest possible time and the age of the failure for lines that name a failure with its year."""
    found = []
    for row in store.rows(FAILURES):
        year = datetime.fromtimestamp(row.named, UTC).year
        at = move_to_year(row.local, year + (move_to_year(row.local, year) < row.named - DATE_TOLERANCE_S))
        found.append((row.node, at, at - row.named))
    return found


def _find_last_year(source: Row, dated_time: float) -> int | None:
    """Return the year of the last line, if it was within days of that time."""
    for year, at in _move_around(source.last_local, dated_time // 86400):
        if abs(at - dated_time) <= DATE_TOLERANCE_S:
            return year
    return None


@lru_cache(256)  # each log is compared with the times of thousands of scheduler inputs
def _move_around(local: float, day: float) -> tuple[tuple[int, float], ...]:
    middle = datetime.fromtimestamp(day * 86400, UTC).year
    return tuple((year, move_to_year(local, year)) for year in (middle - 1, middle, middle + 1))


def _find_latest_year(source: Row, limit: float) -> int:
    """Return the year of the first line, when the last one is not younger than the limit."""
    year = datetime.fromtimestamp(limit, UTC).year
    if move_to_year(source.last_local, year) > limit + DATE_TOLERANCE_S:
        year -= 1
    return int(year - source.last_year)


def move_to_year(local: float, year: int) -> float:
    """Move a timestamp that was put into the year 2000 to another year; return seconds since 1970."""
    at = datetime.fromtimestamp(local, UTC)
    day = 28 if (at.month, at.day) == (2, 29) and not isleap(year) else at.day
    return at.replace(year=year, day=day).timestamp()


def compute_local_time(local: float, year: int, base_year: int | None) -> float | None:
    """Return a timestamp of the table `raw_event` in seconds since 1970 by the writer's clock; None without a year."""
    if year >= YEARLESS:
        return local
    return None if base_year is None else move_to_year(local, base_year + year)


# ----------------------------------------------------------------------
# Take the year of a pasted log from the full dates around it and in its messages.
#
# A date of the log's own days proves the year.  So does a mail or a status from some weeks later, and a failure from
# some weeks before.  A mail from long after only limits the year; the date of a build or a certificate says nothing.


class WrittenDate(NamedTuple):
    """Noon of a date in a text, and by how many days the log may precede or follow it."""

    at: float
    days_before: int = 2
    days_after: int = 2
    is_limit: bool = False  # whether the log is not younger, however old

    def fits(self, first: float, last: float) -> bool:
        """Return whether a log from `first` to `last` is near enough for the date to prove its year."""
        return first - self.days_after * DAY_S <= self.at <= last + self.days_before * DAY_S


def find_written_dates(lines: Iterable[str]) -> Iterator[WrittenDate]:
    """Yield the full dates in some lines; one whose day and month may be swapped comes in both readings."""
    for line in lines:
        if not ANY_YEAR.search(line) or UNRELATED.search(line):
            continue
        for at in _parse_dates(line):
            if LATER.search(line):
                yield WrittenDate(at, days_before=60, is_limit=True)
            else:
                yield WrittenDate(at, days_after=31) if EARLIER.search(line) else WrittenDate(at)


def _parse_dates(line: str) -> Iterator[float]:
    for found in (found for spelling in SPELLINGS for found in spelling.finditer(line)):
        name, year = found.groupdict().get("name"), int(found["year"])
        month = MONTHS.index(name.lower()) + 1 if name else int(found["month"])
        with suppress(ValueError):
            yield datetime(year + 2000 * (year < 100), month, int(found["day"]), 12, tzinfo=UTC).timestamp()
