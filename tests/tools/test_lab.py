"""The parts of the lab that need no root: its scenarios, and the truth of a campaign."""

import json
from datetime import UTC, datetime

import pytest

from tools.lab.campaign.record import State
from tools.lab.campaign.truth import describe_tests, format_truth, parse_log
from tools.lab.journal import Action
from tools.lab.scenario import SCENARIOS, load_scenario

NOON = datetime(2026, 3, 5, 12, tzinfo=UTC).timestamp()
LOG = """\
Mar 05 12:00:01\tdebug: cmd: target=db-a, rc=0: rm -f /var/lib/pacemaker/cib/cib*
Mar 05 12:01:00\tRunning test Flip                   (db-b)          [  1]
Mar 05 12:01:01\tStopping crm-corosync on node db-b
Mar 05 12:02:00\tRunning test ComponentFail          (db-a)          [  2]
Mar 05 12:02:10\tdebug: cmd: target=db-a, rc=0: killall -9 corosync
Mar 05 12:03:00\tRunning test SimulStart             (db-a)          [  3]
Mar 05 12:04:00\tRunning test Standby                (db-b)          [  4]
"""


def build_state(second, *pids):
    """Return a state from the pids of pacemakerd; 0 is a node without it, and None one that is off."""
    nodes = [None if pid is None else {"pacemakerd": pid} if pid else {} for pid in pids]
    return State(NOON + second, dict(zip(("db-a", "db-b"), nodes, strict=True)))


STATES = [
    build_state(0, 0, 0),
    build_state(10, 100, 200),
    build_state(65, 100, 0),
    build_state(131, 0, 0),
    build_state(150, None, 0),
    build_state(190, 300, 0),
    build_state(220, 300, None),
]
FENCINGS = [Action(NOON + 150, "db-a", "is fenced"), Action(NOON + 220, "db-b", "is fenced")]


@pytest.fixture
def tests():
    return {test["name"]: test for test in describe_tests(LOG, STATES, FENCINGS, NOON + 240.5)}


@pytest.mark.parametrize("path", sorted(SCENARIOS.rglob("*.py")), ids=lambda path: path.stem)
def test_a_scenario_has_a_complete_truth_and_known_suites(path):
    scenario = load_scenario(path.stem)
    truth = scenario.truth
    assert scenario.setup.list_suites()
    assert all((truth.question, truth.cause, truth.false_texts))
    if truth.kind != "healthy":
        assert all((truth.fix, truth.cause_texts, truth.fix_texts))
    if truth.kind == "fault":
        assert truth.deciding_lines


def test_a_test_lasts_until_the_next_and_one_that_was_cut_off_is_left_out(tests):
    spans = [(name, test["begin"] - NOON, test["end"] - NOON) for name, test in tests.items()]
    assert spans == [("FirstStart", 0, 60), ("Flip", 60, 120), ("ComponentFail", 120, 180), ("SimulStart", 180, 240)]


def test_the_set_up_of_the_driver_is_no_fault(tests):
    assert tests["FirstStart"]["orderly"]
    assert tests["FirstStart"]["startups"] == ["db-a", "db-b"]


def test_an_orderly_stop_may_cost_the_last_node_its_quorum(tests):
    flip = tests["Flip"]
    assert (flip["orderly"], flip["shutdowns"], flip["allow"]) == (True, ["db-b"], ["QRM501"])
    assert flip["done"] == ["12:01:01 Stopping crm-corosync on node db-b"]


def test_a_killed_daemon_explains_the_fencing_and_is_no_shutdown(tests):
    test = tests["ComponentFail"]
    assert [(fault["node"], fault["done"]) for fault in test["faults"]] == [("db-a", "corosync killed by SIGKILL")]
    assert (test["fenced"], test["shutdowns"]) == ([{"at": NOON + 150, "node": "db-a"}], [])


def test_a_fencing_without_a_fault_is_a_fault_of_its_own(tests):
    assert [(fault["node"], fault["codes"]) for fault in tests["SimulStart"]["faults"]] == [("db-b", ["FEN601"])]


def test_a_log_may_run_into_the_next_year():
    began = datetime(2026, 12, 31, 23, 59, tzinfo=UTC).timestamp()
    assert [line.at - began for line in parse_log("Dec 31 23:59:30\tone\nJan 01 00:00:10\ttwo\n", began)] == [30, 70]


def test_the_truth_is_written_as_json(tests):
    truth = json.loads(format_truth("logs.tar.xz", list(tests.values()), STATES))
    assert truth["tests"] == list(tests.values())
    assert truth["record"][0] == {"t": NOON, "nodes": {"db-a": {}, "db-b": {}}}
