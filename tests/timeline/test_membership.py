"""The entries about links, members, quorum, the DC and fencing."""

import pytest

from pcmklog.analyze import find, load
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from tests.support.logs import loaded
from tests.support.rule_samples import RULES, load_sample
from tests.support.shop import LOST, boot, controller, corosync, join, startup, write_shop
from tests.support.timelines import leave, list_routine, list_rows, pacemakerd, read_entries, stop_cluster, sudo

NODES = "".join(f" node {{\n  name: n{n}\n  nodeid: {n}\n  ring0_addr: 192.0.2.{n}\n }}\n" for n in (1, 2))
DEVICE = " device {\n  model: net\n  votes: 1\n }\n"
PRIMARY = "[QUORUM] This node is within the primary component and will provide service."
NON_PRIMARY = "[QUORUM] This node is within the non-primary component and will NOT provide any services."
LINK_STATUS = """Local node ID 2, transport knet
LINK ID 0 udp
\taddr\t= 192.0.2.2
\tstatus:
\t\tnodeid:          1:\tdisconnected
\t\tnodeid:          2:\tlocalhost
"""
MEMBERSHIP = ("node-joined", "node-rejoined", "node-left", "node-lost")
FENCING = ("fencing-decided", "fencing-requested", "fencing-delayed", "fencing-failed", "fenced", "fencing-confirmed")


def write_config(quorum=""):
    text = f"totem {{\n version: 2\n}}\nnodelist {{\n{NODES}}}\nquorum {{\n provider: corosync_votequorum\n{quorum}}}\n"
    return {f"{node}/corosync.conf": text for node in ("n1", "n2")}


def read(folder, *lines, quorum="", **options):
    return read_entries(folder, *lines, more=write_config(quorum), **options)


def link(at, node, state):
    peer = 2 if node == "n1" else 1
    text = "link: host: {} link: 0 is down" if state == "down" else "rx: host: {} link: 0 is up"
    return corosync(at, node, f"[KNET  ] {text.format(peer)}")


def fencer(at, text, node="n2"):
    return at, node, f"pacemaker-fenced[61]:  notice: {text}"


def write_corosync_1_logs(*nodes):
    """Return the logs of a Corosync 1 without the plugin, in which n2 starts a minute after n1."""
    banner = "corosync[32]:   [MAIN  ] Corosync Cluster Engine ('1.4.7'): started and ready to provide service."
    members = "corosync[32]:   [QUORUM] Members"
    both = [("01:01", f"{members}[2]: 1 2")]
    status = "crmd: [92]: info: ais_status_callback: status: n2 is now member (was unknown)"
    lines = {
        "n1": [("00:00", banner), ("00:01", f"{members}[1]: 1"), *both, ("05:00", status)],
        "n2": [("01:00", banner), ("01:00", f"{members}[1]: 2"), *both],
    }
    return {
        f"{node}/messages": "".join(f"2026-11-02T10:{at}+00:00 {node} {text}\n" for at, text in lines[node])
        for node in nodes
    }


@pytest.mark.parametrize(
    ("nodes", "joins"), [(("n1", "n2"), [(61, "n2", "The node joined the Corosync membership.")]), (("n1",), [])]
)
def test_under_cman_the_later_node_joins_when_corosync_first_lists_it(tmp_path, nodes, joins):
    store = loaded(tmp_path, write_corosync_1_logs(*nodes) | write_config())
    assert list_rows(read_timeline(store), *MEMBERSHIP) == joins


def test_a_link_that_both_ends_report_has_one_entry_for_each_change(tmp_path):
    entries = read(
        tmp_path, link(100, "n1", "down"), link(101, "n2", "down"), link(130, "n2", "up"), link(131, "n1", "up")
    )
    assert list_rows(entries, "link-down", "link-up") == [
        (100, "n1", "Link 0 to n2 went down."),
        (130, "n2", "Link 0 to n1 was up again."),
    ]
    assert list_routine(entries, "link-down", "link-up") == [False, False]


def test_a_link_does_not_come_up_while_corosync_closes_it(tmp_path):
    closing = corosync(102.5, "n1", "[KNET  ] link: Resetting MTU for link 0 because host 2 joined")
    entries = read(tmp_path, link(90, "n2", "down"), *stop_cluster(100), closing)
    assert list_rows(entries, "link-down", "link-up") == [(90, "n2", "Link 0 to n1 went down.")]


@pytest.mark.parametrize("nodes", [("n1", "n2"), ("n2",)])
def test_the_link_to_a_node_that_left_is_routine(tmp_path, nodes):
    shutdown = corosync(101.9, "n2", "[CFG   ] Node 1 was shut down by sysadmin")
    entries = read(tmp_path, shutdown, *stop_cluster(100), *leave(102), link(105, "n2", "down"), nodes=nodes)
    shutdown_without_log = "" if "n1" in nodes else " after an orderly shutdown"
    assert list_rows(entries, *MEMBERSHIP) == [(102, "n1", f"The node left the membership{shutdown_without_log}.")]
    assert list_routine(entries, "link-down") == [True]


def test_a_link_that_fails_soon_after_a_quick_restart_is_not_routine(tmp_path):
    restart = [*stop_cluster(100), *leave(102), *startup(103.5, "n1"), *join(108, 13)]
    assert list_routine(read(tmp_path, *restart, link(160, "n2", "down")), "link-down") == [False]


def test_a_lost_node_rejoins_and_its_gain_of_quorum_is_routine(tmp_path):
    back = [*boot(400), corosync(404, "n1", NON_PRIMARY), corosync(410, "n1", PRIMARY), *join(410, 13)]
    entries = read(tmp_path, corosync(2, "n1", PRIMARY), *LOST, *back)
    assert list_rows(entries, *MEMBERSHIP, "quorum-lost", "quorum-gained") == [
        (322, "n1", "The other node lost this node."),
        (410, "n1", "The node gained quorum."),
        (410, "n1", "The node rejoined the cluster."),
    ]
    assert list_routine(entries, "quorum-gained") == [True]


def test_a_node_without_pacemaker_rejoins_only_the_membership(tmp_path):
    entries = read(tmp_path, *LOST, *boot(400)[:-1], *join(410, 13))
    assert list_rows(entries, "node-rejoined") == [(410, "n1", "The node rejoined the Corosync membership.")]


def test_a_peer_shows_the_orderly_shutdown_of_a_node_without_logs(tmp_path):
    entries = read(
        tmp_path, corosync(100, "n2", "[CFG   ] Node 1 was shut down by sysadmin"), *leave(100), nodes=["n2"]
    )
    assert list_rows(entries, "node-left") == [(100, "n1", "The node left the membership after an orderly shutdown.")]


def test_the_success_of_a_fence_device_has_an_entry_without_the_final_result(tmp_path):
    asked = fencer(498, "Requesting peer fencing (reboot) targeting n1")
    entries = read(
        tmp_path,
        *LOST,
        *boot(400),
        *join(410, 13),
        asked,
        fencer(499, "Operation 'reboot' [731] targeting n1 using pdu returned 0"),
    )
    assert list_rows(entries, "fencing-unconfirmed", "fenced", since=410) == [
        (499, "n1", "The fence device pdu reported success for this node, but the logs do not show the final result.")
    ]


def test_of_two_nodes_that_meet_the_one_that_started_last_joins(tmp_path):
    formed = "[TOTEM ] A new membership (1.5) was formed. Members joined:"
    start = [
        *startup(0, "n1"),
        *startup(60, "n2"),
        corosync(65, "n1", f"{formed} 2"),
        corosync(65, "n2", f"{formed} 1"),
    ]
    assert list_rows(read(tmp_path, start=start), *MEMBERSHIP) == [(65, "n2", "The node joined the cluster.")]


def test_nodes_that_lose_and_regain_quorum_together_share_the_entries(tmp_path):
    changes = [(2, PRIMARY), (100, NON_PRIMARY), (200, PRIMARY)]
    entries = read(tmp_path, *(corosync(at, node, text) for at, text in changes for node in ("n1", "n2")))
    assert list_rows(entries, "quorum-lost", "quorum-gained") == [
        (100, "n1", "n1 and n2 lost quorum."),
        (200, "n1", "n1 and n2 gained quorum."),
    ]


@pytest.mark.parametrize(
    ("verdict", "expected"),
    [([], "The node kept quorum with the vote of the quorum device."), ([NON_PRIMARY], "The node lost quorum.")],
)
def test_the_quorum_device_decides_whether_a_lone_node_keeps_quorum(tmp_path, verdict, expected):
    wait = corosync(322, "n2", "[VOTEQ ] waiting for quorum device Qdevice poll (but maximum for 30000 ms)")
    decision = [corosync(327, "n2", text) for text in (*verdict, "[QUORUM] Members[1]: 2")]
    entries = read(tmp_path, corosync(2, "n2", PRIMARY), *LOST[:3], wait, *decision, quorum=DEVICE)
    assert list_rows(entries, "device-voted", "quorum-lost") == [(327, "n2", expected)]


def test_a_reminder_that_quorum_is_still_lost_is_no_loss(tmp_path):
    assert (
        list_rows(read(tmp_path, controller(100, "n2", "Membership 24: quorum still lost"), start=[]), "quorum-lost")
        == []
    )


def test_a_reminder_in_the_same_second_does_not_hide_a_loss_of_quorum(tmp_path):
    states = [(50, "acquired"), (100, "lost"), (100, "still lost")]
    entries = read(tmp_path, *(controller(at, "n2", f"Membership 24: quorum {text}") for at, text in states), digits=0)
    assert list_rows(entries, "quorum-lost") == [(100, "n2", "The node lost quorum.")]


def test_a_lone_node_of_a_two_node_cluster_needs_no_device(tmp_path):
    entries = read(tmp_path, corosync(2, "n2", PRIMARY), *LOST, quorum=" two_node: 1\n")
    assert list_rows(entries, "device-voted") == []


def test_a_refusal_that_both_nodes_log_has_one_entry(tmp_path):
    reason = "because feature set 3.0.7 is incompatible with ours (3.16.2)"
    lines = [
        controller(100, "n2", f"Rejecting join-7 request from node n1 {reason}"),
        controller(100.2, "n1", "Shutting down because cluster join with leader n2 failed"),
    ]
    assert list_rows(read(tmp_path, *lines), "node-refused") == [
        (100, "n1", "The DC, n2, refused to let this node join.")
    ]


def test_a_new_dc_has_one_routine_entry(tmp_path):
    views = [(5, "n1"), (100, "n2")]
    lines = [controller(at, node, f"Set DC to {dc} (3.16.2)") for at, dc in views for node in ("n1", "n2")]
    entries = read(tmp_path, *lines)
    assert list_rows(entries, "dc-changed") == [(100, "n2", "The node became the DC.")]
    assert list_routine(entries, "dc-changed") == [True]


def test_the_steps_of_a_fencing_operation(tmp_path):
    reason = "peer is no longer part of the cluster"
    lines = [
        (322.2, "n2", f"pacemaker-schedulerd[64]:  notice: Actions: Fence (reboot) n1 '{reason}'"),
        fencer(322.6, "Delaying 'reboot' action targeting n1 using pdu for 1s"),
        fencer(
            323.9, "Operation 'reboot' [77] (call 2 from pacemaker-controld.65) targeting n1 using pdu returned 0 (OK)"
        ),
    ]
    assert list_rows(read(tmp_path, *LOST, *lines), *FENCING) == [
        (322, "n2", f'Pacemaker decided to fence n1: "{reason}".'),
        (322, "n2", "The fencing of n1 was delayed by 1 second."),
        (323, "n1", "The node was fenced by n2, with device pdu."),
    ]


@pytest.mark.parametrize("is_typed", [True, False])
def test_a_request_is_routine_only_if_its_command_has_an_entry(tmp_path, is_typed):
    typed = [sudo(98, "n2", "/usr/sbin/pcs stonith fence n1")] if is_typed else []
    entries = read(
        tmp_path, *typed, fencer(100, "Client stonith_admin.900 wants to fence (reboot) n1 using any device")
    )
    assert list_rows(entries, *FENCING) == [(100, "n2", "stonith_admin requested the fencing of n1.")]
    assert list_routine(entries, "fencing-requested") == [is_typed]


def test_a_failure_that_a_peer_logs_before_the_request_is_one_attempt(tmp_path):
    failed = (
        "Operation 'reboot' targeting n3 by unknown node for pacemaker-controld.65@n2: No such device | id=4c733d5d"
    )
    lines = [
        controller(100.11, "n2", "Requesting fencing (reboot) of node n3"),
        fencer(100.12, failed, "n1"),
        fencer(100.13, "Client pacemaker-controld.65 wants to fence (reboot) n3 using any device"),
        fencer(100.14, "Couldn't find anyone to fence (reboot) n3 using any device"),
        fencer(100.15, failed),
    ]
    assert list_rows(read(tmp_path, *lines), *FENCING) == [
        (100, "n2", "pacemaker-controld requested the fencing of n3."),
        (100, "n3", 'An attempt to fence this node failed: "No such device".'),
    ]


def test_a_result_alone_shows_no_request(tmp_path):
    device = "Operation 'reboot' [77] (call 2 from crmd.65) for host 'n1' with device 'pdu' returned: 0 (OK)"
    result = "Operation reboot of n1 by n2 for crmd.65@n2.17be02c4: OK"
    entries = read(tmp_path, fencer(100, device), fencer(100.1, result))
    assert list_rows(entries, *FENCING) == [(100, "n1", "The node was fenced by n2, with device pdu.")]


def test_a_manual_confirmation_is_not_called_a_fencing_operation(tmp_path):
    entries = read(tmp_path, *LOST[:4], fencer(400, "Received manual confirmation that n1 has been fenced"))
    assert list_rows(entries, *FENCING) == [(400, "n1", "The fencing of this node was confirmed manually.")]


def test_a_dc_that_announces_itself_again_after_a_split_is_no_new_dc(tmp_path):
    lines = [
        *(controller(5, node, "Set DC to n1 (3.16.2)") for node in ("n1", "n2")),
        controller(100, "n2", "Set DC to n2 (3.16.2)"),
        controller(200, "n1", "Unset DC (was n1)"),
        *(controller(200.5, node, "Set DC to n1 (3.16.2)") for node in ("n1", "n2")),
    ]
    assert list_rows(read(tmp_path, *lines), "dc-changed") == [(100, "n2", "The node became the DC.")]


def test_a_failed_attempt_does_not_prove_the_device_of_a_fencing_operation(tmp_path):
    failed = fencer(322.9, "Operation 'reboot' [77] targeting n1 using pdu returned 5")
    assert list_rows(read(tmp_path, *LOST, failed), "fenced") == [(324, "n1", "The node was fenced by n2.")]


def test_a_service_that_ran_until_its_node_was_fenced_cites_the_fencing(tmp_path):
    alive = [(at, "n1", "shopd[70]: order accepted") for at in (318, 323)]
    entries = {entry.kind: entry for entry in read(tmp_path, *alive, *LOST)}
    assert entries["fenced"].proofs[0] in entries["service-down"].proofs


def test_a_node_whose_controller_keeps_failing_rejoins_only_the_membership(tmp_path):
    ends = [
        pacemakerd(at, "n1", f"pacemaker-controld[{at}] exited with status 1 (Error occurred)") for at in (409, 412)
    ]
    entries = read(tmp_path, *LOST, *boot(400), *join(410, 13), *ends)
    assert list_rows(entries, "node-rejoined") == [(410, "n1", "The node rejoined the Corosync membership.")]


def test_a_loss_of_quorum_in_the_last_line_before_a_restart_has_an_entry():
    entries = read_timeline(load_sample("QRM501", "bad-back-after-reboot"))
    changes = [(entry.kind, entry.node) for entry in entries if entry.kind.startswith("quorum-")]
    assert changes == [("quorum-lost", "node1"), ("quorum-gained", "node1")]


def test_each_fall_of_a_link_has_an_entry_even_if_its_return_is_not_logged(tmp_path):
    entries = read(tmp_path, link(100, "n1", "down"), link(101, "n2", "down"), link(200, "n1", "down"))
    falls = [(len(entry.proofs), len(entry.echoes)) for entry in entries if entry.kind == "link-down"]
    assert falls == [(1, 1), (1, 0)]


@pytest.mark.parametrize(("lines", "is_reported"), [([], True), ([*stop_cluster(100), *leave(102)], False)])
def test_status_output_does_not_report_the_link_to_a_node_that_has_stopped(tmp_path, lines, is_reported):
    more = write_config() | {"n2/sos_commands/corosync/corosync-cfgtool_-s": LINK_STATUS}
    store = Store()
    load([write_shop(tmp_path, *lines, more=more)], store)
    assert bool(find(store, [RULES["MEM404"]])) is is_reported


def test_a_link_failure_in_the_last_message_of_a_lost_node_is_not_routine(tmp_path):
    lines = [
        "09:10:01 n1 corosync[12]:   [KNET  ] link: host: 2 link: 0 is down",
        "09:10:03 n2 corosync[12]:   [TOTEM ] A processor failed, forming new configuration.",
        "09:10:07 n2 corosync[12]:   [TOTEM ] A new membership (1.194) was formed. Members left: 1",
        "09:10:07 n2 corosync[12]:   [TOTEM ] Failed to receive the leave message. failed: 1",
        "09:10:07 n2 pacemaker-controld[15]:  notice: Node n1 state is now lost",
        "09:10:15 n2 pacemaker-fenced[21]:  notice: Operation 'reboot' targeting n1 by n2 for crmd.15@n2: OK",
    ]
    store = loaded(tmp_path, {"messages": "".join(f"Oct 14 {line}\n" for line in lines)})
    assert [entry.is_routine for entry in read_timeline(store) if entry.kind == "link-down"] == [False]
