"""The sentences in the `[[lesson]]` entries of the rules use only values that their findings can have.

A sentence with an unknown placeholder is silently replaced by the title of the finding, so no report shows the mistake.
"""

import ast
import re
import tomllib
from functools import cache
from typing import get_args

import pytest

from pcmklog.report.narrative.findings import LessonText
from pcmklog.rules.engine.tables import GENERAL_TEXTS
from tests.support.paths import ROOT, list_rule_files

STANDARD = {"node", "nodes", "resource", "daemon", "operation"}
BRACKETED = re.compile(r"<([^<>]*)>")
"""Wider than a placeholder, so that a misspelled one such as `<Node>` is found too."""
TABLES = {path: tomllib.loads(path.read_text("utf-8")) for path in list_rule_files("*.toml")}
SENTENCES = {
    path: [lesson[key] for lesson in table["lesson"] for key in get_args(LessonText) if key in lesson]
    for path, table in TABLES.items()
    if "lesson" in table
}
for_each_table = pytest.mark.parametrize("path", SENTENCES, ids=lambda path: path.stem)


def list_written_keys(tree):
    """Return the keys of all dictionaries in a module, because `extra` is often built before it is passed."""
    keys = []
    for node in ast.walk(tree):
        if isinstance(node, ast.Dict):
            keys += node.keys
        elif isinstance(node, ast.Subscript) and isinstance(node.ctx, ast.Store):
            keys.append(node.slice)
    return {key.value for key in keys if isinstance(key, ast.Constant)}


@cache
def parse_module(path):
    return ast.parse(path.read_text("utf-8"))


def list_sources(path):
    """Return the module of a rule and the `_*.py` modules of rules that it imports, directly or not."""
    sources = [path] if path.exists() else []
    for source in sources:
        imports = (node.module or "" for node in ast.walk(parse_module(source)) if isinstance(node, ast.ImportFrom))
        for module in imports:
            shared = ROOT / f"{module.replace('.', '/')}.py"
            if module.startswith("pcmklog.rules.") and shared.name.startswith("_") and shared not in sources:
                sources.append(shared)
    return sources


def list_extra_keys(path):
    """Return the keys that the rule with this table can put into `extra`."""
    of_table = {name for entry in TABLES[path].get("line", ()) for name in entry.get("extra", ())}
    return of_table.union(*(list_written_keys(parse_module(one)) for one in list_sources(path.with_suffix(".py"))))


@for_each_table
def test_every_placeholder_is_standard_or_an_extra_key_of_its_rule(path):
    used = {name for sentence in SENTENCES[path] for name in BRACKETED.findall(sentence)}
    assert sorted(used - STANDARD - list_extra_keys(path)) == []


@for_each_table
def test_backticks_are_balanced_in_each_line(path):
    assert [line for sentence in SENTENCES[path] for line in sentence.splitlines() if line.count("`") % 2] == []


def test_a_rule_has_the_keys_of_its_shared_modules_but_not_those_of_other_rules():
    (path,) = (path for path in SENTENCES if TABLES[path]["code"] == "RSC802")
    assert any("<outcome>" in sentence for sentence in SENTENCES[path])
    assert "outcome" in list_extra_keys(path)
    assert "obstacle" not in list_extra_keys(path)


def test_each_general_statement_about_ordering_forks_and_versions_has_a_source_and_its_versions():
    paths = [path for path in SENTENCES if path.parent.name in ("ordering", "forks", "versions")]
    general = [(path.name, one) for path in paths for one in TABLES[path]["lesson"] if one.keys() & {*GENERAL_TEXTS}]
    assert general
    assert [(name, one) for name, one in general if not (one.get("source") and "needs" in one)] == []
