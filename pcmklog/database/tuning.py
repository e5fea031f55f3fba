"""Settings of DuckDB for the size of a bundle: memory, threads and optimizers.  None of them changes a result.

One transaction around all statements, and fewer optimizers for large bundles, gain nothing that can be measured.
"""

import resource
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import Any

import duckdb

from pcmklog.database.statements import IS_DUCKDB_1

LOADING_MEMORY = "160MB"
"""The limit while a large bundle or a saved database is read, which may be of any size."""
QUERY_MEMORY_BYTES = 400_000_000
"""The least limit otherwise: the tables of a million events fit, so that not every query reads them from disk."""
QUERY_MEMORY = f"{QUERY_MEMORY_BYTES}B"
BYTES_PER_EVENT = 600
"""The limit of larger bundles, up to a third of the machine's memory; with less, time grows faster than the events."""
ROW_GROUP = 122_880
"""DuckDB never shares out fewer rows among threads."""
MAX_UNOPTIMIZED_EVENTS = 3000
"""Up to here optimizing a statement takes longer than running it; with 12,000 it pays, with 40,000 it is needed."""
BASIC_OPTIMIZERS = ("filter_pushdown", "unused_columns", "cte_inlining")
"""These pay at any size; without the first, a join that has its condition in `where` is a cross product."""
NO_READ_AHEAD: dict[str, Any] = {} if IS_DUCKDB_1 else {"async_threads": 0}


def open_database(**config: str | int) -> duckdb.DuckDBPyConnection:
    """Open a database in memory without threads for reading ahead, which take 8 ms to start and end."""
    return duckdb.connect(":memory:", config=config | NO_READ_AHEAD)


def connect(spill_folder: str) -> duckdb.DuckDBPyConnection:
    """Open the database of a bundle, set up for a small one; what exceeds the limit goes to `spill_folder`."""
    connection = open_database(
        temp_directory=spill_folder,
        memory_limit=QUERY_MEMORY,
        threads=1,
        # DuckDB estimates a list parameter as a single row, and would compare each of its rows with each event.
        asof_loop_join_threshold=0,
    )
    # A notebook would get a bar for each query.  Without ipywidgets DuckDB shows none, and refuses the setting.
    with suppress(duckdb.InvalidInputException):
        connection.execute("set enable_progress_bar = false")
    allow_sparse_arrays(connection)
    return connection


def allow_sparse_arrays(connection: duckdb.DuckDBPyConnection) -> None:
    """Make DuckDB 1 find the type of a registered array from all values: it fails if a sample holds only None."""
    if IS_DUCKDB_1:
        connection.execute(f"set global pandas_analyze_sample = {sys.maxsize}")


class MemoryLimit:
    """A memory limit that is lifted for a statement that cannot run within it, and restored before the next."""

    def __init__(self) -> None:
        self._limit = QUERY_MEMORY
        self._lifted = False

    def apply(self, connection: duckdb.DuckDBPyConnection, limit: str) -> None:
        """Set the limit now or, while a result still takes more, before a later statement."""
        if limit != self._limit or self._lifted:
            self._limit = limit
            self.renew(connection)

    def renew(self, connection: duckdb.DuckDBPyConnection) -> None:
        """Set the limit again, which gives all free pages back to the system."""
        try:
            connection.execute(f"set memory_limit = '{self._limit}'")
            self._lifted = False
        except duckdb.OutOfMemoryException:
            self._lifted = True

    def execute(
        self, connection: duckdb.DuckDBPyConnection, statement: str | duckdb.Statement, values: Sequence[object]
    ) -> duckdb.DuckDBPyConnection:
        """Run a statement within the limit, or else again with all memory of the machine."""
        if self._lifted:
            self.apply(connection, self._limit)
        try:
            return connection.execute(statement, list(values))
        except duckdb.OutOfMemoryException:
            connection.execute("reset memory_limit")
            self._lifted = True
            return connection.execute(statement, list(values))


def tune_for_queries(connection: duckdb.DuckDBPyConnection, memory: MemoryLimit, events: int) -> None:
    """Set memory, threads and optimizers for querying so many events."""
    wanted = events * BYTES_PER_EVENT
    if wanted > QUERY_MEMORY_BYTES:
        wanted = min(wanted, _available_memory() // 3)
    memory.apply(connection, f"{max(QUERY_MEMORY_BYTES, wanted)}B")
    if events > ROW_GROUP:
        connection.execute("set threads = 2")
    if events <= MAX_UNOPTIMIZED_EVENTS:
        names = connection.execute("from duckdb_optimizers()").fetchall()
        optimizers = ",".join(name for (name,) in names if name not in BASIC_OPTIMIZERS)
        connection.execute(f"set disabled_optimizers = '{optimizers}'")
    elif events <= ROW_GROUP:  # within one row group these two cost more than they save
        connection.execute("set disabled_optimizers = 'compressed_materialization,statistics_propagation'")


@contextmanager
def pause_threads(connection: duckdb.DuckDBPyConnection) -> Iterator[None]:
    """End DuckDB's own threads while the block runs, so that the process can be forked."""
    (threads,) = connection.execute("select current_setting('threads')").fetchall()[0]
    if threads == 1:
        yield
        return
    connection.execute("set threads = 1")
    try:
        yield
    finally:
        connection.execute(f"set threads = {threads}")


def has_spilled(connection: duckdb.DuckDBPyConnection) -> bool:
    """Return whether tables lie in temporary files, which a fork would share."""
    return bool(connection.execute("from duckdb_temporary_files()").fetchall())


def _available_memory() -> int:
    """Return the bytes that DuckDB would take of this machine or container, within `ulimit -v`."""
    with open_database(threads=1) as fresh:
        (default,) = fresh.execute("select parse_formatted_bytes(current_setting('memory_limit'))").fetchall()[0]
    limit, _ = resource.getrlimit(resource.RLIMIT_AS)
    return int(default if limit == resource.RLIM_INFINITY else min(default, limit))
