"""The summary of a short input quotes its lines, and derives nothing that they do not show."""

import pytest

from pcmklog.report.facts import describe_coverage
from tests.support.documents import read_summary
from tests.support.reports import analyze_briefly

pytestmark = pytest.mark.slow
RESULT = "pacemaker-controld[7]: notice: Result of {} operation for till on oak: {}"
TIMED_OUT = "pacemaker-controld[7]: error: Result of monitor operation for till on oak: Timed Out"
RING_BROKEN = "corosync[3]: [TOTEM ] A processor failed, forming new configuration."
PEER_LEFT = "corosync[3]: [TOTEM ] Failed to receive the leave message. failed: 2"
DETAIL = "pacemaker-based[5]: info: Forwarding cib_modify operation {} for section status to all"


def log(*lines, node="oak"):
    return "".join(f"Jun  2 12:{at // 60:02}:{at % 60:02} {node} {text}\n" for at, text in enumerate(lines))


@pytest.fixture
def examine(tmp_path):
    def examine_text(text, name="excerpt.txt", **options):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
        return analyze_briefly([tmp_path], jobs=1, **options)

    return examine_text


def test_a_timeout_is_no_outage_and_its_line_is_quoted_once_as_it_was_logged(examine):
    summary = read_summary(examine(log(TIMED_OUT, RESULT.format("stop", "ok"))))
    assert summary.startswith("till timed out during a health check on oak.")
    assert summary.count(f"Jun 2 12:00:00 oak {TIMED_OUT}") == summary.count("Timed Out") == 1
    derived = ("went down", "not found", "State at the end", "Still at risk", "assumed", "UTC", "estimated")
    assert [text for text in derived if text in summary] == []


def test_several_incidents_get_no_table_of_outages(examine):
    summary = read_summary(examine(log(RESULT.format("start", "error")) + log(RING_BROKEN).replace("12:", "18:")))
    assert "Other incidents - The Corosync token timed out" in summary
    assert "Service down" not in summary


def test_the_title_gives_the_order_of_failures_but_no_cause(examine):
    report = examine(log(RING_BROKEN, PEER_LEFT))
    assert "dropped out of the cluster after the Corosync token timed out" in report["incidents"][0]["title"]


def test_the_title_does_not_generalise_a_line(examine):
    summary = read_summary(examine(log(*["corosync[3]: [KNET  ] nsscrypto: Incorrect packet size."] * 2)))
    assert summary.startswith("oak has received packets without its encryption")


def test_a_longer_input_gets_an_account_and_keeps_its_timeline(examine):
    disk = "kernel: usb 2-1: new high-speed USB device number 4"
    details = [DETAIL.format(number) for number in range(70)]
    failure = RESULT.format("start", "ok"), TIMED_OUT, RESULT.format("stop", "ok"), RESULT.format("start", "ok")
    report = examine(log(disk, *details, *failure))
    account, summary = report["postmortem"]["line_account"], read_summary(report)
    assert "paste" not in report["postmortem"]
    assert (account["left_out"], len(account["quoted"])) == (70, 5)
    assert [text for text in (disk, "70 other lines left out", "Timeline", "crm_report") if text not in summary] == []


def test_the_account_of_a_longer_input_does_not_decide_its_result_and_can_hide_applications(examine):
    text = log("shopd[8]: Segmentation fault in the order of Erika", *[RESULT.format("monitor", "ok")] * 70)
    report = examine(text)
    assert report["verdict"]["status"] == "no-fault"
    assert "Erika" in read_summary(report)
    assert "Erika" not in str(examine(text, application_lines=False))


def test_an_excerpt_in_the_directories_of_nodes_is_listed_by_file(examine):
    examine(log(RING_BROKEN, PEER_LEFT), "oak/messages")
    summary = read_summary(examine(log("kernel: the last words", node="elm"), "elm/messages"))
    assert 'From elm/messages: - "Jun 2 12:00:00 elm kernel: the last words"' in summary


def test_a_time_in_status_output_does_not_date_its_line(examine):
    status = "Stack: corosync\nLast change: Tue Jun  2 09:04:02 2026 by root via cibadmin on oak\nOnline: [ oak ]\n"
    rows = examine(status + log(TIMED_OUT))["postmortem"]["paste"]["quoted"]
    assert [row["at"] is not None for row in rows] == [False, False, False, True]


def test_a_ban_after_a_cleanup_is_not_reported_as_new(examine):
    cleared = "pacemaker-attrd[4]: notice: Setting fail-count-till#start_0[oak]: INFINITY -> (unset)"
    ban = "pacemaker-schedulerd[6]: warning: Forcing till away from oak after 1000000 failures (max=1000000)"
    report = examine(log(cleared, ban))
    assert [(row["code"], row["variant"]) for row in report["findings"]] == [("RSC805", "outdated")]
    assert "can no longer run" not in read_summary(report)


def test_a_silent_peer_has_its_own_step_and_its_id_is_no_name(examine):
    lines = "link: host: 2 link: 0 is down", "host: host: 2 has no active links"
    summary = read_summary(examine(log(*(f"corosync[3]: [KNET  ] {text}" for text in lines))))
    assert summary.startswith("The node with ID 2 stopped responding to Corosync.")
    assert "whether node 2 was running" in summary


def test_a_substituted_action_of_a_fence_agent_is_no_failure(examine):
    line = "pacemaker-fenced[4]: info: Substituting action 'list' for requested operation 'monitor'"
    report = examine(log(line))
    assert report["verdict"]["status"] == "no-fault"
    assert "No failure: the fence agent runs another action" in read_summary(report)


def test_the_settings_of_sbd_alone_are_analysed(examine):
    report = examine("SBD_WATCHDOG_DEV=/dev/watchdog\nSBD_WATCHDOG_TIMEOUT=15\nSBD_PACEMAKER=yes\n", "sbd")
    assert report["verdict"]["status"] == "no-fault"


def test_a_startup_whose_end_is_missing_is_not_counted_as_one_with_problems(examine):
    report = examine(log("corosync[3]: [MAIN  ] Corosync Cluster Engine 3.1.7 starting up"))
    assert "1 startup or shutdown sequence, 1 not finished when the log ends" in describe_coverage(report)
