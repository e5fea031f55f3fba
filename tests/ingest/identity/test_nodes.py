"""Whose file it is, which year and which clock."""

import os
from datetime import UTC, datetime

import pytest

from pcmklog.analyze import load
from pcmklog.store import Store
from tests.support.logs import COROSYNC_START, bundle, corosync, loaded, text

PLUGIN = b"totem {\n version: 2\n}\nservice {\n name: pacemaker\n ver: %s\n}\n"

BANNER = "corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"


def nodes(store):
    return {row.name: row.stack for row in store.rows("select * from node")}


def test_folders_name_nodes_and_full_names_are_the_same_node(tmp_path):
    files = {
        "report/node1.example.com/corosync.log": text(corosync(0, COROSYNC_START, "node1")),
        "report/node2/corosync.log": text(corosync(0, COROSYNC_START, "node2")),
    }
    assert len(nodes(loaded(tmp_path, files))) == 2


def test_a_central_log_has_the_lines_of_several_nodes(tmp_path):
    lines = corosync(0, COROSYNC_START, "node1") + corosync(1, COROSYNC_START, "node2")
    assert set(nodes(loaded(tmp_path, {"all.log": text(lines)}))) == {"node1", "node2"}


def test_a_folder_of_a_system_is_no_node(tmp_path):
    files = {"node1/var/log/cluster/corosync.log": text(corosync(0, COROSYNC_START))}
    assert set(nodes(loaded(tmp_path, files))) == {"node1"}


def test_the_year_is_that_of_the_file(tmp_path):
    folder = bundle(tmp_path / "b", {"node1/corosync.log": text(corosync(0, COROSYNC_START))})
    when = datetime(2012, 11, 3, tzinfo=UTC).timestamp()
    os.utime(folder / "node1/corosync.log", (when, when))
    store = Store()
    load([folder], store)
    assert datetime.fromtimestamp(store.one("select min(ts) as ts from event").ts, UTC).year == 2012


def test_a_log_of_december_in_a_file_of_january_is_of_the_year_before(tmp_path):
    log = text(corosync(0, COROSYNC_START)).replace("Nov 02", "Dec 30")
    folder = bundle(tmp_path / "b", {"node1/corosync.log": log})
    when = datetime(2013, 1, 5, tzinfo=UTC).timestamp()
    os.utime(folder / "node1/corosync.log", (when, when))
    store = Store()
    load([folder], store)
    assert datetime.fromtimestamp(store.one("select min(ts) as ts from event").ts, UTC).year == 2012


def test_stamps_without_a_year_take_that_of_the_dated_lines_beside_them(tmp_path):
    bare = [f"Dec 31 23:{minute}:00 node1 {BANNER}" for minute in (10, 20)]
    dated = [f"2013-01-01T00:{minute}:00+00:00 node1 {BANNER}" for minute in (10, 20)]
    store = loaded(tmp_path, {"node1/messages": "\n".join([*bare, *dated, ""])})
    years = [datetime.fromtimestamp(row.ts, UTC).year for row in store.rows("select ts from event order by ts")]
    assert years == [2012, 2012, 2013, 2013]


def test_a_service_block_under_corosync_3_is_not_the_plugin(tmp_path):
    files = {"node1/corosync.conf": PLUGIN % b"0", "node1/corosync.log": text(corosync(0, COROSYNC_START))}
    assert nodes(loaded(tmp_path, files)) == {"node1": "corosync"}


@pytest.mark.slow
def test_the_configuration_tells_the_stack_where_the_log_does_not(tmp_path):
    log = "Nov 02 10:00:00 corosync [TOTEM ] A processor failed, forming new configuration.\n"
    for ver, stack in ((b"0", "plugin-v0"), (b"1", "plugin-v1")):
        folder = tmp_path / stack
        store = loaded(folder, {"node1/corosync.conf": PLUGIN % ver, "node1/corosync.log": log})
        assert nodes(store) == {"node1": stack}


def test_offsets_are_proved_by_common_memberships(tmp_path):
    ring = [
        (0.0, "[TOTEM ] A new membership (1.9) was formed. Members joined: 2"),
        (40.0, "[TOTEM ] A new membership (1.d) was formed. Members left: 3"),
    ]
    files = {
        "node1/corosync.log": text(corosync(10, ring, "node1")),
        "node2/corosync.log": text(corosync(57.3, ring, "node2")),
        "node3/corosync.log": text(corosync(10.001, ring, "node3")),
    }
    store = loaded(tmp_path, files)
    ahead = {row.node: row.offset_s for row in store.rows("select * from clock")}
    assert abs(ahead["node2"] - ahead["node1"] - 47.3) < 0.05
    at = [row.ts for row in store.rows("select ts from event where fields->>'ring' = '1.9'")]
    assert max(at) - min(at) < 0.1


FENCED = (
    "Operation 'reboot' targeting node2.example.com by n3 for pacemaker-controld.85@node1.example.com: OK (complete)"
)


def test_a_peer_with_its_domain_is_the_node_of_the_short_name(tmp_path):
    lines = [
        f"Nov 22 07:00:00 node1 {BANNER}",
        "Nov 22 07:00:02 node1 pacemaker-controld[85]:  notice: Node node2.example.com state is now lost",
        f"Nov 22 07:00:09 node1 pacemaker-fenced[81]:  notice: {FENCED}",
    ]
    files = {"node1/messages": "\n".join([*lines, ""]), "node2/messages": f"Nov 22 07:00:00 node2 {BANNER}\n"}
    store = loaded(tmp_path, files)
    assert set(nodes(store)) == {"node1", "node2"}
    assert {row.target for row in store.rows("select target from fencing")} == {"node2"}


def test_a_file_server_in_a_central_log_is_no_node_and_has_no_faults_of_the_cluster(tmp_path):
    oom = (
        "kernel: Out of memory: Killed process 41 (java) total-vm:1kB, anon-rss:1kB, file-rss:0kB, shmem-rss:0kB, UID:0"
    )
    lines = [f"Nov 22 07:00:00 node1 {BANNER}", *(f"Nov 22 07:00:0{n} files {oom}" for n in range(1, 5))]
    store = loaded(tmp_path, {"central.log": "\n".join([*lines, ""])})
    assert set(nodes(store)) == {"node1"}
    assert store.rows("select * from event where kind like 'kernel.%' or kind like 'memory.%'") == []


def test_a_host_that_a_peer_names_is_a_node_though_only_its_kernel_speaks(tmp_path):
    lines = [
        f"Nov 22 07:00:00 node1 {BANNER}",
        "Nov 22 07:00:02 node1 pacemaker-controld[85]:  notice: Node node2 state is now lost",
        "Nov 22 07:00:03 node2 kernel: INFO: task java:41 blocked for more than 120 seconds.",
    ]
    assert set(nodes(loaded(tmp_path, {"central.log": "\n".join([*lines, ""])}))) == {"node1", "node2"}


def test_headers_name_the_nodes_where_no_message_is_known(tmp_path):
    lines = [f"Nov 22 07:00:0{n} node1 corosync[40]:   [TOTEM ] Words that no release has logged {n}" for n in range(5)]
    assert set(nodes(loaded(tmp_path, {"messages": "\n".join([*lines, ""])}))) == {"node1"}


def test_a_node_that_is_alone_in_its_membership_has_its_id(tmp_path):
    lines = [f"Nov 22 07:00:00 node2 {BANNER}", "Nov 22 07:00:02 node2 corosync[40]:   [QUORUM] Members[1]: 2"]
    store = loaded(tmp_path, {"journal.txt": "\n".join([*lines, ""])})
    assert [(row.nodeid, row.name) for row in store.rows("select * from member_name")] == [("2", "node2")]


def test_masked_names_do_not_make_two_nodes_one(tmp_path):
    files = {f"{name}.log": "".join(
        f"Nov 22 07:00:0{n} XXXXXX corosync[{pid}]:   [QUORUM] Members[2]: 1 2\n" for n in range(4)
    ) for name, pid in (("first", 41), ("second", 97))}  # fmt: skip
    store = loaded(tmp_path, files)
    assert set(nodes(store)) == {"first", "second"}
    assert "masked" in store.one("select text from note").text


def renamed(folder, executor):
    result = "pacemaker-controld[65]: error: Result of monitor operation for web on shop1: Timed Out"
    log = "".join(f"Nov 02 10:00:04 ip-10-0-0-7 {line}\n" for line in (executor, result))
    return set(nodes(loaded(folder, {"messages": log})))


def test_a_host_has_the_name_under_which_its_controller_reports_what_ran_on_it(tmp_path):
    assert renamed(tmp_path, "pacemaker-execd[61]: warning: web_monitor_10000[812] timed out after 10000ms") == {
        "shop1"
    }


def test_a_host_does_not_have_the_name_of_a_remote_node_whose_results_it_reports(tmp_path):
    assert "ip-10-0-0-7" in renamed(
        tmp_path, "pacemaker-execd[61]: warning: vip_monitor_10000[812] timed out after 9ms"
    )


def test_an_agent_speaks_for_the_host_that_it_runs_on(tmp_path):
    log = "".join(
        f"Jun  2 17:04:0{n} node{n} pgsqlms(pgsqld)[123]: ERROR: pgsql_start: no answer {n}\n" for n in (1, 2)
    )
    said = loaded(tmp_path, {"paste.txt": log}).rows("select node from event order by ts")
    assert [row.node for row in said] == ["node1", "node2"]


NAMESAKES = ("db.ams.example.com", "db.fra.example.com")


def write_nodelist(*names):
    entries = "".join(f" node {{\n  name: {name}\n  nodeid: {n}\n }}\n" for n, name in enumerate(names, 1))
    return f"totem {{\n version: 2\n}}\nnodelist {{\n{entries}}}\n"


@pytest.mark.parametrize(
    ("folder", "host"),
    [("{name}", "{name}"), ("{name}", "db"), ("sosreport-db-2026-11-02-{n}", "db"), ("{n}", "{name}")],
)
def test_nodes_that_differ_only_in_their_domain_stay_apart(tmp_path, folder, host):
    files = {}
    for n, name in enumerate(NAMESAKES):
        place, header = (form.format(name=name, n=n) for form in (folder, host))
        result = f"pacemaker-controld[65]: notice: Result of start operation for vip on {name}: ok"
        files[f"{place}/corosync.log"] = text(corosync(0, COROSYNC_START, header))
        files[f"{place}/messages"] = f"Nov  2 10:01:00 {header} {result}\n"
        files[f"{place}/corosync.conf"] = write_nodelist(*NAMESAKES)
    store = loaded(tmp_path, files)
    assert sorted(nodes(store)) == [*NAMESAKES]
    assert [row.node for row in store.rows("select node from source order by path")] == sorted(NAMESAKES * 3)


def test_folders_and_membership_keep_such_nodes_apart_without_a_configuration(tmp_path):
    members = [(1, f"db pacemaker-based[80]:  notice: Node {name} state is now member") for name in NAMESAKES]
    files = {f"{name}/messages": text([(n, f"db {BANNER}"), *members]) for n, name in enumerate(NAMESAKES)}
    assert sorted(nodes(loaded(tmp_path, files))) == [*NAMESAKES]


def test_two_files_that_spell_a_node_with_other_domains_list_one_node(tmp_path):
    files = {
        "db1/corosync.log": text(corosync(0, COROSYNC_START, "db1.example.com")),
        "db1/corosync.conf": write_nodelist("db1.ring.example.com", "db2"),
        "db2/corosync.log": text(corosync(0, COROSYNC_START, "db2")),
        "db2/corosync.conf": write_nodelist("db1.example.com", "db2"),
    }
    assert len(nodes(loaded(tmp_path, files))) == 2


@pytest.mark.parametrize("server", ["loghost", "sosreport-loghost-2026-11-02-abcdefg"])
def test_a_log_server_is_no_node(tmp_path, server):
    own = "Nov  2 10:00:00 loghost systemd[1]: Started rsyslog.service - System Logging Service.\n"
    lines = {node: f"Nov  2 10:00:01 {node} {BANNER}\n" for node in ("node1", "node2")}
    files = {f"all/{node}/var/log/messages": line for node, line in lines.items()}
    files[f"all/{server}/var/log/messages"] = own + "".join(lines.values())
    files[f"all/{server}/var/log/syslog"] = own
    files[f"all/{server}/etc/timezone"] = "Asia/Tokyo\n"
    store = loaded(tmp_path, files)
    assert set(nodes(store)) == {"node1", "node2"}
    assert not store.table("node_zone")
