"""An orderly reboot is planned without a logged command, and what the machine logs in it is routine."""

import pytest

from tests.support.shop import analyze_shop, boot, controller, corosync, join, result, start_shop, startup, stop
from tools.golden import render_screen

DOWN = [
    *((at, "n2", "cron[9]: tick") for at in range(20, 90)),  # more than an excerpt
    (99, "n1", "systemd[1]: Stopped target Multi-User System."),
    (100, "n1", "pacemakerd[50]:  notice: Shutting down Pacemaker"),
    *stop(101, "n1", "vip"),
    *stop(102.5, "n1", "db"),
    *start_shop(104, "n2"),
    (105, "n1", "pacemakerd[50]:  notice: Shutdown complete"),
    corosync(106, "n1", "[MAIN  ] Node was shut down by a signal"),
    corosync(106.2, "n2", "[TOTEM ] A new membership (1.7) was formed. Members left: 1"),
    corosync(106.2, "n2", "[QUORUM] Members[1]: 2"),
    corosync(106.5, "n1", "[MAIN  ] Corosync Cluster Engine exiting normally"),
]
BACK = [*boot(130), *join(135, "9"), controller(140, "n1", "State transition S_PENDING -> S_NOT_DC")]
SUDO = (15, "n1", "sudo[300]:      ops : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/usr/sbin/pcs resource enable db")


def complain(at):
    return at, "n1", "kernel: error: mmapper_init - find_iomem failed"


def test_a_reboot_is_planned_and_told_briefly(tmp_path):
    report = analyze_shop(tmp_path, *DOWN, complain(108), complain(131), *BACK)
    (entry,) = report["postmortem"]["planned"]
    assert "down for 5 seconds" in entry["text"]
    assert "n1 was rebooted cleanly" in entry["text"]
    assert report["postmortem"]["result"] == "The cluster recorded no failure"
    assert "What was checked" not in render_screen(report)


def test_a_node_that_stays_off_is_a_fault(tmp_path):
    report = analyze_shop(tmp_path, *DOWN)
    assert report["postmortem"]["planned"] == []
    assert "SYS964" in [row["code"] for row in report["findings"]]


@pytest.mark.parametrize(("how", "is_planned"), [("rebooting", True), ("powering down", False)])
def test_where_commands_are_logged_only_a_reboot_needs_none(tmp_path, how, is_planned):
    report = analyze_shop(tmp_path, SUDO, (98.5, "n1", f"systemd-logind[8]: System is {how}."), *DOWN, *BACK)
    assert bool(report["postmortem"]["planned"]) == is_planned


@pytest.mark.parametrize("line", [complain(200), result(150, "n2", "monitor", "db", 7)], ids=["running", "fault"])
def test_the_same_error_is_listed_outside_of_a_good_boot(tmp_path, line):
    report = analyze_shop(tmp_path, *DOWN, complain(131), *BACK, line)
    assert [row["count"] for row in report["open_lines"]] == [1]


@pytest.mark.parametrize(("served", "stops"), [(40, 0), (15, 1)])
def test_a_clone_that_settles_in_the_first_start_is_no_stop(tmp_path, served, stops):
    steps = [
        (10, "n1", "start"),
        (10, "n2", "start"),
        (12, "n2", "promote"),
        (20, "n2", "demote"),
        (25, "n1", "promote"),
    ]
    start = [*startup(0, "n1"), *startup(0, "n2"), *join(2, 5), *start_shop(served, "n1")]
    report = analyze_shop(tmp_path, *(result(*step, "disk") for step in steps), start=start)
    assert len(report["postmortem"]["other_stops"]) == stops


@pytest.mark.parametrize(("state", "is_routine"), [("TearDown", True), ("NetworkFailure", False)])
def test_drbd_may_see_the_socket_close_before_its_peer_says_why(tmp_path, state, is_routine):
    closed = (104, "n2", "kernel: error: drbd r0: meta connection shut down by peer.")
    left = (104.1, "n2", f"kernel: drbd r0: peer( Secondary -> Unknown ) conn( Connected -> {state} )")
    assert (analyze_shop(tmp_path, closed, left)["postmortem"]["mood"] == "healthy") == is_routine


@pytest.mark.parametrize(("nodes", "stops"), [(["n1"], 0), (["n1", "n2"], 1)])
def test_a_clone_from_before_the_logs_is_down_only_if_all_nodes_stopped_it(tmp_path, nodes, stops):
    planned = (99, "n1", "pacemaker-schedulerd[64]:  notice:  * Stop       disk:0     ( n1 )")
    lines = [result(at, node, task, "disk") for node in nodes for at, task in ((100, "stop"), (150, "start"))]
    assert len(analyze_shop(tmp_path, planned, *lines)["postmortem"]["other_stops"]) == stops
