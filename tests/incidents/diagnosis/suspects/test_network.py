"""A change of the network is the cause of a lost link if both ends lived on and nothing else explains it."""

import re

import pytest

from tests.incidents.diagnosis.scenes import (
    form_ring,
    ran,
    start_corosync,
    tell,
    write_corosync_conf,
)
from tests.support.diagnosis import line

DROP = "iptables -I INPUT -p udp -j DROP"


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
    files = write_corosync_conf() | {"n2/etc/`id`/<node>.nft": "table a {\n policy drop\n}\n"}
    told = tell(tmp_path, ran(1997, command), *lose_link("n1", "n2"), files=files, unfilled=["node"])
    state, act = told.said("cause")
    assert re.search("firewall .*changed on n2 at 10:33:17.* block .*Corosync", state)
    assert act == f"ops ran: {command}"
    assert "revert it" in told.steps
    assert """change that "nft -f /etc/'id'/<node>.nft" made on n2""" in told.steps
    assert "UDP port 5415" in told.steps


@pytest.mark.slow
@pytest.mark.parametrize(("nodes", "more"), [(("n1", "n2"), [ran(1998, "ufw enable", "n1")]), (("n2",), [])])
def test_a_competing_change_or_a_silent_peer_leaves_candidates(tmp_path, nodes, more):
    told = tell(tmp_path, ran(1997, "nft -f /etc/rules.nft"), *more, *lose_link(*nodes), files=write_corosync_conf())
    assert told.said("cause") == []
    assert len(told.said("candidate")) == 1 + len(more)
    assert "revert" not in told.steps


@pytest.mark.slow
def test_a_change_is_not_blamed_for_a_corosync_that_stood_still(tmp_path):
    said = "[MAIN  ] Corosync main process was not scheduled for 9000.0000 ms (threshold is 2400.0000 ms). "
    said += "Consider token timeout increase."
    lines = ran(1997, DROP), line(2000, f"corosync[87]:   {said}", "n1"), *lose_link("n1", "n2")
    assert not any(
        "network" in one or DROP in one
        for one in tell(tmp_path, *lines, files=write_corosync_conf()).said("cause", "trigger")
    )
