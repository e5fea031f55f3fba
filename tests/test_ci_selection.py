"""With `--ci-selection`, pytest omits the listed tests and limits the analyses."""

import os
import re
import subprocess
import sys

import pytest

from tests.support.ci_selection import REQUIRED, SELECTION_FILE, drop_parameters
from tests.support.paths import ROOT

CASES = """
import subprocess, sys
import pytest
from pcmklog.pipeline import examine
from tests.support.paths import RULE_SAMPLES

SAMPLE = RULE_SAMPLES / "ORD101/bad"

def test_in_this_process(): examine([SAMPLE], jobs=1).store.close()
def test_in_a_fork(run): assert run("why", SAMPLE).stdout
def test_fork_without_analysis(run): assert run("--version").stdout
def test_in_a_new_interpreter(run): assert run("--version", fresh=True).stdout
def test_other_program(): subprocess.run([sys.executable, "-c", ""])

@pytest.mark.parametrize("case", ["a", "b"])
def test_omitted(case): pass

@pytest.mark.parametrize("case", ["a", "b"])
def test_partly_omitted(case): pass

def test_a_secret_is_hidden(): pass

@pytest.mark.quick
def test_of_make_test(): pass

@pytest.mark.corpus
def test_corpus(): pass

@pytest.mark.needs("firefox")
def test_firefox(): pass
"""
OMITTED = ["test_omitted", "test_partly_omitted[a]", "test_a_secret_is_hidden", "test_of_make_test"]


def run_selection(folder, max_analyses, *options):
    (folder / "test_cases.py").write_text(CASES)
    (folder / SELECTION_FILE).parent.mkdir()
    (folder / SELECTION_FILE).write_text(f'max_analyses = {max_analyses}\nomitted."test_cases.py" = {OMITTED}\n')
    command = [sys.executable, "-P", "-m", "pytest", "-p", "tests.conftest", "--ci-selection", "-rA", *options]
    environment = os.environ | {"PYTEST_ADDOPTS": "", "PYTHONPATH": str(ROOT)}
    return subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)


def test_listed_tests_are_omitted_unless_they_are_required(tmp_path):
    done = run_selection(tmp_path, 1, "-k", "not fork and not interpreter")
    assert done.returncode == pytest.ExitCode.OK, done.stdout + done.stderr
    assert re.findall(r"(?m)^PASSED test_cases.py::test_(.+)", done.stdout) == [
        "in_this_process",
        "other_program",
        "partly_omitted[b]",
        "a_secret_is_hidden",
        "of_make_test",
    ]
    assert "skipped" not in done.stdout


def test_a_run_fails_if_its_workers_exceed_the_limit(tmp_path):
    done = run_selection(tmp_path, 2, "--numprocesses", "1")
    assert done.returncode == pytest.ExitCode.TESTS_FAILED
    assert "The tests ran 3 analyses, but the limit is 2" in done.stdout
    assert "FAILED" not in done.stdout


@pytest.mark.parametrize("beginning", REQUIRED)
def test_the_required_tests_exist(beginning):
    path, _, function = beginning.partition("::")
    assert (ROOT / path).exists()
    assert not function or f"def {drop_parameters(function)}" in (ROOT / path).read_text("utf-8")
