"""Expressions that are compiled on first use."""

import importlib
import re
from contextlib import suppress
from itertools import product
from random import Random

import pytest

from pcmklog.common.lazy_regex import LazyPattern, compile_lazily, may_match
from tests.support.paths import ROOT


def test_it_is_compiled_on_first_use_with_its_flags():
    broken, word = compile_lazily("("), compile_lazily(rb"(?P<word>lost)", re.IGNORECASE)
    assert word.search(b"node LOST")["word"] == b"LOST"
    assert (word.pattern, word.groupindex) == (rb"(?P<word>lost)", {"word": 1})
    with pytest.raises(re.error):
        broken.match("")


PIECES = [
    *"abAk |?*+.^$()[]{}\\\n\u212a\u0130",
    "ab",
    "(?:",
    "(?!",
    "(?=",
    "(?x)",
    "(a|k)",
    "(?:b|)",
    "(?P<i>",
    "(?x:",
    "(?#",
    "[^",
    "{0}",
    "{,2}",
    r"\x61",
    r"\141",
]


@pytest.mark.filterwarnings("ignore::FutureWarning")
def test_no_text_that_matches_is_ruled_out_by_its_words():
    random, ruled_out = Random(1), 0
    texts = ["".join(letters) for length in range(3) for letters in product("aBki |]\u212a", repeat=length)]
    for _ in range(3000):
        expression = "".join(random.choices(PIECES, k=random.randint(1, 6)))
        with suppress(re.error):
            pattern = re.compile(expression, re.IGNORECASE)
            impossible = [text for text in texts if not may_match(expression, text)]
            assert not any(map(pattern.search, impossible)), expression
            ruled_out += bool(impossible)
    assert ruled_out > 200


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


def test_no_module_compiles_an_expression_when_it_is_imported():
    paths = (path for path in (ROOT / "pcmklog").rglob("*.py") if path.name != "lazy_regex.py")
    eager = [path.name for path in paths if re.search(r"(?m)^\w+(: .*)? = re\.compile\(", path.read_text("utf-8"))]
    assert eager == []
