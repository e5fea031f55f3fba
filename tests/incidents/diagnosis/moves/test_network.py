"""A change of the network is the cause of a lost link if both ends lived on and nothing else explains it."""

import pytest
from pcmklog.incidents.diagnosis.suspects.network.changes import select_network_changes

from pcmklog.state.membership.link_losses import LinkLoss
from tests.incidents.diagnosis.moves.scenes import (
    form_ring,
    make_activity,
    ran,
    start_corosync,
    tell,
    write_corosync_conf,
)
from tests.support.diagnosis import line

LOSS = LinkLoss(100, 1, 3, ("n1", "n2"))
DROP = "iptables -I INPUT -p udp -j DROP"


def select(*activities):
    return [one.subject for one in select_network_changes(activities, LOSS)]


@pytest.mark.parametrize(
    "command",
    [
        DROP, "iptables -D INPUT -p udp -j ACCEPT", "nft -f /etc/rules.nft", "firewall-cmd --reload", "ufw enable",
        "ip -4 addr flush dev bond0", "ip link set bond0 down", "nmcli con down ring", "systemctl restart firewalld",
        "tc qdisc add dev bond0 root netem loss 100%", "service iptables restart",
    ],
)  # fmt: skip
def test_a_command_that_can_cut_a_link(command):
    assert select(make_activity(97, command)) == [command]


@pytest.mark.parametrize(
    "command",
    [
        "iptables -L -n", "iptables -A INPUT -p tcp --dport 22 -j ACCEPT", "iptables-restore --test rules",
        "nft -c -f /etc/rules.nft", "nft list chain inet filter add", "firewall-cmd --add-port=443/tcp",
        "firewall-cmd --permanent --remove-service=high-availability", "ufw --dry-run enable", "ip link show up",
        "ip link set bond1 up", "ip netns add test", "nmcli con show up", "ifconfig -a bond0", "ethtool -S bond0",
        "systemctl status firewalld", "systemctl reload mailer",
    ],
)  # fmt: skip
def test_a_command_that_cannot(command):
    assert select(make_activity(97, command)) == []


def test_a_change_counts_just_before_the_loss_and_on_its_nodes():
    assert select(make_activity(50, DROP), make_activity(103, DROP), make_activity(97, DROP, "n3")) == []
    assert select(make_activity(50, DROP, until=96)) == [DROP]


def test_a_script_is_one_change_and_two_nodes_compete():
    script = make_activity(95, "iptables -F"), make_activity(96, DROP), make_activity(96, "nftables", kind="unit")
    assert select(*script) == [DROP]
    assert select(*script, make_activity(97, "ufw enable", "n1")) == [DROP, "ufw enable"]


def lose_link(*nodes):
    lines = [*start_corosync(10, "n1"), *start_corosync(10, "n2")]
    for node in nodes:
        peer = 3 - int(node[1])
        said = f"[KNET  ] link: host: {peer} link: 0 is down", f"[KNET  ] host: host: {peer} has no active links"
        lines += [line(2000, f"corosync[87]:   {text}", node) for text in said]
        lines += [line(2002, "corosync[87]:   [TOTEM ] A processor failed, forming new configuration.", node)]
        lines += [*form_ring(2006, node, node[1], f" left: {peer}")]
        lines += [line(2006, f"corosync[87]:   [TOTEM ] Failed to receive the leave message. failed: {peer}", node)]
    return lines


@pytest.mark.slow
def test_the_report_undoes_the_change_and_keeps_the_command_text(tmp_path):
    command = "nft -f /etc/`id`/<node>.nft"
    told = tell(tmp_path, ran(1997, command), *lose_link("n1", "n2"), files=write_corosync_conf(), unfilled=["node"])
    assert told.said("trigger") == [f"ops ran: {command}"]
    assert told.said("cause") == [
        "the change of the network cut the link 3.0 s later, at 10:33:20: n1 and n2 went on logging"
    ]
    assert """Undo on n2 what "nft -f /etc/'id'/<node>.nft" changed""" in told.steps
    assert "UDP port 5415" in told.steps


@pytest.mark.slow
@pytest.mark.parametrize(("nodes", "more"), [(("n1", "n2"), [ran(1998, "ufw enable", "n1")]), (("n2",), [])])
def test_a_competing_change_or_a_silent_peer_leaves_candidates(tmp_path, nodes, more):
    told = tell(tmp_path, ran(1997, DROP), *more, *lose_link(*nodes), files=write_corosync_conf())
    assert told.said("cause") == []
    assert len(told.said("candidate")) == 1 + len(more)
    assert "See which of these changes keeps UDP port 5415 from passing" in told.steps


@pytest.mark.slow
def test_a_change_is_not_blamed_for_a_corosync_that_stood_still(tmp_path):
    said = "[MAIN  ] Corosync main process was not scheduled for 9000.0000 ms (threshold is 2400.0000 ms). "
    said += "Consider token timeout increase."
    lines = ran(1997, DROP), line(2000, f"corosync[87]:   {said}", "n1"), *lose_link("n1", "n2")
    assert not any(
        "network" in one or DROP in one
        for one in tell(tmp_path, *lines, files=write_corosync_conf()).said("cause", "trigger")
    )
