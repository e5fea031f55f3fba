"""The merged log of all nodes as JSON lines, which Timesketch and lnav read."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from datetime import UTC
from itertools import islice
from typing import Any

from pcmklog.query.export import ExportSource
from pcmklog.report.wording import escape_json_controls

SOME = 1000


def stream_merged_log(case: ExportSource, clean: Callable[[str], str] = str) -> Iterator[bytes]:
    """Yield batches of JSON lines, one for each log line and finding; `clean` is applied to the text."""
    rows = case.rows("merged.sql")
    while some := list(islice(rows, SOME)):
        yield "".join(f"{_line(row, clean)}\n" for row in some).encode("utf-8", "replace")


def _line(row: dict[str, Any], clean: Callable[[str], str]) -> str:
    at = row.pop("time").astimezone(UTC).isoformat(timespec="microseconds")
    told = {"datetime": at} | {name: value for name, value in row.items() if value is not None}
    told["message"] = clean(row["message"])
    return escape_json_controls(json.dumps(told, ensure_ascii=False))
