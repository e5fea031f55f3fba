"""A command of a firewall is the cause only if it shuts out the very packets; one that may do so is a suspect."""

from dataclasses import replace

import pytest

from pcmklog.incidents.causes.judging.harms import describe_lost_connection
from pcmklog.incidents.failures.footprints import Need
from pcmklog.incidents.failures.harm import Success
from tests.incidents.diagnosis.trials import LOST_LINK, judge, run

DROP_ALL, OPEN = "iptables -A INPUT -j DROP", "iptables -A INPUT -p udp --dport 5405 -j ACCEPT"


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("ip6tables -A INPUT -j DROP", "content"),
        ("nft add rule inet filter forward drop", "content"),
        ("iptables -A INPUT -j LOG --log-prefix DROP: ", None),
        ("iptables -A INPUT -s 203.0.113.7 -d 192.0.2.2 -j DROP", "content"),
        ("iptables -A INPUT -s 192.0.2.2 -j DROP", "content"),
        ("iptables -A INPUT -p udp --dport 1024: -j DROP", "cause"),
        ("iptables -A INPUT -m iprange --src-range 192.0.1.1-192.0.2.99 -j DROP", "cause"),
        ("iptables -A INPUT -p udp ! --dport 53 -j DROP", "cause"),
        ("iptables -A INPUT -p udp --dport ! 5405 -j DROP", "content"),
        ("iptables -A INPUT -m set --match-set bad src -j DROP", "candidate"),
        ("iptables -A INPUT -i eth3 -j DROP", "candidate"),
        ("iptables -A BLACKLIST -j DROP", "candidate"),
        ("iptables -D INPUT -p udp -j ACCEPT", "candidate"),
        ("iptables -D INPUT 3", "candidate"),
        ("nft -f /etc/rules.nft", "candidate"),
        ("firewall-cmd --zone=dmz --remove-service=high-availability", "candidate"),
        ("firewall-cmd --zone=public --remove-service=high-availability", "cause"),
        ("iptables -F", "candidate"),
        ("ebtables -A INPUT -j DROP", "candidate"),
        ("firewall-cmd --remove-service=cockpit", "content"),
        ("firewall-cmd --remove-service=site-cluster", "candidate"),
        ("firewall-cmd --remove-service high-availability", "cause"),
        ("firewall-cmd --panic-on", "cause"),
        ("firewall-cmd --direct --add-rule ipv4 filter INPUT 0 -p udp --dport 5405 -j DROP", "cause"),
        ("firewall-cmd --add-rich-rule=rule family=ipv4 source address=192.0.2.1 drop", "cause"),
        ("ufw deny from 192.0.2.1", "cause"),
        ("ufw deny 5405/tcp", "content"),
        ("ufw delete allow 5405/udp", "cause"),
        ("systemctl stop firewalld", "not needed"),
        ("systemctl disable --now nftables", "not needed"),
        ("systemctl stop shorewall", "candidate"),
        ("systemctl reload NetworkManager", "candidate"),
        ("systemctl restart wickedd", "candidate"),
        ("systemctl restart wicked", "cause"),
    ],
)
def test_the_verdict_on_one_command(command, expected):
    assert judge(LOST_LINK, run(997, command)) == [expected]


def test_the_first_rule_that_matches_decides_until_the_next_boot():
    assert judge(LOST_LINK, run(100, OPEN), run(997, DROP_ALL))[1] == "content"
    assert judge(LOST_LINK, run(100, OPEN), run(997, DROP_ALL.replace("-A", "-I")))[1] == "cause"
    assert judge(LOST_LINK, run(100, OPEN, "n1"), run(997, DROP_ALL))[1] == "cause"
    assert judge(LOST_LINK, run(100, OPEN), run(997, DROP_ALL), boots=[("n2", 500)])[1] == "cause"
    assert judge(LOST_LINK, run(100, OPEN), run(200, "iptables -F"), run(997, DROP_ALL))[2] == "cause"


def test_the_rules_of_ufw_outlast_a_reboot():
    boots = [("n2", 986)]
    assert judge(LOST_LINK, run(985, DROP_ALL), boots=boots) == ["undone"]
    assert judge(LOST_LINK, run(985, "ufw deny 5405/udp"), boots=boots) != ["undone"]
    allowed_first = run(100, "ufw allow 5405/udp"), run(997, "ufw deny from 192.0.2.1")
    assert judge(LOST_LINK, *allowed_first, boots=boots)[1] == "content"


def test_a_rule_of_ufw_can_be_deleted_after_a_reboot():
    commands = run(980, "ufw deny 5405/udp"), run(986, "ufw delete deny 5405/udp")
    assert judge(LOST_LINK, *commands, boots=[("n2", 983)])[0] == "undone"


@pytest.mark.parametrize("command", ["firewall-cmd --remove-service=high-availability", "ufw deny 5405"])
def test_a_closed_port_is_only_a_suspect_for_a_link_of_knet_which_counts_as_established(command):
    assert judge(replace(LOST_LINK, is_answered=True), run(997, command)) == ["candidate"]


def test_a_rule_that_no_log_shows_removed_does_not_hide_its_repetition():
    assert judge(LOST_LINK, run(100, DROP_ALL), run(997, DROP_ALL)) == ["too early", "cause"]


def test_a_script_may_close_everything_before_it_adds_its_exceptions():
    assert judge(LOST_LINK, run(997, "iptables -P INPUT DROP"), run(997.2, OPEN))[0] == "content"


def test_a_rule_that_is_not_understood_is_only_a_candidate_even_if_the_link_returns_after_its_removal():
    rule = "INPUT -m statistic --mode random --probability 0.9 -j DROP"
    acts = run(997, f"iptables -A {rule}"), run(1100, f"iptables -D {rule}")
    assert judge(replace(LOST_LINK, successes=[Success(1102, "n2")]), *acts)[0] == "candidate"
    assert judge(replace(LOST_LINK, successes=[Success(1900, "n2")]), *acts)[0] == "candidate"


@pytest.mark.parametrize(
    ("traffic", "rule", "expected"),
    [
        (("tcp/5403", "192.0.2.9"), "OUTPUT -p tcp --dport 5403", "cause"),
        (("tcp/5403", "192.0.2.9"), "INPUT -p tcp --dport 22", "content"),
        (("tcp/5403", "arbiter"), "OUTPUT -d 192.0.2.9 -p tcp --dport 5403", "cause"),
        (("tcp/5403", "arbiter"), "OUTPUT -d 192.0.2.9", "candidate"),
        (("/", "192.0.2.9"), "OUTPUT -d 192.0.2.9 -p udp --dport 623", "cause"),
        (("/", "192.0.2.9"), "OUTPUT -p udp --dport 161", "candidate"),
        (("icmp", "192.0.2.9"), "INPUT -p icmp", "cause"),
        (("icmp", "192.0.2.9"), "OUTPUT -p icmp --icmp-type echo-request", "cause"),
        (("icmp", "192.0.2.9"), "INPUT -p icmp --icmp-type echo-request", "content"),
    ],
)
def test_a_rule_for_the_connection_of_a_resource(traffic, rule, expected):
    harm = describe_lost_connection("shop", ["n2"], (995, 1000), Need("traffic", *traffic))
    assert judge(harm, run(997, f"iptables -A {rule} -j DROP")) == [expected]


@pytest.mark.parametrize(
    "command",
    [
        "iptables -A", "iptables -I INPUT -s ! -j", "iptables -A INPUT -s 1.2.3.4-::1 --dport 9:1,: -j DROP",
        "nft add rule", "nft add rule t c udp dport { drop", "nft add chain t c { hook x; policy drop", "ufw deny",
        "firewall-cmd --add-port=", "firewall-cmd --direct --add-rule ipv4 filter INPUT 0 ",
        "firewall-cmd --direct --add-rule=ipv4 a b 0 c",
    ],
)  # fmt: skip
def test_a_malformed_command_gets_a_verdict(command):
    assert judge(LOST_LINK, run(997, command))[0] in (None, "content", "candidate", "not needed")
