"""DuckDB."""

import duckdb

__all__ = ["duckdb"]
