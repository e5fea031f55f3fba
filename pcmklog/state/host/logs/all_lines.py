"""Merge the lines of the services' logs into those of the cluster's logs."""

import heapq
from collections import deque
from collections.abc import Iterator, Sequence
from itertools import islice
from math import inf
from operator import itemgetter

import numpy as np

from pcmklog.ingest.time.raw_lines import LineColumns, find_chunks, merge_columns, read_line_batches
from pcmklog.state.host.logs.service_logs import PAGE_LINES, ServiceLog, find_service_logs
from pcmklog.store import Store

BATCH_LINES = 5000  # of services' logs, which are held at once
Line = tuple[float, str | None, str, int, str]
"""A row of `LineColumns`."""


def read_all_lines(store: Store, since: float, until: float, nodes: Sequence[str] = ()) -> Iterator[LineColumns]:
    """Yield the lines of all logs of these nodes, or of all nodes, in order of time and some thousand at a time."""
    logs = [log for log in find_service_logs(store) if not nodes or log.source.node in nodes]
    services = heapq.merge(*(_read_service_log(store, log, since, until) for log in logs), key=itemgetter(0))
    waiting = deque(islice(services, 1))
    for cluster in read_line_batches(store, since, until, nodes):
        rest = cluster
        for some in _take_before(cluster.ts[-1], waiting, services):
            cut = np.searchsorted(rest.ts, some.ts.max(), "right")
            yield merge_columns([LineColumns(*(column[:cut] for column in rest)), some])
            rest = LineColumns(*(column[cut:] for column in rest))
        if len(rest.ts):
            yield rest
    yield from (merge_columns([some]) for some in _take_before(inf, waiting, services))


def find_first_and_last_time(store: Store) -> tuple[float, float] | None:
    """Return the earliest and the latest time of `read_all_lines`, reading only both ends; None if it has no lines."""
    early = next(read_all_lines(store, -inf, inf), None)
    if early is None:
        return None
    known = float(early.ts[0])
    first = min((float(some.ts.min()) for some in read_all_lines(store, -inf, known)), default=known)
    # The latest chunk may have no line as late as its start, so earlier starts are tried in turn.
    for since in sorted({known, *(chunk.since for chunk in find_chunks(store, known, inf))}, reverse=True):
        if times := [float(some.ts.max()) for some in read_all_lines(store, since, inf)]:
            return first, max(times)
    return first, known


def _take_before(end: float, waiting: deque[Line], later: Iterator[Line]) -> Iterator[LineColumns]:
    """Yield the lines before `end` in batches; `waiting` holds the next line, as long as there is one."""
    while waiting and waiting[0][0] < end:
        rows: list[Line] = []
        while waiting and waiting[0][0] < end and len(rows) < BATCH_LINES:
            rows.append(waiting.pop())
            waiting.extend(islice(later, 1))
        ts, node, file, line, text = zip(*rows, strict=True)
        yield LineColumns(
            np.array(ts), np.array(node, object), np.array(file, object), np.array(line), np.array(text, object)
        )


def _read_service_log(store: Store, log: ServiceLog, since: float, until: float) -> Iterator[Line]:
    source = log.source
    for page in log.find_pages(store, since, until):
        for index, ts, text in log.read_timed_text(store, page):
            if since <= ts <= until:
                yield ts, source.node, source.path, source.first_line + page * PAGE_LINES + index, text
