"""Results that tests share are computed once in a run, and never reach the next one."""

import os

import pytest

from pcmklog import pipeline
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once
from tests.support.shared import share_in, shared

BUNDLE = SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz"
SETTINGS = {"code": "original"}


def test_workers_share_a_result_within_one_run_only(tmp_path):
    calls = []

    def compute(name):
        calls.append(name)
        return [name]

    with share_in(tmp_path / "first run"):
        one_worker, another = shared(compute), shared(compute)
        one_worker("a").append("changed")
        assert (one_worker("a"), another("a"), another("b")) == (["a"], ["a"], ["b"])
    with share_in(tmp_path / "second run"):
        shared(compute)("a")
    assert calls == ["a", "b", "a"]


@shared
def read_setting(_key):
    return SETTINGS["code"]


@pytest.fixture
def expect_original_afterwards():
    yield
    assert (read_setting("known"), read_setting("new")) == ("original", "original")


@pytest.mark.usefixtures("expect_original_afterwards")
def test_a_test_that_has_patched_neither_gets_nor_leaves_a_result(monkeypatch):
    assert read_setting("known") == "original"
    monkeypatch.setitem(SETTINGS, "code", "patched")
    assert (read_setting("known"), read_setting("new")) == ("patched", "patched")


@pytest.mark.usefixtures("monkeypatch")
def test_the_cache_stays_off_for_a_test_that_may_patch(read_once):
    assert (read_once, os.environ.get("PCMKLOG_NO_CACHE")) == (None, "1")


@pytest.mark.slow
def test_each_caller_gets_its_own_store_from_one_reading(monkeypatch):
    spoiled = examine_once(BUNDLE)
    spoiled.findings.clear()
    spoiled.store.close()
    done = examine_once(BUNDLE)
    assert done.findings
    assert done.store.rows("from duckdb_databases() where path is not null")
    monkeypatch.setattr(pipeline, "find", lambda *_: [])
    assert examine_once(BUNDLE).findings == []
