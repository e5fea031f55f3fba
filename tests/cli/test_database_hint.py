"""A long analysis ends with one line on `--database`."""

import importlib

import pytest

from pcmklog.cli.options import ReadOptions
from pcmklog.common.packaged import load_cached

app = importlib.import_module("pcmklog.cli.app")  # `pcmklog.cli.app` is also the name of the application


@pytest.mark.parametrize("case", ["slow", "quick", "quiet", "a database", "being saved"])
def test_only_a_slow_analysis_that_is_not_saved_gets_the_hint(monkeypatch, capsys, tmp_path, case):
    monkeypatch.setattr(app, "SLOW_ANALYSIS_CPU_S", 3600 if case == "quick" else 0)
    path = tmp_path / "input"
    path.write_bytes(b"12345678DUCK" if case == "a database" else b"a log")
    with app.report_errors(debug=True):
        with app.prepare_analysis(ReadOptions(quiet=case == "quiet"), [] if case == "being saved" else [path]):
            pass
        assert capsys.readouterr().err == ""  # the answer comes first
    assert capsys.readouterr() == ("", f"pcmklog: {app.DATABASE_HINT}\n" if case == "slow" else "")


def test_the_time_to_fill_the_caches_is_allowed_for(monkeypatch, capsys, tmp_path):
    monkeypatch.setattr(app, "SLOW_ANALYSIS_CPU_S", 0)
    (tmp_path / "input").write_text("a log")
    with app.report_errors(debug=True), app.prepare_analysis(ReadOptions(), [tmp_path / "input"]):
        load_cached(tmp_path / "cache", 1, lambda: "table")
    assert capsys.readouterr().err == ""


def test_the_reference_says_that_redact_refuses_a_saved_database(run, root, tmp_path):
    database = tmp_path / "case.db"
    run("analyze", root / "sample_logs/rules/ORD101/bad", "--database", database, "--output", "-")
    assert database.exists()
    assert run("redact", database, "--output", tmp_path / "copy.tar").returncode == 2
    page = (root / "docs/reference/sql.md").read_text("utf-8")
    assert "`redact`" in page.split("## Saved databases")[1].split("###")[0]
