"""The report tells where logs are missing, and concludes nothing from that time."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from tests.support.documents import cut_section, fold
from tests.support.logs import bundle

CONTROLLER = "pacemaker-controld[65]: notice:"
STOPPED = f"{CONTROLLER} Transition 4 action 7 (db_stop_0 on node2) confirmed: ok"
FAILED = f"{CONTROLLER} Transition 3 action 5 (db_monitor_10000 on node2): expected 'ok' but got 'not running'"
BEGIN = [
    (1, "corosync[40]:   [TOTEM ] A new membership (1.9) was formed. Members joined: 1 2"),
    (1, "corosync[40]:   [QUORUM] Members[2]: 1 2"),
    (3, "pacemakerd[50]: notice: Quorum acquired"),
    (5, f"{CONTROLLER} State transition S_PENDING -> S_NOT_DC"),
    *((at, "app[7]: tick") for at in range(30, 101)),
]
SHUTDOWN = [
    (200, "systemd[1]: Stopped target Multi-User System."),
    (200, "pacemakerd[50]: notice: Shutting down Pacemaker"),
    (202, STOPPED.replace("stop", "start")),
    (204, "pacemakerd[50]: notice: Shutdown complete"),
    (205, "corosync[40]:   [SERV  ] Unloading all Corosync service engines."),
    (206, "corosync[40]:   [MAIN  ] Corosync Cluster Engine exiting normally"),
]
LATER = (600, "app[7]: tick")


def analyze_logs(folder, **logs):
    files = {
        f"{node}/messages": "".join(f"Nov  2 10:{at // 60:02}:{at % 60:02} {node} {text}\n" for at, text in sorted(own))
        for node, own in logs.items()
    }
    return analyze([bundle(folder, files)], jobs=1)


def select(report, code):
    return [(one["severity"], one["title"]) for one in report["findings"] if one["code"] == code]


def read(report, view="text"):
    return fold(render(report, view))


@pytest.fixture(scope="module")
def early(tmp_path_factory):
    started = [
        (80, "mysql(db)[464]: ERROR: Datadir /srv/db doesn't exist"),
        (80, f"{CONTROLLER} Result of probe operation for db on node2: not running"),
        (90, f"{CONTROLLER} Result of start operation for db on node2: ok"),
    ]
    failed = [(120, FAILED), (121, STOPPED), LATER]
    return analyze_logs(tmp_path_factory.mktemp("early"), node1=BEGIN + failed, node2=BEGIN + started)


@pytest.mark.parametrize("view", ["text", "postmortem", "html", "json"])
def test_each_view_says_that_logs_end_early(early, view):
    assert "The logs of node2 end at 10:01:40, before node1 logged an operation on node2 at 10:02:01." in read(
        early, view
    )


def test_the_missing_time_is_asked_for_once(early):
    needed = [text for text in early["postmortem"]["needed"] if text.startswith("the logs of node2")]
    assert needed == ["the logs of node2 from Nov 2 10:01:40 to 10:10:00"]


def test_logs_that_had_ended_are_not_searched(early):
    assert cut_section(render(early, "text"), "What happened")
    assert "logs of node2 end at 10:01:40, before the failure." in read(early)
    assert early["incidents"][0]["diagnosis"]["searched"] is None


def test_a_probe_from_before_the_start_gives_no_reason(early):
    assert select(early, "RSC803")
    assert "Datadir" not in str(select(early, "RSC803"))


def test_a_hole_is_told_and_drawn(tmp_path):
    report = analyze_logs(tmp_path, node1=[*BEGIN, (300, STOPPED)], node2=[*BEGIN, LATER])
    title = "The logs of node2 have no line from 10:01:40 to 10:10:00, although node1 logged an operation on node2 at"
    assert select(report, "LOG002") == [("warning", f"{title} 10:05:00.")]
    assert [[gap["witnesses"][0]["node"] for gap in row["gaps"]] for row in report["logs"]] == [[], ["node1"]]
    assert "logs have a gap of 8 minutes 20 seconds" in read(report, "html")


def test_logs_that_begin_late_are_a_note_if_nothing_failed_before(tmp_path):
    both = [(at + 200, text) for at, text in BEGIN]
    report = analyze_logs(tmp_path, node1=[(9, STOPPED.replace("stop", "start")), *both], node2=both)
    title = "The logs of node2 begin at 10:03:21, after node1 logged an operation on node2 at 10:00:09."
    assert select(report, "LOG002") == [("info", title)]


def test_a_shutdown_is_found_when_the_logs_of_the_peer_have_ended(tmp_path):
    [(_, title)] = select(analyze_logs(tmp_path, node1=BEGIN + SHUTDOWN, node2=BEGIN), "SYS964")
    assert title.startswith("node1 was shut down cleanly at 10:03:20, and these logs do not show its return")


def test_a_shutdown_is_found_in_logs_without_an_earlier_membership(tmp_path):
    seen = [(206, f"{CONTROLLER} Node node1 state is now lost"), LATER]
    [(_, title)] = select(analyze_logs(tmp_path, node1=BEGIN[4:] + SHUTDOWN, node2=seen), "SYS964")
    assert title.startswith("node1 was shut down cleanly at 10:03:20, and has not come back")


def test_a_reset_is_found_in_logs_that_begin_after_the_startup(tmp_path):
    lines = [
        (10, f"{CONTROLLER} State transition S_TRANSITION_ENGINE -> S_IDLE"),
        *((at, "app[7]: tick") for at in range(30, 101)),
        (200, "kernel: Linux version 6.1.0-18-amd64 (builder@example.com)"),
        (210, "corosync[41]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"),
    ]
    [(_, title)] = select(analyze_logs(tmp_path, node1=lines), "ORD109")
    assert title.startswith("Node node1 went down uncleanly")


@pytest.mark.parametrize(("failed", "count"), [(200, 1), (50, 0)], ids=["new", "synchronised"])
def test_the_first_failure_that_a_node_reports_is_work(tmp_path, failed, count):
    said = f"Setting last-failure-db#monitor_10000[node2]: (unset) -> {1793613600 + failed} | from node2"
    own = (20, "pacemaker-attrd[63]: notice: Node node1 state is now member")
    told = (200, f"pacemaker-attrd[63]: notice: {said} with no write delay")
    assert (
        len(select(analyze_logs(tmp_path, node1=[*BEGIN, told, LATER], node2=[*BEGIN, own, LATER]), "LOG002")) == count
    )


@pytest.mark.parametrize(("lost_at", "is_gap"), [(22, True), (39, False)])
def test_quiet_seconds_before_lost_lines_are_no_gap(tmp_path, lost_at, is_gap):
    def write(seconds):
        text = "n1 pacemaker-controld[65]:  notice: Result of probe operation for r{} on n1: Not running\n"
        return "".join(f"2026-11-02T10:00:{at:06.3f}+00:00 {text.format(round(at * 10))}" for at in sorted(seconds))

    both = [*range(20), 40, 41]
    files = {"n1/messages": write(both), "n1/ha-log": write([*both, *(lost_at + n / 10 for n in range(4))])}
    assert any(finding["code"] == "LOG002" for finding in analyze([bundle(tmp_path, files)])["findings"]) == is_gap


def test_the_logs_of_a_gap_are_asked_for_once(tmp_path):
    started = [(90, f"{CONTROLLER} Result of start operation for db on node2: ok")]
    report = analyze_logs(tmp_path, node1=[*BEGIN, (121, STOPPED), LATER], node2=[*BEGIN, *started, LATER])
    assert [severity for severity, _ in select(report, "LOG002")] == ["warning"]
    assert not report["incidents"]
    assert read(report).count("crm_report --from") == 1


@pytest.mark.parametrize(("goes_on_at", "is_gap"), [(22.5, False), (39, True)])
def test_a_log_that_goes_on_at_once_after_a_lost_burst_has_no_gap(tmp_path, goes_on_at, is_gap):
    def write(seconds):
        text = "n1 pacemaker-controld[65]:  notice: Result of probe operation for r{} on n1: Not running\n"
        return "".join(f"2026-11-02T10:00:{at:06.3f}+00:00 {text.format(round(at * 10))}" for at in seconds)

    other = f"2026-11-02T10:00:{goes_on_at:06.3f}+00:00 n1 systemd[1]: Started corosync.service - Corosync.\n"
    files = {
        "n1/messages": write(range(20)) + other + write([40, 41]),
        "n1/ha-log": write([*range(20), 22.0, 22.1, 22.2, 22.3, 40, 41]),
    }
    assert any(finding["code"] == "LOG002" for finding in analyze([bundle(tmp_path, files)])["findings"]) == is_gap
