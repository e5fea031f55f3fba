"""An incident ends when the cluster has recovered, and not before."""

from math import inf

import pytest

from pcmklog.incidents.grouping.incidents import History, group_findings, list_root_causes
from pcmklog.incidents.window import Window, narrow_to_window
from pcmklog.pipeline import examine
from pcmklog.report.facts import count_by_severity
from pcmklog.rules.engine import causes
from pcmklog.state.dc_activity import DcActivity
from pcmklog.state.disruptions import Disruptions, Harm, find_disruptions
from tests.support.cluster_logs import daemon, files, healthy, ring, started
from tests.support.findings import NOON, finding
from tests.support.logs import bundle, corosync, pacemaker_stop


def harmed(*spans, handled_s=None):
    """Return a cluster with harms in these time ranges, whose DC works until each is over or handled."""
    harms = [Harm(NOON + a, NOON + a, NOON + (b if handled_s is None else a + handled_s), NOON + b) for a, b in spans]
    idle = [NOON - 100, *(harm.handled for harm in harms if harm.handled < inf)]
    return Disruptions(harms, DcActivity(idle, [harm.began for harm in harms]))


def analyse(disruptions, *findings):
    linked = causes.link_findings(causes.number_findings(findings), disruptions)
    return linked, group_findings(linked, History(disruptions))


def tell(disruptions, *findings):
    """Return the codes of each incident, its root first, in order of time."""
    linked, incidents = analyse(disruptions, *findings)
    codes = {one.id: one.code for one in linked}
    return [[codes[name] for name in one.findings] for one in sorted(incidents, key=lambda one: one.began)]


def test_no_inferred_link_crosses_a_recovery():
    found = finding("FRK203"), finding("RSC803", 100.0)
    assert tell(Disruptions(), *found) == [["FRK203", "RSC803"]]
    assert tell(harmed((0, 5), (100, 105)), *found) == [["FRK203"], ["RSC803"]]


def test_a_logged_link_does():
    stop = finding("RSC801", resources=("db",), operation="stop")
    fencing = finding("FEN601", 100.0, ids=frozenset({("fencing reason", "node1 db")}))
    assert tell(harmed((0, 5), (100, 105)), stop, fencing) == [["RSC801", "FEN601"]]


def test_faults_that_are_near_in_time_are_not_merged_across_a_recovery():
    found = finding("RSC802"), finding("MEM405", 25.0)
    assert (len(tell(Disruptions(), *found)), len(tell(harmed((0, 2)), *found))) == (1, 2)


def test_the_span_of_a_finding_that_repeats_joins_nothing_across_a_recovery():
    repeats = finding("RSC803", until=NOON + 900, resources=("db",))
    assert tell(harmed((0, 5), (400, 405)), repeats, finding("RSC801", 400.0)) == [["RSC803"], ["RSC801"]]


@pytest.mark.parametrize(
    ("handled_s", "later", "count"), [(None, 7200.0, 1), (None, 3 * 86400.0, 2), (20, 1200.0, 1), (20, 7200.0, 2)]
)
def test_what_follows_before_the_recovery_is_one_incident_until_the_harm_is_the_normal_state(handled_s, later, count):
    found = finding("MEM407"), finding("RSC802", later, "node2")
    assert len(tell(harmed((0, inf), handled_s=handled_s), *found)) == count


ACTS = [("FRK203", "killed"), ("FEN601", "requested"), ("RSC803", "declared")]


@pytest.mark.parametrize(("code", "variant"), ACTS)
def test_an_act_from_outside_is_a_root_even_in_the_midst_of_an_incident(code, variant):
    before = finding("FRK210"), finding("ORD101"), finding("MEM402")
    linked, incidents = analyse(harmed((0, 60)), *before, finding(code, 30.0, variant=variant))
    assert (linked[-1].caused_by, len(incidents)) == ((), 1)


@pytest.mark.parametrize(("code", "variant"), ACTS)
def test_an_act_from_outside_begins_an_incident_where_only_a_node_is_still_missing(code, variant):
    found = finding("MEM407", node="node2"), finding(code, 40.0, variant=variant)
    assert tell(harmed((0, inf), handled_s=20), *found) == [["MEM407"], [code]]


@pytest.mark.parametrize(("code", "variant"), ACTS)
def test_an_act_from_outside_begins_an_incident_seconds_after_a_recovery(code, variant):
    found = finding("MEM407", until=NOON + 24), finding(code, 24.0, variant=variant)
    assert tell(harmed((0, 20), (24, 25)), *found) == [["MEM407"], [code]]


def test_a_node_that_the_cluster_has_recovered_without_does_not_join_later_faults_of_others_to_its_incident():
    found = finding("ORD109", until=NOON + 70), finding("QRM501", 52.0, "node2", nodes=("node2",))
    assert tell(harmed((0, 80)), *found) == [["ORD109", "QRM501"]]
    assert tell(harmed((0, 36), (52, 80)), *found) == [["ORD109"], ["QRM501"]]


def test_a_kill_by_the_kernel_has_its_cause():
    found = finding("SYS951"), finding("FRK203", 4.0, variant="killed")
    assert tell(harmed((4, 6)), *found) == [["SYS951", "FRK203"]]


def test_a_wrong_setting_is_the_cause_of_several_incidents_and_part_of_the_first():
    found = finding("VER304", None), finding("MEM407"), finding("MEM407", 200.0)
    assert tell(harmed((0, 20), (200, 220)), *found) == [["VER304", "MEM407"], ["MEM407"]]
    assert [one.code for one in list_root_causes(*analyse(harmed((0, 20), (200, 220)), *found))] == ["VER304"]


def test_a_setting_that_kept_a_node_out_causes_nothing_after_the_recovery():
    linked, incidents = analyse(harmed((0, 20), (200, 220)), finding("CFG701"), finding("MEM401", 200.0))
    assert (linked[-1].caused_by, len(incidents)) == ((), 2)


def test_a_fail_count_that_does_harm_later_is_a_new_incident_which_points_back():
    db = {"resources": ("db",)}
    found = finding("RSC802", **db), finding("RSC805", 1.0, until=NOON + 400, **db), finding("RSC810", 300.0, **db)
    _, (later, earlier) = analyse(harmed((0, 20), (300, 400)), *found)
    assert (later.follows, earlier.follows, earlier.recovered) == ((earlier.root,), (), NOON + 20)


def test_a_lost_node_whose_last_line_is_old_does_not_join_the_incident_of_that_line():
    harms = [Harm(NOON, NOON, NOON + 20, NOON + 20), Harm(*[NOON + 90] * 3, NOON + 130, node="node1")]
    disruptions = Disruptions(harms, DcActivity([NOON + 20, NOON + 130], [NOON, NOON + 90]))
    assert tell(disruptions, finding("RSC802"), finding("ORD109", 19.0, until=NOON + 120)) == [["RSC802"], ["ORD109"]]


def test_the_root_is_where_the_links_from_the_headline_end_and_not_the_earliest_finding():
    assert tell(Disruptions(), finding("MEM404"), finding("RSC801", 9.0), finding("FEN601", 10.0))[0][0] == "RSC801"


def test_a_fencing_without_a_known_cause_gives_way_to_an_earlier_fault():
    assert tell(Disruptions(), finding("MEM405"), finding("FEN601", 10.0)) == [["MEM405", "FEN601"]]


def over_and_open():
    return analyse(harmed((0, 20), (900, inf)), finding("FEN601"), finding("RSC802", 900.0))


def test_an_open_incident_comes_before_a_graver_one_that_is_over():
    _, incidents = over_and_open()
    told = [(one.id, one.severity, one.is_open, one.recovered) for one in incidents]
    assert told == [("i1", "error", True, None), ("i2", "critical", False, NOON + 20)]


def test_an_open_incident_lies_in_every_later_time_range():
    findings, incidents, _ = narrow_to_window(*over_and_open(), Window(NOON + 5000, NOON + 6000))
    assert ([one.code for one in findings], len(incidents)) == (["RSC802"], 1)


def test_an_incident_that_only_reaches_into_a_time_range_does_not_head_it():
    found = analyse(Disruptions(), finding("QRM501", until=NOON + 60), finding("RSC802", 70.0, "node2"))
    _, incidents, _ = narrow_to_window(*found, Window(NOON + 50, NOON + 100))
    assert [one.severity for one in incidents] == ["error", "critical"]


def test_causes_from_before_a_time_range_are_not_counted():
    findings = [{"id": "f1", "severity": "critical"}, {"id": "f2", "severity": "error"}]
    assert count_by_severity({"findings": findings, "window": {"causes": ["f1"]}}) == {"error": 1}


# ---------------------------------------------------------------- from logs


def transition(since, until):
    return [
        daemon(since, "controld", "State transition S_IDLE -> S_POLICY_ENGINE"),
        daemon(until, "controld", "State transition S_TRANSITION_ENGINE -> S_IDLE"),
    ]


def failure(at, task="monitor"):
    line = daemon(at, "controld", f"Result of {task} operation for vip on node1: error")
    return [line, started(at + 0.5, "node1", "stop"), started(at + 1, "node1"), *transition(at + 0.1, at + 1.1)]


def examine_logs(folder, *logs):
    lines = [*healthy(), started(24, "node1"), *transition(23, 25), *(line for part in logs for line in part)]
    return examine([bundle(folder, files(sorted(lines, key=lambda line: line[0])))], jobs=1)


@pytest.mark.slow
@pytest.mark.parametrize(("task", "pause", "count"), [("monitor", 120, 2), ("monitor", 15, 1), ("asyncmon", 15, 2)])
def test_a_failure_after_a_recovery_is_another_incident_with_its_own_outage(tmp_path, task, pause, count):
    incidents = examine_logs(tmp_path, failure(100, task), failure(100 + pause, task)).incidents
    assert [len(one.outages) for one in incidents] == [2 // count] * count


def test_a_threshold_that_is_reached_again_after_a_recovery_is_another_finding(tmp_path):
    text = "Forcing vip away from node1 after 1 failures (max=1)"
    done = examine_logs(tmp_path, *([*failure(at), daemon(at + 0.2, "schedulerd", text)] for at in (100, 900)))
    assert [len(one.findings) for one in done.incidents] == [2, 2]


@pytest.mark.slow
@pytest.mark.parametrize("is_stopped", [False, True])
def test_a_lost_node_is_left_out_on_purpose_when_somebody_stops_the_next_one(tmp_path, is_stopped):
    loss = [*ring(60, "node1", "d", ["node1"]), *transition(60.1, 62)]
    exits = [
        (0, "[SERV  ] Unloading all Corosync service engines."),
        (1, "[MAIN  ] Corosync Cluster Engine exiting normally"),
    ]
    stop = [*pacemaker_stop(200), *corosync(210, exits, "node1")] if is_stopped else []
    recoveries = find_disruptions(examine_logs(tmp_path, loss, stop).store).recoveries
    assert len(recoveries) == is_stopped
