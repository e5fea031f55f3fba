"""The commands of a finding have the names and times that the bundle gives, each of the right type."""

import re

import pytest

from pcmklog.pipeline import examine
from pcmklog.report.text.full_text import render
from pcmklog.rules.advice.arguments import Arguments, EvidenceEvents
from pcmklog.rules.advice.render import print_steps, render_for_finding
from tests.support.paths import ROOT
from tests.support.reports import sample_report
from tests.support.rule_samples import examine_sample

SAMPLES = ROOT / "sample_logs" / "rules"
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


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "code", "commands"),
    [
        ({"cib.xml": CIB, "messages": STOPPED}, "RSC801", ["fuser -vm /srv/erp"]),
        ({"messages": STOPPED}, "RSC801", ["fuser -vm <mount point>"]),
        ({"cib.xml": GROUP, "messages": STOPPED}, "RSC801", ["fuser -vm <mount point>"]),
        ({"messages": LINK}, "MEM404", ["cl_status listhblinks db2", "cl_status hblinkstatus db2 eth2"]),
    ],
    ids=["configured", "not-configured", "no-file-system", "heartbeat"],
)
def test_commands_have_the_names_that_the_log_and_the_configuration_have(tmp_path, files, code, commands):
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    (found,) = (finding for finding in examine([tmp_path]).findings if finding.code == code)
    assert re.findall("`(.*)`$", found.advice, re.MULTILINE)[:2] == commands


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "code", "command"),
    [
        (
            {"messages": UNFIT.format("fs1"), "cib.xml": OWN},
            "RSC802",
            "crm_resource --show-metadata ocf:acme:Filesystem",
        ),
        ({"messages": UNFIT.format("r0")}, "RSC802", "crm_resource --query-xml -r r0"),
    ],
)
def test_an_agent_is_asked_for_its_metadata_only_where_its_name_is_known(tmp_path, files, code, command):
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    (found,) = (finding for finding in examine([tmp_path]).findings if finding.code == code)
    assert f"`{command}`" in found.advice
    assert "<agent>" not in found.advice


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "code", "aim"),
    [
        ({"messages": HUNG}, "ORD108", "recover erpdb"),
        ({"messages": REFUSED, "cib.xml": FENCED}, "FEN608", "device f-gce works"),
        ({"messages": REFUSED}, "FEN608", "device <fence device> works"),
    ],
)
def test_a_goal_has_the_name_that_is_known(tmp_path, files, code, aim):
    assert aim in advice_on(tmp_path, code, **files)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "code", "name", "command"),
    [
        ({"messages": STOPPED}, "RSC801", "force-stop", "crm_resource --force-stop -r fs1 -V"),
        ({"messages": ALONE}, "QRM501", "lower-expected-votes", "corosync-quorumtool -e 1"),
        (
            {"messages": ALONE, "corosync.conf": WEIGHTED},
            "QRM501",
            "lower-expected-votes",
            "corosync-quorumtool -e <votes>",
        ),
    ],
)
def test_a_recovery_in_a_users_rule_has_the_names_that_are_known(tmp_path, files, code, name, command):
    for file, text in files.items():
        (tmp_path / file).write_text(text)
    assert f"`{command}`" in render_own_step(tmp_path, code, name)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("code", "sample", "name", "command"),
    [
        ("RSC809", "bad", "discard-drbd-changes", "drbdadm disconnect <drbd resource>"),  # not the device
        ("RSC812", "bad", "connect-drbd", "drbdadm connect r0"),
        ("RSC802", "bad-proxmox", "recover-guest", "ha-manager set vm:104 --state disabled"),
    ],
)
def test_a_recovery_in_a_users_rule_has_arguments_of_the_right_type(code, sample, name, command):
    assert f"`{command}`" in render_own_step(SAMPLES / code / sample, code, name)


def render_own_step(bundle, code, command):
    """Return a step with a command that only guides and users' rules name, for the first finding of a rule."""
    done = examine([bundle])
    found = next(finding for finding in done.findings if finding.code == code)
    arguments = Arguments(EvidenceEvents(done.store, [found]), found)
    return print_steps(render_for_finding(f"1. Do it:\n@{command}", arguments))


def advice_on(tmp_path, code, **files):
    for name, content in files.items():
        (tmp_path / name.replace("_", ".")).write_text(content)
    return "\n".join(finding.advice for finding in examine([tmp_path]).findings if finding.code == code)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sample", "right", "wrong"),
    [
        ("FEN605/bad", "f-pdu", r"(--resource|update) node\d"),
        ("FEN604/bad-ocfs2", "sbd -d <sbd disk> dump", "dm-3"),
        ("FEN608/bad-sbd-disk", "sbd -d /dev/disk/by-id/", "<sbd disk>"),
        ("RSC802/bad-proxmox", "qm unlock 104", "<guest>|pct unlock"),
        ("FEN604/bad", "pcmk_host_map", "--reboot"),
        ("FEN603/bad", "--name stonith-enabled", "fencing-enabled"),
        ("QRM504/bad", "corosync-quorumtool -s", "cman_tool"),
        ("FRK203/bad", "--since '<year>-11-22 06:51:00' --until '<year>-11-22 06:58:00' -t kernel", r" -[kb]\b"),
        ("FRK204/bad", "'^(Nov 22 07:2|Nov 22 07:3)' /var/log/messages", "journalctl"),
    ],
)
def test_an_argument_is_of_the_type_that_its_command_takes(sample, right, wrong):
    advice = examine_sample(*sample.split("/")).advice
    assert right in advice
    assert not re.search(wrong, advice)


def test_a_failed_start_is_not_forced_in_the_summary():
    summary = render(sample_report(SAMPLES / "RSC802/bad"))
    assert "Read what" not in summary
    assert "--force" not in summary


def test_a_guest_of_rgmanager_keeps_its_type(tmp_path):
    log = "Nov 22 09:00:01 db1 rgmanager[4410]: #68: Failed to start vm:guest1; return value: 1\n"
    assert "`pcmklog explain recover-rgmanager`" in advice_on(tmp_path, "RSC802", messages=log)
    assert "`clusvcadm -e vm:guest1 -m db1`" in render_own_step(tmp_path, "RSC802", "enable-rgmanager-service-on-node")


def test_the_mtu_is_tested_on_the_link_that_failed(tmp_path):
    nodes = "".join(
        f"node {{\nname: node{n}\nnodeid: {n}\nring0_addr: 192.0.2.{n}\nring1_addr: 198.51.100.{n}\n}}\n"
        for n in (1, 2)
    )
    log = "Nov 22 07:10:04 node1 corosync[67]:   [KNET  ] link: host: 2 link: 1 is down\n"
    advice = advice_on(tmp_path, "MEM404", messages=log, corosync_conf=f"nodelist {{\n{nodes}}}\n")
    assert "-s 1472 198.51.100.2`" in advice


def test_a_property_has_its_new_name_where_the_cib_uses_it(tmp_path):
    cib = CIB.replace(
        "<crm_config/>",
        '<crm_config><cluster_property_set id="o"><nvpair id="p" name="fencing-enabled" value="false"/>'
        "</cluster_property_set></crm_config>",
    )
    log = "Nov 22 07:10:04 node1 pacemaker-schedulerd[67]:  warning: Node node2 is unclean but cannot be fenced\n"
    assert "--name fencing-enabled" in advice_on(tmp_path, "FEN603", messages=log, cib_xml=cib)


def test_logs_are_asked_for_in_the_time_of_the_node(tmp_path):
    log = "2026-11-02T10:00:30+05:30 a pacemaker-controld[2]:  notice: Result of start operation for db on a: error\n"
    assert "--since '2026-11-02 09:55:00' --until '2026-11-02 10:02:00'" in advice_on(tmp_path, "RSC802", messages=log)
