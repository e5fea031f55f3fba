"""Facts that the timeline gets only from a less obvious witness."""

from pcmklog.state.host.commands.logged import changes_cluster
from tests.support.shop import LOST, QUIET, RUNNING, fence, result, stop
from tests.support.timelines import list_rows, read_entries


def test_a_failed_probe_does_not_place_a_service_on_the_node_that_is_then_fenced(tmp_path):
    moved = *stop(50, "n1", "db"), result(53, "n2", "start", "db"), *stop(50, "n1", "vip")
    plan = 299.5, "n2", "pacemaker-schedulerd[64]:  notice: Actions: Recover    db    ( n1 -> n2 )"
    failed = result(296, "n1", "probe", "db", 1), *stop(297, "n2", "db"), *stop(297, "n1", "db", 0.5, rc=1)
    lines = *QUIET, *moved, *failed, plan, *fence(300), *LOST[:4], result(325, "n2", "start", "db")
    rows = list_rows(read_entries(tmp_path, *lines), "service-down", since=200)
    assert rows == [(297, "n2", "db went down.")]


def test_an_old_executor_shows_the_operations_that_its_controller_does_not_log(tmp_path):
    def finish(at, task):
        return at, "n1", f"lrmd: [43]: info: operation {task}[8] on db for client 46: pid 137 exited with return code 0"

    entries = read_entries(tmp_path, finish(30, "start"), finish(100, "stop"), start=RUNNING[:-3])
    assert list_rows(entries, "service-down") == [(100, "n1", "db went down.")]


def test_pushing_a_cib_changes_the_cluster_but_saving_one_does_not():
    assert changes_cluster("pcs cluster cib-push cib.xml --config")
    assert not changes_cluster("pcs cluster cib cib.xml")
    assert changes_cluster("pcs cluster config update totem token=12000")
    assert not changes_cluster("pcs cluster config")
