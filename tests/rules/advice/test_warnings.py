"""A warning needs evidence, stands directly before the step that it guards, and says what lifts it."""

from dataclasses import replace

import pytest

from pcmklog.model import Finding, Goal
from pcmklog.parsers.software.facts import find_software
from pcmklog.rules.advice.hazard_steps import load_words
from pcmklog.rules.advice.plan import Stage, plan_actions
from pcmklog.rules.advice.recovery import Recovery
from pcmklog.state.hazards import KINDS, Hazard
from pcmklog.state.replication.copies import Copy, CopySet
from pcmklog.state.resources.places import Place
from tests.support.paths import SAMPLES
from tests.support.plan_invariants import LIFT, PROHIBITION, list_plan_faults
from tests.support.plans import LOOK, NODES, REPAIR, WELL, list_stages, make_action, make_hazard
from tests.support.reports import sample_report

BY_HAND = "[interrupts] Rebuild the node."
WITHOUT_QUORUM = replace(WELL, hazards=[Hazard("no-quorum", is_idle=True)])


def test_each_prohibition_in_the_table_says_what_lifts_it():
    words = load_words()
    steps = [entry.step for entry in (*words.hazard.values(), words.lag, words.loop, words.unfenced_nodes)]
    steps += (text for name, text in words.unmet.items() if name not in words.until and " yet" in text)
    assert [step for step in steps if PROHIBITION.search(step) and not LIFT.search(step)] == []
    assert words.until.keys() <= words.unmet.keys()


@pytest.mark.parametrize(("later", "count"), [([], 1), (["Only when the disk works, start it."], 0)])
def test_a_prohibition_that_nothing_lifts_is_found(later, count):
    steps = ["Do not start it yet.", *later]
    incident = {"id": "i1", "actions": steps, "now": steps, "fix": []}
    assert len(list_plan_faults({"postmortem": {"incidents": [incident]}})) == count


@pytest.mark.parametrize("kind", [kind for kind in KINDS if kind != "copies"])
def test_a_warning_stands_directly_before_the_step_that_it_guards(kind):
    look, risky = make_action(LOOK), make_action(BY_HAND, restores=False)
    plan = plan_actions([look, risky], replace(WELL, hazards=[make_hazard(kind)]))
    assert list_stages(plan)[:3] == [Stage.REPAIR, Stage.HAZARD, Stage.REPAIR]
    assert [action.restores for action in plan.actions[:3]] == [True, False, False]


def test_a_later_incident_keeps_the_warning_of_a_step_that_it_still_shows():
    actions = [make_action(LOOK), make_action(BY_HAND, restores=False)]
    plan = plan_actions(actions, replace(WELL, hazards=[Hazard("sbd")]))
    assert plan.drop_told(plan.select(Stage.HAZARD)) == plan
    assert list_stages(plan.drop_told(plan.select(*Stage))) == [Stage.REPAIR]


@pytest.mark.parametrize("is_idle", [True, False])
def test_a_lack_of_quorum_needs_a_warning_only_if_a_missing_node_may_run_services(is_idle):
    plan = plan_actions([make_action(BY_HAND)], replace(WELL, hazards=[Hazard("no-quorum", is_idle=is_idle)]))
    assert bool(plan.select(Stage.HAZARD)) != is_idle


@pytest.mark.parametrize(
    ("change", "is_given"),
    [
        ({}, True),
        ({"find_places": lambda: {"db": Place("running", NODES[1:])}}, True),
        ({"find_places": lambda: {"db": Place("running", NODES[:1])}}, False),
        ({"find_places": lambda: {"db": Place("unknown")}}, False),
        ({"hazards": [Hazard("no-quorum")]}, False),
        ({"hazards": [Hazard("sbd"), Hazard("no-quorum", is_idle=True)]}, False),
    ],
)
def test_a_node_that_runs_nothing_may_restart_while_there_is_no_quorum(change, is_given):
    ruling = Recovery(replace(WITHOUT_QUORUM, **change)).rule_on(Goal("node-restarted", NODES[:1]))
    assert bool(ruling.steps) == is_given
    assert not any("quorum" in step.text for step in ruling.steps)


@pytest.mark.parametrize(
    ("promoted", "standing", "needs_backup"), [(10.0, "member", False), (30.0, "member", True), (10.0, "down", True)]
)
def test_a_secondary_that_is_only_behind_needs_no_backup(promoted, standing, needs_backup):
    copies = CopySet("db", find_software("redis"), [Copy("n1", "primary", promoted), Copy("n2", "behind", 20.0)], {})
    state = replace(WELL, nodes={"n1": standing, "n2": "member"}, hazards=[Hazard("copies", copies=copies)])
    effects = [step.effect for step in plan_actions([make_action(REPAIR)], state).select(Stage.HAZARD)]
    assert effects == (["reads", "changes"] if needs_backup else ["reads"])


def test_a_crashed_node_is_started_before_the_crash_is_investigated():
    question = make_action(LOOK)._replace(fault=Finding("n1", "", code="ORD109"))
    plan = plan_actions([question, make_action("@goal node-runs")], replace(WELL, nodes={**WELL.nodes, "n1": "booted"}))
    assert [(action.stage, action.restores) for action in plan.actions] == [
        (Stage.RUNBOOK, True),
        (Stage.REPAIR, False),
    ]


@pytest.mark.slow
def test_the_cleanup_that_restores_the_service_comes_before_the_end_of_a_standby():
    plan = sample_report(SAMPLES / "hazards/tiebreaker.tar.xz")["postmortem"]["incidents"][0]["plan"]
    cleanup, standby = ([word in step["text"] for step in plan].index(True) for word in ("--cleanup", "out of standby"))
    assert cleanup < standby
    assert plan[cleanup]["part"] == "restore"


@pytest.mark.slow
@pytest.mark.parametrize("name", ["not-installed.tar.gz", "unknown-ver.tar.bz2", "no-service-block.tar.gz"])
def test_a_missing_plugin_is_loaded_by_a_restart_that_no_warning_forbids(name):
    incident = sample_report(SAMPLES / "old_stacks" / name)["postmortem"]["incidents"][0]
    assert incident["precautions"] == incident["closing_steps"] == []
    assert "`service corosync restart`" in incident["now"][1]
