"""Count the lines of a block by host, program, level and shape.

Python splits one line of each spelling, and reads the times of the first and the last line of each row.
"""

from bisect import bisect_right
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from functools import cache, lru_cache
from io import BytesIO
from itertools import count
from math import inf
from typing import NamedTuple

import numpy as np

from pcmklog.common.windows import DAY_S
from pcmklog.ingest.files.blocks import find_line_bounds
from pcmklog.ingest.shapes.headers import Headers, ServiceHeaders, SystemHeaders, WrittenTime
from pcmklog.ingest.shapes.logins import find_user_managers, is_login, is_step
from pcmklog.ingest.shapes.twins import Twins
from pcmklog.ingest.shapes.variables import find_numbers_in_names, identify_shape, mask_block, mask_tokens
from pcmklog.model import ShapeRow
from pcmklog.parsers import daemons

RARE_LINES = 3  # of a shape in a block, up to which each has a row
MAX_PERIODS = 32  # of a block; they are days unless it has more
MAX_SPELLINGS, MAX_SPELLING_BYTES = 4000, 400_000  # a block with more is a flood
KEPT_OF_FLOOD = 500  # spellings that are told apart
WRITER_BYTES = 48  # of the start of a spelling, which tell who floods
MAX_CACHED_BYTES = 2 << 20
NOT_COUNTED = -1
UNSORTED = 0
"""The shape of the lines of a flood that were not told apart."""


class Kind(NamedTuple):
    """What the lines of a row have in common."""

    host: str
    program: str
    level: str
    shape: int
    is_login: bool = False
    is_step: bool = False


OF_CLUSTER = Kind("", "", "", NOT_COUNTED)
"""The kind of all lines of Corosync and Pacemaker."""


class SortedLines(NamedTuple):
    """A block with the bounds of its lines, and for each line the number of its kind, or NOT_COUNTED."""

    block: bytes
    starts: np.ndarray
    ends: np.ndarray
    kinds: list[Kind]
    numbers: np.ndarray

    def find_logins(self) -> np.ndarray:
        """Return for each line whether it is one of those that `logins.py` describes."""
        found: np.ndarray = np.array([*(kind.is_login for kind in self.kinds), False])[self.numbers]
        host_bytes = np.array([*(len(kind.host.encode()) * kind.is_step for kind in self.kinds), 0])[self.numbers]
        if len(steps := np.flatnonzero((host_bytes > 0) & ~found)):
            data = np.frombuffer(self.block, np.uint8)
            found[steps] = find_user_managers(data, self.starts[steps], host_bytes[steps])
        return found

    def find_frequent(self, repeats: int) -> np.ndarray:
        """Return for each line whether its shape is known, and the block has so many lines of its kind."""
        counts = np.bincount(self.numbers[self.numbers != NOT_COUNTED], minlength=len(self.kinds) + 1)
        is_known = np.array([*(kind.shape != UNSORTED for kind in self.kinds), False])
        return np.asarray((is_known & (counts >= repeats))[self.numbers])

    def find_inner_repeats(self, repeats: int, ends: int) -> np.ndarray:
        """Return for each line whether it is as frequent, and not among the first or last `ends` of its kind."""
        found, order = self.find_frequent(repeats), np.argsort(self.numbers, kind="stable")
        numbers = self.numbers[order]
        is_inner = np.zeros(len(order), bool)
        is_inner[order[ends:-ends]] = numbers[: -2 * ends] == numbers[2 * ends :]
        return np.asarray(found & is_inner)

    def find_kinds(self, numbers: list[int]) -> np.ndarray:
        """Return for each line whether its kind has one of these numbers."""
        is_wanted = np.zeros(len(self.kinds) + 1, bool)
        is_wanted[numbers] = True
        return np.asarray(is_wanted.take(self.numbers))

    def number_programs(self, lines: np.ndarray) -> tuple[list[str], np.ndarray]:
        """Return the programs, and for some lines the numbers of theirs; that of the cluster's lines is empty."""
        numbers: dict[str, int] = defaultdict(count().__next__)
        by_kind = np.array([numbers[kind.program] for kind in (*self.kinds, OF_CLUSTER)])
        return [*numbers], by_kind[self.numbers[lines]]


class ShapeCounter:
    """Counts blocks of logs with one sort of headers, and remembers the spellings that it has split."""

    def __init__(self, headers: Headers) -> None:
        self._headers = headers
        self._kinds: dict[bytes, Kind] = {}
        self._cached_bytes = 0

    def count(self, block: bytes) -> list[ShapeRow]:
        """Return the rows of a block of whole lines, which count from 0."""
        return self.count_sorted(self.sort(block, *find_line_bounds(block)))

    def sort(
        self, block: bytes, starts: np.ndarray, ends: np.ndarray, weights: np.ndarray | None = None
    ) -> SortedLines:
        """Find the kind of each line of a block; `weights` are the numbers of lines that each stands for."""
        masked = mask_block(block, self._headers.find_names(block, starts, ends))
        kinds, numbers = self._classify(masked, lambda index: block[starts.item(index) : ends.item(index)], weights)
        return SortedLines(block, starts, ends, kinds, numbers)

    def sort_twins(self, twins: Twins) -> SortedLines:
        """Return what `sort` does for their block, from one line of each group and writer."""
        twins = twins.divide(find_numbers_in_names(twins.text, self._headers.find_names(twins.text, *twins.bounds)))
        samples = self.sort(twins.text, *twins.bounds, np.bincount(twins.groups))
        return SortedLines(twins.block, twins.starts, twins.ends, samples.kinds, samples.numbers[twins.groups])

    def count_sorted(self, sorted_lines: SortedLines) -> list[ShapeRow]:
        """Return the rows of a block whose lines are sorted."""
        block, starts, ends, kinds, numbers = sorted_lines

        def read_time(index: int) -> WrittenTime | None:
            return self._headers.read_time(block[starts.item(index) : ends.item(index)])

        if not len(counted := np.flatnonzero(numbers != NOT_COUNTED)):
            return []
        groups = _group_lines(counted, numbers[counted], _number_periods(counted, cache(read_time)))
        times = {index: read_time(index) for index in sorted({index for group in groups for index in group[:2]})}
        rows: list[ShapeRow] = []
        for first, last, lines in groups:
            if began := times[first] or times[last]:
                host, program, level, shape, *_ = kinds[numbers.item(first)]
                ended: WrittenTime = times[last] or began
                rows.append((first, last, lines, host, program, level, shape, *began, *ended))
        return rows

    def _classify(
        self, masked: bytes, get_line: Callable[[int], bytes], weights: np.ndarray | None
    ) -> tuple[list[Kind], np.ndarray]:
        """Return the kinds of lines, and for each line the number of its own."""
        first_lines: dict[bytes, int] = {}
        firsts = np.fromiter(map(first_lines.setdefault, BytesIO(masked), count()), np.int32)
        kinds: dict[Kind, int] = defaultdict(count().__next__)
        numbers = np.full(len(firsts), kinds[Kind("", "", "", UNSORTED)], np.int16)
        spellings = [*first_lines]
        if len(spellings) > MAX_SPELLINGS or sum(map(len, spellings)) > MAX_SPELLING_BYTES:
            spellings = _thin_out(spellings, np.bincount(firsts, weights)[[*first_lines.values()]].tolist())
        for spelling in spellings:
            index = first_lines[spelling]
            kind = self._kinds.get(spelling) or self._describe(mask_tokens(spelling), get_line(index))
            numbers[index] = kinds[kind] if kind and kind is not OF_CLUSTER else NOT_COUNTED
        return [*kinds], numbers[firsts]

    def _describe(self, spelling: bytes, line: bytes) -> Kind | None:
        if spelling in self._kinds:
            return self._kinds[spelling]
        if (split := self._headers.split(line)) is None:
            return None
        host, record = split
        kind = OF_CLUSTER
        if not _is_of_cluster(record.program):
            shape, said = identify_shape(record.message), (record.program, record.message)
            kind = Kind(host, record.program, record.level, shape, is_login(*said), is_step(*said))
        if host.encode() in spelling and record.program.encode() in spelling:  # else it does not tell db1 from db2
            if self._cached_bytes > MAX_CACHED_BYTES:
                self._kinds, self._cached_bytes = {}, 0
            self._kinds[spelling] = kind
            self._cached_bytes += len(spelling)
        return kind


def make_counter(*, is_system_log: bool, order: str = "") -> ShapeCounter:
    """Return a counter for logs that the scanner knows, or for others whose dates have this `order`."""
    return ShapeCounter(SystemHeaders() if is_system_log else ServiceHeaders(order))


@lru_cache(1024)
def _is_of_cluster(program: str) -> bool:
    return daemons.get_family(program) in ("pacemaker", "corosync") and bool(daemons.get_role(program))


def _thin_out(spellings: Sequence[bytes], counts: Sequence[int]) -> list[bytes]:
    """Choose among the spellings of a flood; the writers take turns, each with its most frequent one first."""
    taken: Counter[bytes] = Counter()
    turns = {}
    for index in sorted(range(len(spellings)), key=counts.__getitem__, reverse=True):
        writer, colon, _ = spellings[index][:WRITER_BYTES].partition(b": ")
        writer = writer if colon else b""
        turns[spellings[index]] = taken[writer] = taken[writer] + 1
    return sorted(turns, key=turns.__getitem__)[:KEPT_OF_FLOOD]


def _number_periods(lines: np.ndarray, read_time: Callable[[int], WrittenTime | None]) -> np.ndarray:
    """Return for each of these lines the number of its day in the block; the days are found by bisection."""

    def read_day(position: int) -> float:
        time = read_time(lines.item(position))
        return time.local // DAY_S if time else inf

    periods, begin = np.zeros(len(lines), np.int8), 0
    for left in range(MAX_PERIODS - 1, 0, -1):
        day, last = read_day(begin), read_day(len(lines) - 1)
        if day == last:
            break
        end = day + ((last - day) // left if day < last < inf else 0)
        # Without a year, January comes before December.
        begin = bisect_right(range(len(lines) - 1), 0, begin + 1, key=lambda at: not day - 1 <= read_day(at) <= end)
        periods[begin:] += 1
    return periods


def _group_lines(lines: np.ndarray, kinds: np.ndarray, periods: np.ndarray) -> list[list[int]]:
    """Return the first line, the last line and the count of each row, in the order of the text.

    A row ends with its period, and before a pause that is longer than all the rest of its kind: a burst begins one.
    """
    order = np.argsort(kinds, kind="stable")
    lines, kinds, periods = lines[order], kinds[order], periods[order]
    begins = np.diff(kinds, prepend=NOT_COUNTED) != 0
    firsts = np.flatnonzero(begins)
    sizes = np.diff(firsts, append=len(lines))
    longest_pause = np.where(sizes > RARE_LINES, (lines[firsts + sizes - 1] - lines[firsts]) // 2, 0)
    begins[1:] |= (np.diff(periods) != 0) | (np.diff(lines) > longest_pause.repeat(sizes)[1:])
    firsts = np.flatnonzero(begins)
    sizes = np.diff(firsts, append=len(lines))
    rows: list[list[int]] = np.column_stack((lines[firsts], lines[firsts + sizes - 1], sizes)).tolist()
    return sorted(rows)
