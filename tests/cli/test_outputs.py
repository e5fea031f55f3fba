"""No command writes to its input; an export folder is complete or absent; files with passwords are private."""

import gzip
import os
import shutil

import pytest

from pcmklog.cli.outputs import is_input
from pcmklog.model import PcmklogError
from pcmklog.query import export
from pcmklog.report.output.writer import OutputWriter
from tests.support.paths import ROOT, unpack_sample

BUNDLE = ROOT / "sample_logs/rules/FEN601/bad"


@pytest.fixture
def case(tmp_path):
    """A folder with a bundle `logs`, a database, links to both, and a fleet archive."""
    shutil.copytree(BUNDLE, tmp_path / "logs")
    shutil.copy(BUNDLE / "node1/pacemaker.log", tmp_path / "logs/merged.jsonl")
    unpack_sample(ROOT / "sample_logs/stored/0.1.0/fleet.tar.gz", tmp_path)
    (tmp_path / "case.db").write_bytes(
        gzip.decompress((ROOT / "sample_logs/stored/databases/format1/findings.gz").read_bytes())
    )
    (tmp_path / "soft").symlink_to("case.db")
    (tmp_path / "linked").symlink_to("logs")
    os.link(tmp_path / "case.db", tmp_path / "hard")
    return tmp_path


def contents(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        "export case.db --to sqlite -o case.db",
        "export logs --to lnav -o linked",
        "sql case.db findings -o soft",
        "sql fleet findings -f parquet -o fleet/archive.json",
        "timeline logs -o linked/node1/pacemaker.log",
        "fleet report fleet -o fleet/archive.json",
        "watch logs/merged.jsonl --state logs/merged.jsonl",
    ],
)
def test_a_command_refuses_to_write_to_its_input(run, case, command):
    before = contents(case)
    done = run(*command.split(), cwd=case)
    assert (done.returncode, done.stderr.count("\n")) == (2, 1)
    assert "is an input of this command" in done.stderr
    assert contents(case) == before


@pytest.mark.parametrize(
    ("output", "named", "expected"),
    [
        ("hard", "case.db", True),
        ("case.db", "soft", True),
        ("logs/node1/../merged.jsonl", "linked", True),
        ("a.tar.gz.002", "a.tar.gz.001", True),
        ("root/var/log/messages", "root", True),
        ("root/etc/motd", "root", False),
        ("logs/new.csv", "logs", False),
        ("logs/merged.jsonl", "logs/node1", False),
        ("case.db", "/", False),
        ("/dev/null", "/dev/null", False),
    ],
)
def test_which_files_are_inputs(case, output, named, expected):
    for name in ("a.tar.gz.001", "a.tar.gz.002", "root/var/log/messages", "root/etc/motd", "root/usr/bin/true"):
        (case / name).parent.mkdir(parents=True, exist_ok=True)
        (case / name).touch()
    assert is_input(case / output, [case / named]) is expected


def test_a_file_on_standard_input_is_an_input(run, case):
    log = case / "logs/merged.jsonl"
    before = log.read_bytes()
    with log.open("rb") as stream:
        assert run("timeline", "-", "-o", log, stdin=stream).returncode == 2
    assert log.read_bytes() == before


def test_a_report_gets_another_name_than_a_log_of_its_bundle(run, case):
    log = shutil.copy(BUNDLE / "node1/pacemaker.log", case / "node1.txt")
    assert "Report: node1-2.txt" in run("analyze", "node1.txt", "-f", "text", "-o", ".", cwd=case).stdout
    assert log.read_bytes() == (BUNDLE / "node1/pacemaker.log").read_bytes()


@pytest.mark.parametrize("exists", [False, True])
def test_an_export_that_fails_leaves_its_folder_as_it_was(tmp_path, exists):
    def files():
        yield "formats/first", iter([b"new"])
        raise PcmklogError("It failed.")

    if exists:
        export.save_files(iter([("formats/first", iter([b"old"]))]), tmp_path / "out", OutputWriter())
    before = [*tmp_path.rglob("*")], contents(tmp_path)
    with pytest.raises(PcmklogError, match="It failed"):
        export.save_files(files(), tmp_path / "out", OutputWriter())
    assert ([*tmp_path.rglob("*")], contents(tmp_path)) == before


@pytest.mark.slow
@pytest.mark.parametrize(
    "words",
    [["analyze"], ["timeline"], ["sql", "log"], ["sql", "log", "-f", "parquet"], ["export", "--to", "lnav"]],
    ids=" ".join,
)
def test_what_shows_secrets_is_readable_by_its_owner_only(run, tmp_path, words):
    run(words[0], BUNDLE, *words[1:], "--show-secrets", "-o", tmp_path / "out")
    assert {path.stat().st_mode & 0o777 for path in contents(tmp_path)} == {0o600}


@pytest.mark.slow
def test_a_question_may_be_longer_than_the_name_of_a_file(run):
    question = "from findings select " + ", ".join(f"code as column_{n}" for n in range(20))
    for words in ((BUNDLE, question), (question, BUNDLE)):
        assert run("sql", *words, "-f", "csv").stdout.splitlines()[1] == ",".join(["FEN601"] * 20)
