"""The message catalogue, loaded once, and the event kinds that code refers to."""

import ast
import re

from pcmklog.analyze import load_messages
from pcmklog.ingest.catalog import Catalog

CATALOG = load_messages()
# With those that no template gives: the code derives them.
KINDS = Catalog.load().kinds | {"log.unexplained", "agent.complained", "corosync.config_checked"}
SQL_KIND = re.compile(r"\bkind\s*(?:=|<>|!=|(?:not\s+)?(?:i?like|in))\s*(\([^()]*\)|'[^']*')")
LITERAL = re.compile(r"'([^']*)'")


def kinds_named_in(path):
    """The kinds in conditions of SQL, in calls of `events`, and in comparisons with `.kind`."""
    tree = ast.parse(path.read_text("utf-8"))
    constants = {
        target.id: node.value
        for node in tree.body
        if isinstance(node, ast.Assign)
        for target in node.targets
        if isinstance(target, ast.Name)
    }
    for node in ast.walk(tree):
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            for condition in SQL_KIND.findall(node.value):
                yield from (kind.replace("%", "*") for kind in LITERAL.findall(condition) if "." in kind)
        elif isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr == "events":
            for argument in node.args:
                yield from texts(argument, constants)
        elif isinstance(node, ast.Compare) and isinstance(node.left, ast.Attribute) and node.left.attr == "kind":
            if ast.unparse(node.left.value) in (
                "entry",
                "reason",
                "record",
                "resource",
            ):  # their kinds are not those of an event
                continue
            for compared in node.comparators:
                yield from texts(compared, constants)


def texts(node, constants):
    """The strings of an expression, names of the module looked up."""
    if isinstance(node, ast.Constant) and isinstance(node.value, str):
        yield node.value
    elif isinstance(node, ast.Starred):
        yield from texts(node.value, constants)
    elif isinstance(node, (ast.Tuple, ast.List, ast.Set)):
        for item in node.elts:
            yield from texts(item, constants)
    elif isinstance(node, ast.Name) and node.id in constants:
        yield from texts(constants[node.id], {})
