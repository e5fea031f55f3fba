"""Settings of DuckDB for the size of a bundle: memory, threads and optimizers.  None of them changes a result.

One transaction around all statements, and fewer optimizers for large bundles, gain nothing that can be measured.
"""

from __future__ import annotations

import resource
import sys
from collections.abc import Sequence
from contextlib import suppress

import duckdb

LOADING_MEMORY = "160MB"
"""The limit while a bundle is read, which may be of any size."""
QUERY_MEMORY_BYTES = 400_000_000
"""The least limit afterwards: the tables of a million events fit, so that not every query reads them from disk."""
BYTES_PER_EVENT = 600
"""The limit of larger bundles, up to a third of the machine's memory; with less, time grows faster than the events."""
ROW_GROUP = 122_880
"""DuckDB never shares out fewer rows among threads."""
MAX_UNOPTIMIZED_EVENTS = 3000
"""Up to here optimizing a statement takes longer than running it; with 12,000 it pays, with 40,000 it is needed."""


def connect(spill_folder: str) -> duckdb.DuckDBPyConnection:
    """Open a database in memory for loading; what exceeds the limit goes to `spill_folder`."""
    connection = duckdb.connect(":memory:", config={"temp_directory": spill_folder, "memory_limit": LOADING_MEMORY})
    connection.execute("set threads = 2; set preserve_insertion_order = true;")
    connection.execute("set enable_progress_bar = false;")  # a notebook would get one for each query
    # DuckDB estimates a list parameter as a single row, and would compare each of its rows with each event.
    connection.execute("set global asof_loop_join_threshold = 0")
    allow_sparse_arrays(connection)
    return connection


def allow_sparse_arrays(connection: duckdb.DuckDBPyConnection) -> None:
    """Make DuckDB 1 find the type of a registered array from all values: it fails if a sample holds only None."""
    if duckdb.__version__.startswith("1."):
        connection.execute(f"set global pandas_analyze_sample = {sys.maxsize}")


class MemoryLimit:
    """A memory limit that is lifted for a statement that cannot run within it, and restored before the next."""

    def __init__(self) -> None:
        self._limit = LOADING_MEMORY
        self._lifted = False

    def apply(self, connection: duckdb.DuckDBPyConnection, limit: str) -> None:
        """Set the limit now or, while a result still takes more, before a later statement."""
        self._limit = limit
        try:
            connection.execute(f"set memory_limit = '{limit}'")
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
    if events <= ROW_GROUP:
        connection.execute("set threads = 1")
    if events <= MAX_UNOPTIMIZED_EVENTS:
        # Filter pushdown stays: without it a join that has its condition in `where` is a cross product.
        query = "select string_agg(name, ',') from duckdb_optimizers() where name <> 'filter_pushdown'"
        (optimizers,) = connection.execute(query).fetchall()[0]
        connection.execute(f"set disabled_optimizers = '{optimizers}'")
    elif events <= ROW_GROUP:  # within one row group these two cost more than they save
        connection.execute("set disabled_optimizers = 'compressed_materialization,statistics_propagation'")


def is_single_threaded(connection: duckdb.DuckDBPyConnection) -> bool:
    """Return whether queries run in the calling thread alone, as those of a small bundle do."""
    return connection.execute("select current_setting('threads')").fetchall() == [(1,)]


def prepare_fork(connection: duckdb.DuckDBPyConnection) -> bool:
    """End DuckDB's idle threads; return False if tables lie in temporary files, which a fork would share."""
    with suppress(duckdb.CatalogException):  # DuckDB 1 has none
        connection.execute("set async_threads = 0")
    return not connection.execute("from duckdb_temporary_files()").fetchall()


def _available_memory() -> int:
    """Return the bytes that DuckDB would take of this machine or container, within `ulimit -v`."""
    with duckdb.connect(":memory:") as fresh:
        (default,) = fresh.execute("select parse_formatted_bytes(current_setting('memory_limit'))").fetchall()[0]
    limit, _ = resource.getrlimit(resource.RLIMIT_AS)
    return int(default if limit == resource.RLIM_INFINITY else min(default, limit))
