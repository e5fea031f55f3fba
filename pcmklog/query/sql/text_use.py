"""Tell whether a query can see the text of the log's lines, which costs far more than their times and places.

A wrong answer shows no secret: the rows for a query that cannot see the text have none, not one that is unmasked.
"""

from collections.abc import Iterator

from pcmklog.database import views
from pcmklog.query.sql.syntax import Node, list_nodes

TEXT = "text"
PLAIN_SOURCES = frozenset({"BASE_TABLE", "JOIN", "SUBQUERY", "EMPTY", "EXPRESSION_LIST"})
"""Others take columns without naming them, as PIVOT and SUMMARIZE do, or a table by a string, as `query_table` does."""


def may_see_text(tree: Node) -> bool:
    """Return False only if the answer to the query with this syntax tree does not depend on `log.text`.

    It must have no views or macros of the user, into which the tree gives no look.
    """
    nodes = [*list_nodes(tree)]
    sources = [node[key] for node in nodes if "class" not in node for key in _list_source_keys(node)]
    if any(source["type"] not in PLAIN_SOURCES for source in sources):
        return True
    tables = [source for source in sources if source["type"] == "BASE_TABLE"]
    logs = [table for table in tables if table["table_name"].lower() == views.LOG]
    if not logs:
        return False
    holders = [*logs, *(source for source in sources if source["type"] == "JOIN")]
    if any(source.get("column_name_alias") for source in holders):
        return True
    rows = {views.LOG, *(source["alias"].lower() for source in holders if source.get("alias"))}
    orders = [node["expression"] for node in nodes if "null_order" in node and _is_order_by_all(node["expression"])]
    return any(_may_name_text(node, rows) for node in nodes if not any(node is order for order in orders))


def _list_source_keys(node: Node) -> Iterator[str]:
    """Yield the keys under which a part of a query has what it reads."""
    if node.get("from_table"):
        yield "from_table"
    if node.get("type") == "JOIN":
        yield from ("left", "right")


def _is_order_by_all(expression: Node) -> bool:
    """Return whether it is the ALL of ORDER BY, which stands for the selected columns only."""
    return expression["class"] == "STAR" and expression["columns"] and not expression.get("expr")


def _may_name_text(node: Node, rows: set[str]) -> bool:
    """Return whether a part of a query takes the text by name, among all columns, or in one of the `rows`."""
    if node.get("class") == "COLUMN_REF":
        names = [name.lower() for name in node["column_names"]]
        return TEXT in names or names[-1] in rows
    if node.get("class") in ("FUNCTION", "WINDOW"):  # in `text.upper()`, the column stands where a schema would
        path = (node.get("catalog", ""), node.get("schema", ""), *node.get("qualified_name", {}).get("path", ())[:-1])
        return any(name.lower() in {TEXT, *rows} for name in path)
    if node.get("type") == "JOIN":
        return node["ref_type"] == "NATURAL" or TEXT in (name.lower() for name in node.get("using_columns", ()))
    return node.get("class") in ("STAR", "POSITIONAL_REFERENCE")
