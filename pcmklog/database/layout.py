"""Distinguish what a user added to a saved database from what pcmklog wrote, and keep the additions in an upgrade.

The *layout* lists the tables, views and columns that pcmklog wrote. A database records its layout in the table `meta`.
`released_layouts.json` has the layouts of the older versions that did not record it.
"""

import json
from collections.abc import Iterable, Mapping
from importlib.resources import files
from itertools import count
from typing import Any, NamedTuple

from pcmklog.database.store import Store

MAIN = "main"
DISPLACED = "pcmklog_tables"
"""The schema of our tables whose names the user had already taken."""
COLUMNS = """
select schema_name, table_name, column_name, data_type, table_oid in (select view_oid from duckdb_views()) as is_view
from duckdb_columns() where database_name = ? and not internal order by schema_name, table_name, column_index
"""

BACKUP = "before_upgrade"
"""The schema of old tables with values of the user that have no place in the new ones."""
ROW_KEYS = {
    "event": ("source", "line", "kind"),
    "finding": ("code", "node", "ts"),
    "incident": ("began", "nodes"),
    "meta": ("key",),
    "node": ("name",),
    "raw_event": ("source", "line", "kind"),
    "service": ("resource",),
    "source": ("id", "path"),
}
"""The columns that identify a row across releases; rows of other tables have to agree in all columns."""
COMMENTS = """
select schema_name, table_name, null, comment from duckdb_tables() where database_name = $1 and comment is not null
union all
select schema_name, table_name, column_name, comment from duckdb_columns()
where database_name = $1 and comment is not null
"""
DEFAULTS = """
select schema_name, table_name, column_name, column_default from duckdb_columns()
where database_name = $1 and column_default is not null
"""
INDEXES = r"""
select schema_name, table_name, index_name, is_unique, regexp_extract(sql, ' ON .*?(\(.*\))', 1, 's')
from duckdb_indexes() where database_name = $1
"""
Definitions = list[list[tuple[Any, ...]]]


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


# Carry what a user added to our tables over an upgrade: columns, indexes, comments and keys of `meta`.
#
# An upgrade works on a copy of the old file, so the user's own tables, views and macros need no care.  Our tables are
# replaced in that copy, which would drop what was attached to them.


def read_definitions(store: Store, database: str) -> Definitions:
    """Return the comments, defaults and indexes of all tables, as DuckDB lists them all even for a single table."""
    return [store.connection.execute(query, [database]).fetchall() for query in (COMMENTS, DEFAULTS, INDEXES)]


class TableAdditions:
    """What the user added to one of our tables; create it before the table is replaced, then call `restore`."""

    def __init__(self, store: Store, own: Relation, present: Relation, definitions: Definitions) -> None:
        self._store, self._own = store, own
        self._columns = {name: kind for name, kind in present.columns.items() if name not in own.columns}
        self._comments, self._defaults, self._indexes = (
            [row[2:] for row in rows if row[:2] == (own.schema, own.name)] for rows in definitions
        )
        self._backup = self._back_up() if self._columns else None

    def restore(self, new: Relation) -> str:
        """Add everything to the new table; return a sentence for the user if some values had to stay in a backup."""
        taken = {name.lower() for name in new.columns}
        added = {name: kind for name, kind in self._columns.items() if name.lower() not in taken}
        is_complete = self._backup is None or (self._copy_columns(self._backup, new, added) and added == self._columns)
        self._restore_definitions(new, added)
        if self._backup is None:
            return ""
        if is_complete:
            self._store.execute(f"drop table {self._backup.sql}")
            return ""
        return (
            f"Not all values of your columns in the table {new.name} have a place in the new one: "
            f"the old table is kept as {self._backup.key}."
        )

    def _back_up(self) -> Relation:
        own, taken = self._own, list_relations(self._store, self._own.database)
        names = (own.name if number == 1 else f"{own.name}_{number}" for number in count(1))
        backup = own._replace(schema=BACKUP, name=next(name for name in names if f"{BACKUP}.{name}" not in taken))
        self._store.execute(f"create schema if not exists {own.database}.{BACKUP}")
        self._store.execute(f"create table {backup.sql} as from {own.sql}")
        return backup

    def _copy_columns(self, old: Relation, new: Relation, added: Mapping[str, str]) -> bool:
        """Add the columns and fill them where a row is recognised beyond doubt; return whether no value is left."""
        for name, kind in added.items():
            self._store.execute(f"alter table {new.sql} add column {quote_name(name)} {kind}")
        shared = [name for name, kind in old.columns.items() if new.columns.get(name) == kind]
        keys = ROW_KEYS.get(new.name, shared)
        if not added or not keys or not {*keys} <= {*shared}:
            return False
        columns = quote_names([*keys, *added])
        values = ", ".join(f"{name} = o.{name}" for name in map(quote_name, added))
        same_row = " and ".join(f"n.{name} is not distinct from o.{name}" for name in map(quote_name, keys))
        has_value = " or ".join(f"{name} is not null" for name in map(quote_name, added))
        # Old rows that have the same key but different values are ambiguous, so `qualify` leaves them out.
        self._store.execute(
            f"update {new.sql} n set {values} from (from (select distinct {columns} from {old.sql}) "
            f"qualify count(*) over (partition by {quote_names(keys)}) = 1) o where {same_row}"
        )
        left = f"select {columns} from {old.sql} where {has_value} except select {columns} from {new.sql}"
        return self._store.connection.execute(f"from ({left}) limit 1").fetchone() is None

    def _restore_definitions(self, new: Relation, added: Mapping[str, str]) -> None:
        columns = {*added, *(new.columns.keys() & self._own.columns.keys())}
        for name, default in self._defaults:
            if name in added:
                self._store.execute(f"alter table {new.sql} alter {quote_name(name)} set default {default}")
        for name, comment in self._comments:
            if name is None:
                self._store.execute(f"comment on table {new.sql} is {quote_text(comment)}")
            elif name in columns:
                self._store.execute(f"comment on column {new.sql}.{quote_name(name)} is {quote_text(comment)}")
        for name, is_unique, expressions in self._indexes:
            kind = "unique index" if is_unique else "index"
            self._store.execute(f"create {kind} if not exists {quote_name(name)} on {new.sql} {expressions}")
