"""A plan starts a cluster that was stopped after its incident, and warns only of daemons that can be left."""

import pytest

from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import FAILED, analyze_shop, corosync, stop


def shut_down(at, node):
    return [
        (at, node, "pacemakerd[50]:  notice: Shutting down Pacemaker"),
        (at + 5, node, "pacemakerd[50]:  notice: Shutdown complete"),
        corosync(at + 6, node, "[MAIN  ] Node was shut down by a signal"),
        corosync(at + 7, node, "[MAIN  ] Corosync Cluster Engine exiting normally"),
    ]


ALL_STOPPED = [*shut_down(400, "n2"), *stop(421, "n1", "vip"), *stop(423, "n1", "db"), *shut_down(420, "n1")]


def list_starts(report):
    incidents = report["postmortem"]["incidents"]
    return [step for incident in incidents for step in incident["now"] if "start the cluster on" in step.lower()]


def test_a_cluster_that_was_stopped_after_an_incident_is_started_if_it_is_meant_to_run(tmp_path):
    running = analyze_shop(tmp_path / "running", *FAILED)
    stopped = analyze_shop(tmp_path / "stopped", *FAILED, *ALL_STOPPED)
    [start] = list_starts(stopped)
    assert "should run again, start the cluster on n1 and n2" in start
    assert "`systemctl start corosync pacemaker`" in start
    assert stopped["postmortem"]["incidents"][0]["now"] == [start]
    for key in ("root_causes", "next"):
        assert stopped["verdict"][key] == running["verdict"][key]


@pytest.mark.parametrize("lines", [ALL_STOPPED, [*FAILED, *shut_down(400, "n2")]], ids=["healthy", "one node runs"])
def test_no_start_is_advised_without_an_incident_or_while_a_node_runs(tmp_path, lines):
    report = analyze_shop(tmp_path, *lines)
    assert not list_starts(report)
    assert "was stopped on all nodes at the end" not in str(report)


@pytest.mark.slow
def test_a_restoring_step_comes_before_the_start_of_a_stopped_cluster():
    *repairs, start = sample_report(SAMPLES / "daemons/started-twice.tar.bz2")["postmortem"]["incidents"][0]["now"]
    assert repairs
    assert "should run again, start the cluster on" in start


@pytest.mark.slow
def test_a_controller_that_was_never_forked_gets_no_warning():
    steps = sample_report(SAMPLES / "old_stacks/fork-failed.tar.bz2")["postmortem"]["incidents"][0]["now"]
    [step] = (step for step in steps if "leftover daemons" in step)
    assert "crmd" not in step.rpartition("`")[2]
    assert "kill <pid>" in step
