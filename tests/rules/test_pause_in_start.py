"""The time that Corosync takes to initialise is no pause that needs attention."""

import pytest

from tests.support.shop import analyze_shop, corosync


@pytest.mark.parametrize(("at", "severity"), [(0.2, "info"), (100, "warning")])
def test_a_short_pause_before_corosync_is_ready_is_information(tmp_path, at, severity):
    paused = (
        "[MAIN  ] Corosync main process was not scheduled (@1798454498515) for 12464.1436 ms "
        "(threshold is 12000.0000 ms). Consider token timeout increase."
    )
    ready = corosync(0.4, "n1", "[MAIN  ] Completed service synchronization, ready to provide service.")
    report = analyze_shop(tmp_path, corosync(at, "n1", paused), ready)
    assert [row["severity"] for row in report["findings"] if row["code"] == "MEM405"] == [severity]
