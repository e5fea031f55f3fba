"""SQLite: a table for each view of `pcmklog sql`, for Datasette, DB Browser and the shell sqlite3.

The text of the log has an index of its words, which Datasette shows as a search box.  Lists are JSON, by whose values
Datasette counts rows; times are UTC as the functions of SQLite read them.
"""

import json
import shutil
import sqlite3
from collections.abc import Iterator, Mapping
from contextlib import closing, suppress
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

from pcmklog.database.atomic_write import make_temporary_folder
from pcmklog.query.export import ExportSource, Files
from pcmklog.query.sql import QueryResult

PIECE = 1 << 20
NUMBERS = {"BIGINT": "integer", "INTEGER": "integer", "BOOLEAN": "integer", "DOUBLE": "real"}
SEARCH = """
create virtual table log_search using fts5(text, content="log");
insert into log_search(log_search) values ('rebuild');
"""


def files(case: ExportSource) -> Files:
    """Yield one SQLite database with a table for each SQL view."""
    yield "", _pieces(case)


def _pieces(case: ExportSource) -> Iterator[bytes]:
    folder = Path(make_temporary_folder())
    try:
        with closing(sqlite3.connect(folder / "case", isolation_level=None)) as made:
            made.execute("pragma journal_mode = off")
            made.execute("begin")
            for view, columns in case.answers.columns().items():
                for answer in case.answers.ask(f"from {view}"):
                    _fill(made, view, answer, columns)
            made.execute("commit")
            with suppress(sqlite3.OperationalError):  # built without an index of words
                made.executescript(SEARCH)
        with (folder / "case").open("rb") as written:
            while piece := written.read(PIECE):
                yield piece
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def _fill(made: sqlite3.Connection, view: str, answer: QueryResult, about: Mapping[str, str]) -> None:
    """Makes the table of a view; its columns are described in the schema, where `.schema` shows them."""
    last = len(answer.names) - 1
    columns = "".join(
        f'  "{name}" {NUMBERS.get(kind, "text")}{"," if n < last else ""}  -- {about.get(name, "")}\n'
        for n, (name, kind) in enumerate(zip(answer.names, answer.types, strict=True))
    )
    made.execute(f'create table "{view}" (\n{columns})')
    holes = ", ".join("?" * len(answer.names))
    for batch in answer.batches:
        made.executemany(f'insert into "{view}" values ({holes})', ([*map(_plain, row)] for row in batch))  # noqa: S608
    for name in {"time", "node"} & {*answer.names}:
        made.execute(f'create index "{view}_{name}" on "{view}" ("{name}")')


def _plain(value: Any) -> Any:
    if isinstance(value, datetime):
        return value.astimezone(UTC).strftime("%Y-%m-%d %H:%M:%S.%f")[:-3]
    if isinstance(value, timedelta):
        return value.total_seconds()
    if isinstance(value, (list, tuple, dict)):
        return json.dumps(value, ensure_ascii=False, default=str)
    return float(value) if isinstance(value, Decimal) else value
