"""Give each found line with a whole-second timestamp its place within that second.

A line is placed by the other logs of its node, whether or not the search has found their lines.  Time is divided into
fixed windows, and each window is placed on its own.  The time and order of a line thus do not depend on the search.
Among the lines of a node with equal times, those with precise timestamps come first, and the services' logs last.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

import numpy as np

from pcmklog.common.arrays import sort_distinct
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.blocks import cut_texts
from pcmklog.ingest.shapes.records import split_known_header
from pcmklog.ingest.time.message_order import LoggedLines, find_earliest_times, place_lines
from pcmklog.ingest.time.raw_lines import find_chunks
from pcmklog.query.search.chunk_texts import LineBlock, map_chunks
from pcmklog.query.search.found_lines import TURN_BITS, Batch, FoundLines, get_log_index, join_lines, separate_batches
from pcmklog.query.search.line_times import FRACTIONS, TimeReader, classify_stamps
from pcmklog.query.search.log_search import Scope
from pcmklog.report.data.lines.blocks import strip_variables
from pcmklog.report.data.lines.messages import count_header_words, cut_message, pair_messages
from pcmklog.state.sequences.late_lines import list_late_lines, map_earliest_times
from pcmklog.store import Row, Store

COPY_BLOCK_S = 5  # the length of the blocks in which copies of messages are matched
COPY_AFTER_S = 2  # the same after a block
COPY_BEFORE_S = 1  # before a block, in which the copies of its messages are searched for
MAX_HELD_CHUNKS = 128
MAX_SHAPES = 20_000  # of lines whose headers are remembered
SHAPE_CHARACTERS = 130  # from the start of a line; every header ends before that
LAST_TURN = (1 << TURN_BITS) - 1

SIZES = (32, 16, 8, 4, 1)  # in bytes; a message is compared by the longest tail that it has
WIDTH = SIZES[0]
NOT_ASCII = compile_lazily(r"[^\0-\x7f]")
MULTIPLIERS = np.array([0x9E3779B97F4A7C15, 0xC2B2AE3D27D4EB4F, 0x165667B19E3779F9, 1], np.uint64)
MASKS = {size: np.frombuffer((b"\xff" * size).rjust(WIDTH, b"\0"), np.uint64) for size in SIZES}


class _Windows(NamedTuple):
    """Some windows by their numbers, in order, and the chunks of one group of logs that overlap them."""

    numbers: np.ndarray
    chunks: list[Row]

    def has_times(self, times: np.ndarray) -> np.ndarray:
        """Return for each time whether it is in a window or its margins."""
        return np.asarray(np.isin(_number_windows(times), self.numbers).any(axis=0))


class _Neighbours(NamedTuple):
    """A chunk with its text, and for each line whether it begins with a precise timestamp."""

    chunk: Row
    block: LineBlock
    is_precise: np.ndarray


def widen_scope(scope: Scope) -> Scope:
    """Return the scope to search, since a line of the second before a time range may be placed within the range."""
    return scope._replace(since=scope.since - 1)


def place_batches(store: Store, scope: Scope, batches: Iterable[Batch]) -> Iterator[Batch]:
    """Yield the lines whose places are within the scope.  They come from a search of `widen_scope(scope)`."""
    placer = _Placer(store, scope)
    for lines, horizon in separate_batches(batches):
        placed = placer.place(lines)
        is_inside = scope.has_times(placed.ts)
        yield Batch(placed if is_inside.all() else placed.select(is_inside), horizon)


class _Placer:
    """Serves one search."""

    def __init__(self, store: Store, scope: Scope) -> None:
        self._store, self._index = store, get_log_index(store)
        self._reader = TimeReader(store, scope.nodes, within_spans=True)
        self._header_words: dict[bytes, int] = {}
        reach = COPY_BLOCK_S + COPY_AFTER_S + 1
        self._chunks: dict[int, list[Row]] = defaultdict(list)
        for chunk in find_chunks(store, scope.since - reach, scope.until + reach, scope.nodes):
            self._chunks[self._index.groups[self._index.file_numbers[chunk.source]]].append(chunk)
        self._spans = {
            group: np.array([(chunk.since, chunk.until, chunk.source) for chunk in chunks]).T
            for group, chunks in self._chunks.items()
        }

    def place(self, found: FoundLines) -> FoundLines:
        """Return the lines with their final times and turns."""
        is_service = self._index.is_service[found.file]
        turns = np.where(is_service, LAST_TURN, found.is_coarse)
        lines = found._replace(ts=found.ts.copy(), is_coarse=found.is_coarse.copy(), turn=turns)
        is_open, groups = found.is_coarse & ~is_service, self._index.groups[found.file]
        for group in sort_distinct(groups[is_open]).tolist():
            rows = np.flatnonzero(is_open & (groups == group))
            for windows in self._list_windows(group, sort_distinct(found.ts[rows] // COPY_BLOCK_S)):
                placed = self._place_windows(windows)
                _, ours, theirs = np.intersect1d(
                    found.compute_ids()[rows], placed.compute_ids(), assume_unique=True, return_indices=True
                )
                for column in ("ts", "is_coarse", "turn"):
                    getattr(lines, column)[rows[ours]] = getattr(placed, column)[theirs]
        return lines

    def _list_windows(self, group: int, numbers: np.ndarray) -> Iterator[_Windows]:
        """Yield those windows in which lines can move, some at a time so that their chunks fit into memory."""
        since, until, sources = self._spans[group]
        begins, ends = numbers * COPY_BLOCK_S - COPY_BEFORE_S, (numbers + 1) * COPY_BLOCK_S + COPY_AFTER_S
        firsts, stops = np.asarray(np.searchsorted(ends, since)), np.asarray(np.searchsorted(begins, until, "right"))
        is_covered: dict[int, np.ndarray] = defaultdict(lambda: np.zeros(len(numbers), bool))
        for chunk in np.flatnonzero(firsts < stops):
            is_covered[sources[chunk]][firsts[chunk] : stops[chunk]] = True
        has_several_logs = np.sum([*is_covered.values()], axis=0) > 1
        late_windows = _number_windows(np.array([late.second for late in list_late_lines(self._store)]))
        chosen: list[int] = []
        held: set[int] = set()
        for window in np.flatnonzero(has_several_logs | np.isin(numbers, late_windows)).tolist():
            chosen.append(window)
            held.update(np.flatnonzero((firsts <= window) & (window < stops)).tolist())
            if len(held) >= MAX_HELD_CHUNKS:
                yield _Windows(numbers[chosen], [self._chunks[group][chunk] for chunk in sorted(held)])
                chosen, held = [], set()
        if chosen:
            yield _Windows(numbers[chosen], [self._chunks[group][chunk] for chunk in sorted(held)])

    def _place_windows(self, windows: _Windows) -> FoundLines:
        """Return the lines of the windows that have whole seconds, with their places."""
        context, messages = self._read_context(windows)
        # A line in a margin takes part in two windows.  Each window gets its own numbers for files and messages.
        earlier, later = _number_windows(context.ts)
        rows = np.concatenate((np.arange(len(earlier)), np.flatnonzero(later != earlier)))
        numbers = np.concatenate((earlier, later[later != earlier]))
        window = np.searchsorted(windows.numbers, numbers)
        keys = window * len(messages) + _number_values([*zip(context.node.tolist(), messages, strict=True)])[rows]
        is_asked = np.isin(numbers, windows.numbers)
        is_relevant = is_asked & np.isin(keys, keys[is_asked & context.is_coarse[rows]])
        lines, window, keys = context.select(rows[is_relevant]), window[is_relevant], keys[is_relevant]
        if not len(keys):
            return lines
        known = [map_earliest_times(self._store).get(path, {}) for path in self._index.paths]
        earliest = find_earliest_times(LoggedLines(lines.file, lines.line, lines.ts), known)
        logged = LoggedLines(window * len(known) + lines.file, lines.line, lines.ts)
        placement = place_lines(
            logged, lines.is_coarse, pair_messages(keys.tolist(), logged, lines.is_coarse), earliest
        )
        order = placement.order[np.argsort(window[placement.order], kind="stable")]
        turns = np.empty(len(order), np.int64)
        turns[order] = np.arange(len(order)) - np.searchsorted(window[order], window[order]) + 1
        is_own = lines.is_coarse & (lines.ts // COPY_BLOCK_S == windows.numbers[window])
        return lines._replace(ts=placement.ts, is_coarse=placement.is_coarse, turn=turns).select(is_own)

    def _read_context(self, windows: _Windows) -> tuple[FoundLines, list[str]]:
        """Return the lines that may have whole seconds and their possible copies, with the message of each."""
        reader, blocks = self._reader, [*map_chunks(self._store, windows.chunks, _classify_lines)]
        selections = (reader.select(chunk, block, np.flatnonzero(~is_precise)) for chunk, block, is_precise in blocks)
        imprecise = reader.read(selections, windows.has_times)
        messages = [*map(self._cut_message, imprecise.text.tolist())]
        tails, precise = MessageTails(messages), (neighbours for neighbours in blocks if neighbours.is_precise.any())
        selections = (reader.select(one.chunk, one.block, self._find_copies(one, tails)) for one in precise)
        copies = reader.read(selections, windows.has_times)
        return join_lines([imprecise, copies]), [*messages, *map(self._cut_message, copies.text.tolist())]

    def _find_copies(self, neighbours: _Neighbours, tails: MessageTails) -> np.ndarray:
        """Return the indices of the precise lines of a chunk that may repeat a message with one of these tails."""
        if self._store.is_binary_journal(neighbours.chunk.source):  # its lines are shown in another form
            return np.flatnonzero(neighbours.is_precise)
        return np.flatnonzero(neighbours.is_precise & tails.match_lines(neighbours.block))

    def _cut_message(self, text: str) -> str:
        """Return a line without its header; of lines that begin alike, only the first is parsed."""
        known, shape = self._header_words, strip_variables(text[:SHAPE_CHARACTERS].encode(errors="replace"))
        if shape not in known:
            if len(known) >= MAX_SHAPES:
                known.clear()
            record = split_known_header(text.encode(errors="replace"))
            known[shape] = count_header_words(text, record.message) if record else 0
        return cut_message(text, known[shape])


def _number_windows(times: np.ndarray) -> np.ndarray:
    """Return two rows with the first and the last window that has each time in itself or in its margins."""
    return np.array([(times - COPY_AFTER_S) // COPY_BLOCK_S, (times + COPY_BEFORE_S) // COPY_BLOCK_S])


def _classify_lines(chunk: Row, block: LineBlock) -> _Neighbours:
    return _Neighbours(chunk, block, classify_stamps(block.text, *block.bounds) == FRACTIONS)


def _number_values(values: Sequence[object]) -> np.ndarray:
    numbers = {value: number for number, value in enumerate(dict.fromkeys(values))}
    return np.fromiter(map(numbers.__getitem__, values), np.int64, len(values))


# ----------------------------------------------------------------------
# Find the lines of a block that may repeat one of some messages, by the last bytes of each message.
#
# A message ends where its line ends, or where Pacemaker's detail begins.  To compare only these places is much faster
# than to compile an automaton for hundreds of messages.


class MessageTails:
    """The hashes of the tails of some messages, as `messages.cut_message` returns them."""

    def __init__(self, messages: Iterable[str]) -> None:
        tails: dict[int, list[bytes]] = defaultdict(list)
        for message in {*messages}:
            if tail := NOT_ASCII.split(message[-WIDTH:])[-1].encode():  # other characters have several encodings
                tails[next(size for size in SIZES if size <= len(tail))].append(tail.rjust(WIDTH, b"\0"))
        self._hashes = {size: np.sort(_hash_tails(b"".join(some), size)) for size, some in tails.items()}

    def match_lines(self, block: LineBlock) -> np.ndarray:
        """Return for each line of a block whether it may have one of the messages."""
        _, line_ends = block.bounds
        data = np.frombuffer(bytes(WIDTH + 1) + block.text, np.uint8)
        ends = np.concatenate((line_ends, np.flatnonzero(data == ord("|")) - (WIDTH + len(" |"))))
        last_bytes = data[ends + WIDTH]
        may_match = (last_bytes <= ord(" ")) | (last_bytes > ord("~"))  # after a blank, the true end is further left
        tails = cut_texts(data, ends + 1, WIDTH).tobytes()
        for size, known in self._hashes.items():
            hashes = _hash_tails(tails, size)
            may_match |= known.take(np.searchsorted(known, hashes), mode="clip") == hashes
        is_match = np.zeros(len(line_ends), bool)
        is_match[np.searchsorted(line_ends, ends[may_match])] = True
        return is_match


def _hash_tails(tails: bytes, size: int) -> np.ndarray:
    """Return a hash of the last `size` bytes of each piece of `WIDTH` bytes."""
    return np.asarray((np.frombuffer(tails, np.uint64).reshape(-1, len(MULTIPLIERS)) & MASKS[size]) @ MULTIPLIERS)
