"""Each outage has one record with its own reason, and all parts of a report take their values from that record."""

from functools import partial

import pytest

from pcmklog.report.narrative.clauses.effects import describe_effect
from tests.support.outage_invariants import list_outage_disagreements, list_stated_lengths
from tests.support.paths import RULE_SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import (
    CIB,
    FAILED,
    LOST,
    analyze_shop,
    boot,
    controller,
    corosync,
    examine_shop,
    fence,
    join,
    result,
    start_shop,
    stop,
)


@pytest.fixture
def analyze(tmp_path):
    return partial(analyze_shop, tmp_path)


def stop_shop(at, node):
    return [*stop(at, node, "vip"), *stop(at + 1.5, node, "db")]


def request_start(at, node, resource):
    action = f"start operation for {resource} on {node}"
    return controller(at, node, f"Requesting local execution of {action} | transition_key=1 op_key={resource}_start_0")


LATER_START = request_start(200, "n2", "db"), request_start(202, "n2", "vip"), *start_shop(201, "n2")


def map_outages(report, key):
    return {row["resource"]: [outage[key] for outage in row["outages"]] for row in report["services"]}


@pytest.mark.parametrize(
    ("lines", "reasons"),
    [
        (FAILED, ["failure"]),
        ([*LOST, *start_shop(326, "n2")], ["failure"]),
        ([(99.9, "n1", "CRON[9]: (root) CMD (true)"), *fence(100), *start_shop(103, "n2")], ["fencing"]),
        ([*stop_shop(100, "n1"), *start_shop(104, "n2")], ["move"]),
        ([*stop_shop(100, "n1"), *start_shop(104, "n1")], ["stop"]),
        (stop_shop(100, "n1"), ["stop"]),
        ([*stop_shop(100, "n1"), *LATER_START], ["stop"]),
        ([*stop_shop(100, "n1"), result(104, "n2", "start", "db", 1), *start_shop(108, "n1")], ["failure"]),
        ([*stop_shop(100, "n1"), *start_shop(104, "n2"), *stop_shop(200, "n2"), *start_shop(204, "n1")], ["move"] * 2),
    ],
    ids=["monitor", "crash", "fencing", "move", "restart", "stop", "later start", "failed move", "two moves"],
)
def test_the_members_of_a_group_share_the_reason_of_its_outage(analyze, lines, reasons):
    assert map_outages(analyze(*lines), "reason") == {"db": reasons, "vip": reasons}


def test_a_disabled_member_does_not_take_the_reason_of_a_later_failure(analyze):
    failure = result(300, "n1", "monitor", "db", 7), *stop(301, "n1", "db"), result(305, "n1", "start", "db")
    assert map_outages(analyze(*stop(50, "n1", "vip"), *failure), "reason") == {"db": ["failure"], "vip": ["stop"]}


def test_a_move_to_the_node_that_has_just_returned_is_a_failback(analyze):
    failover = *LOST, *start_shop(326, "n2"), *boot(340), *join(350, "d")
    report = analyze(*failover, *stop_shop(355, "n2"), *start_shop(366, "n1"))
    assert map_outages(report, "reason") == {"db": ["failure", "failback"], "vip": ["failure", "failback"]}


def test_a_start_without_a_result_is_an_open_outage(analyze):
    report = analyze(*stop_shop(100, "n1"), request_start(103, "n2", "db"))
    assert map_outages(report, "reason") == {"db": ["move"], "vip": ["move"]}
    assert map_outages(report, "starting_on") == {"db": ["n2"], "vip": ["n2"]}
    assert report["present"]["left_down"] == ["shop"]
    assert report["postmortem"]["summary"][0]["text"] == "shop was still down at the end of these logs."


def test_a_start_without_a_result_after_a_recovery_is_no_stop_on_request(analyze):
    report = analyze(*FAILED, *stop_shop(300, "n1"), request_start(303, "n1", "db"))
    assert [(row["service"], row["state"], row["well"]) for row in report["present"]["services"]] == [
        ("shop", "down", False)
    ]


def test_an_incident_has_the_start_and_end_of_its_operations(analyze):
    unit = "mariadb.service - MariaDB"
    steps = (103.2, "n1", f"systemd[1]: Starting {unit}..."), (107.5, "n1", f"systemd[1]: Started {unit}.")
    (incident,) = analyze(*FAILED, *steps, (109, "n1", "systemd[1]: Starting app.service - App..."))["incidents"]
    found = [
        (row["kind"], row["name"], row["action"], *(row[key] and row[key][14:21] for key in ("began", "ended")))
        for row in incident["operations"]
    ]
    assert found == [
        ("resource", "db", "monitor", None, "01:40.0"),
        ("resource", "vip", "stop", "01:40.5", "01:41.5"),
        ("resource", "db", "stop", "01:42.0", "01:43.0"),
        ("unit", "mariadb.service", "start", "01:43.2", "01:47.5"),
        ("resource", "db", "start", None, "01:48.0"),
        ("unit", "app.service", "start", "01:49.0", None),
        ("resource", "vip", "start", None, "01:50.0"),
    ]
    assert [row["outcome"] for row in incident["operations"]] == ["failed", *["ok"] * 4, None, "ok"]


def test_a_stop_that_a_reset_cut_short_has_no_end(analyze):
    stopping = (305, "n1", "systemd[1]: Stopping app.service - App...")
    started = (344, "n1", "systemd[1]: Started app.service - App.")
    (incident,) = analyze(stopping, *LOST, *start_shop(326, "n2"), *boot(340), started, *join(350, "d"))["incidents"]
    jobs = [row for row in incident["operations"] if row["kind"] == "unit"]
    assert [(row["action"], row["outcome"]) for row in jobs] == [("stop", None), ("start", "ok")]


@pytest.mark.parametrize("is_finished", [True, False])
def test_a_boot_ends_when_systemd_says_so(analyze, is_finished):
    finished = (349, "n1", "systemd[1]: Startup finished in 2s (kernel) + 7s (userspace) = 9s.")
    of_user = (345, "n1", "systemd[812]: Startup finished in 80ms.")
    report = analyze(*LOST, *start_shop(326, "n2"), *boot(340), of_user, *([finished] if is_finished else []))
    (row,) = report["boots"]
    assert (row["node"], row["began"][14:19]) == ("n1", "05:40")
    assert row["ended"] == ("2026-11-02T10:05:49.000Z" if is_finished else None)


def test_the_cause_of_a_failure_does_not_explain_the_failback(tmp_path):
    location = '<constraints><rsc_location id="home" rsc="shop" node="n1" score="500"/></constraints>'
    failover = *stop(300, "n1", "vip", rc=1), *LOST, *start_shop(326, "n2"), *boot(340), *join(350, "d")
    lines = *failover, *stop_shop(352, "n2"), *start_shop(363, "n1")
    report = analyze_shop(tmp_path, *lines, more={"n2/cib.xml": CIB.replace("<constraints/>", location)})
    assert [(row["incident"], row["reason"]) for row in report["impact"]] == [("i1", "failure"), ("i1", "failback")]
    assert [length["exact"] for _, length in list_stated_lengths(report["incidents"][0]["sentence"])] == ["28 seconds"]
    assert "Later, the move back to n1 interrupted shop" in report["postmortem"]["incidents"][0]["impact"][0]["text"]


@pytest.mark.parametrize(
    ("sentence", "is_true"),
    [
        ("shop was down for 10 to 30 seconds because db failed.", True),
        ("Node n1 failed. a, b and shop were down (shop the longest, for 10 to 30 seconds).", True),
        ("shop was down for 10 to 28 seconds because db failed.", False),
        ("shop was down for up to 33 seconds.", False),
        ("shop was down for 2 minutes 10 seconds.", False),
        ("mail was down for 10 to 30 seconds.", False),
    ],
)
def test_the_check_compares_the_duration_in_a_headline_with_the_record(sentence, is_true):
    outage = {"incident": "i1", "service": "shop", "up": "then", "seconds": 20.0, "min_s": 10.2, "max_s": 29.8}
    report = {"incidents": [{"id": "i1", "sentence": sentence, "services": []}], "impact": [outage], "services": []}
    assert (list_outage_disagreements(report) == []) == is_true


def test_a_second_copy_that_nobody_stopped_keeps_the_incident_open():
    report = sample_report(RULE_SAMPLES / "RSC806/bad-left-running")
    assert report["incidents"][0]["open"]
    assert {(row["state"], row["well"]) for row in report["present"]["services"]} == {("running", False)}


def test_a_silent_peer_without_logs_is_not_reported_as_a_failed_link(tmp_path):
    link_down = corosync(303, "n2", "[KNET  ] link: host: 1 link: 0 is down")
    link_up = corosync(1, "n2", "[KNET  ] rx: host: 1 link: 0 is up")
    examined = examine_shop(tmp_path, link_up, link_down, *LOST, *start_shop(326, "n2"), nodes=("n2",))
    (finding,) = (one for one in examined.findings if one.code == "MEM404")
    assert describe_effect([finding]).startswith("n1 stopped responding")


def test_a_missing_program_is_reported_for_all_nodes_that_lack_it(analyze):
    def fail(at, node):
        text = (
            f"Result of start operation for db on {node}: not installed (Setup problem: couldn't find command: shopd)"
        )
        return controller(at, node, f"{text} | graph action confirmed; call=7 key=db_start_0 rc=5")

    (incident,) = analyze(*stop_shop(100, "n1"), fail(104, "n2"), fail(106, "n1"))["incidents"]
    assert "shopd is not installed on n1 and n2" in incident["sentence"]
