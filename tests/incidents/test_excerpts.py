"""What a few lines of a log are enough for, and what they do not tell."""

import re

import pytest

from tests.support.reports import analyze_briefly

FAILED = "[TOTEM ] A processor failed, forming new configuration."
GAVE_UP = "crmd could not connect to the CIB manager and gave up"


def found(folder, code, nodes):
    """The findings of one code in logs that are given by node as seconds and what Corosync said."""
    for node, lines in nodes.items():
        (folder / node).mkdir()
        log = "".join(f"Nov 22 10:{at // 60:02}:{at % 60:02} {node} corosync[31]:   {text}\n" for at, text in lines)
        (folder / node / "syslog").write_text(log)
    return [finding for finding in analyze_briefly([folder])["findings"] if finding["code"] == code]


def test_what_comes_behind_the_end_of_a_log_is_not_stated(tmp_path):
    (timeout,) = found(tmp_path, "MEM401", {"node1": [(5, FAILED)]})
    assert timeout["title"].endswith(" on node1 at 10:00:05.")
    assert timeout["severity"] == "error"


def test_a_membership_in_the_log_tells_that_nobody_was_lost(tmp_path):
    formed = "[TOTEM ] A new membership (1.9) was formed. Members"
    (timeout,) = found(tmp_path, "MEM401", {"node1": [(5, FAILED), (9, formed)]})
    assert timeout["title"].endswith(" no node dropped out of the cluster.")


def test_a_node_that_fences_itself_for_want_of_a_device_was_fenced(tmp_path):
    (tmp_path / "messages").write_text("""\
Nov 22 10:00:05 node1 stonith-ng[31]:   notice: Couldn't find anyone to fence (reboot) node2 with any device
Nov 22 10:00:05 node1 stonith-ng[31]:   notice: Waiting 10s for node2 to self-fence (reboot) for crmd.37.1f77c0ab
Nov 22 10:00:15 node1 stonith-ng[31]:   notice: Self-fencing (reboot) by node2 for crmd.37.1f77c0ab assumed complete
""")
    assert [finding["code"] for finding in analyze_briefly([tmp_path])["findings"]] == ["FEN601", "FEN604"]


@pytest.mark.slow
@pytest.mark.parametrize(("client", "asked"), [("stonith_admin.98114", True), ("stonith_admin.cman.98114", False)])
def test_a_request_of_cman_is_none_by_hand(client, asked, tmp_path):
    said = f"Operation reboot of node2 by node1 for {client}@node3.1c7f09be: OK"
    (tmp_path / "messages").write_text(f"Nov 22 10:00:05 node1 stonith-ng[31]:   notice: remote_op_done: {said}\n")
    (fenced,) = analyze_briefly([tmp_path])["findings"]
    assert ("on request" in fenced["title"]) is asked


def test_memberships_that_somebody_cut_out_are_counted(tmp_path):
    formed = "[TOTEM ] A processor joined or left the membership and a new membership (10.0.0.1:{}) was formed."
    lines = [(at, formed.format(number)) for at, number in ((5, 1740), (7, 1744), (160, 2176))]
    (flapping,) = found(tmp_path, "MEM403", {"node1": lines})
    assert " changed 110 times " in flapping["title"]


@pytest.mark.slow
@pytest.mark.parametrize(("then", "codes"), [(30, ["MEM404"]), (40, [])])
def test_links_that_come_up_behind_it_are_those_of_a_start(then, codes, tmp_path):
    lines = [(then, "[KNET  ] rx: host: 2 link: 1 is up"), (35, "[KNET  ] host: host: 2 has no active links")]
    assert [finding["code"] for finding in found(tmp_path, "MEM404", {"node1": sorted(lines)})] == codes


def test_a_member_that_is_back_within_a_second_was_lost(tmp_path):
    lines = [
        (5, "[TOTEM ] A new membership (2.8d) was formed. Members left: 3"),
        (5, "[TOTEM ] Failed to receive the leave message. failed: 3"),
        (5, "[TOTEM ] A new membership (1.91) was formed. Members joined: 3"),
    ]
    (lost,) = found(tmp_path, "MEM407", {"node2": lines})
    assert re.search("at 10:00:05.* within (a|one) second", lost["title"])


def test_a_node_that_lost_all_others_may_be_the_lost_one(tmp_path):
    (lost,) = found(tmp_path, "MEM407", {"node2": [(5, "[TOTEM ] Failed to receive the leave message. failed: 1 3")]})
    assert lost["title"].startswith("node2 lost node 1 and node 3 at 10:00:05")


def test_one_link_that_fails_again_and_again_is_one_finding(tmp_path):
    lines = [(at, f"[KNET  ] link: host: 2 link: 1 is {word}") for at in range(0, 1200, 200) for word in ("down", "up")]
    (link,) = found(tmp_path, "MEM404", {"node1": lines})
    assert "6 times" in link["title"]


@pytest.mark.slow
@pytest.mark.parametrize("odd", ["node1", "node3"])
def test_the_node_with_another_key_is_named(odd, tmp_path):
    nodes = ["node1", "node2", "node3"]
    logs = {
        node: [
            (n, f"[KNET  ] rx: Unable to decrypt packet from 10.0.0.{peer[-1]}:5405 (size 80)!")
            for n, peer in enumerate(nodes)
            if peer != node and odd in (node, peer)
        ]
        for node in nodes
    }
    for node in nodes:
        (tmp_path / node).mkdir()
        entries = "".join(
            f"node {{\n name: {name}\n nodeid: {name[-1]}\n ring0_addr: 10.0.0.{name[-1]}\n}}\n" for name in nodes
        )
        (tmp_path / node / "corosync.conf").write_text(f"totem {{\n version: 2\n}}\nnodelist {{\n{entries}}}\n")
        log = "".join(f"Nov 22 10:00:0{at} {node} corosync[31]:   {text}\n" for at, text in logs[node])
        (tmp_path / node / "syslog").write_text(log)
    (key,) = (finding for finding in analyze_briefly([tmp_path])["findings"] if finding["code"] == "CFG705")
    assert key["node"] == odd


def test_a_node_that_was_to_be_fenced_is_missing_though_the_log_ends_there(tmp_path):
    said = "warning: Cluster node node2 will be fenced: peer is no longer part of the cluster"
    (tmp_path / "log").write_text(f"Nov 22 10:00:05 node1 pacemaker-schedulerd[31]:  {said}\n")
    (lost,) = analyze_briefly([tmp_path])["findings"]
    assert (lost["code"], lost["node"]) == ("MEM407", "node2")
    assert re.search("due to be fenced.*([Nn]o|not show the) result", lost["title"])


def test_a_unit_that_failed_is_told_once_by_its_status_and_the_lines_below_it(tmp_path):
    (tmp_path / "status.txt").write_text("""\
● pacemaker.service - Pacemaker High Availability Cluster Manager
   Loaded: loaded (/usr/lib/systemd/system/pacemaker.service; disabled; vendor preset: disabled)
   Active: failed (Result: exit-code) since Thu 2021-03-04 11:02:31 CST; 8s ago
 Main PID: 9911 (code=exited, status=76)

Mar 04 11:02:31 node1 pacemakerd[9911]:   error: Could not connect to Corosync CFG: CS_ERR_LIBRARY
Mar 04 11:02:31 node1 systemd[1]: pacemaker.service: main process exited, code=exited, status=76/n/a
Mar 04 11:02:31 node1 systemd[1]: Unit pacemaker.service entered failed state.
""")
    assert [finding["code"] for finding in analyze_briefly([tmp_path])["findings"]] == ["FRK204"]


def test_a_member_without_logs_stands_on_the_side_that_did_not_lose_it(tmp_path):
    (tmp_path / "both.log").write_text("""\
Nov 22 10:00:05 node1 corosync[31]:   [TOTEM ] Failed to receive the leave message. failed: 2 3
Nov 22 10:00:05 node1 corosync[31]:   [QUORUM] Members[1]: 1
Nov 22 10:00:05 node1 crmd[37]:   notice: Node node2[2] - state is now lost (was member)
Nov 22 10:00:05 node2 corosync[31]:   [TOTEM ] Failed to receive the leave message. failed: 1
Nov 22 10:00:05 node2 corosync[31]:   [QUORUM] Members[2]: 2 3
""")
    (split,) = (one for one in analyze_briefly([tmp_path])["findings"] if one["code"] == "MEM402")
    assert re.findall(r"\{(.*?)\}", split["title"]) == ["node 3, node2", "node1"]
    assert "at 10:00:05" in split["title"]


@pytest.mark.slow
@pytest.mark.parametrize("when", ["Nov 22 10:31:40 ", ""])
def test_a_log_without_hosts_has_the_name_that_its_controller_uses(when, tmp_path):
    log = tmp_path / "pasted.txt"
    log.write_text(f"""\
{when}IPaddr2(vip)[6779]: ERROR: [findif] failed
{when}pacemaker-controld[2079]: notice: Result of start operation for vip on web1: error
""")
    (failure,) = analyze_briefly([log])["findings"]
    assert failure["node"] == "web1"
    assert failure["title"].endswith(": [findif] failed.")


@pytest.mark.slow
def test_a_daemon_that_pacemaker_misses_is_no_lost_member(tmp_path):
    """The controller of a peer was restarted; its node and its Corosync were there all the time."""
    lines = [(at, "[QUORUM] Members[2]: 1 2") for at in range(70)]
    log = found(tmp_path, "MEM407", {"node1": lines})
    with (tmp_path / "node1/syslog").open("a") as more:
        more.write("Nov 22 10:05:00 node1 pacemaker-controld[57]:  notice: Node node2 state is now lost\n")
        more.write(
            "Nov 22 10:05:00 node1 pacemaker-controld[57]: warning: Stonith/shutdown of node node2 was not expected\n"
        )
    assert log == []
    assert "MEM407" not in {finding["code"] for finding in analyze_briefly([tmp_path])["findings"]}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "code"),
    [
        ("EXT4-fs (drbd7): Remounting filesystem read-only", "SYS959"),
        ("XFS (dm-3): Log I/O Error Detected. Shutting down filesystem", "SYS959"),
        ("block drbd7: Split-Brain detected but unresolved, dropping connection!", "RSC809"),
        ("watchdog-mux: client watchdog expired - disable watchdog updates", "SYS955"),
    ],
)
@pytest.mark.parametrize("before", ["", "17:15:49 ", "12:00:03  ", "Nov 22 10:00:05 ", "Look at this:\n\n    "])
def test_a_line_without_its_program_or_process_tells_the_fault(before, line, code, tmp_path):
    (tmp_path / "paste.txt").write_text(f"{before}{line}\n")
    assert [finding["code"] for finding in analyze_briefly([tmp_path / "paste.txt"])["findings"]] == [code]


def test_lines_without_a_time_tell_that_a_node_was_being_fenced(tmp_path):
    said = "Requesting that node2 perform 'reboot' action targeting node1"
    (tmp_path / "paste.txt").write_text(f"node2 pacemaker-fenced[58]: notice: {said}\n")
    (fenced,) = analyze_briefly([tmp_path])["findings"]
    assert fenced["title"] == "node1 was being fenced, but the logs do not show the result."


def test_a_token_timeout_that_a_person_shortened(tmp_path):
    shortened = "corosync: [TOTEM] A processor failed, forming new configuration: token timed out (3125ms)\n"
    (tmp_path / "paste.txt").write_text(shortened)
    assert [finding["code"] for finding in analyze_briefly([tmp_path])["findings"]] == ["MEM401"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "titles"),
    [
        (
            [
                "pengine[3]:  warning: Cluster node b will be fenced: peer is no longer part of the cluster",
                "pengine[3]:  warning: Node b is unclean",
            ],
            ["b dropped out of the cluster without a clean shutdown before 10:00:05, and a continued without it."],
        ),
        (
            [
                (
                    "SAPInstance(ERS)[3]: ERROR: SAP Instance X start failed: #01122.11.2026 10:00:05#012WaitforStarted"
                    "#012FAIL: process msg_server MessageServer not running"
                ),
                "crmd[3]:  notice: Result of start operation for ERS on a: error",
            ],
            [
                (
                    "ERS could not be started on a at 10:00:05: SAP Instance X start failed: process msg_server "
                    "MessageServer not running."
                )
            ],
        ),
        (
            ["dlm_controld[3]: 82 fence request 3 pid 61 nodedown time 1763805605 fence_all dlm_stonith"],
            ["node 3 was being fenced at 10:00:05, but the logs do not show the result."],
        ),
        (
            [
                "sbd[4]:   notice: Monitoring /dev/sdc",
                "kernel: blk_update_request: I/O error, dev sdc, sector 2048",
                "kernel: blk_update_request: I/O error, dev sdd, sector 2048",
            ],
            [
                "Storage of a failed at 10:00:05: I/O errors on sdd.",
                "a could not use its sbd disk at 10:00:05: blk_update_request: I/O error, dev sdc, sector 2048.",
            ],
        ),
    ],
)
def test_a_few_lines_tell_what_became_of_a_node_or_resource(lines, titles, tmp_path):
    (tmp_path / "log").write_text("".join(f"Nov 22 10:00:05 a {line}\n" for line in lines))
    assert [finding["title"] for finding in analyze_briefly([tmp_path / "log"])["findings"]] == titles


def test_a_name_in_quotes_at_the_end_of_a_string_stays_whole(tmp_path):
    lines = [f"2026-11-22T10:00:0{n} a pve-ha-crm[1]: recover service 'vm:{n}' from fenced node 'b'" for n in range(4)]
    text = "".join(f"  \"{line} to node 'a'\",\n" for line in lines)
    (tmp_path / "log").write_text(text)
    (fenced,) = analyze_briefly([tmp_path / "log"])["findings"]
    assert fenced["title"].startswith("b was fenced")


def test_the_log_of_a_quorum_device_server_names_the_node_that_fell_silent(tmp_path):
    said = "Client ::ffff:192.0.2.7:55488 doesn't sent any message during 10000ms. Disconnecting"
    (tmp_path / "paste.txt").write_text(f"Nov 22 10:00:05 witness corosync-qnetd[247]: {said}\n")
    (lost,) = analyze_briefly([tmp_path])["findings"]
    assert lost["code"] == "QRM506"
    assert re.search(r"server witness .* 192\.0\.2\.7 at", lost["title"])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "code", "title"),
    [
        (
            [
                "a sbd[21]:  warning: inquisitor_child: Servant cluster is outdated (age: 730)",
                "a pacemaker-controld[41]:  notice: Node b state is now lost",
            ],
            "SYS955",
            "sbd on a no longer considered Corosync healthy at 10:00:05.",
        ),
        (
            ["a corosync[9]: [MAIN  ] Corosync Cluster Engine exiting with status 8"],
            "CFG701",
            "Corosync rejected its configuration on a at 10:00:05: exit status 8 (an error in its main configuration).",
        ),
        (
            ["a corosync[9]: [QUORUM] Quorum provider: corosync_votequorum failed to initialize. corosync[9]: [SERV ]"],
            "QRM505",
            "The quorum provider corosync_votequorum could not be loaded on a at 10:00:05.",
        ),
        (
            ["a pvescheduler[7]: replication: cfs-lock error: no quorum!"],
            "QRM502",
            "a had no quorum at 10:00:05, so /etc/pve was read-only.",
        ),
        (
            ["a crmd[4]:  notice: Peer b was not terminated (reboot) by c for a: No route to host (ref=72a4) by..."],
            "FEN602",
            "Fencing of b failed at 10:00:05: No route to host.",
        ),
        (
            ["a crmd[4]:  error: do_cib_control: Could not complete CIB registration  30 times... hard error"],
            "ORD107",
            f"The startup of Pacemaker on a at 10:00:05 did not complete. {GAVE_UP}.",
        ),
    ],
)
def test_one_line_is_enough_for(lines, code, title, tmp_path):
    (tmp_path / "paste.txt").write_text("".join(f"Nov  2 10:00:05 {line}\n" for line in lines))
    assert title in [finding["title"] for finding in analyze_briefly([tmp_path])["findings"] if finding["code"] == code]


ALONE = """[root@{0} ~]# pcs status
Cluster name: shop
Node List:
  * Online: [ {0} ]
  * OFFLINE: [ {1} ]

Full List of Resources:
  * vip\t(ocf:heartbeat:IPaddr2):\t {2}

"""


def test_two_nodes_that_each_show_the_other_one_as_offline_are_apart(tmp_path):
    (tmp_path / "paste.txt").write_text(ALONE.format("a", "b", "Started a") + ALONE.format("b", "a", "Stopped"))
    codes = [finding["code"] for finding in analyze_briefly([tmp_path])["findings"]]
    assert "MEM402" in codes
    assert "RSC810" not in codes  # it runs on the other side


def test_nodes_that_were_stopped_one_after_the_other_are_not_apart(tmp_path):
    both = "[root@a ~]# pcs status\nCluster name: shop\nNode List:\n  * Online: [ a b ]\n\n"
    text = ALONE.format("a", "b", "Started a") + both + ALONE.format("b", "a", "Started b")
    (tmp_path / "paste.txt").write_text(text)
    assert "MEM402" not in [finding["code"] for finding in analyze_briefly([tmp_path])["findings"]]


def test_the_failed_units_that_systemctl_counts_are_no_words_of_a_fence_agent(tmp_path):
    line = "Nov 22 10:00:05 node1 corosync[31]:   [QUORUM] Members[2]: 1 2\n"
    (tmp_path / "node1").mkdir()
    (tmp_path / "node1/messages").write_text(line)
    (tmp_path / "node1/status.txt").write_text(f"* node1\n    State: running\n   Failed: 0 units\n\n{line}")
    assert analyze_briefly([tmp_path])["findings"] == []
