"""Ordering faults of the lab: each bundle has a good reboot, the fault, and a reboot after the printed fix."""

import pytest

from tests.support.paths import ROOT
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow

SAMPLES = ROOT / "sample_logs/ordering"
FAULTS = {
    "late-database": ("cause", "mariadb.service", "resource-agents-deps.target.d"),
    "late-address": ("cause", "cluster-link.service", "corosync.service.d"),
    "mount-gone": ("cause", "srv-spool.mount", "resource-agents-deps.target.d"),
}


@pytest.mark.parametrize("name", FAULTS)
def test_the_only_incident_names_the_unit_and_its_drop_in(name):
    role, unit, folder = FAULTS[name]
    (incident,) = sample_report(SAMPLES / f"{name}.tar.xz")["incidents"]
    statements = incident["diagnosis"]["statements"]
    orders = [one for one in statements if "too late for" in one["text"] or "during the shutdown" in one["text"]]
    assert [(one["role"], unit in one["text"]) for one in orders] == [(role, True)]
    assert f"/etc/systemd/system/{folder}/{unit}.conf" in incident["diagnosis"]["fix"]


def test_the_order_of_events_alone_blames_no_unit():
    (incident,) = sample_report(SAMPLES / "stop-hangs.tar.xz")["incidents"]
    assert not any("haproxy" in statement["text"] for statement in incident["diagnosis"]["statements"])


@pytest.mark.parametrize("name", ["healthy-by-luck", "healthy-common-reboots"])
def test_orderly_reboots_give_no_warning(name):
    findings = sample_report(SAMPLES / f"{name}.tar.xz")["findings"]
    assert [one["title"] for one in findings if one["severity"] != "info"] == []
