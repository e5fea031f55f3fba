"""Which part of the log a question needs: the times that its conditions allow.

The log of a large bundle has millions of lines, and most questions are about a few seconds of it.
"""

import json
from collections.abc import Iterator
from math import inf

import duckdb

from pcmklog.query.sql.syntax import Node, list_nodes

LATER = frozenset({"COMPARE_GREATERTHAN", "COMPARE_GREATERTHANOREQUALTO"})
EARLIER = frozenset({"COMPARE_LESSTHAN", "COMPARE_LESSTHANOREQUALTO"})
ALL = (-inf, inf)


def infer_time_bounds(opened: duckdb.DuckDBPyConnection, tree: Node, table: str = "log") -> tuple[float, float]:
    """Return the time range, in seconds since 1970, to which a query's conditions restrict the rows of `table`."""
    try:
        if sum(node.get("table_name") == table for node in list_nodes(tree)) == 1:
            for node in list_nodes(tree):
                if node.get("type") == "SELECT_NODE" and node["where_clause"] and (found := _sides(node, table)):
                    return _evaluated(opened, tree, node, *found)
    except duckdb.Error, KeyError, TypeError:  # a condition that only the whole question can judge
        return ALL
    return ALL


def _sides(select: Node, table: str) -> tuple[str, Node | None] | None:
    """The name of the table in a question that reads it directly, and what else that reads."""
    source = select["from_table"]
    sides = [source["left"], source["right"]] if source["type"] == "JOIN" else [source]
    for index, side in enumerate(sides):
        if side["type"] == "BASE_TABLE" and side["table_name"] == table:
            return side["alias"] or table, sides[1 - index] if len(sides) == 2 else None
    return None


def _evaluated(
    opened: duckdb.DuckDBPyConnection, tree: Node, select: Node, alias: str, other: Node | None
) -> tuple[float, float]:
    limits = [*_limits(select["where_clause"], {("time",), (alias, "time")})]
    if not limits:
        return ALL
    asked = json.loads(opened.execute("select json_serialize_sql('select 1')").fetchall()[0][0])
    node = asked["statements"][0]["node"]
    node |= {"select_list": [expression for _, expression in limits], "from_table": other or node["from_table"]}
    node["cte_map"] = tree["statements"][0]["node"]["cte_map"]
    ((text,),) = opened.execute("select json_deserialize_sql(?::json)", [json.dumps(asked)]).fetchall()
    names = [f"c{number}" for number in range(len(limits))]
    values = ", ".join(
        f"epoch({'min' if is_first else 'max'}({name}::timestamptz))"
        for name, (is_first, _) in zip(names, limits, strict=True)
    )
    (found,) = opened.execute(f"select {values} from ({text}) as limits({', '.join(names)})").fetchall()
    known = [(is_first, at) for (is_first, _), at in zip(limits, found, strict=True) if at is not None]
    return max((at for first, at in known if first), default=-inf), min((at for f, at in known if not f), default=inf)


def _limits(where: Node, times: set[tuple[str, ...]]) -> Iterator[tuple[bool, Node]]:
    """What the time is compared with in conditions that all have to be true, and whether that is the first time."""
    if where["type"] == "CONJUNCTION_AND":
        for child in where["children"]:
            yield from _limits(child, times)
    elif where["type"] == "COMPARE_BETWEEN" and _is_time(where["input"], times):
        yield from ((True, where["lower"]), (False, where["upper"]))
    elif where["type"] in LATER | EARLIER:
        if _is_time(where["left"], times):
            yield where["type"] in LATER, where["right"]
        elif _is_time(where["right"], times):
            yield where["type"] in EARLIER, where["left"]


def _is_time(node: Node, times: set[tuple[str, ...]]) -> bool:
    return node["class"] == "COLUMN_REF" and tuple(name.lower() for name in node["column_names"]) in times
