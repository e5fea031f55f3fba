"""What manuals and guides say of messages is no fault; what people report in the same words is one."""

import pytest

from pcmklog.model import PcmklogError
from tests.support.reports import analyze_briefly

GUIDE = "DRBD drops the connection then. The system log has a message like the following:\n\nSplit-Brain detected, dropping connection!\n"  # noqa: E501


@pytest.mark.parametrize(
    "text",
    [
        GUIDE,
        "Nodes hang.\ncannot initialize CMAP service\nWhat “cannot initialize CMAP service” really means\n",
        "# Quorum\n\nA partition without it stops, for example with `Quorum lost`, and starts again later.\n",
    ],
)
def test_an_example_in_a_guide_is_no_fault(text, tmp_path):
    (tmp_path / "guide.txt").write_text(text)
    with pytest.raises(PcmklogError, match="no cluster log"):
        analyze_briefly([tmp_path / "guide.txt"])


def test_the_same_words_in_a_report_are_a_fault(tmp_path):
    (tmp_path / "report.txt").write_text(f"We have two nodes. {GUIDE}")
    assert [finding["code"] for finding in analyze_briefly([tmp_path / "report.txt"])["findings"]] == ["RSC809"]


def test_an_answer_in_the_heading_of_a_report_is_no_command(tmp_path):
    (tmp_path / "issue.md").write_text("# parse error in config: No interfaces defined\n\nIt worked until Monday.\n")
    assert [finding["code"] for finding in analyze_briefly([tmp_path / "issue.md"])["findings"]] == ["CFG701"]
