"""A reset by the watchdog is the first failure, whether or not a peer then fences the node."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from tests.support.documents import read_narrative
from tests.support.generated_incidents import Cluster
from tests.support.logs import bundle

pytestmark = pytest.mark.slow
STARVED = (
    "warning: inquisitor_child: Latency: No liveness for 4 s exceeds watchdog warning timeout of 3 s "
    "(healthy servants: 0)"
)


@pytest.mark.parametrize("is_fenced", [True, False])
def test_the_title_and_the_cause_name_the_watchdog(tmp_path, is_fenced):
    cluster = Cluster(["n2", "n1", "n3"])
    cluster.operate(30.5, "n1", "start", "db")
    for second in range(60, 700, 30):
        for node in cluster.nodes[::2]:
            cluster.log(second, node, "CRON", "(root) CMD (true)")
    cluster.log(298, "n1", "sbd", STARVED)
    if is_fenced:
        cluster.fence(306, "n1", "db")
    else:
        cluster.form_membership(306, ["n2", "n3"])
    cluster.log(400, "n1", "kernel", "Linux version 5.14.0-1 (mock@x) #1 SMP")
    report = analyze([bundle(tmp_path, cluster.write_files())])
    assert "reset by its watchdog" in read_narrative(report, "title")
    assert "after 10:04:58: sbd had reported no liveness" in read_narrative(report, "cause_sentences")
    assert "watchdog at 10:" not in render(report, "postmortem")  # the warning comes before the reset
