"""The process that logged a fork is the parent, and a daemon that was never forked has the name of its version."""

from itertools import count

import pytest

from pcmklog.model import Event
from pcmklog.parsers.daemons import get_daemon_name
from pcmklog.state.sequences.run_tracker import RunTracker

SYSLOG, DETAIL_LOG = 1, 2


def log(at, pid, kind, source=SYSLOG, daemon="pacemakerd"):
    return Event(round(at * 1000), "node1", at, at, daemon, "", pid, kind, "info", "", {}, source, 1)


def fork(at, parent, child, daemon="pacemakerd"):
    return log(at, parent, "child.forked", DETAIL_LOG, daemon)._replace(fields={"child": "cib", "pid": str(child)})


def track(*events):
    return {run.pid: run for run in RunTracker("node1", count(1)).track(events)}


@pytest.mark.parametrize("has_earlier_run", [False, True])
def test_a_fork_belongs_to_the_pacemakerd_whose_banner_syslog_dates_later(has_earlier_run):
    earlier = [log(10, 40, "pacemakerd.started"), log(20, 40, "pacemakerd.stopped")] if has_earlier_run else []
    runs = track(*earlier, fork(100, 50, 51), log(100.004, 50, "pacemakerd.started"))
    assert runs[51].parent == runs[50].id
    assert runs[50].began == runs[51].began == 100
    assert runs[50].how == runs[51].how == "running"


def test_a_daemon_that_exits_before_the_late_banner_has_one_run():
    exited = log(100.002, 50, "child.exited", DETAIL_LOG)._replace(fields={"child": "cib", "pid": "51", "status": "1"})
    runs = track(fork(100, 50, 51), exited, log(100.004, 50, "pacemakerd.started"))
    assert (runs[51].parent, runs[51].began, runs[51].how) == (runs[50].id, 100, "exited")


def test_a_fork_before_a_boot_stays_with_the_earlier_pacemakerd_of_that_pid():
    events = [log(10, 50, "pacemakerd.started"), fork(90, 50, 51), log(100, 50, "pacemakerd.started")]
    first, child, second = RunTracker("node1", count(1)).track(events)
    assert (child.parent, second.began) == (first.id, 100)


@pytest.mark.parametrize("daemon", ["pacemakerd", "corosync"])
def test_a_parent_that_started_before_the_log_is_known_from_its_fork(daemon):
    runs = track(fork(100, 50, 51, daemon))
    assert (runs[50].daemon, runs[50].began, runs[51].parent) == (daemon, None, runs[50].id)


def test_a_pacemakerd_that_has_stopped_is_not_the_parent_of_a_later_fork():
    runs = track(log(10, 40, "pacemakerd.started"), log(20, 40, "pacemakerd.stopped"), fork(100, 50, 51))
    assert runs[51].parent == runs[50].id


def test_a_pacemakerd_without_a_banner_has_one_run_from_its_invocation_on():
    parent, child = RunTracker("node1", count(1)).track([log(99, 50, "pacemakerd.invoked"), fork(100, 50, 51)])
    assert (parent.began, parent.how, child.parent) == (99, "running", parent.id)


def test_an_adopted_daemon_keeps_the_pacemakerd_that_forked_it():
    adopted = log(101, 60, "child.adopted")._replace(fields={"child": "cib", "pid": "51"})
    runs = track(log(10, 50, "pacemakerd.started"), fork(11, 50, 51), log(100, 60, "pacemakerd.started"), adopted)
    assert (runs[51].forked_by, runs[51].parent) == (runs[50].id, runs[60].id)


@pytest.mark.parametrize(
    ("role", "version", "name"),
    [("controller", "1.1.7", "crmd"), ("fencer", "1.1.24", "stonith-ng"), ("cib", "2.0.0", "pacemaker-based")],
)
def test_a_daemon_has_the_name_of_its_version(role, version, name):
    assert get_daemon_name(role, version) == name
