"""A port counts as dropped only if no way through the listed rules may accept it."""

import pytest

from pcmklog.model import Line
from pcmklog.state.host.filters.listings import parse_iptables, parse_nft, parse_zones
from pcmklog.state.host.filters.passage import select_closed, trace_port

NFT = """table inet filter { # handle 1
	set ports {
		elements = { 22,
			3306 }
	}
	chain input { # handle 1
		type filter hook input priority filter; policy drop;
		iif "lo" accept # handle 2
		ct state { established, related } counter packets 3306 bytes 9 accept # handle 3306
		meta l4proto { icmp, ipv6-icmp } accept
		%s
	}
	chain db {
		tcp dport 3306 ct state { new, untracked } accept
	}
	chain trusted {
		accept
	}
	chain public {
		reject with icmpx admin-prohibited
	}
}"""
LISTED = """Chain INPUT (policy ACCEPT 0 packets, 0 bytes)
 pkts bytes target prot opt in out source    destination
 3306   12K ACCEPT all  --  *  *   0.0.0.0/0 0.0.0.0/0   state RELATED,ESTABLISHED
    0     0 ACCEPT 0    --  lo *   0.0.0.0/0 0.0.0.0/0
    0     0 %s
    0     0 REJECT all  --  *  *   0.0.0.0/0 0.0.0.0/0   reject-with icmp-host-prohibited
"""
SAVED = "*filter\n:INPUT DROP [0:0]\n-A INPUT %s\nCOMMIT\n*nat\n:INPUT ACCEPT [0:0]\nCOMMIT"
ZONES = "public (active)\n  target: default\n  protocols: \n  %s\n\ntrusted\n  target: ACCEPT\n"
FORMS = {
    "nft": (NFT, parse_nft),
    "listed": (LISTED, parse_iptables),
    "saved": (SAVED, parse_iptables),
    "zones": (ZONES, parse_zones),
}


def trace(form, rule, end=None):
    text, parse = FORMS[form]
    lines = [(Line(1, number), line) for number, line in enumerate((text % rule).splitlines()[:end], 1)]
    return trace_port(parse(lines), 3306, ["mysql"])


@pytest.mark.parametrize(
    ("form", "rule", "expected"),
    [
        ("nft", "tcp dport { 22, 2224 } accept", "closed"),
        ("nft", "udp dport 3306 accept", "closed"),
        ("nft", "tcp dport 3306 drop\njump db", "closed"),
        ("nft", 'iifname "eth0" goto public\ngoto public\njump db', "closed"),
        ("nft", 'tcp dport { 22, 3000-4000 } accept comment "do not drop"', "open"),
        ("nft", "jump db\njump public", "open"),
        ("nft", "jump trusted", "open"),
        ("nft", "ip saddr 192.0.2.0/24 tcp dport mysql accept", "open"),
        ("nft", 'iifname "eth1" goto trusted', "unclear"),
        ("nft", "tcp dport @ports accept", "unclear"),
        ("nft", "tcp dport != 23 accept", "open"),
        ("nft", "tcp dport != 3306 accept", "closed"),
        ("nft", "ct state vmap { established : accept, invalid : drop }\nct status dnat accept", "closed"),
        ("nft", "ct state vmap { new : accept }", "unclear"),
        ("nft", "ct state != established accept", "open"),
        ("nft", 'udp dport 137 ct helper set "netbios-ns"', "closed"),
        ("nft", 'meta l4proto tcp xt match "multiport" accept', "unclear"),
        ("nft", "tcp dport vmap { 3306 : accept }", "unclear"),
        ("nft", "jump input\njump input\njump input", "unclear"),
        ("listed", "ACCEPT tcp -- * * 0.0.0.0/0 0.0.0.0/0 state NEW tcp dpt:22 /* 3306 */", "closed"),
        ("listed", "ACCEPT 6 -- * * 0.0.0.0/0 0.0.0.0/0 multiport dports 22,3300:3310", "open"),
        ("listed", "ACCEPT all -- * * 192.0.2.0/24 0.0.0.0/0", "unclear"),
        ("listed", "ACCEPT tcp -- * * 0.0.0.0/0 0.0.0.0/0 tcp dpt:!22", "unclear"),
        ("listed", "ACCEPT !udp -- * * 0.0.0.0/0 0.0.0.0/0", "open"),
        ("listed", "NFQUEUE all -- * * 0.0.0.0/0 0.0.0.0/0", "unclear"),
        ("saved", "-p udp -m udp --dport 3306 -j ACCEPT", "closed"),
        ("saved", "-p tcp -m conntrack --ctstate NEW -m tcp --dport 3306 -j ACCEPT", "open"),
        ("saved", "! -i lo -j ACCEPT", "open"),
        ("saved", "! -i eth1 -j ACCEPT", "unclear"),
        ("zones", "services: high-availability ssh\n  ports: 3306/udp 80/tcp", "closed"),
        ("zones", "services: mysql", "open"),
        ("zones", "services: http", "closed"),
        ("zones", "services: our-database", "unclear"),
        ("zones", 'rich rules: \n\trule family="ipv4" source address="192.0.2.0/24" accept', "unclear"),
    ],
)
def test_a_connection_is_followed_through_the_rules(form, rule, expected):
    (passage,) = trace(form, rule)
    assert ("closed" if select_closed([passage], []) else "open" if passage.is_open else "unclear") == expected


def test_an_exception_does_not_count_if_the_peer_needs_a_rule_beside_it():
    rule = 'iifname "ring0" accept'
    assert select_closed(trace("nft", rule), trace("nft", f"jump db\n{rule}"))


def test_a_cut_table_decides_nothing():
    assert trace("nft", "jump db", end=9) == []
