"""The simulation of ufw agrees with the rules that ufw 0.36.2 made of the same commands in a guest of the lab."""

from ipaddress import ip_address

import pytest

from pcmklog.state.host.filters.blocking import list_blocks
from pcmklog.state.host.filters.rules import IN, Packet
from pcmklog.state.host.filters.ufw import read_ufw

PEER, OWN = (int(ip_address(address)) for address in ("10.20.0.11", "10.20.0.12"))
PACKET = Packet(IN, 4, "udp", (PEER, PEER), (OWN, OWN), (5405, 5405), (5405, 5405))


def list_edits(command):
    return [edit for statement in read_ufw(command.split()) for edit in statement.edits]


def list_dropping(*commands):
    """The commands whose rules drop the packet at the end; one that only may do so has a question mark."""
    blocks = list_blocks([list_edits(command) for command in commands], PACKET)
    return [commands[block.begin] + ("" if block.is_sure else "?") for block in blocks if block.end == len(commands)]


@pytest.mark.parametrize("place", ["insert 1", "insert 2", "prepend"])
def test_a_rule_is_not_inserted_if_there_is_one_for_the_same_packets(place):
    assert list_dropping("allow 5405/udp", f"{place} deny 5405/udp") == []
    assert list_dropping("deny 5405/udp", f"{place} allow 5405/udp") == ["deny 5405/udp"]


def test_a_rule_takes_the_place_of_the_one_for_the_same_packets():
    assert list_dropping("allow 5405/udp", "allow from 10.20.0.0/24", "deny 5405/udp") == ["deny 5405/udp"]
    assert list_dropping("deny 5405/udp", "deny from 10.20.0.0/24", "allow 5405/udp") == []
    assert list_dropping("allow 22", "insert 2 deny 5405/udp", "allow 5405/udp") == []


def test_deleting_a_deny_rule_leaves_a_reject_rule():
    assert list_dropping("reject 5405/udp", "delete deny 5405/udp") == ["reject 5405/udp"]
    assert list_dropping("reject 5405/udp", "delete reject 5405/udp") == []


def test_a_rule_has_no_effect_while_ufw_is_disabled():
    assert list_dropping("disable", "deny 5405/udp") == []
    assert list_dropping("disable", "enable", "deny 5405/udp") == ["deny 5405/udp"]


@pytest.mark.parametrize(
    "rule", ["deny to any port {} from 10.20.0.11", "deny from 10.20.0.11 proto udp to any port {}", "-f deny {}"]
)
def test_the_clauses_may_come_in_any_order(rule):
    assert list_dropping(rule.format(5405)) == [rule.format(5405)]
    assert list_dropping(rule.format(5406)) == []


@pytest.mark.parametrize("later", ["delete deny 5405/udp", "allow 5405/udp"])
def test_a_deny_rule_is_taken_back(later):
    blocking = [edit for edit in list_edits("deny 5405/udp") if edit.may_shut_out]
    assert [any(edit.takes_back(earlier) for edit in list_edits(later)) for earlier in blocking] == [True]


@pytest.mark.parametrize("before", [(), ("disable",)])
def test_an_allow_rule_from_before_enabling_still_comes_first(before):
    assert list_dropping(*before, "allow from 10.20.0.11", "--force enable", "deny 5405/udp") == []
