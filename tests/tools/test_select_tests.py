"""The measurement attributes lines to the right tests, and the choice spends its time on the most valuable ones."""

import os
import subprocess
import sys
import tomllib

from tests.support.paths import ROOT
from tools.select_tests.__main__ import format_selection, list_omitted
from tools.select_tests.choice import choose_tests
from tools.select_tests.records import MeasuredTest, Measurement, Work, list_modules, pack_lines, read_records

MEASURED_CASES = """
import os
from pcmklog.words import listing
from tests.support.shared import shared

@shared
def compute(): return listing(["a", "b"])

def test_nothing(): pass
def test_call(): listing(["a", "b"])
def test_same_call_again(): listing(["a", "b"])
def test_first_use(): compute()
def test_second_use(): compute()

def test_call_in_a_fork():
    if not (pid := os.fork()):
        listing(["a", "b"])
        os._exit(0)
    os.waitpid(pid, 0)
"""


def make_work(name, seconds, lines=(), uses=()):
    return Work(name, seconds, pack_lines(bytes(line in lines for line in range(100))), frozenset(uses))


def make_test(*arguments, **options):
    return MeasuredTest(make_work(*arguments, **options), analyses=[])


def choose(records, seconds, required=()):
    measurement = Measurement(records)
    return choose_tests(measurement, required, measurement.tests.keys() - {*required}, seconds)


def test_each_test_gets_the_lines_of_its_calls_its_forks_and_its_shared_results(tmp_path):
    (tmp_path / "test_cases.py").write_text(MEASURED_CASES)
    plugins = ["-p", "tests.conftest", "-p", "tools.select_tests.plugin"]
    command = [sys.executable, "-m", "pytest", *plugins, "--measure-into=records"]
    environment = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), "PYTHONPATH": str(ROOT)}
    subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, check=True)
    measurement = Measurement(read_records(tmp_path / "records"))
    lines = {name.partition("::test_")[2]: found for name, found in measurement.lines.items()}
    own_lines = {name: found & ~lines["nothing"] for name, found in lines.items() if name != "nothing"}
    assert len(own_lines) == 5
    assert {*own_lines.values()} == {own_lines["call"]} != {0}


def test_the_lines_of_the_modules_do_not_overlap():
    positions = [position for _, own in list_modules() for position in own]
    assert positions == [*range(len(positions))]


def test_a_further_case_is_chosen_for_its_new_lines():
    records = [make_test("one[a]", 1, range(5)), make_test("one[b]", 2, range(5)), make_test("one[c]", 3, range(50))]
    assert choose(records, 4).tests == {"one[a]", "one[c]"}


def test_a_required_test_is_chosen_whatever_it_costs():
    assert choose([make_test("required", 9), make_test("wide", 1, range(50))], 5, ["required"]).tests == {"required"}


def test_shared_work_is_paid_for_once():
    computation, later_use = make_work("report", 4, range(50)), make_work("report", 0)
    users = [make_test(name, 0.25, uses=["report"]) for name in ("first", "second")]
    choice = choose([computation, later_use, *users], 5)
    assert (choice.tests, choice.seconds, choice.lines.bit_count()) == ({"first", "second"}, 4.5, 50)


def test_another_function_comes_before_a_quicker_case_of_a_chosen_one():
    records = [make_test("one[a]", 1, range(50)), make_test("one[b]", 1, range(99)), make_test("other", 2)]
    assert choose(records, 3.5).tests == {"one[a]", "other"}


def test_a_function_stands_for_its_cases_only_if_all_are_omitted():
    omitted = ["a.py::gone[1]", "a.py::gone[2]", 'a.py::part["\\n"]']
    text = format_selection(7, list_omitted([*omitted, "a.py::part[2]", "b.py::kept"], omitted))
    assert tomllib.loads(text) == {"max_analyses": 7, "omitted": {"a.py": ["gone", 'part["\\n"]']}}
