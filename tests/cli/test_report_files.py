"""Where reports are written: the summary is never lost, and no report of another bundle is."""

import os

import pytest
from typer.main import get_command

from pcmklog import cli
from pcmklog.query.page.data import PageData
from tests.support.paths import ROOT

STOPPED, REFUSED = (ROOT / f"sample_logs/rules/{code}/bad" for code in ("ORD101", "ORD102"))


def is_summary_of_stopped(printed):
    return all(value in printed for value in ("node2", "06:55:26", "ORD101"))


@pytest.fixture
def here(run, tmp_path):
    """Run a command in an empty folder."""
    return lambda *words: run(*words, cwd=tmp_path, env=os.environ | {"PYTHONPATH": str(ROOT)})


@pytest.mark.slow
def test_the_summary_is_printed_even_where_no_report_can_be_written(here, tmp_path):
    (tmp_path / "reports").write_text("mine")
    done = here("analyze", STOPPED)
    assert done.returncode == 2
    assert is_summary_of_stopped(done.stdout)
    assert done.stderr == (
        "pcmklog: error: No report can be written to reports: reports is not a folder. "
        "Name another folder with --output.\n"
    )
    assert (tmp_path / "reports").read_text() == "mine"


def test_a_folder_that_was_named_is_tried_before_the_work_is_done(here, tmp_path):
    (tmp_path / "file").write_text("mine")
    done = here("analyze", "no-such-bundle", "--output", "file/out")
    assert (done.returncode, done.stdout) == (2, "")
    assert "file is not a folder" in done.stderr


@pytest.mark.slow
@pytest.mark.parametrize("fmt", ["html", "json"])
def test_the_report_of_another_bundle_with_the_same_name_is_kept(here, tmp_path, fmt):
    words = ("--format", fmt, "--output", "out")
    assert here("analyze", STOPPED, *words).returncode == 1
    first = (tmp_path / f"out/bad.{fmt}").read_bytes()
    other = here("analyze", REFUSED, *words)
    assert f"Report: out/bad.{fmt}" in other.stdout
    assert f"was written for other logs, so it was moved to out/bad.kept-1/bad.{fmt}" in other.stderr
    assert (tmp_path / f"out/bad.kept-1/bad.{fmt}").read_bytes() == first


@pytest.mark.slow
def test_the_summary_is_printed_before_the_data_of_the_page_are_collected(tmp_path, monkeypatch, capsys):
    collect, printed = PageData.collect, []

    def spy(*arguments, **options):
        printed.append(capsys.readouterr().out)
        return collect(*arguments, **options)

    monkeypatch.setattr(PageData, "collect", spy)
    cli.load_commands(["analyze"])
    get_command(cli.app).main(["analyze", str(STOPPED), "--output", str(tmp_path)], standalone_mode=False)
    assert is_summary_of_stopped(printed[0])
    assert "Report: " in capsys.readouterr().out
