"""Logs without any message of the cluster cannot show that the cluster had no fault."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from tests.support.logs import bundle, text

pytestmark = pytest.mark.slow
BOOT = (1, "node1 systemd[1]: Reached target Multi-User System.")
IDLE = (2, "node1 pacemaker-controld[7]:  notice: State transition S_TRANSITION_ENGINE -> S_IDLE")


@pytest.mark.parametrize("count", [100, 900])
@pytest.mark.parametrize(("more", "status"), [([], "incomplete"), ([BOOT], "incomplete"), ([BOOT, IDLE], "no-fault")])
def test_only_logs_with_a_message_of_the_cluster_get_an_all_clear(tmp_path, count, more, status):
    routine = [(3 + number, f"node1 shopd[812]: served request {number}") for number in range(count)]
    report = analyze([bundle(tmp_path, {"messages": text([*more, *routine])})])
    assert report["verdict"]["status"] == status
    assert ("The cluster recorded no failure" in render(report, "text")) == (status == "no-fault")
