"""The finding about a fencing operation names the node that ran the fence device."""

import pytest

from tests.support.paths import RULE_SAMPLES
from tests.support.reports import sample_report


@pytest.mark.slow
def test_the_node_that_logged_the_result_of_a_device_is_not_called_the_device():
    findings = sample_report(RULE_SAMPLES / "FEN601" / "bad-device-result-only")["findings"]
    (title,) = (finding["title"] for finding in findings if finding["code"] == "FEN601")
    assert title.startswith("node2 was fenced (reboot) by node1 at ")
