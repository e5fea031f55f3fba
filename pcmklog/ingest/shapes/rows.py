"""Decide which blocks are counted while the logs are read, and store their rows in the table `raw_shape`.

A small block is counted when somebody asks, so a small bundle does not even load the counter.
"""

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING

from pcmklog.ingest.files.blocks import BLOCK_BYTES
from pcmklog.model import SHAPE_COLUMNS, ShapeRow

if TYPE_CHECKING:
    from pcmklog.ingest.shapes.counter import ShapeCounter
    from pcmklog.store import Store

DAEMON_FORMATS = ("pacemaker", "corosync")  # how the names of formats begin that no other program writes
BATCH_ROWS = 5000


class BlockCounters:
    """The counters for the blocks of large logs."""

    def __init__(self) -> None:
        self._counters: dict[bool, ShapeCounter] = {}

    def choose(self, size: int, formats: Iterable[str] | None = None) -> ShapeCounter | None:
        """Return the counter for a block that has `size` bytes in its file; None if it is not counted now.

        `formats` are those of a sample of its lines, or None for the log of a service.
        """
        if size < BLOCK_BYTES // 2 or {name.startswith(DAEMON_FORMATS) for name in formats or ()} == {True}:
            return None
        if (is_system_log := formats is not None) not in self._counters:
            from pcmklog.ingest.shapes.counter import make_counter  # noqa: PLC0415 - only for a large log

            self._counters[is_system_log] = make_counter(is_system_log=is_system_log)
        return self._counters[is_system_log]


class ShapeWriter:
    """Inserts the rows of blocks in batches."""

    def __init__(self, store: Store, table: str = "raw_shape") -> None:
        self._store, self._table = store, table
        self._rows: list[tuple[object, ...]] = []

    def add(self, source: int, first_line: int, rows: Sequence[ShapeRow]) -> None:
        """Add the rows of the block that begins with this line of a source."""
        self._rows += ((source, first_line + row[0], first_line + row[1], *row[2:]) for row in rows)
        if len(self._rows) >= BATCH_ROWS:
            self.flush()

    def flush(self) -> None:
        """Insert the rows that were held back."""
        self._store.add_tuples(self._table, ("source", *SHAPE_COLUMNS), self._rows)
        self._rows = []
