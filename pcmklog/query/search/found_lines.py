"""The lines that a search has found, as columns, and their order.

Lines are sorted by time.  Lines with equal times are sorted by node, then by the start of their file, and then by line
number.  If a log has lines of several nodes, the node is not compared, so that this log keeps its order.
"""

from collections.abc import Iterable, Iterator, Sequence
from math import inf
from typing import NamedTuple

import numpy as np

from pcmklog.ingest.time.message_order import SECOND_US
from pcmklog.ingest.time.shared_logs import map_hosts_to_nodes
from pcmklog.state.host.logs.service_logs import find_service_logs
from pcmklog.store import Row, Store, once
from pcmklog.words import natural

LINE_BITS, TURN_BITS = 40, 32


class FoundLines(NamedTuple):
    """Log lines as columns.  `file` and `node` are numbers of the `LogIndex`, and `line` is the number that is cited.

    If a line `is_coarse`, only its second is known.  `turn` can order the lines of a node that have equal times.
    """

    ts: np.ndarray
    file: np.ndarray
    node: np.ndarray
    line: np.ndarray
    text: np.ndarray
    is_coarse: np.ndarray
    turn: np.ndarray

    def select(self, chosen: np.ndarray) -> FoundLines:
        """Return the lines at these indices, or where this mask is true."""
        return FoundLines(*(column[chosen] for column in self))

    def compute_ids(self) -> np.ndarray:
        """Return a number for each line that identifies it, and that sorts by file and line."""
        return np.asarray(self.file << LINE_BITS | self.line)


class Batch(NamedTuple):
    """Lines in any order.  The batches that follow are not expected to have a line before `horizon`."""

    lines: FoundLines
    horizon: float


class LogIndex:
    """Numbers the logs of a bundle in the order of lines with equal times, and numbers their nodes.

    `groups` has a number for each log.  The logs of a node share it, and all logs share it if one has several nodes.
    """

    def __init__(self, store: Store) -> None:
        self.services = {log.source.id: log for log in find_service_logs(store)}
        logs = (row for row in store.sources if row.role == "log" or row.id in self.services)
        self.files: list[Row] = sorted(logs, key=_rank_file)
        self.file_numbers = {row.id: number for number, row in enumerate(self.files)}
        self.paths = np.array([row.path for row in self.files], object)
        self.is_service = np.array([row.id in self.services for row in self.files], bool)
        self._nodes: dict[str | None, int] = {}
        self.groups = self.number_nodes(row.node for row in self.files)
        if map_hosts_to_nodes(store):
            self.groups[:] = 0

    def number_nodes(self, nodes: Iterable[str | None]) -> np.ndarray:
        """Return the numbers of some nodes.  A central log may add hosts while it is read."""
        return np.array([self._nodes.setdefault(node, len(self._nodes)) for node in nodes], np.int64)

    def name_nodes(self, numbers: np.ndarray) -> np.ndarray:
        """Return the nodes that have these numbers."""
        return np.asarray(np.array([*self._nodes], object)[numbers])


@once
def get_log_index(store: Store) -> LogIndex:
    """Return the index of a bundle's logs."""
    return LogIndex(store)


def join_lines(parts: Sequence[FoundLines]) -> FoundLines:
    """Return the lines of all parts, of which there may be none."""
    if not parts:
        return FoundLines(*(np.empty(0, kind) for kind in (float, int, int, int, object, bool, int)))
    return FoundLines(*map(np.concatenate, zip(*parts, strict=True)))


def separate_batches(batches: Iterable[Batch]) -> Iterator[Batch]:
    """Yield the same lines in batches that do not overlap in time.  The horizon of the last batch must be infinite."""
    waiting = join_lines([])
    for new, horizon in batches:
        lines = join_lines([waiting, new]) if len(waiting.ts) else new
        is_ready = np.rint(lines.ts * SECOND_US) < np.rint(horizon * SECOND_US)
        waiting = lines.select(~is_ready)
        yield Batch(lines.select(is_ready) if len(waiting.ts) else lines, horizon)


def sort_lines(store: Store, batches: Iterable[Batch]) -> Iterator[FoundLines]:
    """Yield the lines of the batches in order, some at a time."""
    groups = get_log_index(store).groups
    for lines, _ in separate_batches(batches):
        if len(lines.ts):
            turns = groups[lines.file] << TURN_BITS | lines.turn
            yield lines.select(np.lexsort((lines.compute_ids(), turns, np.rint(lines.ts * SECOND_US))))


def _rank_file(source: Row) -> tuple[object, ...]:
    return natural(source.node), source.node or "", inf if source.first_ts is None else source.first_ts, source.path
