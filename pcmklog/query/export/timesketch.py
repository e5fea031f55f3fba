"""Timesketch: JSON lines with the columns that it demands (message, datetime, timestamp_desc), and more."""

from __future__ import annotations

from pcmklog.query.export import Case, Files
from pcmklog.query.export.merged import merged


def files(case: Case) -> Files:
    """One file, whose name has to end with `.jsonl`."""
    yield "", merged(case)
