"""The rows of the view `log` in batches, with their text or, at a fraction of the cost, without it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

import numpy as np

from pcmklog.database.rawtext import read_texts
from pcmklog.ingest.time.raw_lines import CHUNKS_PER_SLICE, ChunkLines, find_chunks, unpack_chunk
from pcmklog.state.host.logs.all_lines import read_all_lines
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.store import Store

BATCH_LINES = 200_000  # without text; a statement takes as long as to insert 20,000 of them
Origin = tuple[str | None, str]
"""The node and the file of a line."""


class LinePlaces(NamedTuple):
    """When and where lines were written; `origin` is a number of `LogRows.origins`."""

    ts: np.ndarray
    origin: np.ndarray
    line: np.ndarray

    def select(self, chosen: np.ndarray) -> LinePlaces:
        """Return the lines at these indices, or where this mask is true."""
        return LinePlaces(*(column[chosen] for column in self))


class LogRows:
    """Reads the lines of a time range in order of time; `origins` numbers, from 1, those that were met."""

    def __init__(self, store: Store, since: float, until: float) -> None:
        self._store, self._since, self._until = store, since, until
        self.origins: dict[Origin, int] = {}

    def read_with_text(self) -> Iterator[tuple[LinePlaces, list[str]]]:
        """Yield the lines with their texts, which are not masked."""
        for some in read_all_lines(self._store, self._since, self._until):
            yield LinePlaces(some.ts, self._number_origins(some.node, some.file), some.line), some.text.tolist()

    def read_places(self) -> Iterator[LinePlaces]:
        """Yield the same lines without their texts."""
        services = self._read_services()
        waiting: list[LinePlaces] = []  # of the services, read beyond the last slice
        ready: list[LinePlaces] = []
        for end, parts in self._read_slices():
            while (not waiting or waiting[-1].ts[-1] < end) and (some := next(services, None)):
                waiting.append(some)
            ready += (*parts, *(some.select(some.ts < end) for some in waiting))
            waiting = [rest for some in waiting if len((rest := some.select(some.ts >= end)).ts)]
            if sum(len(some.ts) for some in ready) >= BATCH_LINES:
                yield _merge_places(ready)
                ready = []
        if ready:  # the last slice ends with the range, so no line is waiting
            yield _merge_places(ready)

    def _read_services(self) -> Iterator[LinePlaces]:
        sources = {log.source.id for log in find_service_logs(self._store)}
        if sources:
            for some in read_all_lines(self._store, self._since, self._until, (), lambda source, *_: source in sources):
                yield LinePlaces(some.ts, self._number_origins(some.node, some.file), some.line)

    def _read_slices(self) -> Iterator[tuple[float, list[LinePlaces]]]:
        """Yield the end of each slice of time that `read_line_batches` makes, with the lines that it finds in it."""
        store, since = self._store, self._since
        chunks = find_chunks(store, since, self._until)
        begins = [chunk.since for chunk in chunks[CHUNKS_PER_SLICE::CHUNKS_PER_SLICE] if chunk.since > since]
        unread = read_texts(store.frames, chunks)
        at_hand: list[tuple[float, LinePlaces]] = []  # with the ends of their chunks
        taken = 0
        for begin, end in pairwise([since, *begins, float(np.nextafter(self._until, np.inf))]):
            while taken < len(chunks) and chunks[taken].since < end:
                chunk, text = next(unread)
                at_hand.append((chunk.until, self._locate_lines(unpack_chunk(store, chunk, text))))
                taken += 1
            at_hand = [(until, some) for until, some in at_hand if until >= begin]
            yield end, [some.select((some.ts >= begin) & (some.ts < end)) for _, some in at_hand]

    def _locate_lines(self, lines: ChunkLines) -> LinePlaces:
        chunk, count = lines.chunk, len(lines.ts)
        numbers = self._number((node, chunk.path) for node in (*lines.nodes, chunk.node))
        origin = numbers[np.full(count, -1) if lines.owners is None else lines.owners]
        return LinePlaces(lines.ts, origin, np.arange(count) + (chunk.above + chunk.first_line))

    def _number_origins(self, nodes: np.ndarray, files: np.ndarray) -> np.ndarray:
        return self._number(zip(nodes.tolist(), files.tolist(), strict=True))

    def _number(self, origins: Iterable[Origin]) -> np.ndarray:
        known = self.origins
        return np.array([known.setdefault(origin, len(known) + 1) for origin in origins], np.int32)


def _merge_places(parts: Sequence[LinePlaces]) -> LinePlaces:
    """Return the lines of several batches in order of time; those of one time keep their order."""
    joined = LinePlaces(*map(np.concatenate, zip(*parts, strict=True)))
    return joined.select(np.argsort(joined.ts, kind="stable"))
