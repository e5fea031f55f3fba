"""The ends of daemons that only their own last messages show."""

import pytest

from pcmklog.state.nodes.absences import read_absences
from pcmklog.state.sequences.daemon_run import read_runs
from pcmklog.state.sequences.record import list_sequences
from tests.support.logs import loaded

START = [
    ("00:00", "corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"),
    ("00:01", "pacemakerd[50]:  notice: Starting Pacemaker 1.1.24"),
    ("00:01", "pacemakerd[50]:  info: Forked child 51 for process attrd"),
    ("00:01", "pacemakerd[50]:  info: Forked child 52 for process crmd"),
]
CPG_FAILED = "error: Connection to the CPG API failed: Library error (2)"
COLLAPSE = [
    ("05:00", "pacemakerd[50]:  error: Connection destroyed"),
    ("05:00", "pacemakerd[50]:  notice: Shutting down Pacemaker"),
]


def load_lines(folder, *lines):
    return loaded(folder, {"n1/messages": "".join(f"Nov  2 10:{at} n1 {text}\n" for at, text in (*START, *lines))})


def read_end(store, pid):
    (run,) = (run for run in read_runs(store) if run.pid == pid)
    return run.how, run.status, run.end_sign


def test_a_daemon_that_lost_corosync_has_exited_and_a_silent_one_has_not(tmp_path):
    store = load_lines(tmp_path, ("05:00", f"attrd[51]:  {CPG_FAILED}"))
    assert read_end(store, 51) == ("exited", None, "complaint")
    assert read_end(store, 52) == ("running", None, None)


def test_a_daemon_that_logs_its_exit_status(tmp_path):
    exiting = "crmd[52]:  notice: Forcing immediate exit with status 67: Link has been severed"
    store = load_lines(tmp_path, ("05:00", f"crmd[52]:  {CPG_FAILED}"), ("05:01", exiting))
    assert read_end(store, 52) == ("exited", 67, "exit-message")


@pytest.mark.parametrize("pid", [51, 99])
def test_a_complaint_is_no_end_if_the_daemon_logs_again_much_later(tmp_path, pid):
    later = ("09:00", f"attrd[{pid}]:  notice: Node n2 state is now member")
    store = load_lines(tmp_path, ("05:00", f"attrd[51]:  {CPG_FAILED}"), later)
    assert read_end(store, 51) == ("running", None, None)


def test_the_complaint_of_another_process_ends_no_run(tmp_path):
    store = load_lines(tmp_path, ("00:02", f"attrd[99]:  {CPG_FAILED}"))
    assert read_end(store, 51) == ("running", None, None)


@pytest.mark.parametrize(("before", "how"), [(COLLAPSE, "exited"), (COLLAPSE[1:], "stopped")])
def test_an_error_exit_is_no_orderly_stop_if_pacemakerd_only_stops_for_the_loss_of_corosync(tmp_path, before, how):
    store = load_lines(tmp_path, *before, ("05:01", "pacemakerd[50]:  error: attrd[51] exited with status 1 (Error)"))
    assert read_end(store, 51) == (how, 1, None)


def test_a_shutdown_in_which_pacemakerd_gives_up_has_failed(tmp_path):
    store = load_lines(tmp_path, *COLLAPSE, ("05:01", f"pacemakerd[50]:  {CPG_FAILED}"))
    assert read_end(store, 50) == ("exited", None, "complaint")
    assert [one.outcome for one in list_sequences(store) if one.kind == "shutdown"] == ["failed"]


def test_a_daemon_with_a_fatal_failure_was_not_stopped_by_the_shutdown_that_follows(tmp_path):
    fatal = ("05:00", "pacemakerd[50]:  warning: Shutting cluster down because attrd[51] had fatal failure")
    store = load_lines(tmp_path, fatal, COLLAPSE[1], ("05:02", "pacemakerd[50]:  notice: Shutdown complete"))
    assert read_end(store, 51) == ("exited", None, "fatal-failure")
    assert read_end(store, 52) == ("stopped", None, None)


def test_a_corosync_that_aborts_before_it_is_ready_has_ended_but_was_never_a_member(tmp_path):
    abort = "corosync[40]:   [pcmk  ] CRIT: spawn_child: Assertion failure line 146: child->pid != -1"
    store = loaded(tmp_path, {"n1/messages": "".join(f"Nov  2 10:00:00 n1 {text}\n" for text in (START[0][1], abort))})
    assert read_end(store, 40) == ("killed", None, "abort")
    assert not read_absences(store)


def test_a_corosync_is_not_the_child_of_the_one_that_it_replaced(tmp_path):
    store = load_lines(tmp_path, ("05:00", START[0][1].replace("[40]", "[80]")))
    old, new = (run for run in read_runs(store) if run.role == "messaging")
    assert (old.how, new.parent, new.replaced) == ("lost", None, old.id)
