"""The modules of `report/document/` only arrange parts, so a printed sentence is never found there."""

import ast
import re

import pytest

from tests.support.paths import ROOT

MODULES = sorted((ROOT / "pcmklog/report/document").glob("*.py"))
KEY = re.compile(r"[a-z_]*")


@pytest.mark.parametrize("path", MODULES, ids=lambda path: path.name)
def test_an_arrangement_has_no_words_of_its_own(path):
    nodes = [*ast.walk(ast.parse(path.read_text("utf-8")))]
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    values = [node.value for node in nodes if isinstance(node, ast.Constant) and node not in docstrings]
    assert [value for value in values if isinstance(value, str) and not KEY.fullmatch(value)] == []
