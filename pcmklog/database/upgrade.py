"""Carry what a user added to our tables over an upgrade: columns, indexes, comments and keys of `meta`.

An upgrade works on a copy of the old file, so the user's own tables, views and macros need no care.  Our tables are
replaced in that copy, which would drop what was attached to them.
"""

from collections.abc import Mapping
from itertools import count
from typing import Any

from pcmklog.database.layout import Relation, list_relations, quote_name, quote_names, quote_text
from pcmklog.database.store import Store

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


def read_definitions(store: Store, database: str) -> Definitions:
    """Return the comments, the defaults and the indexes of all tables: DuckDB lists them all for each question."""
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
