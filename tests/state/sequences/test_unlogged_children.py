"""Syslog lacks the lines with which pacemakerd tells the fork and the clean exit of a daemon; it still has its runs."""

import pytest

from tests.support.logs import COROSYNC_START, COROSYNC_STOP, bundle, loaded, text
from tests.support.reports import analyze_briefly


def log(at, program, said):
    return at, f"node1 {program}:  {said}"


def corosync(at, lines):
    return [log(at + seconds, "corosync[40]", said) for seconds, said in lines]


def start(at, pid):
    return [
        log(at, f"pacemakerd[{pid}]", "notice: Starting Pacemaker 2.1.5"),
        log(at + 1, f"pacemaker-based[{pid + 1}]", "notice: Connecting to corosync cluster infrastructure"),
        log(at + 2, f"pacemaker-controld[{pid + 6}]", "notice: State transition S_PENDING -> S_NOT_DC"),
    ]


def stop(at, pid):
    return [
        log(at, f"pacemakerd[{pid}]", "notice: Shutting down Pacemaker"),
        log(at, f"pacemakerd[{pid}]", "notice: Stopping pacemaker-controld"),
        log(at + 1, f"pacemaker-controld[{pid + 6}]", "notice: State transition S_NOT_DC -> S_STOPPING"),
        log(at + 2, f"pacemakerd[{pid}]", "notice: Stopping pacemaker-based"),
        log(at + 3, f"pacemakerd[{pid}]", "notice: Shutdown complete"),
    ]


def list_controllers(tmp_path, lines):
    store = loaded(tmp_path, {"node1/messages": text(lines)})
    lives = (life for life in store.table("life") if life.role == "controller")
    return [(life.pid, life.began and life.began % 3600, life.ended and life.ended % 3600, life.how) for life in lives]


@pytest.mark.slow
@pytest.mark.parametrize("pid", [50, 150], ids=["the same pids", "other pids"])
def test_the_daemons_run_from_the_start_of_pacemakerd_to_its_complete_shutdown(tmp_path, pid):
    lines = [*start(10, 50), *stop(100, 50), *start(200, pid)]
    assert list_controllers(tmp_path, lines) == [(56, 10, 101, "stopped"), (pid + 6, 200, None, "running")]


def test_a_daemon_that_was_killed_is_followed_by_the_next_that_logs(tmp_path):
    killed = log(50, "pacemakerd[50]", "warning: pacemaker-controld[56] terminated with signal 9 (Killed)")
    again = log(53, "pacemaker-controld[77]", "notice: State transition S_PENDING -> S_NOT_DC")
    lives = list_controllers(tmp_path, [*start(10, 50), killed, again])
    assert lives == [(56, 10, 50, "killed"), (77, 50, None, "running")]


def test_a_new_pacemakerd_has_new_daemons_unless_it_adopts_them(tmp_path):
    adopted = log(100.5, "pacemakerd[90]", "notice: Tracking existing pacemaker-controld process (pid=56)")
    lives = list_controllers(tmp_path, [*start(10, 50), start(100, 90)[0], adopted, *start(200, 150)])
    assert [(pid, how) for pid, _, _, how in lives] == [(56, "lost"), (156, "running")]


def test_a_daemon_of_a_pacemakerd_that_ran_before_the_log_has_no_begin(tmp_path):
    assert list_controllers(tmp_path, stop(100, 50)) == [(56, None, 101, "stopped")]


def test_corosync_that_is_stopped_under_a_restarted_pacemaker_is_still_found(tmp_path):
    lost = log(300.5, "pacemaker-controld[156]", "error: Connection to the CPG API failed: Library error (2)")
    lines = [*corosync(0, COROSYNC_START), *start(10, 50), *stop(100, 50), *start(200, 150), lost]
    report = analyze_briefly([bundle(tmp_path, {"node1/messages": text([*lines, *corosync(300, COROSYNC_STOP)])})])
    assert "ORD101" in {finding["code"] for finding in report["findings"]}


@pytest.mark.slow
@pytest.mark.parametrize("late", [1, 5], ids=["the last line", "all lines"])
def test_lines_that_syslog_stamps_after_the_exit_of_pacemakerd_begin_no_second_run(tmp_path, late):
    exited = log(103, "pacemakerd[50]", "info: Exiting pacemakerd | with status 0 (CRM_EX_OK: OK)")
    lines = [(103, said) for _, said in stop(100, 50)]
    lines.insert(len(lines) - late, exited)
    store = loaded(tmp_path, {"node1/messages": text([*start(10, 50), *lines])})
    assert [life.how for life in store.table("life") if life.role == "mcp"] == ["stopped"]
    assert all(life.how == "stopped" for life in store.table("life"))
