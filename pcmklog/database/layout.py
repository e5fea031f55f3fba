"""Tell the tables, views and columns that pcmklog wrote into a saved database from those that its user added.

A database records its layout in `meta`; `released_layouts.json` has those of the releases that did not.
"""

import json
from collections.abc import Iterable, Mapping
from importlib.resources import files
from typing import NamedTuple

from pcmklog.database.store import Store

MAIN = "main"
DISPLACED = "pcmklog_tables"
"""The schema of our tables whose names the user had already taken."""
COLUMNS = """
select schema_name, table_name, column_name, data_type, table_oid in (select view_oid from duckdb_views()) as is_view
from duckdb_columns() where database_name = ? and not internal order by schema_name, table_name, column_index
"""


class Relation(NamedTuple):
    """A table or view of an attached database, with the types of its columns by name."""

    database: str
    schema: str
    name: str
    columns: dict[str, str]
    is_view: bool = False

    @property
    def key(self) -> str:
        """Its name within the database; DuckDB ignores the case of names."""
        return f"{self.schema}.{self.name}".lower()

    @property
    def sql(self) -> str:
        """Its full name in SQL."""
        return ".".join(map(quote_name, (self.database, self.schema, self.name)))

    @property
    def select(self) -> str:
        """A query for its rows, without any columns that were added to it."""
        return f"select {quote_names(self.columns)} from {self.sql}"


def list_relations(store: Store, database: str) -> dict[str, Relation]:
    """Return all tables and views of an attached database by their keys."""
    found: dict[str, Relation] = {}
    for schema, name, column, kind, is_view in store.connection.execute(COLUMNS, [database]).fetchall():
        relation = Relation(database, schema, name, {}, is_view)
        found.setdefault(relation.key, relation).columns[column] = kind
    return found


def select_own_relations(relations: Mapping[str, Relation], meta: Mapping[str, str]) -> dict[str, Relation]:
    """Return the relations that pcmklog wrote, with only the columns that it wrote.

    A view with other columns than it was given has been redefined, and so belongs to the user.
    """
    own = {}
    for key, written in _recorded_layout(meta).items():
        if (relation := relations.get(key)) is None:
            continue
        names = written.split()
        columns = {name: kind for name, kind in relation.columns.items() if name in names}
        if columns and (not relation.is_view or [*relation.columns] == names):
            own[key] = relation._replace(columns=columns)
    return own


def encode_layout(relations: Iterable[Relation]) -> str:
    """Encode the columns of tables and views as JSON, for the key `layout` in the table `meta`."""
    return json.dumps({relation.key: " ".join(relation.columns) for relation in relations})


def _recorded_layout(meta: Mapping[str, str]) -> dict[str, str]:
    if "layout" in meta:
        return dict(json.loads(meta["layout"]))
    released = json.loads(files("pcmklog.database").joinpath("released_layouts.json").read_text("utf-8"))
    return dict(released["with findings" if "findings" in meta else "without findings"])


def quote_name(name: str) -> str:
    """Quote an identifier for SQL."""
    return '"' + name.replace('"', '""') + '"'


def quote_names(names: Iterable[str]) -> str:
    """Quote identifiers for SQL, separated by commas."""
    return ", ".join(map(quote_name, names))


def quote_text(text: str) -> str:
    """Quote a string literal for SQL, for statements that take no parameters."""
    return "'" + text.replace("'", "''") + "'"
