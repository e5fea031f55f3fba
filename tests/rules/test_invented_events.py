"""One event is told once and as what it was: a panic is no hang, a pause no partition, and a boot no last line."""

import pytest

from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import LOST, analyze_shop, boot, controller, corosync, fence, join, start_shop

PAUSE = (
    "[MAIN  ] Corosync main process was not scheduled for {}000.0000 ms (threshold is 8000.0000 ms). "
    "Consider token timeout increase."
)
LEFT = "[TOTEM ] Failed to receive the leave message. failed: 2"


def list_titles(report, code):
    return [row["title"] for row in report["findings"] if row["code"] == code]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("uptime", "reason", "may_have_hung"),
    [(301, "Fatal exception", False), (90000, "Fatal exception", True), (323, "NMI: Not continuing", True)],
    ids=["this loss", "another boot", "by the fence device"],
)
def test_a_node_that_panicked_did_not_only_hang(tmp_path, uptime, reason, may_have_hung):
    console = {"n1/console.log": f"[{uptime:5}.130000] Kernel panic - not syncing: {reason}\n"}
    report = analyze_shop(tmp_path, boot(0)[0], *LOST, *start_shop(326, "n2"), *boot(360), more=console)
    assert ["hung" in title for title in list_titles(report, "ORD109")] == [may_have_hung]


@pytest.mark.parametrize(("seconds", "is_partition"), [(40, False), (12, True)], ids=["before the loss", "after it"])
def test_a_node_that_wakes_from_a_pause_was_not_partitioned(tmp_path, seconds, is_partition):
    report = analyze_shop(
        tmp_path,
        *LOST[:4],
        *(controller(at, node, "Taking over DC status for this partition") for at, node in ((5, "n1"), (323, "n2"))),
        corosync(340, "n1", PAUSE.format(seconds)),
        corosync(345, "n1", "[TOTEM ] A new membership (1.11) was formed. Members joined: 2 left: 2"),
        corosync(345, "n1", LEFT),
        *join(345, 11)[2:],
        controller(345.5, "n1", "Another DC detected: n2 (op=noop)"),
        controller(345.5, "n2", "Another DC detected: n1 (op=join_offer)"),
    )
    assert len(list_titles(report, "MEM402")) == is_partition
    assert not list_titles(report, "MEM411")


@pytest.mark.parametrize(("woke", "is_network"), [(325, False), (100, True)])
def test_a_split_after_a_pause_is_not_blamed_on_the_network(tmp_path, woke, is_network):
    report = analyze_shop(
        tmp_path,
        *LOST[:4],
        corosync(woke, "n1", PAUSE.format(25)),
        corosync(337, "n1", "[TOTEM ] A new membership (1.9) was formed. Members left: 2"),
        corosync(337, "n1", LEFT),
        *join(340, 11),
    )
    assert ["network" in title.lower() for title in list_titles(report, "MEM402")] == [is_network]


@pytest.mark.parametrize(("tries", "end"), [(1, "10:02:10"), (2, "10:02:24")], ids=["starting", "hung again"])
def test_a_hang_ends_with_the_kill(tmp_path, tries, end):
    said = "pacemakerd[50]:  notice: pacemaker-fenced[{}] is unresponsive to ipc after {} tries"
    killed = said.format(907, 5) + " but we found the pid so have it killed that we can restart"
    later = ((137 + 7 * n, "n1", said.format(934, n + 1)) for n in range(tries))
    report = analyze_shop(tmp_path, (100, "n1", said.format(907, 1)), (130, "n1", killed), *later)
    assert [f"to {end}" in title for title in list_titles(report, "FRK209")] == [True]


def test_a_daemon_that_starts_before_syslog_does_not_date_the_crash(tmp_path):
    early = (334, "n1", "multipathd[787]: multipathd v0.9.4: start up")
    report = analyze_shop(tmp_path, *fence(322), early, *boot(337))
    assert list_titles(report, "ORD109") == ["Node n1 went down uncleanly at 10:05:22."]


@pytest.mark.slow
def test_a_death_in_maintenance_mode_is_one_incident():
    report = sample_report(SAMPLES / "lab/placement/forgotten_maintenance/sess-report.tar.bz2")
    assert len(report["incidents"]) == 1
    assert list_titles(report, "MEM414")
