"""A collector copies all of /var/log: logs of other programs are listed as such, and are no fault."""

import pytest

from pcmklog.analyze import analyze
from tests.support.bundles import LOG
from tests.support.logs import bundle

OTHERS = {
    "audit/audit.log": "type=SERVICE_START msg=audit(1793610901.123:{n}): pid=1 msg='unit=corosync comm=\"systemd\"'",
    "dpkg.log": "2026-11-02 10:15:{n} status installed pacemaker:amd64 2.1.5-1",
    "pcsd/pcsd.log": "I, [2026-11-02T10:15:{n}.123 #00012]     INFO -- : Running: /usr/sbin/corosync-cmapctl",
    "waagent.log": "2026-11-02T10:15:{n}.123456Z INFO ExtHandler ExtHandler Checking for agent updates",
    "dnf.rpm.log": "2026-11-02T10:15:{n}+0100 SUBDEBUG Upgraded: corosync-3.1.7-1.el9.x86_64",
    "ups/ups.dat": "#000{n};2300;19;ON;;",
}
OF_THE_CLUSTER = {
    "cluster/corosync.log": "20261102~1015{n}~something that no format knows",
    "ha/node1.log": "20261102~1015{n}~corosync[40]~[TOTEM ] something that no format knows",
    "messages": "20261102~1015{n}~something that no format knows",
}
UNIT_STATUS = "sos_commands/systemd/systemctl_status_--all"
FAILED_UNIT = (
    "* backup.service - Nightly backup\n"
    "     Active: failed (Result: exit-code) since Mon 2026-11-02 10:15:14 UTC; 1min 17s ago\n\n"
) + "Nov 02 10:15:14 node1 systemd[1]: backup.service: Failed with result 'exit-code'.\n" * 9


@pytest.fixture(scope="module")
def report(tmp_path_factory):
    logs = {
        name: "".join(f"{line.format(n=n)}\n" for n in range(10, 40))
        for name, line in (OTHERS | OF_THE_CLUSTER).items()
    }
    files = {f"var/log/{name}": text for name, text in logs.items()}
    files |= {
        "sos_logs/version.txt": "sosreport: 4.12.0\n",
        "var/log/syslog": LOG,
        UNIT_STATUS: FAILED_UNIT,
        "var/log/README": "See the journal.\n",
    }
    return analyze([bundle(tmp_path_factory.mktemp("sosreport-node1-2026-11-02"), files)])


def list_files(report):
    return [*report["sources"], *report["other_sources"]]


def warned_of(report):
    return " ".join(finding["title"] for finding in report["findings"] if finding["code"] == "LOG004")


@pytest.mark.parametrize("name", OTHERS)
def test_the_log_of_another_program_is_listed_as_such_and_is_no_finding(report, name):
    [source] = (source for source in list_files(report) if source["path"] == f"var/log/{name}")
    assert (source["role"], source["note"]) == ("text", "not read" if name == "ups/ups.dat" else "read near incidents")
    assert name not in warned_of(report)


@pytest.mark.parametrize("name", OF_THE_CLUSTER)
def test_a_cluster_log_in_an_unknown_format_is_a_finding(report, name):
    assert f"var/log/{name}" in warned_of(report)


def test_the_readme_of_systemd_is_no_log(report):
    assert [source["format"] for source in list_files(report) if source["path"] == "var/log/README"] == [None]


def test_the_status_of_all_units_is_no_log_and_an_unrelated_unit_is_no_fault(report):
    assert [source["role"] for source in list_files(report) if source["path"] == UNIT_STATUS] == ["text"]
    assert not [finding for finding in report["findings"] if "systemctl status" in finding["title"]]
