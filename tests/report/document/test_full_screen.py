"""What the summary prints about missing input and damaged lines."""

import pytest

from pcmklog.report.text.full_text import render
from pcmklog.report.wording import format_log_line
from tests.support.documents import cut_section, fold
from tests.support.shop import FAILED, analyze_shop


@pytest.mark.slow
def test_what_is_still_needed_comes_with_its_command(tmp_path):
    report = analyze_shop(tmp_path, *FAILED)
    report["postmortem"] |= {"needed": ["a sosreport"], "requests": [{"text": "On n1:", "commands": ["sos report"]}]}
    assert "sos report" in cut_section(render(report), "Still needed")


def test_a_few_nul_bytes_are_named_once():
    assert format_log_line("cannot bi\0\0\0\0\0nd") == "cannot bi [NUL bytes] nd"


@pytest.mark.slow
def test_an_incomplete_collection_is_reported_next_to_all_steps(tmp_path):
    report = analyze_shop(tmp_path, *FAILED, more={"n2/sos_logs/ui.log": " Plugin logs timed out\n"})
    report["postmortem"]["incidents"][0] |= {"now": ["See the status."] * 40, "fix": ["Save the mount."]}
    screen = fold(render(report))
    assert "Save the mount." in screen
    assert "the collection of n2" in screen
