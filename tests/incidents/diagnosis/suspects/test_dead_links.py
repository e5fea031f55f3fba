"""A link that was down already is the cause of a lost token, and the fall of the last one its trigger."""

import pytest

from tests.incidents.diagnosis.scenes import form_ring, ran, start_corosync, tell, write_corosync_conf
from tests.support.diagnosis import line

pytestmark = pytest.mark.slow

PEERS = {"n1": 2, "n2": 1}


def log_both(second, text):
    return [line(second, f"corosync[87]:   {text.format(peer=peer)}", node) for node, peer in PEERS.items()]


def set_link(second, link, state):
    return log_both(second, f"[KNET  ] {'rx' if state == 'up' else 'link'}: host: {{peer}} link: {link} is {state}")


def lose_link_0(folder, *lines):
    started = [one for node in PEERS for one in start_corosync(10, node)]
    second = log_both(10, "[TOTEM ] Configured link number 1: local addr: 198.51.100.{peer}, port=5416")
    lost = [*set_link(600, 0, "down"), *log_both(602, "[TOTEM ] A processor failed, forming new configuration.")]
    apart = [one for node, peer in PEERS.items() for one in form_ring(606, node, node[1], f" left: {peer}")]
    whole = (*started, *second, *set_link(11, 0, "up"), *lines, *lost, *apart)
    return tell(folder, *whole, files=write_corosync_conf())


def test_a_link_that_a_command_left_down_is_brought_up(tmp_path):
    lines = (*set_link(11, 1, "up"), ran(200, "ip link set eth1 down"), *set_link(202, 1, "down"))
    told = lose_link_0(tmp_path, *lines)
    assert "link 1 from n1 to n2 had been down since 10:03:22" in told.said("cause")[0]
    assert "ops ran: ip link set eth1 down" in told.said("before")
    assert "ip link set eth1 up" in told.steps


def test_a_link_that_never_came_up(tmp_path):
    told = lose_link_0(tmp_path)
    assert "link 1 from n1 to n2 had not come up" in told.said("cause")[0]
    assert "Restore link 1" in told.steps


@pytest.mark.parametrize(
    "lines",
    [
        (*set_link(11, 1, "up"), *set_link(202, 1, "down"), *set_link(300, 1, "up"), *set_link(600, 1, "down")),
        (*set_link(11, 1, "up"), *set_link(597, 1, "down")),
    ],
    ids=["it came back", "both fell together"],
)
def test_a_link_that_was_up_is_no_cause(tmp_path, lines):
    assert not any("link 1" in text for text in lose_link_0(tmp_path, *lines).said("cause"))
