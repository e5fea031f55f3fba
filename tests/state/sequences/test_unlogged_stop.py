"""A reboot in which syslog ends between the stop of Pacemaker and that of Corosync."""

import pytest

from pcmklog.report.data.sequences import list_processes
from tests.support.logs import COROSYNC_START, corosync, loaded, pacemaker_start, pacemaker_stop, text

STOP = pacemaker_stop(120)


@pytest.mark.parametrize(
    ("line", "how"),
    [
        ("systemd[1]: Stopping Corosync Cluster Engine...", "stopped"),
        ("systemd[1]: Stopping Shared-storage based fencing daemon...", "stopped"),
        ("systemd-logind[8]: System is rebooting.", "stopped"),
        ("systemd[1]: Stopping Message broker...", "lost"),
    ],
)
def test_corosync_is_lost_only_if_nothing_shows_its_stop_and_is_no_parent_of_its_next_run(tmp_path, line, how):
    boot = (200, "node1 kernel: Linux version 6.1.0 (gcc) #1 SMP")
    files = {
        "node1/messages": text([(STOP[-1][0] + 0.1, f"node1 {line}"), boot]),
        "node1/corosync.log": text(corosync(0, COROSYNC_START) + corosync(210, COROSYNC_START, pid=41)),
        "node1/pacemaker.log": text(pacemaker_start(2) + STOP + pacemaker_start(212)),
    }
    runs = [row for row in list_processes(loaded(tmp_path, files)) if row["role"] == "messaging"]
    assert [(row["how"], row["parent"]) for row in runs] == [(how, None), ("running", None)]
