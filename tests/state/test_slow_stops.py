"""The outage of a slow stop begins when that reaches the service; what happens during the stop belongs to it."""

import pytest

from pcmklog.state.resources.tables import date_by_request, list_outages
from tests.support.shop import CIB, analyze_shop, examine_shop, start_shop, stop

WITH_UNIT = CIB.replace('class="ocf" provider="heartbeat" type="IPaddr2"', 'class="systemd" type="nginx"')
STOPS = [*stop(100, "n1", "vip", 10), *stop(110, "n1", "db", 40)]
MOVE = [*STOPS, *start_shop(155, "n2")]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("cib", "at", "line", "seconds"),
    [
        (CIB, 108, "IPaddr2(vip)[7]: INFO: IP status = ok, IP_CIP=", 49),
        (CIB, 108, "IPaddr2(vip)[7]: INFO: IP status = no, IP_CIP=", 57),
        (CIB, 108, "IPaddr2(other)[7]: INFO: IP status = ok, IP_CIP=", 57),
        (WITH_UNIT, 108, "systemd[1]: Stopping nginx.service - A web server...", 49),
        (WITH_UNIT, 101, "systemd[1]: Stopping nginx.service - A web server...", 56),
        (WITH_UNIT, 108, "systemd[1]: Stopping cron.service - A daemon...", 57),
    ],
    ids=["address", "address gone", "other address", "unit", "unit at once", "other unit"],
)
def test_a_service_is_up_until_its_stop_reaches_it(tmp_path, cib, at, line, seconds):
    store = examine_shop(tmp_path, *MOVE, (at, "n1", line), more={"n2/cib.xml": cib}).store
    outage = list_outages(store)[0]
    assert outage.seconds == seconds
    assert outage.ended - date_by_request(outage).began == 57


@pytest.mark.slow
@pytest.mark.parametrize(("at", "node", "is_tied"), [(120, "n1", True), (120, "n2", False), (152, "n1", False)])
def test_a_fault_of_the_machine_has_the_outage_of_the_stop_that_it_met(tmp_path, at, node, is_tied):
    report = analyze_shop(tmp_path, *MOVE, (at, node, "kernel: EXT4-fs (sda): Remounting filesystem read-only"))
    assert bool(report["incidents"][0]["services"]) is is_tied


@pytest.mark.parametrize(("lines", "severity"), [(MOVE, "error"), (STOPS, "warning")])
def test_a_held_unmount_is_an_error_if_a_start_waited_for_it(tmp_path, lines, severity):
    refusal = "Filesystem(db)[7]: ERROR: Couldn't unmount /srv; trying cleanup with TERM"
    done = 149, "n1", "Filesystem(db)[7]: INFO: unmounted /srv successfully"
    findings = examine_shop(tmp_path, *lines, (111, "n1", refusal), (130, "n1", refusal), done).findings
    assert [one.severity for one in findings if one.code == "ORD115"] == [severity]


@pytest.mark.slow
def test_a_slow_stop_of_a_unit_without_a_name_widens_the_beginning(tmp_path):
    store = examine_shop(
        tmp_path, *MOVE, (108, "n1", "systemd: Stopping A web server..."), more={"n2/cib.xml": WITH_UNIT}
    ).store
    outage = list_outages(store)[0]
    assert outage.latest - outage.began == 8
