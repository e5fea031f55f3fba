"""Faults of the cluster's own stack: a missing vote of the quorum device, a lost ring address, a refused property."""

from types import SimpleNamespace

import pytest

from pcmklog.incidents.causes.moves.votes import explain_missing_vote
from pcmklog.incidents.causes.suspects.reboots import find_new_address
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments
from pcmklog.report import render
from pcmklog.state.host.boots.units import UnitChange
from tests.incidents.diagnosis.scenes import PROOF
from tests.support.paths import RULE_SAMPLES
from tests.support.reports import sample_report

DEVICE, COROSYNC, FAILED = "corosync-qdevice.service", "corosync.service", "qdevice.connect_failed"


@pytest.mark.parametrize(
    ("units", "signs", "why"),
    [
        ([(10, DEVICE, "stopped"), (20, COROSYNC, "starting")], [], "stopped"),
        ([(10, DEVICE, "stopped"), (20, DEVICE, "started")], [], None),
        ([(10, DEVICE, "stopped")], [(30, "quorum.device_awaited")], None),
        ([(98, DEVICE, "stopped")], [], None),
        ([(20, COROSYNC, "starting")], [], "not started"),
        ([], [], None),
        ([], [(50, FAILED), (95, FAILED)], "no server"),
        ([], [(95, FAILED)], None),
        ([], [(50, FAILED)], None),
    ],
)
def test_why_the_quorum_device_did_not_vote(units, signs, why):
    changes = [UnitChange(ts, "n1", unit, "", action, PROOF) for ts, unit, action in units]
    claim = explain_missing_vote(
        changes, [SimpleNamespace(id=1, node="n1", ts=ts, kind=kind) for ts, kind in signs], 100
    )
    assert (claim and claim.get_value("why")) == why


@pytest.mark.parametrize(
    ("command", "new"),
    [
        (r"sed -i 's|192\.0\.2\.1|192.0.2.9|g' /etc/network/interfaces", "192.0.2.9"),
        ("sed -i s/192.0.2.11/192.0.2.9/ /etc/network/interfaces", ""),
        ("sed s/192.0.2.1/192.0.2.9/ /etc/network/interfaces", ""),
        ("sed -i s/192.0.2.1/192.0.2.9/ /etc/corosync/corosync.conf", ""),
    ],
)
def test_an_edit_renumbers_a_node(command, new):
    assert find_new_address(command, "192.0.2.1") == new


def test_the_logs_are_not_called_silent_where_a_daemon_gave_its_reason():
    report = sample_report(RULE_SAMPLES / "FRK210/bad-watchdog-too-short")
    assert "too short" in report["findings"][0]["quote"]
    assert "do not show why" not in render(report, "text")


def test_an_expired_account_is_more_than_a_refused_login():
    assert classify_reason("Your account has expired; su: Authentication failure").name == "expired account"
    assert extract_arguments("pam_unix(su:account): account shop has expired (account expired)")["name"] == "shop"


def test_only_a_file_that_the_guard_says_to_remove_is_removed():
    assert "path" in classify_reason("You have to remove /srv/a.lock file to force start.").fixes
    assert "path" not in classify_reason("It may not be safe to bootstrap; edit /srv/grastate.dat").fixes
