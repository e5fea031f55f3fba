"""Read log lines for `pcmklog lines`, with each whole-second timestamp at its place within the second."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import repeat
from math import floor

import numpy as np

from pcmklog.ingest.shapes.records import split_known_header
from pcmklog.ingest.time.line_order import LoggedLines, Placement, find_coarse_lines, find_earliest_times, place_lines
from pcmklog.ingest.time.raw_lines import LineColumns, RawLine, merge_columns
from pcmklog.report.data.lines.blocks import strip_variables
from pcmklog.report.data.lines.messages import count_header_words, find_originals
from pcmklog.state.host.logs.all_lines import read_all_lines
from pcmklog.state.sequences.late_lines import map_earliest_times
from pcmklog.store import Store

MAX_SHAPES = 20_000  # of lines whose headers are remembered
SHAPE_CHARACTERS = 130  # from the start of a line; every header ends before that


def read_placed_lines(store: Store, since: float, until: float, nodes: Sequence[str]) -> Iterator[RawLine]:
    """Yield the lines of a time range in order; those of the second before and after it help to place them."""
    headers: dict[bytes, int] = {}
    for batch in _cut_between_seconds(read_all_lines(store, since - 1, until + 1, nodes)):
        order, ts, is_coarse = _place_batch(store, batch, headers)
        rows = order[(ts[order] >= since) & (ts[order] <= until)]
        columns = (column[rows].tolist() for column in batch._replace(ts=ts))
        yield from map(RawLine._make, zip(*columns, repeat(""), repeat(store.zone), is_coarse[rows].tolist()))


def _place_batch(store: Store, batch: LineColumns, headers: dict[bytes, int]) -> Placement:
    lines, texts = LoggedLines(_number_values(batch.file.tolist()), batch.line, batch.ts), batch.text.tolist()
    is_coarse = find_coarse_lines(lines, texts)
    if not (is_coarse.any() and _has_several_logs_of_a_node(batch)):
        return Placement(np.arange(len(texts)), batch.ts, is_coarse)
    words = [_count_header_words(text, headers) for text in texts]
    originals = find_originals(texts, words, batch.node.tolist(), lines, is_coarse)
    known = [map_earliest_times(store).get(path, {}) for path in dict.fromkeys(batch.file.tolist())]
    return place_lines(lines, is_coarse, originals, find_earliest_times(lines, known))


def _cut_between_seconds(batches: Iterable[LineColumns]) -> Iterator[LineColumns]:
    """Yield the same lines in batches that divide no second."""
    waiting: list[LineColumns] = []
    for batch in batches:
        cut = np.searchsorted(batch.ts, floor(batch.ts[-1]))
        if cut:
            yield merge_columns([*waiting, LineColumns(*(column[:cut] for column in batch))])
            waiting = []
        waiting.append(LineColumns(*(column[cut:] for column in batch)))
    if waiting:
        yield merge_columns(waiting)


def _number_values(values: Sequence[str]) -> np.ndarray:
    numbers = {value: number for number, value in enumerate(dict.fromkeys(values))}
    return np.fromiter(map(numbers.__getitem__, values), np.int64, len(values))


def _has_several_logs_of_a_node(batch: LineColumns) -> bool:
    logs = {*zip(batch.node.tolist(), batch.file.tolist(), strict=True)}
    return len(logs) > len({node for node, _ in logs})


def _count_header_words(text: str, known: dict[bytes, int]) -> int:
    """Count the words before a line's message; of lines that begin alike, only the first is parsed."""
    shape = strip_variables(text[:SHAPE_CHARACTERS].encode(errors="replace"))
    if shape not in known:
        if len(known) >= MAX_SHAPES:
            known.clear()
        record = split_known_header(text.encode(errors="replace"))
        known[shape] = count_header_words(text, record.message) if record else 0
    return known[shape]
