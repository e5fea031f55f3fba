"""The summary opens with its answers, and has one time zone and one list of steps."""

import re

import pytest

from pcmklog.report import render
from pcmklog.report.blocks.quotations import describe_command_zone, format_message
from tests.support.documents import cut_section, fold, read_summary
from tests.support.paths import SAMPLES
from tests.support.reports import render_details, sample_report
from tests.support.shop import FAILED, analyze_shop, corosync

MASKED = SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz"  # its nodes log UTC-07:00
RESET = SAMPLES / "lab/nodes/sudden_reset/cache-report.tar.gz"
KILLED = SAMPLES / "bundles/corosync3-killed-and-fenced.tar.gz"
CERTIFICATE = SAMPLES / "bundles/corosync3-missing-certificate.tar.xz"


@pytest.mark.parametrize("bundle", [MASKED, RESET, KILLED, CERTIFICATE], ids=lambda path: path.name)
def test_a_single_fault_has_its_evidence_and_one_list_of_steps(bundle):
    screen = render(sample_report(bundle), "text")
    assert re.search(r"(?s)\nImpact: .*\nTimeline\n.*\nEvidence\n  \S+:\d+ ", screen)
    numbers = [*map(int, re.findall(r"(?m)^ +(\d+)\. ", screen.partition("What to do")[2]))]
    assert numbers == [*range(1, len(numbers) + 1)]
    assert bool(numbers) == (bundle != RESET)  # the reset is unexplained, and the cluster has recovered
    assert re.sub(r"Times are given in .*", "", screen).count("UTC") == 1


def test_the_cause_has_its_command_and_is_explained_by_its_mechanism():
    screen = render(sample_report(MASKED), "text")
    cause = cut_section(screen, "Cause")
    assert cause.count("was masked") == 1
    assert all(value in cause for value in ("15:27:57", "px-south", "ops", "systemctl mask squid"))
    assert cause.count("A masked unit cannot be started, so proxy-squid failed to start") == 1
    assert {*re.findall(r"(\d\d):\d\d:\d\d", screen)} == {"15"}


@pytest.mark.parametrize("view", ["text", "postmortem", "md"])
def test_the_timeline_shows_that_the_service_worked_before_the_change(view):
    timeline = fold(render(sample_report(MASKED), view)).partition("Timeline")[2]
    assert re.search("15:27:55 .*proxy was started.*15:27:57 .*systemctl mask", timeline)


def test_an_id_of_the_cib_is_left_to_json():
    report, detail = sample_report(MASKED), "num-1-instance_attributes-standby"
    assert detail not in render(report, "text") + render(report, "postmortem") + render(report, "md")
    assert detail in render(report, "json")


def test_a_long_repair_behind_the_way_back_is_shown():
    assert "Restore /etc/ssl/shop/shop-2027.pem" in read_summary(sample_report(CERTIFICATE))


def test_no_step_is_left_out():
    report = sample_report(MASKED)
    report["postmortem"]["incidents"][0] |= {"now": [f"Wait {number}." for number in range(40)], "fix": []}
    assert re.findall(r"Wait (\d+)\.", render(report, "text")) == [*map(str, range(40))]


def test_headline_and_impact_have_the_same_downtime():
    lengths = re.findall(r"\d+ to \d+ seconds", render(sample_report(RESET), "postmortem"))
    assert lengths == ["1 to 15 seconds"] * 2


def test_the_customer_learns_why_a_node_was_fenced():
    assert "because it could not confirm that the resources" in render(sample_report(KILLED), "postmortem")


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


@pytest.mark.slow
@pytest.mark.parametrize(
    ("case", "section", "words"),
    [
        ("network/icmp_dropped", "Cause", "bans intra from"),
        ("placement/attribute_until_reboot", "What to do", "can move every resource"),
    ],
)
def test_a_rule_for_several_nodes_and_a_caution_are_told_once(case, section, words):
    screen = render(sample_report(next((SAMPLES / "lab" / case).glob("*-logs.tar.xz"))), "text")
    assert cut_section(screen, section).count(words) == 1


def test_a_node_that_stays_out_after_a_reboot_is_named_beside_another_incident(tmp_path):
    reboot = [
        corosync(300, "n2", "[MAIN  ] Node was shut down by a signal"),
        corosync(301, "n2", "[MAIN  ] Corosync Cluster Engine exiting normally"),
        corosync(301, "n1", "[TOTEM ] A new membership (1.9) was formed. Members left: 2"),
        (299, "n2", "pacemakerd[50]:  notice: Shutdown complete"),
        (480, "n2", "kernel: Linux version 6.1.0 (gcc) #1 SMP"),
    ]
    screen = render(analyze_shop(tmp_path, *FAILED, *reboot), "text")
    assert re.search(r"n2 has booted but has not rejoined", cut_section(screen, "State at the end of the logs"))


@pytest.mark.slow
def test_a_fence_device_is_repaired_in_one_step_and_tried_again_in_the_next():
    report = sample_report(next((SAMPLES / "lab/fencing/pdu_password_changed").glob("*.tar.*")))
    caution, repair, retry, *_ = report["postmortem"]["incidents"][0]["actions"]
    assert "edi-fra1" in caution
    assert repair.startswith("Log in to the device")
    assert retry.endswith("`crm_resource --refresh -r fence-pdu`")
    assert report["verdict"]["next"] == f"{caution}\n{repair}"


def test_a_summary_without_a_cause_refers_to_evidence_and_ask():
    report = sample_report(MASKED)
    assert "pcmklog ask" not in read_summary(report)
    report = sample_report(KILLED)
    assert re.search("pcmklog evidence.*pcmklog ask", read_summary(report).partition("consists of")[2])
    assert "pcmklog ask" not in fold(render_details(report))
