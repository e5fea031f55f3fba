"""Search the logs of a time range: decompress each chunk, apply the sieve, and read the times of the admitted lines."""

from collections.abc import Callable, Iterator, Sequence
from math import inf
from typing import NamedTuple

import numpy as np

from pcmklog.database.rows import add_columns
from pcmklog.ingest.time.raw_lines import MAX_DISORDER_S, find_chunks
from pcmklog.query.search.chunk_texts import LineBlock, map_chunks
from pcmklog.query.search.found_lines import Batch, get_log_index
from pcmklog.query.search.line_times import Selection, TimeReader
from pcmklog.query.search.sieve import Sieve
from pcmklog.state.host.logs.service_logs import PAGE_LINES
from pcmklog.store import Row, Store

BATCH_BYTES = 8 << 20  # of admitted text, which is held at once
FIRST_BATCH_LINES, MAX_BATCH_LINES = 20_000, 2_000_000
"""The lines that are searched for one batch.  Their number doubles, so that the first results appear at once."""


class Scope(NamedTuple):
    """A time range on the cluster's clock, including its ends, and some nodes or else all."""

    since: float = -inf
    until: float = inf
    nodes: Sequence[str] = ()

    def has_times(self, times: np.ndarray) -> np.ndarray:
        """Return for each time whether it is in the range."""
        return np.asarray((times >= self.since) & (times <= self.until))


def search_logs(
    store: Store, scope: Scope, sieve: Sieve, *, with_text: bool = True, checkpoint: Callable[[], None] = lambda: None
) -> Iterator[Batch]:
    """Yield the log lines that a sieve admits, unmasked.  `found_lines.sort_lines` puts them in order.

    `checkpoint` is called for each chunk, and may raise an exception to end the search.
    """
    chunks = [*find_chunks(store, *scope), *_list_service_chunks(store, scope)]
    chunks = sorted((chunk for chunk in chunks if not sieve.excludes(chunk.source)), key=lambda chunk: chunk.since)
    reader = TimeReader(store, scope.nodes, with_text=with_text)

    def select_admitted(chunk: Row, block: LineBlock) -> Selection:
        indices = sieve.find_lines(chunk, block)
        if chunk.source in services:  # only some of its pages may be in the time range
            indices = np.arange(chunk.lines) if indices is None else indices
            indices = indices[(indices >= chunk.first_index) & (indices < chunk.stop_index)]
        return reader.select(chunk, block, indices)

    services = get_log_index(store).services
    selections: list[Selection] = []
    held_bytes, searched_lines, batch_lines = 0, 0, FIRST_BATCH_LINES
    for number, selection in enumerate(map_chunks(store, chunks, select_admitted), 1):
        checkpoint()
        selections.append(selection)
        held_bytes += len(selection.text)
        searched_lines += selection.chunk.lines
        horizon = chunks[number].since if number < len(chunks) else inf
        if held_bytes >= BATCH_BYTES or searched_lines >= batch_lines or horizon == inf:
            yield Batch(reader.read(selections, scope.has_times), horizon)
            selections, held_bytes, searched_lines = [], 0, 0
            batch_lines = min(2 * batch_lines, MAX_BATCH_LINES)


def _list_service_chunks(store: Store, scope: Scope) -> Iterator[Row]:
    """Yield the chunks of the services' logs, each with its start and the indices of its lines near the time range."""
    logs = get_log_index(store).services
    pages = {
        source: log.find_pages(store, scope.since, scope.until)
        for source, log in logs.items()
        if not scope.nodes or log.source.node in scope.nodes
    }
    for chunk in store.chunks if pages else ():
        if chunk.source not in pages:
            continue
        above = chunk.first_line - 1
        first_index = max(pages[chunk.source].start * PAGE_LINES - above, 0)
        stop_index = min(pages[chunk.source].stop * PAGE_LINES - above, chunk.lines)
        if first_index < stop_index:
            since = logs[chunk.source].estimate_start(store, (above + first_index) // PAGE_LINES) - MAX_DISORDER_S
            yield add_columns(chunk, since=since, first_index=first_index, stop_index=stop_index)
