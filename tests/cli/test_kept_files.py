"""No command destroys a file that it cannot write again, or makes a file more widely readable than its input."""

import json
import os
import shutil
import stat
import subprocess
import sys

import pytest

from tests.support.paths import ROOT, unpack_sample

pytestmark = pytest.mark.slow

STOPPED, REFUSED = (ROOT / f"sample_logs/rules/{code}/bad" for code in ("ORD101", "ORD102"))
WRITERS = {
    "analyze a/logs -f postmortem -o .": "logs.postmortem.md",
    "analyze a/logs -f png -o .": "logs.png",
    "timeline a/logs -f csv -o out.csv": "out.csv",
    "timeline a/logs --story -o out.txt": "out.txt",
    "sql a/logs findings -o out.txt": "out.txt",
    "export a/logs --to sarif -o out.sarif": "out.sarif",
    "export a/logs --to lnav -o out": "out/merged.jsonl",
    "redact a/logs -o out.tar.gz": "out.tar.gz",
    "fleet report fleet -o out.html": "out.html",
}


@pytest.fixture
def here(run, tmp_path):
    """Run a command in a directory with two customers' bundles, which have the same name, and a fleet archive."""
    shutil.copytree(STOPPED, tmp_path / "a/logs")
    shutil.copytree(REFUSED, tmp_path / "b/logs")
    unpack_sample(ROOT / "sample_logs/stored/0.1.0/fleet.tar.gz", tmp_path)
    for path in tmp_path.rglob("*"):
        path.chmod(0o755 if path.is_dir() else 0o644)
    environment = os.environ | {"PYTHONPATH": str(ROOT)}
    return lambda command, **options: run(*command.split(), cwd=tmp_path, env=environment, **options)


def list_kept(folder):
    return sorted(path.relative_to(folder).as_posix() for path in folder.rglob("*.kept-*/*"))


@pytest.mark.parametrize(("command", "name"), WRITERS.items())
def test_an_edited_file_is_kept_and_the_new_one_has_the_name(here, tmp_path, command, name):
    output = tmp_path / name
    here(command)
    assert here(command).stderr == ""
    assert list_kept(tmp_path) == []
    with output.open("ab") as stream:
        stream.write(b"my own words")
    edited = output.read_bytes()
    done = here(command if command.startswith("fleet") else f"{command} --quiet")
    (kept,) = list_kept(tmp_path)
    assert (tmp_path / kept).read_bytes() == edited
    assert b"my own words" not in output.read_bytes()
    assert done.stderr == f"pcmklog: warning: {name} was changed after pcmklog wrote it, so it was moved to {kept}\n"


@pytest.mark.parametrize(("command", "name"), [entry for entry in WRITERS.items() if "a/logs" in entry[0]])
def test_the_file_of_another_customer_is_kept(here, tmp_path, command, name):
    here(command)
    first = (tmp_path / name).read_bytes()
    assert f"{name} was written for other logs" in here(command.replace("a/logs", "b/logs")).stderr
    assert first in [(tmp_path / kept).read_bytes() for kept in list_kept(tmp_path)]
    assert (tmp_path / name).read_bytes() != first


def test_the_reports_under_one_name_describe_the_same_logs(here, tmp_path):
    here("analyze a/logs -f md -f json")
    (tmp_path / "reports/logs.txt").write_text("mine")
    assert "Report: reports/logs.json" in here("analyze b/logs -f json").stdout
    assert list_kept(tmp_path) == ["reports/logs.kept-1/logs.json", "reports/logs.kept-1/logs.md"]
    assert "ORD102" in {row["code"] for row in json.loads((tmp_path / "reports/logs.json").read_text())["findings"]}
    assert (tmp_path / "reports/logs.txt").read_text() == "mine"


def test_other_options_a_copy_and_a_database_are_the_same_input(here, tmp_path):
    here("analyze a/logs -f md --database logs.zst")  # its reports have the same name as those of the bundle
    shutil.copytree(tmp_path / "a/logs", tmp_path / "c/logs", copy_function=shutil.copy)
    for words in ("a/logs --display-tz Asia/Tokyo --jobs 1", "c/logs --no-cache", "logs.zst --display-tz Asia/Dubai"):
        before = (tmp_path / "reports/logs.md").read_bytes()
        assert here(f"analyze {words} -f md").stderr == ""
        assert (tmp_path / "reports/logs.md").read_bytes() != before
    assert list_kept(tmp_path) == []


def test_a_report_with_notes_from_a_pipe_is_kept(here, tmp_path):
    here("analyze a/logs -f postmortem --notes -", input="Cause: The cable was loose.\n")
    here("analyze a/logs -f postmortem")
    assert "The cable was loose" in (tmp_path / "reports/logs.kept-1/logs.postmortem.md").read_text()


@pytest.mark.parametrize(("command", "name"), WRITERS.items())
def test_one_private_file_in_the_input_makes_the_output_private(here, tmp_path, command, name):
    here(command)
    next(path for path in (tmp_path / "a/logs").rglob("*") if path.is_file()).chmod(0o600)
    (tmp_path / "fleet/archive.json").chmod(0o600)
    here(command)
    assert stat.S_IMODE((tmp_path / name).stat().st_mode) == 0o600


def test_private_notes_and_a_pipe_make_a_report_private(here, tmp_path):
    (notes := tmp_path / "notes.md").write_text("Cause: The cable was loose.\n")
    notes.chmod(0o600)
    here("analyze a/logs -f md --notes notes.md")
    here("analyze - -f md", input=next(STOPPED.rglob("*.log")).read_text())
    modes = {path.name: stat.S_IMODE(path.stat().st_mode) for path in (tmp_path / "reports").iterdir()}
    assert modes == {"logs.md": 0o600, "stdin.md": 0o600}


def test_standard_output_that_is_appended_to_a_file_loses_nothing(tmp_path):
    (log := tmp_path / "log").write_text("earlier\n")
    with log.open("a") as stream:
        command = [sys.executable, "-m", "pcmklog", "sql", STOPPED, "select 7 as n", "-f", "csv", "-o", "/dev/stdout"]
        subprocess.run(command, stdout=stream, check=True)
    assert log.read_text().split() == ["earlier", "n", "7"]


def test_a_query_on_a_database_replaces_the_answer_to_an_earlier_one(here, tmp_path):
    here("analyze a/logs -f md --database case.db")
    for command in ("sql a/logs findings", "sql case.db nodes", "timeline case.db", "timeline a/logs -f csv"):
        assert here(f"{command} -o out.txt").stderr == ""
    assert list_kept(tmp_path) == []


def test_a_new_fleet_archive_is_as_private_as_its_bundles(here, tmp_path):
    (tmp_path / "a/logs").chmod(0o700)
    assert here("fleet add a/logs --whole --into new -j 1").returncode == 0
    assert stat.S_IMODE((tmp_path / "new").stat().st_mode) == 0o700
    assert "Not everyone who can read fleet" in here("fleet add a/logs --whole --into fleet -j 1").stderr
