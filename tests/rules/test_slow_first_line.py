"""A daemon that has not yet logged its first line is starting."""

import pytest

from tests.support.shop import analyze_shop


@pytest.mark.parametrize(("pid", "severity"), [(845, "info"), (900, "warning")], ids=["itself", "its successor"])
def test_a_try_before_the_first_line_is_information(tmp_path, pid, severity):
    said = "pacemakerd[50]:  notice: pacemaker-fenced[845] is unresponsive to ipc after {} tries"
    started = (4, "n1", f"pacemaker-fenced[{pid}]:  notice: Starting Pacemaker fencer")
    exiting = (0.1, "n1", said.format(1).replace("845", "700"))
    report = analyze_shop(tmp_path, exiting, (3, "n1", said.format(1)), started, (9, "n1", said.format(2)))
    assert [row["severity"] for row in report["findings"] if row["code"] == "FRK209"] == [severity]
