"""Members and releases hold for a time."""

import pytest

from pcmklog.report import facts
from pcmklog.state.releases.installed import find_unfinished_upgrades
from tests.support.reconfiguring import shutdown, start, update, write_nodelist
from tests.support.shop import analyze_shop, controller, corosync, examine_shop, join, result

pytestmark = pytest.mark.slow

ALONE = {"n2/corosync.conf": write_nodelist("n2")}
LEAVES = [
    (300, "n2", "pacemaker-schedulerd[64]:  notice: Scheduling shutdown of node n1"),
    *shutdown(300, "n1"),
    corosync(309, "n2", "[TOTEM ] A new membership (2.9) was formed. Members left: 1"),
    corosync(309, "n2", "[QUORUM] Members[1]: 2"),
    controller(309, "n2", "Node n1 state is now lost | nodeid=1 previous=member source=x"),
    controller(309, "n2", "do_shutdown of peer n1 is complete"),
]


def upgrade(at, node):
    return [*shutdown(at, node), *start(at + 20, node, "3.0.0"), *join(at + 23, at), publish(at + 25, node, "3.20.0")]


def publish(at, node, value):
    return at, node, f"pacemaker-attrd[63]:  notice: Setting #feature-set[{node}]: (unset) -> {value}"


def select(report, prefix):
    return [finding for finding in report["findings"] if finding["code"].startswith(prefix)]


def test_the_differences_of_a_finished_upgrade_have_an_end(tmp_path):
    found = select(
        analyze_shop(tmp_path, publish(5, "n1", "3.16.1"), *upgrade(100, "n2"), *upgrade(200, "n1")),
        ("VER305", "VER312"),
    )
    assert {(finding["code"], finding["severity"]) for finding in found} == {("VER305", "info"), ("VER312", "info")}
    assert all(" to 10:03:28: " in finding["title"] for finding in found)


def test_an_upgrade_is_unfinished_while_the_old_node_is_only_down(tmp_path):
    assert select(analyze_shop(tmp_path, *upgrade(100, "n2"), *LEAVES), "VER305")[0]["severity"] == "warning"


def test_a_node_that_had_crashed_ran_no_release(tmp_path):
    boot = (200, "n1", "kernel: Linux version 6.1.0 (gcc) #1 SMP"), *start(220, "n1", "3.0.0")
    assert not select(analyze_shop(tmp_path, *shutdown(100, "n2"), *start(120, "n2", "3.0.0"), *boot), "VER")


def test_the_release_of_a_removed_node_does_not_count(tmp_path):
    lines = *upgrade(100, "n2"), *LEAVES
    assert not find_unfinished_upgrades(examine_shop(tmp_path / "a", *lines, more=ALONE).store)
    assert "2.1.5" not in facts.format_releases(analyze_shop(tmp_path / "b", *lines, more=ALONE))


def test_a_removed_node_is_not_missing(tmp_path):
    assert not select(analyze_shop(tmp_path / "a", *LEAVES, nodes=["n2"], more=ALONE), "LOG001")
    listed = {"n2/corosync.conf": write_nodelist("n1", "n2")}
    assert select(analyze_shop(tmp_path / "b", *LEAVES, nodes=["n2"], more=listed), "LOG001")


def test_the_files_of_a_removed_node_count_only_if_it_is_started_again(tmp_path):
    more = ALONE | {"n1/corosync.conf": write_nodelist("n1", "n2")}
    assert not select(analyze_shop(tmp_path / "a", *LEAVES, more=more), "CFG704")
    assert select(analyze_shop(tmp_path / "b", *LEAVES, *start(400, "n1")[:2], more=more), "CFG704")


def test_the_stop_on_a_removed_node_is_read_from_the_cib_lines_of_its_peer(tmp_path):
    log = "".join(
        f"Nov 02 10:04:{second}.000 n2 pacemaker-based [60] (cib_perform_op) \tinfo: +  /cib/status/node_state[@id='1']"
        f"/lrm_rsc_op[@id='db_last_0']:  @operation_key=db_stop_0, @transition-magic={magic};5:2:0:5f72, @on_node=n1\n"
        for second, magic in ((10, "-1:193"), (12, "0:0"))
    )
    more = ALONE | {"n2/cib.xml": "", "n2/pacemaker.log": log}
    store = examine_shop(tmp_path, result(256, "n2", "start", "db"), *LEAVES, nodes=["n2"], more=more).store
    assert [(row.source, row.target, row.seconds) for row in store.table("outage")] == [("n1", "n2", 6)]


def test_no_logs_are_wanted_of_a_node_that_was_added_after_the_fault(tmp_path):
    added = update(400, 2, '++ /cib/configuration/nodes:  <node id="3" uname="n3"/>')
    more = {"n2/corosync.conf": write_nodelist("n1", "n2", "n3")}
    report = analyze_shop(tmp_path, result(100, "n1", "monitor", "db", 7), *added, more=more)
    assert [node["name"] for node in report["nodes"] if "added" in node] == ["n3"]
    assert not [row for row in report["lacks"] if "n3" in row["what"]]
