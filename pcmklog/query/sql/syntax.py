"""The syntax tree of a query, as DuckDB gives it."""

import json
from collections.abc import Iterator
from typing import Any

import duckdb

Node = dict[str, Any]


def parse_select(opened: duckdb.DuckDBPyConnection, query: str) -> Node | None:
    """Return the syntax tree of a SELECT statement; None for any other statement, and for what is none."""
    try:
        tree: Node = json.loads(opened.execute("select json_serialize_sql(?::varchar)", [query]).fetchall()[0][0])
    except duckdb.Error:
        return None
    return tree if tree.get("statements") else None


def list_nodes(tree: Any) -> Iterator[Node]:
    """Yield every object of a tree."""
    if isinstance(tree, dict):
        yield tree
    for each in tree.values() if isinstance(tree, dict) else tree if isinstance(tree, list) else ():
        yield from list_nodes(each)
