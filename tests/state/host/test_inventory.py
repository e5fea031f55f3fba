"""What a node has, from each collector; how its files differ from its peers'; where Corosync was bound."""

import os

import pytest

from pcmklog.analyze import analyze, load
from pcmklog.parsers.inventory.network import parse_announcement
from pcmklog.state.host.boots.unit_hosts import list_unit_hosts
from pcmklog.state.host.collected.inventory import Inventory, find_inventory
from pcmklog.state.host.network.bound_addresses import list_bound_addresses
from pcmklog.state.host.peers.peer_files import compare_peer_files
from pcmklog.store import Store
from tests.support.logs import bundle, loaded
from tests.support.surroundings import NODES, NOON

IP = """\
1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue state UNKNOWN
    inet 127.0.0.1/8 scope host lo
2: eth0@if4: <NO-CARRIER,BROADCAST,UP> mtu 1500 state DOWN
    altname ens3
    inet 192.0.2.1/24 scope global eth0
"""
PS = """\
USER         PID %CPU %MEM    VSZ   RSS TTY      STAT START   TIME COMMAND
root           2  0.0  0.0      0     0 ?        S    01:00   0:00 [kthreadd]
queue         84  0.1  0.0 481736  5928 ?        Ssl  01:06   0:00  \\_ /usr/bin/queued -p 7000
queue          -  0.1    -      -     - -        Ssl  01:06   0:00 -
"""
TOP = "  PID USER  PR  NI  VIRT  RES  SHR S  %CPU  %MEM  TIME+ COMMAND\n   88 bus   20   0  6872  424  380 S   0.0   0.0  0:00 bus+\n"  # noqa: E501
MOUNT = "/dev/drbd0 on /srv type xfs (rw,relatime)\n"
SS = 'tcp   LISTEN 0  128  [::1]:7000  [::]:*  users:(("queued",pid=84,fd=3))\ntcp   ESTAB 0 0 [::1]:5 [::1]:7000\n'
NETSTAT = "tcp6   0   0 ::1:7000   :::*   LISTEN   0   2301   84/queued   off (0.00/0/0)\n"
UNITS = "UNIT FILE  STATE  PRESET\nqueued.service  enabled  disabled\ncorosync.service  disabled  enabled\n"
COMMAND = "#==[ Command ]======================================#\n# /usr/bin/{}\n{}\n"
COLLECTED = {
    "crm_report": {"sysstats.txt": f"+ ps auxw\n{PS}+ top -b -n 1\n{TOP}+ ip addr list\n{IP}+ mount\n{MOUNT}"},
    "crm report": {"sysstats.txt": f'##### Run "ps auxw" #####\n{PS}\n{TOP}\n{IP}\n{MOUNT}'},
    "sosreport": {
        "sos_commands/networking/ip_-d_address": IP,
        "sos_commands/networking/namespaces/x/ip_netns_exec_x_ip_-d_address_show": IP.replace("eth0", "veth0"),
        "sos_commands/networking/netstat_-W_-neopa": NETSTAT,
        "sos_commands/process/ps_auxwwwm": PS,
        "sos_commands/systemd/systemctl_list-unit-files": UNITS,
        "proc/mounts": "/dev/drbd0 /srv xfs rw,relatime 0 0\n",
    },
    "supportconfig": {
        "network.txt": COMMAND.format("ip addr", IP) + COMMAND.format("ss -nap", SS),
        "basic-health-check.txt": COMMAND.format("ps axwwo user,pid,ppid,%cpu,%mem,vsz,rss,stat,time,cmd", PS),
        "fs-diskio.txt": COMMAND.format("mount", MOUNT),
        "systemd.txt": COMMAND.format("systemctl --no-pager list-unit-files", UNITS),
    },
}


@pytest.mark.slow
@pytest.mark.parametrize("collector", COLLECTED)
def test_each_collector_gives_the_same_inventory(tmp_path, collector):
    store = loaded(tmp_path, NODES | {f"n1/{name}": text for name, text in COLLECTED[collector].items()})
    found = find_inventory(store, "n1")
    assert [(one.name, one.is_up, one.other_names) for one in found.interfaces] == [
        ("lo", True, ()),
        ("eth0", False, ("ens3",)),
    ]
    assert found.addresses[1][:3] == ("192.0.2.1", 24, "eth0")
    assert [one[:3] for one in found.mounts] == [("/dev/drbd0", "/srv", "xfs")]
    assert [(one.program, one.command) for one in found.processes] == [("queued", "/usr/bin/queued -p 7000")]
    assert "queued -p" in store.evidence(found.processes[0].proof)[0].text
    if collector.startswith("crm"):
        assert (found.listeners, found.enabled_units) == (None, None)
    else:
        assert [one[:3] for one in found.listeners] == [(7000, "::1", "queued")]
        assert [one.unit for one in found.enabled_units] == ["queued.service"]
    assert find_inventory(store, "n2") == Inventory()


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Server listening on 0.0.0.0 port 22.", (22, "0.0.0.0")),  # noqa: S104
        ("Server listening on :: port 22.", (22, "::")),
        ("Listening on [::1]:80", (80, "::1")),
        ("Listening at: http://127.0.0.1:8000 (12)", (8000, "127.0.0.1")),
        ("listening on port 3000", (3000, "")),
        ('listening on Unix socket "/run/x/.s.5432"', None),
        ("Listening on dbus.socket - D-Bus System Message Bus Socket.", None),
        ("Listening on fe80::1:22:33", None),
    ],
)
def test_a_program_announces_its_port(text, expected):
    assert parse_announcement(text) == expected


@pytest.fixture(scope="module")
def saved(tmp_path_factory):
    """A saved database of three nodes, of which n1 differs."""
    folder = tmp_path_factory.mktemp("bundle")
    start = "2026-12-25T13:{0}:00+01:00 n1 corosync[{0}]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
    totem = "2026-12-25T13:{0}:01+01:00 n1 corosync[{0}]:   [TOTEM ] {1}\n"
    syslog = (
        start.format(10)
        + totem.format(10, "The network interface [192.0.2.1] is now up.")
        + "".join(totem.format(10, f"adding new UDPU member {{192.0.2.{number}}}") for number in (1, 2))
        + start.format(20)
        + totem.format(20, "Configured link number 0: local addr: 127.0.1.1, port=5405")
        + "2026-12-25T13:30:00+01:00 n1 queued[84]: listening on 127.0.0.1:7000\n"
    )
    files = NODES | {"n1/var/log/syslog": syslog, "n3/var/log/syslog": NODES["n2/var/log/syslog"].replace("n2", "n3")}
    for node in ("n1", "n2", "n3"):
        files |= {
            f"{node}/etc/hosts": f"# of {node}\n192.0.2.2   n2\n{'127.0.1.1' if node == 'n1' else '192.0.2.1'} n1\n",
            f"{node}/etc/machine-id": f"{node}\n",
            f"{node}/etc/shadow": f"root:{node}:1::::::\n",
            f"{node}/etc/app/server.conf": f"-----BEGIN PRIVATE KEY-----\n{node}\n",
        }
    path = bundle(folder, files)
    os.utime(next(path.rglob("n1/etc/hosts")), (NOON, NOON))
    database = tmp_path_factory.mktemp("saved") / "saved.duckdb"
    analyze([path], database=database)
    load([database], store := Store())
    return store


def test_only_the_node_that_differs_has_a_difference_and_none_in_keys(saved):
    (found,) = compare_peer_files(saved, "n1")
    assert (found.path, found.modified, {*found.peers_modified}) == ("/etc/hosts", NOON, {"n2", "n3"})
    assert [line.text for line in (*found.only_here, *found.only_on_peers)] == ["127.0.1.1 n1", "192.0.2.1 n1"]
    assert saved.evidence(found.only_here[0].proof)[0].text == "127.0.1.1 n1"
    assert compare_peer_files(saved, "n2") == []


def test_host_names_and_announced_ports_belong_to_the_inventory(saved):
    found = find_inventory(saved, "n1")
    assert [one[:2] for one in found.hosts] == [("n2", "192.0.2.2"), ("n1", "127.0.1.1")]
    assert [one[:3] for one in found.listeners] == [(7000, "127.0.0.1", "queued")]
    assert find_inventory(saved, "n1", until=NOON + 1700).listeners is None


def test_each_run_of_corosync_has_its_address(saved):
    first, second = list_bound_addresses(saved, "n1")
    assert (first.address, first.is_loopback, [peer for peer, _ in first.peers]) == ("192.0.2.1", False, ["192.0.2.2"])
    assert (second.address, second.is_loopback, second.link, second.run_began) == ("127.0.1.1", True, 0, NOON + 1200)


@pytest.mark.slow
def test_a_unit_is_meant_to_run_where_the_process_list_has_its_program(tmp_path):
    store = loaded(tmp_path, NODES | {"n1/sysstats.txt": COLLECTED["crm_report"]["sysstats.txt"]})
    assert list_unit_hosts(store, "queued.service") == {"n1"}
    assert list_unit_hosts(store, "queue.service") == set()
