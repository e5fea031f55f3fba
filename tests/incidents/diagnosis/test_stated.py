"""Findings that know their cause say so, and say it only where the lines bear it out."""

import shutil

import pytest

from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments
from tests.support.diagnosis import said
from tests.support.paths import ROOT
from tests.support.reports import analyze_briefly, sample_report

SAMPLES = ROOT / "sample_logs/rules"
BOOT, STOP = "RSC806/bad-enabled-at-boot", "RSC803/bad-stopped-outside"
NETWORK, LIBRARY, ROOTLESS = "MEM404/bad-late-network", "SYS952/bad-one-library", "CFG712/bad-unprivileged"
MEMBERS = "Nov 22 10:00:01 node1 corosync[35]:   [QUORUM] Members[1]: 1"
REQUEST = "pacemaker-controld[118]:  notice: Requesting local execution of {} operation for web on {}\n"


def variants(report, sample):
    return [one["variant"] for one in report["findings"] if one["code"] == sample[:6]]


def altered(tmp_path, sample, old, new):
    shutil.copytree(SAMPLES / sample, tmp_path / "logs")
    (file,) = (path for path in tmp_path.glob("logs/*/messages") if old in path.read_text())
    file.write_text(file.read_text().replace(old, new))
    return analyze_briefly([tmp_path / "logs"])


@pytest.mark.slow
def test_a_unit_that_is_enabled_at_boot_is_the_cause_and_is_to_be_disabled():
    report = sample_report(SAMPLES / BOOT)
    assert said(report, "cause")[0].startswith("systemd started nginx outside the cluster")
    assert report["verdict"]["next"].endswith("on each node:\n`systemctl disable nginx`")


@pytest.mark.slow
def test_a_service_that_was_stopped_by_hand_has_the_command_as_its_trigger():
    report = sample_report(SAMPLES / STOP)
    assert said(report, "trigger") == ["ops ran: systemctl stop nginx"]
    (cause,) = said(report, "cause")
    assert cause.startswith("nginx")
    assert all(words in cause for words in ("resource web", "stopped outside the cluster"))


def test_a_network_that_came_late_is_the_cause():
    report = sample_report(SAMPLES / NETWORK)
    assert said(report, "cause") == ["the network interface was still down when Corosync started"]
    assert "static address" in report["verdict"]["next"]


def test_crashes_in_one_library_are_one_finding_that_names_it():
    (finding,) = (one for one in sample_report(SAMPLES / LIBRARY)["findings"] if one["code"] == "SYS952")
    assert finding["title"].startswith("3 programs crashed in libxml2.so.2.9.13 on node1")


def test_a_corosync_without_privileges_that_gets_no_further_is_a_fault():
    report = sample_report(SAMPLES / ROOTLESS)
    assert "was refused real-time priority and locked memory" in report["verdict"]["summary"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sample", "old", "new", "expected"),
    [
        (BOOT, "13:17:44 node2 systemd[1]: Startup", "13:10:00 node2 systemd[1]: Startup", ["started-outside"]),
        (BOOT, "A high performance web server and a reverse proxy server", "Cluster Controlled nginx", [None]),
        (BOOT, "nginx.service", "nginx-exporter.service", [None]),
        (STOP, "sudo[300]:", REQUEST.format("stop", "node1") + "Nov 22 10:00:00 node1 sudo[300]:", [None]),
        (STOP, "10:00:00 node1 systemd", "10:00:07 node1 systemd", [None]),
        (NETWORK, "10:00:00 node1 corosync[35]:   [MAIN", "09:00:00 node1 corosync[35]:   [MAIN", [None]),
        (LIBRARY, " in libxml2.so.2.9.13[7f2", " in libz.so.1[7f2", [None, None, None]),
        (LIBRARY, "10:00:09", "11:00:09", [None, None, None]),
        (ROOTLESS, "memory: Operation not permitted (1)", f"memory\n{MEMBERS}", [None]),
    ],
    ids=[
        "long-after-the-boot", "started-by-the-cluster", "another-unit", "stopped-by-the-cluster",
        "stopped-in-recovery", "interface-lost-later", "another-library", "an-hour-apart", "corosync-went-on",
    ],
)  # fmt: skip
def test_the_cause_is_not_claimed_for_what_only_looks_like_it(tmp_path, sample, old, new, expected):
    assert variants(altered(tmp_path, sample, old, new), sample) == expected


@pytest.mark.parametrize(
    "message",
    [
        "could not open pidfile '/run/pgbouncer/pgbouncer.pid': No such file or directory",
        "(2)No such file or directory: AH00095: failed to remove PID file /var/run/apache2/apache2.pid",
    ],
)
def test_a_pid_file_is_not_to_be_restored(message):
    assert "do not restore it" in classify_reason(message).fixes["path"]
    assert extract_arguments(message)["path"].endswith(".pid")


@pytest.mark.slow
def test_a_shell_that_refuses_logins_closes_the_account_also_where_it_is_not_installed():
    (incident,) = sample_report(ROOT / "sample_logs/outages/fenced-in-turn.tar.xz")["postmortem"]["incidents"]
    assert "because the account postgres was disabled" in incident["title"]["text"]
