"""All views of an incident say the same, and quote the logs as they are."""

import re

import pytest

from pcmklog.analyze import analyze, why
from pcmklog.report.html import page
from tests.support.diagnosis import BOUND, line, report_of, start
from tests.support.documents import read_narrative
from tests.support.reports import analyze_briefly

pytestmark = pytest.mark.slow

CONTROLLER = "pacemaker-controld[117]:  notice: "
REASONS = ["Access denied for user 'root'@'localhost'", "no answer from the server on localhost port 5432"]


def fail_start(resource, reason):
    return f"{CONTROLLER}Result of start operation for {resource} on n2: error ({reason})"


@pytest.mark.parametrize("reason", REASONS)
def test_localhost_in_a_reason_stays(tmp_path, reason):
    (finding,) = report_of(tmp_path, line(2000, fail_start("shop", reason)))["findings"]
    assert finding["title"].endswith(f": {reason}.")
    assert finding["quote"] == reason


@pytest.mark.parametrize("reason", REASONS)
@pytest.mark.parametrize(
    "said",
    [
        "pgsql(shop)[70]: ERROR: {}",
        "corosync[70]:   [MAIN  ] parse error in config: {}",
        "pacemaker-controld[70]:  error: {}",
    ],
    ids=["agent", "rule", "line entry"],
)
def test_in_a_log_without_hosts_only_our_own_words_lose_the_stand_in(tmp_path, said, reason):
    (tmp_path / "paste.txt").write_text(f"Nov  2 10:00:00 {said.format(f'Could not connect to the CIB: {reason}')}\n")
    (finding,) = analyze_briefly([tmp_path / "paste.txt"])["findings"]
    assert reason in finding["title"]
    assert "localhost" not in finding["title"].replace(reason, "")


def test_the_entry_for_two_failures_with_different_reasons_is_a_whole_sentence(tmp_path):
    lines = [*start(2000, "error (no config)", BOUND), line(2005, fail_start("db", "no data"))]
    (incident,) = report_of(tmp_path, *lines)["postmortem"]["incidents"]
    assert incident["failure"][0]["text"] == "shop and db could not be started on n2 at 10:33:25."


def test_where_the_logs_do_not_tell_no_view_says_that_a_service_runs_nowhere(tmp_path):
    log = tmp_path / "messages"
    results = ("start", "ok"), ("monitor", "not running"), ("stop", "ok")
    said = (f"{CONTROLLER}Result of {task} operation for shop on n2: {result}" for task, result in results)
    log.write_text("".join(line(60 * minute, text) for minute, text in enumerate(said)))
    report = analyze([log])
    assert (report["present"]["services"][0]["state"], report["services"][0]["may_run"]) == ("unknown", True)
    assert page.render(report).partition('data-label="State: ">')[2].startswith("Not seen to start again in the logs.")
    (explanation,) = why([log], "shop")["explanations"]
    assert (explanation["state"], "nowhere" in explanation["summary"]) == ("unknown", False)


def test_the_summary_has_the_cause_of_the_post_mortem(tmp_path):
    report = report_of(tmp_path, *start(2000, "error", BOUND))
    for text in (report["verdict"]["summary"], " ".join(report["incidents"][0]["sentences"])):
        assert f"Cause: {read_narrative(report, 'cause')}" in text
        assert "listener 3: Address already in use for 0.0.0.0:8443" in text


def test_a_watch_has_one_line_for_the_failure_and_calls_it_no_cause(run):
    lost = "corosync[60]:   [TOTEM ] A processor failed, forming new configuration."
    fenced = "pacemaker-fenced[9]:  notice: Operation 'reboot' targeting n2 by n1 for pacemaker-controld.117@n1: OK"
    busy = "Filesystem(shop)[70]: ERROR: umount: /srv/shop: target is busy"
    stop = [each.replace("start op", "stop op") for each in start(2000, "error", busy)]
    log = "".join([*stop, line(2008, lost, "n1"), line(2010, fenced, "n1")])
    shown = run("watch", "-", input=log).stdout
    failure, *others = re.findall(r"(?m)^ +What happened: .*", shown)
    assert "Cause:" not in shown
    assert all(text.endswith("The cause was not found.") for text in (failure, *others))
    assert shown.count("critical: n2 was fenced") == 1
    assert failure.lstrip().startswith("What happened: The stop of shop on n2 failed")
    assert "target is busy" in failure
