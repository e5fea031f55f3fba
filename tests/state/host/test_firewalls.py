"""A port counts as closed only if the peer's rules accept it and nothing on the node may."""

import pytest

from pcmklog.model import Line
from pcmklog.state.host.network.firewalls import compare_rules
from pcmklog.state.host.peers.peer_files import FileLine

NFT, NFT_OPEN = "type filter hook input priority 0; policy drop;", "tcp dport { 22, 6379 } accept"
IPTABLES_OPEN = "-A INPUT -p tcp -m tcp --dport 6379 -j ACCEPT"


def make_files(texts):
    return {"/etc/rules": [FileLine("node", text, Line(1, number)) for number, text in enumerate(texts, 1)]}


@pytest.mark.parametrize(
    ("kind", "here", "peer_rule", "is_closed"),
    [
        ("nft-rule", [NFT, "tcp dport 22 accept"], NFT_OPEN, True),
        ("nft-rule", [NFT, "tcp dport 6000-7000 accept"], NFT_OPEN, False),
        ("nft-rule", [NFT, "tcp dport redis accept"], NFT_OPEN, False),
        ("nft-rule", [NFT, "ip saddr 10.0.0.0/8 accept"], NFT_OPEN, False),
        ("nft-rule", [NFT, 'include "/srv/more.nft"'], NFT_OPEN, False),
        ("nft-rule", [NFT], "udp dport 6379 accept", False),
        ("nft-rule", ["type filter hook forward priority 0; policy drop;"], NFT_OPEN, False),
        ("iptables-rule", [":INPUT DROP [0:0]"], IPTABLES_OPEN, True),
        ("iptables-rule", [":INPUT ACCEPT [0:0]"], IPTABLES_OPEN, False),
        ("firewalld-rule", ["<zone>", '<service name="ssh"/>'], '<service name="redis"/>', True),
        ("firewalld-rule", ["<zone>"], '<port protocol="tcp" port="6379"/>', True),
        ("firewalld-rule", ['<zone target="ACCEPT">'], '<service name="redis"/>', False),
    ],
)
def test_closed_port(kind, here, peer_rule, is_closed):
    assert bool(compare_rules(kind, make_files(here), make_files([peer_rule]), 6379, ["redis"])) == is_closed
