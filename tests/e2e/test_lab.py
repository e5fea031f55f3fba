"""The faults and healthy days of the lab meet every check of the scorer, but for the misses that are listed."""

import json

import pytest

from tests.support.down_invariants import list_untold_true_outages
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.lab.collectors import LARGEST_SAMPLE_BYTES
from tools.score import answers
from tools.score.cases import find_cases, list_bundles, load_truth
from tools.score.misses import list_misses, load_misses
from tools.score.rounds import load_rounds
from tools.score.runner import render_output

pytestmark = pytest.mark.slow

LAB = SAMPLES / "lab"
CASES = find_cases([LAB])
MISSES = load_misses(LAB)
UNSEEN_OUTAGES = {
    "active_twice_and_blocked", "address_and_proxy_apart", "maintenance_left_on", "one_node_after_blackout",
}  # fmt: skip
"""The logs last have the service as started; the screen names the fault or its stopped address, but not the service."""


@pytest.mark.needs("journalctl")
@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_a_case_fails_exactly_the_checks_that_are_listed_for_it(case):
    truth = load_truth(case)
    output = render_output(sample_report(*list_bundles(case, truth)))
    assert "It failed:" not in json.dumps(output.report["unread"])
    assert len(list_untold_true_outages(output.report, truth)) == (case.name in UNSEEN_OUTAGES)
    missed = set(list_misses(truth, output.report, answers.judge(truth, output, case.name)))
    listed = set(MISSES.get(case.name, []))
    assert missed <= listed, output.screen
    assert missed == listed, f"run `python -m tools.score answers --update-misses sample_logs/lab --only {case.name}`"


def test_the_listed_misses_are_of_cases_that_exist():
    assert set(MISSES) <= {case.name for case in CASES}


def test_each_bundle_is_small():
    sizes = {case.name: sum(path.stat().st_size for path in list_bundles(case, load_truth(case))) for case in CASES}
    assert {name: size for name, size in sizes.items() if size >= LARGEST_SAMPLE_BYTES} == {}


def test_each_case_of_a_round_was_judged_at_first_sight():
    rounds = load_rounds(CASES)  # a renamed case that lost its judgement would drop out of its round
    assert [len(rounds[number]) for number in range(1, 13)] == [12] * 10 + [10] * 2


def test_no_two_cases_have_the_same_name():
    assert len({case.name for case in CASES}) == len(CASES)
