"""Read the lines that any program of a node logged in a time range, split into program, level and message."""

import re
from collections.abc import Callable, Collection, Iterable, Iterator
from math import inf
from operator import attrgetter

from pcmklog.common.windows import COPY_DELAY_S
from pcmklog.database.once import once_per_arguments
from pcmklog.database.wrapped_lines import MAX_PASTE_LINES
from pcmklog.ingest.files.excerpts import is_short_copy, may_be_unordered
from pcmklog.ingest.shapes.records import Record, split_after_timestamp, split_cut_header, split_known_header
from pcmklog.ingest.time.node_clock import NodeClock, get_clock
from pcmklog.model import Line
from pcmklog.parsers import clean_block
from pcmklog.parsers.software.meanings import read_service_line
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.service_logs import ServiceLog, find_service_logs
from pcmklog.state.host.logs.system_logs import read_system_logs, sift_system_logs
from pcmklog.store import Row, Store, once

__all__ = ["LogLine", "add_earlier_lines", "read_line_at", "read_lines"]

MAX_LINES = 10_000
"""Of a file with more lines in the time range, the last ones are returned."""
CACHED_RANGES, CACHED_LINES = 32, 50_000  # many moves of the diagnosis ask for the same range


def read_lines(  # noqa: PLR0913 - the last three narrow the range
    store: Store,
    node: str | None,
    since: float,
    until: float,
    *,
    limit: int = MAX_LINES,
    skipped_formats: tuple[str, ...] = (),
    having: re.Pattern[bytes] | None = None,
) -> list[LogLine]:
    """Return the lines of a node, or of all, in order of time; a line that several files have comes once.

    A service's log that cannot be attributed to a node is read for every node; its lines have no `node`.
    Files are not read if the name of their format begins with one of the `skipped_formats`.  Lines that lack
    the pattern `having` may be left out, which saves splitting them.
    """
    known, key = _get_ranges(store), (node, since, until, limit, skipped_formats, having)
    if key not in known:
        while len(known) >= CACHED_RANGES or sum(map(len, known.values())) > CACHED_LINES:
            del known[next(iter(known))]
        lines = [*read_system_logs(store, node, since, until, limit, skipped_formats=skipped_formats, having=having)]
        lines = _correct_copied_lines(store, lines, since, until)
        for log in find_service_logs(store):
            if node is None or log.source.node in (node, None):
                lines += log.read_last(store, since, until, limit)
        known[key] = _merge(lines)
    return [*known[key]]


def _correct_copied_lines(store: Store, lines: list[LogLine], since: float, until: float) -> list[LogLine]:
    """Give the lines of a service that were copied into a system log their own time and program."""
    if not (copied := map_copied_service_lines(store)):
        return lines
    inserted = (line for line in copied.values() if line.proof.source not in _map_service_logs(store))
    others = (line for line in lines if line.proof not in copied)
    return [*others, *(line for line in inserted if since <= line.ts <= until)]


def add_earlier_lines(
    store: Store,
    lines: list[LogLine],
    place: tuple[str | None, float, float],
    marks: Collection[str],
    is_wanted: Callable[[str], bool],
) -> list[LogLine]:
    """Return what `read_lines` returned for a node and time range, with the lines of one service that it left out.

    Those are the lines of system logs that have one of the `marks` in any case, and those of the services' logs whose
    path `is_wanted`; of lines that differ only in numbers, the first.
    """
    node, since, until = place
    earlier = [*sift_system_logs(store, place, [mark.encode() for mark in marks], MAX_LINES)]
    for log in find_service_logs(store):
        if log.lines > MAX_LINES and (node is None or log.source.node in (node, None)) and is_wanted(log.source.path):
            earlier += log.sift(store, since, until, MAX_LINES)
    return _merge({(line.proof, line.message): line for line in (*earlier, *lines)}.values()) if earlier else lines


def read_line_at(store: Store, proof: Line, ts: float, node: str | None) -> LogLine | None:
    """Return the line of a log at a place, whose time and node are known; None if it has no header."""
    record = _read_record(store, proof)
    return LogLine(ts, node, _map_paths(store)[proof.source], proof, *record) if record else None


@once_per_arguments  # each incident asks for the same rare lines
def _read_record(store: Store, proof: Line) -> Record | None:
    text = next(iter(store.raw_lines(proof.source, proof.line, proof.line)), "")
    if log := _map_service_logs(store).get(proof.source):
        return stamped[1] if (stamped := log.split(text)) else None
    raw = text.encode(errors="replace")
    return split_known_header(raw) or split_known_header(clean_block(raw + b"\n")[:-1]) or split_cut_header(raw)


@once
def _map_service_logs(store: Store) -> dict[int, ServiceLog]:
    return {log.source.id: log for log in find_service_logs(store)}


@once
def _map_paths(store: Store) -> dict[int, str]:
    return {row.id: row.path for row in store.sources}


@once
def _get_ranges(_store: Store) -> dict[tuple[object, ...], list[LogLine]]:
    """Return the last results of `read_lines` by its arguments."""
    return {}


def _merge(lines: Iterable[LogLine]) -> list[LogLine]:
    return [*_drop_copies(sorted((line for line in lines if line.message), key=attrgetter("ts")))]


def _drop_copies(lines: Iterable[LogLine]) -> Iterator[LogLine]:
    seen: dict[tuple[str | None, str], LogLine] = {}
    for line in lines:
        earlier = seen.get(key := (line.node, line.message))
        if earlier is None or earlier.file == line.file or line.ts - earlier.ts > COPY_DELAY_S:
            seen[key] = line
            yield line


def find_log_span(store: Store, first: float | None, last: float | None) -> tuple[float | None, float | None]:
    """Return the range, given the earliest and the latest time that the scanner found.

    The scanner reads the time of only some lines. In copied text, any other line may be earlier or later.
    Lines from the log of a service do not count, because they show nothing of the cluster.
    """
    if first is None or last is None or not may_be_unordered(store):
        return first, last
    copied = map_copied_service_lines(store)
    times = [line.ts for line in read_system_logs(store, None, -inf, inf, MAX_PASTE_LINES) if line.proof not in copied]
    return min([first, *times]), max([last, *times])


@once
def map_copied_service_lines(store: Store) -> dict[Line, LogLine]:
    """Return these lines of a short input by their place. They have their own time and program, but no node."""
    logs = [source for source in store.sources if source.role == "log" and source.same_as is None]
    if not (logs and is_short_copy(store)):
        return {}
    files = [(source, get_clock(store, source.node)) for source in logs]
    files += [(log.source, log.clock) for log in find_service_logs(store)]
    return {line.proof: line for source, clock in files for line in _read_service_lines(store, source, clock)}


def _read_service_lines(store: Store, source: Row, clock: NodeClock) -> Iterator[LogLine]:
    for line in store.whole_lines(source.id):
        service_line = read_service_line(line.text)
        if service_line and (timestamp := clock.find_timestamp(service_line.text)):
            record = split_after_timestamp(service_line.text, timestamp, service_line.software.name)
            yield LogLine(clock.place(timestamp), None, source.path, Line(source.id, line.first), *record)
