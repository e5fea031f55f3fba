"""What the reports state about recordings of the lab, apart from the cause and the fix that the scorer checks."""

import pytest

from tests.support.documents import fold
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import examine_shop
from tools.golden import render_screen

pytestmark = pytest.mark.slow


def analyze(case):
    return sample_report(*(SAMPLES / "lab" / case).glob("*.tar.*"))


def test_an_agent_that_reports_its_own_timeout_has_not_timed_out():
    report = analyze("service_start/hosts_file_outdated")
    assert {finding["code"] for finding in report["findings"]} == {"RSC802", "RSC805"}


def test_the_error_of_a_unit_is_not_given_to_a_resource_that_fails_next_to_it():
    report = analyze("service_start/three_services_three_errors")
    (incident,) = report["postmortem"]["incidents"]
    rows = [str(row["text"]) for row in incident["narrative"]["timeline"] if row.get("kind") == "operation-failed"]
    assert [("edge-proxy" in row, "edge-stats" in row) for row in rows if "haproxy.service" in row] == [(True, False)]


def test_a_unit_that_the_boot_never_started_has_no_time():
    (incident,) = analyze("service_start/local_cache_not_enabled")["postmortem"]["incidents"]
    waterfall, step = incident["waterfall"], "start of redis-server.service"
    assert waterfall["broken"][0]["first"] == step
    assert step not in [row["step"] for row in waterfall["failing"]["steps"]]


def test_a_resource_that_stops_because_of_a_colocation_is_part_of_the_impact():
    report = analyze("placement/active_twice_and_blocked")
    (incident,) = report["postmortem"]["incidents"]
    assert "form-ip" in str(incident["narrative"]["outages"])
    assert "no service outage" not in fold(render_screen(report))


def test_a_resource_that_is_blocked_on_two_nodes_gets_the_steps_that_release_it():
    screen = fold(render_screen(analyze("placement/active_twice_and_blocked")))
    assert "stops both copies" not in screen
    assert "multiple-active=block" in screen
    assert screen.index("pcmklog explain unblock-resource") < screen.index("pcs node unstandby")


def test_a_promotion_is_not_dated_by_the_fencing_before_it():
    screen = fold(render_screen(sample_report(SAMPLES / "replication/pgsql-takeover-by-hand.tar.xz")))
    assert "promoted with outdated data on db-frankfurt2 at 08:11:02" in screen


def test_a_group_without_an_order_gets_its_order_back():
    screen = fold(render_screen(analyze("placement/group_not_ordered")))
    assert "put both resources in one group" not in screen
    assert "--resource ev --meta" in screen


def test_the_packets_of_another_corosync_version_do_not_suggest_another_key():
    report = sample_report(SAMPLES / "daemons/corosync-2-beside-3.tar.xz")
    screen = fold(render_screen(report))
    assert "CFG705" not in {finding["code"] for finding in report["findings"]}
    assert "key" not in [work["procedure"].rpartition("-")[2] for work in report["postmortem"]["planned_work"]]
    assert "authkey" not in screen
    assert "There is no rolling upgrade from Corosync 2.4.6 to 3.1.9" in screen


def test_the_real_output_of_lsof_identifies_the_holder_of_a_port():
    assert "nc (pid 119)" in sample_report(SAMPLES / "excerpts/port-held.log")["incidents"][0]["title"]


def test_binary_key_files_are_compared():
    report = analyze("startup/one_key_of_three_differs")
    (finding,) = (finding for finding in report["findings"] if finding["code"] == "CFG705")
    assert (finding["node"], finding["variant"]) == ("lib3", None)


def test_the_key_of_pacemaker_remote_is_not_compared_with_that_of_corosync(tmp_path):
    keys = {"n1/etc/corosync/authkey": bytes(range(256)), "n2/etc/pacemaker/authkey": "0f3a" * 32}
    assert examine_shop(tmp_path, more=keys, select=["CFG705"]).findings == []


def test_a_state_in_the_real_log_of_salt_is_the_cause():
    screen = fold(render_screen(sample_report(SAMPLES / "outages/masked-by-salt.tar.xz")))
    assert "the unit nginx was masked on menu2 when Salt ran a task" in screen


@pytest.mark.parametrize(
    ("sample", "risk"),
    [
        ("replication/redis-partition*", "the same failure can happen again"),
        ("corosync3-exec-failed*", "the next start"),
    ],
)
def test_the_next_start_is_at_risk_after_a_failed_start_and_not_after_a_partition(sample, risk):
    (bundle,) = SAMPLES.rglob(sample)
    assert f"No fix is logged, so {risk}" in fold(render_screen(sample_report(bundle)))
