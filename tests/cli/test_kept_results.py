"""The cache keeps reports, and gives each only to a command that would have computed the same."""

import os
import re
import shlex
import shutil

import pytest

from pcmklog import analyze, pipeline
from pcmklog.database import views
from pcmklog.database.internal_errors import contain_errors
from pcmklog.database.wrapped_lines import MAX_PASTE_LINES
from pcmklog.incidents.kept_results import load_or_compute
from pcmklog.model import Given
from pcmklog.privacy.standins import StandIns
from pcmklog.query.cache.session import CacheSession
from pcmklog.query.quick_open import ReportVariant
from pcmklog.timeline import Wanted
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow

BUNDLE = SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz"
BASELINE = '[[accepted]]\ncode = "MEM414"\nreason = "It is known."\n'
RULE = (
    "from pcmklog.model import Finding\nfrom pcmklog.rule import rule\n"
    "@rule('OWN001', 'own', 'error')\ndef own(store):\n    yield Finding(None, 'A title.', evidence=(1,))\n"
)


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    return tmp_path_factory.mktemp("home")


@pytest.fixture(autouse=True)
def entry(home, monkeypatch):
    """Turn on a cache that all these tests share, and in which an analysis with the default options is kept."""
    monkeypatch.delenv("PCMKLOG_NO_CACHE")
    monkeypatch.delenv("XDG_CACHE_HOME", raising=False)
    monkeypatch.setenv("HOME", str(home))
    if not (home / ".cache/pcmklog/analyses").exists():
        ask_cached(analyze.analyze, page=False)


def ask_cached(function, **options):
    defaults = {"given": Given()}  # as on the command line, where they are part of the entry's name
    with CacheSession() as cache:
        return function([BUNDLE], cache=cache, **defaults, **options)


def read_rows(session, question):
    return [row for result in session.ask(question) for batch in result.batches for row in batch]


def write_file(path, text):
    path.write_text(text)
    return path


OPTIONS = {
    "none": lambda _: {},
    "zone": lambda _: {"display_tz": "+08:00"},
    "select": lambda _: {"select": ["RSC"]},
    "ignore": lambda _: {"ignore": ["RSC8"]},
    "window": lambda _: {"window": Wanted(around="f1")},
    "incident": lambda _: {"incident": "i1"},
    "redaction": lambda _: {"redact": StandIns()},
    "no application lines": lambda _: {"application_lines": False},
    "no stories": lambda _: {"stories": False},
    "baseline": lambda path: {"baseline": write_file(path / "known.toml", BASELINE)},
    "notes": lambda path: {"notes": write_file(path / "notes.md", "## i1\nCause: The unit was masked.\n")},
    "rules": lambda path: {"rules": [write_file(path / "own.py", RULE).parent]},
}


@pytest.mark.parametrize("name", OPTIONS)
def test_a_kept_report_equals_a_new_one_whatever_was_kept_before(name, tmp_path):
    (own := tmp_path / "own").mkdir()
    expected = analyze.analyze([BUNDLE], page=False, **OPTIONS[name](own))
    assert name == "none" or expected != ask_cached(analyze.analyze, page=False)
    for _ in ("computed", "kept"):
        assert ask_cached(analyze.analyze, page=False, **OPTIONS[name](own)) == expected


def test_each_cluster_shell_has_its_own_report(tmp_path):
    """The other bundle shows which shell it uses."""
    logs = [shutil.copytree(SAMPLES / "rules/FEN605/bad", tmp_path / "logs")]
    (logs[0] / "node1/filler.txt").write_text("A short input is not cached.\n" * MAX_PASTE_LINES)
    expected = {shell: analyze.analyze(logs, page=False, cluster_shell=shell) for shell in ("pcs", "crmsh")}
    assert expected["pcs"] != expected["crmsh"]
    for shell in [*expected] * 2:
        with CacheSession() as cache:
            assert analyze.analyze(logs, page=False, cluster_shell=shell, cache=cache) == expected[shell]
        assert cache.has_kept


def test_the_reports_are_kept_and_refer_to_the_findings_of_the_later_run():
    done = ask_cached(pipeline.examine)
    names = done.store.results.list_names()
    assert ReportVariant().name in names
    assert any(name.startswith("reports ['i1']") for name in names)
    (report,) = pipeline.explain(done).reports
    assert report.incident is done.incidents[0]
    assert any(report.root is finding for finding in done.findings)
    assert report.read_line(report.root.evidence[0]).text


@pytest.mark.usefixtures("allow_internal_errors")
def test_an_incomplete_analysis_neither_keeps_nor_uses_results():
    store = ask_cached(pipeline.examine).store
    assert [load_or_compute(store, "one", lambda: 1), load_or_compute(store, "one", lambda: 2)] == [1, 1]
    with contain_errors(store, "a part"):
        raise ValueError
    assert [load_or_compute(store, "one", lambda: 3), load_or_compute(store, "two", lambda: 4)] == [3, 4]
    assert "two" not in store.results


def test_each_view_has_the_same_rows_when_it_is_the_first_that_is_asked_for():
    uncached = analyze.answers([BUNDLE])
    for name in views.load_view_scripts():
        question = f"from {name} order by all"
        assert read_rows(ask_cached(analyze.answers), question) == read_rows(uncached, question), name
    assert ask_cached(analyze.answers).about() == uncached.about()


@pytest.mark.parametrize("words", ["sequences s1 --redact", "sql 'from findings'"])
def test_after_an_analysis_these_load_no_rule_and_no_diagnosis(run, words):
    command, *rest = shlex.split(words)
    if command == "sequences":  # a text for people needs the results in the nodes' zone
        ask_cached(analyze.analyze, page=False, display_tz="auto")
    cached = run(command, BUNDLE, *rest, fresh=True, env=os.environ | {"PYTHONPROFILEIMPORTTIME": "1"})
    assert (cached.returncode, cached.stdout) == (0, run(command, BUNDLE, *rest, "--no-cache").stdout)
    assert "pcmklog.query.quick_open" in cached.stderr
    assert not re.search(r"pcmklog\.(pipeline|rules\.resources|incidents\.explain)", cached.stderr)
