"""Parts of status output, as people copy them: without headings, cut at the top, or a single line."""

import pytest

from pcmklog.parsers import status
from tests.support.reports import analyze_briefly

PARTS = {
    "pcsd": ("PCSD Status:\n  birch: Online\n  cedar (192.0.2.3): Offline", ("pcsd", "cedar", "offline")),
    "daemons": ("  corosync: active/enabled\n  pacemaker: failed/enabled", ("unit", "pacemaker", "failed")),
    "by node": ("Node birch: online\n\tweb\t(ocf::heartbeat:apache):\tFAILED", ("resource", "web", "failed")),
    "again": (
        "corosync.service - Corosync\n   Active: activating (auto-restart) (Result: exit-code) since Wed",
        ("unit", "corosync", "failed"),
    ),
    "bundle": (
        "  * Container bundle: web [httpd]:\n    * web-0 (192.0.2.9)\t(ocf:heartbeat:apache):\t Stopped",
        ("resource", "web-0", "stopped"),
    ),
    "primary": ("  * Clone Set: all [db] (promotable):\n    * Unpromoted: [ a b ]", ("promotion", "db", "missing")),
    "failures": (
        "Migration Summary:\n  * Node: birch:\n    * web: migration-threshold=3 fail-count=INFINITY",
        ("failures", "web", "too many"),
    ),
    "failure": ("   web: migration-threshold=3 fail-count=1 last-failure='x'", ("failures", "web", "some")),
    "pending": ("Node cedar: pending", ("node", "cedar", "pending")),
    "remote": ("RemoteOFFLINE: [ cedar ]", ("node", "cedar", "offline")),
    "xml": ('<node name="cedar" id="2" online="false" standby="false"/>', ("node", "cedar", "offline")),
    "votes": ("Expected votes:   3\nTotal votes:      1\nQuorum:           2 Activity blocked", ("quorum", "", "no")),
    "vote": ("Membership information\n   1   1   A,NV,NMW birch (local)", ("quorum device", "", "no vote")),
    "link": ("\tstatus:\n\t\tnodeid:          2:\tdisconnected", ("link", "", "down")),
    "links": ("nodeid: 2 reachable\n   LINK: 1 udp (192.0.2.1->192.0.2.2) enabled mtu: 0", ("link", "1", "down")),
    "left": ("runtime.totem.pg.mrp.srp.members.2.status (str) = left", ("node", "node 2", "offline")),
    "left Corosync 3": ("runtime.members.2.status (str) = left", ("node", "node 2", "offline")),
    "knet": (
        "stats.knet.node2.link0.connected (u8) = 0\nstats.knet.node2.link0.enabled (u8) = 1",
        ("link", "0", "down"),
    ),
    "guest": ("service vm:100 (cedar, error)", ("resource", "vm:100", "failed")),
    "fenced": ("service vm:100 (cedar, fence)", ("node", "cedar", "unclean")),
    "cman": ("   2   X      0                        cedar.example.com", ("node", "cedar.example.com", "offline")),
    "service": (" service:web        (birch)        recoverable", ("resource", "service:web", "stopped")),
    "service of cluster suite 4": (
        "Member Status: Quorate\nService Name  Owner (Last)  State\nweb           (birch)       failed",
        ("resource", "web", "failed"),
    ),
    "quorum disk": (
        "Member Status: Quorate\n /dev/sdb   0 Offline, Quorum Disk",
        ("quorum device", "/dev/sdb", "lost"),
    ),
    "long": (
        "Service Name      : service:web\n  Current State   : failed (70)\n  Last Owner      : birch",
        ("resource", "service:web", "failed"),
    ),
    "clustat": (
        '    <group name="service:web" state="70" state_str="failed" owner="none" last_owner="birch"/>',
        ("resource", "service:web", "failed"),
    ),
}  # fmt: skip
HEALTHY = {
    "pcsd": "PCSD Status:\n  birch: Online\n  cedar: Online\n",
    "failures": "Migration Summary:\n  * Node: birch:\n",
    "primary": "  * Clone Set: db-clone [db] (promotable):\n    * Promoted: [ birch ]\n    * Unpromoted: [ cedar ]\n",
    "left": "runtime.totem.pg.mrp.srp.members.2.status (str) = joined\n",
    "unused": "stats.knet.node2.link1.connected (u8) = 0\nstats.knet.node2.link1.enabled (u8) = 0\n",
    "vote": "Membership information\n   1   1   A,V,NMW birch (local)\n   2   1   A,V,NMW cedar\n",
    "cman": "   2   M    160   2026-01-07 09:00:00  cedar\n",
    "service": " service:web        birch        started\n",
}


def facts(text):
    assert status.is_status(text.encode())
    return [
        (fact.subject, fact.name, fact.state) for one in status.find_snapshots(text.split("\n")) for fact in one.facts
    ]


@pytest.mark.parametrize("part", PARTS)
def test_a_part_says_what_it_says_in_the_whole(part):
    text, fact = PARTS[part]
    assert fact in facts(text)


@pytest.mark.slow
@pytest.mark.parametrize("part", HEALTHY)
def test_a_healthy_part_is_no_fault(part, tmp_path):
    (tmp_path / "paste.txt").write_text(HEALTHY[part])
    assert analyze_briefly([tmp_path / "paste.txt"])["findings"] == []


def test_what_is_listed_below_a_node_was_so_there():
    lines = ["Node birch: online", "\tweb\t(ocf::heartbeat:apache):\tFAILED", "", "db\t(ocf::heartbeat:pgsql):\tFAILED"]
    lines.append("hana\t(ocf::suse:SAPHana):\tFAILED Promoted cedar (blocked)")
    nodes = {
        fact.name: fact.node for one in status.find_snapshots(lines) for fact in one.facts if fact.subject == "resource"
    }
    assert nodes == {"web": "birch", "db": "", "hana": "cedar"}


def test_the_replicas_that_a_bundle_has_no_node_for_are_no_fault():
    name = "  * Container bundle: web [httpd]:\n    * web-{} (192.0.2.9)\t(ocf:heartbeat:apache):\t {}"
    text = f"{name.format(0, 'Started birch')}\n{name.partition(chr(10))[2].format(1, 'Stopped')}"
    assert facts(text) == [("resource", "web-0", "started")]


def test_what_a_simulation_would_do_was_not_so():
    text = (
        "Current cluster status:\nOnline: [ birch cedar ]\n\nExecuting cluster transition:\n\n"
        "Revised cluster status:\nOFFLINE: [ cedar ]\n\n[root@birch ~]# pcs status\nOFFLINE: [ elder ]"
    )
    assert ("node", "cedar", "offline") not in facts(text)
    assert ("node", "elder", "offline") in facts(text)


@pytest.mark.slow
def test_outputs_of_two_nodes_are_told_of_each(tmp_path):
    (tmp_path / "paste.txt").write_text(
        "[root@birch ~]# pcs status\nError: cluster is not currently running on this node\n"
        "[root@cedar ~]# pcs status\nOnline: [ cedar ]\nOFFLINE: [ birch ]\n"
        "[root@cedar ~]# drbdadm cstate data\nStandAlone\n"
    )
    found = {
        (one["code"], one["node"]): one["severity"] for one in analyze_briefly([tmp_path / "paste.txt"])["findings"]
    }
    assert found == {("MEM414", "birch"): "error", ("RSC812", "cedar"): "error"}


@pytest.mark.slow
def test_a_configuration_is_invalid_for_another_reason_than_the_missing_fencing_device(tmp_path):
    missing = "error: Resource start-up disabled since no STONITH resources have been defined\n"
    invalid = "# crm_verify -L\n{}Errors found during check: config not valid\n"
    for reason, codes in (("", ["CFG710"]), (missing, ["FEN603"])):
        (tmp_path / "paste.txt").write_text(invalid.format(reason))
        assert [one["code"] for one in analyze_briefly([tmp_path / "paste.txt"])["findings"]] == codes


@pytest.mark.slow
def test_a_configuration_with_only_warnings_is_not_invalid(tmp_path):
    hint = " (-V may provide more detail)"
    cases = {" (with warnings)": [], f" (with warnings){hint}": [], f" (with errors){hint}": ["CFG710"]}
    for end, codes in (cases | {"": ["CFG710"], hint: ["CFG710"]}).items():
        (tmp_path / "paste.txt").write_text(f"# crm_verify -L\nConfiguration invalid{end}\n")
        assert [one["code"] for one in analyze_briefly([tmp_path / "paste.txt"])["findings"]] == codes, end


@pytest.mark.parametrize("prefix", ["runtime.members", "runtime.totem.pg.mrp.srp.members"])
def test_the_members_in_a_complete_dump_of_corosync_are_no_additional_nodes(prefix):
    dump = ["nodelist.node.0.name (str) = birch", "nodelist.node.0.nodeid (u32) = 1"]
    dump += [f"{prefix}.1.status (str) = joined", "totem.version (u32) = 2"]
    facts = [fact for snapshot in status.find_snapshots(dump) for fact in snapshot.facts]
    assert [fact for fact in facts if fact.name != "birch"] == []
