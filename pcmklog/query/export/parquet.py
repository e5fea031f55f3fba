"""Parquet: a file for each view of `pcmklog sql`, for DuckDB, pandas, Spark and everything that reads tables."""

from pcmklog.query.export import ExportSource, Files


def files(case: ExportSource) -> Files:
    """Yield a Parquet file for each SQL view."""
    for view in case.answers.about():
        yield f"{view}.parquet", case.answers.parquet(f"from {view}")
