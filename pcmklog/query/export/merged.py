"""The merged log of all nodes as JSON lines, which Timesketch and lnav read."""

import json
from collections.abc import Callable, Iterator
from itertools import islice
from typing import Any

from pcmklog.query.export import ExportSource
from pcmklog.report.wording import escape_json_controls

SOME = 1000
ENCODER = json.JSONEncoder(ensure_ascii=False, check_circular=False)


def stream_merged_log(case: ExportSource, clean: Callable[[str], str] = str) -> Iterator[bytes]:
    """Yield batches of JSON lines, one for each log line and finding; `clean` is applied to the text."""
    rows = case.rows("merged.sql")
    while some := list(islice(rows, SOME)):
        lines = "".join([f"{_line(row, clean)}\n" for row in some])
        yield escape_json_controls(lines).encode("utf-8", "replace")


def _line(row: dict[str, Any], clean: Callable[[str], str]) -> str:
    fields = {name: value for name, value in row.items() if value is not None}
    fields["message"] = clean(row["message"])
    return ENCODER.encode(fields)
