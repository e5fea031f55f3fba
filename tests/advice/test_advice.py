"""Advice has the commands that the node of a finding has."""

import re

import pytest

from pcmklog.analyze import examine
from pcmklog.model import Finding
from pcmklog.rule import rules
from pcmklog.state.advice import SYSV, for_node

STOP = "1. Stop both:\n   `systemctl stop pacemaker && systemctl stop corosync`"
VARIANTS = "1. Look:\n   `corosync-quorumtool -s`\n   With CMAN:\n   `cman_tool status`\n2. Wait."


def on(stack, advice, **names):
    return for_node(advice, Finding("node1", "It failed.", extra=names), stack)


@pytest.mark.parametrize(
    ("stack", "command"),
    [
        ("corosync", "systemctl stop pacemaker && systemctl stop corosync"),
        ("cman", "service pacemaker stop && service cman stop"),
        ("plugin-v1", "service pacemaker stop && service corosync stop"),
        ("plugin-v0", "service corosync stop"),
    ],
)
def test_services_are_stopped_as_the_stack_stops_them(stack, command):
    assert on(stack, STOP) == f"1. Stop both:\n   `{command}`"


def test_only_the_command_of_the_stack_is_left():
    assert on("cman", VARIANTS) == "1. Look:\n   `cman_tool status`\n2. Wait."
    assert on("corosync", VARIANTS) == "1. Look:\n   `corosync-quorumtool -s`\n2. Wait."
    assert on(None, VARIANTS) == VARIANTS


def test_the_log_is_that_of_syslog():
    assert (
        on("cman", "`journalctl -k | grep -iE 'oom|killed' | tail`")
        == "`grep -iE 'oom|killed' /var/log/messages | tail`"
    )
    assert on("cman", "`journalctl -o short > <node>.log`") == "`journalctl -o short > node1.log`"


@pytest.mark.parametrize("stack", sorted(SYSV))
def test_no_page_sends_an_old_system_to_systemd(stack):
    """Commands that read or change units, but for those that only systemd has (limits of a unit, drop-ins)."""
    for rule in rules():
        said = on(stack, rule.on(stack).get("advice") or rule.remedy)
        assert not re.search(r"systemctl (start|stop|restart|status)", said), rule.code


def test_names_are_filled_in_unless_a_shell_could_take_them_for_more():
    assert on(None, "`crm_resource -r <resource> -N <node>`", resource="vip") == "`crm_resource -r vip -N node1`"
    assert on(None, "`crm_resource -r <resource>`", resource="$(reboot)") == "`crm_resource -r <resource>`"
    assert on(None, "Start <resource>.", resource="the db") == "Start the db."
    assert for_node("On <node>: `ssh <node>`", Finding(None, "It failed."), None) == "On the node: `ssh <node>`"


CIB = """<cib epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/><resources>
<primitive id="fs1" class="ocf" provider="heartbeat" type="Filesystem"><instance_attributes id="a">
<nvpair id="b" name="directory" value="/srv/erp"/></instance_attributes></primitive></resources></configuration></cib>
"""
STOPPED = """Nov 12 17:00:00 app1 pacemakerd[5700]:  notice: Starting Pacemaker 2.1.2
Nov 12 18:02:55 app1 pacemaker-execd[5711]:  warning: fs1_stop_0[28101] timed out after 600000ms
"""
LINK = """Mar 05 13:40:00 db1 heartbeat: [3036]: info: Version 2 support: false
Mar 05 13:40:31 db1 heartbeat: [3036]: info: Link db2:eth2 dead.
"""
FENCED = """<cib epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/><resources>
<primitive id="f-gce" class="stonith" type="fence_gce"/></resources></configuration></cib>
"""
REFUSED = """Mar 09 10:15:04 node1 pacemaker-fenced[2103]:  warning: fence_gce[2311] stderr: [ Failed: Unable to login ]
"""
HUNG = """Nov 22 07:00:00 node1 pacemakerd[5700]:  notice: Starting Pacemaker 1.1.23
Nov 22 07:10:00 node1 pacemakerd[5700]:  notice: Caught 'Terminated' signal
Nov 22 07:10:00 node1 pacemakerd[5700]:  notice: Shutting down Pacemaker
Nov 22 07:10:20 node1 crmd[5706]:  error: Operation erpdb_stop_0: Timed Out (node=node1, call=12, timeout=20000ms)
Nov 22 07:13:00 node1 pacemakerd[5700]:  notice: Still waiting for crmd (pid=5706, seq=6) to terminate...
Nov 22 07:20:00 node1 pacemakerd[5700]:  notice: Shutdown complete
"""
ALONE = """Nov 22 07:00:00 node3 corosync[67]:   [MAIN  ] Corosync Cluster Engine 3.0.1 starting up
Nov 22 07:00:09 node3 corosync[67]:   [QUORUM] This node is within the primary component and will provide service.
Nov 22 07:00:09 node3 corosync[67]:   [QUORUM] Members[3]: 1 2 3
Nov 22 07:10:04 node3 corosync[67]:   [TOTEM ] A new membership (3.d) was formed. Members left: 1 2
Nov 22 07:10:04 node3 corosync[67]:   [QUORUM] This node is within the non-primary component and will NOT provide \
any services.
Nov 22 07:10:04 node3 corosync[67]:   [QUORUM] Members[1]: 3
"""
UNFIT = """Nov 12 17:00:00 app1 crmd[5711]:  notice: Result of start operation for {} on app1: not configured
"""
OWN = CIB.replace('"heartbeat"', '"acme"')
WEIGHTED = "nodelist {\n  node {\n    name: node3\n    nodeid: 3\n    quorum_votes: 2\n  }\n}\n"


GROUP = """<cib epoch="1"><configuration><resources><group id="g"><primitive id="fs1" type="Dummy"/></group></resources>
<constraints><rsc_location id="l" rsc="fs1" node="node1" score="5"/></constraints></configuration></cib>"""


@pytest.mark.parametrize(
    ("files", "code", "commands"),
    [
        (
            {"cib.xml": CIB, "messages": STOPPED},
            "RSC801",
            ["fuser -vm /srv/erp", "crm_resource --force-stop -r fs1 -V"],
        ),
        ({"messages": STOPPED}, "RSC801", ["fuser -vm <mount point>", "crm_resource --force-stop -r fs1 -V"]),
        (
            {"cib.xml": GROUP, "messages": STOPPED},
            "RSC801",
            ["fuser -vm <mount point>", "crm_resource --force-stop -r fs1 -V"],
        ),
        ({"messages": LINK}, "MEM404", ["cl_status listhblinks db2", "cl_status hblinkstatus db2 eth2"]),
    ],
    ids=["configured", "not-configured", "no-file-system", "heartbeat"],
)
def test_commands_have_the_names_that_the_log_and_the_configuration_have(tmp_path, files, code, commands):
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    (found,) = (finding for finding in examine([tmp_path]).findings if finding.code == code)
    assert re.findall("`(.*)`$", found.advice, re.MULTILINE)[:2] == commands


@pytest.mark.parametrize(
    ("files", "code", "command"),
    [
        ({"messages": HUNG}, "ORD108", "crm_resource --cleanup -r erpdb"),
        ({"messages": REFUSED, "cib.xml": FENCED}, "FEN608", "crm_resource --cleanup -r f-gce"),
        ({"messages": REFUSED}, "FEN608", "crm_resource --cleanup -r <device>"),
        ({"messages": ALONE}, "QRM501", "corosync-quorumtool -e 1"),
        (
            {"messages": UNFIT.format("fs1"), "cib.xml": OWN},
            "RSC802",
            "crm_resource --show-metadata ocf:acme:Filesystem",
        ),
        ({"messages": UNFIT.format("r0")}, "RSC802", "crm_resource --show-metadata ocf:heartbeat:<agent>"),
        ({"messages": ALONE, "corosync.conf": WEIGHTED}, "QRM501", "corosync-quorumtool -e <votes>"),
    ],
)
def test_a_placeholder_stays_only_where_its_name_is_not_known(tmp_path, files, code, command):
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    (found,) = (finding for finding in examine([tmp_path]).findings if finding.code == code)
    assert f"`{command}`" in found.advice
