"""What the summary prints when it has little room, or damaged lines."""

import pytest

from pcmklog.report.text.summary import render
from pcmklog.report.wording import format_log_line
from tests.support.shop import FAILED, analyze_shop


@pytest.mark.slow
@pytest.mark.parametrize(("part", "wanted"), [("state", "sos report"), ("impact", "the command that collects")])
def test_what_is_still_needed_comes_with_its_command_or_says_where_that_is(tmp_path, part, wanted):
    report = analyze_shop(tmp_path, *FAILED)
    report["postmortem"] |= {"needed": ["a sosreport"], "requests": [{"text": "On n1:", "commands": ["sos report"]}]}
    incident = report["postmortem"]["incidents"][0]
    for lines in range(1, 35):
        incident[part] = [incident["impact"][0] | {"text": f"{'x' * 60} " * lines}]
        screen = render(report)
        assert "Still needed" not in screen or "sos report" in screen or wanted in screen
        assert screen.count("\n") <= 39


def test_a_few_nul_bytes_are_named_once():
    assert format_log_line("cannot bi\0\0\0\0\0nd") == "cannot bi [NUL bytes] nd"


@pytest.mark.slow
def test_an_incomplete_collection_gets_room_before_further_steps_and_the_fix_skips_none(tmp_path):
    report = analyze_shop(tmp_path, *FAILED, more={"n2/sos_logs/ui.log": " Plugin logs timed out\n"})
    report["postmortem"]["incidents"][0] |= {"now": ["See the status."] * 40, "fix": ["Save the mount."]}
    screen = render(report)
    assert "Save the mount." not in screen
    assert "Cut or incomplete: the collection of n2." in screen
