"""Timesketch: JSON lines with the columns that it demands (message, datetime, timestamp_desc), and more."""

from pcmklog.query.export import ExportSource, Files
from pcmklog.query.export.merged import stream_merged_log


def files(case: ExportSource) -> Files:
    """Yield the merged log as one file for Timesketch, whose name has to end with `.jsonl`."""
    yield "", stream_merged_log(case)
