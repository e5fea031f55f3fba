"""What belongs to one node in a line of its files."""

import pytest

from pcmklog.state.host.peers.own_values import Identity, generalize_line, list_own_values

FLOATING = frozenset({"192.0.2.50"})
OAK = Identity("oak", frozenset({"192.0.2.1", "2001:db8::1"}), frozenset({"db-1"}), FLOATING)
ELM = Identity("elm", frozenset({"192.0.2.2", "2001:db8::2"}), frozenset({"db-2"}), FLOATING)


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("bind 127.0.0.1 192.0.2.1", ("address", "192.0.2.1", "192.0.2.2")),
        ("endpoint [2001:db8::1]:80", ("address", "2001:db8::1", "2001:db8::2")),
        ("replicaof 192.0.2.2 6379", ("address", "192.0.2.2", "192.0.2.1")),
        ("listen 198.51.100.7:80;", ("address", "198.51.100.7", "")),
        ("-A INPUT -d 198.51.100.7/32 -j ACCEPT", ("address", "198.51.100.7", "")),
        ("/mnt/san/oak /opt/erp none bind", ("name", "oak", "elm")),
        ("log-bin = oak_bin", ("name", "oak", "elm")),
        ("slot = standbydb_1", ("name", "db_1", "")),
        ("wsrep_node_name=first", ("name", "first", "")),
        ("UUID=12AB-34CD /srv xfs defaults", ("device", "UUID=12AB-34CD", "")),
        ("disk /dev/mapper/mpatha;", ("device", "/dev/mapper/mpatha", "")),
        ("HWADDR=52:54:00:12:34:56", ("id", "52:54:00:12:34:56", "")),
        ("InitiatorName=iqn.2004-10.com.example:01:ab", ("id", "iqn.2004-10.com.example:01:ab", "")),
        ("server-id = 1", ("id", "1", "")),
    ],
)
def test_an_own_value_is_found_with_its_counterpart(line, expected):
    assert [(value.kind, value.text, value.counterpart) for value in list_own_values(line, OAK, ELM)] == [expected]


@pytest.mark.parametrize(
    "line",
    [
        "bind 0.0.0.0 ::1",
        "listen 192.0.2.50:80",
        "bindnetaddr: 192.0.2.0",
        "upstream 192.0.2.10",
        "cloak helm db-10",
        "log /dev/log local0",
        "wsrep_cluster_address=gcomm://oak:4567,elm:4567",
    ],
)
def test_a_line_for_all_nodes_has_none(line):
    assert list_own_values(line, OAK, ELM) == []


def test_an_entry_of_hosts_is_for_all_nodes_unless_it_is_loopback():
    assert not list_own_values("192.0.2.1 oak", OAK, ELM, "/etc/hosts")
    assert list_own_values("127.0.1.1 oak", OAK, ELM, "/etc/hosts")


@pytest.mark.parametrize(
    ("on_oak", "on_elm", "expected"),
    [
        ("server-id 1", "server-id 2", True),
        ("peer elm", "peer oak", True),
        ("bind 192.0.2.1:80", "bind 192.0.2.2:80", True),
        ("bind 192.0.2.1:81", "bind 192.0.2.2:80", False),
        ("bind 192.0.2.9", "bind 192.0.2.2", False),
    ],
)
def test_lines_may_differ_in_own_values_alone(on_oak, on_elm, expected):
    assert (generalize_line(on_oak, OAK, ELM) == generalize_line(on_elm, ELM, OAK)) == expected
