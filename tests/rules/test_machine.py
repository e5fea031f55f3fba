"""The machine's own life is no fault of the cluster, and what lies beside the logs completes them."""

import pytest

from pcmklog import analyze
from tests.support.stories import clplumbing, story, system, write

RSYSLOG = '[origin software="rsyslogd" swVersion="8.2001.0" x-pid="9" x-info="https://www.rsyslog.com"] '
OOM = "Out of memory: Killed process 900 ({}) total-vm:9kB, anon-rss:9kB, file-rss:0kB, shmem-rss:0kB"
SEGFAULT = "{}[900]: segfault at 0 ip 00007f00 sp 00007ffd error 4 in libc.so.6[7f00+1000]"
RUNNING = [line for line in story("corosync3") if line.second < 90]
FILLER = [system(30, "cron[7]", f"job {number}") for number in range(70)]  # more than an excerpt


def analyse(folder, lines, files=()):
    write(folder, lines)
    for name, text in dict(files).items():
        (folder / name).write_text(text)
    return analyze.analyze([folder], jobs=1, page=False)


def faults(report):
    return {finding["code"] for finding in report["findings"] if finding["severity"] != "info"}


def test_rotations_and_restarts_of_syslog_are_no_boots(tmp_path):
    noise = [
        system(40, "syslogd 1.4.1", "restart."),  # the cluster logs nothing more on this node
        system(40, "syslog-ng[9]", "syslog-ng starting up; version='3.38.1'", 2),
        clplumbing(50, "pacemakerd", "info", "Forked child 50 for process pacemaker-based", 2),
        system(60, "rsyslogd", f"{RSYSLOG}exiting on signal 15."),
        system(61, "kernel", "imklog 5.8.10, log source = /proc/kmsg started."),
        system(61, "rsyslogd", f"{RSYSLOG}start"),
    ]
    assert faults(analyse(tmp_path, [*RUNNING, *FILLER, *noise])) == set()


@pytest.mark.slow
@pytest.mark.parametrize(
    "before",
    [
        [system(30, "rsyslogd", f"{RSYSLOG}exiting on signal 15."), system(31, "rsyslogd", f"{RSYSLOG}start")],
        [system(30, "systemd[4711]", "Reached target Shutdown.")],
    ],
    ids=["restart of syslog", "logout"],
)
def test_a_reset_is_not_excused_by_what_only_looks_like_a_shutdown(tmp_path, before):
    report = analyse(tmp_path, [*RUNNING, *before, system(80, "rsyslogd", f"{RSYSLOG}start")])
    assert "ORD109" in faults(report)


def test_a_reboot_whose_log_ends_before_the_stop_of_corosync_is_no_reset(tmp_path):
    reboot = [system(30, "systemd[1]", "Stopped target Multi-User System."), system(80, "rsyslogd", f"{RSYSLOG}start")]
    assert faults(analyse(tmp_path, [*RUNNING, *reboot])) == set()


def test_kills_and_crashes_of_other_programs_are_information(tmp_path):
    noise = [system(40, "kernel", OOM.format("gnome-shell")), system(45, "kernel", SEGFAULT.format("firefox"), 2)]
    report = analyse(tmp_path, [*story("corosync3"), *noise])
    assert faults(report) == set()
    assert {"SYS951", "SYS952"} <= {finding["code"] for finding in report["findings"]}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("days", "operation", "is_fault"), [(3, "start", False), (2, "start", True), (3, "monitor", True)]
)
def test_a_program_that_crashes_day_after_day_is_no_fault_beside_a_failure(tmp_path, days, operation, is_fault):
    crash = SEGFAULT.format("thumbnailer")
    log = "".join(f"Nov {day} 10:00:40 node1 kernel: {crash}\n" for day in range(22 - days, 23))
    failure = system(50, "pacemaker-controld[55]", f"error: Result of {operation} operation for db on node1: error")
    assert ("SYS952" in faults(analyse(tmp_path, [*RUNNING, *FILLER, failure], {"node1/kern.log": log}))) == is_fault


def test_the_restart_of_a_survivor_is_not_the_return_of_the_node_that_it_lost(tmp_path):
    said = (
        (60, "[TOTEM ] A processor failed, forming new configuration."),
        (64, "[TOTEM ] A new membership (1.d) was formed. Members left: 7"),
        (64, "[TOTEM ] Failed to receive the leave message. failed: 7"),
        (200, "[MAIN  ] Corosync Cluster Engine 3.1.7 starting up"),
        (300, "[TOTEM ] A new membership (1.11) was formed. Members joined: 7"),
    )
    lines = [system(second, "corosync[67]", text) for second, text in said]
    reports = analyse(tmp_path / "gone", [*FILLER, *lines[:-1]]), analyse(tmp_path / "back", [*FILLER, *lines])
    gone, back = (next(one["title"] for one in report["findings"] if one["code"] == "MEM407") for report in reports)
    assert "was back" not in gone
    assert back.endswith(":05:00.")


def test_a_kill_stays_a_fault_if_it_hit_the_cluster_or_a_failure_follows(tmp_path):
    lines = [
        system(40, "kernel", OOM.format("mysqld")),
        system(50, "pacemaker-controld[55]", "error: Result of monitor operation for db on node1: Timed Out"),
        system(40, "kernel", OOM.format("pacemaker-contr"), 2),
    ]
    report = analyse(tmp_path, [*story("corosync3"), *lines])
    assert [one["severity"] for one in report["findings"] if one["code"] == "SYS951"] == ["critical", "critical"]


def test_status_output_shows_that_pacemaker_found_no_cman(tmp_path):
    lines = [
        clplumbing(5, "pacemakerd", "info", "Invoked: pacemakerd "),
        system(9, "fenced[38]", "fencing node node1", 2),
    ]
    conf = '<cluster name="c" config_version="1"><clusternodes><clusternode name="node1" nodeid="1"/>'
    conf += '<clusternode name="node2" nodeid="2"/></clusternodes></cluster>\n'
    files = {
        "node1/crm_mon.txt": "\nConnection to cluster failed: connection failed\n",
        "node1/cluster.conf": conf,
        "node2/cman.txt": "fence domain\nmember count  1\nvictim count  1\nvictim now    1\nwait state    fencing\n",
    }
    report = analyse(tmp_path, lines, files)
    root = next(one for one in report["findings"] if one["id"] == report["verdict"]["root_causes"][0])
    assert (root["code"], "while CMAN was not running" in root["title"]) == ("ORD103", True)
    assert len(report["incidents"]) == 1
    assert not any("node 1" in one["title"] for one in report["findings"])


@pytest.mark.slow
def test_package_lists_show_builds_and_the_history_shows_an_upgrade(tmp_path):
    files = {
        "node1/sysinfo.txt": "pacemaker-2.1.5-9.el9.x86_64\n",
        "node2/sysinfo.txt": "pacemaker-2.1.5-7.el9.x86_64\n",
        "node2/dnf.rpm.log": "2026-11-22T10:01:38+0000 SUBDEBUG Upgrade: pacemaker-2.1.5-7.el9.x86_64\n",
    }
    titles = [one["title"] for one in analyse(tmp_path, [*story("corosync3")], files)["findings"]]
    assert (
        "The nodes have different builds of Pacemaker installed: 2.1.5-9.el9 on node1, 2.1.5-7.el9 on node2." in titles
    )
    assert any(title.startswith("The cluster on node2 was stopped at 10:01:40 during an upgrade") for title in titles)


@pytest.mark.slow
def test_a_new_setup_empties_the_cib_on_purpose(tmp_path):
    lines = [
        system(10, "pacemaker-based[50]", "info: Wrote version 0.4.0 of the CIB to disk (digest: 0a)"),
        system(80, "pacemaker-based[60]", "warning: Continuing with an empty configuration."),
    ]
    assert "CFG710" in faults(analyse(tmp_path, lines))
    setup = {"node1/ha-cluster-bootstrap.log": "====\n2026-11-22 10:01:00+00:00 /usr/sbin/crm cluster init\n----\n"}
    assert "CFG710" not in faults(analyse(tmp_path, lines, setup))


@pytest.mark.slow
def test_an_error_of_a_disk_is_information_once_a_day_has_passed_without_trouble(tmp_path):
    lines = [*RUNNING, *FILLER, system(40, "kernel", "blk_update_request: I/O error, dev sdz, sector 8")]
    assert faults(analyse(tmp_path, lines)) == {"SYS961"}
    later = {
        "node1/syslog": "Nov 24 10:00:00 node1 pacemaker-controld[55]: notice: State transition S_IDLE -> S_IDLE\n"
    }
    assert faults(analyse(tmp_path, lines, later)) <= {"LOG005"}


def test_a_paste_of_an_agent_and_of_failures_on_two_nodes_has_its_node_and_one_incident(tmp_path):
    failed = "* {} on {} 'not running' (7): call=4, status=complete, exitreason='',\n    last-rc-change='{}'\n"
    when = "Tue Jul 16 05:13:21 2024"
    text = "Failed Resource Actions:\n" + failed.format("db_monitor_61000", "hn1", when)
    text += failed.format("db_start_0", "hn2", when)
    text += "\n2024-07-16T05:11:20.306622+00:00 hn1 SAPHana(db)[9]: INFO: RA: SRHOOK1=\n"
    (tmp_path / "paste.txt").write_text(text)
    report = analyze.analyze([tmp_path / "paste.txt"], jobs=1, page=False)
    assert "hn1" in [node["name"] for node in report["nodes"]]
    assert len(report["incidents"]) == 1


def test_a_crash_dump_from_years_before_the_status_is_information(tmp_path):
    dump = tmp_path / "node1/var/crash/127.0.0.1-2021-03-01-02:00:00/vmcore-dmesg.txt"
    dump.parent.mkdir(parents=True)
    dump.write_text("[ 1234.567890] Kernel panic - not syncing: Fatal exception\n")
    status = "Stack: corosync\nCurrent DC: node1 (version 2.1.5) - partition with quorum\n"
    status += "Last updated: Sun Nov 22 07:30:26 2026\n\n1 node configured\n\nOnline: [ node1 ]\n"
    (tmp_path / "node1/crm_mon.txt").write_text(status)
    report = analyze.analyze([tmp_path], jobs=1, page=False)
    assert [one["severity"] for one in report["findings"] if one["code"] == "SYS960"] == ["info"]
