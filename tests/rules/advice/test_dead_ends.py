"""A plan leads on to a running cluster: it does not wait for its own result, and it says how an edit takes effect."""

from dataclasses import replace

import pytest

from pcmklog.model import Goal
from pcmklog.pipeline import examine
from pcmklog.rules.advice.conditions import CHECKS
from pcmklog.rules.advice.environment import stack_environment
from pcmklog.rules.advice.final_state import FinalState, read_final_state
from pcmklog.rules.advice.guard import choose_passages
from pcmklog.rules.advice.hazard_steps import is_dormant, render_template, write_condition, write_warning
from pcmklog.rules.advice.plan import Action, Stage, plan_actions
from pcmklog.rules.advice.recovery import Recovery
from pcmklog.rules.advice.runbook import load_guides
from pcmklog.state.fencing.requests import FencingRow
from pcmklog.state.hazards import Hazard, is_in_loop
from pcmklog.state.resources.places import Place
from tests.rules.checks.bundles import corosync, write
from tests.support.rule_samples import examine_sample

TOO_MANY_VOTES = {
    "cluster.conf": '<cluster name="c" config_version="1"><cman expected_votes="4"/><clusternodes>'
    '<clusternode name="a" nodeid="1"/><clusternode name="b" nodeid="2"/></clusternodes></cluster>',
    "corosync.conf": corosync("a b", quorum="expected_votes: 4"),
}
WELL = FinalState(stack_environment("corosync"), {"n1": "member", "n2": "member"})
NO_QUORUM = Hazard("no-quorum", is_idle=True)


@pytest.mark.parametrize("file", TOO_MANY_VOTES)
def test_a_reload_that_brings_the_quorum_is_judged_by_the_corrected_file(tmp_path, file):
    configs = read_final_state(examine(write(tmp_path, {file: TOO_MANY_VOTES[file]}), select=["LOG"]).store).configs
    state = replace(WELL, nodes={"a": "member", "b": "member"}, configs=configs, hazards=[NO_QUORUM])
    goal = Goal("corosync-reloaded", values=(("edits", "quorum.expected_votes"),))
    ruling = Recovery(state).rule_on(goal)
    assert (ruling.steps, ruling.hazards, ruling.reason) == ((), [NO_QUORUM], "")
    assert write_condition(NO_QUORUM, goal, state).startswith("all nodes are members or")

    keeps_quorum = CHECKS["files-keep-quorum"]
    assert not keeps_quorum(goal._replace(values=(("edits", "totem.token"),)), state)
    assert not keeps_quorum(goal, replace(state, nodes={"a": "member", "b": "down"}))
    assert not keeps_quorum(goal, replace(state, hazards=[]))


@pytest.mark.parametrize(
    ("running", "apart", "sides"),
    [("a b", "a b", "a and b"), ("a b", "b", "b and a"), ("a b c", "c", "c and the other nodes")],
)
def test_a_partition_names_only_sides_that_exist(running, apart, sides):
    state = replace(WELL, nodes={**dict.fromkeys(running.split(), "separated"), "off": "down"})
    [warning] = write_warning(Hazard("partition", (*apart.split(),)), state)
    assert warning.text.startswith(f"{sides} are not ")


@pytest.mark.parametrize(
    ("code", "sample", "guide"),
    [
        ("CFG702", "bad", "correct-node-name"),
        ("CFG702", "bad-nodename-copied", "correct-node-name"),
        ("VER304", "bad", "unify-stacks"),
    ],
)
def test_an_edit_is_followed_by_the_restart_that_applies_it(code, sample, guide):
    advice = " ".join(examine_sample(code, sample).advice.split())
    _, outline, rest = advice.partition(choose_passages(load_guides()[guide]["outline"]))
    assert outline
    assert f"See `pcmklog explain {guide}`." in rest


@pytest.mark.parametrize(("third", "is_silent"), [({}, True), ({"c": "down"}, False)])
def test_a_split_without_missing_nodes_has_no_warning_about_missing_nodes(third, is_silent):
    split, no_quorum = Hazard("partition", ("a", "b"), is_idle=True), Hazard("no-quorum")
    state = replace(WELL, nodes={"a": "separated", "b": "separated", **third}, hazards=[split, no_quorum])
    assert (is_dormant(no_quorum, state), is_dormant(split, state)) == (is_silent, False)


def make_fencing(wanted, outcome):
    """Return a request to fence n1; after a success, the node is back 20 seconds later."""
    returned = wanted + 20 if outcome == "succeeded" else None
    blank = FencingRow._make([None] * len(FencingRow._fields))
    return blank._replace(target="n1", wanted=wanted, outcome=outcome, returned=returned)


@pytest.mark.parametrize(
    ("fencings", "is_loop"),
    [
        ({0: "succeeded", 30: "succeeded", 60: "no result"}, True),
        ({0: "succeeded", 30: "succeeded", 60: "failed"}, False),
        ({0: "succeeded", 30: "failed", 60: "no result"}, False),
        ({0: "succeeded", 30: "succeeded", 9000: "no result"}, False),
        ({0: "succeeded", 30: "no result"}, False),
    ],
)
def test_a_loop_needs_repeated_fencing_that_works_and_follows_each_return(fencings, is_loop):
    assert is_in_loop("n1", [make_fencing(*fencing) for fencing in fencings.items()]) == is_loop


def test_a_fencing_loop_is_broken_before_the_repair_and_the_node_returns_after_it():
    state = replace(WELL, hazards=[Hazard("unfenced", ("n1",), is_looping=True)])
    values = {"node": "n1", "resource": "db"}
    [repair] = render_template("[changes] Repair <node>.\n@goal failure-cleared", state.environment, values)
    plan = plan_actions([Action(repair, ("n1",))], state)
    assert [action.stage for action in plan.actions] == [Stage.HAZARD] * 2 + [Stage.REPAIR] + [Stage.GOAL] * 2
    warning, stopgap, _, start, cleanup = (action.step for action in plan.actions)
    assert "may still use shared data" in warning.text
    assert (stopgap.effect, start.commands, cleanup.commands) == ("changes", (), ())
    assert "explain node-runs" in start.text


def plan_restart_of_separated_node(host, *hazards):
    """Return the plan that repairs and restarts n1, while n2 waits without quorum."""
    state = replace(
        WELL,
        nodes={"n1": "separated", "n2": "separated"},
        hazards=[Hazard("partition", ("n2",), is_idle=True), *hazards],
        find_places=lambda: {"db": Place("running", (host,))},
    )
    [repair] = render_template("[changes] Repair <node>.\n@goal node-restarted", state.environment, {"node": "n1"})
    return plan_actions([Action(repair, ("n1",))], state).actions


def test_a_separated_node_that_runs_services_is_stopped_before_its_repair_and_started_after_it():
    stop, repair, start = (action.step for action in plan_restart_of_separated_node("n1"))
    assert (stop.effect, repair.text) == ("interrupts", "Repair n1.")
    assert "Decide when you can accept" in stop.text
    assert "start the cluster on n1" in start.text
    assert "runs no service" not in start.text


def test_the_stop_of_a_separated_node_comes_after_the_warnings():
    warning, stop, *_ = plan_restart_of_separated_node("n1", Hazard("dlm"))
    assert (warning.stage, stop.step.effect) == (Stage.HAZARD, "interrupts")


def test_a_separated_node_without_services_needs_no_outage():
    assert all(action.step.effect != "interrupts" for action in plan_restart_of_separated_node("n2"))


@pytest.mark.parametrize(
    ("kind", "runbook"),
    [
        ("partition", "node-restarted"),
        ("partition", "corosync-reloaded"),
        ("partition", "node-runs"),
        ("no-quorum", "node-restarted"),
        ("no-quorum", "pacemaker-restarted"),
    ],
)
def test_a_wait_for_the_end_of_services_states_the_decision_that_ends_them(kind, runbook):
    assert "you have decided" in write_condition(Hazard(kind, ("n2",)), Goal(runbook, ("n1",)), WELL)
