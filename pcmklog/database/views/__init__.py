"""The tables of a bundle as views with plain names and real times, for people who ask in SQL; one file a view.

They stand in the schema `pcmklog`, beside the tables of the code, and are described by comments in the database itself.
"""

from functools import cache
from importlib.resources import files

import duckdb

SCHEMA = "pcmklog"
ORDER = ("incidents", "causes", "findings", "changes", "events", "log", "nodes", "resources")
"""What people ask for first; the others follow by name."""
LOG, LOG_SHAPES = "log", "log_shapes"
OF_TEXT = frozenset({LOG, LOG_SHAPES})
"""The views whose rows are in no table: their text is unpacked when they are asked for."""


@cache
def load_view_scripts() -> dict[str, str]:
    """Return the SQL statements that create and document each view, by the view's name."""
    found = {file.name.removesuffix(".sql"): file for file in files(__name__).iterdir() if file.name.endswith(".sql")}
    names = [*ORDER, *sorted(found.keys() - {*ORDER})]
    return {name: found[name].read_text("utf-8") for name in names}


def get_view_query(name: str) -> str:
    """Return the query that defines a view."""
    return load_view_scripts()[name].partition(";")[0].partition(" as\n")[2]


def add_view_comments(connection: duckdb.DuckDBPyConnection, name: str) -> None:
    """Add the packaged comments to the view of this name, wherever its rows come from."""
    for statement in connection.extract_statements(load_view_scripts()[name])[1:]:
        connection.execute(statement)
