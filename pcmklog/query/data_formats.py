"""Write an answer as JSON or CSV, so that neither a terminal nor a spreadsheet interprets the texts in it."""

import csv
import io
import json
from collections.abc import Iterable

from pcmklog.report.wording import escape_csv_cell, escape_json_controls


def format_json(value: object, indent: int = 1) -> str:
    """Return a JSON document that ends with a line break."""
    return escape_json_controls(json.dumps(value, indent=indent, ensure_ascii=False)) + "\n"


def format_csv(rows: Iterable[Iterable[object]]) -> str:
    """Return a line of CSV for each row."""
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows(map(escape_csv_cell, row) for row in rows)
    return text.getvalue()
