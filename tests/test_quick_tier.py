"""With `--quick`, only marked tests open a store or start a process.  Without it, every test runs."""

import os
import re
import subprocess
import sys

import pytest

from tests.support.paths import ROOT

TESTS = """
import multiprocessing, os, subprocess
import pytest
from pcmklog.store import Store

@pytest.fixture(scope="module")
def store():
    return Store()

def test_store(): Store()
def test_program(): subprocess.run(["true"])
def test_shell(): os.system("true")
def test_command(run): run("--version")
def test_fixture(store): pass
def test_fixture_again(store): pass

def test_spawn():
    process = multiprocessing.get_context("spawn").Process(target=print)
    process.start()
    process.join()

def test_caught():
    try:
        Store()
    except BaseException:
        pass

@pytest.mark.quick
def test_marked(store, run): assert run("--version").returncode == 0

def test_command_again(run): run("--version")
def test_values(): pass
def test_wrong(): assert 1 == 2
def test_skipped(): pytest.skip("needs a tool")

@pytest.mark.slow
def test_slow(): pass
"""
AT_IMPORT = "from pcmklog.store import Store\nSTORE = Store()\ndef test_imported(): pass\n"
STORES = ("store", "fixture", "fixture_again", "caught")
PROCESSES = ("program", "shell", "command", "spawn", "command_again")
UNAFFECTED = {"marked": "PASSED", "values": "PASSED", "wrong": "FAILED", "skipped": "SKIPPED (needs a tool)"}


def collect_outcomes(folder, *options):
    (folder / "test_cases.py").write_text(TESTS)
    (folder / "test_import.py").write_text(AT_IMPORT)
    command = [sys.executable, "-m", "pytest", "-p", "tests.conftest", "-v", *options]
    environment = os.environ | {"PYTEST_ADDOPTS": "", "PYTHONPATH": str(ROOT), "COLUMNS": "200"}
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == pytest.ExitCode.TESTS_FAILED, done.stdout + done.stderr
    return dict(re.findall(r"(?m)^test_\w+\.py::test_(\w+) (.+?) +\[ *\d+%\]$", done.stdout))


def test_only_a_marked_test_opens_a_store_or_starts_a_process(tmp_path):
    assert collect_outcomes(tmp_path, "--quick") == {
        **dict.fromkeys(STORES, "STOPPED (opens a store)"),
        **dict.fromkeys(PROCESSES, "STOPPED (starts a process)"),
        **UNAFFECTED,
    }


def test_without_the_option_every_test_runs(tmp_path):
    passing = (*STORES, *PROCESSES, "slow", "imported")
    assert collect_outcomes(tmp_path) == dict.fromkeys(passing, "PASSED") | UNAFFECTED
