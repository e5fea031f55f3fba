"""A boot undoes what was never saved, and loads what was only saved."""

import pytest

from pcmklog.incidents.causes.suspects.reboots import explains_error
from pcmklog.state.host.commands.runtime_changes import LostChange, match_setting
from tests.incidents.diagnosis.scenes import (
    CONTROLLER,
    form_ring,
    make_activity,
    ran,
    start_corosync,
    tell,
    write_corosync_conf,
)
from tests.support.diagnosis import line

RULE = "firewall-cmd --add-port=5415/udp"


def stay_alone(folder, *commands, peer_stops=False):
    """Let n2 reboot after these commands, and start a firewall and a Corosync that finds nobody."""
    lines = [
        *(one for node in ("n1", "n2") for one in start_corosync(10, node)),
        *(
            line(
                12, "corosync[87]:   [QUORUM] This node is within the primary component and will provide service.", node
            )
            for node in ("n1", "n2")
        ),
        *(ran(100 + place, command) for place, command in enumerate(commands)),
        line(300, "corosync[87]:   [MAIN  ] Corosync Cluster Engine exiting normally"),
        *form_ring(301, "n1", "1", " left: 2"),
        *[line(350, "corosync[87]:   [MAIN  ] Corosync Cluster Engine exiting normally", "n1")] * peer_stops,
        line(398, "systemd[1]: Started firewalld.service - firewalld - dynamic firewall daemon."),
        *start_corosync(400, "n2", members="2"),
        line(403, "systemd[1]: Startup finished in 2s (kernel) + 6s (userspace) = 8s."),
        *(line(at, f"{CONTROLLER}Quorum still lost | membership=18 members=1") for at in (405, 460)),
        *(line(20, f"{CONTROLLER}Quorum acquired | membership=10 members=2", node) for node in ("n1", "n2")),
    ]
    return tell(folder, *lines, files=write_corosync_conf())


@pytest.mark.slow
def test_an_unsaved_rule_is_repeated_and_saved(tmp_path):
    told = stay_alone(tmp_path, RULE)
    assert "undid a firewall rule on n2" in told.said("cause")[0]
    assert RULE in told.steps
    assert "--permanent" in told.steps


@pytest.mark.slow
def test_a_saved_rule_leaves_only_what_to_check(tmp_path):
    told = stay_alone(tmp_path, "firewall-cmd --permanent --add-port=5415/udp", RULE)
    assert not told.said("cause")
    assert not told.said("candidate")
    assert "UDP port 5415" in told.steps


@pytest.mark.slow
def test_an_edit_of_unknown_content_is_not_blamed(tmp_path):
    told = stay_alone(tmp_path, "vi /etc/firewalld/zones/public.xml")
    assert not any("public.xml" in text for text in told.said("cause"))


@pytest.mark.slow
def test_nobody_is_cut_off_from_a_peer_that_has_stopped(tmp_path):
    told = stay_alone(tmp_path, RULE, peer_stops=True)
    assert not any("firewall" in text for _, text in told.statements)


@pytest.mark.parametrize(
    ("command", "error", "is_explained"),
    [
        ("mkdir -p /run/web/sockets", 'open() "/var/run/web/a.pid" failed (2: No such file or directory)', True),
        ("mkdir -p /run/web", "/run/webmin/a.pid: No such file or directory", False),
        ("mount /dev/sdb1 /srv/data", "/srv/data/db does not exist", True),
        ("sysctl -w net.ipv4.ip_nonlocal_bind=1", "cannot bind socket [192.0.2.50:80]", True),
        ("ip addr add 192.0.2.5/24 dev eth1", "bind 192.0.2.50: Cannot assign requested address", False),
        ("modprobe drbd", "Module drbd not loaded", True),
        ("setenforce 0", "Permission denied", False),
        ("systemctl start memcached", "Connection refused", False),
        ("nft add rule inet filter input tcp dport 80 accept", "port 80: Address already in use", False),
    ],
)
def test_an_error_is_tied_to_a_lost_change(command, error, is_explained):
    change = LostChange(*match_setting(command), command, make_activity(1.0, command))
    assert explains_error(change, [error]) is is_explained


@pytest.mark.parametrize(
    "command",
    ["mount -o remount,rw /srv", "modprobe -r drbd", "systemctl start pacemaker", "iptables -D INPUT -j ACCEPT"],
)
def test_other_commands_leave_nothing_to_lose(command):
    assert match_setting(command) is None
