"""Status output: what each tool's output reads as, and what becomes of it in the report."""

import html
import quopri

import pytest

from pcmklog.parsers import status
from pcmklog.parsers.status._snapshot import find_time
from tests.support.logs import COROSYNC_START, bundle, corosync, text
from tests.support.paths import ROOT
from tests.support.reports import analyze_briefly, sample_report

SAMPLES = ROOT / "sample_logs/status"
NINE = 1767776400.0  # 2026-01-07 09:00:00
# What is not as it should be, and one thing that is, for each sample.
STATED = {
    "crm_mon-1.0.txt": [
        ("quorum", "", "no", None),
        ("node", "cedar", "unclean", None),
        ("node", "elder", "standby", None),
        ("node", "birch", "online", None),
        ("resource", "vip", "failed", "birch"),
        ("resource", "web", "stopped", None),
        ("resource", "ms_drbd", "started", "birch"),
        ("resource", "cl_dlm", "stopped", None),
        ("operation", "web", "failed", "birch"),
        ("operation", "db", "timed out", "birch"),
    ],
    "ha-manager.txt": [
        ("quorum", "", "yes", None),
        ("node", "cedar", "unclean", None),
        ("node", "elder", "maintenance", None),
        ("node", "maple", "online", None),
        ("resource", "ct:104", "disabled", "maple"),
        ("resource", "vm:102", "started", "birch"),
        ("resource", "vm:103", "failed", None),
    ],
    "drbdadm.txt": [
        ("replica", "data", "cut off", None),
        ("replica", "mail", "no quorum", None),
        ("replica", "web", "standalone", None),
        ("replica", "wiki", "connected", None),
    ],
    "proc-drbd.txt": [
        ("replica", "drbd0", "connected", None),
        ("replica", "drbd1", "standalone", None),
        ("replica", "drbd2", "no data", None),
    ],
    "pcs_status-1.1.txt": [
        ("node", "cedar", "offline", None),
        ("resource", "web", "stopped", None),
        ("resource", "mail", "disabled", None),
        ("resource", "fence", "started", "birch"),
        ("operation", "web", "failed", "birch"),
        ("fencing", "cedar", "failed", None),
        ("unit", "pcsd", "active", None),
    ],
    "pcs_status-2.1.txt": [
        ("quorum", "", "yes", None),
        ("node", "cedar", "unclean", None),
        ("node", "elder", "maintenance", None),
        ("node", "box-0", "online", None),
        ("resource", "db", "blocked", "birch"),
        ("resource", "dlm", "started", "birch"),
        ("resource", "data", "started", "birch"),
        ("operation", "vip", "failed", "birch"),
        ("operation", "db", "timed out", "birch"),
        ("fencing", "cedar", "failed", "birch"),
        ("fencing", "elder", "successful", "birch"),
    ],
    "crm_mon-1.1.xml": [
        ("quorum", "", "no", None),
        ("node", "cedar", "unclean", None),
        ("resource", "web", "stopped", None),
        ("operation", "web", "failed", "birch"),
    ],
    "crm_mon-3.0.xml": [
        ("quorum", "", "yes", None),
        ("node", "cedar", "standby", None),
        ("resource", "vip", "started", "birch"),
        ("resource", "db", "disabled", None),
        ("operation", "vip", "failed", "birch"),
        ("fencing", "cedar", "failed", "birch"),
    ],
    "corosync-quorumtool.txt": [("quorum", "", "no", None), ("node", "birch", "online", None)],
    "pvecm.txt": [("quorum", "", "no", None), ("node", "192.0.2.1", "online", None)],
    "corosync-cfgtool.txt": [("link", "0", "down", "2"), ("link", "1", "up", "2"), ("link", "0", "faulty", None)],
    "clustat.txt": [
        ("quorum", "", "yes", None),
        ("node", "cedar", "offline", None),
        ("resource", "service:web", "failed", None),
        ("resource", "service:db", "started", "birch"),
    ],
    "cman_tool.txt": [
        ("quorum", "", "no", None),
        ("node", "birch", "online", None),
        ("node", "cedar.example.com", "offline", None),
    ],
    "stonith_admin.txt": [("fencing", "cedar", "successful", "birch"), ("fencing", "elder", "failed", "birch")],
    "systemctl.txt": [("unit", "corosync", "failed", None), ("unit", "pacemaker", "inactive", None)],
}


def snapshots(name):
    return list(status.find_snapshots((SAMPLES / name).read_text("utf-8").split("\n")))


def findings(path):
    return {(f["code"], f["node"]): f for f in analyze_briefly([path])["findings"]}


def test_every_sample_is_named_here():
    assert {path.name for path in SAMPLES.iterdir()} == set(STATED)


@pytest.mark.parametrize("name", STATED)
def test_reads_the_output_of_each_tool(name):
    assert status.is_status((SAMPLES / name).read_bytes())
    facts = {(f.subject, f.name, f.state, f.node or None) for one in snapshots(name) for f in one.facts}
    assert [fact for fact in STATED[name] if fact not in facts] == []


@pytest.mark.parametrize("name", STATED)
def test_a_fact_stands_on_the_line_that_says_it(name):
    lines = (SAMPLES / name).read_text("utf-8").split("\n")
    for one in snapshots(name):
        for fact in one.facts:
            assert fact.name in lines[fact.line - 1] or fact.subject in ("resource", "link", "unit", "replica")


@pytest.mark.slow
@pytest.mark.parametrize("name", STATED)
def test_a_file_with_nothing_but_a_status_is_analysed(name):
    report = sample_report(SAMPLES / name)
    assert report["snapshots"]
    assert report["findings"]


def test_guests_that_proxmox_ha_gave_up_on_are_told_with_its_own_commands():
    found = findings(SAMPLES / "ha-manager.txt")
    assert {key: one["severity"] for key, one in found.items() if one["severity"] != "info"} == {
        ("MEM407", "cedar"): "error", ("RSC802", "birch"): "error",
    }  # fmt: skip
    assert "vm:103" in found["RSC802", "birch"]["title"]
    assert "ha-manager" in found["MEM407", "cedar"]["advice"]


@pytest.mark.slow
def test_copies_that_drbd_cannot_use_or_replicate_are_told(tmp_path):
    found = [f for f in sample_report(SAMPLES / "drbdadm.txt")["findings"] if f["code"] == "RSC812"]
    assert {(f["node"], f["severity"], f["title"].split(" on birch")[0]) for f in found} == {
        ("birch", "warning", "DRBD resource data was not connected to elder"),
        ("birch", "error", "DRBD resource mail had no quorum"),
        ("birch", "error", "DRBD resource web was not replicated"),
    }
    (tmp_path / "drbd.txt").write_text(
        "r1 role:Secondary\n  disk:UpToDate\n  db1 role:Primary\n    peer-disk:UpToDate\n"
    )
    assert analyze_briefly([tmp_path / "drbd.txt"])["findings"] == []


def test_a_unit_failed_with_the_status_of_the_process_that_failed(tmp_path):
    (tmp_path / "status.txt").write_text(
        "corosync.service - Corosync Cluster Engine\n"
        "   Active: failed (Result: exit-code) since Wed 2026-01-07 09:00:00 CET; 1min ago\n"
        "  Process: 67 ExecStart=/usr/share/corosync/corosync start (code=exited, status=1/FAILURE)\n"
        " Main PID: 39 (code=exited, status=0/SUCCESS)\n"
    )
    (found,) = findings(tmp_path / "status.txt").values()
    assert "1/FAILURE" in found["title"]


def test_proc_drbd_does_not_name_the_other_node():
    titles = " ".join(f["title"] for f in sample_report(SAMPLES / "proc-drbd.txt")["findings"])
    assert "the connection to its peer was StandAlone" in titles


def test_a_failed_resource_is_told_without_its_failed_operation(tmp_path):
    (tmp_path / "status.txt").write_text(
        "Online: [ birch cedar ]\n\nActive resources:\n\n web\t(ocf::heartbeat:apache):\tFAILED birch\n"
    )
    assert "web was in the state FAILED" in findings(tmp_path / "status.txt")["RSC803", "birch"]["title"]


def test_maintenance_that_somebody_asked_for_is_no_fault(tmp_path):
    (tmp_path / "status.txt").write_text(
        "quorum OK\nmaster birch (active, Wed Jan  7 09:00:00 2026)\n"
        "lrm birch (maintenance mode, Wed Jan  7 08:59:58 2026)\nservice vm:101 (elder, started)\n"
    )
    assert {one["severity"] for one in findings(tmp_path / "status.txt").values()} == {"info"}


def test_the_reason_of_a_failure_is_read_in_both_spellings_and_behind_its_heading(tmp_path):
    (tmp_path / "note.txt").write_text(
        "Failed actions: vip_monitor_10000 on birch 'unknown error' (1): call=30, status=complete, "
        "exit-reason='no such interface', last-rc-change='Wed Jan  7 09:00:00 2026'\n"
    )
    found = findings(tmp_path / "note.txt")
    assert "no such interface" in found["RSC803", "birch"]["title"]


def test_a_fencing_device_that_failed_is_tested_with_its_agent(tmp_path):
    (tmp_path / "status.txt").write_text(
        "Full List of Resources:\n  * st-azure\t(stonith:fence_azure_arm):\t Stopped\n\nFailed Resource Actions:\n"
        "  * st-azure_start_0 on birch 'error' (1): call = 3, status = 'Timed Out', exitreason = '', "
        "last-rc-change = '2026-01-07 09:04:58Z', queued = 0ms, exec = 20004ms\n"
        "  * st-azure_stop_0 on birch 'error' (1): call=4, status='Timed Out', exitreason=''\n"
    )
    found = {finding["code"]: finding for finding in analyze_briefly([tmp_path / "status.txt"])["findings"]}
    assert found["RSC804"]["title"] == "The start of st-azure timed out on birch at 09:05:18."
    assert found["RSC801"]["title"] == "st-azure could not be stopped on birch: timed out."
    assert "--force-" not in found["RSC804"]["advice"]


def test_an_entry_that_was_copied_in_part_is_read(tmp_path):
    (tmp_path / "note.txt").write_text("Failed actions:\n  drbd_stop_0 on birch 'not configured'\n")
    refused = findings(tmp_path / "note.txt")["RSC801", "birch"]
    assert "not configured" in refused["title"]
    assert refused["advice"].startswith("1. Correct the parameters of drbd")


def test_times_are_read_in_both_spellings():
    assert find_time("Last updated: Wed Jan  7 09:00:00 2026 on birch").local == NINE
    assert find_time("2026-01-07 09:00:00 +01:00") == (NINE, 3600)
    assert find_time("Wed 2026-01-07 09:00:00 CET; 1min ago") == (NINE, 3600)
    assert find_time("99:99") is None


@pytest.mark.slow
def test_failures_keep_their_reason_their_time_and_their_code():
    found = findings(SAMPLES / "pcs_status-2.1.txt")
    assert "no such interface" in found["RSC803", "birch"]["title"]
    assert found["RSC803", "birch"]["at"].startswith("2026-01-07T08:04:58")
    assert found["RSC803", "birch"]["evidence"][0]["line"] == 26
    assert "RSC801" in {code for code, node in found if node == "birch"}
    assert "no route to host" in found["FEN602", "cedar"]["title"]
    assert found["MEM407", "cedar"]["severity"] == "error"
    assert found["FEN601", "elder"]["severity"] == "info"  # somebody did it by hand


@pytest.mark.slow
def test_a_partition_without_quorum_is_told_of_the_node_that_says_so():
    assert findings(SAMPLES / "corosync-quorumtool.txt")["QRM501", "birch"]["severity"] == "critical"
    assert findings(SAMPLES / "cman_tool.txt")["QRM501", "birch"]


def test_prompts_quotes_and_log_lines_stand_between(tmp_path):
    output = (SAMPLES / "pcs_status-1.1.txt").read_text("utf-8")
    quoted = "".join(f"> {line}\n" for line in output.splitlines())
    paste = f"Hello,\nthis is it:\n> [root@birch ~]# pcs status\n{quoted}\n{text(corosync(0, COROSYNC_START, 'birch'))}"
    (tmp_path / "ticket.txt").write_text(paste)
    report = analyze_briefly([tmp_path / "ticket.txt"])
    assert [(one["tool"], one["node"]) for one in report["snapshots"]] == [("pcs status", "birch")]
    assert ("RSC802", "birch") in {(f["code"], f["node"]) for f in report["findings"]}


def test_what_the_logs_say_is_not_said_again(tmp_path):
    log = (
        "Oct 14 10:00:00 birch crmd[41]:   notice: Operation web_start_0: not configured (node=birch, call=12, rc=6, "
        "cib-update=41, confirmed=true)\n"
    )
    files = {"birch/messages": log, "birch/pcs_status.txt": (SAMPLES / "pcs_status-1.1.txt").read_text("utf-8")}
    report = analyze_briefly([bundle(tmp_path / "b", files)])
    assert [f["code"] for f in report["findings"]].count("RSC802") == 1


def test_prose_is_no_status():
    assert not status.is_status(b"The current DC has left.\nLast week we updated it.\nonline: yes\n")


def test_an_entry_without_its_heading_is_read(tmp_path):
    (tmp_path / "chat.txt").write_text(
        "Hi, it says\n\u2022 Node birch: UNCLEAN (offline)\n"
        "vip_start_0 on elder 'unknown error' (1): call=12, status=complete, exitreason='no address'\n"
    )
    assert {("MEM407", "birch"), ("RSC802", "elder")} <= set(findings(tmp_path / "chat.txt"))


def test_nodes_as_pcs_lists_them():
    lines = ["Pacemaker Nodes:", " Online: birch", " Standby: elder", " Maintenance:", " Offline: cedar"]
    states = {fact.name: fact.state for one in status.find_snapshots(lines) for fact in one.facts}
    assert states == {"birch": "online", "elder": "standby", "cedar": "offline"}


def test_nodes_with_their_numbers():
    lines = ["Node List:", "  * Online: [ birch (1) elder (2) ]", "  * OFFLINE: [ cedar (3) ]"]
    states = {fact.name: fact.state for one in status.find_snapshots(lines) for fact in one.facts}
    assert states == {"birch": "online", "elder": "online", "cedar": "offline"}


def said(folder, *lines):
    (folder / "paste.txt").write_text("".join(f"{line}\n" for line in lines))
    return {(finding["code"], finding["node"]) for finding in analyze_briefly([folder])["findings"]}


@pytest.mark.slow
@pytest.mark.parametrize(
    "answer",
    [
        "Error: cluster is not currently running on this node",
        "ERROR: status: crm_mon (rc=102): Error: cluster is not available on this node",
        "Connection to cluster failed: Transport endpoint is not connected",
    ],
)
def test_commands_that_found_no_cluster(tmp_path, answer):
    assert said(tmp_path, "[root@birch ~]# crm status", answer) == {("MEM414", "birch")}


@pytest.mark.slow
def test_a_start_that_systemctl_could_not_do(tmp_path):
    because = "failed because the control process exited with error code."
    blocked = ["[root@birch ~]# systemctl start pacemaker", "A dependency job for pacemaker.service failed."]
    failed = ["[root@birch ~]# systemctl start corosync", f"Job for corosync.service {because}"]
    assert said(tmp_path, *blocked) == {("ORD113", "birch")}
    assert said(tmp_path, *blocked, *failed) == {("ORD107", "birch")}


@pytest.mark.slow
def test_a_stopped_corosync_is_told_but_not_on_a_remote_node(tmp_path):
    stopped = ["[root@birch ~]# systemctl status corosync", "corosync.service - Corosync", "   Active: inactive (dead)"]
    assert said(tmp_path, *stopped) == {("MEM414", "birch")}
    remote = [
        "[root@birch ~]# systemctl status pacemaker_remote",
        "pacemaker_remote.service - R",
        "   Active: active (running)",
    ]
    assert said(tmp_path, *stopped, *remote) == set()


@pytest.mark.slow
def test_resources_that_pcs_lists_without_a_heading(tmp_path):
    resources = ["  vip\t(ocf::heartbeat:IPaddr2):\tStarted birch", "  web\t(ocf::heartbeat:apache):\tFAILED elder"]
    assert said(tmp_path, "# pcs resource", *resources) == {("RSC803", "elder")}
    assert said(tmp_path, "# pcs -f new.xml resource show", "  vip\t(ocf::heartbeat:IPaddr2):\tStopped") == set()


@pytest.mark.slow
def test_a_node_whose_logs_say_why_it_is_unclean_was_not_lost(tmp_path):
    log = (
        "Jan  7 09:00:00 cedar corosync[41]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
        "Jan  7 09:00:05 cedar pacemakerd[51]:  error: "
        "pacemaker-based[52] terminated with signal 11 (Segmentation fault)\n"
    )
    files = {"cedar/messages": log, "birch/pcs_status.txt": (SAMPLES / "pcs_status-2.1.txt").read_text("utf-8")}
    codes = {finding["code"] for finding in analyze_briefly([bundle(tmp_path / "b", files)])["findings"]}
    assert "FRK203" in codes
    assert "MEM407" not in codes


AROUND = {
    "numbers": lambda text: "".join(f"{n:4d}  {line}\n" for n, line in enumerate(text.splitlines(), 1)),
    "host": lambda text: "".join(f"birch: {line}\n" for line in text.splitlines()),
    "strings": lambda text: "".join(f'    "{line}",\n' for line in text.splitlines()),
    "code": lambda text: f"[CODE]{text.strip()}[/CODE]\n",
    "page": lambda text: f"<html><body><p>State:</p><pre>{html.escape(text)}</pre></body></html>\n",
    "breaks": lambda text: "<p>" + html.escape(text).replace(" ", "&nbsp;").replace("\n", "<br>\n") + "</p>\n",
    "printable": lambda text: quopri.encodestring(text.encode()).decode(),
    "doubled": lambda text: text.replace("\n", "\n\n"),
}


def facts(lines: str) -> list[tuple[str, str, str, str]]:
    assert status.is_status(lines.encode())
    found = status.find_snapshots(status.unwrap_output(lines.encode()).decode().split("\n"))
    return [(fact.subject, fact.name, fact.state, fact.node) for one in found for fact in one.facts]


@pytest.mark.parametrize("around", AROUND)
@pytest.mark.parametrize("sample", ["pcs_status-1.1.txt", "crm_mon-1.0.txt", "clustat.txt", "corosync-quorumtool.txt"])
def test_a_status_reads_alike_whatever_stands_around_its_lines(sample, around):
    output = (SAMPLES / sample).read_text("utf-8")
    assert facts(AROUND[around](output)) == facts(output)


def test_output_that_a_manual_shows_as_comments_is_read(tmp_path):
    shown = "pcs status\n# Cluster name: shop\n# Current DC: b (2) - partition with quorum\n#\n# Node a (1): pending\n"
    (tmp_path / "manual.md").write_text(shown)
    assert set(findings(tmp_path / "manual.md")) == {("MEM414", "a")}


def test_a_warning_that_stands_above_a_part_of_the_status_is_read(tmp_path):
    shown = (
        "WARNINGS:\nNo stonith devices and stonith-enabled is not false\n\nNode List:\n  * Node a: UNCLEAN (offline)\n"
    )
    (tmp_path / "part.md").write_text(shown)
    assert set(findings(tmp_path / "part.md")) == {("FEN603", None), ("MEM407", "a")}
