"""A change of a node's network is the cause of a connection that is lost right after it, if its rules are known."""

import re

import pytest

from tests.incidents.diagnosis.scenes import fail_monitor, operate, ran, tell, write_corosync_conf
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line

LOAD = "nft -f /etc/rules.nft"
RULES = {"n2/etc/rules.nft": "table a {\n policy drop\n}\n"}
TIMED_OUT = "widgetd[700]: ERROR: could not connect to 192.0.2.9 port 5432: Connection timed out"


def fail(*before, resource="shop"):
    return [
        *operate(100, "start", "ok", resource=resource),
        *before,
        line(1999, TIMED_OUT),
        fail_monitor(2000, "error"),
    ]


@pytest.mark.slow
def test_an_agent_that_cannot_connect_gets_its_port_allowed_in_the_file(tmp_path):
    told = tell(tmp_path, *fail(ran(1990, LOAD)), files={"n2/etc/rules.nft": "table a {\n tcp sport 5432 drop\n}\n"})
    assert any(re.search("firewall .*changed on n2 at 10:33:10.* block .*shop", one) for one in told.said("cause"))
    assert any("tcp sport 5432 drop" in one for one in told.said("cause"))
    assert "Allow port 5432 in /etc/rules.nft on n2" in told.steps


def test_a_change_that_is_old_elsewhere_or_for_another_port_is_not_blamed(tmp_path):
    others = ran(1000, LOAD), ran(1990, LOAD, "n1"), ran(1990, "iptables -A INPUT -p tcp --dport 23 -j DROP")
    assert not any("firewall" in one for one in tell(tmp_path, *fail(*others)).said("cause", "candidate"))


def test_a_remote_node_needs_its_port(tmp_path):
    remote = primitive("shop", "ocf:pacemaker:remote", {"server": "192.0.2.9"})
    lines = *operate(100, "start", "ok"), ran(1990, LOAD), fail_monitor(2000)
    assert "Allow port 3121" in tell(tmp_path, *lines, resources=remote, files=RULES).steps


@pytest.mark.slow
def test_a_quorum_device_needs_its_port(tmp_path):
    said = "Server didn't send echo reply message on time", "Connect timeout", "Can't connect to qnetd host"
    lost = (line(2000 + 10 * at, f"corosync-qdevice[90]: {text}") for at, text in enumerate(said))
    assert "Allow port 5403" in tell(tmp_path, ran(1990, LOAD), *lost, files=write_corosync_conf() | RULES).steps
