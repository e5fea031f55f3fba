"""The parts of a customer's post-mortem agree with each other, with the summary, and with the notes."""

import re

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render_bytes
from tests.state.placement.cibs import cib, primitive
from tests.support.documents import cut_section, fold, read_postmortem
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import FAILED, write_shop

pytestmark = pytest.mark.slow
RESET = "lab/nodes/sudden_reset/cache-report.tar.gz"


def write_postmortem(sample):
    return read_postmortem(sample_report(SAMPLES / sample))


def test_services_that_planned_work_left_down_are_the_impact():
    text = write_postmortem("procedures/next-node-too-early.tar.xz")
    assert "portal and cache had been stopped cleanly, starting at 14:04:54, and stayed down" in text
    assert "no service outage" not in text
    assert "lost redundancy" not in text
    assert "prd7b was taken out of service with prd7a still stopped" in text
    assert text.count("--name standby --update off") == text.count("systemctl start corosync pacemaker") == 1


def test_a_service_that_could_not_be_stopped_is_nowhere_said_to_be_down():
    text = write_postmortem("daemons/agent-fork-fails.tar.gz")
    assert "vip is blocked and possibly still running on kvm-2." in text
    assert "vip may have gone down" in text
    assert not re.search("vip (is|was) (not running|(still )?down)", text)


def test_notes_replace_the_impact(tmp_path):
    (notes := tmp_path / "notes.md").write_text("Impact: No orders could be placed for a minute.\n")
    report = analyze([SAMPLES / "rules/FEN601/bad"], notes=notes)
    assert report["case_notes"]["warnings"] == []
    assert report["postmortem"]["incidents"][0]["automatic"]["impact"]
    assert "**Impact:** No orders could be placed for a minute.\n\n" in render_bytes(report, "postmortem").decode()
    assert all(b"No orders could be placed" in render_bytes(report, form) for form in ("text", "md", "html"))


def list_events(sample):
    """Return the time and the event of each row of the timeline."""
    text = render_bytes(sample_report(SAMPLES / sample), "postmortem").decode()
    lines = text.partition("## Timeline")[2].partition("##")[0].strip().splitlines()[2:]
    return [(cells[0], cells[2]) for cells in (fold(line).strip("| ").split(" | ") for line in lines)]


def test_the_timeline_has_the_step_that_broke_the_order_and_the_move_back():
    events, text = list_events("ordering/mount-gone.tar.xz"), write_postmortem("ordering/mount-gone.tar.xz")
    assert events[1] == ("10:48:44", "The service manager systemd stopped srv-spool.mount.")
    assert events[-2:] == [
        ("10:49:21", "**Service mail went down for the move to mq2.**"),
        ("10:49:24", "**Service mail was running again.**"),
    ]
    assert re.search(r"\| 10:49:21[^|]*\| 3 seconds[^|]*\| The service moved back", text)


def test_a_shutdown_is_compared_with_one_that_stopped_the_same_resource():
    waterfall = sample_report(SAMPLES / "ordering/mount-gone.tar.xz")["postmortem"]["incidents"][0]["waterfall"]
    assert "stop of relay" in [step["step"] for step in waterfall["good"]["steps"]]


def test_the_timeline_has_every_failure_that_the_text_names():
    events = list_events("daemons/agent-fork-fails.tar.gz")
    failed_forks = [time for time, event in events if re.search("could not (create a process|fork)", event)]
    assert failed_forks == ["20:08:08", "20:08:23"]


def test_an_event_that_two_rules_find_is_reported_once_with_its_line():
    sample = "old_stacks/pacemakerd-beside-v0.tar.gz"
    assert write_postmortem(sample).partition("## Evidence")[2].partition("##")[0].count("ha-1/messages:109 ") == 1
    assert len(list_events(sample)) == 1


def test_the_remark_on_any_node_goes_with_the_steps_that_it_is_about(tmp_path):
    sample, remark = "lab/fencing/fence_device_unreachable/crm-report.tar.bz2", 'If a step says "one node"'
    assert remark in write_postmortem(sample).partition("## What to do")[2]
    assert "pcmklog" not in write_postmortem(sample)
    (notes := tmp_path / "notes.md").write_text("Cause: The fence device was unreachable.\nNow: Repair the device.\n")
    assert remark not in render_bytes(analyze([SAMPLES / sample], notes=notes), "postmortem").decode()


def test_a_node_that_left_before_it_was_fenced_is_out_since_it_left():
    events = list_events("procedures/maintenance-ended-early.tar.xz")
    departures = [(time, event) for time, event in events if re.search("left the membership|lost this node", event)]
    assert departures == [("06:33:41", "The node left the membership.")]


def test_the_move_for_an_earlier_reboot_is_no_impact_of_the_next():
    postmortem = sample_report(SAMPLES / "ordering/late-address.tar.xz")["postmortem"]
    assert postmortem["incidents"][0]["narrative"]["outages"] == []
    assert [row["times"] for row in postmortem["narrative"]["interruptions"]] == [["10:38:31"]]
    assert "no service outage from this fault" in write_postmortem("ordering/late-address.tar.xz")


def test_a_boot_is_compared_with_one_that_logged_the_late_unit():
    waterfall = sample_report(SAMPLES / "ordering/late-database.tar.xz")["postmortem"]["incidents"][0]["waterfall"]
    assert "start of mariadb.service" in [step["step"] for step in waterfall["good"]["steps"]]


def test_notes_that_find_no_cause_either_keep_the_headline(tmp_path, read_once):
    (notes := tmp_path / "notes.md").write_text("Cause: Not established. It may have lost power.\n")
    text = read_postmortem(analyze([SAMPLES / RESET], notes=notes, cache=read_once))
    assert text.startswith("# tky-kv01 was fenced and kv was down")
    assert re.search(r"Cause:\W* Not established\. It may have lost power\.\W*Impact:", text)


@pytest.mark.usefixtures("read_once")
def test_the_undated_mark_of_a_later_boot_is_no_evidence(run):
    text = run("evidence", SAMPLES / RESET).stdout
    assert "last log line before the node was lost" in text
    assert "systemd-journald: -- Boot" not in text


def test_a_shutdown_that_still_hangs_gets_a_step_before_the_repair_of_its_cause():
    steps = write_postmortem("bundles/plugin-v0-with-v1.tar.bz2").partition("## What to do")[2]
    assert " 1. Pacemaker was still shutting down on node2" in steps


def test_a_clock_that_is_a_millisecond_ahead_moves_no_line_into_the_second_before():
    assert "out of the cluster from 10:39:26 to" in write_postmortem("ordering/late-address.tar.xz")


def test_the_step_allows_for_a_repair_if_a_later_boot_had_the_right_order():
    assert "may already be fixed, because a later boot" in write_postmortem("ordering/late-database.tar.xz")


@pytest.mark.parametrize("is_enabled", [True, False])
def test_no_caution_warns_of_a_failed_stop_that_the_input_does_not_show(tmp_path, is_enabled):
    properties = f"maintenance-mode=true stonith-enabled={str(is_enabled).lower()}"
    (tmp_path / "cib.xml").write_text(cib(primitive("db"), properties=properties))
    step = analyze([tmp_path / "cib.xml"])["verdict"]["next"]
    assert "maintenance-mode --update false" in step
    assert not re.search("can (be )?fence|block", step)


def test_the_summary_has_the_longest_downtime_of_other_work():
    text = render_bytes(sample_report(SAMPLES / "procedures/maintenance-ended-early.tar.xz"), "text").decode()
    assert "portal was down for 5 seconds, from 06:29:39" in cut_section(text, "Other incidents")


@pytest.mark.usefixtures("read_once")
def test_lost_links_are_evidence(run):
    assert "link: 0 is down" in run("evidence", SAMPLES / RESET).stdout


def test_a_cited_fragment_is_quoted_with_its_message(tmp_path, read_once):
    (notes := tmp_path / "notes.md").write_text('Cause: Power.\nEvidence: tky-kv02/journal.log:251 "A processor"\n')
    text = render_bytes(analyze([SAMPLES / RESET], notes=notes, cache=read_once), "postmortem").decode()
    assert "A processor failed, forming new configuration: token timed out" in text.partition("## Evidence")[2]


def test_the_rest_of_a_cited_message_shows_no_password(tmp_path):
    line = "2026-11-02T10:01:00+00:00 n1 sudo[7]: ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/mysql -u app -ptulip7zq\n"
    (notes := tmp_path / "notes.md").write_text('Cause: A query.\nEvidence: n1/auth.log:1 "bin/mysql"\n')
    report = analyze([write_shop(tmp_path / "logs", *FAILED, more={"n1/auth.log": line})], notes=notes, page=False)
    assert "COMMAND=/usr/bin/mysql -u app" in render_bytes(report, "postmortem").decode()
    assert "tulip7zq" not in str(report)


def test_the_reason_for_the_stop_of_several_services_is_in_the_plural():
    text = write_postmortem("bundles/plugin-v1-stop-refused.tar.bz2")
    assert "at 07:21:14. The service moved because Pacemaker was shutting down on node1." in text
    assert "a later start. The services stopped because Pacemaker was shutting down on node2." in text
