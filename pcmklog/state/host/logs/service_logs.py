"""Find the logs of other programs among the text files of a bundle, and read a time range of them.

The store has only their raw text.  It is divided into pages, and the pages of a time range are found by bisection.
"""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import islice, pairwise
from math import inf
from operator import attrgetter

from pcmklog.bundle.files import SHELL_HISTORY
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import DAY_S
from pcmklog.database.once import once_per_bundle
from pcmklog.ingest.files.other_logs import LOG_PATH
from pcmklog.ingest.shapes.records import Record, split_after_timestamp
from pcmklog.ingest.time.node_clock import NodeClock, get_clock
from pcmklog.model import STATUS_FORMAT, Line
from pcmklog.parsers.cleanup import nul_bytes
from pcmklog.parsers.timestamps.finder import Timestamp, remove_colours
from pcmklog.parsers.timestamps.stamps import list_utc_offsets
from pcmklog.state.host.logs.programs import name_program
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.sieve import Sieve
from pcmklog.store import Query, Row, Store, once

PAGE_LINES = 128
CACHED_PAGES = 128  # incidents that follow each other read the same ones
FIRST_PAGES = 3  # of `find_pages`, which may have lines from before the time range
MAX_UNTIMED_PAGES = 16  # of a crash dump, above which the lines that led to it are sought
SAMPLED_PAGES = 8  # whose dates and zones decide how all are read
HEAD_LINES = 40  # that decide whether a file is a log
MAX_UNNAMED = 300  # of more text files, only those that are named like logs are looked at
# The logs of the collectors, the tables of chrony and sar, Corosync's traces, systemctl's outputs, and shell histories.
NO_SERVICE_LOG = compile_lazily(
    r"(?:^|[/!])(?:sos_logs/|log/chrony/|sa/sar\d+$|corosync-blackbox|(?:crm_)?report\.(?:log|out)$)"
    rf"|[/!]systemctl_(?:show|status)[^/!]*$|{SHELL_HISTORY.pattern}"
)

SERVICE_LINE_S = 15.0  # to an operation, within which a line of a service goes with it
OPERATIONS = Query(
    requires="resource.* | executor.*",
    sql="""
select node, min(ts) as ts from event
where ts is not null and (starts_with(kind, 'resource.') or starts_with(kind, 'executor.'))
group by node, ts // 10 qualify row_number() over (partition by node order by min(ts) desc) <= 50
""",
)
CountLines = Callable[[NodeClock, Sequence[float]], int]
"""Counts the times near which the log has a line, if it is read by this clock."""


class ServiceLog:
    """A text file whose records have timestamps; `source` is its row in the table of that name."""

    def __init__(self, source: Row, lines: int, clock: NodeClock) -> None:
        self.source, self.lines, self.clock = source, lines, clock
        self.program = name_program(source.path)
        self.pages = range((lines + PAGE_LINES - 1) // PAGE_LINES)
        self._first_times: dict[int, float] = {}
        self._spans: dict[int, tuple[float, float]] = {}

    def read(self, store: Store, since: float, until: float) -> Iterator[LogLine]:
        """Yield the lines of a time range in the order of the file."""
        for page in self.find_pages(store, since, until):
            yield from self._read_range(store, page, since, until)

    def read_last(self, store: Store, since: float, until: float, count: int) -> list[LogLine]:
        """Return the last `count` lines of a time range, without reading those before."""
        pages = reversed(self.find_pages(store, since, until))
        backwards = (line for page in pages for line in reversed(self._read_range(store, page, since, until)))
        return [*islice(backwards, count)][::-1]

    def sift(self, store: Store, since: float, until: float, limit: int) -> Iterator[LogLine]:
        """Yield the first lines of a time range and those that say something new, if it has more than `limit`."""
        pages, sieve = self.find_pages(store, since, until), Sieve()
        if len(pages) * PAGE_LINES <= limit:
            return
        for page in pages[:FIRST_PAGES]:
            yield from self._read_range(store, page, since, until)
        for page in pages[FIRST_PAGES:]:
            texts = enumerate(self.read_text(store, page), page * PAGE_LINES + 1)
            if new := {Line(self.source.id, number) for number, text in texts if sieve.admit(text)}:
                yield from (line for line in self._read_range(store, page, since, until) if line.proof in new)

    def _read_range(self, store: Store, page: int, since: float, until: float) -> list[LogLine]:
        earliest, latest = self._spans.get(page, (-inf, inf))
        if earliest > until or latest < since:
            return []
        lines = self.read_page(store, page)
        times = [line.ts for line in lines]
        self._spans[page] = min(times, default=inf), max(times, default=-inf)
        return [line for line in lines if since <= line.ts <= until]

    def find_pages(self, store: Store, since: float, until: float) -> range:
        """Return the pages that may have lines of a time range, and one more on each side for lines out of order."""
        first_time = partial(self._read_first_time, store)
        first = bisect_left(self.pages, since, key=first_time)
        stop = bisect_right(self.pages, until, first, key=first_time)
        above = first_time(first - 1)  # a page without a time has that of the last one with one
        timed = bisect_left(self.pages, above, max(first - MAX_UNTIMED_PAGES, 0), first, key=first_time)
        return self.pages[max(min(first - 2, timed), 0) : stop + 1]

    def estimate_start(self, store: Store, page: int) -> float:
        """Return a time that the lines of a page do not precede if the log is in order; a record may begin above it."""
        return self._read_first_time(store, page - 1 if page else 0)

    def read_text(self, store: Store, page: int) -> list[str]:
        """Return the lines of a page as they stand in the file."""
        return store.raw_lines(self.source.id, page * PAGE_LINES + 1, (page + 1) * PAGE_LINES)

    def _read_first_time(self, store: Store, page: int) -> float:
        """Return the first time on a page; if it has none, that of the last page before it that has one."""
        passed = []
        while page >= 0 and page not in self._first_times:
            times = (ts for ts in map(self.clock.read_time, self.read_text(store, page)) if ts is not None)
            if (first := next(times, None)) is not None:
                self._first_times[page] = first
            else:
                passed.append(page)
                page -= 1
        found = self._first_times.get(page, -inf)
        self._first_times.update(dict.fromkeys(passed, found))
        return found

    def read_timed_text(self, store: Store, page: int) -> list[tuple[int, float, str]]:
        """Return index, time and text of the lines that `read_page` returns, without splitting them."""
        lines, last = [], None
        for index, text in enumerate(self.read_text(store, page)):
            if (ts := self.clock.read_time(text)) is not None:
                last = ts
            elif last is None and text.strip() and (above := self._find_record_above(store, page)):
                last = above[0]
            if last is not None and text.strip():
                lines.append((index, last, text))
        return lines

    def read_page(self, store: Store, page: int) -> list[LogLine]:
        """Return the lines of a page, without empty ones and those above the first record."""
        pages, key = _get_split_pages(store), (self, page)
        pages[key] = pages.pop(key) if key in pages else self._split_page(store, page)
        if len(pages) > CACHED_PAGES:
            del pages[next(iter(pages))]
        return [*pages[key]]

    def _split_page(self, store: Store, page: int) -> list[LogLine]:
        source, lines = self.source, []
        last: tuple[float, Record] | None = None
        texts = enumerate(self.read_text(store, page))
        for index, text in ((index, part) for index, line in texts for part in nul_bytes.split_records(line)):
            if stamped := self.split(text):
                ts, record = last = stamped
            elif text.strip() and (last := last or self._find_record_above(store, page)):
                ts, record = last[0], last[1].continue_with(text)
            else:
                continue
            lines.append(LogLine(ts, source.node, source.path, Line(source.id, page * PAGE_LINES + index + 1), *record))
        return lines

    def _find_record_above(self, store: Store, page: int) -> tuple[float, Record] | None:
        """Return the record that goes on at the top of a page; of a longer one than a page only its rough time."""
        if page == 0 or (earlier := self._read_first_time(store, page - 1)) == -inf:
            return None
        records = (self.split(text) for text in reversed(self.read_text(store, page - 1)))
        return next(filter(None, records), (earlier, Record(self.program, None, "", "")))

    def split(self, text: str) -> tuple[float, Record] | None:
        """Return the time and the record of a line; None if it has no timestamp."""
        if timestamp := self.clock.find_timestamp(text := remove_colours(text)):
            return self.clock.place(timestamp), split_after_timestamp(text, timestamp, self.program)
        return None

    def has_lines(self, store: Store, since: float, until: float) -> bool:
        """Return whether a record lies in a time range."""
        first = bisect_left(self.pages, since, key=lambda page: self._read_first_time(store, page))
        if first < len(self.pages) and self._read_first_time(store, first) <= until:
            return True
        return first > 0 and bool(self._read_range(store, first - 1, since, until))


@once
def _get_split_pages(_store: Store) -> dict[tuple[ServiceLog, int], list[LogLine]]:
    """Return the lines of pages, the one that was used last at the end."""
    return {}


@once
def find_service_logs(store: Store) -> list[ServiceLog]:
    """Return the text files that are logs; of equal files of one node, the first."""
    logs = ((ServiceLog(row, lines, get_clock(store, row.node)), first) for row, lines, first in _find_dated(store))
    return [_settle_clock(store, log) if _may_be_ambiguous(first) else log for log, first in logs]


@once_per_bundle
def _find_dated(store: Store) -> list[tuple[Row, int, Timestamp]]:
    """Return each of those files with the number of its lines that were kept, and its first timestamp."""
    kept_lines = _count_kept_lines(store)
    texts = _list_texts(store)
    distinct: dict[tuple[str | None, str], tuple[Row, int, Timestamp]] = {}
    for row in texts if len(texts) <= MAX_UNNAMED else _list_named_like_logs(store):
        if (row.node, row.digest) not in distinct:
            log = ServiceLog(row, kept_lines[row.id], get_clock(store, row.node))
            if timestamp := _find_first_timestamp(store, log):
                distinct[row.node, row.digest] = row, log.lines, timestamp
    return [*distinct.values()]


def find_undated_logs(store: Store) -> list[Row]:
    """Return the text files that are named like logs and have lines, but no timestamps that can be read."""
    dated = {log.source.digest for log in find_service_logs(store)}
    return [row for row in _list_named_like_logs(store) if row.bytes and row.digest not in dated and _may_be_log(row)]


def select_service_logs(store: Store, path: re.Pattern[str]) -> list[ServiceLog]:
    """Return the logs in whose path a pattern is found."""
    return [log for log in find_service_logs(store) if path.search(log.source.path)]


def _list_texts(store: Store) -> list[Row]:
    kept_lines = _count_kept_lines(store)
    return [row for row in store.sources if row.role == "text" and row.id in kept_lines]


@once_per_bundle
def _list_named_like_logs(store: Store) -> list[Row]:
    kept_lines = _count_kept_lines(store)
    return [row for row in store.find_sources(LOG_PATH) if row.role == "text" and row.id in kept_lines]


@once
def _count_kept_lines(store: Store) -> dict[int, int]:
    chunks = sorted(store.chunks, key=attrgetter("first_line"))
    return {chunk.source: chunk.first_line + chunk.lines - 1 for chunk in chunks}


def _may_be_log(source: Row) -> bool:
    return source.format != STATUS_FORMAT and not NO_SERVICE_LOG.search(source.path)


def _find_first_timestamp(store: Store, log: ServiceLog) -> Timestamp | None:
    """Return the first timestamp if the file is a log.

    Most of its first lines have to have one; in a file that is named like a log, any line of its first or last page.
    """
    if not _may_be_log(log.source):
        return None
    if LOG_PATH.search(log.source.path):
        texts = (text for page in sorted({0, log.pages[-1]}) for text in log.read_text(store, page))
        return next(filter(None, map(log.clock.find_timestamp, texts)), None)
    head = [line for line in store.raw_lines(log.source.id, 1, HEAD_LINES) if line.strip()]
    timestamps = [*filter(None, map(log.clock.find_timestamp, head))]
    is_document = len(head) == 1 and head[0].startswith("{")  # what a command prints as JSON
    return timestamps[0] if len(timestamps) * 2 > len(head) and not is_document else None


def _settle_clock(store: Store, log: ServiceLog) -> ServiceLog:
    """Return the log with the clock that decides how its dates and the names of its zones are read."""

    def count_lines(clock: NodeClock, times: Sequence[float]) -> int:
        trial = ServiceLog(log.source, log.lines, clock)
        return sum(trial.has_lines(store, at - SERVICE_LINE_S, at + SERVICE_LINE_S) for at in times)

    pages = sorted({*log.pages[:: len(log.pages) // SAMPLED_PAGES + 1], log.pages[-1]})
    texts = [text for page in pages for text in log.read_text(store, page)]
    clock = _choose_zones(store, log.source.node, _choose_order(log.clock, texts), texts, count_lines)
    return ServiceLog(log.source, log.lines, clock)


def _may_be_ambiguous(timestamp: Timestamp) -> bool:
    """Return whether a log that begins with this timestamp may have ambiguous dates or zone names."""
    return timestamp.date is not None or timestamp.zone_name not in ("", "UTC")


def _choose_order(clock: NodeClock, texts: Sequence[str]) -> NodeClock:
    """Return the clock with the order of day and month in which these lines of a log make most sense."""
    from pcmklog.parsers.timestamps.times import list_orders  # noqa: PLC0415 - as in `parsers/timestamps/finder.py`

    dated = [(text, timestamp.date) for text in texts if (timestamp := clock.find_timestamp(text)) and timestamp.date]
    readings: dict[tuple[float, ...], str] = {}
    for order in list_orders([date for _, date in dated], clock.span[1]) if dated else ():
        timestamps = map(replace(clock, order=order).find_timestamp, (text for text, _ in dated))
        readings.setdefault(tuple(timestamp.local_time for timestamp in timestamps if timestamp), order)
    readings.pop((), None)
    if not readings:
        return clock
    order = readings[min(readings, key=lambda local_times: _rate_dates(clock, local_times))]
    return replace(clock, order=order, order_note=f"its dates are read as {order}" * (len(readings) > 1))


def _rate_dates(clock: NodeClock, local_times: Sequence[float]) -> tuple[bool, bool, float, float]:
    """Return whether dates go back or lie in the future, their days from the cluster's logs, and how far they reach."""
    first, last = clock.span
    goes_back = any(earlier - later > DAY_S for earlier, later in pairwise(local_times))
    distance = min(max(first - local_time, local_time - last, 0.0) for local_time in local_times)
    return goes_back, max(local_times) > clock.latest, distance // DAY_S, max(local_times) - min(local_times)


def _choose_zones(
    store: Store, node: str | None, clock: NodeClock, texts: Sequence[str], count: CountLines
) -> NodeClock:
    """Resolve ambiguous zone names: return the clock that puts most lines of a log near its node's operations.

    The choice is between the zones that have the name in its timestamps, unless the node's own is one of them.  A node
    whose zone is not known is in the zone of the log, unless only UTC puts lines beside its operations.
    """
    named = {
        timestamp.zone_name: timestamp
        for text in texts
        if (timestamp := clock.find_timestamp(text)) and timestamp.zone_name
    }
    for name, timestamp in named.items():
        offsets = list_utc_offsets(name)
        is_known = clock.zone is not None and (
            len(offsets) == 1 or clock.get_utc_offset(timestamp.local_time) in offsets
        )
        if is_known or not any(offsets):
            continue
        times = [row.ts for row in _read_operations(store) if node in (row.node, None)]
        if clock.zone is None and count(clock, times):
            continue
        choices = [replace(clock, named_zones={**clock.named_zones, name: offset}) for offset in offsets]
        counts = [count(choice, times) for choice in choices]
        if clock.zone is not None or any(counts):
            chosen = choices[counts.index(max(counts))]
            clock = replace(chosen, zone_note=_describe_zone(chosen, name, is_fitting=any(counts)))
    return clock


def _describe_zone(clock: NodeClock, name: str, *, is_fitting: bool) -> str:
    minutes = round(clock.named_zones[name] / 60)
    offset = f"UTC{'-' if minutes < 0 else '+'}{abs(minutes) // 60:02}:{abs(minutes) % 60:02}"
    assumed = f"{name} is assumed to mean {offset}" + " and the node to be in UTC" * (clock.zone is None)
    reason = "its lines then fit the cluster's operations" if is_fitting else "that is its commonest meaning"
    return f"{assumed}, because {reason}"


@once
def _read_operations(store: Store) -> list[Row]:
    """Return the last times at which each node logged something about a resource."""
    return [*store.rows(OPERATIONS)]
