"""The tables of a bundle as views with plain names and real times, for people who ask in SQL; one file a view.

They stand in the schema `pcmklog`, beside the tables of the code, and are described by comments in the database itself.
"""

from __future__ import annotations

from functools import cache
from importlib.resources import files

import duckdb

SCHEMA = "pcmklog"
ORDER = ("incidents", "causes", "findings", "changes", "events", "log", "nodes", "resources")
"""What people ask for first; the others follow by name."""
LOG = "log"
"""The view whose rows are in no table: they are unpacked when it is asked for."""


@cache
def scripts() -> dict[str, str]:
    """The statements that make and describe each view, by its name."""
    found = {file.name.removesuffix(".sql"): file for file in files(__name__).iterdir() if file.name.endswith(".sql")}
    names = [*ORDER, *sorted(found.keys() - {*ORDER})]
    return {name: found[name].read_text("utf-8") for name in names}


def query(name: str) -> str:
    """What gives the rows of a view, for a database that has the tables."""
    return scripts()[name].partition(";")[0].partition(" as\n")[2]


def describe(connection: duckdb.DuckDBPyConnection, name: str) -> None:
    """Gives a view of this name, wherever its rows come from, the comments of ours."""
    for statement in connection.extract_statements(scripts()[name])[1:]:
        connection.execute(statement)
