"""The post-mortem puts an author's steps first, and prints the author's words as they were written."""

import re

import pytest

from pcmklog import analyze
from pcmklog.report import render
from pcmklog.report.editing.edits import build_edited_postmortem
from pcmklog.report.markdown.document import render_document
from tests.support.logs import bundle, text
from tests.support.notes import FAILURE, cut, prepare, write

LINES = [*FAILURE, (66, f"alpha1 nginx[7]: reading /etc/a.pem: cannot load certificate: {'no start line ' * 30}")]


@pytest.fixture(scope="module")
def apply(tmp_path_factory):
    return prepare(analyze.examine([bundle(tmp_path_factory.mktemp("one"), {"alpha1/messages": text(LINES)})]))


def test_the_steps_of_an_author_come_before_the_timeline_with_a_label_for_each_kind(apply):
    shown = write(apply("Cause: A cable.\nPrevent: Watch it.\nFix: Replace it.\nNow: Start it."))
    assert re.findall("(?m)^## (.*)", shown)[:2] == ["What to do", "Timeline"]
    assert (
        "**Restore the service**\n\n1. Start it.\n\n**Remove the cause**\n\n2. Replace it.\n\n"
        "**Prevent a recurrence**\n\n3. Watch it."
    ) in shown


def test_a_single_kind_of_step_has_no_label(apply):
    assert "**" not in cut(write(apply("Cause: A cable.\nNow: Start it.")), "What to do")


def test_evidence_adds_no_row_if_the_author_chooses_the_rows(apply):
    notes = "Evidence: alpha1/messages:1\nEvidence: alpha1/messages:2\nTimeline: alpha1/messages:3 The start failed."
    assert "messages:1" in cut(write(apply(notes)), "Timeline")
    shown = write(apply(f"{notes}\nKeep entry: none"))
    assert re.findall(r"messages:(\d)", cut(shown, "Timeline")) == ["3"]
    assert "messages:1" in cut(shown, "Evidence")


@pytest.mark.parametrize("label", ["Summary:", "Question:", "Cause:", "Fix:", "Remark:", "Timeline: alpha1/messages:3"])
def test_a_word_that_is_also_a_name_stays_as_the_author_wrote_it(apply, label):
    assert "The shopweb on `alpha1` failed" in write(apply(f"{label} The shopweb on `alpha1` failed."))


def test_a_short_quotation_from_a_long_line_keeps_the_program_and_its_context(apply):
    shown = write(apply('Evidence: alpha1/messages:4 "cannot load certificate"'))
    assert re.search("nginx: reading /etc/a.pem: cannot load certificate: no start line.*…", cut(shown, "Evidence"))


TABLE = "| Votes | Result |\n| --- | --- |\n| `a\\|b` | up |\n| 5 | down |"


def test_a_table_and_a_bold_paragraph_reach_each_output(apply):
    report = apply(f"Cause: The **votes** were:\n{TABLE}\nSo it fell.\n\n**Do not reboot `alpha1`.**\nFix: Reset them.")
    assert f"The votes were:\n\n{TABLE}\n\nSo it fell.\n\n**Do not reboot `alpha1`.**\n" in write(report)
    assert write(report).startswith("# The votes were: So it fell\n")
    assert TABLE in render_document(build_edited_postmortem(report))
    assert re.search(r"5 +down", render(report, "text"))
    assert "**" not in render(report, "text")


def test_markup_in_a_cell_stays_text_and_so_does_an_irregular_table(apply):
    assert "| 5 | \\<b\\> |" in write(apply(f"Remark: {TABLE.replace('down', '<b>')}"))
    assert "\\| 5 \\| down \\| more \\|" in write(apply(f"Remark: {TABLE} more |"))
