"""Expressions that are compiled on first use."""

import importlib
import re

import pytest

from pcmklog.lazy_regex import LazyPattern, compile_lazily
from tests.support.paths import ROOT


def test_it_is_compiled_on_first_use_with_its_flags():
    broken, word = compile_lazily("("), compile_lazily(rb"(?P<word>lost)", re.IGNORECASE)
    assert word.search(b"node LOST")["word"] == b"LOST"
    assert (word.pattern, word.groupindex) == (rb"(?P<word>lost)", {"word": 1})
    with pytest.raises(re.error):
        broken.match("")


def find_patterns(value):
    if isinstance(value, tuple):
        return [pattern for item in value for pattern in find_patterns(item)]
    return [value] if isinstance(value, LazyPattern) else []


def test_all_of_the_package_are_valid():
    paths = (path for path in (ROOT / "pcmklog").rglob("*.py") if "compile_lazily" in path.read_text("utf-8"))
    modules = (importlib.import_module(".".join(path.relative_to(ROOT).with_suffix("").parts)) for path in paths)
    patterns = [pattern for module in modules for pattern in find_patterns((*vars(module).values(),))]
    assert len(patterns) > 100
    assert all(one.compiled.pattern == one.pattern for one in patterns)
