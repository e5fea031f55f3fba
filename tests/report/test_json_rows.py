"""Long lists of rows are written as `json` would."""

import json

import pytest

from pcmklog.report import json_view


@pytest.mark.parametrize("last", [{"path": '},\n      {"ä'}, {}, {"inner": [1]}, {"share": 0.5}, 7])
def test_many_rows_are_indented_as_by_the_standard_library(last):
    report = {"sources": [{"path": "a", "lines": 2, "node": None, "is_log": True}] * json_view.MANY_ROWS + [last]}
    assert json_view.render(report) == json.dumps(report, indent=2, ensure_ascii=False) + "\n"


def test_controls_of_terminals_are_escaped_in_many_rows():
    assert json_view.render({"sources": [{"path": "\x9b\u202e"}] * 2 * json_view.MANY_ROWS}).isascii()
