"""Every harm gives an incident, planned work gives none, and what is said of either is true."""

import re
from functools import partial

import pytest

from pcmklog.report import render
from pcmklog.timeline import Wanted
from tests.support.shop import (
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
    startup,
    stop,
)  # fmt: skip


@pytest.fixture
def analyze(tmp_path):
    return partial(analyze_shop, tmp_path, *(controller(4, node, "Set DC to n1 (3.16.1)") for node in ("n1", "n2")))


def sudo(at, node, command):
    return at, node, f"sudo[300]:      ops : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/usr/bin/{command}"


def stop_pacemaker(at, node):
    return [
        (at, node, "pacemakerd[50]:  notice: Shutting down Pacemaker"),
        (at + 5, node, "pacemakerd[50]:  notice: Shutdown complete"),
    ]


def stop_corosync(at, node):
    peer, number = ("n1", 2) if node == "n2" else ("n2", 1)
    return [
        corosync(at, node, "[MAIN  ] Node was shut down by a signal"),
        corosync(at + 0.2, peer, f"[TOTEM ] A new membership (1.7) was formed. Members left: {number}"),
        corosync(at + 0.2, peer, f"[QUORUM] Members[1]: {3 - number}"),
        corosync(at + 0.5, node, "[MAIN  ] Corosync Cluster Engine exiting normally"),
    ]


def stop_node(at, node):
    return [*stop_pacemaker(at, node), *stop_corosync(at + 6, node)]


def stop_shop(at):
    return [*stop(at, "n1", "vip"), *stop(at + 1.5, "n1", "db")]


def select(report, code):
    return [row for row in report["findings"] if row["code"] == code]


def list_planned(report):
    return [entry["text"] for entry in report["postmortem"]["planned"]]


ONLY_COROSYNC = [*stop_node(60, "n2"), startup(90, "n2")[0], *join(92, "9")]
LAST_STOP = [sudo(299.5, "n1", "systemctl stop pacemaker"), *stop_pacemaker(300, "n1"), *stop_shop(301)]


def test_a_clean_stop_of_the_last_pacemaker_is_an_outage_if_another_node_was_half_started(analyze):
    report = analyze(sudo(59.5, "n2", "systemctl stop corosync"), *ONLY_COROSYNC, *LAST_STOP)
    (finding,) = select(report, "RSC810")
    assert (finding["severity"], finding["resources"]) == ("error", ["vip", "db"])
    assert finding["title"].endswith("Pacemaker was shut down on n1, and Pacemaker was not started on n2.")
    assert "Start Pacemaker on n2" in finding["advice"]
    (outage,) = (row for row in report["incidents"][0]["services"] if row["resource"] == "shop")
    assert (outage["down"][11:19], outage["up"]) == ("10:05:01", None)
    assert "shop is not running." in report["present"]["sentences"]
    assert list_planned(report) == []


def test_it_stays_an_outage_when_somebody_has_mended_it(analyze):
    report = analyze(*ONLY_COROSYNC, *LAST_STOP, startup(400, "n1")[1], *start_shop(420, "n1"))
    assert [row["until"][11:19] for row in select(report, "RSC810")] == ["10:07:02"]
    assert list_planned(report) == []


@pytest.mark.slow
def test_a_node_that_booted_and_started_no_cluster_cannot_take_over(analyze):
    rebooted = [*stop_node(60, "n2"), (100, "n2", "kernel: Linux version 6.1.0 (gcc) #1 SMP")]
    assert [row["title"] for row in select(analyze(*rebooted), "MEM414")] == [
        "n2 cannot take over because it booted at 10:01:40, and the cluster was not started there."
    ]
    report = analyze(*rebooted, *LAST_STOP, *stop_corosync(306, "n1")[::3])
    assert "the cluster was not started on n2" in select(report, "RSC810")[0]["title"]


STANDBY = [
    (60, "n1", "pacemaker-schedulerd[64]:  info: n2 is in standby mode"),
    (60.1, "n1", "pacemaker-schedulerd[64]:  notice: Calculated transition 7, saving inputs in /pe-input-1.bz2"),
]


@pytest.mark.slow
@pytest.mark.parametrize("lines", [stop_node(60, "n2"), stop_pacemaker(60, "n2"), STANDBY])
def test_the_only_spare_node_is_missed_after_ten_minutes(analyze, lines):
    assert select(analyze(*lines), "MEM414") == []
    later = [(900, node, "CRON[9]: (root) CMD (true)") for node in ("n1", "n2")]
    assert [(row["node"], row["severity"]) for row in select(analyze(*lines, *later), "MEM414")] == [("n2", "warning")]


FORCED = controller(60, "n2", "Forcing node n2 to join in standby state per configured environment")
ENDED = "Transition 9 aborted by nodes-2-standby doing modify standby=off: Configuration change"
EARLIER_STANDBY = [*((at - 40, node, text) for at, node, text in STANDBY), (30, *STANDBY[1][1:])]
NODE_IDS = "nodelist {\nnode {\nname: n1\nnodeid: 1\n}\nnode {\nname: n2\nnodeid: 2\n}\n}\n"
SHOWN = """Cluster Summary:
  * Stack: corosync
  * Current DC: n1 (version 2.1.5-a3f44794f94) - partition with quorum
  * Last updated: Mon Nov  2 10:08:00 2026
  * 2 nodes configured

Node List:
{}
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("later", "nodes", "told"),
    [
        ([], "", ["n2 may be unable to take over"]),
        ([], "  * Node n2: standby\n  * Online: [ n1 ]", ["n2 cannot take over"]),
        ([], "  * Online: [ n1 n2 ]", []),
        (EARLIER_STANDBY, "", ["n2 may be unable to take over"]),
        ([controller(200, "n1", ENDED)], "", []),
        ([*stop_shop(200), *start_shop(210, "n2")], "", []),
    ],
    ids=["no end", "shown in standby", "shown online", "an earlier one has ended", "ended", "has taken over"],
)
def test_a_join_in_standby_is_told_without_the_lines_of_the_scheduler(analyze, later, nodes, told):
    status = {"n1/crm_mon.txt": SHOWN.format(nodes)} if nodes else {}
    report = analyze(FORCED, *later, more={"n1/corosync.conf": NODE_IDS, **status})
    assert [row["title"].partition(" because ")[0] for row in select(report, "MEM414")] == told


@pytest.mark.slow
def test_a_move_is_not_planned_if_an_incident_begins_with_it(analyze):
    assert list_planned(analyze(MOVED, *MOVE, result(110, "n2", "monitor", "db", 7))) == []


def test_a_move_beside_an_incident_is_told_all_the_same(analyze):
    report = analyze(*MOVE, result(900, "n2", "monitor", "db", 7))
    assert [entry["text"].split()[:2] for entry in report["postmortem"]["other_stops"]] == [["Service", "shop"]]


@pytest.mark.slow
@pytest.mark.parametrize(("state", "count"), [("S_IDLE", 1), ("S_POLICY_ENGINE", 0)])
def test_a_late_takeover_after_a_shutdown_is_an_outage_if_the_cluster_sat_idle(analyze, state, count):
    resting = controller(306, "n2", f"State transition S_TRANSITION_ENGINE -> {state}")
    assert len(select(analyze(*LAST_STOP, resting, *start_shop(350, "n2")), "RSC810")) == count


def test_the_stop_of_a_node_that_costs_the_others_their_quorum_is_an_outage(analyze):
    said = "[QUORUM] This node is within the {}primary component and will {}provide {}."
    quorum = [
        corosync(3, "n1", said.format("", "", "service")),
        corosync(66.3, "n1", said.format("non-", "NOT ", "any services")),
    ]
    report = analyze(*stop_node(60, "n2"), *quorum, *stop_shop(67))
    assert [(row["service"], row["cause"]) for row in report["impact"]] == [("shop", "no quorum")]


def test_a_service_that_no_node_starts_after_a_standby_is_down_without_any_scheduler_input(analyze):
    standby = [(at + 240, node, text.replace("n2", "n1")) for at, node, text in STANDBY]
    (finding,) = select(analyze(*standby, *stop_shop(301)), "RSC810")
    assert finding["title"].endswith("n1 was put in standby, and n2 did not take over.")


def test_a_pacemaker_that_was_stopped_long_before_is_an_error_while_the_service_is_down(analyze):
    report = analyze(*stop_pacemaker(60, "n2"), *LAST_STOP)
    assert [row["severity"] for row in select(report, "RSC810")] == ["error"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "peer", [stop_node(60, "n2"), stop_pacemaker(290, "n2"), stop_pacemaker(300, "n2")], ids=["early", "before", "with"]
)
def test_the_shutdown_of_a_whole_cluster_is_no_fault_but_is_told(analyze, peer):
    report = analyze(*peer, *LAST_STOP)
    assert select(report, "RSC810") == []
    assert [entry["text"] for entry in report["postmortem"]["summary"]] == [
        "shop was stopped cleanly, and not started again in these logs."
    ]


MOVE = [*stop_shop(101), *start_shop(104, "n2")]
MOVED = sudo(100, "n2", "crm_resource --move -r shop")


def test_a_planned_interruption_is_told_with_its_length_and_its_command(analyze):
    report = analyze(MOVED, *MOVE)
    text = (
        "Service shop was down for 5 seconds, from 10:01:41 to 10:01:46, and then ran on n2. "
        'At 10:01:40 on n2, ops ran "crm_resource --move -r shop".'
    )
    assert (report["incidents"], list_planned(report)) == ([], [text])
    assert "COMMAND=" in report["postmortem"]["planned"][0]["lines"][0]["text"]
    assert all("Planned interruptions" in render(report, view) for view in ("text", "postmortem", "html"))


FENCED = [
    (299.5, "n1", "pacemaker-fenced[61]:  notice: Client stonith_admin.88 wants to fence (reboot) n2 using any device"),
    (310, "n1", LOST[0][2]),
    corosync(322, "n1", "[TOTEM ] A new membership (1.9) was formed. Members left: 2"),
    corosync(322, "n1", "[TOTEM ] Failed to receive the leave message. failed: 2"),
    corosync(322, "n1", "[QUORUM] Members[1]: 1"),
    (322.5, "n1", "pacemaker-fenced[61]:  notice: Operation 'reboot' targeting n2 by n1 for stonith_admin.88@n1: OK"),
]  # fmt: skip
ASKED = sudo(299, "n1", "pcs stonith fence n2")
BACK = [*startup(343, "n2"), *join(350, "d")]


@pytest.mark.slow
def test_the_fencing_of_an_idle_node_on_request_is_planned(analyze):
    report = analyze(ASKED, *FENCED, *BACK)
    (text,) = list_planned(report)
    assert report["incidents"] == []
    assert text.startswith("Node n2 was fenced on request")
    assert text.endswith('ops ran "pcs stonith fence n2".')


@pytest.mark.slow
def test_the_tool_that_asked_for_a_fencing_stands_for_its_command(analyze):
    report = analyze(*FENCED, *BACK)
    assert report["incidents"] == []
    assert [work["procedure"] for work in report["postmortem"]["planned_work"]] == ["fencing-test"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [[ASKED], [ASKED, *BACK, result(330, "n1", "monitor", "db", 7)]],
    ids=["not back", "a service failed"],
)
def test_any_other_fencing_by_hand_is_a_fault(analyze, lines):
    assert [row["severity"] for row in select(analyze(*FENCED, *lines), "FEN601")] == ["critical"]


def test_what_an_agent_says_in_a_probe_with_the_expected_result_is_no_failure(analyze):
    said = (95, "n1", "mysql(db)[454]: ERROR: Datadir /srv/data doesn't exist")
    asked = controller(101, "n1", "Initiating stop operation db_stop_0 locally on n1 | action 4")
    assert select(analyze(said, result(95.1, "n1", "probe", "db", 7), asked), "RSC803") == []


def test_a_time_range_has_only_its_own_planned_interruptions(analyze):
    assert list_planned(analyze(MOVED, *MOVE, window=Wanted(until="2026-11-02 10:01:00"))) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [
        MOVE,
        [sudo(100, "n2", "crm_resource --move -r other"), *MOVE],
        [sudo(100, "n2", "crm resource status shop"), *MOVE],
        [MOVED, *stop_shop(101)],
        [MOVED, *stop_shop(101), result(104, "n2", "start", "db", 1), *start_shop(108, "n1")],
    ],
    ids=["no command", "another target", "only a query", "not back", "a start failed"],
)
def test_what_is_not_planned_is_told_all_the_same(analyze, lines):
    report = analyze(*lines)
    assert list_planned(report) == []
    assert report["incidents"] or re.search("was down|went down", report["postmortem"]["other_stops"][0]["text"])


def test_a_planned_restart_of_a_node_has_one_entry_for_the_node_and_its_services(analyze):
    restart = [*stop_node(100, "n1"), *MOVE, *startup(130, "n1"), *join(132, "9")]
    (text,) = list_planned(analyze(sudo(99, "n2", "pcs cluster stop n1"), *restart))
    assert "on n2. Node n1 was out of the cluster for 26 seconds" in text


def test_the_loser_of_a_fence_race_that_took_the_winner_along_dates_its_end(analyze):
    def ask(at, node, target):
        said = f"Client pacemaker-controld.65 wants to fence (reboot) {target} using any device"
        return at, node, f"pacemaker-fenced[61]:  notice: {said}"

    won = controller(323.4, "n1", "Peer n2 was terminated (reboot) by n1 on behalf of pacemaker-controld.65: OK")
    report = analyze(*LOST[:4], ask(323, "n1", "n2"), ask(323.1, "n2", "n1"), won, *boot(350))
    assert [row["down"][11:19] for row in report["impact"]] == ["10:05:23"]
    assert "Node n1 went down uncleanly at 10:05:23." in [row["title"] for row in select(report, "ORD109")]


def banned(at, node="n1"):
    said = f"db cannot run on {node} due to reaching migration threshold (clean up resource to allow again)"
    return at, "n2", f"pacemaker-schedulerd[64]:  warning: {said}"


FAILED_STOP = [stop_pacemaker(280, "n1")[0], *stop(281, "n1", "db", 1, rc=1), banned(282.2), *fence(282.5), *boot(310)]


def test_a_fencing_clears_the_fail_count_and_is_no_end_of_its_own(analyze):
    report = analyze(*FAILED_STOP)
    (threshold,) = select(report, "RSC805")
    assert (threshold["severity"], threshold["variant"]) == ("info", "cleared")
    assert select(report, "ORD109")[0]["title"].endswith(" was fenced during its shutdown.")


@pytest.mark.slow
def test_a_threshold_that_is_reached_again_after_the_fencing_stands(analyze):
    assert [row["severity"] for row in select(analyze(*FAILED_STOP, banned(400)), "RSC805")] == ["warning"]


@pytest.mark.slow
def test_a_failure_from_before_the_logs_is_a_standing_condition(analyze):
    said = "Unexpected result (error) was recorded for start of db on n2 at Oct  3 09:14:05 2026"
    report = analyze((200, "n2", f"pacemaker-schedulerd[64]:  warning: {said}"), banned(200, "n2"))
    (threshold,) = select(report, "RSC805")
    assert threshold["at"] is None
    assert threshold["title"].endswith("was reached at 09:14:05 on 2026-10-03, before these logs begin.")
    assert "before these logs begin" in select(report, "RSC802")[0]["title"]


@pytest.mark.slow
def test_a_stop_after_a_later_failed_start_is_no_part_of_the_outage_of_a_lost_node(analyze):
    report = analyze(*LOST, *boot(340), *join(350, "d"), result(360, "n1", "start", "db", 1), *stop(361, "n1", "db"))
    assert [part["name"] for part in report["impact"][0]["parts"]] == ["detection", "fencing"]


def complain(times, disk="/dev/sdc"):
    return [(at, "n2", f"sbd[7100]: [7100]: WARN: Opening device {disk} failed.") for at in times]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "severity", "when"),
    [
        (complain(range(1, 500, 20)), "error", "throughout its log, 10:00:01 to 10:08:01"),
        (complain(range(301, 500, 20)), "error", "at 10:05:01"),
        (complain(range(1, 200, 20)), "warning", "at 10:00:01"),
    ],
    ids=["standing", "to the end", "over"],
)
def test_a_node_that_cannot_be_fenced_when_the_logs_end_is_a_fault(analyze, lines, severity, when):
    (finding,) = select(analyze(*lines), "FEN608")
    assert finding["severity"] == severity
    assert when in finding["title"]


def test_a_stop_that_goes_on_is_no_all_clear(analyze):
    report = analyze(sudo(299.5, "n1", "pcs resource disable shop"), *stop_shop(301))
    assert report["postmortem"]["result"] == "A service stopped and is not seen running again"
    assert report["verdict"]["sentences"][1].startswith("shop stopped")


def test_the_lines_of_a_boot_that_no_line_announces_do_not_date_the_loss_before_it(analyze):
    early = [
        (350, "n1", "systemd[1]: Reached target local-fs-pre.target - Preparation for Local File Systems."),
        (352, "n1", "systemd[1]: Started polkit.service - Authorization Manager."),
    ]
    report = analyze(*LOST[:-2], *early, *fence(353), *start_shop(356, "n2"), *boot(380))
    assert report["impact"][0]["down"][11:19] == "10:05:00"


def test_the_complaint_of_an_agent_is_no_further_failure_where_its_resource_fails_again_later(tmp_path):
    complaint = 99.9, "n1", "mysql(db)[700]: ERROR: Config /etc/my.cnf doesn't exist"
    done = examine_shop(tmp_path, complaint, result(100, "n1", "start", "db", 1), result(1500, "n1", "start", "db", 1))
    assert {one.code for one in done.findings if one.resources} == {"RSC802"}


def scheduler(at, text):
    return at, "n2", f"pacemaker-schedulerd[64]:  warning: {text}"


def test_a_fencing_that_was_only_planned_before_the_node_joined_again_is_no_part_of_the_next(analyze):
    withdrawn = [
        scheduler(200, "Cluster node n1 will be fenced: peer process is no longer available"),
        scheduler(200, "n1 is unclean"),
        controller(201, "n1", "State transition S_PENDING -> S_NOT_DC"),
    ]
    lost = scheduler(322.2, "Cluster node n1 will be fenced: peer is no longer part of the cluster")
    report = analyze(*withdrawn, lost, *LOST)
    assert [row["at"][11:19] for code in ("MEM407", "FEN601") for row in select(report, code)] == ["10:05:22"] * 2


def test_a_service_that_was_left_running_ends_with_the_reboot_and_not_with_the_next_probe(analyze):
    back = [*boot(130), *join(135, "9"), result(170, "n1", "probe", "db", 7), *start_shop(172, "n1")]
    exited = 104, "n1", "pacemakerd[50]:  warning: pacemaker-controld[65] terminated with signal 9 (Killed)"
    report = analyze(*stop_node(100, "n1"), exited, *back, nodes=("n1",))
    (service,) = (row for row in report["services"] if row["resource"] == "db")
    assert [row["down_latest"][11:19] for row in service["outages"]] == ["10:02:10"]


FILLER = [(at, "n2", "CRON[9]: (root) CMD (true)") for at in range(20, 90)]  # so that it is no excerpt


def test_a_node_that_left_without_a_token_timeout_did_not_crash_although_its_lines_are_missing(analyze):
    report = analyze(*FILLER, *stop_corosync(200, "n1")[1:3], *startup(300, "n1"))
    assert select(report, "ORD109") == []


@pytest.mark.slow
@pytest.mark.parametrize(("reaction", "count"), [([], 1), (stop(210, "n1", "db"), 0)])
def test_without_a_cib_the_unnoticed_failure_of_a_unit_of_the_cluster_is_no_all_clear(analyze, reaction, count):
    lines = [
        (9, "n1", "systemd[1]: Started mariadb.service - Cluster Controlled mariadb."),
        (200, "n1", "systemd[1]: mariadb.service: Failed with result 'signal'."),
        (400, "n1", "CRON[9]: (root) CMD (true)"),
    ]
    assert len(select(analyze(*lines, *reaction, more={"n2/cib.xml": ""}), "RSC810")) == count


def test_a_corosync_whose_banner_is_missing_has_not_lost_the_quorum_that_it_starts_without(analyze):
    gained = "[QUORUM] This node is within the primary component and will provide service."
    start = [
        corosync(200, "n2", "[QUORUM] Using quorum provider corosync_votequorum"),
        controller(202, "n2", "Quorum lost"),
    ]
    assert select(analyze(*FILLER, corosync(3, "n2", gained), *start, corosync(205, "n2", gained)), "QRM501") == []
