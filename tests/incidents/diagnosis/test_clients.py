"""A rule that cuts Corosync off may leave the clients of the services alone."""

import pytest

from pcmklog.incidents.causes.suspects.changes import spares_clients
from pcmklog.state.host.commands.effects import list_effects
from tests.incidents.diagnosis.scenes import make_activity


@pytest.mark.parametrize(
    ("command", "is_spared"),
    [
        ("iptables -I INPUT -p udp --dport 5405 -j DROP", True),
        ("iptables -I INPUT -p udp -j DROP", False),
        ("iptables -I INPUT -s 192.0.2.0/24 -j DROP", False),
        ("iptables -P INPUT DROP", False),
        ("systemctl start firewalld", False),
        ("ip link set eth0 down", False),
    ],
)
def test_only_a_rule_for_high_udp_ports_spares_clients(command, is_spared):
    assert {spares_clients(one) for one in list_effects(make_activity(100.0, command))} == {is_spared}
