"""The sosreport of one node in a container, which a deployment tool set up and which was later off for days.

The package first starts the cluster with its default corosync.conf, in which the host is called node1.  The tool then
writes the real file, which has no node names, and restarts both daemons within one second.
"""

import json

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import facts
from tests.support.logs import bundle

NODELIST = "".join(f"    node {{\n        ring0_addr: 10.0.0.{n}\n        nodeid: 100{n}\n    }}\n" for n in (1, 2, 3))
COROSYNC_CONF = f"totem {{\n    version: 2\n    token: 3000\n    consensus: 3600\n}}\nnodelist {{\n{NODELIST}}}\n"
CIB = """<cib epoch="11" num_updates="0" admin_epoch="0" validate-with="pacemaker-3.2"><configuration>
<crm_config><cluster_property_set id="options">
<nvpair id="fencing" name="stonith-enabled" value="false"/>
</cluster_property_set></crm_config>
<nodes>
<node id="1" uname="node1"/>
<node id="1001" uname="ash"/>
<node id="1002" uname="birch"/>
<node id="1003" uname="cedar"/>
</nodes>
<resources><primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"/></resources>
<constraints/></configuration></cib>
"""
PACKAGES = """ii  resource-agents  1:4.5.0-2  amd64  Cluster Resource Agents
ii  corosync  3.0.3-2  amd64  cluster engine
"""
SMALL_BUFFERS = [
    "[KNET  ] transport: Failed to set socket buffer via force option 33: Operation not permitted",
    "[KNET  ] transport: Unable to set local socketpair receive buffer: File name too long",
    "[KNET  ] handle: Unable to initialize internal hostsockpair: File name too long",
    "[KNET  ] transport: Failed to set socket buffer via option 8 to value 8388608: capped at 425984",
    "[KNET  ] transport: Continuing regardless, as the handle is not privileged. Expect poor performance!",
]


def start(minute, pid, node_id, name, first_messages=()):
    corosync = [
        *first_messages,
        f"[TOTEM ] A new membership ({node_id:x}.5) was formed. Members joined: {node_id}",
        "[QUORUM] This node is within the primary component and will provide service.",
        f"[QUORUM] Members[1]: {node_id}",
        "[MAIN  ] Completed service synchronization, ready to provide service.",
    ]
    return [
        f"{minute}:00 ash corosync[{pid}]:   [MAIN  ] Corosync Cluster Engine 3.0.3 starting up",
        *(f"{minute}:01 ash corosync[{pid}]:   {text}" for text in corosync),
        f"{minute}:01 ash pacemakerd[{pid + 1}]:  notice: Starting Pacemaker 2.0.3",
        f"{minute}:01 ash pacemakerd[{pid + 1}]:  info: Node {node_id} is now known as {name}",
        f"{minute}:01 ash pacemaker-based[{pid + 2}]:  info: Node {node_id} is now known as {name}",
        f"{minute}:01 ash pacemaker-controld[{pid + 7}]:  info: Node {node_id} is now known as {name}",
        f"{minute}:03 ash pacemakerd[{pid + 1}]:  notice: Node {name} state is now member",
        f"{minute}:03 ash pacemaker-controld[{pid + 7}]:  notice: State transition S_STARTING -> S_PENDING",
        f"{minute}:24 ash pacemaker-controld[{pid + 7}]:  notice: State transition S_ELECTION -> S_INTEGRATION",
        f"{minute}:25 ash pacemaker-controld[{pid + 7}]:  notice: State transition S_TRANSITION_ENGINE -> S_IDLE",
    ]


def stop(minute, pid):
    return [
        f"{minute}:00 ash pacemakerd[{pid + 1}]:  notice: Shutting down Pacemaker",
        f"{minute}:00 ash pacemaker-controld[{pid + 7}]:  notice: State transition S_IDLE -> S_POLICY_ENGINE",
        f"{minute}:00 ash pacemakerd[{pid + 1}]:  notice: Shutdown complete",
        f"{minute}:00 ash corosync[{pid}]:   [MAIN  ] Node was shut down by a signal",
        f"{minute}:00 ash corosync[{pid}]:   [SERV  ] Unloading all Corosync service engines.",
        f"{minute}:00 ash corosync[{pid}]:   [MAIN  ] Corosync Cluster Engine exiting normally",
    ]


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    lines = [
        *start("Feb 04 09:57", 100, 1, "node1", SMALL_BUFFERS),
        *stop("Feb 04 10:02", 100),
        *start("Feb 04 10:02", 200, 1001, "ash"),
        *(f"Feb 04 10:30:{second:02d} ash cron[9]: a routine job" for second in range(40)),
        *stop("Feb 04 10:58", 200),
        "Feb 09 22:32:40 ash kernel: Linux version 5.4.0 (gcc) #1 SMP",
        *start("Feb 09 22:33", 300, 1001, "ash"),
        "Feb 09 23:00:00 ash cron[9]: a routine job",
    ]
    files = {
        "var/log/syslog": "\n".join(lines) + "\n",
        "etc/corosync/corosync.conf": COROSYNC_CONF,
        "sos_commands/pacemaker/cib.xml": CIB,
        "sos_commands/dpkg/dpkg_-l": PACKAGES,
        "sos_commands/host/hostname": "ash\n",
    }
    return bundle(tmp_path_factory.mktemp("deployed"), files)


@pytest.fixture(scope="module")
def report(folder):
    return analyze([folder])


@pytest.fixture(scope="module")
def checks(folder, run):
    return {
        row["name"]: row for row in json.loads(run("check", folder, "--format", "json").stdout)["clusters"][0]["checks"]
    }


def test_a_startup_in_the_second_of_a_shutdown_has_no_step_of_the_old_daemons(report):
    startups = [row for row in report["sequences"] if row["kind"] == "startup"]
    assert [(row["began"][11:19], row["ended"][11:19]) for row in startups] == [
        ("09:57:00", "09:57:25"),
        ("10:02:00", "10:02:25"),
        ("22:33:00", "22:33:25"),
    ]


def test_the_logs_of_the_default_node_name_are_not_requested(report):
    assert {row["node"] for row in report["findings"] if row["code"] == "LOG001"} == {"birch", "cedar"}
    assert [row["collect_on"] for row in report["lacks"] if row["kind"] == "logs"] == ["birch and cedar"]
    assert [node["name"] for node in facts.list_members(report)] == ["ash", "birch", "cedar"]


def test_the_missing_logs_are_requested_once(report):
    assert report["postmortem"]["requests"]
    assert not any("crm_report" in step for step in report["postmortem"]["actions"])


def test_the_result_identifies_the_nodes_without_logs_instead_of_counting_them_as_warnings(report):
    result = report["verdict"]["sentences"][0]
    assert "birch and cedar" in result
    assert "warning" not in result.lower()


def test_the_leftover_entry_is_found_by_its_node_id(report, checks):
    assert [row["node"] for row in report["findings"] if row["code"] == "CFG711"] == ["node1"]
    assert checks["stale-nodes"]["status"] != "passed"


def test_a_corosync_that_continues_with_small_buffers_leaves_no_unexplained_error(report):
    assert report["open_lines"] == []


def test_a_boot_belongs_to_the_shutdown_before_it_however_long_the_node_was_off(report):
    assert [work["procedure"] for work in report["postmortem"]["planned_work"]] == ["restart-node", "reboot"]


def test_planned_work_does_not_vouch_for_a_period_that_no_log_covers(report):
    restart, reboot = report["postmortem"]["planned_work"]
    assert "unobserved" not in restart
    assert [[end[5:16] for end in period] for period in reboot["unobserved"]] == [["02-04T10:58", "02-09T22:33"]]


def test_check_counts_the_nodes_of_corosync_and_lists_no_bug_of_an_unused_agent(checks):
    assert "with 3 nodes" in str(checks["consensus"])
    assert "ipaddr2-fails-with-several-routes" in str(checks["known-bugs"])
    assert "pgsql-wal-receiver-renamed" not in str(checks["known-bugs"])
