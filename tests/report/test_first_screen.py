"""The first screen says one thing once: in 25 lines, one time zone, and one list of steps."""

import re

import pytest

from pcmklog.report import render
from pcmklog.report.postmortem.types import make_entry
from pcmklog.report.quotations import describe_command_zone, format_message
from tests.support.paths import SAMPLES
from tests.support.reports import count_own_lines, render_details, sample_report
from tests.support.shop import FAILED, analyze_shop, corosync

MASKED = SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz"  # its nodes log UTC-07:00
RESET = SAMPLES / "lab/nodes/sudden_reset/cache-report.tar.gz"
KILLED = SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz"
CERTIFICATE = SAMPLES / "bundles/corosync3-missing-certificate.tar.xz"


@pytest.mark.parametrize("bundle", [MASKED, RESET, KILLED, CERTIFICATE], ids=lambda path: path.name)
def test_a_single_fault_has_25_lines_with_its_proof_and_one_list_of_steps(bundle):
    screen = render(sample_report(bundle), "text")
    assert count_own_lines(screen) <= 25
    assert re.search(r"(?s)Impact .*:\d+\)\n.*(Restore the service|Prevent a recurrence)\n   1\. ", screen)
    assert (screen.count("\n   1. "), screen.count("UTC")) == (1, 1)


def test_the_cause_is_not_repeated_and_its_grounds_are_its_mechanism():
    screen = render(sample_report(MASKED), "text")
    assert screen.count("was masked") == 1
    assert "Cause    At 15:27:57 on px-south, ops ran: systemctl mask squid\n" in screen
    assert "Grounds  A masked unit cannot be started.\n" in screen
    assert {*re.findall(r"(\d\d):\d\d:\d\d", screen)} == {"15"}


@pytest.mark.parametrize("detail", ["num-1-instance_attributes-standby", "had worked before"])
def test_details_are_left_to_the_longer_views(detail):
    report = sample_report(MASKED)
    assert detail not in render(report, "text") + render(report, "postmortem")
    assert detail in " ".join(render_details(report).split())
    assert detail in render(report, "md").replace("\\", "")


def test_a_long_repair_behind_the_way_back_is_shown():
    assert "Restore /etc/ssl/shop/shop-2027.pem" in render(sample_report(CERTIFICATE), "text")


def test_steps_without_room_are_counted():
    report = sample_report(MASKED)
    report["postmortem"]["incidents"][0] |= {"now": ["Wait."] * 40, "fix": []}
    screen = render(report, "text")
    assert f"The report has {40 - screen.count('Wait.')} more steps" in screen


def test_headline_and_impact_have_the_same_downtime():
    assert render(sample_report(RESET), "postmortem").count("3 to 17 s") == 2


def test_the_customer_learns_why_a_node_was_fenced():
    assert "fences a node that it can no longer control" in render(sample_report(KILLED), "postmortem")


@pytest.mark.parametrize(
    ("line", "shown"),
    [
        ("Nov 22 07:00:00 n1 kernel: Out of memory", "kernel: Out of memory"),
        ("7:M 02 Jan 2026 00:00:01.500 # Write error", "# Write error"),
        ("token: 3000", "token: 3000"),
        ("Nov 22 07:00:00 n1 app[1]: \x1b[2J", "app: \\x1b[2J"),
    ],
)
def test_a_line_is_quoted_without_its_timestamp(line, shown):
    assert format_message(line) == shown


@pytest.mark.parametrize(
    ("zone", "program", "is_marked"),
    [("UTC+01:00", "journalctl", True), ("UTC", "journalctl", False), ("UTC+01:00", "pcmklog", False)],
)
def test_a_command_in_another_zone_says_so(zone, program, is_marked):
    report = {"nodes": [{"clock": {"timezone": zone}}]}
    assert bool(describe_command_zone(report, [f"{program} --since '2026-01-02 03:04:00'"])) == is_marked


def test_a_second_step_without_room_is_not_skipped_for_a_third():
    report = sample_report(MASKED)
    report["postmortem"]["incidents"][0] |= {
        "now": ["Wait.", "Repair it.\n" * 20],
        "fix": ["Clean up."],
        "required_steps": 1,
    }
    screen = render(report, "text")
    assert len(screen.splitlines()) <= 25
    assert screen.endswith("1. Wait.\nThe report has 2 more steps.\n")


@pytest.mark.parametrize("is_minor", [False, True])
def test_a_long_cause_is_not_cut_but_a_line_whose_meaning_is_told_gives_way(is_minor):
    report = sample_report(MASKED)
    more = make_entry("It is long. " * 120) | {"is_minor": is_minor}, make_entry("The root.")
    report["postmortem"]["incidents"][0]["cause"] += [one | {"grade": "cause"} for one in more]
    screen = render(report, "text")
    assert ("It is long." not in screen) == is_minor == (len(screen.splitlines()) <= 25)
    assert "The root." in screen


@pytest.mark.slow
@pytest.mark.parametrize(
    ("case", "words"),
    [("network/icmp_dropped", "bans intra from"), ("placement/attribute_until_reboot", "this can move every resource")],
)
def test_a_rule_for_several_nodes_and_a_caution_are_told_once(case, words):
    screen = render(sample_report(next((SAMPLES / "lab" / case).glob("*-logs.tar.xz"))), "text")
    assert (" ".join(screen.split()).count(words), len(screen.splitlines()) <= 25) == (1, True)


def test_a_node_that_stays_out_after_a_reboot_is_named_beside_another_incident(tmp_path):
    reboot = [
        corosync(300, "n2", "[MAIN  ] Node was shut down by a signal"),
        corosync(301, "n2", "[MAIN  ] Corosync Cluster Engine exiting normally"),
        corosync(301, "n1", "[TOTEM ] A new membership (1.9) was formed. Members left: 2"),
        (299, "n2", "pacemakerd[50]:  notice: Shutdown complete"),
        (480, "n2", "kernel: Linux version 6.1.0 (gcc) #1 SMP"),
    ]
    screen = render(analyze_shop(tmp_path, *FAILED, *reboot), "text")
    assert "Apart from this incident, n2 booted" in " ".join(screen.split())


@pytest.mark.slow
def test_a_fence_device_is_repaired_in_one_step_and_tried_again_in_the_next():
    report = sample_report(next((SAMPLES / "lab/fencing/pdu_password_changed").glob("*.tar.*")))
    caution, repair, retry, *_ = report["postmortem"]["incidents"][0]["actions"]
    assert "edi-fra1" in caution
    assert repair.startswith("Log in to the device")
    assert retry.endswith("`crm_resource --refresh -r fence-pdu`")
    assert report["verdict"]["next"] == f"{caution}\n{repair}"


def test_the_only_quoted_proof_stays_on_a_full_screen():
    report = sample_report(MASKED)
    report["postmortem"]["incidents"][0] |= {
        "cause": [make_entry("It is long. " * 120) | {"grade": "cause"}],
        "failure": [make_entry("db logged:", quote="no such entry")],
    }
    assert "db logged: no such entry" in render(report, "text")


def test_a_summary_without_a_cause_ends_with_evidence_and_ask():
    report = sample_report(MASKED)
    assert "`ask`" not in render(report, "text")
    for steps in range(1, 30):
        report["postmortem"]["incidents"][0] |= {"not_established": "Not established.", "now": ["Wait."] * steps}
        *lines, last = render(report, "text").splitlines()
        assert "`pcmklog evidence` or `ask`" in last
        assert len(lines) < 25
    assert "`ask`" not in render_details(report)
