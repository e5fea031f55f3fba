"""Find out from a query's syntax tree how much of the table `log` has to be loaded for it.

The log of a large bundle has millions of lines, and most queries need only a few.  For the query
`select time, text from log where time > '2026-03-01 10:00' and text like '%fence%'`:

- `infer_time_bounds` returns the range that begins at 10:00.
- `infer_text_patterns` returns the pattern `.*fence.*`.
- `may_see_text` returns True, because the query uses the column `text`.

If a function does not understand a query, it returns the answer that loads everything.
"""

import json
import re
from collections.abc import Iterator
from math import inf
from typing import Any, NamedTuple

import duckdb

from pcmklog.database import views

LATER = frozenset({"COMPARE_GREATERTHAN", "COMPARE_GREATERTHANOREQUALTO"})
EARLIER = frozenset({"COMPARE_LESSTHAN", "COMPARE_LESSTHANOREQUALTO"})
ALL = (-inf, inf)

Node = dict[str, Any]

LIKE = frozenset({"~~", "~~*"})
CONTAINS = frozenset({"contains", "starts_with", "prefix", "^@", "ends_with", "suffix"})
REGEX = frozenset({"regexp_matches", "regexp_full_match"})
CHANGES_CASE = frozenset({"lower", "upper", "lcase", "ucase"})
WILDCARDS = {"%": ".*", "_": "."}
Names = set[tuple[str, ...]]
"""The ways in which a query can name the column `log.text`."""

TEXT = "text"
PLAIN_SOURCES = frozenset({"BASE_TABLE", "JOIN", "SUBQUERY", "EMPTY", "EXPRESSION_LIST"})
"""The kinds of FROM clause that `may_see_text` understands.

Other kinds can hide a use of the text.  PIVOT and SUMMARIZE read columns without naming them, and `query_table('log')`
names its table in a string.
"""


class TimeLimit(NamedTuple):
    """An expression with which a query compares the column `time`."""

    expression: Node
    is_lower: bool


def infer_time_bounds(opened: duckdb.DuckDBPyConnection, tree: Node) -> tuple[float, float]:
    """Return the time range, in seconds since 1970, to which a query's conditions restrict the rows of `log`."""
    nodes = [*list_nodes(tree)]
    if not _can_omit_rows(nodes):
        return ALL
    try:
        for node in nodes:
            if node.get("type") == "SELECT_NODE" and node["where_clause"] and (found := _find_log_and_partner(node)):
                return _evaluate_limits(opened, tree, node, *found)
    except duckdb.Error, KeyError, TypeError:  # a limit cannot be evaluated apart from the rest of the query
        return ALL
    return ALL


def _can_omit_rows(nodes: list[Node]) -> bool:
    """Return whether the rows of `log` that fail one WHERE clause can be left out for the whole query.

    A second use of the table would need those rows, a table function can hide such a use, and a sample is drawn from
    all rows.
    """
    reads_once = sum(str(node.get("table_name")).lower() == views.LOG for node in nodes) == 1
    return reads_once and not any(node.get("type") == "TABLE_FUNCTION" or node.get("sample") for node in nodes)


def _find_log_and_partner(select: Node) -> tuple[str, Node | None] | None:
    """Return the alias of `log` if a SELECT reads it directly, and the other side of its join, if any."""
    source = select["from_table"]
    if source["type"] != "JOIN":
        return (alias, None) if (alias := _find_log(source)) else None
    # In an ASOF or POSITIONAL join, an omitted row changes which other rows are paired.  After a SEMI or ANTI join,
    # `time` is a column of the left side.  The rows that an outer join adds have no time, so they fail every limit.
    if source["ref_type"] not in ("REGULAR", "CROSS") or source["join_type"] not in ("INNER", "LEFT", "RIGHT"):
        return None
    for side, partner in ((source["left"], source["right"]), (source["right"], source["left"])):
        if side["type"] == "BASE_TABLE" and (alias := _find_log(side)):
            return alias, partner
    return None


def _evaluate_limits(
    opened: duckdb.DuckDBPyConnection, tree: Node, select: Node, alias: str, joined: Node | None
) -> tuple[float, float]:
    """Return the range that the time limits of a SELECT allow.

    A limit can be any expression, and can use the `joined` table or a WITH clause.  So DuckDB evaluates the limits in a
    query of their own.  If a limit has a different value in each joined row, the widest value counts.
    """
    limits = [*_list_limits(select["where_clause"], {("time",), (alias, "time")})]
    if not limits:
        return ALL
    query = json.loads(opened.execute("select json_serialize_sql('select 1')").fetchall()[0][0])
    node = query["statements"][0]["node"]
    node |= {"select_list": [limit.expression for limit in limits], "from_table": joined or node["from_table"]}
    node["cte_map"] = tree["statements"][0]["node"]["cte_map"]
    ((text,),) = opened.execute("select json_deserialize_sql(?::json)", [json.dumps(query)]).fetchall()
    names = [f"c{number}" for number in range(len(limits))]
    values = ", ".join(
        f"epoch({'min' if limit.is_lower else 'max'}({name}::timestamptz))"
        for name, limit in zip(names, limits, strict=True)
    )
    (found,) = opened.execute(f"select {values} from ({text}) as limits({', '.join(names)})").fetchall()
    known = [(limit, at) for limit, at in zip(limits, found, strict=True) if at is not None]
    since = max((at for limit, at in known if limit.is_lower), default=-inf)
    until = min((at for limit, at in known if not limit.is_lower), default=inf)
    return since, until


def _list_limits(where: Node, times: set[tuple[str, ...]]) -> Iterator[TimeLimit]:
    """Yield the limits that every row must satisfy.  `times` are the ways in which the query can name the column."""
    if where["type"] == "CONJUNCTION_AND":
        for child in where["children"]:
            yield from _list_limits(child, times)
    elif where["type"] == "COMPARE_BETWEEN" and _is_time(where["input"], times):
        yield TimeLimit(where["lower"], is_lower=True)
        yield TimeLimit(where["upper"], is_lower=False)
    elif where["type"] in LATER | EARLIER:
        if _is_time(where["left"], times):
            yield TimeLimit(where["right"], is_lower=where["type"] in LATER)
        elif _is_time(where["right"], times):
            yield TimeLimit(where["left"], is_lower=where["type"] in EARLIER)


def _is_time(node: Node, times: set[tuple[str, ...]]) -> bool:
    return node["class"] == "COLUMN_REF" and tuple(name.lower() for name in node["column_names"]) in times


def parse_select(opened: duckdb.DuckDBPyConnection, query: str) -> Node | None:
    """Return the syntax tree of a SELECT statement; None for any other statement or for invalid SQL."""
    try:
        tree: Node = json.loads(opened.execute("select json_serialize_sql(?::varchar)", [query]).fetchall()[0][0])
    except duckdb.Error:
        return None
    return tree if tree.get("statements") else None


def list_nodes(tree: Any) -> Iterator[Node]:
    """Yield every object of a tree."""
    if isinstance(tree, dict):
        yield tree
        for value in tree.values():
            yield from list_nodes(value)
    elif isinstance(tree, list):
        for item in tree:
            yield from list_nodes(item)


def infer_text_patterns(tree: Node) -> list[str]:
    """Return RE2 patterns that the text of each row of `log` matches, in any case, if the row affects the answer.

    The syntax tree does not show what a view or macro reads, so do not call this after the user has created one.
    """
    nodes = [*list_nodes(tree)]
    if not _can_omit_rows(nodes):
        return []
    for node in nodes:
        if node.get("type") == "SELECT_NODE" and node["where_clause"] and (alias := _find_log(node["from_table"])):
            return [*filter(None, _list_patterns(node["where_clause"], {("text",), (alias, "text")}))]
    return []


def _find_log(source: Node) -> str | None:
    """Return the name of the log if a query reads it directly or in a join that pairs each row on its own."""
    if source.get("column_name_alias"):
        return None
    if source["type"] == "BASE_TABLE" and source["table_name"].lower() == views.LOG:
        return str(source["alias"] or views.LOG).lower()
    if source["type"] == "JOIN" and source["join_type"] == "INNER" and source["ref_type"] in ("REGULAR", "CROSS"):
        return _find_log(source["left"]) or _find_log(source["right"])
    return None


def _list_patterns(condition: Node, names: Names) -> Iterator[str]:
    if condition["type"] == "CONJUNCTION_AND":
        for child in condition["children"]:
            yield from _list_patterns(child, names)
    elif condition["type"] == "CONJUNCTION_OR":
        branches = [max(_list_patterns(child, names), key=len, default="") for child in condition["children"]]
        yield "|".join(f"(?:{branch})" for branch in branches) if all(branches) else ""
    elif condition["type"] == "COMPARE_EQUAL" and _is_text(condition["left"], names):
        yield re.escape(_read_string(condition["right"]) or "")
    elif condition["class"] == "FUNCTION":
        yield _convert_call(condition, names)


def _convert_call(call: Node, names: Names) -> str:
    """Return the pattern that a function requires.  The empty pattern requires nothing."""
    function, arguments = call["function_name"].lower(), _list_arguments(call)
    if not arguments or not _is_text(arguments[0], names):
        return ""
    match [*map(_read_string, arguments[1:])]:
        case [str(value)] if function in LIKE and "\\" not in value:
            return "".join(WILDCARDS.get(character) or re.escape(character) for character in value)
        case [str(value)] if function in CONTAINS:
            return re.escape(value)
        case [str(value)] | [str(value), "i" | "c"] if function in REGEX:
            return value
    return ""


def _is_text(expression: Node, names: Names) -> bool:
    if expression["class"] == "FUNCTION" and expression["function_name"].lower() in CHANGES_CASE:
        arguments = _list_arguments(expression)
        return len(arguments) == 1 and _is_text(arguments[0], names)
    return expression["class"] == "COLUMN_REF" and tuple(map(str.lower, expression["column_names"])) in names


def _list_arguments(call: Node) -> list[Node]:
    """Return the arguments of a plain call, in the trees of DuckDB 1 and 2.  `x.contains(y)` is not a plain call."""
    arguments = call.get("arguments", ())
    if call.get("schema") or any(argument.get("name") for argument in arguments):
        return []
    return [*call.get("children", ()), *(argument["expression"] for argument in arguments)]


def _read_string(expression: Node) -> str | None:
    if expression["class"] != "CONSTANT":
        return None
    if literal := expression.get("literal"):  # DuckDB 2
        return str(literal.get("text", "")) if literal["kind"] == "STRING" else None
    value = expression["value"]
    return str(value["value"]) if value["type"]["id"] == "VARCHAR" and not value["is_null"] else None


# ----------------------------------------------------------------------
# Tell whether a query can see the text of the log's lines, which costs far more than their times and places.
#
# A wrong answer cannot reveal a secret, because the rows for a query that needs no text are loaded without any text.


def may_see_text(tree: Node) -> bool:
    """Return False only if the answer to the query with this syntax tree does not depend on `log.text`.

    The syntax tree does not show what a view or macro reads, so do not call this after the user has created one.
    """
    nodes = [*list_nodes(tree)]
    sources = [source for node in nodes if not _is_expression(node) for source in _list_sources(node)]
    if any(source["type"] not in PLAIN_SOURCES for source in sources):
        return True
    tables = [source for source in sources if source["type"] == "BASE_TABLE"]
    logs = [table for table in tables if table["table_name"].lower() == views.LOG]
    if not logs:
        return False
    # A join can contain the log and have an alias, as in `(log cross join events) j`.
    logs_and_joins = [*logs, *(source for source in sources if source["type"] == "JOIN")]
    renames_columns = any(source.get("column_name_alias") for source in logs_and_joins)  # `from log t(a, b, c, d, e)`
    if renames_columns:
        return True
    table_names = {views.LOG, *(source["alias"].lower() for source in logs_and_joins if source.get("alias"))}
    harmless_stars = {id(node["expression"]) for node in nodes if _is_order_by_all(node)}
    return any(_may_name_text(node, table_names) for node in nodes if id(node) not in harmless_stars)


def _is_expression(node: Node) -> bool:
    return "class" in node


def _list_sources(node: Node) -> Iterator[Node]:
    """Yield the FROM clause of a SELECT, or both sides of a join."""
    if node.get("from_table"):
        yield node["from_table"]
    if node.get("type") == "JOIN":
        yield from (node["left"], node["right"])


def _is_order_by_all(node: Node) -> bool:
    """Return whether a node is `order by all`, which is parsed as a star but means only the selected columns."""
    if "null_order" not in node:  # only the items of ORDER BY have this key
        return False
    expression = node["expression"]
    return expression["class"] == "STAR" and expression["columns"] and not expression.get("expr")


def _may_name_text(node: Node, table_names: set[str]) -> bool:
    """Return whether a part of a query may use the text.  One of the `table_names` as a value is a whole row."""
    if node.get("class") == "COLUMN_REF":  # `l.text`, or the whole row in `to_json(l)`
        names = [name.lower() for name in node["column_names"]]
        return TEXT in names or names[-1] in table_names
    if node.get("class") in ("FUNCTION", "WINDOW"):  # in `text.upper()`, the column is parsed as a schema
        path = (node.get("catalog", ""), node.get("schema", ""), *node.get("qualified_name", {}).get("path", ())[:-1])
        return any(name.lower() in {TEXT, *table_names} for name in path)
    if node.get("type") == "JOIN":  # `natural join`, or `join ... using (text)`
        return node["ref_type"] == "NATURAL" or TEXT in (name.lower() for name in node.get("using_columns", ()))
    return node.get("class") in ("STAR", "POSITIONAL_REFERENCE")  # `*`, `columns(...)` or `#5`
