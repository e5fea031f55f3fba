"""Downtime as a client feels it, the time of a node's death, and the state in which services and nodes end."""

import re
from functools import partial

import pytest

from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import (
    FAILED,
    LOST,
    analyze_shop,
    boot,
    controller,
    corosync,
    fence,
    join,
    result,
    start_shop,
    stop,
)


@pytest.fixture
def analyze(tmp_path):
    return partial(analyze_shop, tmp_path)


def texts(report):
    return [row["text"] for row in report["impact"]]


def title(report, code):
    return next(row["title"] for row in report["findings"] if row["code"] == code)


@pytest.mark.slow
def test_a_quiet_node_died_when_the_token_stopped_and_its_group_is_back_with_its_last_member(analyze):
    report = analyze(*LOST, *start_shop(326, "n2"), *boot(340), *join(350, "d"))
    assert texts(report) == [
        (
            "Resource group shop was down for 4 to 28 seconds, until 10:05:28. "
            "The outage began between 10:05:00 and 10:05:24. The service then ran on n2."
        )
    ]
    (row,) = report["impact"]
    assert (row["down_basis"], row["down_latest"][11:19]) == ("assumed", "10:05:24")
    assert [tuple(part.values()) for part in row["parts"]] == [("detection", 22), ("fencing", 2), ("restart", 4)]
    lost = title(report, "ORD109")
    assert lost.startswith("Node n1 stopped responding at about 10:05:00 (last log line: 10:00:13)")
    assert all(words in lost for words in ("fenced", "may have crashed", "only Corosync"))
    rows = report["postmortem"]["incidents"][0]["timeline"]
    absence = [row["at"][11:19] for row in rows if re.search("lost this node|rejoined", row["text"])]
    assert absence == ["10:05:22", "10:05:50"]
    assert report["present"]["nodes"][0]["booted"][11:19] == "10:05:40"
    assert report["present"]["sentences"] == ["shop is running on n2.", "n1 has rejoined the cluster."]
    runs = next(row["runs"] for row in report["services"] if row["resource"] == "vip")
    assert [(run["node"], run["ending"]) for run in runs] == [("n1", "node lost"), ("n2", None)]


@pytest.mark.slow
def test_a_log_of_any_program_that_breaks_off_with_the_token_dates_the_death(analyze):
    report = analyze((300.4, "n1", "shopd[7]: order 17 paid"), *LOST, *start_shop(326, "n2"), *boot(340))
    assert "for 28 seconds, from 10:05:00 to 10:05:28" in texts(report)[0]
    assert report["impact"][0]["down_basis"] == "seen"
    assert title(report, "ORD109") == "Node n1 went down uncleanly at 10:05:00."
    assert [(row["state"], row["rejoined"], row["well"]) for row in report["present"]["nodes"]] == [
        ("booted", None, False)
    ]


@pytest.mark.slow
def test_a_node_that_logged_after_its_loss_served_until_it_was_fenced(analyze):
    report = analyze((318, "n1", "shopd[7]: order 17 paid"), *LOST, *start_shop(326, "n2"))
    assert "for 6 seconds, from 10:05:22 to 10:05:28" in texts(report)[0]


@pytest.mark.slow
def test_a_service_that_a_cut_off_node_stopped_may_have_been_unreachable_since_the_cut(analyze):
    timeout = (310, "n1", LOST[0][2])
    report = analyze(timeout, *LOST, *stop(322.2, "n1", "vip")[:1], *start_shop(326, "n2"))
    assert texts(report)[0].endswith(
        "for 6 to 28 seconds, until 10:05:28. The service may have been unreachable since 10:05:00, "
        "when n1 was cut off. The service then ran on n2."
    )


@pytest.mark.slow
def test_the_scheduler_tells_what_ran_on_a_node_without_logs(analyze):
    plan = (322.2, "n2", "pacemaker-schedulerd[64]:  notice: Actions: Stop  db  ( n1 )  due to node availability")
    report = analyze(*LOST, plan, nodes=("n2",))
    assert texts(report) == ["Resource db went down between 10:05:00 and 10:05:24. The logs do not show a later start."]
    assert report["present"]["sentences"] == ["db is not running.", "n1 has not rejoined the cluster."]


@pytest.mark.slow
def test_a_failed_monitor_bounds_the_begin_by_its_interval(analyze):
    report = analyze((85, "n1", "sshd[3]: Received signal 15; terminating."), *FAILED)
    assert texts(report) == [
        (
            "Resource group shop was down for 10 to 30 seconds, until 10:01:50. "
            "The outage began between 10:01:20 and 10:01:40. The service then ran on n1."
        )
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    "said",
    [
        "systemd[1]: mysql.service: Main process exited, code=killed, status=9/KILL",
        "mysqld[80]: Shutdown complete",
        "runuser[79]: pam_unix(runuser-l:session): session closed for user mysql",
    ],
)
def test_the_last_words_of_a_service_date_the_begin(analyze, said):
    monitor = [
        (81, "n1", f"runuser[90]: pam_unix(runuser:session): session {x} for user mysql") for x in ("opened", "closed")
    ]
    report = analyze(*monitor, (86.5, "n1", said), *FAILED)
    assert "for 24 seconds, from 10:01:26 to 10:01:50" in texts(report)[0]


@pytest.mark.slow
def test_whole_seconds_give_no_tenths(analyze):
    failed = [*stop(100, "n1", "vip", 0), result(100, "n2", "start", "vip", 1), result(100, "n1", "start", "vip")]
    assert texts(analyze(*failed, digits=0)) == [
        "Resource vip was down for less than a second at 10:01:40. The service then ran on n1."
    ]


@pytest.mark.slow
def test_a_failed_stop_counts_from_the_first_stop_of_the_group_and_a_rejected_node_stays_out(analyze):
    stops = [*stop(280, "n1", "vip"), *stop(281, "n1", "db", 20, rc=1)]
    rejected = [
        corosync(320.5, "n1", "[MAIN  ] Corosync Cluster Engine exiting normally"),
        corosync(320.6, "n2", "[QUORUM] Members[1]: 2"),
    ]
    report = analyze(*stops, *fence(302, 18), *boot(310), *join(319, "d"), *rejected, *start_shop(322, "n2"))
    assert texts(report) == [
        "Resource group shop was down for 44 seconds, from 10:04:40 to 10:05:24. The service then ran on n2."
    ]
    assert report["impact"][0]["parts_text"] == "Stop 21 s, fencing 19 s, restart 4.0 s."
    assert report["present"]["sentences"][1] == (
        "n1 booted before the fencing was confirmed, and is out of the cluster."
    )
    (whole,) = (row for row in report["incidents"][0]["services"] if row["resource"] == "shop")
    assert whole["members"] == ["vip", "db"]


@pytest.mark.slow
def test_a_later_move_is_no_impact_but_the_present_state(analyze):
    report = analyze(*FAILED, *stop(200, "n1", "vip"), *stop(201, "n1", "db"), *start_shop(203, "n2"))
    assert [row["to"] for row in report["impact"]] == ["n1"]
    assert report["present"]["sentences"] == ["shop is running on n2."]


def test_a_later_stop_on_request_is_no_fault(analyze):
    report = analyze(*FAILED, *stop(200, "n1", "vip"), *stop(201, "n1", "db"))
    assert [(row["text"], row["well"]) for row in report["present"]["services"]] == [
        ("shop has been stopped cleanly.", True)
    ]


def cancel(at, rsc):
    return controller(
        at, "n1", f"Result of monitor operation for {rsc} on n1: Cancelled | call=7 key={rsc}_monitor_20000"
    )


@pytest.mark.slow
def test_the_first_monitor_after_maintenance_bounds_the_begin_by_the_pause(analyze):
    assert "began between 10:00:20 and 10:01:40" in texts(analyze(cancel(40, "db"), *FAILED))[0]


@pytest.mark.slow
def test_a_unit_that_dies_in_maintenance_is_down_and_a_wait_is_no_restart():
    report = sample_report(SAMPLES / "outages" / "three-silent-outages.tar.xz")
    assert any("went down at 21:23:26" in text for text in texts(report))
    assert any(part["name"] == "idle" for row in report["impact"] for part in row["parts"])


@pytest.mark.slow
def test_a_resource_that_was_removed_is_not_down(analyze):
    status = "Cluster Summary:\n  * Last updated: Mon Nov  2 10:08:00 2026\nFull List of Resources:\n"
    status += "  * db\t(ocf:heartbeat:mysql):\t Started n1\n"
    report = analyze(result(50, "n1", "start", "old", 1), more={"n2/crm_mon.txt": status})
    assert texts(report) == ["Resource old went down at 10:00:50 and was removed from the configuration."]
    assert report["present"]["sentences"] == ["old has been removed from the configuration."]


@pytest.mark.slow
def test_the_winner_of_a_fence_race_was_not_lost(analyze):
    missed = [corosync(300, "n1", "[TOTEM ] A new membership (1.9) was formed. Members left: 2"),
              corosync(300, "n1", "[QUORUM] Members[1]: 1"),
              (300.2, "n1", "pacemaker-schedulerd[64]:  notice: Actions: Move  web  ( n2 -> n1 )")]  # fmt: skip
    report = analyze(*missed, *boot(320), nodes=("n1",))
    assert [row["resources"] for row in report["impact"]] == [["db", "vip"]]
    assert [row["node"] for row in report["present"]["nodes"]] == ["n1"]


def initiate(at, seconds, task="monitor"):
    return controller(at, "n2", f"Initiating {task} operation db_monitor_{seconds}000 on n1")


NOT_RUNNING = "Result of monitor operation for db on n1: not running"
TELLINGS = {
    "result": [controller(100, "n1", NOT_RUNNING + " | rc=7 call=9 key=db_monitor_{}000 confirmed=false")],
    "fail count": [
        controller(100, "n1", NOT_RUNNING),
        (100.1, "n1", "pacemaker-attrd[63]:  notice: Setting fail-count-db#monitor_{}000[n1]: (unset) -> 1"),
    ],
}


@pytest.mark.slow
@pytest.mark.parametrize("telling", TELLINGS)
@pytest.mark.parametrize(("failed", "other", "earliest"), [(60, 20, "10:00:40"), (20, 60, "10:01:20")])
def test_of_several_monitors_the_one_that_failed_bounds_the_begin(analyze, telling, failed, other, earliest):
    told = [(at, node, text.format(failed)) for at, node, text in TELLINGS[telling]]
    report = analyze(initiate(14, failed), initiate(15, other), *told, *FAILED[1:])
    assert f"between {earliest} and 10:01:40" in texts(report)[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("requests", "earliest"),
    [
        ([initiate(14, 60), initiate(15, 20)], "10:00:40"),
        ([initiate(14, 60), initiate(15, 20), initiate(16, 60, "cancel")], "10:01:20"),
        ([initiate(14, 60), *stop(15, "n1", "db"), result(17, "n1", "start", "db"), initiate(18, 20)], "10:01:20"),
    ],
    ids=["both run", "one was cancelled", "one ended with a stop"],
)
def test_if_no_line_names_the_monitor_that_failed_the_slowest_that_runs_bounds_the_begin(analyze, requests, earliest):
    report = analyze(*requests, controller(100, "n1", NOT_RUNNING), *FAILED[1:])
    assert any(f"between {earliest} and 10:01:40" in text for text in texts(report))


def test_a_monitor_that_was_cancelled_is_no_pause_of_another(analyze):
    cancelled = controller(30, "n1", "Result of monitor operation for db on n1: Cancelled | call=8 key=db_monitor_5000")
    assert "between 10:01:20 and 10:01:40" in texts(analyze(initiate(14, 5), cancelled, *FAILED))[0]


@pytest.mark.slow
def test_a_service_whose_start_failed_on_a_node_did_not_recover_there_when_that_was_fenced():
    (text,) = texts(sample_report(SAMPLES / "outages/fenced-in-turn.tar.xz"))
    assert "went down between 18:16:29 and 18:16:34" in text
