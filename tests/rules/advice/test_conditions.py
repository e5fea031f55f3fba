"""A runbook is withheld where one of its conditions fails, and names the services that it may hit."""

from dataclasses import replace

import pytest

from pcmklog.model import Goal
from pcmklog.rules.advice.conditions import ANNOUNCEMENTS
from pcmklog.rules.advice.environment import stack_environment
from pcmklog.rules.advice.final_state import read_cib_state
from pcmklog.rules.advice.recovery import Recovery, merge_goals
from pcmklog.state.hazards import Hazard
from pcmklog.state.resources.outside.second_copies import Stray
from pcmklog.state.resources.places import Place
from tests.state.placement.cibs import DOWN, history, node, place, primitive, wrap

DB, IP = primitive("db", "resource-stickiness=100"), primitive("ip")
ON_A = node("a", history("db", "start"))
BOTH = ON_A + node("b")
PREFERS_B = '<rsc_location id="l" rsc="db" node="b" score="{}"/>'


def make_state(resources=DB, constraints="", nodes=BOTH):
    return replace(read_cib_state(place(resources, constraints, nodes)), unseen=())


@pytest.mark.parametrize(
    ("goal", "change"),
    [
        (Goal("node-runs", ("b",)), {"ahead": {"b"}}),
        (Goal("node-runs", ("b",)), {"list_strays": lambda: [Stray("db", "redis", "b")]}),
        (Goal("node-runs", ("b",)), {"hazards": [Hazard("unfenced", ("b",), has_failed=True)]}),
        (Goal("pacemaker-restarted", ("a",)), {"without_attrd": {"a"}}),
        (Goal("pacemaker-restarted", ("a",)), {"nodes": {"a": "member", "b": "stopped"}}),
        (Goal("fencing-retried"), {"hazards": [Hazard("unfenced", ("b",))], "nodes": {"b": "no corosync"}}),
        (Goal("maintenance-ended"), {"nodes": {"a": "member", "b": "stopped"}}),
    ],
)
def test_one_more_circumstance_withholds_a_runbook(goal, change):
    assert Recovery(make_state()).rule_on(goal).steps
    assert not Recovery(replace(make_state(), **change)).rule_on(goal).steps


@pytest.mark.parametrize(("resources", "is_given"), [(DB + IP, True), (wrap("group", "g", DB + IP), False)])
def test_a_hazard_of_one_resource_reaches_only_those_that_are_tied_to_it(resources, is_given):
    state = replace(make_state(resources), hazards=[Hazard("dlm", resources=("db",))])
    assert bool(Recovery(state).rule_on(Goal("failure-cleared", values=(("resource", "ip"),))).steps) == is_given


@pytest.mark.parametrize(
    ("kind", "resources", "constraints", "names"),
    [
        ("moves", DB, PREFERS_B.format(50), set()),
        ("moves", DB, PREFERS_B.format(500), {"db"}),
        ("moves", primitive("db"), "", {"db"}),
        ("moves", wrap("group", "g", DB + IP), "", {"g"}),
        ("stops", DB + IP, "", set()),
        ("stops", DB + IP, '<rsc_colocation id="c" rsc="db" with-rsc="ip" score="-INFINITY"/>', {"db"}),
    ],
)
def test_the_return_of_a_node_names_the_running_services_that_it_may_hit(kind, resources, constraints, names):
    state = make_state(resources, constraints, ON_A + node("b", state=DOWN))
    assert {*ANNOUNCEMENTS[kind](Goal("node-runs", ("b",)), state)} == names


def test_a_move_back_is_announced_although_the_last_cib_precedes_the_move_away():
    state, goal = make_state(primitive("db")), Goal("node-runs", ("a",))
    assert not ANNOUNCEMENTS["moves"](goal, state)
    moved = replace(state, find_places=lambda: {"db": Place("running", ("b",))})
    assert ANNOUNCEMENTS["moves"](goal, moved) == {"db"}


@pytest.mark.parametrize(
    ("release", "without_attrd", "given_up", "commands"),
    [
        ((3, 0, 0), "a", "a", ["replace-pacemakerd"]),
        ((2, 1, 5), "a", "a", ["replace-pacemakerd"]),
        ((2, 0, 5), "a", "a", []),
        ((3, 0, 0), "a", "", []),
        ((3, 0, 0), "", "a", ["restart-pacemaker"]),
    ],
)
def test_pacemakerd_is_replaced_only_where_that_was_played(release, without_attrd, given_up, commands):
    environment = replace(stack_environment("corosync"), releases={"pacemaker": (release, release)})
    state = replace(make_state(), environment=environment, without_attrd={*without_attrd}, given_up={*given_up})
    steps = Recovery(state).rule_on(Goal("pacemaker-restarted", ("a",))).steps
    assert [name for step in steps for name in step.commands] == commands


def test_a_restart_says_once_what_a_failed_stop_costs():
    (step,) = Recovery(make_state(primitive("db"))).rule_on(Goal("pacemaker-restarted", ("b",))).steps
    assert "db may move to b" in step.text
    assert sum(map(step.text.count, ("failed stop", "stop fails", "fails to stop"))) == 1


def test_a_restart_without_the_cib_does_for_a_plain_one():
    plain, thorough = (Goal("pacemaker-restarted", ("a",), form) for form in ("default", "without-cib"))
    assert merge_goals([plain, thorough]) == merge_goals([thorough, plain]) == [thorough]


def test_a_node_is_started_after_another_has_left_standby_mode():
    recovery = Recovery(replace(make_state(), nodes={"a": "member", "b": "stopped"}))
    assert recovery.rule_on(Goal("standby-ended", ("a",))).steps
    assert "start" in recovery.rule_on(Goal("node-runs", ("b",))).steps[-1].command_lines[0]
