"""The views of `pcmklog sql` beside the tables of a store, so that one query can use both.  Nothing is masked."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from math import inf

from pcmklog.common.windows import REPORT_RESOLUTION_S
from pcmklog.database import views
from pcmklog.query.search.found_lines import get_log_index, sort_lines
from pcmklog.query.search.log_search import Scope, search_logs
from pcmklog.query.search.sieve import Sieve
from pcmklog.query.sql.answers import insert_shapes
from pcmklog.query.sql.bounds import ALL, Node, infer_time_bounds, list_nodes, parse_select
from pcmklog.store import Store

INSERT_LINES = f"insert into {views.SCHEMA}.log select to_timestamp(ts), node, file, line, text from batch"  # noqa: S608 - our own name
TABLES_FIRST, VIEWS_FIRST = f"set search_path = 'main,{views.SCHEMA}'", f"set search_path = '{views.SCHEMA},main'"


class StoreViews:
    """Adds the views to a store, in a schema of their own; a table of the same name takes precedence."""

    def __init__(self, store: Store) -> None:
        self._store = store
        self._log_range = inf, -inf
        self._has_shapes = False
        connection = store.connection
        connection.execute(f"create schema if not exists {views.SCHEMA}")
        for name in views.load_view_scripts():
            kind = "table" if name in views.OF_TEXT else "view"
            connection.execute(f"create {kind} if not exists {views.SCHEMA}.{name} as {views.get_view_query(name)}")
        connection.execute(TABLES_FIRST)
        connection.execute("set timezone = 'UTC'")

    @contextmanager
    def prefer_views(self, query: str) -> Iterator[None]:
        """Prepare a user's query, in which a name means the view.  The queries of the package need the tables."""
        self._prepare_query(query)
        self._store.connection.execute(VIEWS_FIRST)
        try:
            yield
        finally:
            self._store.connection.execute(TABLES_FIRST)

    def _prepare_query(self, query: str) -> None:
        """Unpack the log lines that a query needs."""
        connection = self._store.connection
        tree = parse_select(connection, query)
        names = _list_table_names(query, tree)
        if views.LOG_SHAPES in names and not self._has_shapes:
            connection.execute(f"truncate {views.SCHEMA}.{views.LOG_SHAPES}")  # a cell may have been interrupted
            insert_shapes(self._store, connection, views.SCHEMA, list)
            self._has_shapes = True
        if views.LOG in names:
            first, last = infer_time_bounds(connection, tree) if tree else ALL
            if first < self._log_range[0] or last > self._log_range[1]:
                self._fill_log(first, last)

    def _fill_log(self, first: float, last: float) -> None:
        connection = self._store.connection
        self._log_range = inf, -inf
        connection.execute(f"truncate {views.SCHEMA}.{views.LOG}")
        store, index = self._store, get_log_index(self._store)
        for lines in sort_lines(
            store, search_logs(store, Scope(first - REPORT_RESOLUTION_S, last + REPORT_RESOLUTION_S), Sieve(store))
        ):
            nodes, files = index.name_nodes(lines.node), index.paths[lines.file]
            columns = {"ts": lines.ts, "node": nodes, "file": files, "line": lines.line, "text": lines.text}
            connection.register("batch", columns)
            connection.execute(INSERT_LINES)
            connection.unregister("batch")
        self._log_range = first, last


def _list_table_names(query: str, tree: Node | None) -> set[str]:
    """Return the tables that a query may read: all its words, unless its syntax tree shows which."""
    if tree is None or any(node.get("type") == "TABLE_FUNCTION" for node in list_nodes(tree)):
        return {*re.findall(r"\w+", query.lower())}
    return {node["table_name"].lower() for node in list_nodes(tree) if node.get("type") == "BASE_TABLE"}
