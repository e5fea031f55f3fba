"""The automaton of many literals finds the same whether it is compiled or comes from the cache."""

import pytest

from pcmklog.common import packaged
from pcmklog.ingest.scanner import matcher

LITERALS = [b"Quizzing the resource", b"Starting the resource", b"Stop"]
TEXT = b"Quizzing the resource FAILED\nQuizzing the node\nStop Starting the resource\nQuizzing"
HITS = [(0, 21), (1, 73), (2, 51), (3, 28)]


@pytest.fixture(autouse=True)
def cache(tmp_path, monkeypatch):
    monkeypatch.setattr("sys.dont_write_bytecode", False)
    monkeypatch.setattr(matcher, "MIN_TUNING_BYTES", 1)
    monkeypatch.setattr(matcher, "CACHE", tmp_path / "automaton")


def find(literals):
    made = matcher.Matcher(literals, [b"failed"], samples=["Moving the resource"])
    return sorted(zip(*made.find_hits(TEXT), strict=True))


def test_it_is_compiled_once_for_the_same_literals():
    assert find(LITERALS) == find(LITERALS) == HITS
    assert find(LITERALS[::-1]) == find(LITERALS[::-1]) == [(0, 51), (1, 73), (2, 21), (3, 28)]
    assert packaged.filled_caches.count(matcher.CACHE) == 2


def test_one_that_hyperscan_refuses_is_compiled_anew(monkeypatch):
    monkeypatch.setattr(matcher, "read_cached", lambda *_: ([bytes(200)], []))
    assert find(LITERALS) == HITS
