"""The examples in the docstrings of the package hold."""

import doctest
from importlib import import_module

import pytest

from tests.support.paths import ROOT

FILES = (path for path in (ROOT / "pcmklog").rglob("*.py") if "    >>> " in path.read_text("utf-8"))
MODULES = sorted(".".join(path.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__") for path in FILES)


@pytest.mark.parametrize("name", MODULES)
def test_examples_hold(name):
    result = doctest.testmod(import_module(name))
    assert result.attempted
    assert not result.failed
