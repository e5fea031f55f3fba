"""The automaton of many literals finds the same whether it is compiled or comes from the cache."""

import pytest

from pcmklog.common import packaged
from pcmklog.ingest.scanner import matcher

LITERALS = [b"Quizzing the resource", b"Starting the resource", b"Stop"]
TEXT = b"Quizzing the resource FAILED\nQuizzing the node\nStop Starting the resource\nQuizzing"


@pytest.fixture(autouse=True)
def cache(tmp_path, monkeypatch):
    monkeypatch.setattr("sys.dont_write_bytecode", False)
    monkeypatch.setattr(matcher, "MIN_TUNING_BYTES", 1)
    monkeypatch.setattr(matcher, "CACHE", tmp_path / "automaton")


def find(literals, engine="hyperscan"):
    made = matcher.build_matcher(literals, engine, [b"failed"], samples=["Moving the resource"])
    return sorted(zip(*made.find_hits(TEXT), strict=True))


def test_it_is_compiled_once_for_the_same_literals():
    for literals in (LITERALS, LITERALS[::-1]):
        assert find(literals) == find(literals) == find(literals, "ahocorasick")
    assert packaged.filled_caches.count(matcher.CACHE) == 2


def test_one_that_hyperscan_refuses_is_compiled_anew(monkeypatch):
    monkeypatch.setattr(matcher, "read_cached", lambda *_: (bytes(200), []))
    assert find(LITERALS) == find(LITERALS, "ahocorasick")
