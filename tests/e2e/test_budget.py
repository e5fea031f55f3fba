"""The work of an analysis, counted and not timed."""

import json

import pytest

from tools.budget import BUDGET, CASES, count_case, list_deviations


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES)
def test_statements_modules_and_unpacked_bytes_stay_within_the_budget(case, tmp_path):
    deviations = list_deviations(count_case(case, tmp_path), json.loads(BUDGET.read_text("utf-8"))[case])
    assert not deviations, "If that is intended, run `python -m tools.budget` and say why in the commit."


def test_a_tenth_more_is_too_much_and_a_half_needs_a_new_budget():
    failing = [count for count in (0, 50, 51, 100, 109, 110) if list_deviations({"modules": count}, {"modules": 100})]
    assert failing == [0, 50, 110]
