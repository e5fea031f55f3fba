"""What each status command prints is read as such: what is wrong in it is said, and what is right is no fault."""

import pytest

from pcmklog.parsers import status
from tests.support.reports import analyze_briefly

LINSTOR = "\u250a ResourceName \u250a Node \u250a Port \u250a Usage \u250a Conns \u250a State \u250a CreatedOn \u250a\n"
ROWS = "| ResourceName | Node | Usage | Conns | State |\n| r0 | birch | InUse | Ok | UpToDate |\n"
FAULTY = {
    "linstor r l": (
        LINSTOR + "\u250a r0 \u250a birch \u250a 7000 \u250a InUse \u250a StandAlone(cedar) \u250a UpToDate \u250a x",
        ("replica", "r0", "standalone"),
    ),
    "linstor r l, a row": (
        "| r0 | birch | 7000 | InUse | Connecting(cedar) | UpToDate | x |", ("replica", "r0", "cut off"),
    ),
    "linstor r l, behind": (
        f"{ROWS}| r0 | cedar | Unused | Ok | Outdated |",
        ("replica", "r0", "behind"),
    ),
    "linstor v l": (
        "| Node | Resource | StoragePool | InUse | State |\n| birch | r0 | ssd | InUse | Diskless |",
        ("replica", "r0", "no disk"),
    ),
    "linstor n l": ("| cedar | SATELLITE | 192.0.2.2:3366 (PLAIN) | OFFLINE |", ("satellite", "cedar", "offline")),
    "dlm_tool ls": ("name  web\nid  0x12345678\nflags  0x00000004 kern_stop", ("fencing", "the lost node", "pending")),
    "dlm_tool status": ("node 2 X add 22 rem 90 fail 90 fence 0 at 0 0", ("fencing", "2", "pending")),
    "group_tool": ("fence   0   default   00010001 FAIL_START_WAIT\n[1 2]", ("fencing", "the lost node", "pending")),
    "qdevice-tool": ("QNetd host: 192.0.2.9:5403\nState:  Connecting", ("quorum device", "", "lost")),
    "qnetd-tool": ('Cluster "shop":\n    Node ID 2:\n        Vote:   NACK (NACK)', ("quorum device", "", "no vote")),
    "sbd list": ("0\tbirch\tclear\t\n1\tcedar\treset\tbirch", ("fencing", "cedar", "successful")),
    "ps -ef": (
        "root   71     1  0 Jan07 ?   00:00:10 /usr/libexec/pacemaker/pacemaker-execd",
        ("process", "pacemaker-execd", "orphaned"),
    ),
    "cfgtool -n": ("nodeid: 2 unreachable", ("link", "", "down")),
    "cfgtool -sb": ("LINK ID 1\n\taddr\t= 192.0.2.1\n\tstatus\t= n1", ("link", "1", "down")),
    "cfgtool -s": ("LINK ID 0 udpu\n\taddr\t= 127.0.1.1\n\tstatus\t= OK", ("link", "0", "local")),
    "systemctl status": (" Active: failed (Result: exit-code) since Wed", ("unit", "a service", "failed")),
    "systemctl, hanging": (
        "pacemaker.service - Pacemaker\n Active: deactivating (stop-sigterm) since Wed 2026-01-07 09:17:50; 4min ago",
        ("unit", "pacemaker", "stopping"),
    ),
    "pcs status, PCSD": ("PCSD Status:\n  cedar: Unable to authenticate", ("pcsd", "cedar", "no login")),
    "pcs status, a warning": (
        "WARNING: no stonith devices and stonith-enabled is not false", ("warning", "no fencing device", "on"),
    ),
    "pcs resource failcount": ("Failcounts for resource 'vip'\n  birch: INFINITY", ("failures", "vip", "too many")),
    "systemctl, exited": (
        "pacemaker.service - x\n Active: inactive (dead)\n Main PID: 71 (code=exited, status=100)",
        ("unit", "pacemaker", "failed"),
    ),
    "crm_mon, twice": ("Node birch (108): UNCLEAN (offline)\nOnline: [ birch ]", ("stale node", "birch", "two ids")),
    "crm_mon -A": (
        "Node Attributes:\n  * Node: birch:\n    * pingd : 0 : Connectivity is lost", ("connectivity", "birch", "lost"),
    ),
    "stonith_admin --history": ("* reboot of cedar pending: client=x.9, origin=birch", ("fencing", "cedar", "pending")),
    "crm_mon, mixed": (
        "Current DC: a (version 2.1.5) - MIXED-VERSION partition with quorum", ("release", "", "differs"),
    ),
    "crm_mon, XML that was cut": (
        '<crm_mon version="2.0.1">\n<resources>\n<resource id="vip" resource_agent="a" role="Stopped" orphaned="fals',
        ("resource", "vip", "stopped"),
    ),
    "crm_mon, half a clone": (
        "Online: [ a b ]\n Master/Slave Set: ms [db]\n     Masters: [ a ]\n     Stopped: [ b ]",
        ("instance", "db", "missing"),
    ),
    "crm_mon, cut off": ("* db_start_0 on", ("operation", "db", "failed")),
    "crm_mon, 2.1": ("  * vip 30s-interval monitor on birch returned 'not running'", ("operation", "vip", "failed")),
    "crm_mon, a resource": (" vip\t(ocf::heartbeat:IPaddr2):\tStarted cedar (UNCLEAN)", ("node", "cedar", "unclean")),
    "crm_mon, disabled": ("* vip (ocf:heartbeat:IPaddr2):  FAILED birch (disabled)", ("resource", "vip", "failed")),
    "crm_mon, Heartbeat": ("Node cedar (de937e3d-0309-4b5d): UNCLEAN (offline)", ("node", "cedar", "unclean")),
}  # fmt: skip
HEALTHY = {
    "linstor r l": ROWS,
    "linstor n l": "| Node | NodeType | Addresses | State |\n| birch | COMBINED | 192.0.2.1:3366 (PLAIN) | Online |\n",
    "dlm_tool ls": "dlm lockspaces\nname  web\nid  0x12345678\nflags  0x00000008 fs_reg\nmembers  1 2\n",
    "dlm_tool status": "cluster nodeid 1 quorate 1 ring seq 24 24\nnode 1 M add 20 rem 0 fail 0 fence 0 at 0 0\n",
    "group_tool": "type  level name  id  state\nfence  0  default  00010001 none\n[1 2]\n",
    "qdevice-tool": "Qdevice information\nModel: Net\nState:  Connected\n",
    "sbd list": "0\tbirch\tclear\t\n1\tcedar\tclear\t\n",
    "ps -ef": (
        "root   70     1  0 Jan07 ?   00:00:10 /usr/sbin/pacemakerd\n"
        "root   71    70  0 Jan07 ?   00:00:10 /usr/libexec/pacemaker/pacemaker-execd\n"
    ),
    "corosync-cpgtool": "Group Name\t       PID\t   Node ID\ncrmd\\x00\n\t\t     2109\t         1 (192.0.2.1)\n",
    "crm_mon -s": "CLUSTER OK: 2 nodes online, 5 resource instances configured\n",
}  # fmt: skip
LONG = (
    "  * vip_start_0 on birch 'error' (1): call=17, status='complete', exitreason='no interface of the machine "
    "is in the network', last-rc-change='2026-01-07 09:04:58'"
)
COPIED = {
    "at 64 columns below a longer line": (
        "\n".join(["It has been so since Monday, and nothing helped. " * 2, LONG[:64], LONG[64:128], LONG[128:]]),
        ("operation", "vip", "failed"),
    ),
    "at 80 columns": (
        "Error: Agent 'ocf:heartbeat:web' is not installed or does not provide valid meta\ndata: no such agent",
        ("agent", "ocf:heartbeat:web", "unusable"),
    ),
    "in a mail": (
        "> Error: Unable to get list of messages from\n> device '/dev/sdb': no such file",
        ("device", "/dev/sdb", "unavailable"),
    ),
    "in a sentence": ('There it says "Quorum:  2 Activity blocked" on both nodes.', ("quorum", "", "no")),
    "behind a colon": ("Since Monday I see: * vip start on birch returned 'error'", ("operation", "vip", "failed")),
    "with a dash in its name": (
        "Since then stonith-sbd_monitor_15000 on birch 'unknown error' (1) is shown.",
        ("operation", "stonith-sbd", "failed"),
    ),
    "in a list": ("  1  Node cedar: UNCLEAN (offline)", ("node", "cedar", "unclean")),
    "below dashes": ("- Quorum information\n- Quorate:          No", ("quorum", "", "no")),
}
NO_STATUS = [
    'If `crm_mon` shows "Node cedar: UNCLEAN (offline)", fence it.',
    "Jan  7 09:00:00 birch app[71]: it said: Node cedar: UNCLEAN (offline)",
    "The parcel is not running late, and the node is fine.",
]  # fmt: skip


def facts(text):
    assert status.is_status(text.encode())
    lines = status.unwrap_output(text.encode()).decode().split("\n")
    return [(fact.subject, fact.name, fact.state) for one in status.find_snapshots(lines) for fact in one.facts]


@pytest.mark.parametrize("tool", FAULTY)
def test_what_a_command_shows_as_wrong_is_said(tool):
    text, fact = FAULTY[tool]
    assert fact in facts(text)


@pytest.mark.parametrize("way", COPIED)
def test_status_output_is_read_however_it_was_copied(way):
    text, fact = COPIED[way]
    assert fact in facts(text)


@pytest.mark.parametrize("text", NO_STATUS)
def test_what_a_manual_a_log_or_a_letter_says_is_no_status_output(text):
    assert not status.is_status(text.encode())


def test_output_of_a_healthy_cluster_is_read_and_has_no_faults(tmp_path):
    for number, (tool, text) in enumerate(HEALTHY.items()):
        assert status.is_status(text.encode()), tool
        (tmp_path / f"{number}.txt").write_text(text)
    assert analyze_briefly([tmp_path])["findings"] == []


def test_a_resource_that_runs_nowhere_is_told_with_what_keeps_it_from_running(tmp_path):
    (tmp_path / "paste.txt").write_text(
        "n1:~ # crm status\nCurrent DC: n1 (version 2.1.5) - partition WITHOUT quorum\nOnline: [ n1 ]\n"
        " vip\t(ocf::heartbeat:IPaddr2):\tStopped\n"
    )
    found = {finding["code"]: finding for finding in analyze_briefly([tmp_path / "paste.txt"])["findings"]}
    assert "vip was not running on any node because the partition had no quorum" in found["RSC810"]["title"]
    assert "crm_resource --why -r vip" in found["RSC810"]["advice"]


def test_advice_for_output_of_crmsh_names_its_commands(tmp_path):
    (tmp_path / "paste.txt").write_text(
        "n1:~ # crm status\nOnline: [ n1 n2 ]\n vip\t(ocf::heartbeat:IPaddr2):\tStopped\nFailed Actions:\n"
        "* vip_start_0 on n1 'not configured' (6): call=5, status=complete, exitreason='none'\n"
    )
    advice = "\n".join(analyze_briefly([tmp_path / "paste.txt"])["postmortem"]["incidents"][0]["actions"])
    assert "`crm resource cleanup vip`" in advice
    assert "pcs " not in advice


def test_a_host_that_the_cluster_calls_otherwise_is_no_further_node():
    found = [*status.find_snapshots(["[root@rack28 ~]# pcs status", "Online: [ birch cedar ]"])]
    assert [one.host for one in found] == [""]
    found = [*status.find_snapshots(["[root@rack28 ~]# pcs status", "Online: [ birch ]", "OFFLINE: [ cedar ]"])]
    assert [one.host for one in found] == ["birch"]


@pytest.mark.slow
def test_what_the_scheduler_thinks_of_a_node_is_left_to_the_logs_where_there_are_any(tmp_path):
    (tmp_path / "crm_verify.txt").write_text("warning: Node cedar is unclean!\n")
    assert [one["code"] for one in analyze_briefly([tmp_path])["findings"]] == ["MEM407"]
    (tmp_path / "messages").write_text(
        "Jan  7 09:00:00 birch corosync[7]:   [MAIN  ] Corosync Cluster Engine 3.1.8 starting up\n"
    )
    assert "MEM407" not in [one["code"] for one in analyze_briefly([tmp_path])["findings"]]
