"""Placeholders are filled in one pass, so that a value which looks like a placeholder stays text."""

import pytest

from pcmklog.rules.known.table import list_problems
from pcmklog.rules.known.words import write_check
from pcmklog.words import fill_placeholders

VALUES = {"node": "<path>", "path": r"<node> \1", "off nodes": ""}


@pytest.mark.parametrize("values", [VALUES, VALUES.get])
def test_values_stay_text_and_unknown_placeholders_stay(values):
    assert fill_placeholders("<node>|<path>|<off nodes>|<other>", values) == r"<path>|<node> \1||<other>"


def test_a_text_that_needs_all_its_values_refuses_a_missing_one():
    assert fill_placeholders("<node><off nodes>", VALUES, needs_all=True) == "<path>"
    with pytest.raises(KeyError, match="other"):
        fill_placeholders("<other>", VALUES, needs_all=True)


def test_the_check_of_a_known_problem_has_a_default_for_the_node():
    problem = list_problems()[0]._replace(check="Look at <disk> on <node>", command="")
    assert write_check(problem, {"disk": "sda"}) == "Look at sda on the node."
    assert write_check(problem, {"disk": "sda", "node": "n1"}) == "Look at sda on n1."
