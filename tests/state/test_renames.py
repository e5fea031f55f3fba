"""A renamed node or resource is one thing."""

import pytest

from pcmklog.pipeline import assemble_report, examine
from pcmklog.state.renames import list_renames
from pcmklog.state.resources.tables import index_services, list_outages
from tests.support.reconfiguring import add, delete, shutdown, start, update, write_nodelist
from tests.support.shop import controller, examine_shop, result, stop, write_shop

RENAME = update(100, 2, delete("vip"), add("addr"))


def list_names(store):
    return [(rename.kind, rename.old, rename.new) for rename in list_renames(store)]


def examine_renamed(folder, *lines, rotated=False, more=None):
    """n1 is shut down, and its log goes on as that of m1."""
    root = write_shop(folder, *shutdown(100, "n1"), *start(200, "m1"), *lines, nodes=("n1", "n2", "m1"), more=more)
    old, new = root / "n1/messages", root / "m1/messages"
    if not rotated:
        old.write_text(old.read_text() + new.read_text())
    old.replace(root / "m1/messages.1" if rotated else new)
    return examine([root])


@pytest.mark.parametrize("rotated", [False, True])
def test_a_machine_that_starts_under_another_name_is_one_node(tmp_path, rotated):
    done = examine_renamed(tmp_path, rotated=rotated)
    assert list_names(done.store) == [("node", "n1", "m1")]
    nodes = assemble_report(done, None)["nodes"]
    assert {node["name"]: node.get("former_names") for node in nodes} == {"m1": ["n1"], "n2": None}
    assert {run.node for run in done.store.table("resource_run")} == {"m1"}


def test_a_node_may_get_a_new_name_on_the_same_host_if_its_peers_know_it(tmp_path):
    probe = controller(210, "n1", "Result of probe operation for db on m1: Not running")
    lines = *shutdown(100, "n1"), *start(200, "n1")[:2], probe
    assert not list_names(examine_shop(tmp_path / "a", *lines).store)
    store = examine_shop(tmp_path / "b", *lines, controller(205, "n2", "Node m1 state is now member")).store
    assert list_names(store) == [("node", "n1", "m1")]


def test_a_machine_may_get_a_name_that_differs_from_its_peer_only_in_the_domain(tmp_path):
    root = write_shop(tmp_path, *shutdown(100, "n1"), *start(200, "m1"), nodes=("n1", "n2", "m1"))
    names = {"m1": "db.fra.example.com", "n2": "db.ams.example.com"}
    (root / "m1/corosync.conf").write_text(write_nodelist(*names))
    (root / "n1/messages").replace(root / "m1/messages.1")
    (root / "n2/cib.xml").unlink()
    for old, new in names.items():
        (root / old).rename(root / new)
        for file in root.glob("*/*"):
            file.write_text(file.read_text().replace(old, new))
    store = examine([root]).store
    assert list_names(store) == [("node", "n1", names["m1"])]
    assert {row.name for row in store.table("node")} == {*names.values()}


def test_a_cloned_machine_is_another_node(tmp_path):
    assert not list_names(examine_renamed(tmp_path / "a", controller(205, "m1", "Node n1 state is now member")).store)
    listed = {"m1/corosync.conf": write_nodelist("n1", "n2", "m1")}
    assert not list_names(examine_renamed(tmp_path / "b", more=listed).store)


def test_a_resource_that_is_stopped_and_renamed_has_one_outage(tmp_path):
    store = examine_shop(tmp_path, *stop(90, "n1", "vip"), *RENAME, result(110, "n1", "start", "addr")).store
    assert list_names(store) == [("resource", "vip", "addr")]
    assert [(row.resource, row.cause, row.seconds) for row in list_outages(store)] == [("addr", "stopped", 20)]
    assert "vip" not in index_services(store)


def test_the_stop_of_the_old_name_takes_the_service_down(tmp_path):
    recovery = result(150, "n1", "monitor", "addr", 7), *stop(151, "n1", "addr"), result(160, "n1", "start", "addr")
    store = examine_shop(
        tmp_path, *RENAME, result(101, "n1", "probe", "addr"), *stop(120, "n1", "vip"), *recovery
    ).store
    assert [(row.resource, row.cause, row.seconds) for row in list_outages(store)] == [("addr", "failed", 40)]


def test_what_was_started_apart_survives_the_stop_of_the_old_name(tmp_path):
    apart = result(101, "n1", "probe", "addr", 7), result(102, "n1", "start", "addr")
    assert not list_outages(examine_shop(tmp_path, *RENAME, *apart, *stop(103, "n1", "vip")).store)


@pytest.mark.parametrize("added", [[add("addr", "Route")], [add("one"), add("two")], [add("vip")]])
def test_another_agent_two_successors_or_a_move_are_no_rename(tmp_path, added):
    assert not list_names(examine_shop(tmp_path, *update(100, 2, delete("vip"), *added)).store)
