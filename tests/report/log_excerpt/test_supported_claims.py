"""The summary of an excerpt states nothing that its lines do not support."""

import pytest

from pcmklog.report import render
from tests.support.reports import analyze_briefly

pytestmark = pytest.mark.slow
STOPPING = "pacemakerd[40]:  notice: Shutting down Pacemaker"
CHECK_TIMED_OUT = "pacemaker-execd[42]:  warning: till_monitor_30000[977] timed out after 15000ms"
IDLE = "pacemaker-controld[44]:  notice: State transition S_TRANSITION_ENGINE -> S_IDLE"
FAILED_ACTION = """\
Failed Resource Actions:
  * till_start_0 on oak 'error' (1): call=9, status='complete', last-rc-change='{}', queued=0ms, exec=31ms
"""


def log(*lines, node="oak"):
    return "".join(f"2026-06-02T12:{at // 60:02}:{at % 60:02}+02:00 {node} {text}\n" for at, text in lines)


@pytest.fixture
def examine(tmp_path):
    def examine_text(text):
        (tmp_path / "excerpt.txt").write_text(text)
        return analyze_briefly([tmp_path / "excerpt.txt"], jobs=1)

    return examine_text


def summarize(report):
    return " ".join(render(report, "text").replace("`", "").split())


def test_an_excerpt_that_ends_during_a_shutdown_shows_no_stall(examine):
    report = examine(log((0, STOPPING), (50, CHECK_TIMED_OUT)))
    assert [finding["code"] for finding in report["findings"]] == ["RSC804"]
    assert "Whether Pacemaker completed its shutdown" in summarize(report)


def test_a_health_check_during_a_long_shutdown_is_not_given_as_its_cause(examine):
    summary = summarize(examine(log((0, STOPPING), (50, CHECK_TIMED_OUT), (900, IDLE))))
    assert summary.startswith("The shutdown of Pacemaker stalled on oak.")


def test_a_peer_whose_links_all_fall_together_may_have_been_down(examine):
    falls = [(0, f"corosync[30]:   [KNET  ] link: host: 2 link: {link} is down") for link in (0, 1)]
    report = examine(log(*falls, (0, "corosync[30]:   [KNET  ] host: host: 2 has no active links")))
    assert "2 stopped responding to Corosync." in summarize(report)
    assert "it was down or cut off" in report["findings"][0]["title"]


def test_a_successful_fencing_operation_is_not_the_key_line(examine):
    texts = (
        "fence_ipmilan[61]: Timed out waiting to power ON",
        "pacemaker-fenced[41]:  notice: Operation 'reboot' [61] targeting elm using bmc returned 0",
        "pacemaker-fenced[41]:  notice: Operation 'reboot' targeting elm by oak for pacemaker-controld.44@oak: OK",
    )
    report = examine(log(*enumerate(texts)))
    assert not any(row["is_gravest"] for row in report["postmortem"]["paste"]["quoted"][1:])
    assert "Only a symptom" not in summarize(report)


def test_a_start_counts_if_its_monitor_was_requested_just_after_the_lines_of_its_node_end(examine):
    result = "pacemaker-controld[44]:  notice: Result of {} operation for till on oak: {}"
    request = "pacemaker-controld[54]:  notice: Initiating {0} operation till_{0}_{1} on oak"
    own = log((0, result.format("monitor", "not running")), (9, result.format("stop", "ok")))
    requests = (1, request.format("stop", 0)), (9, request.format("start", 0)), (10, request.format("monitor", 30000))
    report = examine(own + log(*requests, (30, IDLE), node="elm"))
    assert report["incidents"][0]["services"][0]["up"] is not None
    assert "do not show a later start" not in summarize(report)


def test_a_line_without_a_timestamp_gets_no_time_and_interrupts_a_pause(examine):
    undated = "[30] oak corosyncnotice  [TOTEM ] A processor failed, forming new configuration.\n"
    header = "Jun 02 12:0{}:00 [44] oak       crmd:   notice: "
    before = header.format(0) + "do_state_transition:\tState transition S_TRANSITION_ENGINE -> S_IDLE\n"
    after = header.format(4) + "crm_update_peer_state_iter:\tNode elm state is now lost\n"
    summary = summarize(examine(before + undated + after))
    assert '- "[30] oak corosyncnotice [TOTEM ] A processor failed' in summary
    assert "There are no lines for" not in summary


def test_a_line_that_was_pasted_further_down_interrupts_a_pause(examine):
    report = examine(log((0, IDLE), (100, STOPPING), (50, CHECK_TIMED_OUT), (170, IDLE)))
    assert [row["pause_s"] for row in report["postmortem"]["paste"]["quoted"]] == [0, 0, 0, 0]


def test_times_without_a_zone_are_not_called_utc(examine):
    assert "UTC" not in summarize(examine(FAILED_ACTION.format("Tue Jun  2 12:00:00 2026")))


def test_quoted_lines_that_keep_their_local_times_are_not_said_to_be_in_utc(examine):
    summary = summarize(examine(FAILED_ACTION.format("2026-06-02 12:00:00 +02:00")))
    assert "at 10:00:00" in summary
    assert "Times are given in UTC, except in quoted lines." in summary
    assert "The lines, in UTC" not in summary


def test_a_missing_fence_device_is_no_failed_fencing(examine):
    refusal = (
        "pacemaker-schedulerd[43]:  error: Resource start-up disabled since no STONITH resources have been defined"
    )
    summary = summarize(examine(log((0, refusal))))
    assert "could not be fenced" not in summary
    assert "no fence device is configured" in summary
